# shellcheck shell=sh
# pipeline.t - folders of diffusers' UNet2DModel: their velocity, in and out again, by name, fine-tuned, refused.
. "$ORW_ROOT/tests/sd3/sd3.sh"
here=$ORW_ROOT/tests/diffusion
weights=unet/diffusion_pytorch_model.safetensors
digest() { sed -n 's/.*digest //p'; }

for name in noise v image; do
    run "$orw" parity "$here/$name"
    is "$status $(grep -c 'ok$' tap.out)" "0 5" "$name: the velocity is that of diffusers' prediction $err"
    imported=$("$orw" import "$here/$name" $name.h5 | digest)
    like "$("$orw" export-weights $name.h5 $name/)" "digest ${imported:-none}$" "$name: folder and model file are one model"
    is "$("$orw" info $name | digest)" "$imported" "$name: what is exported has the same options, names and bits"
done
fails "expected an empty folder" "a folder is not written over" "$orw" export-weights v.h5 noise/
is "$(echo noise*)" "noise noise.h5" "and nothing is left"
fails "a folder is written for a diffusion model" "no pipeline of a flow" "$orw" export-weights sprites flow/

edited() { rm -rf bad && cp -r "$here/noise" bad && sed -i "$2" "bad/$1"; }
refused() { fails "$1" "refused: $1" "$orw" import bad bad.h5; }
edited scheduler/scheduler_config.json 's/0\.02/0.0201/'
run "$orw" parity bad
is "$status" 1 "parity notices a slightly different schedule"
edited unet/config.json 's/"act_fn"/"novelty": 1, &/' && refused "novelty: no key"
edited unet/config.json 's/"silu"/"mish"/' && refused "act_fn: mish found"
edited unet/config.json 's/"DownBlock2D"/"SkipDownBlock2D"/' && refused "down_block_types: SkipDownBlock2D found"
edited unet/config.json 's/"sample_size": 8/"sample_size": 7/' && refused "sample_size: 7 x 7"
edited unet/config.json 's/UNet2DModel/UNet2DConditionModel/' && refused "UNet2DConditionModel found"
edited scheduler/scheduler_config.json 's/0\.02/0.002/' && refused "ends far from noise"
edited scheduler/scheduler_config.json 's/"trained_betas": null/"trained_betas": [0.1]/' && refused "trained_betas: this option"
edited model_index.json 's/"unet"/"vqvae": ["diffusers", "VQModel"], &/' && refused "several networks (vqvae)"
edited model_index.json '' && truncate -s -100 bad/$weights && refused "$weights"
mv bad/$weights bad/unet/diffusion_pytorch_model.bin && refused "convert it in Python"
rm -r bad/scheduler && refused "no scheduler_config.json"
is "$(echo bad*)" bad "nothing was written"

mkdir -p tiny mine/models && cp -r "$here/noise" mine/models/tiny && touch mine/models/later.files
export ORW_DATA="$PWD/mine"
"$orw" sample tiny named.npy --count 2 -- 2> /dev/null && "$orw" sample noise.h5 file.npy --count 2 2> /dev/null && cmp named.npy file.npy
report $? "a name draws what the imported file does, beside an empty folder of that name"
fails "data/fetch later" "a model that is not there yet" "$orw" sample later x.npy
tune() { "$@" "$ORW_ROOT/experiments/finetune/smoke.conf" --quiet --set base.init=tiny --set finetune.rounds=2 --set data.size=$size; }
size=16
fails "models 8x8x3.*expected 16x16x3" "data of another size" tune "$BUILD/bin/finetune" --out other
size=8
tune "$BUILD/bin/finetune" --out one > one.log 2>&1
# shellcheck disable=SC2086 # a command with its options
tune $ORW_MPIRUN -n 2 "$BUILD/bin/finetune" --out two > two.log 2>&1
policy=$(cd one && find . -path '*alpha0.5*' -name policy.h5)
tuned=$("$orw" export-weights "one/$policy" tuned/ | digest)
like "$("$orw" export-weights "two/$policy" two.safetensors)" "digest ${tuned:-none}$" "fine-tuned to the same bits on one rank and two"
unlike "$("$orw" info tiny)" "$tuned" "which are not the base model's"
if "$python" -c "import importlib.util as u, sys; sys.exit(not u.find_spec('diffusers'))" 2> /dev/null; then
    is "$("$python" "$here/theirs.py" draw tuned 2> their.err)" "(1, 8, 8, 3)" "a DDPMPipeline runs it"
else
    skip "$python has no diffusers: scripts/dev/oracles.sh installs it"
fi
done_testing
