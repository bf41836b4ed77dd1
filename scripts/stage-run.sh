# stage-run.sh - the stage that runs the experiments, each by its program's --jobs. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with reproduce.sh

declare -A tables=() run_seconds=() # by experiment: its plan; the core-seconds of the runs that are asked for

need_launcher() {
    local name
    read -r name _ <<< "${MPIRUN:-mpirun}"
    command -v "$name" > /dev/null ||
        die "$name: not found, expected MPI's launcher: install or load it, or name another, as in MPIRUN='srun --mpi=pmix'"
}

# Fails if the experiment's program is built and refuses the settings.
plan_experiment() {
    local program call seconds asked
    [ -z "${tables[$1]-}" ] || return 0
    listed_seconds "$1"
    run_seconds[$1]=$seconds
    call_of "$1"
    [ -x "$program" ] || return 0
    read_plan "$1" || return
    tables[$1]=$table asked=${plan[runs]}
    [[ -n $seconds && ${#options[@]} -gt 0 ]] || return 0
    local options=()
    if read_plan "$1" && [ "${plan[runs]}" -gt 0 ]; then run_seconds[$1]=$((seconds * asked / plan[runs])); fi
}

# What one of the programs would refuse is refused before any has begun.
plan_experiments() {
    local experiment hint=' (--only NAME runs one experiment)'
    [ ${#experiments[@]} -gt 0 ] || die "experiments/*/$profile.conf: none found, expected at least one"
    [ -z "$own" ] || hint=''
    for experiment in "${experiments[@]}"; do
        plan_experiment "$experiment" || { go_on; die "$experiment: ${plan[message]}$hint"; }
    done
}

# Sets $useful: how many ranks the parsed plan can keep busy. A named launcher makes one run at a time.
useful_ranks() {
    useful=${plan[ranks]}
    [[ -n ${MPIRUN:-} || ${plan[capacity]} -lt $useful ]] || useful=${plan[capacity]}
}

stage_run() {
    local experiment position=0
    plan_experiments
    for experiment in "${experiments[@]:1}"; do # the first one says at once what it lacks
        table=${tables[$experiment]-} parse_plan
        [ -z "${plan[missing]-}" ] || say "$experiment needs downloads before its turn: $fetch_command NAME, for each of ${plan[missing]}"
    done
    for experiment in "${experiments[@]}"; do
        say_time_left "${experiments[@]:position++}"
        table=${tables[$experiment]-} parse_plan
        [ -z "$own" ] || experiment=${plan[name]-$experiment}
        run_experiment "$experiment"
        # Where figures are asked for, they are drawn as each experiment ends, and the report grows.
        case " ${stages[*]} " in *" all "* | *" figures "*) [ "$outcome" = "up to date" ] || stage_figures "$experiment" ;; esac
    done
}

run_experiment() { # run_experiment NAME, whose plan has been parsed
    local name=$1 program call before jobs=$np useful status=0 start=(attend USR1)
    call_of "$name"
    [ -x "$program" ] || die "$program: missing, $rebuild"
    need_launcher
    useful_ranks
    if [[ -n ${MPIRUN:-} && $useful -lt $np ]]; then # that launcher gets exactly as many ranks as --jobs says
        jobs=$useful
        printf 'run/%s: on %s ranks, as many as it can use\n' "$name" "$jobs"
    fi
    begin "run/$name" $((useful < np ? useful : np))
    before=$(state_of "$out/$name")
    [[ -z ${MPIRUN:-} || $(type -t "${MPIRUN%% *}") == file ]] || start=(attend_through "$MPIRUN")
    "${start[@]}" "${call[@]}" --out "$out" --jobs "$jobs" || status=$?
    if [ $status -eq 1 ] || [ "$signals" -gt 0 ]; then
        # Status 1: something that the program checks does not hold, and the report shows what; or the launcher failed.
        if "${call[@]}" --out "$out" --complete > /dev/null; then
            [ "$signals" -gt 0 ] || say "$name: a check failed, see the report"
            status=0
        else
            go_on
            echo "$me: $program failed" >&2
        fi
    fi
    [ $status -eq 0 ] || exit $status
    [ "$before" != "$(state_of "$out/$name")" ] || outcome="up to date"
    finish
    [ -n "$before" ] || refine_pace "$name"
    [ "$quiet" = no ] || printf '%s/%s: the results are there\n' "$out" "$name" # which the program has not said
}
