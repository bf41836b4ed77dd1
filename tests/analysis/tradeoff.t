# shellcheck shell=sh
# tradeoff.t - methods compared at equal diversity, on runs whose answers are worked out by hand.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
svg_only
steps=$ORW_ROOT/analysis/steps.pl
runs=out/figures/data/mine/runs
"$ORW_ROOT/tests/analysis/world.pl" out mine <<END
* weight.tau=1
a orw 0 reward_mean:1:9:0 spread:2:1:0 right:0:0.2:0 weight.tau=9
a orw 0.5 reward_mean:1:5:0 spread:2:1.8:0 right:0:0.6:0 weight.tau=9
a orw 2 reward_mean:1:2:0 spread:2:1.9:0 right:0:0.1:0 weight.tau=9
b raft 0 reward_mean:1:20:0 spread:2:0.1:0
b raft 0.5 reward_mean:1:15:0 spread:2:0.2:0
b raft 2 reward_mean:1:9:0 spread:2:0.4:0
c reft 0 reward_mean:1:3:0 spread:2:1.7:0 bytes_mean:1000:100:0
c reft 1 reward_mean:1:4:0 spread:2:1.9:0 bytes_mean:1000:400:0
END
# found QUANTITY,VALUE,RUNS,AGAINST: its mean, number of seeds and outcome.
found() {
    printf 'claim,quantity,value,runs,against,test,bound,shown\nA,%s,above,0,{}\n' "$1" > checks.csv
    "$steps" judge --out out --checks mine=checks.csv && awk -F '\t' '$1 == "A" { print $5, $8, $9; exit }' out/claims.tsv
}
is "$(found reward_mean,end,a:spread=80%,)" "6 3 holds" "a spread of 1.6 lies a quarter of the way from α = 0.5 to α = 0"
is "$(found right,gain,a:spread=80%,)" "0.5 3 holds" "other columns are taken at the same point"
is "$(found reward_mean,end,b:spread=80%,)" "3 3 holds" "where no α keeps enough, the line to the base model counts"
is "$(found reward_mean,end,c:spread=80%,)" "4 3 holds" "where all keep enough, the best one counts"
is "$(found reward_mean,end,a:spread=100%,)" "1 3 holds" "the base model keeps everything"
is "$(found reward_mean,difference,b:spread=80%,a:spread=80%)" "-3 3 fails" "a method that leads by collapsing is behind at equal diversity"
is "$(found reward_mean,end,c:kilobytes=80%,)" "2 3 holds" "a derived quantity can be kept too"
like "$(found reward_mean,difference,c:spread=80%,a:spread=80% 2>&1)" "not judged: found α = 0, 1 against α = 0, 0.5, 2" "groups with different α are not compared"
fails "against: .*expected one α" "a value that needs a training path" found spread,at_equal_reward,a:2,b:spread=80%
like "$(found reward_mean,end,a:spraed=80%, 2>&1)" "no column 'spraed'" "a misspelt column is named"
like "$(found reward_mean,end,d:spread=80%, 2>&1)" "the group 'd'" "so is a missing group"
for share in 0.8 0% 120%; do fails "line 2: runs: .*SHARE%" "the share $share" found "reward_mean,end,a:spread=$share,"; done

printf 'name\tkind\tquantity\nx\ttradeoff\treward_mean spread\n' > out/figures/data/mine/figures.tsv
"$steps" draw --out out --only mine/x > /dev/null
is "$(tail -n +2 out/figures/data/mine/x.1.dat | cut -f 1,2,5 | xargs)" "2 1 nan 1.9 2 2 1.8 5 0.5 1 9 0" "a figure's line goes from the base model down to α = 0"
like "$(cat out/figures/mine/x.about)" 'through α = 2, 0.5, 0 or through 1, 0\.' "as its caption says"
like "$(cat out/figures/mine/x.svg)" '>RAFT<' "and is named by its method, without a τ that it does not use"
printf 'name\tkind\tquantity\tcaption\nx\ttradeoff\treward_mean spread\t%s\n' "$(seq -s ' ' 1001 1060)" > out/figures/data/mine/figures.tsv
"$steps" draw --out out --only mine/x > /dev/null
is "$(grep -c '>.*10[0-9][0-9] 10' out/figures/mine/x.svg) $(grep -oE '\b10[0-6][0-9]\b( |<)' out/figures/mine/x.svg | tr -d ' <' | sort -u | wc -l)" "3 60" "a figure of one panel has its caption, wrapped"
printf 'name\tkind\tquantity\truns\tpaper\nx\tcurves\treward_mean\ta:0 a:2\t7 -\n' > out/figures/data/mine/figures.tsv
"$steps" draw --out out --only mine/x > /dev/null
# marks OUT TYPE: the places of gnuplot's marks in the plot, without its legend.
marks() { grep -o "#gpPt$2' transform='translate([0-9.,]*" "$1/figures/data/mine/x-panel.svg" | sort -u | wc -l; }
is "$(marks out 3)" 1 "a final value of the paper is an open square, which no curve can be taken for"
cp -R out longer
perl -i -pe 'if (s/^100\t//) { my $rest = $_; $_ = join "", map { "${_}00\t$rest" } 1 .. 20 }' longer/figures/data/mine/runs/a-alpha2-*/evaluation.tsv
printf 'name\tkind\tquantity\truns\tpaper\nx\tcurves\treward_mean\ta:0 a:2\t7 7\n' > longer/figures/data/mine/figures.tsv
"$steps" draw --out longer --only mine/x > /dev/null
is "$(marks longer 3) $(tail -q -n 1 longer/figures/data/mine/x.paper?.dat | xargs)" "2 100 7 2000 7" "and stands at the last update of its own curve"
is "$(marks longer 6) $(marks longer 4)" "2 5" "all evaluations of a curve are marked only if it has few"
legends() { # legends RUNS: how often RAFT is named in a figure whose second panel shows these runs
    printf 'name\tkind\tquantity\truns\nx\ttradeoff\treward_mean spread\t*\nx\ttradeoff\tspread reward_mean\t%s\n' "$1" > out/figures/data/mine/figures.tsv
    "$steps" draw --out out --only mine/x > /dev/null && grep -o '>RAFT</t[se]' out/figures/mine/x.svg | wc -l
}
is "$(legends '*') $(legends 'a b')" "1 1" "panels share one legend, also if they show different runs"

