# shellcheck shell=sh disable=SC1091
# dinov2.t - the real dinov2-small on the first of CIFAR-10's test images: against transformers, and under growing noise.
# IMAGES=N: so many in each half, not 12; the distances are shown.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
data=${ORW_DATA:-$ORW_ROOT/data}
images=$(find "${ORW_TEST_DATA:-}/data/cifar10/" "$data/cifar10/" -name test.bin -o -name test_batch.bin 2> /dev/null | head -n 1)
[ -d "$data/models/dinov2-small" ] || skip_all "no weights: data/fetch dinov2-small"
[ -n "$images" ] || skip_all "no photographs: data/fetch cifar10, or ORW_TEST_DATA"
part() { # part FIRST COUNT NOISE: records, with uniform noise of up to NOISE levels either way
    perl -e 'my ($first, $count, $noise) = @ARGV; srand 1; seek STDIN, 3073 * $first, 0;
        for (1 .. $count) { read STDIN, my $record, 3073; my ($label, @bytes) = unpack "C*", $record;
            print pack "C*", $label, map { $_ < 0 ? 0 : $_ > 255 ? 255 : $_ } map { $_ - $noise + int rand(2 * $noise + 1) } @bytes }' "$@" < "$images"
}
count=${IMAGES:-12}
part 0 "$count" 0 > first.bin
for noise in 0 16 32 64; do part "$count" "$count" $noise > noise$noise.bin; done
distances() { "$orw" distance "$@" --judge dinov2-small --set model.precision=f32 | awk '!/^#/ { printf "%.1f ", $4 }'; }
rising() { awk '{ for (i = 2; i <= NF; i++) if ($i <= $(i - 1)) exit 1; exit NF < 3 }'; }
if [ "$count" != 12 ]; then
    found=$(distances cifar10:noise0.bin cifar10:noise16.bin cifar10:noise32.bin cifar10:noise64.bin --dataset cifar10:first.bin)
    echo "$found" | rising
    report $? "one half is the farther from the other, the more noise it has: $found"
    done_testing
fi

# Expected: NumPy on Dinov2Model's pooler_output of transformers 5.27, with its image processor on Pillow.
"$orw" judge cifar10:first.bin --precision f32 > judged.tsv
is "$(awk '!/^#/ { print (($3 - 0.820473) ^ 2 < 1e-10) }' judged.tsv)" 1 "variety as by transformers"
is "$(awk '!/^#/ { print ($8 + 0 > 0.9 && $8 != "nan") }' judged.tsv)" 1 "the probe that comes with the source names them"
found=$(distances cifar10:first.bin cifar10:noise16.bin cifar10:noise32.bin cifar10:noise64.bin --dataset cifar10:noise0.bin)
like "$found" '^3115\.[789] ' "the distance of two halves as by transformers, 3115.85"
echo "${found#* }" | rising
report $? "images are the farther from themselves, the more noise they have: ${found#* }"
done_testing
