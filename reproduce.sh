#!/usr/bin/env bash
# reproduce.sh - from a fresh clone to the figures and the report. `./reproduce.sh --help` says what it does.
#
# One function per stage, in the order in which they run. A stage looks at what is there and does the rest, so that calling it
# again costs seconds. scripts/needs.sh knows what must be installed, analysis/figures.sh draws.
set -euo pipefail
export LC_ALL=C # decimal points, one order of names

# Whoever asks us to stop may do so at once.
signals=0
trap signals=1 TERM USR1

unset CDPATH

called_from=$PWD
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"
. scripts/needs.sh
. scripts/attend.sh
. scripts/launch.sh
. scripts/abreast.sh
. scripts/stage-times.sh
. scripts/stage-figures.sh

BUILD=${BUILD:-build}
stages=()
profile=quick
is_named=no # the profile, by --profile
np=''
only=''
out=$PWD/results/ # the profile's folder in it
yes=no
replaced=no
quiet=no
verbose=no
options=() # for the experiments' programs

usage() {
    cat <<'END'
Usage: ./reproduce.sh [STAGE...] [OPTION...]

Stages (none named: all)
  setup      install what is missing (apt as root or through sudo; elsewhere: list it and stop)
  build      compile the library, the tool and the experiments
  data       verify the data sets' checksums
  run        run the experiments of the profile; skips complete runs, continues interrupted ones
  figures    export the tables, draw the figures, write report.html and claims.tsv
  all        setup, build, data, run, figures
  check      setup, then the tests (with CI=true in the environment warnings are errors)
  verify     compute every published verdict again from the tables in results/published (seconds), then one published number of each
             experiment by running its beginning again: is it where single published runs lie?
  clean      remove what was built and drawn; run files stay. With --replaced: list and remove the results of other settings instead,
             which runs have moved aside to DIR.replaced-N

Options
  --profile NAME   smoke | quick | standard | methods | controls | fashion | photographs | cubes | paper (default quick; of figures alone, that of the results)
  --np N           MPI ranks (default: all cores); never more than an experiment has shards; results do not depend on it. A sweep of as
                   many runs or more is run side by side, each on one
  --only NAME      one experiment, a folder of experiments/
  --out DIR        where results go (default results/PROFILE)
  --set KEY=VALUE  override a configuration key of every experiment that is run; may be repeated. A path in it counts from the folder of this script
  -q, --quiet      no progress: stages, warnings, errors, where the results are
  -v, --verbose    each command; a line of progress every five seconds
  --yes            do not ask before installing
  --help           this text

SIGTERM and SIGUSR1 stop a run at the end of its round, with a checkpoint, and whatever else is under way at once; exit status 75
where something is left to do, and the same command goes on.

Environment
  BUILD            folder of the build (default build)
  MPIRUN           launcher, called as `$MPIRUN -n N PROGRAM ...` (default: mpirun with fitting options)
  OMPI_MCA_...     settings of Open MPI; ours give way to them
END
}

die() {
    printf 'reproduce.sh: %s\n' "$*" >&2
    exit 2
}

# ---------------------------------------------------------------- arguments

