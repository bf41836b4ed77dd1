#!/usr/bin/env bash
# reproduce.sh - from a fresh clone to the figures and the report. `./reproduce.sh --help` says what it does.
#
# One function per stage, in the order in which they run. A stage looks at what is there and does the rest, so that calling it
# again costs seconds. scripts/needs.sh knows what must be installed, analysis/figures.sh draws. `orw reproduce` is this script
# too, with programs that are built already (scripts/where.sh).
set -euo pipefail
export LC_ALL=C # decimal points, one order of names

# Whoever asks us to stop may do so at once.
signals=0
trap signals=1 TERM USR1

unset CDPATH

root=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
. "$root/scripts/where.sh"
. "$root/scripts/needs.sh"
. "$root/scripts/attend.sh"
. "$root/scripts/launch.sh"
. "$root/scripts/downloads.sh"
. "$root/scripts/abreast.sh"
. "$root/scripts/log.sh"
. "$root/scripts/stage-times.sh"
. "$root/scripts/stage-figures.sh"
. "$root/scripts/stage-check.sh"
. "$root/scripts/stage-clean.sh"

me=reproduce.sh again=./reproduce.sh
! through_orw || me="orw ${ORW_COMMAND:-reproduce}" again='orw reproduce'
unset ORW_COMMAND
stages=()
profile=quick
is_named=no # the profile, by --profile
np=''
only=''
own='' # the file of --conf
out=$PWD/results/ # the profile's folder in it
yes=no
replaced=no
published=no
quiet=no
verbose=no
options=() # for the experiments' programs

usage_through_orw() {
    cat <<'END'
usage: orw reproduce [STAGE...] [OPTION...]

Works in the current folder: results go there, and paths count from there. `orw home` prints where the profiles are.

Stages (none named: all)
  setup      look for the launcher, gnuplot and perl
  check      try programs, launcher and gnuplot on a tiny run (seconds)
  all        setup, data, run, figures
  clean      remove what was drawn; run files stay
END
}

usage_in_source() {
    cat <<'END'
Usage: ./reproduce.sh [STAGE...] [OPTION...]

Works in the folder of this script: results go there, and a path in --set counts from there.

Stages (none named: all)
  setup      install what is missing (apt as root or through sudo; elsewhere: list it and stop)
  build      compile the library, the tool and the experiments, into $BUILD (default build)
  check      setup, a Python environment in $BUILD/python, then the tests (with CI=true in the environment warnings are errors)
  all        setup, build, data, run, figures
  clean      remove what was built and drawn; run files stay
END
}

