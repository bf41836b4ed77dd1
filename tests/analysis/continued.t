# shellcheck shell=sh
# continued.t - the report of a run that was made longer, and after a kill while its samples were drawn.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
orw=$BUILD/bin/orw
for calls in 112 208; do
    run "$orw" tune "$ORW_ROOT/tests/diffusion/noise" brightness --out out --calls $calls --jobs 1 \
        --set finetune.batch=16 --set finetune.updates_per_round=1 --set evaluate.count=8
done
like "$err" "^log: out/tune/runs/orw-.*/run.h5" "orw tune says where its log is"
like "$(cat out/figures/tune/reward_vs_update.about)" 'runs/orw-' "a run that was made longer is drawn"
if gnuplot -e 'set terminal pdfcairo' 2> /dev/null; then exists out/figures/tune/reward_vs_update.pdf "also as PDF"; fi

# Eight samples of 8 x 8 pixels, each doubled, under two labels of 11 rows of dots, which are doubled too.
is "$(od -An -tu1 -j16 -N8 out/before-after.png | xargs)" "0 0 0 135 0 0 0 76" "before-after.png has room for its labels"

mkdir killing
# shellcheck disable=SC2016 # the script's own
printf '#!/bin/sh\n[ "$1" != grid ] || [ ! -e "%s" ] || { rm "%s"; kill -KILL $$; }\nexec "%s" "$@"\n' "$PWD/kill" "$PWD/kill" "$orw" > killing/orw
chmod +x killing/orw
rm -r out/figures
touch kill
ORW_BIN=$PWD/killing run "$ORW_ROOT/reproduce.sh" figures --out "$PWD/out"
like "$status $err" '^2 .*ended by signal 9' "a kill while the first sheet is drawn is a failure"
ORW_BIN=$PWD/killing run "$ORW_ROOT/reproduce.sh" figures --out "$PWD/out"
like "$status $(cat out/figures/tune/*.about | tr '\n' ' ')" '^0 .*grid-base.png' "and the next report has the base model's samples"
done_testing
