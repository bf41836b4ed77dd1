# shellcheck shell=sh
# defaults.t - the defaults that come from the base model: its solver, its clipping, and pixels that are clamped.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
cp -r "$ORW_ROOT/tests/diffusion/noise" model
cat > tiny.conf << END
reward = brightness
data.set = none
base.init = ./model
parallel.shards = 1
evaluate.count = 4
finetune.rounds = 1
finetune.batch = 4
finetune.updates_per_round = 1
[run.main]
method = orw
seed = 1
END
one=finetune/runs/orw-alpha0-seed1
tune() { "$BUILD/bin/finetune" "${conf:-tiny.conf}" "$@"; }
made_with() { "$orw" export --provenance "$1/$one/run.h5" | grep -oE 'kind = (abm|euler|midpoint)|steps = (14|8)|clamp = [a-z]+' | xargs; }
clips() { "$orw" info "$1" | sed -n 's/.*solver.clip  *\([0-9.]*\)$/\1/p'; }
draw() { "$orw" sample "$@" --count 2 2> log; }

run tune --out o
is "$status $(made_with o) $(clips o/$one/policy.h5)" "0 kind = abm steps = 14 clamp = true 1" "a new run has them all $err"
run tune --out o --set finetune.clamp=false
like "$err" 'runs/base was made with other settings.*finetune.clamp' "the base model's evaluation depends on the clamp too"
run tune --out o
like "$status $(made_with o)" '^0 .*clamp = true' "a key that is no longer given has its default again"

printf 'solver.kind = euler\nsolver.clip = 0\n' | cat - tiny.conf > parent.conf
echo 'inherit = parent.conf' > child.conf
conf=child.conf
run tune --out own
is "$status $(made_with own) $(clips own/$one/policy.h5)" "0 kind = euler steps = 8 clamp = true 0" "inherited keys are given $err"
conf=''
draw own/$one/policy.h5 a.npy && draw own/$one/policy.h5 b.npy --clip 0 && cmp a.npy b.npy
report $? "a policy that did not clip is sampled so"

draw model a.npy && draw model b.npy --solver abm --steps 14 --clip 1 && cmp a.npy b.npy
report $? "orw sample has the same defaults"
draw model b.npy --clip 0 && ! cmp -s a.npy b.npy
report $? "and they matter for this model"

# Whatever the network predicts beyond so narrow a range is clipped, so nothing is learnt of it.
run tune --out narrow --set solver.clip=1e-9 --set finetune.weight_decay=0
digest() { "$orw" info "$1" | sed -n 's/.*parameters@xxh64 *//p'; }
is "$(digest narrow/$one/policy.h5)" "$(digest narrow/finetune/runs/base/policy.h5)" "the loss has the clipped velocity $err"

sed -i 's/"clip_sample_range": 1.0/"clip_sample_range": "wide"/' model/scheduler/scheduler_config.json
fails 'clip_sample_range' "a bound that is no number is refused" "$orw" sample model c.npy
done_testing
