# abreast.sh - runs of a sweep side by side, a process each. Sourced by reproduce.sh; to be called by `attend USR1`.
# shellcheck shell=bash

# abreast MOST LINES COMMAND...: COMMAND with the options of each of the lines, MOST at once at most. Its status is 0, that of the
# first that failed, after which none is begun and the others are asked to stop, or 75 where a signal asked for it. USR1 is passed on;
# TERM ends the others at once, as mpirun does.
abreast() {
    local most=$1 next=0 status=0 one asked=0 done=0 process lines slot failed signalled=no
    local -A busy=() options=()
    mapfile -t lines <<< "$2"
    shift 2
    unset SLURM_STEP_NUM_TASKS # of a step that we are called in: each run is alone
    trap 'asked=1 signalled=yes; pass_on USR1' USR1
    trap 'asked=1 signalled=yes; pass_on TERM; sleep 1; pass_on KILL' TERM
    trap '' INT
    draw_bar 0 ${#lines[@]}
    while :; do
        while [ ${#busy[@]} -lt "$most" ] && [ $asked -eq 0 ] && [ $status -eq 0 ] && [ $next -lt ${#lines[@]} ]; do
            slot=0 # the lowest that is free: a reward's program chooses its GPU by it
            while [[ " ${busy[*]-} " == *" $slot "* ]]; do slot=$((slot + 1)); done
            # shellcheck disable=SC2086 # options are words
            ORW_LOCAL_RANK=$slot "$@" ${lines[$next]} < /dev/null &
            busy[$!]=$slot options[$!]=${lines[$next]}
            next=$((next + 1))
        done
        [ ${#busy[@]} -gt 0 ] || break
        wait -n "${!busy[@]}" 2> /dev/null || true # a signal ends the waiting
        for process in "${!busy[@]}"; do
            ! kill -0 "$process" 2> /dev/null || continue
            one=0
            wait "$process" || one=$?
            unset "busy[$process]"
            case $one in
                0) done=$((done + 1)) ;;
                75) asked=1 ;;
                *)
                    [ $status -ne 0 ] || status=$one failed=${options[$process]}
                    pass_on USR1 ;;
            esac
            [ $one -ne 0 ] || [ "${quiet:-no}" = yes ] || show_progress $done ${#lines[@]}
        done
    done
    # A run that a signal ended has said nothing itself. It is named last, as only the end of a log is shown.
    [ $status -le 128 ] || [ $signalled = yes ] || printf 'the run with %s ended with status %s\n' "$failed" $status >&2
    [ $status -ne 0 ] || [ $asked -eq 0 ] || [ $done -eq ${#lines[@]} ] || status=75
    exit $status
}

pass_on() {
    local process
    for process in ${busy[@]+"${!busy[@]}"}; do kill -s "$1" "$process" 2> /dev/null || true; done
}

# What each run says of the data and prompts that all have: the stage before them has said it.
without_data() { sed -u -E '/^(|data: .*|prompt [0-9]+: .*)$/d'; }
