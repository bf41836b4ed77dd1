#!/bin/sh
# cats.t - the checks of steering-cats tell steering from drift and collapse from diversity, on tables whose numbers are known.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
folder=$ORW_ROOT/experiments/steering-cats
mkdir -p out/steering-cats
cp "$folder/evidence.checks.tsv" out/steering-cats/experiment.checks.tsv
"$BUILD/bin/orw" run "$folder/evidence.conf" --print-config |
    awk '/^\[/ { section = substr($1, 2, length($1) - 2) } section ~ /^(clip|weight)$/ && $2 == "=" { printf "%s.%s=%s ", section, $1, $3 }' > keys

judge() { # judge COLUMNS_AT_ALPHA_0 COLUMNS_OF_THE_CONTROLS
    "$ORW_ROOT/tests/analysis/world.pl" out steering-cats 5 << END
* reward=clip $(cat keys) round:0:16:0 reward_mean:0.4:0.4 distance:0:0.01 pairwise_variance:0.24:0.23
* dino_share:0.1:0.1 dino_sure:0.5:0.5 dino_variety:0.77:0.7 dino_class_variety:0.6:0.55
orw orw 0 reward_mean:0.4:0.98 dino_share:0.1:0.9 $1
orw orw 1 reward_mean:0.4:0.9 dino_share:0.1:0.6
cool orw 0 weight.tau=0 $2
cool orw 1 weight.tau=0 $2
END
    run "$ORW_ROOT/analysis/steps.pl" judge --out out
}
verdict() { awk -F '\t' -v claim="$1" 'index($1, claim) == 1 { print $5 ($6 == "-" ? "" : ": " $6) }' out/verdicts.tsv; }
collapsed='dino_variety:0.77:0.26 dino_class_variety:0.6:0.26 pairwise_variance:0.24:0.01'

judge "$collapsed" ''
is "$status $err" "0 " "every check is judged"
is "$(verdict C6)" "reproduced with changes: other negative prompts, independent coupling" "the configuration changes only the negative text and the coupling"
is "$(verdict 'α = 0 collapses') $(verdict 'α = 1 keeps the samples diverse')" "holds holds" "one picture at α = 0 is a collapse, which α = 1 prevents"
if command -v gnuplot > /dev/null; then
    svg_only
    "$ORW_ROOT/analysis/steps.pl" draw --out out --only steering-cats/figure-cats > /dev/null
    is "$(tail -q -n 1 out/figures/data/steering-cats/figure-cats-?.1.dat | cut -f 1,2 | xargs)" "16 0.981 16 0.901 16 0.501 16 0.261" \
        "the figure has reward, share of cats, quality and diversity by round"
else
    skip "the figure needs gnuplot"
fi
judge 'dino_variety:0.77:0.5 dino_class_variety:0.6:0.5' ''
is "$(verdict 'α = 0 collapses')" fails "varied cats are no collapse"
judge "$collapsed" 'dino_share:0.1:0.95'
is "$(verdict 'The reward and')" fails "cats that the control draws too do not count"
done_testing
