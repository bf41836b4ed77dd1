# alike.t - orw alike: choosing among real images is free, spoiling them is not; variety is that of one class alone.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
# digits NAME FIRST COUNT DIGITS EVERY: of MNIST's test images those that show one of DIGITS, with every so manyth row black.
digits() {
    perl -e 'my ($from, $name, $first, $count, $digits, $every) = @ARGV;
        my ($pixels, $labels) = map { open my $in, "-|", "gzip", "-dc", "$from/t10k-$_-ubyte.gz" or die; local $/; <$in> } "images-idx3", "labels-idx1";
        my @images = map { substr $pixels, 16 + 784 * $_, 784 } (grep { vec($labels, 8 + $_, 8) =~ /[$digits]/ } $first .. 9999)[ 0 .. $count - 1 ];
        for my $image (@images) { substr($image, 28 * $_, 28) = "\0" x 28 for grep { $every && $_ % $every == 0 } 0 .. 27 }
        open my $out, ">", "$name.npy" or die;
        printf $out "\x93NUMPY\1\0v\0%-117s\n%s", "{\47descr\47: \47|u1\47, \47fortran_order\47: False, \47shape\47: ($count, 28, 28), }", join "", @images;
    ' "$ORW_ROOT/data/mnist" "$@"
}
digits real 0 1500 0-9 0
digits all 2000 300 0-9 0
digits even 2000 300 02468 0
digits broken 2000 300 02468 3
holds() { awk -F '\t' "{ alike[NR - 1] = \$3; images[NR - 1] = \$4; named = \$5; variance = \$6; real = \$7 } END { exit !($1) }" tap.out; report $? "$2" || cat tap.out; }
run "$orw" alike npy:real.npy npy:all.npy npy:even.npy npy:broken.npy --dataset npy:real.npy --judge mnist-classifier_b
is "$status" 0 "four sets of digits are measured"
holds 'alike[1] < 1e-4 && images[1] >= 1499' "the real images are at no distance from themselves"
holds 'alike[3] < 1.5 * alike[2] && images[3] < 800' "real even digits are as near as real digits, to half of the images"
holds 'alike[4] > 3 * alike[2]' "broken ones are beyond the rules' bound"

run "$orw" alike sprites:1:300 --dataset sprites:1:300 --judge sprites-classifier_b --class "an image of a dog"
holds 'named >= 2 && named < 15 && variance == real && real > 0' "dogs are one class of sixty"
dogs=$(tail -n 1 tap.out | cut -f 6)
run "$orw" alike sprites:1:300 --dataset sprites:1:300 --judge sprites-classifier_b --class cat
holds "variance > 0 && variance != $dogs" "cats have a variance of their own"

"$orw" export --images scenes/ scenes:2:3000 > /dev/null 2>&1
mkdir cats
awk -F '\t' '/ cat / && /left|right/ { print "scenes/" $1 }' scenes/captions.tsv | head -n 150 | xargs cp -t cats
run "$orw" alike scenes:2:150 folder:cats --dataset scenes:1:2000 --judge scenes-judge
holds 'alike[2] < 1.5 * alike[1] && images[2] < 280 && images[2] > 150' "to a detector, cats beside something are an eighth of the scenes, and as near as all"
is "$(grep -c "real images are like" tap.err)" 0 "which are enough"
near=$(awk 'NR == 2 { print $3 }' tap.out)
run "$orw" alike scenes:2:150 --dataset scenes:1:1000 --judge scenes-judge --set scenes.object_least=0.3 --set scenes.object_most=0.3
holds "alike[1] > 3 * $near" "objects of another size are beyond the bound"
run "$orw" alike scenes:2:20 --dataset scenes:1:60 --judge scenes-judge
like "$status $err" "^0 .*real images are like these samples, expected 100" "too few real images are warned of"
fails "--class: .* is a detector" "a class among scenes" "$orw" alike scenes:2:8 --dataset scenes:1:8 --judge scenes-judge --class dog

if has_python numpy; then
    echo 'def reward(x): return [float("nan") if image[14, 14, 0] > 0 else image.mean() for image in x]' > hollow.py
    "$orw" tune digits-latent hollow.py --out skipping --jobs 1 --set finetune.on_nan=skip --set finetune.rounds=1 \
        --set finetune.batch=32 --set finetune.updates_per_round=1 --set evaluate.count=32 > summary 2> log
    scored=$(sed -n 's/^win rate.*(\([0-9]*\) samples.*/\1/p' summary)
    run "$orw" alike skipping/samples.h5 --dataset npy:all.npy --judge mnist-classifier_b
    is "$((scored < 32)) $(tail -n 1 tap.out | cut -f 2)" "1 $scored" "samples that a run has skipped are left out"
else
    skip "no NumPy"
fi

fails "orw alike: --judge is missing" "no judge" "$orw" alike npy:all.npy --dataset npy:all.npy
fails "expected a classifier" "another model" "$orw" alike npy:all.npy --dataset npy:all.npy --judge digits
fails "sprites:1:8: images of 32 x 32 x 3, expected the judge's 28" "other images" "$orw" alike npy:all.npy --dataset sprites:1:8 --judge mnist-classifier_b
fails "dgo" "an unknown class" "$orw" alike sprites:1:8 --dataset sprites:1:8 --judge sprites-classifier_b --class dgo
done_testing
