# stage-times.sh - what a stage is expected to take, and the record of what it took. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with reproduce.sh

current='' # the stage under way, for the record that an interruption leaves
current_ranks=1
started=''
outcome=''
pace=''           # the time that this machine takes, in percent of the listed times; empty until it is measured
listed=0 taken=0  # tenths of a second, of the experiments that have run from nothing

# Those that may be used here. Until orw is built, those of the affinity mask; nproc alone would obey OMP_NUM_THREADS.
cores() { "$bin/orw" info --cores 2> /dev/null | grep -x '[1-9][0-9]*' || env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc; }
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
        setup) seconds=30 ;;
        build) seconds=$((80 / $2 + 5)) ;;
        check) seconds=$((1000 / $2)) ;;
        rerun) seconds=$((730 / $2)) ;;
        figures) seconds=$((5 * ${pace:-100} / 100)) ;; # of one experiment
        run/*) seconds=${run_seconds[${1#run/}]-} seconds=${seconds:+$((seconds * ${pace:-100} / 100 / $2))} ;;
        *) seconds=1 ;;
    esac
}

# The listed times are those of a fast core, and older ones take up to two and a half times as long.
estimate() { # estimate SECONDS
    local least
    least=$(human "$1")
    if [ -n "$pace" ]; then echo "about $least"; else echo "$least to $(human $(($1 * 5 / 2)))"; fi
}

# A classifier reads 5,000 digits once for each rank, all at once, so that other load and shared cores count too.
probe_speed() {
    local copies=$np
    [[ -z ${MPIRUN:-}${SLURM_JOB_ID:-}${PBS_JOBID:-}${LSB_JOBID:-} ]] || copies=1 # the ranks may be on other machines
    seq "$copies" | xargs -P 0 -I '{}' "$bin/orw" score --jobs 1 --reward even_digit --dataset mnist:test --count 5000 \
        --model "classifier_a=$root/data/models/mnist-classifier_b.h5" > /dev/null 2>&1
}

measure_pace() {
    local start listed_tenths=7
    read_clock
    start=$clock
    attend TERM probe_speed || return 0
    read_clock
    pace=$((100 * (clock - start) / listed_tenths))
}

# Whole experiments measure the pace better than the probe does.
refine_pace() { # refine_pace EXPERIMENT, which has just finished
    [[ -n $pace && ${#options[@]} -eq 0 && -n ${run_seconds[$1]-} ]] || return 0
    listed=$((listed + 10 * ${run_seconds[$1]} / current_ranks)) taken=$((taken + clock - started))
    [ "$taken" -lt 200 ] || [ "$listed" -eq 0 ] || pace=$((100 * taken / listed))
}

# expect_experiments NAME...: sets $total, their seconds with those of their figures.
expect_experiments() {
    local name seconds useful
    total=0
    for name; do
        plan_experiment "$name" || true # its program may be out of date
        table=${tables[$name]-} parse_plan
        useful_ranks
        [[ -n ${tables[$name]-} && $useful -lt $np ]] || useful=$np
        expect "run/$name" "$useful"
        total=$((total + seconds))
        [[ -n $seconds && " ${stages[*]} " =~ \ (all|figures)\  ]] || continue
        expect figures 1
        total=$((total + seconds))
    done
}

# What everything that was asked for takes from nothing.
say_total() {
    local stage seconds total
    [[ -z $own && ${#experiments[@]} -gt 0 && " ${stages[*]} " =~ \ (all|run)\  ]] || return 0
    expect_experiments "${experiments[@]}"
    if [[ " ${stages[*]} " == *" all "* ]] && ! through_orw; then
        for stage in setup build; do
            expect "$stage" "$np"
            total=$((total + seconds))
        done
    fi
    [ "$total" -eq 0 ] || echo "profile $profile on $np ranks: $(estimate "$total") in all, depending on the CPU; less for what is already there"
}

# say_time_left NAME...: before the first of these experiments. Results that are there already make the listed times meaningless.
say_time_left() {
    local total
    [[ -z $own && ! -e $out/$1 && " ${stages[*]} " == *" all "* ]] || return 0
    [ -n "$pace" ] || measure_pace
    expect_experiments "$@"
    [[ -z $pace || $total -eq 0 ]] || say "$(estimate "$total") left at this machine's speed"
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
    if [ "${seconds:-0}" -le 1 ]; then
        say "== $1"
    elif [[ $1 == run/* && -e $out/${1#run/} ]]; then
        say "== $1: $(estimate "$seconds"), less for what is already there"
    else
        say "== $1: $(estimate "$seconds")"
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
