# shellcheck shell=sh disable=SC1091,SC2154
# judge.t - orw probe, orw judge, orw distance and the metric dino, with a small encoder of random weights; folders that are refused.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
cp -R "$ORW_ROOT/tests/encoder/towers/dinov2" small
last() { # last NAME...: these columns of a table's last row
    awk -F '\t' -v names="$*" '/^#/ { sub(/^# */, ""); for (i = 1; i <= NF; i++) at[$i] = i; next } { split($0, row, "\t") }
        END { n = split(names, name, " "); for (i = 1; i <= n; i++) printf "%s%.5g", (i > 1 ? " " : ""), row[at[name[i]]] }'
}

# ---- a probe
run "$orw" probe mnist:test digits.json --judge small --count 300
is "$status" 0 "a probe is fitted: $err"
is "$("$orw" judge mnist:test --count 251 --judge small --probe digits.json | last right | awk '{ print ($1 > 0.2) }')" 1 \
    "even on random features it names other digits twice as well as chance"
like "$("$orw" judge sprites:1:4 --judge small)" "nan.nan.nan.nan.nan" "CIFAR-10's is not taken for another encoder"
judged() { "$orw" judge mnist:test --count 7 --judge small --probe digits.json --each "$@"; }
is "$(judged --jobs 3 --precision int16)" "$(judged --jobs 1 --precision int16)" "three cores judge as one"
[ "$(judged --precision f32)" != "$(judged --precision int16)" ]
report $? "in the precision that is asked for"
fails "cifar10: found a probe for another encoder" "and is refused by name" "$orw" judge sprites:1:4 --judge small --probe cifar10
fails "found 'dog', expected a class of the probe: 0, 1, " "a class that it has not" "$orw" judge sprites:1:4 --judge small --probe digits.json --class dog
fails "each: found no probe" "classes without a probe" "$orw" judge sprites:1:4 --judge small --each
head -c 500 digits.json > cut.json
fails "cut.json: found no probe" "half a file" "$orw" judge sprites:1:4 --judge small --probe cut.json
sed 's/"weights":\[/&1,/' digits.json > long.json
fails "class 0 is damaged" "a weight too many" "$orw" judge sprites:1:4 --judge small --probe long.json
fails "none of 5 images is of class" "too few images to learn from" "$orw" probe mnist:test few.json --judge small --count 5

# ---- the metric
"$ORW_ROOT/tests/smoke" few > /dev/null
tune() { # tune RANKS OPTION...
    ranks=$1
    shift
    $ORW_MPIRUN -n "$ranks" "$BUILD/bin/finetune" "$ORW_ROOT/experiments/finetune/smoke.conf" --stage rewards --set data.set=idx:few/digits,few/labels --set data.test=mnist:test --set pretrain.updates=2 \
        --set solver.steps=1 --set evaluate.metrics=dino --set dino.model=small --set dino.probe=digits.json --set dino.class=3 --set dino.images=101 "$@" >> log 2>&1
}
evaluation() { "$orw" export "$1/finetune/runs/base/run.h5" evaluation; }
samples=one/finetune/runs/base/samples/final.h5
tune 1 --out one && tune 3 --out three
is $? 0 "a driver measures it" || cat log
is "$(evaluation one | last dino_distance dino_variety dino_class_variety dino_share | tr " " "\n" | grep -c "[1-9]")" 4 "in numbers"
is "$(evaluation three)" "$(evaluation one)" "three ranks as one"
is "$(evaluation one | last dino_variety dino_class_variety dino_classes dino_sure dino_share)" \
    "$("$orw" judge $samples --judge small --probe digits.json --class 3 --precision f32 | last variety class_variety classes sure share)" "what orw judge says of the stored samples"
is "$(evaluation one | last dino_distance)" "$("$orw" distance $samples --judge small --dataset mnist:test --set data.size=16 --set model.precision=f32 --count 101 | last frechet)" "and orw distance"
is "$("$orw" judge $samples --judge small --probe digits.json --each | awk '$3 == 3 { n++ } END { printf "%.5g", n / 32 }')" "$(evaluation one | last dino_share)" "image by image, too"
"$orw" probe mnist:test digits.json --judge small --count 100 && tune 1 --out one
exists one/finetune/runs/base.replaced-1 "another probe in the same file: measured again"
fails "dino.class: found 'dog', but no probe" "what does not fit is told" \
    "$BUILD/bin/finetune" "$ORW_ROOT/experiments/finetune/smoke.conf" --out none --set evaluate.metrics=dino --set dino.model=small --set dino.class=dog
test ! -e none/finetune/base
report $? "before anything is trained"
is "$("$orw" distance sprites:1:40 --dataset sprites:1:40 --count 30 --judge small | last count frechet | awk '{ print $1, ($2 < 1e-4) }')" "30 1" "images are at no distance from themselves"
fails "nothing.h5" "samples that are not there, before any work" "$orw" distance nothing.h5 --dataset sprites:1:40 --judge small

# ---- folders
refused() { # refused PATTERN NAME COMMAND...: after the command has changed a copy of the folder
    pattern=$1 name=$2
    shift 2
    rm -rf bad && cp -R small bad && (cd bad && "$@")
    fails "$pattern" "$name" "$orw" judge sprites:1:2 --judge bad --probe digits.json
}
refused 'model_type: found "bert", expected' "a tower of unknown kind" sed -i 's/"dinov2"/"bert"/' config.json
refused 'hidden_act: found "mish"' "an unknown activation" sed -i 's/"gelu"/"mish"/' config.json
refused "num_attention_heads: found 3" "heads that do not divide" sed -i 's/heads": 2/heads": 3/' config.json
refused "patch_size: found 0" "no patches" sed -i 's/"patch_size": 4/"patch_size": 0/' config.json
refused "found shape .1,82,16., expected .1,82,32." "another model's settings" sed -i 's/"hidden_size": 16/"hidden_size": 32/' config.json
refused "expected no more layers" "layers that would be left out" sed -i 's/layers": 2/layers": 1/' config.json
refused "resample: found 1" "another filter" sed -i 's/"resample": 3/"resample": 1/' preprocessor_config.json
refused "crop_size: .* no more than size" "a cut that is too large" sed -i 's/edge": 23/edge": 19/' preprocessor_config.json
refused "a probe for another encoder" "other colours make another encoder" sed -i 's/0.485/0.5/' preprocessor_config.json
refused "preprocessor_config.json: cannot be opened" "no image processor" rm preprocessor_config.json
refused "found pytorch_model.bin alone" "a pickle alone" mv model.safetensors pytorch_model.bin
refused "model.safetensors: .* bytes" "half a download" truncate -s -100 model.safetensors
refused "expected finite numbers" "a weight that is no number" perl -0777 -pi -e 's/..\z/\xff\x7f/s' model.safetensors
if [ -d "$ORW_ROOT/data/models/dinov2-small" ]; then
    skip "dinov2-small has been fetched"
else
    fails "data/fetch dinov2-small" "a model that has not been fetched" env -u ORW_DATA "$orw" judge sprites:1:2
fi
done_testing
