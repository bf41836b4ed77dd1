# shellcheck shell=sh
# report.t - the first run from end to end, much shortened: its log, figures and report; damaged runs; publishing and verifying.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot mpirun
export ORW="$BUILD/bin/orw"
# In a tree of links, whose stages setup and build do nothing.
mkdir -p tree/experiments tools
cp -r "$ORW_ROOT/reproduce.sh" "$ORW_ROOT/scripts" tree
ln -s "$ORW_ROOT/analysis" "$ORW_ROOT/data" tree
cp -r "$ORW_ROOT/experiments/compression-digits" "$ORW_ROOT/experiments/profiles.tsv" tree/experiments
echo 'needs_install() { :; }' > tree/scripts/needs.sh
printf '#!/bin/sh\necho cc something.c\n' > tools/make
chmod +x tools/make
"$ORW_ROOT/tests/smoke" few > /dev/null # every start would read all of MNIST; models that are named by their path accept other data
reproduce() {
    PATH=$PWD/tools:$PATH tree/reproduce.sh --out "$PWD/out" --np 2 --set finetune.rounds=8 --set finetune.warmup=0 --set evaluate.count=64 \
        --set quality.images=100 --set "data.set=idx:$PWD/few/digits,$PWD/few/labels" --run orw --set run.seeds=1 \
        --set "base.init=$ORW_ROOT/data/models/digits-latent.h5" --set "classifier_b.init=$ORW_ROOT/data/models/mnist-classifier_b.h5" "$@"
}
run reproduce
is "$status" 0 "the stage all: $err"
said=$(cat tap.out tap.err)
[ "$(printf '%s\n' "$said" | wc -l)" -le 18 ]
report $? "a few lines"
unlike "$said" 'cc something\|needs no pre-training\|runs done' "without the details"
like "$said" "^details: $PWD/out/log.txt" "which are in a file that is named"
is "$(grep -c 'cc something\|^4 of 4 runs done' out/log.txt)" 2 "and holds them"
like "$said" 'compression-digits: .*JPEG size.* 0\.7[0-9] to 0\.[0-9]' "one seed gives a number"
unlike "$said" '^C[0-9]' "and no verdict"
is "$(tail -n 1 tap.out)" "report: $PWD/out/report.html" "and where the report is"
run reproduce --set base.init=nothing
is "$status $(grep -c . tap.err) $(grep -c '^orw: error: base.init' tap.err)" "2 1 1" "an error comes through, in one line"

printf '#!/bin/sh\necho "launcher: invalid account" >&2\nexit 1\n' > tools/refusing
chmod +x tools/refusing
MPIRUN=$PWD/tools/refusing run reproduce --out "$PWD/other"
unset MPIRUN
like "$err" 'launcher: invalid account' "so does what another program says as it fails"

for format in svg png pdf; do exists "out/figures/compression-digits/figure-4.$format" "Figure 4 as $format"; done
exists out/figures/compression-digits/samples.pdf "and the samples alone as PDF"
is "$(awk '!/^#/ { print $1 }' out/figures/data/compression-digits/figure-4-2.dat | xargs)" "0 0.1 0.5 1" "a point for each α"
is "$(awk '$1 == 0.5 { printf "%.6g", $2 }' out/figures/data/compression-digits/figure-4-2.dat)" \
    "$("$ORW" export out/compression-digits/runs/orw-alpha0.5-seed1/run.h5 evaluation | awk -F '\t' 'END { printf "%.6g", $8 }')" "which is the run's last distance"
(cd out/figures/data/compression-digits && gnuplot -e "here='$ORW_ROOT/analysis'; format='svg'; output='mine.svg'" figure-4-1.gp)
like "$(cat out/figures/data/compression-digits/mine.svg)" 'gain in mean reward' "a panel's script runs by hand"
shown=$(perl -0pe 's/<details.*//s' out/report.html)
is "$(printf '%s\n' "$shown" | grep -c '<figure') $(printf '%s\n' "$shown" | grep -c 'class="badge inconclusive"')" "1 0" "the report shows one figure and no verdict"
unlike "$(sed 's/Not run here: [^.]*//' out/report.html)" 'Figure 2\|Online beats' "and nothing of runs that are not there"
like "$shown" 'Not run here: [^.]*offline' "but for their claims' titles"

