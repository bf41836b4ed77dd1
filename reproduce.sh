#!/usr/bin/env bash
# reproduce.sh - from a fresh clone to the figures and the report. `./reproduce.sh --help` says what it does.
#
# One function per stage, in the order in which they run. A stage looks at what is there and does the rest, so that calling it
# again costs seconds. scripts/needs.sh knows what must be installed, analysis/steps.pl draws. `orw reproduce` is this script
# too, with programs that are built already (scripts/where.sh).
set -euo pipefail
export LC_ALL=C # decimal points, one order of names

# Whoever asks us to stop may do so at once. Keep to one $(...) in a command: bash 5.2 dies if a signal comes during the first of two.
signals=0
trap signals=1 TERM USR1

unset CDPATH

root=$(readlink -f "${BASH_SOURCE[0]}")
root=${root%/*}
. "$root/scripts/where.sh"
. "$root/scripts/needs.sh"
. "$root/scripts/attend.sh"
. "$root/scripts/plan.sh"
. "$root/scripts/log.sh"
. "$root/scripts/stage-times.sh"
. "$root/scripts/stage-run.sh"
. "$root/scripts/stage-figures.sh"
. "$root/scripts/stage-check.sh"
. "$root/scripts/stage-clean.sh"

me=reproduce.sh again=./reproduce.sh
! through_orw || me='orw reproduce' again='orw reproduce'
stages=()
profile=quick
is_named=no # the profile, by --profile
np='' all_cores=no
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
  --profile NAME   $("$root/scripts/profiles.sh" or) (default quick; of figures alone, that of the results)
  --list-profiles  print these and the further profiles, with cost, purpose and downloads
  --np N           cores to use (default: all that are allotted); results do not depend on it
  --only NAME      one experiment, a folder of experiments/
  --conf FILE      an experiment of your own in place of a profile; paths and results count from the current folder
  --run NAME       only this group of runs, or GROUP/NAME
  --control        add each run's control, the same fine-tuning without a reward
  --out DIR        where results go (default results/PROFILE)
  --set KEY=VALUE  override a configuration key of every experiment that is run; may be repeated
  --published      with figures: draw the published runs of the profile (default --out: results/PROFILE-published)
  --replaced       with clean: list and remove the results of other settings instead, which runs have moved aside to DIR.replaced-N
  -q, --quiet      no progress: stages, warnings, errors, where the results are
  -v, --verbose    each command; a line of progress every five seconds; the stage all shows what it otherwise writes to log.txt
  --yes            do not ask before installing
  --version        version and commit
  --help           this text

SIGTERM and SIGUSR1 stop a run after its piece of samples or its update, with a checkpoint, and whatever else is under way at once; exit status 75
where something is left to do, and the same command goes on. Ctrl-C gives status 130 after the checkpoint.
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
            --list-profiles) "$root/scripts/profiles.sh" --list || exit 2; exit 0 ;;
            --yes) yes=yes; continue ;;
            --published) published=yes; continue ;;
            --control) options+=(--control); continue ;;
            --replaced) replaced=yes; continue ;;
            --quiet | -q) quiet=yes; options+=(--quiet); continue ;;
            --verbose | -v) options+=(--verbose); verbose=yes; continue ;;
            --*=*) value=${argument#*=}; argument=${argument%%=*} ;;
            --profile | --np | --only | --out | --set | --run | --conf)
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
        [ "$out" != "$PWD/results/" ] || out=results/$profile
    elif [ "$is_named" = no ]; then
        profile=$(profile_of_results)
    elif ! [[ $profile =~ ^[a-z]+$ ]] || ! is_profile; then
        die "--profile: found '$profile', expected $("$root/scripts/profiles.sh" or), or another of --list-profiles"
    fi
    if [ "$published" = yes ] && [ "${stages[*]}" != figures ]; then die "--published: found without the stage figures alone"; fi
    if [ "$replaced" = yes ] && [ "${stages[*]}" != clean ]; then die "--replaced: found without the stage clean alone"; fi
    case $np in
        '') ;;
        *[!0-9]* | 0*) die "--np: found '$np', expected a whole number from 1 up" ;;
    esac
    if [ -n "$only" ] && [ ! -f "${tree}experiments/$only/$profile.conf" ]; then
        only='' find_experiments
        die "--only: found '$only', expected one of: ${experiments[*]-}"
    fi
    if [ -n "$own" ]; then experiments=("$profile"); else find_experiments; fi # the file's name stands in until its plan is read
    case $out in
        "$PWD/results/") out=$out$profile; [ "$published" = no ] || out=$out-published ;;
        '') die "--out: found '', expected a folder" ;;
        *[[:cntrl:]]*) die "--out: found a line break or another control character in it, expected a name without" ;;
        /*) ;;
        \~ | \~/*) out=$HOME${out#\~} ;; # a shell leaves it in --out=~/DIR
        *) out=$called_from/$out ;;
    esac
    out=$(realpath -m "$out") # the folder itself: find does not follow a link to it
    refuse_installation "$out"
}

is_profile() (
    cd "$root"
    compgen -G "experiments/*/$profile.conf" > /dev/null || scripts/profiles.sh | grep -qxF "$profile"
)

