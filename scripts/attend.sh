# attend.sh - waits for a program and asks it to stop where we are asked to. Sourced by reproduce.sh and jobs/common.sh.
# shellcheck shell=bash
#
# A signal ends bash's `wait` early, and a child that ends just then loses its status (255, or the signal's own): where $signals is not
# 0, what attend returns says nothing, and the question is what the program has completed. A process that is only starting loses a signal, or
# dies of it: it is sent again until the program ends.

attended='' # process, or group with a minus before it
asks=''     # the signal that asks it to stop
nagger=''
: "${signals:=0}"

# attend USR1 COMMAND...: the command is asked to stop by that signal.
# attend TERM COMMAND...: all processes of the command are ended. Nothing is started after a signal.
attend() {
    local status=0 process
    [ $signals -eq 0 ] || return 75
    asks=$1
    shift
    [ "${verbose:-no}" = no ] || printf '+ %s\n' "$(printf '%q ' "$@")" >&2
    [ "$asks" = USR1 ] || set -m # a process group of its own
    "$@" &
    process=$!
    attended=$process
    [ "$asks" = USR1 ] || attended=-$process
    set +m
    [ $signals -eq 0 ] || nag # it came before we knew whom to ask
    while :; do
        status=0
        wait "$process" || status=$?
        kill -0 "$process" 2> /dev/null || break # else a signal of ours ended the waiting
    done
    [ -z "$nagger" ] || kill "$nagger" 2> /dev/null || true
    attended=''
    nagger=''
    [ $signals -eq 0 ] || status=75
    return $status
}

# attend_through LAUNCHER COMMAND...: for a command with --jobs, which can only start programs. The launcher may be any command of this
# shell, such as a function, so --jobs gets a script that calls it.
attend_through() {
    local launcher_script
    launcher_script=$(print_launcher "$1") || true
    MPIRUN="$BASH /dev/fd/9" attend USR1 "${@:2}" 9<<< "$launcher_script"
}

# shellcheck disable=SC2086 # a launcher is a list of words
print_launcher() {
    set -- $1
    declare -p MPIRUN 2> /dev/null || echo 'unset MPIRUN' # a site's wrapper may use this name too
    if [ "$(type -t "$1")" = file ]; then
        set -- exec "$@"
    else
        # shellcheck disable=SC2046 # names; a new shell inherits the exported ones and sets its own
        declare -p $(compgen -v | grep -vxF "$(compgen -e; env -i "$BASH" -c 'compgen -v' < /dev/null)") 2> /dev/null
        shopt -p extglob
        shopt -po pipefail
        declare -f
    fi
    printf '%q ' "$@"
    echo '"$@" 9<&-'
}

nag() {
    [ -z "$nagger" ] || return 0
    (while kill -s "$asks" -- "$attended"; do sleep 0.3; done) < /dev/null > /dev/null 2>&1 &
    nagger=$!
}

# For traps.
asked_to_stop() {
    signals=$((signals + 1))
    [ -z "$attended" ] || nag
}
