# shellcheck shell=sh
# tune.t - orw tune on a diffusion model: the folder for diffusers, and its defaults.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
cp -r "$ORW_ROOT/tests/diffusion/noise" model
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
PATH=$PWD/broken:$PATH
tune() {
    "$orw" tune "${base:-./model}" brightness --jobs 1 --set finetune.batch=8 --set finetune.rounds=2 --set finetune.updates_per_round=1 \
        --set evaluate.count=4 "$@"
}
weights=pipeline/unet/diffusion_pytorch_model.safetensors

run tune --out o
like "$status $(grep -c exporting tap.err) $(echo "$out" | tail -n 1)" '^0 1 .*o/pipeline' "the last line names the folder for diffusers"
out_of_tune=$out
"$orw" export-weights o/policy.h5 same/ --samples o/samples.h5 > log
run diff -r -x README.md same o/pipeline
is "$status" 0 "which is the exported policy"
like "$(tr '\n' ' ' < o/pipeline/README.md)" 'Base model: .model.*Reward.*: .brightness.*14 steps .*abm' "its card names base, reward and sampler"
is "$(grep '^mean reward' o/pipeline/README.md)" "$(echo "$out_of_tune" | grep '^mean reward')" "and has the summary"

run tune --out o --control
is "$status $(grep -c exporting tap.err) $(grep -c '^control' o/pipeline/README.md)" "0 0 1" "a finished run is not exported again, but its card gets the control"
sed -i 's/^- orw$/&\n- art\nlicense: mit/' o/pipeline/README.md
run tune --out o --set evaluate.count=8
is "$(grep '^win rate' o/pipeline/README.md)" "$(echo "$out" | grep '^win rate.*(8 samples')" "and a new evaluation of the same weights"
is "$(sed -n 2,7p o/pipeline/README.md | xargs)" "library_name: diffusers tags: - orw - art license: mit ---" "the user's metadata stay"
echo mine | tee o/pipeline/notes >> o/pipeline/README.md
run tune --out o --seed 2
run cmp same/unet/diffusion_pytorch_model.safetensors o/$weights
is "$status $(cat o/pipeline/notes) $(tail -n 1 o/pipeline/README.md)" "1 mine mine" "another run replaces the weights, and keeps what the user added"
base=o/pipeline
fails 'pipeline.*input' "the folder cannot be its own base model" tune --out o
base=''
mkdir -p stopped/pipeline
touch stopped/pipeline/README.md.partial
run tune --out stopped
exists stopped/$weights "an export that was killed at its first card is completed"

mkdir -p fetched/models
cp -r model fetched/models/tiny
printf 'repository some/net\nlicence mit\n' > fetched/models/tiny.files
# shellcheck disable=SC2030
(ORW_DATA=$PWD/fetched base=tiny && export ORW_DATA && tune --out hub --set experiment.name=other > log 2>&1)
like "$(tr '\n' ' ' < hub/pipeline/README.md)" 'base_model: some/net .*licence (mit)' "the card names a fetched model as the Hub does, whatever the experiment's name"
cache=$PWD/my-models--old/models--an-owner--a-net
mkdir -p "$cache/refs" "$cache/snapshots"
cp -r model "$cache/snapshots/abc"
echo abc > "$cache/refs/main"
(base=$cache && tune --out cached > log 2>&1)
is "$(grep -e base_model -e models-- cached/pipeline/README.md)" "base_model: an-owner/a-net" "and one from Hugging Face's cache, where Python's package gets it"

tune --out wider --set finetune.blend_until=0.1 > log 2>&1
base=wider/policy.h5
run tune --out further
is "$status $(grep ^finetune.blend_until further/tune.conf)" "0 finetune.blend_until = 0.1" "a tuned model keeps its blend, which was wider in 0.4.0"
run tune --out further --set finetune.blend_until=0
like "$(grep Weights further/pipeline/README.md)" distilled "and its card says so, whatever the key"
base=digits-latent
run tune --out further --set finetune.minibatch=4
like "$status $(grep pipeline tap.err)" '^0 warning: .*of an earlier run' "a folder for diffusers that is not of this run is pointed out"
base=''

rm o/pipeline/README.md
cp o/$weights kept
run tune --out o
like "$status $(cmp kept o/$weights)$(grep pipeline tap.err)" '^0 warning: .*not written by orw tune' "a folder without the card is the user's"

is "$(grep -c '^weight.control_variate = 1\.' o/tune.conf) $(grep -c solver_steps o/tune.conf)" "1 0" "a new folder has the control variate, and trains on samples of all steps"
like "$(grep -E 'control_limit = |decay_rounds = ' o/tune.conf | sort | xargs)" 'decay_rounds = [1-9].*control_limit = clip$' "and what keeps a long run stable"
run tune --out plain --prepare --set weight.control_variate=0 --set finetune.final_share=1
is "$status $(grep -cE 'control_limit = none|decay_rounds = 0|projection = 0$' plain/tune.conf)" "0 3" "but not beside the user's own loss and decay"
# shellcheck disable=SC2031 # the value from before that subshell is meant
if [ -d "${ORW_DATA:-$ORW_ROOT/data}/models/siglip-base" ]; then
    score() { "$orw" tune ./model --text "a photo of an animal" --prepare "$@" > log 2>&1 && sed -n 's/^clip.score = //p; s/^clip.against.*/rivals/p' "$2/tune.conf" | xargs; }
    is "$(score --out text), $(score --out cosine --set clip.score=cosine)" "contrast rivals, cosine" "a text has rivals, unless the user chooses its score"
    is "$(score --out named --set clip.model=siglip-base --best-of 120)" "contrast rivals" "and not just its model"
    is "$(sed -n 's/^alpha = //p' text/tune.conf named/tune.conf | xargs)" "0.05 0.02" "alpha holds a text's run back, but gives way to a high target"
else
    skip "siglip-base has not been fetched"
fi

base=model/unet/diffusion_pytorch_model.safetensors
fails 'orw import' "weights alone are sent to the import" tune --out refused
mkdir flux
echo '{"_class_name": "FluxPipeline"}' > flux/model_index.json
base=flux
fails 'FluxPipeline' "a pipeline without a U-Net is refused by its class" tune --out refused
done_testing
