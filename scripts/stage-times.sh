# stage-times.sh - what a stage is expected to take, and the record of what it took. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with reproduce.sh

current='' # the stage under way, for the record that an interruption leaves
current_ranks=1
started=''
outcome=''

# Of the machine, or as many of them as this job may use; nproc alone obeys OMP_NUM_THREADS, which is about something else.
cores() { env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc; }
read_clock() { clock=${EPOCHREALTIME:-$SECONDS.000000} clock=$((10#${clock/[.,]/} / 100000)); } # in tenths of a second
human() { # human SECONDS
    if [ "$1" -lt 90 ]; then echo "$1 s"
    elif [ "$1" -lt 5400 ]; then echo "$((($1 + 30) / 60)) min"
    elif [ "$1" -lt 172800 ]; then echo "$((($1 + 180) / 3600)).$((($1 + 180) / 360 % 10)) h"
    else echo "$((($1 + 43200) / 86400)) days"; fi
}

# expect STAGE CORES: sets $seconds, what it takes from nothing; empty where that is unknown.
expect() {
    case $1 in
        setup) seconds=60 ;;
        build) seconds=$((120 / $2 + 1)) ;;
        check) seconds=$((1800 / $2)) ;;
        rerun) seconds=$((730 / $2)) ;;
        figures) seconds=15 ;;
        run/*) seconds=${run_seconds[${1#run/}]-} seconds=${seconds:+$((seconds / $2))} ;;
        *) seconds=1 ;;
    esac
}

# What everything that was asked for takes from nothing.
say_total() {
    local stage names=() seconds total=0 about=about
    [[ -z $own && ${#experiments[@]} -gt 0 && " ${stages[*]} " =~ \ (all|run)\  ]] || return 0
    if [[ " ${stages[*]} " == *" all "* ]]; then
        names=(data figures)
        through_orw || names+=(setup build)
    fi
    for stage in ${names[@]+"${names[@]}"} "${experiments[@]/#/run/}"; do
        [[ $stage != run/* ]] || plan_experiment "${stage#run/}" || true # its program may be out of date
        expect "$stage" "$np"
        total=$((total + seconds))
    done
    [ "$np" -le 16 ] || about='at least' # a sweep has no more runs than it has
    [ "$total" -eq 0 ] || printf 'profile %s on %s ranks: %s %s in all (experiments/profiles.tsv), less for what is already there\n' \
        "$profile" "$np" "$about" "$(human "$total")"
}

begin() { # begin STAGE RANKS
    local seconds
    go_on
    current=$1
    current_ranks=$2
    read_clock
    started=$clock
    outcome="done"
    expect "$1" "$2"
    if [ -z "$seconds" ]; then
        say "== $1"
    else
        say "== $1: about $(human "$seconds"), less for what is already there"
    fi
}

# Prints what the stage took and appends it to times.tsv (which the report shows).
finish() {
    local seconds
    read_clock
    seconds=$(((clock - started) / 10)).$(((clock - started) % 10))
    say "== $current: $outcome, $seconds s$(new_warnings)"
    mark_log
    case $current in check | verify | rerun | clean) ;; *) [ -d "$out" ] || mkdir -p "$out" 2> /dev/null || true ;; esac
    if [ -w "$out" ]; then
        [ -f "$out/times.tsv" ] || printf '# when\tstage\tprofile\tranks\tseconds\toutcome\n' > "$out/times.tsv"
        printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$current" "$profile" "$current_ranks" "$seconds" \
            "$outcome" >> "$out/times.tsv"
    fi
    current=''
}
