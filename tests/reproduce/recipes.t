# recipes.t - the recipes of docs/results.md work as they are printed, on a small sweep that is run here.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
ln -s "$BUILD" build
"$ORW_ROOT/tests/smoke" few > /dev/null # fewer test digits for the classifiers
# The runs of the profile quick that the page names, each much shorter.
build/bin/target_image "$ORW_ROOT/experiments/target_image/quick.conf" --out results/quick --set finetune.rounds=6 --set evaluate.every=3 \
    --set evaluate.count=64 --set evaluate.metrics= --set quality.images=100 --run orw/alpha0-seed1,orw/alpha0-seed2,orw/alpha0.3-seed1 \
    --set data.test=idx:few/digits,few/labels > run.log 2>&1 || { report 1 "a small sweep"; tail -n 3 run.log; done_testing; }

awk '/^```sh$/ { on = 1; file = sprintf("recipe%02d.sh", ++n); next } /^```$/ { on = 0 } on { print > file }' "$ORW_ROOT/docs/results.md"
is "$(grep -c '^```sh$' "$ORW_ROOT/docs/results.md")" "$(printf '%s\n' recipe*.sh | wc -l | tr -d ' ')" "every recipe is taken"
for recipe in recipe*.sh; do
    if grep -q h5dump "$recipe" && ! command -v h5dump > /dev/null; then skip "$recipe: h5dump is not installed"; continue; fi
    if grep -q h5py "$recipe" && ! has_python h5py; then skip "$recipe: h5py is not installed"; continue; fi
    said=$(env "$(grep ^run= recipe01.sh)" sh -e "$recipe" 2> err)
    is "$? $(grep -v '^$\|^data: \|degree sign' err)" "0 " "$recipe runs without a word of complaint"
    if grep -q 'terminal dumb' "$recipe"; then like "$said" '\*' "and draws in text"; fi
done

# The curves of a drawing: gnuplot gives each a group, in which a path or a polygon goes through several points.
curves() { perl -0ne 'print scalar grep { / L[^\n]* L|<polygon/ } (split /id="gnuplot_plot_/)[ 1 .. 9 ]' "$1"; }
is "$(grep -oh '[a-z]*\.\(svg\|png\|pdf\)' recipe*.sh | xargs)" "grid.png runs.svg band.svg tradeoff.svg" "these are the recipes' images"
is "$(od -A n -t u1 -j 16 -N 8 grid.png | awk '{ print ($3 * 256 + $4 >= 8 * 28), ($3 == $7 && $4 == $8) }')" "1 1" "the grid has 8 by 8 digits"
is "$(curves runs.svg) $(curves tradeoff.svg)" "3 3" "the plots of runs have a curve for each"
is "$(curves band.svg)" 3 "that of seeds has a mean for each setting, and a band for the one with two seeds"
done_testing
