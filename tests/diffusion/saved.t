# shellcheck shell=sh
# saved.t - a UNet2DModel as people have it: other schedulers, checkpoints, variants, wrappers; and all of it back again.
. "$ORW_ROOT/tests/sd3/sd3.sh"
here=$ORW_ROOT/tests/diffusion
stem=diffusion_pytorch_model
schedule=scheduler/scheduler_config.json
digest() { "$orw" info "$1" 2>&1 | sed -n '1s/.*digest //p'; }
fresh() { rm -rf m back && cp -r "$here/noise" m; }
edited() { fresh && sed -i "$2" "m/$1"; }
there_and_back() { rm -rf back && "$orw" import m m.h5 > /dev/null && "$orw" export-weights m.h5 back/ > /dev/null; }
usual=$(digest "$here/noise")
is "$usual" 160b09ec70872da8 "the digest is that of version 0.2.0"

for name in sigmoid short flow flow-500; do
    fresh && cp "$here/schedules/$name/scheduler_config.json" m/scheduler && cp "$here/schedules/$name/reference.h5" m
    run "$orw" parity m
    is "$status $(grep -c 'ok$' tap.out)" "0 3" "$name: the velocity is that of diffusers' prediction $err"
    there_and_back && cmp m/$schedule back/$schedule && [ "$(digest m)" = "$(digest back)" ]
    report $? "$name: comes back as it came"
done
fresh && cp "$here/schedules/flow/scheduler_config.json" m/scheduler && flow=$(digest m)
grep UniPC "$here/schedules/others.jsonl" |
    sed 's/"epsilon"/"flow_prediction"/; s/"use_flow_sigmas": false/"use_flow_sigmas": true/; s/"flow_shift": 1.0/"flow_shift": 3/' > m/$schedule
is "$(digest m)" "${flow:-none}" "a multistep scheduler with flow sigmas is the same flow"

fresh && rm m/model_index.json
while read -r line; do
    class=$(printf '%s\n' "$line" | tee m/$schedule | cut -d '"' -f 4)
    there_and_back && cmp m/$schedule back/$schedule && grep -q "\"$class\"" back/model_index.json && [ "$(digest back)" = "$usual" ]
    report $? "$class: the same model, and it comes back"
done < "$here/schedules/others.jsonl"

refused() { fails "^orw: error: m/$1" "refused: $1" "$orw" import m no.h5; }
for option in '"novelty": 2' '"snr_shift_scale": 3.0' '"predict_epsilon": false' '"use_flow_sigmas": true' '"invert_sigmas": true'; do
    edited $schedule "s/\"beta_end\"/$option, &/" && refused "$schedule: $(echo "$option" | cut -d '"' -f 2)"
done
edited $schedule 's/"epsilon"/"v_prediction", "timestep_type": "continuous"/' && refused "$schedule: timestep_type"
edited $schedule 's/0\.02/Infinity/' && refused "$schedule: beta_end"
edited $schedule 's/: 1000/: 200/' && refused "$schedule: beta_end: .* ends far from noise"
edited unet/config.json 's/"act_fn"/"novelty": 1, &/' && refused "unet/config.json: novelty"

# ---- what only diffusers uses outlives fine-tuning and prompts

edited $schedule 's/"leading"/"trailing"/' && sed -i 's/DDPMPipeline/DDIMPipeline/' m/model_index.json
printf 'a red car\na small cat\n' > prompts.txt
"$orw" condition ./m prompts.txt prompted.h5 --encoder "$ORW_ROOT/tests/texts/fixtures/clip" > /dev/null
"$BUILD/bin/finetune" "$ORW_ROOT/experiments/finetune/smoke.conf" --quiet --out tuned --set base.init=./prompted.h5 --set data.set=none \
    --set run.orw.alpha=0 --set run.seeds=1 --set finetune.rounds=1 --set solver.steps=2 > tuned.log 2>&1
"$orw" export-weights tuned/finetune/runs/orw-*/policy.h5 back/ > /dev/null
cmp m/$schedule back/$schedule && cmp m/model_index.json back/model_index.json
report $? "a policy has the scheduler and the pipeline of its base model" || cat tuned.log
"$orw" import back back.h5 > /dev/null
for model in ./back back.h5; do
    "$orw" sample $model named.npy --count 1 --steps 1 --prompt "a small cat" 2> said &&
        "$orw" sample $model second.npy --count 1 --steps 1 --label 1 2> said && cmp named.npy second.npy
    report $? "$model: exported prompts name its classes" || cat said
