# shellcheck shell=sh
# blend.t - a policy of finetune.blend_until is resumed, moved, sampled and fine-tuned again; export makes one network of it.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
cp -r "$ORW_ROOT/tests/diffusion/noise" model
cat > tiny.conf << END
reward = brightness
data.set = none
base.init = ./model
solver.kind = abm
solver.steps = 5
parallel.shards = 2
evaluate.count = 8
checkpoint.keep = true
[finetune]
rounds = 4
batch = 8
blend_until = 0.25
[run.main]
method = orw
alpha = 0.5
seed = 1
END
folder=finetune/runs/orw-alpha0.5-seed1
tune() { "$BUILD/bin/finetune" tiny.conf --quiet "$@"; }
digest() { "$orw" info "$1" | sed -n 's/.*parameters@xxh64 *//p'; }

tune --out whole 2> log
whole=$(digest whole/$folder/policy.h5)
tune --out halves --set finetune.rounds=2 2> log
# shellcheck disable=SC2086 # a command with its options
$ORW_MPIRUN -n 2 "$BUILD/bin/finetune" tiny.conf --quiet --out halves --extend 2> log
is "$(digest halves/$folder/policy.h5)" "${whole:-none}" "resumed on two ranks, it has the bits of one run"
like "$("$orw" info whole/$folder/policy.h5)" 'blend_until.*0\.25' "the policy says that it is blended"

"$orw" sample whole/$folder/policy.h5 here.npy --count 2 --solver abm 2> log
mv whole/$folder/policy.h5 moved.h5
rm -r model whole halves
"$orw" sample moved.h5 there.npy --count 2 --solver abm 2> log && cmp here.npy there.npy
report $? "it draws the same without its run and its base model"

"$orw" sample moved.h5 default.npy --count 2 2> log && "$orw" sample moved.h5 named.npy --count 2 --solver abm --steps 5 2> log &&
    cmp default.npy named.npy
report $? "and by default with the solver of its evaluations"
"$orw" sample moved.h5 other.h5 --count 2 --solver euler 2> log
like "$("$orw" info other.h5)" 'solver.steps  *8$' "whose steps another solver does not get"

for target in exported/ exported.safetensors; do
    run "$orw" export-weights moved.h5 $target
    like "$status $out" '^0 .*distilled' "it is exported to $target"
done
"$orw" sample moved.h5 own.h5 --count 24 --steps 2 2> log
for jobs in 1 3; do "$orw" export-weights moved.h5 drawn$jobs.safetensors --jobs $jobs > log; done
"$orw" export-weights moved.h5 given.safetensors --samples own.h5 > log
is "$(cksum drawn1.safetensors drawn3.safetensors given.safetensors | cut -d ' ' -f 1 | uniq -c | awk '{ print $1 }' | xargs)" "2 1" \
    "with the same bits on any number of cores, and with others on given samples"
"$orw" sample digits-latent digits.h5 --count 1 2> log
fails 'samples.*28 x 28' "samples of another size are refused" "$orw" export-weights moved.h5 no.safetensors --samples digits.h5
is "$("$orw" info exported | cut -d, -f 2,3)" "$("$orw" info "$ORW_ROOT/tests/diffusion/noise" | cut -d, -f 2,3)" "with the base model's tensors alone"

run tune --out again --set base.init=./moved.h5
is "$status" 0 "it can be a base model $err"
fails 'finetune.blend_until.*0\.5.*0\.25' "but not with another blend" tune --out other --set base.init=./moved.h5 --set finetune.blend_until=0.5
"$orw" sample moved.h5 data.npy --count 32 --solver euler --steps 1 2> log
run tune --out further --stage base --set base.init=none --set pretrain.start=./moved.h5 --set data.set=npy:data.npy --set pretrain.updates=1
like "$status $err" '^0 .*pretrain.start.*blend_until' "pre-training from it warns that the blend stays"
done_testing
