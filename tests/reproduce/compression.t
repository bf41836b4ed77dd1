# compression.t - figures and verdicts of the compression experiment from tables made here, and what "converged" means.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/reproduce/claims.sh"
. "$ORW_ROOT/tests/reproduce/stub.sh"

# world NAME SEEDS DATASET ALPHA...: end values are taken from the functions of alpha in $reward, $distance, $above (awk expressions in a);
# seed s adds (s - 2) / 1000 to the rewards, which rise until update `settles` and then stay.
world() {
    data=$1/figures/data/compression
    seeds=$2
    dataset=$3
    shift 3
    mkdir -p "$data/runs"
    printf '# name\tmethod\talpha\tseed\tcomplete\n' > "$data/runs.tsv"
    for setting in $(printf 'orw:%s ' "$@") offline:0; do
        seed=1
        while [ $seed -le "$seeds" ]; do
            one_run "${setting%:*}" "${setting#*:}" $seed
            seed=$((seed + 1))
        done
    done
}

one_run() { # one_run METHOD ALPHA SEED
    name=$1-alpha$2-seed$3
    mkdir -p "$data/runs/$name"
    printf '%s\t%s\t%s\t%s\tyes\n' "$name" "$1" "$2" "$3" >> "$data/runs.tsv"
    printf 'data.train\t%s sha256 00\ndata.bytes_mean\t1300\ndata.frechet\t0.2\n' "$dataset" > "$data/runs/$name/provenance.tsv"
    awk -v a="$2" -v seed="$3" -v offline="$([ "$1" = offline ] && echo 0.1)" -v settles="$settles" 'BEGIN {
        OFS = "\t"
        print "# round update samples_scored count reward_mean reward_sd distance distance_trajectory sliced_w2 bytes_mean bytes_above_floor",
            "blank_share frechet named_share"
        print 0, 0, 0, 64, -1.31, 0.1, 0, 0, 0, 1310, 669, 0, 1, 0.7
        end = '"$reward"' - offline + (seed - 2) / 1000
        for (u = 25; u <= 100; u += 25)
            print u / 10, u, 6.4 * u, 64, u < settles ? -1.31 + (end + 1.31) * u / settles : end, 0.1, '"$distance"' + (seed - 2) / 1e5, '"$distance"',
                '"$distance"' / 3, 900, '"$above"', '"$blank"', '"${frechet:-2}"', '"${named:-0.68}"'
    }' | sed '1s/\t/ /g' > "$data/runs/$name/evaluation.tsv"
}

# All that the paper claims, on CIFAR-10 and seven alphas.
reward='-1.25 + 0.55 * exp(-4 * a)' distance='0.09 * exp(-4 * a)' above=20 blank=0.97 settles=50
world holds 3 cifar10-train 0 0.05 0.1 0.2 0.3 0.5 1
judge holds
for claim in C3 C4 C5 C7; do is "$(verdict holds $claim 'the whole' all)" reproduced "all that holds: $claim is reproduced"; done
is "$(cell holds C3 'reward (-kB) at the end' alpha=0 4) $(cell holds C4 'velocity distance, on the path' alpha=0.3 4)" "-0.67 0.016" \
    "the paper's numbers stand beside those of CIFAR-10"
is "$(awk -F "$tab" '!/^#/ && $8 > 0 { print $10 }' holds/claims.tsv | sort -u)" cifar10-train "every line names the data set"
is "$(cell holds C3 'reward: fall' 'alpha=0 to 0.05' 5)" 0.0997 "falls are paired by seed"
is "$(awk -F "$tab" '$1 == "C1" { print $2, $9 }' holds/claims.tsv)" "the whole claim not tested" "an experiment that was not run is not tested"
is "$(grep -o 'converged</span>' holds/report.html | wc -l)" 7 "a reward that has settled is convergent, for every alpha"
like "$(cat holds/report.html)" "minus 1</td><td>0.00769" "the base model's size is held against the images'"

# Too few alphas for a smooth curve; another data set; a base model's level; a reward that still rises.
above=300 blank=0 settles=100
world few 3 sprites:1:200 0 0.1 0.3 1
judge few
is "$(verdict few C3 'the whole' all)" partly "four alphas are no smooth curve"
is "$(cell few C3 'reward (-kB) at the end' alpha=0 4)" - "the paper's numbers are not for other data"
is "$(verdict few C5 'bytes above the floor, share' alpha=0) $(verdict few C5 'share of nearly blank' alpha=0)" "partly not reproduced" \
    "smaller, but not at the floor: partly; nothing blank: not reproduced"
is "$(grep -o "budget's end</span>" few/report.html | wc -l)" 3 "a reward that still rises is one of the budget's end; at alpha = 1 it hardly does"

