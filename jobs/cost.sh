# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with submit.sh
# cost.sh - what jobs/submit.sh finds out before it submits anything: missing downloads, the cost of each experiment,
# and what could never start or be saved.

# ---------------------------------------------------------------- downloads

check_downloads() {
    local experiment name missing=''
    for experiment in "${experiments[@]}"; do
        need_plan "$experiment"
        for name in ${plan[missing]}; do [[ "$missing " == *" $name "* ]] || missing+=" $name"; done
    done
    [[ $missing != ' '*' '* ]] || die "found none of$missing; expected each downloaded by $fetch_command NAME"
    [ -z "$missing" ] || die "${missing# }: not found, expected it downloaded by $fetch_command$missing"
}

# ---------------------------------------------------------------- the partition

# The last value that ORW_SBATCH gives an option. sbatch accepts abbreviations, so PREFIX is the shortest one.
sbatch_option() { # sbatch_option PREFIX [LETTER]
    local pattern=".*[[:space:]](--$1[a-z-]*[=[:space:]]${2:+|-$2})[[:space:]]*([^[:space:]]+)"
    [[ ! " $ORW_SBATCH" =~ $pattern ]] || echo "${BASH_REMATCH[2]}"
}

# sbatch itself refuses what is no number.
number_or() { if [[ $1 =~ ^[1-9][0-9]*$ ]]; then echo "$1"; else echo "$2"; fi; }
cpus_per_rank() { number_or "$(sbatch_option cpus-per-t c)" 1; }
ranks_per_node() { number_or "$(sbatch_option 'n?tasks-per-n')" "$ORW_RANKS_PER_NODE"; }

# sinfo of the partitions that a job may go to. Nothing where that is not known.
about_partition() { # about_partition FORMAT [OPTION...]: the fields of FORMAT
    uses_slurm || return 0
    local named
    named=$(sbatch_option part p)
    : "${named:=${ORW_PARTITION:-${SBATCH_PARTITION:-}}}"
    { slurm sinfo --noheader "${@:2}" ${named:+"--partition=$named"} --format="%P $1" 2> /dev/null || true; } |
        awk -v named="$named" 'NF > 1 && (named != "" || $1 ~ /\*$/) { sub(/^[^ ]* /, ""); print }'
}

partition_size() { about_partition %C --summarize | awk -F / '$4 + 0 > most { most = $4 + 0 } END { if (most) print most }'; }

check_cpus() {
    local cpus each found="$ranks ranks"
    cpus=$(partition_size) each=$(cpus_per_rank)
    [ "$each" -eq 1 ] || found+=" of $each CPUs"
    [[ -z $cpus || $((ranks * each)) -le $cpus ]] || die "$experiment: found $found, expected at most the partition's $cpus CPUs: the job would wait for ever (--ranks)"
}

# A quality of service may allow more than the partition.
check_time_limit() {
    local asked limit longest=0 seconds
    [[ " $ORW_SBATCH" != *' -'[tq]* && $ORW_SBATCH != *--time* && $ORW_SBATCH != *--qos* && -z ${SBATCH_QOS:-} ]] || return 0
    asked=$(seconds_of "$ORW_TIME") || return 0
    for limit in $(about_partition %l --summarize); do
        seconds=$(seconds_of "$limit") || return 0 # infinite
        [ "$seconds" -le "$longest" ] || longest=$seconds
    done
    [ "$longest" -eq 0 ] || [ "$asked" -le "$longest" ] ||
        die "ORW_TIME: found '$ORW_TIME', expected at most the partition's $(human "$longest"): the job would wait for ever ($site_file)"
}

# ---------------------------------------------------------------- cost

# Of the rows of --plan --cost, on $ranks ranks: jobs, core-seconds, seconds of the longest job and of the longest step, MiB per rank, scores not
# counted, MiB per node.
sum_of_jobs() {
    awk -F '\t' -v ranks="$ranks" '
        function most(a, b) { return a > b ? a : b }
        /^#/ || NF < 21 || $14 == "-" { next }
        { drawing = $6 < ranks ? $6 : ranks; learning = $7 < ranks ? $7 : ranks; wall = ($14 - $21) / drawing + $21 / learning + $15 }
        { jobs++; all += wall * ranks; longest = most(longest, wall); memory = most(memory, $18); scores += $19 }
        { step = most(step, most($16, $17 / learning)); node = most(node, $20) }
        END { if (jobs) printf "%d %.0f %.0f %.0f %.0f %.0f %.0f\n", jobs, all, longest, step, memory, scores, node }'
}

check_steps() { # check_steps WALL STEP
    local limit
    limit=$(seconds_of "$ORW_TIME") || return 0
    [ "$limit" -gt 0 ] && [ "$1" -gt "$limit" ] && [ "$2" -ge "$ORW_WARNING" ] || return 0
    die "$experiment: a job outlasts ORW_TIME, and a piece or an update takes $2 s, expected less than the $ORW_WARNING s of ORW_WARNING, in which it is saved (or a smaller parallel.piece, or more --ranks)"
}

hours() { awk -v s="$1" 'BEGIN { h = s / 3600; printf h < 0.1 ? "%.3f" : h < 10 ? "%.1f" : "%.0f", h }'; }
cost_row() { printf '# %-20s %5s %5s %10s %12s %12s%s\n' "${@:1:6}" "${7:+  $7}"; }

declare -A job_ranks=() # by experiment

# An experiment without groups of runs has the seconds that its profile is listed with.
cost_of_experiment() {
    local ranks jobs=1 seconds wall step=0 memory='' node=0 scores=0 sums note=''
    need_plan "$experiment" --out "$out" --cost
    ranks=$((plan[ranks] < ORW_RANKS ? plan[ranks] : ORW_RANKS))
    job_ranks[$experiment]=$ranks
    [[ ${plan[state]} != complete || ${#pending[@]} -gt 0 ]] || return 0
    check_time_limit
    check_one_node
    check_cpus
    sums=$(sum_of_jobs <<< "$table")
    if [ -n "$sums" ]; then
        read -r jobs seconds wall step memory scores node <<< "$sums"
        check_one_node_memory "$memory" "$node"
        choose_memory "$memory" "$node" "$scores"
        memory=$((memory + node))
        check_steps "$wall" "$step"
        [ "$scores" -eq 0 ] || { note="not counted: the reward's program, for $scores samples, and its memory"; but=", without what is not counted"; }
    else
        [ "${plan[runs]}" -eq 0 ] || note="; --cost failed, so no memory is asked for: ${plan[message]}"
        listed_seconds "$experiment"
        if [ -z "${seconds:-}" ]; then cost_row "$experiment" '?' "$ranks" '?' '?' '?' "${note#; }"; but=", without what is not counted"; return; fi
        wall=$((seconds / ranks)) note="by experiments/profiles.tsv$note"
    fi
    total=$((total + seconds))
    cost_row "$experiment" "$jobs" "$ranks" "$(hours "$seconds")" "$(human "$wall")" "${memory:-?}" "$note"
}

# Into $scratch/cost, which is printed before the first job.
find_cost() {
    local experiment total=0 but=''
    {
        cost_row experiment jobs ranks core-hours 'longest job' 'MiB per rank' ''
        for experiment in "${experiments[@]}"; do cost_of_experiment; done
        echo "# $(hours $total) core-hours in all$but, on cores like this one, less for what is already there"
    } > "$scratch/cost"
    [ "$(wc -l < "$scratch/cost")" -gt 2 ] || rm "$scratch/cost"
}

tell_cost() {
    [ -f "$scratch/cost" ] || return 0
    cat "$scratch/cost"
    rm "$scratch/cost"
}
