#!/bin/bash
# models.sbatch EXPERIMENT CONFIG OUT [OPTION...] - what all runs of an experiment start from: the pre-trained flow, the reward models,
# the evaluation of the flow. jobs/submit.sh submits it.
set -euo pipefail
. "${ORW_TREE:-}jobs/common.sh"
experiment=$1 config=$2 out=$3
shift 3
work "$experiment" "$config" --out "$out" --stage rewards "$@"