# Not monotone, below the base model, distances that stay.
reward='-1.25 - 0.1 * a + 0.05 * (a == 0.3)' distance='0.09 - 0.001 * a'
world crooked 3 sprites:1:200 0 0.1 0.3 1
judge crooked
is "$(verdict crooked C3 'reward: fall' 'alpha=0.1 to')" "not reproduced" "a reward that rises with alpha is seen"
is "$(verdict crooked C3 'reward (-kB) at the end' 'alpha=1')" "not reproduced" "so is one below the base model's"
is "$(verdict crooked C4 'velocity distance, on the path: share' 'alpha=1')" partly "a distance that hardly falls is not near 0"
is "$(verdict crooked C3 'the whole' all)" partly "then the claim is partly reproduced"

# From alpha = 0.5 on samples stay like the base model's, or what holds is suspect; below they may become simpler.
reward='-1.25 + 0.55 * exp(-4 * a)' distance='0.09 * exp(-4 * a)' above=20 blank=0.97 frechet='(a < 0.5 ? 9 : 2)' named='(a < 0.5 ? 0.1 : 0.7)'
world simpler 3 cifar10-train 0 0.05 0.1 0.2 0.3 0.5 1
judge simpler
is "$(verdict simpler C3 'the whole' all)" reproduced "small alphas may simplify their images"
frechet='(a == 0.5 ? 4 : 2)'
world coarse 3 cifar10-train 0 0.05 0.1 0.2 0.3 0.5 1
judge coarse
is "$(verdict coarse C3 'reward (-kB) at the end' alpha=0.5) $(verdict coarse C3 'squared Frechet distance to real images' alpha=0.5) $(verdict coarse C3 'the whole' all)" \
    "suspect fails suspect" "alpha = 0.5 may not leave the real images"
# Small files are other images than all; where it is known how far they are from those that make as small files, that counts.
small() { # small WORLD DISTANCE: at alpha = 0.5, to the base model's 1
    for run in "$1"/figures/data/compression/runs/orw-*; do
        case $run in *alpha0-*) apart=nan ;; *alpha0.5-*) apart=$2 ;; *) apart=1.5 ;; esac
        printf '# round\ttilted\timages\n0\t1\t900\n4\t%s\t200\n' $apart > "$run/tilted.tsv"
    done
    judge "$1"
}
small coarse 2.5
is "$(verdict coarse C3 'squared Frechet distance to real images that make as small files' alpha=0.5) $(verdict coarse C3 'the whole' all)" "holds reproduced" \
    "but for images that make as small files"
small coarse 4
is "$(verdict coarse C3 'reward (-kB) at the end' alpha=0.5) $(verdict coarse C3 'the whole' all)" "suspect suspect" "nor those"
small coarse 2.5
printf '# round\ttilted\timages\n0\t1\t900\n4\tnan\t20\n' > coarse/figures/data/compression/runs/orw-alpha0.5-seed2/tilted.tsv
judge coarse
is "$(verdict coarse C3 'reward (-kB) at the end' alpha=0.5)" suspect "a seed that has left real images too far behind to say is not left out"
frechet='' named='(a == 1 ? 0.6 : 0.7)'
world blots 3 cifar10-train 0 0.05 0.1 0.2 0.3 0.5 1
judge blots
is "$(verdict blots C3 'reward (-kB) at the end' alpha=1) $(verdict blots C3 'the whole' all)" "suspect suspect" "nor alpha = 1 show what nobody can name"
named=''

# Two seeds decide nothing.
world two 2 sprites:1:200 0 1
judge two
is "$(awk -F "$tab" '!/^#/ && $9 != "-" { print $9 }' two/claims.tsv | sort -u)" "not tested" "two seeds: nothing is tested"

# Figures, with a tool that prints fixed tables.
command -v gnuplot > /dev/null || { skip "gnuplot is not installed"; done_testing; }
svg_only
for run in base orw-alpha0-seed1 orw-alpha0.3-seed1 offline-alpha0-seed1; do
    stub_run "drawn/compression/runs/$run"
    touch "drawn/compression/runs/$run/samples/final.h5"