parse_arguments() {
    local argument value
    while [ $# -gt 0 ]; do
        argument=$1
        shift
        case $argument in
            --help | -h) usage || exit 2; exit 0 ;;
            --yes) yes=yes; continue ;;
            --replaced) replaced=yes; continue ;;
            --quiet | -q) quiet=yes; options+=(--quiet); continue ;;
            --verbose | -v) options+=(--verbose); verbose=yes; continue ;;
            --*=*) value=${argument#*=}; argument=${argument%%=*} ;;
            --profile | --np | --only | --out | --set)
                [ $# -gt 0 ] || die "$argument: found no value, expected one (see --help)"
                value=$1
                shift ;;
            -*) die "unknown option $argument: expected --profile, --np, --only, --out, --set, --quiet, --verbose, --yes or --help" ;;
            setup | build | data | run | figures | all | check | verify | clean) stages+=("$argument"); continue ;;
            *) die "unknown stage $argument: expected setup, build, data, run, figures, all, check, verify or clean" ;;
        esac
        case $argument in
            --profile) profile=$value; is_named=yes ;;
            --np) np=$value ;;
            --only) only=${value%/} ;;
            --out) out=$value ;;
            --set) options+=(--set "$value") ;;
            *) die "unknown option $argument: expected --profile, --np, --only, --out, --set, --quiet, --verbose, --yes or --help" ;;
        esac
    done
    [ ${#stages[@]} -gt 0 ] || stages=(all)
    [ "$is_named" = yes ] || profile=$(profile_of_results)
    if [ "$replaced" = yes ] && [ "${stages[*]}" != clean ]; then die "--replaced: found without the stage clean alone"; fi
    [[ $profile =~ ^[a-z]+$ ]] && { scripts/profiles.sh | grep -qxF "$profile" || compgen -G "experiments/*/$profile.conf" > /dev/null; } || die "--profile: found '$profile', expected $(scripts/profiles.sh or)"
    case $np in
        '') ;;
        *[!0-9]* | 0*) die "--np: found '$np', expected a whole number from 1 up" ;;
    esac
    if [ -n "$only" ] && [ ! -f "experiments/$only/$profile.conf" ]; then
        die "--only: found '$only', expected one of: $(experiments | paste -sd ' ')"
    fi
    case $out in
        "$PWD/results/") out=$out$profile ;;
        '') die "--out: found '', expected a folder" ;;
        *[[:cntrl:]]*) die "--out: found a line break or another control character in it, expected a name without" ;;
        /*) ;;
        *) out=$called_from/$out ;;
    esac
    out=$(realpath -m "$out") # the folder itself: find does not follow a link to it
}

# Where none is named: that of the results whose figures are asked for, else quick.
profile_of_results() {
    local times=$out/times.tsv found=''
    case $out in /*) ;; *) times=$called_from/$times ;; esac
    if [ "${stages[*]}" = figures ]; then # jobs/submit.sh writes lines of its own: orw-PROFILE-EXPERIMENT-runs
        found=$({ awk -F '\t' '!/^#/ && $2 ~ /^run/ { print $3 }' "$times"
            cut -f 3 "$(dirname "$times")/jobs/submitted.tsv" | cut -d - -f 2; } 2> /dev/null | sort -u) || true
    fi
    case $found in
        '') printf quick ;;
        *[!a-z]*) die "$out: results of several profiles ($(paste -sd ' ' <<< "$found")), expected --profile with one of them" ;;
        *) printf '%s' "$found" ;;
    esac
}

# The experiments that have the profile, or the one that --only names; first what is most worth looking at, and short.
experiments() {
    local conf
    if [ -n "${only:-}" ] && [ -f "experiments/$only/$profile.conf" ]; then
        printf '%s\n' "$only"
        return
    fi
    for conf in experiments/{target_image,theory}/"$profile".conf experiments/*/"$profile".conf; do
        # A profile that begins with "# By request" runs under --only alone.
        if [ -f "$conf" ] && ! head -n 1 "$conf" | grep -q '^# By request'; then basename "$(dirname "$conf")"; fi
    done | awk '!seen[$0]++'
}

interrupted() {
    local status=$?
    if [ -n "$current" ]; then
        outcome=stopped
        finish
    fi
    [ "$status" -le 2 ] || printf 'reproduce.sh: stopped; the same command goes on where it was\n' >&2
    exit "$status"
}

# A signal stops us before whatever would come next.
go_on() { [ $signals -eq 0 ] || exit 75; }

# A digest of names, sizes and times below some folders: equal before and after means that nothing was done.
state_of() { { find -L "$@" -type f -printf '%p %s %T@\n' 2> /dev/null || true; } | sort | sha256sum; }

# ---------------------------------------------------------------- stages

stage_setup() {
    begin setup 1
    needs_install "$yes"
    finish
}

stage_build() {
    local before
    begin build "$(cores)"
    mkdir -p "$BUILD" 2> /dev/null || true
    if [ -w "$BUILD" ]; then
        before=$(state_of "$BUILD")
        attend TERM make --no-print-directory -j "$(cores)" BUILD="$BUILD" CFLAGS_EXTRA="$(compiler_flags)" build
        [ "$before" != "$(state_of "$BUILD")" ] || outcome="up to date"
    elif [ -x "$BUILD/bin/orw" ]; then
        outcome="as its owner built it" # an installation for many
    else
        die "$BUILD: cannot be written, expected the programs in it or BUILD=DIR, a folder of yours, in the environment"
    fi
    finish
}

compiler_flags() {
    if [ "${CI:-}" = true ]; then printf '%s' "-Werror ${CFLAGS_EXTRA:-}"; else printf '%s' "${CFLAGS_EXTRA:-}"; fi
}

