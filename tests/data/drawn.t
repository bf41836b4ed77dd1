# drawn.t - the data set `drawn` is what its script makes, and with it the first run compresses photographs without a download.
# shellcheck disable=SC2086 # commands are words
. "$ORW_ROOT/tests/tap.sh"

orw=$BUILD/bin/orw
models=${ORW_DATA:-$ORW_ROOT/data}/models

for part in train test; do
    run "$orw" score --reward jpeg_size --dataset drawn:$part --count 256
    is "$status $(grep -c -v '^#' tap.out)" "0 256" "drawn:$part has 256 images"
    cp tap.out $part.tsv
done
! cmp -s train.tsv test.tsv
report $? "the parts differ"
fails "drawn:dogs: found no such part" "a part that it has not" "$orw" grid drawn:dogs sheet.png

if [ -d "$models/ddpm-cifar10" ] && [ -d "$models/dinov2-small" ]; then
    run "$ORW_ROOT/scripts/draw-photographs.sh" again 1
    is "$status $(cat again/*.bin | wc -c)" "0 6146" "the script draws an image for each part"
    for part in train test; do
        # Another CPU may round a pixel the other way. The first byte is the class.
        head -c 3073 "$ORW_ROOT/data/drawn/$part.bin" | cmp -l - again/$part.bin | awk '$1 == 1 || NR > 100 { exit 1 }'
        report $? "it is the first of $part.bin"
    done
else
    skip "data/fetch ddpm-cifar10 and dinov2-small are needed to draw the images again"
fi

unset ORW_DATA
brief="$orw run $ORW_ROOT/experiments/compression/quick.conf --set finetune.rounds=1 --set finetune.updates_per_round=1 --set finetune.warmup=0
    --set finetune.batch=20 --set evaluate.count=20 --set solver.steps=4 --set quality.images=100 --run orw/alpha0-seed1"
run $brief --out quick
is "$status $(grep -c 'trained on' tap.err)" "0 0" "quick's models take it for CIFAR-10, without a warning: $(tail -n 1 tap.err)"
"$orw" export --images final/ quick/compression/runs/orw-alpha0-seed1/samples/final.h5 > /dev/null 2>&1
is "$(cut -f 2 final/captions.tsv | grep -c -e horse -e ship)" 4 "a base model with classes draws each in turn"
if command -v gnuplot > /dev/null; then
    svg_only
    ORW=$orw "$ORW_ROOT/analysis/steps.pl" export report --out quick > report.log 2>&1
    like "$(cat quick/report.html)" "samples of .*ddpm-cifar10" "the report says that these images are not real"
else
    skip "gnuplot is not installed"
fi
fails "sprites.h5 was trained on sprites.*expected cifar10-drawn-train" "a model of other images is still refused" $brief --set base.init=sprites --out bad
run $brief --set base.init=cifar10 --set finetune.batch=4 --set finetune.minibatch=4 --set evaluate.count=4 --out plain
is "$status" 0 "one without classes will do: $(tail -n 1 tap.err)"
run "$orw" run "$ORW_ROOT/examples/sprites.conf" --list
like "$out" "offline-alpha0-seed1" "the settings for sprites are still there"

done_testing