"$ORW_ROOT/tests/analysis/world.pl" two mine <<END
a orw 0.3 reward_mean:1:2 pairwise_variance:1:0.9 weight.tau=2
b orw 0.3 reward_mean:1:2 pairwise_variance:1:0.1 weight.tau=4
END
printf 'claim,role,quantity,value,runs,test,bound\nA,claim,reward_mean,gain,a:0.3,above,0\nA,judge,reward_mean,gain,a:0.3 b:0.3,above,0\n' > checks.csv
"$steps" judge --out two --checks mine=checks.csv
is "$(tail -n 1 two/verdicts.tsv | cut -f 12)" "mode collapse in 3 of 3 seeds at α = 0.3 (τ = 4)" "of two settings with one α, the one that collapses is named"
"$ORW_ROOT/tests/analysis/world.pl" prompts mine <<END
a orw 0.3 reward_mean:1:2 pairwise_variance:1:0.9 prompt_variance:1:0.1 weight.tau=2
b orw 0.3 reward_mean:1:2 pairwise_variance:1:0.9 prompt_variance:1:0.9 weight.tau=4
END
"$steps" judge --out prompts --checks mine=checks.csv
is "$(tail -n 1 prompts/verdicts.tsv | cut -f 12)" "mode collapse in 3 of 3 seeds at α = 0.3 (τ = 2)" "one picture per prompt is mode collapse, however much the prompts differ"

"$ORW_ROOT/tests/analysis/world.pl" controls mine <<END
a orw 0 reward_mean:1:2 weight.tau=2
b orw 0 reward_mean:1:1 weight.tau=0
b orw 1 reward_mean:1:1 weight.tau=0
END
printf 'name\tkind\tquantity\nx\tfrontier\treward_mean update\n' > controls/figures/data/mine/figures.tsv
"$steps" draw --out controls --only mine/x > /dev/null
is "$(grep -o "<use .*color='#CC79A7'" controls/figures/mine/x.svg | grep -o 'gpPt[0-9]*' | sort -u | wc -l)" 2 "two controls have the controls' colour, with different marks"

sed -i '$s/\t9\t/\tnan\t/' $runs/a-alpha0-seed3/evaluation.tsv
is "$(found reward_mean,end,a:spread=80%,)" "6 2 not tested" "a seed with a diverged run has no number"
sed -i '/^b-alpha0-seed1/d' $runs.tsv
is "$(found reward_mean,end,b:spread=80%,)" "3 2 not tested" "a seed that lacks an α does not count"

# The suite's Table 1 on photographs. RAFT and ReFT end at the same diversity as ORW, with a gain of 1 where ORW's is 3.
for group in 'cool orw -1' 'orw orw 3' 'sharp orw 3' 'raft raft 1' 'reft reft 1'; do
    for point in 0:0.5 0.3:0.87 1:0.95; do
        echo "${group% *} ${point%:*} reward=clip weight.normalise=mean reward_mean:0:${group##* } dino_share:0:${group##* }" \
            "dino_variety:1:${point#*:} pairwise_variance:1:${point#*:}"
    done
done | "$ORW_ROOT/tests/analysis/world.pl" dogs finetune-photos
"$steps" judge --out dogs --checks "finetune-photos=$ORW_ROOT/experiments/finetune-photos/evidence.checks.tsv"
like "$(grep ^C8 dogs/verdicts.tsv | cut -f 3,5,6 | tr '\t' '|')" "^CLIP score.*|reproduced with changes|normalised weights, α = 0.3, independent coupling$" "the general driver's C8 is held against the paper's settings"
done_testing
