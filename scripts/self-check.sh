#!/usr/bin/env bash
# self-check.sh BIN - `orw reproduce check`: do these programs work with this machine's launcher, HDF5 and gnuplot? A tiny fine-tuning
# must give the same numbers on one rank and on two, and a report with curves and samples. Status 1 where it does not.
set -euo pipefail
orw=$1/orw
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

holds() { # holds WHAT COMMAND...
    local what=$1
    shift
    if ! "$@" > "$scratch/log" 2>&1; then
        cat "$scratch/log" >&2
        echo "failed: $what" >&2
        exit 1
    fi
    echo "ok: $what"
}

tiny() { # tiny RANKS STAGE...: one run, so that all ranks work on it
    "$orw" reproduce "${@:2}" --profile smoke --only finetune --set run.orw.alpha=0.3 --np "$1" --out "$scratch/$1" --quiet \
        --set sprites.count=64 --set pretrain.updates=10 --set finetune.rounds=2 --set solver.steps=2
}

same_numbers() {
    local one two
    one=$("$orw" export "$scratch"/1/finetune/runs/orw-*/run.h5 evaluation) &&
        two=$("$orw" export "$scratch"/2/finetune/runs/orw-*/run.h5 evaluation) && [ "$one" = "$two" ]
}

holds "a model is trained and fine-tuned on one rank" tiny 1 run
holds "and on two, with figures" tiny 2 run figures
holds "both give the same numbers" same_numbers
holds "the report has samples" grep -q 'data:image/png' "$scratch/2/report.html"
if command -v gnuplot > /dev/null; then
    holds "and curves" grep -q 'gnuplot_canvas\|Gnuplot' "$scratch/2/report.html"
else
    echo "gnuplot was not found, so reports have no curves"
fi
