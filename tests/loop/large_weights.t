# shellcheck shell=sh
# large_weights.t - raw weights near the limit of float32 give the same clipped step with products in integers.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
printf '%s\n' 'reward = -1*brightness' 'data.set = none' 'base.init = digits' 'solver.steps = 2' 'evaluate.count = 2' 'parallel.shards = 1' \
    'finetune.batch = 2' 'finetune.rounds = 1' 'finetune.updates_per_round = 1' '[run.main]' 'method = orw' 'alpha = 0' 'seed = 1' > large.conf
norm() { # norm PRECISION TAU
    "$BUILD/bin/orw" run large.conf --set "model.precision=$1" --set "weight.tau=$2" --out "$1-$2" > log 2>&1 || tail -n 1 log >&2
    "$BUILD/bin/orw" export "$1-$2"/*/runs/orw-*/run.h5 metrics |
        awk 'NR == 1 { for (i = 2; i <= NF; i++) if ($i == "gradient_norm") at = i - 1; next } { print $at }'
}
for tau in 70 100; do
    exact=$(norm f32 $tau) rounded=$(norm int16 $tau)
    awk -v a="$exact" -v b="$rounded" 'BEGIN { exit !(a > 1e20 && (b / a - 1) ^ 2 < 1e-3) }'
    report $? "tau = $tau: the gradient's norm is $rounded, and $exact in float32"
done
done_testing
