# shellcheck shell=sh
# card.t - the model card: what it says of base model and reward, and its code, which diffusers runs.
. "$ORW_ROOT/tests/sd3/sd3.sh"
here=$ORW_ROOT/tests/diffusion
mkdir broken tuned # the report fails, which saves its time
ln -s /bin/false broken/perl
tune() {
    name=$1
    shift
    PATH=$PWD/broken:$PATH "$orw" tune "$PWD/$name" brightness --out "tuned/$name" --jobs 1 --set finetune.batch=8 --set finetune.rounds=2 \
        --set finetune.updates_per_round=1 --set evaluate.count=4 --set solver.steps=2 "$@" > log 2>&1 || tap_show log "$(cat log)"
}
like_noise() { cp -r "$here/noise" "$1" && sed -i "$2" "$1/model_index.json" "$1/scheduler/scheduler_config.json"; }

like_noise ddim 's/DDPM/DDIM/; s/"clip_sample_range": 1.0/"clip_sample_range": 0.5/; s|"_diffusers_version"|"_name_or_path": "some/net", &|'
tune ddim
is "$(grep base_model tuned/ddim/pipeline/README.md)" "base_model: some/net" "a saved pipeline has the name that it was loaded by"
sed -i 's|"_diffusers_version"|"_name_or_path": "some/net/unet", &|' ddim/unet/config.json
tune ddim
is "$(grep -c "base_model\|some/net\|$PWD" tuned/ddim/pipeline/README.md)" 0 "unless that was a folder, and no path is told"

# shellcheck disable=SC2016 # backticks are text
odd='a`<b>`c'
like_noise "$odd" 's/"linear"/"sigmoid"/'
tune "$odd"
is "$(grep -cF "Base model: \`\` $odd \`\`." "tuned/$odd/pipeline/README.md")" 1 "a name with backticks and HTML stays in its code span"

if "$python" -c 'import importlib.util as u, sys; sys.exit(not u.find_spec("diffusers"))' 2> log; then
    cp -r "$here/v" "$here/image" .
    like_noise flow 's/DDPMScheduler/FlowMatchEulerDiscreteScheduler/'
    cp "$here/schedules/flow/scheduler_config.json" flow/scheduler
    like_noise dynamic 's/DDPMScheduler/UniPCMultistepScheduler/; s/"thresholding": false/"thresholding": true/'
    for name in v image flow dynamic; do tune $name; done
    run "$python" "$here/theirs.py" cards tuned
    like "$status $(echo "$out" | tr '\n' ' ')" '^0 a.*c 8 1.00 ddim 8 0.50 dynamic 8 1.00 flow 8 [0-9.]* image 8 [01][0-9.]* v 8 [01][0-9.]* $' \
        "the code draws within each scheduler's range, with labels, a learnt variance, a flow and a sigmoid schedule $err"
else
    skip "no diffusers"
fi
done_testing
