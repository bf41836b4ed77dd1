# driver.t - the driver `sd3` end to end on a tiny Stable Diffusion 3 of random numbers: samples under prompts, decoded, rewarded,
# adapters trained; the same bits on any number of ranks; what is refused.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
sd3=$BUILD/bin/sd3
LC_ALL=C
export LC_ALL
digest() { "$orw" info "$1" 2> /dev/null | sed -n 's/^  parameters@xxh64  *//p' | grep . || echo "no digest of $1"; }
"$BUILD/tests/sd3/test_tiny" . > /dev/null || { report 1 "the tiny model"; done_testing; }
cat > tiny.conf << 'CONF'
[sd3]
model = sd3.h5
decoder = decoder.h5
prompts = prompts.h5
[lora]
rank = 2
alpha = 4
[solver]
kind = euler
steps = 3
guidance = 2
[finetune]
rounds = 2
updates_per_round = 2
batch = 12
rate = 1e-2
[evaluate]
every = 1
count = 12
[samples]
every = 1
[checkpoint]
rounds = 1
[parallel]
shards = 4
[sweep]
orw = 0, 1
raft = 1
seeds = 1
CONF
run "$sd3" tiny.conf --out one
is "$status" 0 "a sweep is run: $(tail -n 1 tap.err)"
for name in orw-alpha0-seed1 orw-alpha1-seed1 raft-alpha1-seed1; do exists "one/sd3/runs/$name/policy.h5" "$name"; done
run "$orw" info one/sd3/runs/orw-alpha1-seed1/samples/final.h5
like "$out" "images *uint8 \[12,16,16,3\]" "samples are kept as images"
run "$orw" export one/sd3/runs/orw-alpha1-seed1/run.h5 evaluation
is "$(printf '%s\n' "$out" | wc -l)" 4 "three evaluations"
first=$(printf '%s\n' "$out" | sed -n 2p) last=$(printf '%s\n' "$out" | sed -n 4p)
[ "$first" != "$last" ]
report $? "the policy has changed"
$ORW_MPIRUN -n 3 "$sd3" tiny.conf --out three > three.log 2>&1
is $? 0 "and on three ranks: $(tail -n 1 three.log)"
"$ORW_ROOT/scripts/same-results.sh" one three > same.log 2>&1
report $? "to the same bits" || sed 's/^/# /' same.log

cp "$ORW_ROOT/tests/reward/child.pl" child.pl
run "$sd3" tiny.conf --out told --set sweep.orw=0 --set sweep.raft= --set finetune.rounds=1 --set 'reward=command:./child.pl tell'
like "$err" "index 3 to 5 captions a cat|a dog|both$" "a command is told the prompt of each sample"

# The base in half the memory, once for the three processes, and activations computed again; the model's numbers are bfloat16.
$ORW_MPIRUN -n 3 "$sd3" tiny.conf --out half --set sd3.storage=bf16 --set sd3.recompute=true --set sweep.orw=1 --set sweep.raft= > half.log 2>&1
is $? 0 "the base in bfloat16, shared by three ranks: $(tail -n 1 half.log)"
is "$("$orw" export half/sd3/runs/orw-alpha1-seed1/run.h5 metrics)" "$("$orw" export one/sd3/runs/orw-alpha1-seed1/run.h5 metrics)" "the same rounds"
is "$(digest half/sd3/runs/orw-alpha1-seed1/policy.h5)" "$(digest one/sd3/runs/orw-alpha1-seed1/policy.h5)" "and the same model in the end, to the bit"

run "$orw" export-weights one/sd3/runs/orw-alpha1-seed1/policy.h5 lora.safetensors --adapters
is "$status" 0 "the adapters go out: $err"
"$orw" import lora.safetensors again.h5 --base sd3.h5 > /dev/null
is "$(digest again.h5)" "$(digest one/sd3/runs/orw-alpha1-seed1/policy.h5)" "and come back to the same model"
mkdir peft
run "$orw" export-weights one/sd3/runs/orw-alpha1-seed1/policy.h5 peft/adapter_model.safetensors --peft
is "$status" 0 "in PEFT's names, too: $err"
like "$(cat peft/adapter_config.json)" '"r": 2,' "with PEFT's configuration"
"$orw" import peft/adapter_model.safetensors peft.h5 --base sd3.h5 > peft.out 2>&1
is "$(digest peft.h5)" "$(digest again.h5)" "which is read as well: $(cat peft.out)"

