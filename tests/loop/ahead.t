# shellcheck shell=sh
# ahead.t - ranks without a shard compute v_old and v_ref of the next update, which changes no bit and no metric.
. "$ORW_ROOT/tests/tap.sh"
needs mpirun
orw=$BUILD/bin/orw
cat > ahead.conf << END
reward = brightness
data.set = none
run.seeds = 1
base.init = $ORW_ROOT/tests/diffusion/noise
solver.steps = 2
evaluate.count = 4
behaviour.ema = 0.5
parallel.piece = 1
[finetune]
rounds = 3
updates_per_round = 3
batch = 8
minibatch = 4
rate = 1e-3
blend_until = 0.3
[run.paper]
method = orw
alpha = 0.5
[run.variate]
method = orw
alpha = 0
weight.control_variate = 1
finetune.projection = 0.5
[run.nft]
method = nft
alpha = 0.1
END
results() { # results RANKS SHARDS
    # shellcheck disable=SC2086 # the launcher has options
    $ORW_MPIRUN -n "$1" "$orw" run ahead.conf --set "parallel.shards=$2" --out "$1-$2" > log 2>&1 || tail -n 1 log
    for run in "$1-$2"/*/runs/*-seed*; do
        "$orw" info "$run/policy.h5" | grep parameters@xxh64 && "$orw" export "$run/run.h5" metrics
    done
}
one=$(results 1 1)
is "$(echo "$one" | grep -c '^# round')" 3 "three methods run"
is "$(results 2 1)" "$one" "a second rank for one shard"
is "$(results 4 2)" "$(results 1 2)" "two further ranks for two shards"
done_testing