usage() {
    if through_orw; then usage_through_orw; else usage_in_source; fi || return
    cat <<END
  data       verify the data sets' checksums
  run        run the experiments of the profile; skips complete runs, continues interrupted ones
  figures    export the tables, draw the figures, write report.html, verdicts.tsv and claims.tsv
  report     the same as figures
  verify     compute every published verdict again from the tables in results/published (seconds), then one published number of each
             experiment by running its beginning again: is it where single published runs lie? It names those that it leaves out

Options
  --profile NAME   $("$root/scripts/profiles.sh" | paste -sd '|' | sed 's/|/ | /g')
                   (default quick; of figures alone, that of the results; experiments/profiles.tsv has purpose, cost and downloads)
  --np N           MPI ranks (default: all cores); never more than an experiment has shards; results do not depend on it. A sweep of as
                   many runs or more is run side by side, each on one
  --only NAME      one experiment, a folder of experiments/
  --conf FILE      an experiment of your own in place of a profile; paths and results count from the current folder
  --run NAME       only this group of runs, or GROUP/NAME
  --control        add each run's control, the same fine-tuning without a reward
  --out DIR        where results go (default results/PROFILE)
  --set KEY=VALUE  override a configuration key of every experiment that is run; may be repeated
  --rules N        with figures: judge by this version of the rules (default 5; 4 for older profiles and what releases up to 0.2.0 made)
  --published      with figures: draw the published runs of the profile (default --out: results/PROFILE-published)
  --replaced       with clean: list and remove the results of other settings instead, which runs have moved aside to DIR.replaced-N
  -q, --quiet      no progress: stages, warnings, errors, where the results are
  -v, --verbose    each command; a line of progress every five seconds; the stage all shows what it otherwise writes to log.txt
  --yes            do not ask before installing
  --version        version and commit
  --help           this text

SIGTERM and SIGUSR1 stop a run after its piece of samples or its update, with a checkpoint, and whatever else is under way at once; exit status 75
where something is left to do, and the same command goes on. Ctrl-C gives status 130, and the checkpoint where the launcher is mpirun itself.
A second SIGTERM or Ctrl-C does not wait.

Environment
  MPIRUN           launcher, called as \`\$MPIRUN -n N PROGRAM ...\` (default: mpirun with fitting options)
  OMPI_MCA_...     settings of Open MPI; ours give way to them
END
}

die() {
    printf '%s: %s\n' "$me" "$*" >&2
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
            --version) print_version "$me" || exit 2; exit 0 ;;
            --yes) yes=yes; continue ;;
            --published) published=yes; continue ;;
            --control) options+=(--control); continue ;;
            --replaced) replaced=yes; continue ;;
            --quiet | -q) quiet=yes; options+=(--quiet); continue ;;
            --verbose | -v) options+=(--verbose); verbose=yes; continue ;;
            --*=*) value=${argument#*=}; argument=${argument%%=*} ;;
            --profile | --np | --only | --out | --set | --run | --conf | --rules)
                [ $# -gt 0 ] || die "$argument: found no value, expected one (see --help)"
                value=$1
                shift ;;
            -*) die "unknown option $argument: expected --profile, --np, --only, --conf, --run, --out, --set, --quiet, --verbose, --yes or --help" ;;
            setup | build | data | run | figures | all | check | verify | clean) stages+=("$argument"); continue ;;
            report) stages+=(figures); continue ;;
            *) die "unknown stage $argument: expected setup, build, data, run, figures, report, all, check, verify or clean" ;;
        esac
        case $argument in
            --profile) profile=$value; is_named=yes ;;
            --np) np=$value ;;
            --rules) [[ $value =~ ^[1-5]$ ]] || die "--rules: found '$value', expected 1 to 5"; export ORW_RULES=$value ;;
            --only) only=${value%/} ;;
            --out) out=$value ;;
            --set | --run) options+=("$argument" "$value") ;;
            --conf) [ -n "$value" ] || die "--conf: found '', expected a file"; own=$value ;;
            *) die "unknown option $argument: expected --profile, --np, --only, --conf, --run, --out, --set, --quiet, --verbose, --yes or --help" ;;
        esac
    done
    [ ${#stages[@]} -gt 0 ] || stages=(all)
}

check_arguments() {
    if [ -n "$own" ]; then
        [ "$is_named" = no ] || die "--profile: found with --conf, expected one of the two"
        take_configuration "$own"
        export ORW_EXPERIMENT=${own%/*}
        [ "$out" != "$PWD/results/" ] || out=results/$profile
    elif [ "$is_named" = no ]; then
        profile=$(profile_of_results)
    elif ! [[ $profile =~ ^[a-z]+$ ]] || ! is_profile; then
        die "--profile: found '$profile', expected $("$root/scripts/profiles.sh" or)"
    fi
    if [ "$published" = yes ] && [ "${stages[*]}" != figures ]; then die "--published: found without the stage figures alone"; fi
    if [ "$replaced" = yes ] && [ "${stages[*]}" != clean ]; then die "--replaced: found without the stage clean alone"; fi
    case $np in
        '') ;;
        *[!0-9]* | 0*) die "--np: found '$np', expected a whole number from 1 up" ;;
    esac
    if [ -n "$only" ] && [ ! -f "${tree}experiments/$only/$profile.conf" ]; then
        die "--only: found '$only', expected one of: $(experiments | paste -sd ' ')"
    fi
    case $out in
        "$PWD/results/") out=$out$profile; [ "$published" = no ] || out=$out-published ;;
        '') die "--out: found '', expected a folder" ;;
        *[[:cntrl:]]*) die "--out: found a line break or another control character in it, expected a name without" ;;
        /*) ;;
        *) out=$called_from/$out ;;
    esac
    out=$(realpath -m "$out") # the folder itself: find does not follow a link to it
    refuse_installation "$out"
}

is_profile() (
    cd "$root"
    scripts/profiles.sh | grep -qxF "$profile" || compgen -G "experiments/*/$profile.conf" > /dev/null
)

# Where none is named: that of the results whose figures are asked for, else quick.
profile_of_results() {
    local times=$out/times.tsv found='' about
    case $out in /*) ;; *) times=$called_from/$times ;; esac
    if [ "${stages[*]}" = figures ]; then # jobs/submit.sh writes lines of its own: orw-PROFILE-EXPERIMENT-runs
        found=$({ awk -F '\t' '!/^#/ && $2 ~ /^run/ { print $3 }' "$times"
            cut -f 3 "$(dirname "$times")/jobs/submitted.tsv" | cut -d - -f 2; } 2> /dev/null | sort -u) || true
        for about in "${times%/*}"/*/experiment.tsv; do # `orw run` notes no times
            [ ! -f "$about" ] || found=${found:-own}
        done
    fi
    case $found in
        '') printf quick ;;
        *[!A-Za-z0-9_]*) die "$out: results of several profiles ($(paste -sd ' ' <<< "$found")), expected --profile with one of them" ;;
        *) printf '%s' "$found" ;;
    esac
}

# Sets $program, and $call: the command that runs an experiment with the options given.
call_of() { # call_of EXPERIMENT
    if [ -n "$own" ]; then
        program=$bin/orw
        call=(env -C "$called_from" "$(realpath -m "$program")" run "$own")
    else
        program=$bin/${1%%-*} # experiments/DRIVER-VARIANT has no program of its own
        call=("$program" "${tree}experiments/$1/$profile.conf")
    fi
    call+=(${options[@]+"${options[@]}"})
}

# The experiments that have the profile, or the one that --only names; first what is most worth looking at, and short.
experiments() {
    local conf program call
    if [ -n "$own" ]; then # the file's name stands in until it can be read
        call_of "$profile"
        "${call[@]}" --print-config 2> /dev/null | name_of_experiment | grep . || echo "$profile"
        return
    fi
    if [ -n "${only:-}" ] && [ -f "${tree}experiments/$only/$profile.conf" ]; then
        printf '%s\n' "$only"
        return
    fi
    for conf in "$tree"experiments/{compression-digits,target_image,theory,text_image,text_image-cubes}/"$profile".conf "$tree"experiments/*/"$profile".conf; do
        # A profile that begins with "# By request" runs under --only alone.
        if [ -f "$conf" ] && ! head -n 1 "$conf" | grep -q '^# By request'; then basename "$(dirname "$conf")"; fi
    done | awk '!seen[$0]++'
}

by_hand=no
interrupted() {
    local status=$?
    [ $by_hand = no ] || status=130
    close_log "$status"
    if [ -n "$current" ]; then
        outcome=stopped
        finish
    fi
    # Open MPI 4 may say nothing of a rank that dies while the job starts. 130 is Ctrl-C.
    if [ "$status" -gt 130 ] && [ "$status" -lt 160 ]; then
        printf '%s: status %s, as when a process is ended by signal %s (%s)\n' "$me" "$status" $((status - 128)) "$(kill -l "$status")" >&2
        [ "$status" -ne 137 ] || printf '%s: if memory ran out, lower --np, or see "Long rounds" in docs/running.md\n' "$me" >&2
    fi
    [ "$status" -le 2 ] || printf '%s: stopped; the same command goes on where it was\n' "$me" >&2
    exit "$status"
}

# A signal stops us before whatever would come next.
go_on() { [ $signals -eq 0 ] || exit 75; }

# A digest of names, sizes and times below some folders: equal before and after means that nothing was done.
state_of() { { find -L "$@" -type f -printf '%p %s %T@\n' 2> /dev/null || true; } | sort | sha256sum; }

# ---------------------------------------------------------------- stages

stage_setup() {
    if through_orw; then
        need_launcher
        need_drawing_tools
        return
    fi
    begin setup 1
    needs_install "$yes"
    finish
}

stage_build() {
    local before
    ! through_orw || return 0
    begin build "$(cores)"
    mkdir -p "$BUILD" 2> /dev/null || true
    if [ -w "$BUILD" ]; then
        before=$(state_of "$BUILD")
        attend TERM make --no-print-directory -j "$(cores)" BUILD="$BUILD" CFLAGS_EXTRA="$(compiler_flags)" build
        [ "$before" != "$(state_of "$BUILD")" ] || outcome="up to date"
    elif [ -x "$bin/orw" ]; then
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
    begin data 1
    check_data
    outcome="verified"
    finish
}

check_data() {
    local bad remedy='git checkout data restores them'
    ! is_installed || remedy='install again'
    [ -f "$root/data/SHA256SUMS" ] || die "${tree}data/SHA256SUMS: missing, expected the checksums that come with the source"
    if ! bad=$(cd "$root/data" && sha256sum --check --quiet SHA256SUMS 2>&1); then
        die "${tree}data/SHA256SUMS: $(printf '%s' "$bad" | head -n 1); expected every file as listed ($remedy)"
    fi
    printf '%s files as listed in data/SHA256SUMS\n' "$(grep -c . "$root/data/SHA256SUMS")"
}

# The programs know what is complete, what was interrupted and what was made with other settings.
stage_run() {
    local experiment
    [ -n "$(experiments)" ] || die "experiments/*/$profile.conf: none found, expected at least one"
    check_settings # now they are built
    tell_downloads
    for experiment in $(experiments); do
        run_experiment "$experiment"
        # Where figures are asked for, they are drawn as each experiment ends, and the report grows.
        case " ${stages[*]} " in *" all "* | *" figures "*) [ "$outcome" = "up to date" ] || stage_figures "$experiment" ;; esac
    done
}

# They can be fetched while the experiments before are running. The first experiment says at once what it lacks.
tell_downloads() {
    local experiment program call missing
    [ -n "$("$root/scripts/profiles.sh" --downloads "$profile")" ] || return 0
    for experiment in $(experiments | tail -n +2); do
        call_of "$experiment"
        missing=$({ "${call[@]}" --print-config 2> /dev/null || true; } | unfetched_in | paste -sd ' ')
        [ -z "$missing" ] || say "$experiment needs downloads before its turn: $(fetch_command) NAME, for each of $missing"
    done
}

# What one of the programs would refuse is refused before any has begun.
check_settings() {
    local experiment said program call hint=' (--only NAME runs one experiment)'
    [ ${#options[@]} -gt 0 ] || [ -n "$own" ] || return 0
    [ -z "$own" ] || hint=''
    for experiment in $(experiments); do
        call_of "$experiment"
        [ -x "$program" ] || continue # said later
        # --runs looks at the sweeps and the methods' keys as well.
        said=$("${call[@]}" --runs 2>&1 > /dev/null) ||
            die "$experiment: $(sed 's/^orw: error: //' <<< "$said" | head -n 1)$hint"
    done
}

run_experiment() {
    local name=$1 program call before ranks abreast count runs='' status=0
    call_of "$name"
    [ -x "$program" ] || die "$program: missing, $rebuild"
    need_launcher
    need_out
    ranks=$(ranks_of_call)
    abreast=${np:-$(cores)}
    if [ "$abreast" -gt 1 ] && [ -z "${MPIRUN:-}" ]; then
        runs=$("${call[@]}" --out "$out" --runs 2> /dev/null) || runs=''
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
        printf 'run/%s: side by side on the first of %s nodes; jobs/submit.sh or orw submit uses all of them\n' "$name" "$SLURM_JOB_NUM_NODES"
    fi
    begin "run/$name" "$abreast"
    before=$(state_of "$out/$name")
    make_results || status=$?
    if [ $status -eq 1 ] || [ $signals -gt 0 ]; then
        # Status 1: something that the program checks does not hold, and the report shows what; or the launcher failed.
        if "${call[@]}" --out "$out" --complete > /dev/null; then
            [ $signals -gt 0 ] || say "$name: a check failed, see the report"
            status=0
        else
            [ $signals -eq 0 ] || exit 75
            echo "$me: $program failed" >&2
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
    local command=("${call[@]}" --out "$out")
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
ranks_of_call() {
    local most=${np:-$(cores)} shards
    shards=$("${call[@]}" --print-config 2> /dev/null | fewest_shards)
    [ -n "$shards" ] || die "${call[*]} --print-config: no answer with the number of shards, expected it to start"
    awk -v most="$most" -v shards="$shards" 'BEGIN { print most < shards ? most : shards }'
}

# A second SIGTERM is for those who do not want to wait for a checkpoint.
terms=0
terminated() {
    terms=$((terms + 1))
    asked_to_stop
    [ "$terms" -le 1 ] || [ -z "$attended" ] || kill -s TERM -- "$attended" 2> /dev/null || true
}

# What Ctrl-C does not reach is asked to stop as after SIGTERM, and waited for. All else ends at once.
interrupted_by_hand() {
    by_hand=yes
    if [ -n "$attended" ] && [ $sees_ctrl_c = no ]; then
        terminated
    else
        [ -z "$attended" ] || kill -s TERM -- "$attended" 2> /dev/null || true
        exit 130
    fi
}

stage_all() {
    stage_setup
    [ "$verbose" = yes ] || open_log
    stage_build
    stage_data
    stage_run
    stage_figures
    close_log 0
}

stage_verify() {
    begin verify 1
    attend TERM "$root/scripts/verify-published.sh"
    finish
    stage_setup
    stage_build
    begin rerun "${np:-$(cores)}"
    NP=${np:-$(cores)} BUILD=${bin%/*} attend TERM "$root/scripts/rerun-published.sh"
    finish
}

trap interrupted EXIT
trap interrupted_by_hand INT
trap terminated TERM
trap asked_to_stop USR1
parse_arguments "$@"
check_arguments
prepare_launcher
# Nothing will be installed, so what is missing is said before anything is written.
if through_orw; then
    case " ${stages[*]} " in *" all "* | *" run "*) need_launcher ;; esac
    case " ${stages[*]} " in *" all "* | *" figures "*) need_drawing_tools ;; esac
fi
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
