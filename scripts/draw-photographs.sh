#!/bin/sh
# draw-photographs.sh OUT [COUNT] - makes the data set `drawn` in the folder OUT: COUNT (256) samples of ddpm-cifar10 for each of train.bin and test.bin,
# none chosen, in CIFAR-10's format, with the classes that DINOv2 names. Needs data/fetch of ddpm-cifar10 and dinov2-small, and 15 core-minutes.
set -eu
if [ $# -lt 1 ] || [ $# -gt 2 ] || [ "${1#-}" != "$1" ]; then
    echo "usage: scripts/draw-photographs.sh OUT [COUNT]" >&2
    exit 2
fi
out=$1 count=${2:-256} orw=${BUILD:-$(dirname "$0")/../build}/bin/orw
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

seed=0
for part in train test; do
    seed=$((seed + 1))
    "$orw" sample ddpm-cifar10 "$work/$part.npy" --count "$count" --seed $seed --solver ab2 --steps 20 --clip 0 --precision f32
    "$orw" judge "npy:$work/$part.npy" --each --precision f32 > "$work/$part.tsv"
    # A record is the class and the planes of red, green and blue; NumPy's file ends with the images, pixel by pixel.
    tail -c $((count * 3072)) "$work/$part.npy" | perl -e '
        my @classes = qw(airplane automobile bird cat deer dog frog horse ship truck);
        my %number = map { $classes[$_] => $_ } 0 .. $#classes;
        open my $named, "<", $ARGV[0] or die "$ARGV[0]: $!\n";
        binmode $_ for *STDIN, *STDOUT;
        for (grep { !/^#/ } <$named>) {
            my ($class) = grep { exists $number{$_} } split /\t/ or die "no class in: $_";
            read(STDIN, my $image, 3072) == 3072 or die "too few images\n";
            my @bytes = unpack "C*", $image;
            print pack "C*", $number{$class}, map { my $plane = $_; map { $bytes[3 * $_ + $plane] } 0 .. 1023 } 0 .. 2;
        }' "$work/$part.tsv" > "$work/$part.bin"
done
mkdir -p "$out"
mv "$work/train.bin" "$work/test.bin" "$out"
