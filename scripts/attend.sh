# attend.sh - waits for a program and asks it to stop where we are asked to. Sourced by reproduce.sh and jobs/common.sh.
# shellcheck shell=bash
#
# A signal ends bash's `wait` early, and a child that ends just then loses its status (255, or the signal's own): where $signals is not
# 0, what attend returns says nothing, and the question is what the program has completed. A launcher that is only starting loses a signal, or
# dies of it: it is sent again until the program ends.

# mpirun misses a host that vanished after five intervals, a quarter later than the ranks do and after 25 seconds at the earliest; Open MPI's
# default is 8 minutes. A time of 0 switches its keepalive off. What the environment says counts.
keepalive_interval=5
if [[ ${ORW_NODE_TIMEOUT:-} =~ ^0*([0-9]{1,5})$ ]]; then # the programs refuse what is no number
    keepalive_interval=$((BASH_REMATCH[1] == 0 ? 0 : BASH_REMATCH[1] < 20 ? 5 : (BASH_REMATCH[1] + 3) / 4))
fi
export OMPI_MCA_oob_tcp_keepalive_time="${OMPI_MCA_oob_tcp_keepalive_time:-$((2 * keepalive_interval))}"
export OMPI_MCA_oob_tcp_keepalive_intvl="${OMPI_MCA_oob_tcp_keepalive_intvl:-$((keepalive_interval ? keepalive_interval : 5))}"
export OMPI_MCA_oob_tcp_keepalive_probes="${OMPI_MCA_oob_tcp_keepalive_probes:-3}"
# Open MPI 5's launcher reads them under another prefix.
export PRTE_MCA_oob_tcp_keepalive_time="${PRTE_MCA_oob_tcp_keepalive_time:-$OMPI_MCA_oob_tcp_keepalive_time}"
export PRTE_MCA_oob_tcp_keepalive_intvl="${PRTE_MCA_oob_tcp_keepalive_intvl:-$OMPI_MCA_oob_tcp_keepalive_intvl}"
export PRTE_MCA_oob_tcp_keepalive_probes="${PRTE_MCA_oob_tcp_keepalive_probes:-$OMPI_MCA_oob_tcp_keepalive_probes}"

attended='' # process, or group with a minus before it
asks=''     # the signal that asks it to stop
nagger=''
wrapper=() # words before the command, which --verbose does not show
: "${signals:=0}"

# attend USR1 LAUNCHER...: asked by that signal, like the drivers under a launcher that passes it on to its ranks.
# attend TERM COMMAND...: all processes of the command are ended. Nothing is started after a signal.
attend() {
    local status=0 process
    [ $signals -eq 0 ] || return 75
    asks=$1
    shift
    [ "${verbose:-no}" = no ] || printf '+ %s\n' "$(printf '%q ' "$@")" >&2
    [ "$asks" = USR1 ] || set -m # a process group of its own
    ${wrapper[@]+"${wrapper[@]}"} "$@" &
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