# Where none is named: that of the results whose figures are asked for, else quick.
profile_of_results() {
    local folder=$out
    [[ $folder == /* ]] || folder=$called_from/$folder
    if [[ ${stages[*]} == figures && -n $out && -d $folder ]]; then
        need_drawing_tools
        "$root/analysis/steps.pl" profile --out "$folder"
    else
        printf quick
    fi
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

# Names, sizes and times below some folders: equal before and after means that nothing was done.
state_of() { { find -L "$@" -type f -printf '%p %s %T@\n' 2> /dev/null || true; } | sort; }

# ---------------------------------------------------------------- stages

stage_setup() {
    if through_orw; then
        need_launcher
        need_drawing_tools
        return
    fi
    begin setup 1
    [ "$verbose" = yes ] || needs_log=$out/log.txt
    needs_install "$yes"
    finish
}

stage_build() {
    local before cores
    ! through_orw || return 0
    cores=$(cores) tables=() # the new programs may plan differently
    begin build "$cores"
    mkdir -p "$BUILD" 2> /dev/null || true
    if [ -w "$BUILD" ]; then
        before=$(state_of "$BUILD")
        attend TERM make --no-print-directory -j "$cores" BUILD="$BUILD" CFLAGS_EXTRA="$(compiler_flags)" build
        [ "$before" != "$(state_of "$BUILD")" ] || outcome="up to date"
    elif [ -x "$bin/orw" ]; then
        outcome="as its owner built it" # an installation for many
    else
        die "$BUILD: cannot be written, expected the programs in it or BUILD=DIR, a folder of yours, in the environment"
    fi
    [ $all_cores = no ] || np=$(cores) # now orw can be asked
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

need_out() {
    if ! { [ -d "$out" ] || mkdir -p "$out" 2> /dev/null; } || [ ! -w "$out" ]; then
        die "--out: '$out' cannot be written, expected a folder that can"
    fi
}

# A second SIGTERM is for those who do not want to wait for a checkpoint. --jobs takes SIGQUIT for that.
terms=0
terminated() {
    terms=$((terms + 1))
    asked_to_stop
    [ "$terms" -le 1 ] || [ -z "$attended" ] || kill -s "${asks/USR1/QUIT}" -- "$attended" 2> /dev/null || true
}

# What Ctrl-C does not reach is asked to stop as after SIGTERM, and waited for. All else ends at once.
interrupted_by_hand() {
    by_hand=yes
    [ -n "$attended" ] || exit 130
    terminated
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
    begin rerun "$np"
    NP=$np BUILD=${bin%/*} attend TERM "$root/scripts/rerun-published.sh"
    finish
}

trap interrupted EXIT
trap interrupted_by_hand INT
trap terminated TERM
trap asked_to_stop USR1
parse_arguments "$@"
check_arguments
# Nothing will be installed, so what is missing is said before anything is written.
if through_orw; then
    case " ${stages[*]} " in *" all "* | *" run "*) need_launcher ;; esac
    case " ${stages[*]} " in *" all "* | *" figures "*) need_drawing_tools ;; esac
fi
case " ${stages[*]} " in
    *" all "*) need_out ;;
    *" run "*)
        need_out
        case " ${stages[*]} " in *" build "*) ;; *) plan_experiments ;; esac ;;
esac
[ -n "$np" ] || np=$(cores) all_cores=yes
say_total
for stage in "${stages[@]}"; do
    "stage_$stage"
done