cp out/verdicts.tsv expected
printf '#!/bin/sh\nexit 1\n' > tools/gnuplot
chmod +x tools/gnuplot
rm -r out/figures/stamp out/verdicts.tsv out/figures/data/compression-digits/runs
PATH=$PWD/tools:$PATH "$ORW_ROOT/analysis/steps.pl" export judge --out out && cmp -s expected out/verdicts.tsv
report $? "verdicts need no gnuplot"
run reproduce
like "$(cat tap.out)" 'not drawn: figure-4' "the stage all names a figure that is not drawn"
like "$(perl -0pe 's/<details.*//s' out/report.html)" 'not drawn: figure-4' "so does the top of the report"
rm tools/gnuplot
svg_only
mkdir out/compression-digits/others # as text_image has it for held-out prompts
cp -r out/compression-digits/runs/orw-alpha0-seed1 out/compression-digits/others
run reproduce figures
is "$status $(grep -c 'not drawn' out/report.html)" "0 0" "the next call draws it"

run "$ORW_ROOT/scripts/dev/publish-results.sh" out --profile quick --to public
is "$status $(cmp expected public/quick/verdicts.tsv)" "0 " "the published tables give the same verdicts: $err"
like "$(cat public/README.md)" '^| C4 .* | \*\*inconclusive\*\*, with normalised weights' "which their page has"
like "$(tar -xzOf public/quick/compression-digits.tar.gz compression-digits/others/orw-alpha0-seed1.tsv)" reward_mean "evaluations on held-out prompts are published"
is "$(tar -xzOf public/quick/compression-digits.tar.gz compression-digits/runs/orw-alpha0-seed1/rewards.tsv | tail -n +2 | cut -f 1,3)" \
    "$("$ORW" export out/compression-digits/runs/orw-alpha0-seed1/run.h5 metrics | awk 'NR > 1 { printf "%d\t%.4g\n", $1, $6 }')" "so is the reward of each round"
# Round i has the reward i², but round 4 has none.
is "$(seq 0 249 | awk 'BEGIN { print "# round\treward_mean" } { print $1 "\t" ($1 == 4 ? "nan" : $1 * $1) }' |
    bash -c '. "$0" && rewards_by_block' "$ORW_ROOT/scripts/published.sh" | sed -n '2,3p; $p' | xargs)" "0 2 1.667 3 5 17 249 249 6.2e+04" "beyond 100 rounds, of blocks"
run "$ORW_ROOT/scripts/verify-published.sh" public
is "$status" 0 "they verify: $err"

runs=out/compression-digits/runs
head -c 3000 $runs/orw-alpha0.5-seed1/run.h5 > short && mv short $runs/orw-alpha0.5-seed1/run.h5
rm $runs/orw-alpha1-seed1/policy.h5
mkdir "$runs/<b>\$(touch executed)" && cp $runs/orw-alpha0-seed1/run.h5 "$runs/<b>\$(touch executed)"
cp -R $runs/orw-alpha0-seed1 $runs/flipped && flip_bit $runs/flipped/run.h5 9000
cp -R $runs/orw-alpha0-seed1 $runs/samples && cp $runs/samples/samples/final.h5 $runs/samples/run.h5
flip_bit $runs/orw-alpha0.1-seed1/samples/final.h5 3000
mkdir -p out/theory/results && cp $runs/orw-alpha0.5-seed1/run.h5 out/theory/results
run "$ORW" report out
is "$status $(cut -f 1 out/verdicts.tsv | tail -n +2 | xargs)" "0 C5" "verdicts rest on the runs that are whole"
like "$(cat out/report.html)" 'run orw-alpha0.5-seed1: .*damaged' "a damaged run is named"
for words in 'run flipped: .*damaged' 'run samples: ' 'not drawn: grid-alpha0.1: .*damaged' 'theory/results/run.h5: .*damaged'; do
    like "$(cat out/report.html)" "<li>.*$words" "so is: $words"
done
like "$(cat out/report.html)" '1 runs are not complete' "an incomplete one is counted"
is "$(grep -c '<b>' out/report.html) $(find . -name executed)" "0 " "a folder's name is neither markup nor a command"
done_testing
