#!/bin/sh
# quality.t - the figure of compression-quality shows runs of other experiments beside its own, and the checks can fail, on tables whose numbers are known.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
svg_only
data=out/figures/data/compression-quality

judge() { # judge COLUMNS_WITH_THE_REWARD COLUMNS_WITHOUT_ANY
    "$ORW_ROOT/tests/analysis/world.pl" out compression-quality 5 << END
* weight.control_variate=1.3 weight.target_ess=0.35 weight.tau=1 pairwise_variance:0.24:0.22 blank_share:0:0.01
* reward_mean:-1.27:-1.27 bytes_mean:1270:1270:0 dino_sure:0.5:0.55:0 dino_variety:0.77:0.77
variate orw 0.25 reward_mean:-1.27:-1.05 bytes_mean:1270:1050:0 $1
random orw 0.25 weight.tau=0
END
    "$ORW_ROOT/tests/analysis/world.pl" out compression-negative 5 << END
* weight.control_variate=2 weight.tau=0 pairwise_variance:0.24:0.22 reward_mean:-1.27:-1.27 bytes_mean:1270:1270:0
negative offline 0 dino_sure:0.5:0.6 dino_variety:0.77:0.77 $2
END
    for name in compression-quality compression-negative; do cp "$ORW_ROOT/experiments/$name/evidence.checks.tsv" "out/figures/data/$name/checks.tsv"; done
    run "$ORW_ROOT/analysis/steps.pl" judge --out out
}
verdicts() { awk -F '\t' 'NR > 1 { print $5 }' out/verdicts.tsv | xargs; }
draw() { run "$ORW_ROOT/analysis/steps.pl" draw --out out --only compression-quality/figure-quality; }
legend() { awk -F '\t' '$1 == "legend" { printf "%s|", $2 }' out/figures/compression-quality/figure-quality.about; }

judge '' ''
is "$status $err $(verdicts)" "0  holds holds holds holds holds" "small files of intact pictures meet every claim"
judge 'dino_sure:0.5:0.4' 'dino_sure:0.5:0.9 dino_variety:0.77:0.3'
is "$(verdicts)" "fails holds holds fails holds" "damage loses to best-of-N, and confidence by mode collapse is no improvement"
judge 'dino_variety:0.77:0.1' ''
is "$(verdicts)" "holds holds fails fails holds" "nor do collapsed pictures count as intact"
judge 'blank_share:0:0.2 dino_sure:0.5:0.5' ''
is "$(verdicts)" "holds holds holds fails holds" "nor blank ones, which best-of-N does not have"

draw
own='control variate b = 1.3|offline, no reward, control variate b = 2|'
is "$status $(legend)" "0 ${own}random reward, control variate b = 1.3|base model|" "without compression, the figure has the other runs"
"$ORW_ROOT/tests/analysis/world.pl" out compression 7 << END
* weight.control_variate=0 weight.tau=10 reward_mean:-1.27:-1 bytes_mean:1270:1000:0 dino_variety:0.77:0.6
orw orw 0.25 dino_sure:0.5:0.27:0
orw orw 1 dino_sure:0.5:0.44:0
cool orw 1 dino_sure:0.5:0.3:0 weight.tau=0
best best_of_n 0 dino_sure:0.5:0.52:0
END
draw
is "$(legend)" "ORW, ${own}ORW, the paper's loss|best-of-N|random reward, control variate b = 1.3|no reward, the paper's loss|base model|" \
    "with it, each loss has its own control"
is "$(tail -q -n +3 $data/figure-quality-1.1.dat $data/figure-quality-1.3.dat | cut -f 2 | xargs)" "0.501 0.44 0.27" "and a line with its own numbers, also at the same α"
is "$(awk -F '\t' '$1 == "legend" && /ORW/ { print $3 }' out/figures/compression-quality/figure-quality.about | sort -u | wc -l)" 2 "in its own colour"
done_testing
