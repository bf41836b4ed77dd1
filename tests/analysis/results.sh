# shellcheck shell=sh
# results.sh - results OUT EXPERIMENT [SEEDS]: the runs of world.pl as a folder of results, in the form of published runs.
results() {
    "$ORW_ROOT/tests/analysis/world.pl" "$@"
    mkdir -p "$1/$2"
    mv "$1/figures/data/$2/runs" "$1/$2"
    rm -r "${1:?}/figures/data/$2"
}