done
sed -i 's/car|a small/car|a|small/' back/unet/$stem.safetensors
fails "about.data.classes: 3 names" "but not too many" "$orw" import back no.h5
"$orw" export-weights prompted.h5 one.safetensors > /dev/null && sed -i 's/"beta_end":"0.02"/"beta_end":"0.03"/' one.safetensors
rm -r back && "$orw" import one.safetensors m.h5 > /dev/null && "$orw" export-weights m.h5 back/ > /dev/null
like "$(cat back/$schedule)" '"beta_end": 0.03' "a schedule that was changed since is not written as it came"

# ---- where the weights lie

edited unet/config.json 's/"act_fn"/"decay": 0.9999, "optimization_step": 500, "use_ema_warmup": true, "power": 0.75, "novelty": null, &/'
mkdir m/checkpoint-500 && cp -r m/unet m/checkpoint-500 && cp -r m/unet m/checkpoint-500/unet_ema && cp -r m/unet m/unet_other
for part in unet checkpoint-500 checkpoint-500/unet_ema/; do is "$(digest m/$part)" "$usual" "$part has the pipeline's scheduler"; done
fails "no scheduler_config.json" "another folder has not" "$orw" import m/unet_other no.h5
sed -i 's/"unet"/"vqvae": ["diffusers", "VQModel"], &/' m/model_index.json
fails "several networks (vqvae)" "the U-Net of a pipeline of latents is refused by itself, too" "$orw" import m/unet no.h5

renamed() { # renamed PREFIX...: the tensors once behind each; and an index of them
    perl -MJSON::PP -e 'local $/; binmode STDIN; binmode STDOUT; $_ = <STDIN>; $n = unpack "Q<", $_; $h = decode_json substr $_, 8, $n;
        delete $h->{__metadata__}; $data = substr $_, 8 + $n;
        for $i (0 .. $#ARGV) { $all{$ARGV[$i] . $_} = {%{$h->{$_}}, data_offsets => [map { $_ + $i * length $data } @{$h->{$_}{data_offsets}}]} for keys %$h }
        $text = encode_json \%all; print pack("Q<", length $text), $text, $data x @ARGV;
        print STDERR encode_json {weight_map => {map { $_ => "part" } keys %all}}' "$@" < "$here/noise/unet/$stem.safetensors" 2> index
}
fresh
renamed module._orig_mod. > m/unet/$stem.safetensors
is "$(digest m)" "$usual" "names behind wrappers"
renamed net. ema. > m/unet/$stem.safetensors
fails "holds the network twice" "two networks" "$orw" import m no.h5
like "$("$orw" import m m.h5 --prefix ema.)" "digest $usual" "of which --prefix chooses"
rm m/unet/$stem.safetensors && renamed '' > m/unet/part
for name in bf16.safetensors ema.safetensors safetensors.index.fp16.json safetensors.bf16.index.json; do
    case $name in *.json) cp index m/unet/$stem.$name ;; *) cp m/unet/part m/unet/$stem.$name ;; esac
    is "$(digest m)" "$usual" "$stem.$name"
    rm m/unet/$stem.$name
done
touch m/unet/$stem.ema.safetensors m/unet/$stem.non_ema.safetensors
fails "several variants" "variants that are other models are not chosen among" "$orw" import m no.h5
cp m/unet/part m/unet/$stem.fp16.safetensors
is "$(digest m)" "$usual" "a type of numbers comes before them"

mkdir -p sd3/scheduler && cp -r "$ORW_ROOT/tests/texts/fixtures/sd3/transformer" sd3
mv sd3/transformer/$stem.safetensors sd3/transformer/$stem.bf16.safetensors && sed -i 's/"num_layers"/"inv_gamma": 1.0, &/' sd3/transformer/config.json
sed 's/"use_karras_sigmas": false/"use_karras_sigmas": true/' "$here/schedules/flow/scheduler_config.json" > sd3/$schedule
run "$orw" import sd3 sd3.h5
is "$status" 0 "a transformer's variant, its trainer's notes and its sampler's switches, likewise $err"
sed -i 's/"invert_sigmas": false/"invert_sigmas": true/' sd3/$schedule
fails "invert_sigmas" "but not time turned around" "$orw" import sd3 no.h5
is "$(echo no*)" "no*" "refusals write nothing"
done_testing
