# shellcheck shell=sh
# stub-driver.sh - sourced first by a script that stands in for a driver. --jobs goes to the real scheduler, of the driver $SCHEDULER, which
# starts the script again by its name. --plan has a run for each word of $RUNS, each of $USEFUL ranks; those in $COMPLETE are complete.
stub_row() { # stub_row STAGE JOB OPTIONS
    case " ${COMPLETE-} " in *" $2 "*) stub_state=complete ;; *) stub_state=missing ;; esac
    printf 'toy\t%s\t%s\t%s\t-\t%s\t1\t%s\t%s\tbase\t0\t%s\ttoy\n' "$1" "$2" $stub_state "${USEFUL:-1}" "${DOWNLOADS:--}" "${DOWNLOADS:--}" "$3"
}
case " $* " in
    *' --jobs '*) exec bash -c 'exec -a "$0" "$SCHEDULER" "$@"' "$0" "$@" ;;
    *' --plan '*)
        stub_row models models '--stage rewards'
        for stub_run in ${RUNS-}; do stub_row finetune "$stub_run" "--run $stub_run"; done
        exit ;;
esac