done
draw() { # draw DATASET
    stub_tool "data.train\t$1 sha256 00\ndata.frechet\t0.2\ndata.bytes_mean\t1300\n" \
        '# round update samples_scored reward_mean distance bytes_mean bytes_above_floor frechet loss\n0\t0\t0\t-1.3\t0\t1300\t659\t1\t2\n1\t10\t64\t-0.9\t0.1\t900\t259\t2\t1\n'
    ORW=$PWD/orw "$ORW_ROOT/analysis/figures.sh" drawn quick ${2:+"compression/$2"} > log 2>&1
}
draw sprites:1:200
is $? 0 "figures.sh succeeds"
figures=drawn/figures/compression
missing=
for name in reward_vs_alpha distance_vs_alpha sliced_w2_vs_alpha bytes_above_floor_vs_alpha blank_share_vs_alpha frechet_vs_alpha \
    pairwise_distance_vs_alpha reward_vs_distance bytes_vs_frechet reward_vs_update distance_vs_update online_vs_offline; do
    grep -q 'sprites:1:200, profile quick' $figures/$name.svg 2> /dev/null || missing="$missing $name"
done
is "$missing" "" "all figures are drawn and name the data set"
like "$(cat $figures/reward_vs_alpha.svg)" "base model" "the base model has its line"
unlike "$(cat $figures/reward_vs_alpha.svg $figures/reward_vs_distance.svg)" "off its plot" "the paper's points stay away from other data"
is "$(grep -c . $figures/../data/compression/end-reward_mean.tsv)" 2 "one point per alpha"
like "$(cat $figures/grid-alpha0.3.about)" "mean 900 bytes" "sample sheets have the mean size under them"
is "$(ls drawn/figures/data/compression/runs/*/tilted.tsv 2>&1 | wc -l) $(grep -c 'real images that score alike' log)" "1 0" "no judge, no distance to images that are as small"
mkdir drawn/compression/classifier_b
touch drawn/compression/classifier_b/model.h5
cat > measuring << 'END'
#!/bin/sh
[ "$1" = distance ] || exec ./orw "$@"
echo "$*" > asked
printf '# samples\tcount\treward\tfrechet\ttilted\tlambda\timages\n'
for file; do case $file in
    */base/*) printf '%s\t9\t-1.3\t1\t0.9\t0\t900\n' "$file" ;;
    */orw-alpha0-*) printf '%s\t9\t-0.9\t8\t7\t20\t99\n' "$file" ;;
    *.h5) [ "$file" = "${file%final.h5}" ] || printf '%s\t9\t-1.1\t4\t2\t9\t100\n' "$file" ;;
esac; done
END
chmod +x measuring
stub_tool 'data.train\tsprites:7:200 sha256 00\nrun.reward\tjpeg_size\nconfiguration\treward = jpeg_size\\n[reward]\\nquality = 80\\nfiles =\\n[sprites]\\nseed = 7\\nbackground = smooth\\n\n' \
    '# round update reward_mean distance loss\n0\t0\t-1.3\t0\t2\n1\t10\t-0.9\t0.1\t1\n'
mkdir blind && printf '#!/bin/sh\n' > blind/gnuplot && chmod +x blind/gnuplot # tables are what counts
PATH=$PWD/blind:$PATH ORW=$PWD/measuring "$ORW_ROOT/analysis/figures.sh" drawn quick compression/frechet_vs_alpha > log 2>&1
like "$(cat asked)" "reward jpeg_size --set reward.quality=80 --set sprites.background=smooth --dataset sprites:7:8000 --judge .*classifier_b/model.h5" \
    "samples are held against images made as the run's, scored as the run does"
is "$(tail -n 1 drawn/figures/data/compression/runs/orw-alpha0-seed1/tilted.tsv | tr '\t' ' ') $(tail -n 1 drawn/figures/data/compression/runs/orw-alpha0.3-seed1/tilted.tsv | tr '\t' ' ')" \
    "1 -0.9 8 nan 20 99 1 -1.1 4 2 9 100" "each run gets its row; nothing is said where fewer than 100 images are left"
cat > own-basis << 'END'
#!/bin/sh
./measuring "$@" || exit
case "$*" in *--provenance*/offline-alpha0-seed1/run.h5) printf 'run.reference\tbase-data.size8\n' ;; esac
END
chmod +x own-basis
PATH=$PWD/blind:$PATH ORW=$PWD/own-basis "$ORW_ROOT/analysis/figures.sh" drawn quick compression/ > log 2>&1
is "$(cd drawn/figures/data/compression/runs && echo ./*/tilted.tsv) $(grep -c 'skipped tilted of offline-alpha0-seed1' log)" \
    "./orw-alpha0-seed1/tilted.tsv ./orw-alpha0.3-seed1/tilted.tsv 1" "a run on a basis of its own is not held against the common one, which is said"
draw cifar10-train reward_vs_alpha && draw cifar10-train reward_vs_distance
like "$(cat $figures/reward_vs_alpha.svg)" "off its plot" "they are drawn where the data set is CIFAR-10"
like "$(cat $figures/reward_vs_distance.svg)" "off its plots" "in the frontier too"

done_testing