"$orw" export-weights sd3.h5 whole.safetensors > /dev/null && "$orw" import whole.safetensors whole.h5 > /dev/null
is "$(digest whole.h5)" "$(digest sd3.h5)" "the base as well"
like "$("$orw" info whole.h5)" "transformer_blocks.0.attn.to_q.weight bfloat16 " "which import keeps in two bytes a number where they hold it"

# ---- a policy is its adapters, and names the model that they belong to
policy=one/sd3/runs/orw-alpha1-seed1/policy.h5
run "$orw" info $policy
[ "$(printf '%s\n' "$out" | grep -c "^  parameters/")" -eq "$(printf '%s\n' "$out" | grep -c "^  parameters/.*lora_")" ]
report $? "no number of the base is in it"
like "$out" "parameters@base.xxh64 *$(digest sd3.h5)$" "but the base's digest"
like "$out" "parameters@base.file */.*/sd3.h5$" "and where it was"
draw() { "$orw" sample "$@" --prompts prompts.h5 --decoder decoder.h5 --count 2 --steps 2 > /dev/null 2> draw.err; }
same() { cmp -s "$1" "$2"; report $? "$3: $(cat draw.err)"; }
draw $policy first.npy --label 0
draw sd3.h5 base.npy --label 0
[ -s first.npy ] && ! cmp -s first.npy base.npy
report $? "samples are drawn from both together: $(cat draw.err)"
mkdir moved
cp $policy moved/policy.h5
mv sd3.h5 kept.h5
fails "moved/policy.h5: adapters of the model /.*/sd3.h5 (digest $(digest kept.h5)), which is neither there nor beside them" "the base is missing" \
    "$orw" export-weights moved/policy.h5 no.safetensors --adapters
draw moved/policy.h5 second.npy --label 0 --base kept.h5
same second.npy first.npy "it can be named"
cp kept.h5 moved/sd3.h5
draw moved/policy.h5 third.npy --label 0
same third.npy first.npy "or lies beside them"
cp decoder.h5 moved/sd3.h5
fails "moved/policy.h5: adapters of another model: moved/sd3.h5 has digest" "another model of that name" "$orw" export-weights moved/policy.h5 no.safetensors --merge
fails "kept.h5: a whole model, expected adapters for kept.h5" "a base for a whole model" "$orw" export-weights kept.h5 no.safetensors --base kept.h5
mv kept.h5 sd3.h5

# ---- bad input
refuse() { fails "$1" "$2" "$sd3" tiny.conf --out no --set "$3"; }
refuse "sd3.model: empty, expected the name of a model file" "no model" sd3.model=
refuse "absent.h5" "a model that is not there" sd3.model=absent.h5
refuse "decoder.h5: lora_[a-z]*: no key of a vae_decoder" "a decoder for a model" sd3.model=decoder.h5
refuse "sd3.prompts: decoder.h5: a vae_decoder found, expected a prompt_table" "a decoder for prompts" sd3.prompts=decoder.h5
refuse "sd3.decoder: sd3.h5: holds a mmdit, expected a decoder" "a transformer for a decoder" sd3.decoder=sd3.h5
refuse "sd3.storage = .f16.: expected one of f32|bf16" "another type" sd3.storage=f16
refuse "lora_rank: 17 found, expected 1 .. 16" "a rank above the width" lora.rank=17
if grep -q -e -fsanitize "$BUILD/flags"; then
    skip "the address sanitizer cannot start in a limited address space"
else
    (ulimit -v 3000000 && "$orw" bench --filter sd3-256/forward > memory.out 2> memory.err)
    is $? 2 "too little memory ends with status 2"
    like "$(cat memory.err)" "mmdit .* takes [0-9.]* GiB .* [0-9.]* GiB are free" "said before it is taken"
fi
"$orw" export-weights again.h5 no.safetensors --adapters --peft 2> both.err
like "$(cat both.err)" "adapters: not together with --peft" "two forms at once"
done_testing
