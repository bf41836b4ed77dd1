#!/bin/sh
# memory.sh RANKS [OPTION...] - the peak proportional set size of all ranks together while they fine-tune ddpm-cifar10:
# two rounds of one sample for each of four shards, with a checkpoint between them. The options go to the driver.
# BUILD and MPIRUN name another build and launcher; RESULTS names a folder in which the results stay.
set -eu
[ $# -gt 0 ] || { echo "usage: memory.sh RANKS [OPTION...]" >&2; exit 2; }
ranks=$1
shift
cd "$(dirname "$(readlink -f "$0")")/../.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cat > "$scratch/memory.conf" << END
data.set = none
base.init = ddpm-cifar10
solver.kind = euler
solver.steps = 1
finetune.rounds = 2
finetune.updates_per_round = 1
finetune.batch = 4
behaviour.ema = 0.7
evaluate.count = 4
evaluate.trajectory = false
checkpoint.rounds = 1
parallel.shards = 4
[run.main]
method = orw
alpha = 0.3
seed = 1
END

${MPIRUN:-mpirun} -n "$ranks" "${BUILD:-build}/bin/finetune" "$scratch/memory.conf" --out "${RESULTS:-$scratch}" "$@" &
launcher=$!
peak=0
while kill -0 "$launcher" 2> /dev/null; do
    now=$(for pid in $(pgrep -f "^[^ ]*/finetune $scratch/"); do cat "/proc/$pid/smaps_rollup" 2> /dev/null || true; done |
        awk '$1 == "Pss:" { sum += $2 } END { printf "%d", sum / 1024 }')
    [ "$now" -le "$peak" ] || peak=$now
    sleep 0.5
done
wait "$launcher"
echo "$ranks ranks: $peak MiB"
