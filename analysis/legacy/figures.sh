#!/usr/bin/env bash
# figures.sh OUT PROFILE [EXPERIMENT/[NAME]] - exports the tables of every experiment under OUT and draws its figures into OUT/figures; or
# of one experiment, all or one. What is not there yet is skipped with a line. ORW names the tool (default build/bin/orw, or the one that is installed with this).
set -euo pipefail
export LC_ALL=C # decimal points, one order of names
unset CDPATH

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
if [ $# -ne 2 ] && [ $# -ne 3 ]; then
    printf 'figures.sh: found %d arguments, expected OUT PROFILE [EXPERIMENT/[NAME]]\n' $# >&2
    exit 2
fi
out=$(cd "$1" 2> /dev/null && pwd -P) || {
    printf 'figures.sh: %s: no such folder, expected the results of a run\n' "$1" >&2
    exit 2
}
# shellcheck disable=SC2034 # read by the drivers that are sourced
profile=$2
wanted=${3-}
if [ -d "$out/runs" ]; then
    printf 'figures.sh: %s: the results of one experiment, expected the folder above, which was given to --out\n' "$1" >&2
    exit 2
fi
case $wanted in
    '' | [a-z]*/ | [a-z]*/[a-z]*) ;;
    *)
        printf 'figures.sh: found %s, expected EXPERIMENT/NAME, as in the report\n' "'$wanted'" >&2
        exit 2 ;;
esac
if [ -z "${ORW:-}" ]; then
    ORW=build/bin/orw
    [ -x "$root/$ORW" ] || [ ! -x "$root/../../bin/orw" ] || ORW=../../bin/orw # installed: PREFIX/share/orw beside PREFIX/bin
fi
case $ORW in /*) ;; *) ORW=$root/$ORW ;; esac
. "$root/analysis/legacy/lib.sh"
. "$root/analysis/legacy/runs.sh"
. "$root/analysis/legacy/afterwards.sh"

# The experiment's figures and tables, from OUT/figures.
drawn_files() (
    cd "$out/figures"
    find "$experiment" "data/$experiment" ! -type d ! -name own-files.txt ! -path $'*\n*' | sort
)

# What a user's figures.sh has made stays where that script is not at hand to make it again.
remove_drawn() {
    if [[ -z ${ORW_EXPERIMENT:-} && -s $data/own-files.txt && -d $figures && -d $results ]]; then
        drawn_files | comm -23 - <(sort "$data/own-files.txt") | (cd "$out/figures" && xargs -d '\n' rm -f --)
        say "kept your own figures of $experiment as they were; --conf FILE draws them anew"
    else
        rm -rf "$figures" "$data"
    fi
}

draw_experiment() {
    mkdir -p "$figures" "$data"
    [ ! -d "$results/published" ] || cp -R "$results/published/." "$data" # scripts/beside-published.sh; tables of one's own replace them
    # shellcheck disable=SC1091
    . "$scripts/figures.sh"
    # shellcheck disable=SC1091
    . "$root/analysis/legacy/methods/compare.sh"
}

[ -n "$wanted" ] || rm -f "$out/figures/stamp"
mkdir -p "$out/figures/data"
cores=$(env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc 2> /dev/null || echo 1)
answers=$(mktemp -d 2> /dev/null) || answers='' # for remember() of lib.sh
trap 'rm -rf "$answers"' EXIT
at_work=0
status=0
for found in "$root"/analysis/legacy/*/figures.sh "$out"/*/experiment.tsv; do
    scripts=${found%/*}
    experiment=${scripts##*/}
    [[ -f $found && $experiment =~ ^[a-z][a-z0-9_-]*$ ]] || continue
    if [[ $found = *.tsv ]]; then # a user's own
        [[ ! -f $root/analysis/legacy/$experiment/figures.sh && $experiment != data ]] || continue
        scripts=$root/analysis/legacy/finetune
    fi
    [ -z "$wanted" ] || [ "${wanted%%/*}" = "$experiment" ] || continue
    results=$out/$experiment
    figures=$out/figures/$experiment
    data=$out/figures/data/$experiment
    [ "${wanted#*/}" ] || remove_drawn # and nothing that others keep beside them
    if [ -d "$results" ]; then
        # Experiments side by side, as many as there are cores.
        if [ $at_work -ge "$cores" ]; then
            wait -n || status=1
            at_work=$((at_work - 1))
        fi
        draw_experiment &
        at_work=$((at_work + 1))
    else
        say "skipped $experiment: no results in $out"
    fi
done
while [ $at_work -gt 0 ]; do
    wait -n || status=1
    at_work=$((at_work - 1))
done
exit $status
