#!/bin/sh
# busy.sh [RANKS [SECONDS [OPTION...]]] - the share of the scoring time in which ranks are busy, with a reward that sleeps for a log-normal time
# (sigma 1, median SECONDS) on each of 512 samples a round. Defaults: 16 ranks, 0.05 s. OPTIONs go to the run; python3 needs NumPy.
set -eu
unset CDPATH
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
bin=${BUILD:-$root/build}/bin
ranks=${1:-16} median=${2:-0.05}
shift $(($# < 2 ? $# : 2))
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat > "$work/sleep.py" << END
import random, time
def reward(samples):
    seconds = [$median * random.Random(sample.tobytes()).lognormvariate(0, 1) for sample in samples]
    time.sleep(sum(seconds))
    return seconds
END
cat > "$work/busy.conf" << END
reward = python:$work/sleep.py
data.set = sprites
data.size = 4
sprites.count = 64
model.channels = 2
model.multipliers = 1
model.blocks = 1
model.groups = 1
model.attention_resolutions = 4
pretrain.updates = 1
solver.steps = 1
finetune.rounds = 11
finetune.updates_per_round = 1
finetune.batch = 512
evaluate.count = 64
evaluate.every = 100
evaluate.metrics =
samples.every = 0
[run.orw]
method = orw
seed = 1
END
# shellcheck disable=SC2086
${MPIRUN:-mpirun --oversubscribe --bind-to none} -n "$ranks" "$bin/finetune" "$work/busy.conf" --out "$work" --quiet "$@"
for table in metrics timing; do "$bin/orw" export "$work/finetune/runs/orw-alpha0-seed1/run.h5" $table > "$work/$table"; done
# The reward is the time slept. The first round may include the start of Python.
paste "$work/metrics" "$work/timing" | awk -F '\t' -v ranks="$ranks" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next }
    NR == 2 { first = $at["score"]; next }
    { slept += 512 * $at["reward_mean"]; seconds = $at["score"] - first }
    END { printf "%d ranks, %d rounds: %.2f s of scoring a round, busy %.1f %%\n", ranks, NR - 2, seconds / (NR - 2), 100 * slept / ranks / seconds }'