stage_data() {
    local bad
    begin data 1
    [ -f data/SHA256SUMS ] || die "data/SHA256SUMS: missing, expected the checksums that come with the source"
    if ! bad=$(cd data && sha256sum --check --quiet SHA256SUMS 2>&1); then
        die "data/SHA256SUMS: $(printf '%s' "$bad" | head -n 1); expected every file as listed (git checkout data restores them)"
    fi
    printf '%s files as listed in data/SHA256SUMS\n' "$(grep -c . data/SHA256SUMS)"
    outcome="verified"
    finish
}

# The programs know what is complete, what was interrupted and what was made with other settings.
stage_run() {
    local experiment
    [ -n "$(experiments)" ] || die "experiments/*/$profile.conf: none found, expected at least one"
    check_settings # now they are built
    for experiment in $(experiments); do
        run_experiment "$experiment"
        # Where figures are asked for, they are drawn as each experiment ends, and the report grows.
        case " ${stages[*]} " in *" all "* | *" figures "*) [ "$outcome" = "up to date" ] || stage_figures "$experiment" ;; esac
    done
}

# What one of the programs would refuse is refused before any has begun.
check_settings() {
    local experiment said
    [ ${#options[@]} -gt 0 ] || return 0
    for experiment in $(experiments); do
        [ -x "$BUILD/bin/$experiment" ] || continue # said later
        # --runs looks at the sweeps and the methods' keys as well.
        said=$("$BUILD/bin/$experiment" "experiments/$experiment/$profile.conf" ${options[@]+"${options[@]}"} --runs 2>&1 > /dev/null) ||
            die "$experiment: $(sed 's/^orw: error: //' <<< "$said" | head -n 1) (--only NAME runs one experiment)"
    done
}

run_experiment() {
    local name=$1 program=$BUILD/bin/$1 conf=experiments/$1/$profile.conf before ranks abreast count runs='' status=0
    [ -x "$program" ] || die "$program: missing, expected it built (./reproduce.sh build)"
    need_out
    ranks=$(ranks_for "$program" "$conf")
    abreast=${np:-$(cores)}
    if [ "$abreast" -gt 1 ] && [ -z "${MPIRUN:-}" ]; then
        runs=$("$program" "$conf" ${options[@]+"${options[@]}"} --out "$out" --runs 2> /dev/null) || runs=''
    fi
    count=$(grep -c . <<< "$runs") || true
    if [ "$count" -lt "$ranks" ]; then
        runs='' abreast=$ranks
        [ "${np:-$ranks}" = "$ranks" ] || printf 'run/%s: on %s ranks, as many as it has shards\n' "$name" "$ranks"
    elif [ "$count" -lt "$abreast" ]; then
        abreast=$count
        printf 'run/%s: on %s cores, as many as it has runs\n' "$name" "$count"
    fi
    if [ -n "$runs" ] && [ "${SLURM_JOB_NUM_NODES:-1}" -gt 1 ]; then
        printf 'run/%s: side by side on the first of %s nodes; jobs/submit.sh uses all of them\n' "$name" "$SLURM_JOB_NUM_NODES"
    fi
    begin "run/$name" "$abreast"
    before=$(state_of "$out/$name")
    make_results || status=$?
    if [ $status -eq 1 ] || [ $signals -gt 0 ]; then
        # Status 1: something that the program checks does not hold, and the report shows what; or the launcher failed.
        if "$program" "$conf" ${options[@]+"${options[@]}"} --out "$out" --complete > /dev/null; then
            [ $signals -gt 0 ] || echo "$name: a check failed, see the rows above and the report"
            status=0
        else
            [ $signals -eq 0 ] || exit 75
            echo "reproduce.sh: $program failed" >&2
        fi
    fi
    # Status 75: a signal stopped it, with a checkpoint; whoever called us may want to know.
    [ $status -eq 0 ] || exit $status
    [ "$before" != "$(state_of "$out/$name")" ] || outcome="up to date"
    finish
    [ "$quiet" = no ] || printf '%s/%s: the results are there\n' "$out" "$name" # which the program has not said
}

# Of run_experiment: models by all ranks, then the runs side by side, where there are enough of them; else all by all ranks.
make_results() {
    local command=("$program" "$conf" ${options[@]+"${options[@]}"} --out "$out")
    if [ -z "$runs" ]; then
        launch "$ranks" "${command[@]}"
        return
    fi
    launch "$ranks" "${command[@]}" --stage rewards || return
    ORW_TERMINAL='' through without_data abreast "$abreast" "$runs" "${command[@]}" --shared || return
    [ "$quiet" = yes ] || printf '%s/%s: complete; the results are there\n' "$out" "$name"
}

need_out() {
    if ! mkdir -p "$out" 2> /dev/null || [ ! -w "$out" ]; then
        die "--out: '$out' cannot be written, expected a folder that can"
    fi
}

# --np, or all cores; but not more ranks than the configuration, or a run of its sweeps, has shards.
ranks_for() {
    local program=$1 conf=$2 most=${np:-$(cores)} shards
    shards=$("$program" "$conf" ${options[@]+"${options[@]}"} --print-config 2> /dev/null | fewest_shards)
    [ -n "$shards" ] || die "$program $conf --print-config: no answer with the number of shards, expected it to start"
    awk -v most="$most" -v shards="$shards" 'BEGIN { print most < shards ? most : shards }'
}

# A second SIGTERM is for those who do not want to wait for the end of the round.
terms=0
terminated() {
    terms=$((terms + 1))
    asked_to_stop
    [ "$terms" -le 1 ] || [ -z "$attended" ] || kill -s TERM -- "$attended" 2> /dev/null || true
}

# Ctrl-C goes to mpirun as well, which ends its ranks; what attend keeps in a process group of its own does not see it.
interrupted_by_hand() {
    # Runs side by side are started where Ctrl-C does not reach them.
    [ -z "$attended" ] || kill -s TERM -- "$attended" 2> /dev/null || true
    exit 130
}

stage_all() {
    stage_setup
    stage_build
    stage_data
    stage_run
    stage_figures
}

stage_check() {
    stage_setup
    begin check "$(cores)"
    attend TERM make --no-print-directory -j "$(cores)" BUILD="$BUILD" CFLAGS_EXTRA="$(compiler_flags)" check
    finish
}

stage_verify() {
    begin verify 1
    attend TERM scripts/verify-published.sh
    finish
    stage_setup
    stage_build
    begin rerun "${np:-$(cores)}"
    NP=${np:-$(cores)} BUILD=$BUILD attend TERM scripts/rerun-published.sh
    finish
}

# What runs of other settings were moved to; none of them while a program is at work there.
clean_replaced() {
    local folder lock name count=0
    for folder in "$out"/*/; do
        name=$(basename "$folder")
        [ -d "$folder" ] && [ -d "experiments/$name" ] || continue # what others keep there is theirs
        [ -z "$only" ] || [ "$only" = "$name" ] || continue
        exec {lock}<> "$folder/.lock" || die "$folder: cannot be written"
        flock -n "$lock" || [ $? -ne 1 ] || die "$folder: a program is at work there; expected it to have ended"
        while IFS= read -r -d '' found; do
            printf 'removed %s (%s)\n' "$found" "$(du -sh "$found" | cut -f 1)"
            rm -rf "$found"
            count=$((count + 1))
        done < <(find "$folder" -type d -regex '.*\.replaced-[0-9]+' -prune -print0 | sort -z)
        exec {lock}>&-
    done
    printf '%s results of other settings removed from %s\n' "$count" "$out"
}

# What analysis/figures.sh and the report have made, and nothing that others keep beside it.
clean_figures() {
    local name
    for name in analysis/*/figures.sh; do
        name=$(basename "$(dirname "$name")")
        rm -rf "$out/figures/$name" "$out/figures/data/$name"
    done
    rm -f "$out/figures/stamp" "$out/report.html" "$out/claims.tsv"
    if [ -d "$out/figures" ]; then find "$out/figures" -maxdepth 1 -type d -empty -delete; fi
}

stage_clean() {
    if [ "$replaced" = yes ]; then
        [ -d "$out" ] || die "$out: missing, expected the results of a run"
        clean_replaced
        return
    fi
    begin clean 1
    make --no-print-directory BUILD="$BUILD" clean
    clean_figures
    finish
    if [ -d "$out" ]; then printf 'run files stay in %s; remove that folder yourself to start from nothing\n' "$out"; fi
}

trap interrupted EXIT
trap interrupted_by_hand INT
trap terminated TERM
trap asked_to_stop USR1
parse_arguments "$@"
prepare_launcher
case " ${stages[*]} " in
    *" all "*) need_out ;;
    *" run "*)
        need_out
        case " ${stages[*]} " in *" build "*) ;; *) check_settings ;; esac ;;
esac
say_total
for stage in "${stages[@]}"; do
    "stage_$stage"
done
