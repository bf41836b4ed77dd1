# distance.t - orw distance: samples held against real images, as the evaluations of compression do it, and against those that score alike.
. "$ORW_ROOT/tests/tap.sh"

orw=$BUILD/bin/orw
judge=$ORW_ROOT/data/models/mnist-classifier_b.h5

"$ORW_ROOT/tests/smoke" few > /dev/null
digits=idx:few/digits,few/labels
"$BUILD/bin/compression" "$ORW_ROOT/experiments/compression/smoke.conf" --set data.set=mnist --set base.init=digits-latent --set classifier_b.init=mnist-classifier_b \
    --set evaluate.count=64 --set quality.images=2000 --set data.test=$digits --set solver.steps=4 --stage rewards --out run > log 2>&1
is $? 0 "samples of digits: $(tail -n 1 log)"
base=run/compression/runs/base
value() { awk -F '\t' -v name="$1" '/^#/ { sub(/^# */, ""); for (i = 1; i <= NF; i++) if ($i == name) c = i; next } { v = $c } END { print v }' "$2"; }
"$orw" export $base/run.h5 evaluation > evaluation.tsv
run "$orw" distance $base/samples/final.h5 $base/samples/final.h5 --reward jpeg_size --dataset $digits --judge "$judge"
is "$status" 0 "they are measured: $err"
cp tap.out found.tsv
is "$(head -n 1 found.tsv | tr '\t' ' ')" "# samples count reward frechet tilted lambda images kernel" "named columns"
is "$(awk -F '\t' '!/^#/ { print $1, $2 }' found.tsv | sort | uniq -c | awk '{ print $1, $2, $3 }')" "2 $base/samples/final.h5 64" "a line per file"
is "$(value reward found.tsv | cut -c 1-7) $(value frechet found.tsv | cut -c 1-7)" \
    "$(value reward_mean evaluation.tsv | cut -c 1-7) $(value frechet evaluation.tsv | cut -c 1-7)" "reward and distance are those of the run's own evaluation"
awk -F '\t' '!/^#/ && !($5 > 0 && $7 > 200 && $7 <= 2000) { bad = 1 } END { exit bad }' found.tsv
report $? "most digits are left by a tilt to the mean of the base model's: $(value images found.tsv)"

# Where all images are alike to the reward, and to the samples', none of them is preferred.
run "$orw" distance $base/samples/final.h5 --reward "0*brightness" --dataset $digits --judge "$judge"
is "$status $(value tilted tap.out) $(value lambda tap.out)" "0 $(value frechet tap.out) 0" "no tilt: the distance to all of them"

fails "orw distance: --judge is missing" "no judge" "$orw" distance a.h5 --reward jpeg_size --dataset mnist:test
fails "usage: orw distance" "no samples" "$orw" distance --reward jpeg_size --dataset mnist:test --judge "$judge"
fails "mnist.h5 holds a unet, expected a classifier" "a flow as judge" \
    "$orw" distance $base/samples/final.h5 --reward jpeg_size --dataset mnist:test --judge "$ORW_ROOT/data/models/mnist.h5"
fails "28 x 28 x 1.*sprites:1:8.*32 x 32 x 3" "a judge of other images" \
    "$orw" distance $base/samples/final.h5 --reward jpeg_size --dataset sprites:1:8 --judge "$judge"
"$orw" sample "$ORW_ROOT/data/models/mnist.h5" plain.h5 --count 4 --steps 2 2> /dev/null
run "$orw" distance plain.h5 --reward jpeg_size --dataset $digits --judge "$judge"
is "$status $(value count tap.out)" "0 4" "samples that were never scored: $err"
fails "sprites:1:1 has 1 image, expected 2 or more" "a single real image" "$orw" distance plain.h5 --reward jpeg_size --dataset sprites:1:1 --judge "$judge"

# Real images, drawn as often as exp(8 brightness) says: they are as the tilted data, and not as the data.
witness=$ORW_ROOT/data/models/sprites-classifier_b.h5
"$BUILD/tests/cli/test_tilted" bright.h5 || report 1 "real images drawn by a tilt"
run "$orw" distance bright.h5 --reward brightness --dataset sprites:1:4000 --judge "$witness"
is "$status" 0 "images drawn by a tilt: $err"
awk -F '\t' '!/^#/ && !($5 < $4 / 4 && $6 > 7 && $6 < 9 && $7 > 100) { bad = 1 } END { exit bad }' tap.out
report $? "are near the data tilted so, by 8, and far from all of it: $(tail -n 1 tap.out | tr '\t' ' ')"
is "$err" "" "without a warning"
run "$orw" distance sprites:2:200 bright.h5 --dataset sprites:1:200 --judge "$witness"
is "$(awk -F '\t' '!/^#/ { print ($8 ^ 2 < 0.01 ^ 2) }' tap.out | xargs)" "1 0" "only other real images have no kernel distance: $(cut -f 8 tap.out | xargs)"
run "$orw" distance bright.h5 --reward brightness --dataset sprites:1:200 --set sprites.background=smooth --judge "$ORW_ROOT/data/models/cifar10-classifier_b.h5"
like "$err" "judge: .*cifar10-classifier_b.h5 learnt from cifar10-subset-train.* sprites:1:200" \
    "a judge that learnt from others is warned of"
fails "captions, and there are none here" "a reward that goes by captions" \
    "$orw" distance bright.h5 --reward alignment --model "dual_encoder=$ORW_ROOT/data/models/sprites-class_encoder.h5" --dataset sprites:1:200 --judge "$witness"
fails "sprites.size=8', but only sprites:SEED:COUNT has such settings, not mnist:test" "a key of other data" \
    "$orw" distance plain.h5 --reward jpeg_size --dataset mnist:test --set sprites.size=8 --judge "$judge"

done_testing
