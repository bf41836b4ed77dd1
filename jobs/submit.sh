#!/usr/bin/env bash
# submit.sh - submits a profile's whole reproduction to SLURM, as a chain of jobs. `jobs/submit.sh --help` says what it does.
set -euo pipefail
export LC_ALL=C # decimal points, one order of names

unset CDPATH
root=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
. "$root/scripts/where.sh"
. "$root/scripts/plan.sh"
. "$root/scripts/stage-times.sh"
. "$root/jobs/cost.sh"
. "$root/jobs/memory.sh"
. "$root/jobs/wheel.sh"

# sbatch hands the whole environment on, and srun would take what describes the submitter's own job for options.
outer_job=''
if [ -n "${SLURM_JOB_ID:-}" ]; then
    outer_job=$("$bin/orw" info --job-variables 2> /dev/null) || outer_job=unknown
    # shellcheck disable=SC2086 # names
    [ "$outer_job" = unknown ] || unset -v $outer_job
fi

me=submit.sh heading='Usage: jobs/submit.sh' alone=./reproduce.sh
if through_orw; then
    me='orw submit' heading='usage: orw submit' alone='orw reproduce'
    own_site=${XDG_CONFIG_HOME:-${HOME:-}/.config}/orw/site.conf
    # One that is there but out of reach is refused, not passed over.
    if [ -e "$own_site" ] || [ -L "$own_site" ] || [[ -d ${own_site%/*} && ! -x ${own_site%/*} ]]; then : "${ORW_SITE:=$own_site}"; fi
fi
case ${ORW_SITE:-} in '' | /*) ;; *) ORW_SITE=$called_from/$ORW_SITE ;; esac
. "$root/jobs/site.sh"

usage() {
    cat << END
$heading PROFILE | FILE.conf [OPTION...]

Submits, for every experiment that has experiments/EXPERIMENT/PROFILE.conf: a job for its models (pre-training, reward models), an array
with one task per run of its sweep (method, alpha, seed), and one job at the end for the figures and the report. Each waits for those
before it. What is complete is not submitted, nor what is still queued or running: the same command again completes the chain.
It first times a few samples, prints core-hours, wall time and memory, and refuses what could never start or be saved in time.
PROFILE is $("$root/scripts/profiles.sh" or); \`$alone --list-profiles\` prints further ones.
FILE.conf is an experiment of your own; its paths and results count from the current folder.

Options
  --dry-run          print what would be submitted; nothing is submitted or written, and SLURM is not needed
  --only EXPERIMENT  one experiment; its figures too
  --out DIR          where results go (default results/PROFILE); job logs in DIR/jobs
  --set KEY=VALUE    override a configuration key of every experiment; may be repeated
  --run NAME         only this group of runs, or GROUP/NAME
  --control          add each run's control, the same fine-tuning without a reward
  --extend           continue finished runs that have been given more rounds or calls
  --keep-scores      a reward that has changed still gives the same scores: stored ones stay in use
  --redo GROUP       make this group's runs again if other code has made them
  --allow-change     continue interrupted runs although their settings have changed
  --partition NAME   instead of site.conf's
  --ranks N          ranks of one job instead of site.conf's
  --version          version and commit
  --help             this text

site.conf says what differs between clusters. It is the file that ORW_SITE names; else, for orw submit, ~/.config/orw/site.conf;
else jobs/site.conf in the folder that \`orw home\` prints. docs/running.md there tells more.
END
}

# slurm PROGRAM ARGUMENT...: on the cluster that sbatch submits to, and without the user's variables that narrow what it sees.
slurm() (
    clusters=${SBATCH_CLUSTERS:-}
    [[ ! " $ORW_SBATCH" =~ .*[[:blank:]](--clusters?[=[:blank:]]|-M)[[:blank:]]*([^[:blank:]]+) ]] || clusters=${BASH_REMATCH[2]}
    unset "${!SQUEUE_@}" "${!SINFO_@}" "${!SCANCEL_@}"
    exec "$1" ${clusters:+"--clusters=$clusters"} "${@:2}"
)

die() {
    local job
    printf '%s: %s\n' "$me" "$*" >&2
    # A chain of which a part is missing would wait, or run, for nothing.
    for job in ${submitted[@]+"${submitted[@]}"}; do slurm scancel "$job" 2> /dev/null || true; done
    exit 2
}

# ---------------------------------------------------------------- arguments

profile='' dry=no memory='' only='' own='' out=$PWD/results/ # the profile's folder in it
options=()   # for the programs
submitted=() # ids of jobs that this call has submitted
upstream=()  # ids that the figures wait for
earlier=()   # arrays of earlier calls, of which a task may have failed: its run is in a new one
shown=()     # lines for the reader

parse_arguments() {
    local argument value
    while [ $# -gt 0 ]; do
        argument=$1
        shift
        case $argument in
            --help | -h) usage || exit 2; exit 0 ;;
            --version) print_version "$me" || exit 2; exit 0 ;;
            --control | --extend | --keep-scores | --allow-change) options+=("$argument"); continue ;;
            --dry-run) dry=yes; continue ;;
            --*=*) value=${argument#*=}; argument=${argument%%=*} ;;
            --only | --out | --set | --run | --redo | --partition | --ranks)
                [ $# -gt 0 ] || die "$argument: found no value, expected one (see --help)"
                value=$1
                shift ;;
            -*) die "unknown option $argument; see --help" ;;
            *)
                [ -z "$profile" ] || die "two profiles, $profile and $argument; expected one"
                profile=$argument
                continue ;;
        esac
        case $argument in
            --only) only=$value ;;
            --out) out=$value ;;
            --set | --run | --redo) options+=("$argument" "$value") ;;
            --partition) ORW_PARTITION=$value ;;
            --ranks) ORW_RANKS=$value ;;
            *) die "unknown option $argument; see --help" ;;
        esac
    done
    case $profile in
        *.conf) take_own "$profile" ;;
        *[!a-z]*) die "found the profile '$profile', expected a name of small letters, or a FILE.conf" ;;
    esac
    [ -n "$profile" ] || die "no profile; expected $("$root/scripts/profiles.sh" or) (see --help)"
    case $out in
        "$PWD/results/") out=$out$profile ;;
        '') die "--out: found '', expected a folder" ;;
        *[[:cntrl:]]*) die "--out: found a line break or another control character in it, expected a name without" ;;
        /*) ;;
        \~ | \~/*) out=$HOME${out#\~} ;; # a shell leaves it in --out=~/DIR
        *) out=$called_from/$out ;;
    esac
    refuse_installation "$out"
    case $(realpath -m "$out") in *\\*) die "--out: found a backslash in '$out', expected none: SLURM drops it from the path of a job's log" ;; esac
}

# Its jobs run where we were called, as all those of `orw submit` do.
take_own() {
    take_configuration "$1"
    [ "$out" != "$PWD/results/" ] || out=results/$profile
    tree=$root/ bin=$(realpath -m "$bin")
    cd "$called_from"
    [ -x "$bin/orw" ] || die "$bin/orw: missing, $rebuild"
    read_plan "$profile" || die "${plan[message]}"
    experiments=("${plan[name]}")
}

# Only a dry run can do without.
uses_slurm() { [ $dry = no ] || command -v sbatch > /dev/null; }

# As sbatch reads it: MINUTES, MINUTES:SECONDS, HOURS:MINUTES:SECONDS, DAYS-HOURS[:MINUTES[:SECONDS]].
seconds_of() {
    printf '%s\n' "$1" | awk -F '[-:]' '
        !/^([0-9]+-)?[0-9]+(:[0-9]+)?(:[0-9]+)?$/ { exit 1 }
        /-/ { print (($1 * 24 + $2) * 60 + $3) * 60 + $4; next }
        { print NF == 3 ? ($1 * 60 + $2) * 60 + $3 : $1 * 60 + $2 }'
}

# Everything that can be refused is refused before anything is submitted or written.
check() {
    local experiment key seconds
    for key in RANKS WARNING RESTARTS; do
        value=ORW_$key
        case ${!value} in
            '' | *[!0-9]* | 0*) die "ORW_$key: found '${!value}', expected a whole number from 1 up ($site_file)" ;;
        esac
    done
    ! is_wheel || : "${ORW_RANKS_PER_NODE:=$ORW_RANKS}"
    case ${ORW_RANKS_PER_NODE:-1} in
        *[!0-9]* | 0*) die "ORW_RANKS_PER_NODE: found '$ORW_RANKS_PER_NODE', expected a whole number from 1 up ($site_file)" ;;
    esac
    [[ $ORW_SBATCH != *--comment* ]] || echo "warning: $site_file: --comment in ORW_SBATCH is overridden: queued jobs are known by theirs" >&2
    seconds=$(seconds_of "$ORW_TIME") || seconds=0 # words, or nothing that sbatch takes: it will say so. 0: no limit
    [ "$seconds" -eq 0 ] || [ "$seconds" -ge $((2 * ORW_WARNING)) ] ||
        die "ORW_TIME: found '$ORW_TIME', expected at least twice the $ORW_WARNING seconds of ORW_WARNING, when a job is told to stop ($site_file)"
    [ -n "$own" ] || find_experiments
    [ ${#experiments[@]} -gt 0 ] || die "experiments/${only:-*}/$profile.conf: none found, expected a profile that an experiment has"
    for experiment in "${experiments[@]}"; do
        [ -n "$own" ] || [ -x "$bin/${experiment%%-*}" ] || die "$bin/${experiment%%-*}: missing, $rebuild"
    done
    uses_slurm || return 0
    for key in sbatch squeue sinfo scancel; do
        command -v $key > /dev/null || die "$key: not found, expected SLURM's programs ($alone runs without SLURM)"
    done
    if [ -n "$ORW_PARTITION" ] && [ -z "$(slurm sinfo --noheader --partition="$ORW_PARTITION" --format=%R 2> /dev/null)" ]; then
        die "partition: found '$ORW_PARTITION', expected one of: $(slurm sinfo --noheader --format=%R | sort -u | paste -sd ' ')"
    fi
}

# ---------------------------------------------------------------- what is there

need_plan() { read_plan "$@" || die "$1: ${plan[message]}"; }

# One line per queued or running job of ours: its id or its array's, task, what it is for (the comment that submit gives it).
read_queue() {
    : > "$scratch/queue"
    uses_slurm || return 0
    slurm squeue --all --noheader --array --user="$(id -un)" --format='%F|%K|%k' > "$scratch/queue" 2> "$scratch/error" ||
        die "squeue: $(head -n 1 "$scratch/error")"
}

queued() { # queued COMMENT: the newest job with this comment
    local id task comment
    while IFS='|' read -r id task comment; do
        if [ "$comment" = "$1" ]; then echo "$id"; fi
    done < "$scratch/queue" | sort -n | tail -n 1
}

# queued_runs: "ID OPTIONS" of every task in the queue, by the lists that the arrays were submitted with.
queued_runs() {
    local id task comment list
    while IFS='|' read -r id task comment; do
        list=${comment#"$purpose:runs:"}
        if [ "$list" != "$comment" ] && [ -f "$list" ]; then
            printf '%s %s\n' "$id" "$(sed -n "${task}p" "$list")"
        fi
    done < "$scratch/queue"
}

queued_for() { # queued_for KIND: "ID LIST" of the experiment's jobs for models or for runs, the newest last
    local id task comment
    while IFS='|' read -r id task comment; do
        case $comment in "$purpose:$1" | "$purpose:$1:"*) printf '%s %s\n' "$id" "${comment#"$purpose:$1:"}" ;; esac
    done < "$scratch/queue" | sort -n -u
}

queued_models() { # queued_models REFERENCES: the newest job that makes the models of them all
    local id list
    queued_for models | while read -r id list; do
        if [ -f "$list" ] && [ -z "$(comm -23 - "$list" <<< "$1")" ]; then echo "$id"; fi
    done | tail -n 1
}

# What the jobs of an experiment are for: results, and the settings that they depend on (a sweep may grow).
purpose_of() { # purpose_of EXPERIMENT, whose plan has been read
    local id task comment
    purpose="orw:$out/$1:${plan[settings]}"
    while IFS='|' read -r id task comment; do
        case $comment in
            "$purpose":*) ;;
            "orw:$out/$1:"*) die "$out/$1: job $id is queued for it with other settings; expected the same, or another --out" ;;
        esac
    done < "$scratch/queue"
}

# ---------------------------------------------------------------- submitting

# submit NAME COMMENT DEPENDENCY RANKS OPTION... -- SCRIPT ARGUMENT...; the id in $job.
submit() {
    local name=orw-$profile-$1 comment=$2 after=$3 ranks=$4 array='' words=(sbatch --parsable) word
    shift 4
    tell_cost
    words+=("--job-name=$name" "--comment=$comment" "--chdir=$PWD" --requeue --open-mode=append --cpus-per-task=1)
    words+=("--ntasks=$ranks" "--time=$ORW_TIME" "--signal=B:USR1@$ORW_WARNING" --export=ALL)
    [ -z "$after" ] || words+=("--dependency=$after" --kill-on-invalid-dep=yes)
    [ -z "$ORW_PARTITION" ] || words+=("--partition=$ORW_PARTITION")
    [ -z "$ORW_ACCOUNT" ] || words+=("--account=$ORW_ACCOUNT")
    ! is_wheel || words+=(--nodes=1)
    [ -z "$ORW_RANKS_PER_NODE" ] || words+=("--ntasks-per-node=$((ORW_RANKS_PER_NODE < ranks ? ORW_RANKS_PER_NODE : ranks))")
    # shellcheck disable=SC2206
    words+=($memory $ORW_SBATCH)
    [[ $ORW_SBATCH != *--comment* ]] || words+=("--comment=$comment") # the last one counts
    for word in "$@"; do
        case $word in --array=*) array=${word#--array=} ;; esac
    done
    # In the name of a log, % begins a pattern of SLURM's.
    words+=("--output=${out//\%/%%}/jobs/%x-$([ -z "$array" ] && echo %j || echo %A_%a).out")
    while [ "$1" != -- ]; do words+=("$1"); shift; done
    shift
    words+=("$@")
    if [ $dry = yes ]; then
        printf '%q ' "${words[@]}" | sed 's/ $//'
        echo
        job="<$name>"
    else
        job=$("${words[@]}" 2> "$scratch/error") || die "$name: $(sed 's/^sbatch: error: //' "$scratch/error" | tail -n 1)"
        # Some sites print a greeting or their checks around the line JOB[;CLUSTER].
        job=$(sed -nE 's/^([0-9]+)(;[^[:space:]]*)?[[:space:]]*$/\1/p' <<< "$job" | tail -n 1)
        [ -n "$job" ] || die "$name: sbatch has printed no job's number; expected one, as with --parsable: see squeue --me"
        submitted+=("$job")
        printf '%s\t%s\t%s\t%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$job" "$name" "$after" >> "$out/jobs/submitted.tsv"
    fi
    show "$job${array:+_[$array]}" "$name" "${after:+PENDING (Dependency: $after)}"
}

show() { shown+=("$(printf '%-16s %-36s %s' "$1" "$2" "${3:-PENDING or RUNNING}")"); }

# after ID...: what sbatch waits for.
after() { [ $# -eq 0 ] || (IFS=: && echo "afterok:$*"); }

# after_queued KIND...: the same for the experiment's jobs of these kinds but $models, however they end. A job for models needs the
# experiment's folder for itself, so it runs beside no other.
after_queued() {
    local kind
    for kind; do queued_for "$kind"; done | awk -v but="$models" '$1 != but { printf "%s:%s", n++ ? "" : "afterany", $1 }'
}

# keep_list NAME LINE...: in a file that a job's comment can name, $list.
keep_list() {
    list=$out/jobs/$1.$(printf '%s\n' "${@:2}" | sha256sum | cut -c 1-12)
    [ $dry = no ] || return 0
    printf '%s\n' "${@:2}" > "$list.new"
    mv "$list.new" "$list"
}

# The states are read again after the queue, so that a job that has ended meanwhile is not submitted twice.
submit_experiment() {
    local experiment=$1 driver=${1%%-*} config=${tree}experiments/$1/$profile.conf purpose models references list
    local memory=${memory_options[$1]:-} ranks=${job_ranks[$1]}
    [ -z "$own" ] || driver=orw config=$own
    need_plan "$experiment" --out "$out"
    purpose_of "$experiment"
    if [ "${plan[runs]}" -eq 0 ]; then
        submit_whole "$experiment" "$config"
        return
    fi
    references=$(printf %s "${plan[references]}" | sort -u)
    models=$(queued_models "$references")
    if [ -n "$models" ]; then
        show "$models" "orw-$profile-$experiment-models" "queued before"
    elif [ "${plan[state]}" != complete ]; then
        keep_list "$experiment.models" "$references"
        submit "$experiment-models" "$purpose:models:$list" "$(after_queued models runs)" "$ranks" -- \
            "${tree}jobs/models.sbatch" "$driver" "$config" "$out" ${options[@]+"${options[@]}"}
        models=$job
    fi
    submit_runs "$experiment" "$config" "$models"
    [ -z "$models" ] || upstream+=("$models")
}

# An experiment without a sweep: one job does it all.
submit_whole() {
    local known
    known=$(queued "$purpose:whole")
    if [ -n "$known" ]; then
        show "$known" "orw-$profile-$1" "queued before"
    elif [ "${plan[state]}" != complete ]; then
        submit "$1" "$purpose:whole" "" "$ranks" -- "${tree}jobs/runs.sbatch" "$driver" "$2" "$out" - ${options[@]+"${options[@]}"}
        known=$job
    fi
    [ -z "$known" ] || upstream+=("$known")
}

submit_runs() { # submit_runs EXPERIMENT CONFIG MODELS
    local experiment=$1 config=$2 models=$3 line known todo=() list count waits
    local -A array_of=() # by a run's options
    while read -r known line; do
        array_of[:$line]=$known
        [[ " ${earlier[*]-} " != *" $known "* ]] || continue
        earlier+=("$known")
        show "${known}_[...]" "orw-$profile-$experiment-runs" "queued before"
    done < <(queued_runs)
    for line in ${pending[@]+"${pending[@]}"}; do [ -n "${array_of[:$line]-}" ] || todo+=("$line"); done
    count=${#todo[@]}
    [ "$count" -gt 0 ] || return 0
    keep_list "$experiment.runs" "${todo[@]}"
    if [ $dry = yes ]; then
        tell_cost
        printf '# %s:\n' "$list"
        printf '#   %s\n' "${todo[@]}"
    fi
    waits=$(after_queued models)
    [ -z "$models" ] || waits=$(after "$models")${waits:+,$waits}
    submit "$experiment-runs" "$purpose:runs:$list" "$waits" "$ranks" \
        "--array=1-$count${ORW_AT_ONCE:+%$ORW_AT_ONCE}" -- \
        "${tree}jobs/runs.sbatch" "$driver" "$config" "$out" "$list" ${options[@]+"${options[@]}"}
    upstream+=("$job")
}

# Drawn anew after anything new. Two never draw at once.
submit_figures() {
    local known waits=''
    known=$(queued "orw:$out:figures")
    if [ -n "$known" ] && [ ${#submitted[@]} -eq 0 ]; then
        show "$known" "orw-$profile-figures" "queued before"
        return
    fi
    if [ $((${#upstream[@]} + ${#earlier[@]})) -eq 0 ] && [ -f "$out/report.html" ] &&
        [ -z "$(find -L "$out" -name '*.h5' -newer "$out/report.html" -print -quit)" ]; then
        return
    fi
    if [ ${#upstream[@]} -gt 0 ]; then
        mapfile -t upstream < <(printf '%s\n' "${upstream[@]}" | sort -u -V)
        waits=$(after "${upstream[@]}")
    fi
    [ -z "$known" ] || earlier+=("$known")
    [ ${#earlier[@]} -eq 0 ] || waits=${waits:+$waits,}afterany:$(printf '%s\n' "${earlier[@]}" | sort -u -V | paste -sd :)
    submit figures "orw:$out:figures" "$waits" 1 -- "${tree}jobs/figures.sbatch" "${own:-$profile}" "$out"
}

# Jobs inherit these. With --export=ALL,NAME=VALUE SLURM would start a login shell on the node, and hold the job where that fails.
tell_jobs() {
    local name names=(BUILD)
    if through_orw; then
        ORW_TREE=$tree ORW_BIN=$bin names=(ORW_TREE ORW_BIN)
    else
        unset ORW_TREE
        case $BUILD in /*) ;; *) BUILD=$root/$BUILD ;; esac
    fi
    [ -z "${ORW_SITE:-}" ] || names+=(ORW_SITE)
    for name in "${names[@]}"; do
        export "${name?}"
        [ $dry = no ] || printf 'export %s=%q\n' "$name" "${!name}"
    done
}

parse_arguments "$@"
check
[ "$outer_job" != unknown ] || die "$bin/orw: missing or out of date, $rebuild"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
out=$(realpath -m "$out")
check_downloads
find_cost
if [ $dry = no ]; then
    mkdir -p "$out/jobs" 2> "$scratch/error" || die "$out: $(head -n 1 "$scratch/error"), expected a folder that can be written"
    [ -w "$out/jobs" ] || die "$out/jobs: not writable, expected a folder that can be written"
    exec 9> "$out/jobs/.lock"
    flock --nonblock 9 || [ $? -ne 1 ] || die "$out: another submit.sh is at work there" # else: a file system without locks
fi
tell_jobs
read_queue
for experiment in "${experiments[@]}"; do
    submit_experiment "$experiment"
done
submit_figures
if [ ${#shown[@]} -eq 0 ]; then
    echo "$out: everything is complete, nothing to submit"
else
    echo "squeue --me should show:"
    printf '%s\n' "${shown[@]}"
fi
