#!/bin/bash
# runs.sbatch EXPERIMENT CONFIG OUT PLAN [OPTION...] - as a job array: task N does line N of the file PLAN, the options that select one
# run. With - for PLAN: the whole experiment. jobs/submit.sh submits it.
set -euo pipefail
. "${ORW_TREE:-}jobs/common.sh"
experiment=$1 config=$2 out=$3 plan=$4
shift 4
if [ "$plan" = - ]; then
    work "$experiment" "$config" --out "$out" "$@"
else
    element=$(sed -n "${SLURM_ARRAY_TASK_ID}p" "$plan")
    if [ -z "$element" ]; then
        echo "$plan: no line $SLURM_ARRAY_TASK_ID, expected a run's options there" >&2
        exit 2
    fi
    # shellcheck disable=SC2086
    work "$experiment" "$config" --out "$out" "$@" $element --shared
fi
