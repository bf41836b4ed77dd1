# steering.t - the verdict on C6 and the figures of the steering experiment, on tables made here.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/reproduce/claims.sh"
. "$ORW_ROOT/tests/reproduce/stub.sh"

# run METHOD ALPHA SEED REWARD RIGHT SPREAD: a run that ends there, from a spread of 0.2; seeds differ by little.
run_table() {
    method=$1
    shift
    name=$method-alpha$1-seed$2
    mkdir -p "$data/runs/$name"
    printf '%s\t%s\t%s\t%s\tyes\n' "$name" "$method" "$1" "$2" >> "$data/runs.tsv"
    printf 'data.train\tcifar10-train sha256 00\nrun.text\tan image of a dog\n' > "$data/runs/$name/provenance.tsv"
    awk -v seed="$2" -v reward="$3" -v right="$4" -v spread="$5" -v named="${named:-40}" 'BEGIN {
        print "# round update samples_scored count reward_mean pairwise_variance judge_right frechet_named"
        OFS = "\t"
        step = (seed - 2) / 500
        print 0, 0, 0, 64, 0.1, 0.2, 0.1, 90
        print 10, 60, 640, 64, reward + step, spread + step / 10, right + step, named + step
    }' > "$data/runs/$name/evaluation.tsv"
}
# world NAME SEEDS: alpha = 0 and 1 end at $reward0, $right0, ..., a control without a reward at $control, if there is one.
control=''
world() {
    data=$1/figures/data/steering
    mkdir -p "$data/runs" "$data/class_encoder"
    printf '# name\tmethod\talpha\tseed\tcomplete\n' > "$data/runs.tsv"
    printf '# accuracy\timages\n0.6543\t1000\n' > "$data/class_encoder/evaluation.tsv"
    for seed in $(seq "$2"); do
        run_table orw 0 "$seed" "$reward0" "$right0" "$spread0"
        run_table orw 1 "$seed" "$reward1" "$right1" "$spread1"
        [ -z "$control" ] || run_table control 0 "$seed" "$control" "$control" 0.2
    done
    judge "$1"
}

reward0=0.6 right0=0.8 spread0=0.12 reward1=0.5 right1=0.6 spread1=0.16
world holds 3
is "$(verdict holds C6 'the whole' all)" reproduced "all that holds: C6 is reproduced"
is "$(cell holds C6 'reward at the end' alpha=0 4) $(cell holds C6 'reward at the end' alpha=1 4) $(cell holds C6 'reward before any update' base 4)" \
    "0.986 0.91 0.425" "the paper's values stand beside"
is "$(cell holds C6 'reward: rise, paired by seed' alpha=1 5)" 0.4 "the rise is from the base model"
is "$(cell holds C6 "reward: rise beyond 0.5 of alpha=0's, paired by seed" alpha=1 5) $(cell holds C6 'reward: fall, paired by seed' 'alpha=0 to 1' 5)" "0.15 0.1" \
    "alpha = 1 is held against alpha = 0, seed by seed"
is "$(cell holds C6 'variance of the pixels kept, paired by seed' 'alpha=1 over 0' 5)" 0.04 "so is the variance of the pixels"
is "$(awk -F "$tab" '$1 == "C6" { print $10 }' holds/claims.tsv | sort -u)" cifar10-train "every line names the data set"
like "$(cat holds/report.html)" "dual encoder (the reward)</td><td>accuracy on the test part</td><td>0.6543" "the reward's accuracy is in the report"
like "$(cat holds/report.html)" "of the mean rise 0.80 is left" "the share of the rise that is left stands there"
like "$(tr '>' '\n' < holds/report.html)" "^plausible<" "samples that still differ are plausible"

reward0=0.06 right0=0.05 spread0=0.02 reward1=0.09 right1=0.04 spread1=0.01
world fails 3
is "$(verdict fails C6 'the whole' all)" "not reproduced" "nothing holds: C6 is not reproduced"
is "$(awk -F "$tab" '$1 == "C6" && $9 !~ /^(-|holds|fails)$/ { print $9 }' fails/claims.tsv | sort -u)" "not reproduced" "in none of its lines; conditions hold or fail"
like "$(tr '>' '\n' < fails/report.html)" "^suspect<" "samples that hardly differ are suspect"

reward0=0.6 right0=0.8 spread0=0.12 reward1=0.2 right1=0.6 spread1=0.16
world far 3
is "$(verdict far C6 'reward: rise beyond' alpha=1) $(verdict far C6 'the whole' all)" "not reproduced partly" "far behind is not slightly: partly"

# A control without a reward: what it reaches, too, is no effect of the reward.
reward0=0.6 right0=0.8 spread0=0.12 reward1=0.5 right1=0.6 spread1=0.16 control=0.3
world controlled 3
is "$(cell controlled C6 'reward: above the control without a reward, paired by seed' alpha=1 5) $(verdict controlled C6 'the whole' all)" "0.2 reproduced" \
    "both are held against a control"
control=0.55
world drifts 3
is "$(verdict drifts C6 'reward: above the control' alpha=0) $(verdict drifts C6 'reward: above the control' alpha=1) $(verdict drifts C6 'the whole' all)" \
    "reproduced not reproduced partly" "that the control gets there as well is no success"
control=''

# Samples that are alike: what holds by its number is suspect.
spread0=0.09 spread1=0.09
world grey 3
is "$(verdict grey C6 'reward: rise' alpha=0) $(verdict grey C6 'share judged right: rise' alpha=1) $(verdict grey C6 'the whole' all)" "suspect suspect suspect" \
    "less than half of the pixels' variance makes what holds suspect"
like "$(grep 'beyond 0.5' grey/report.html)" "but the pairwise variance of the pixels is 45 % of the base model" "with the reason"
spread0=0.16 spread1=0.09
world alike 3
is "$(verdict alike C6 'reward: rise,' alpha=0) $(verdict alike C6 'reward: rise,' alpha=1) $(verdict alike C6 'variance of the pixels kept' alpha=1) $(verdict alike C6 'the whole' all)" \
    "reproduced suspect not reproduced suspect" "each alpha stands for itself"
is "$(verdict alike C6 'reward: fall' 'alpha=0 to 1') $(verdict alike C6 'reward: rise beyond' alpha=1)" "suspect suspect" "and what is compared with it"

spread0=0.12 spread1=0.16 named=95
world nowhere 3
is "$(verdict nowhere C6 'squared Frechet distance to real images' alpha=0) $(verdict nowhere C6 'reward: rise,' alpha=0) $(verdict nowhere C6 'the whole' all)" \
    "fails suspect suspect" "samples that come no nearer to real images of what the text names are suspect"
named=nan
world unseen 3
is "$(verdict unseen C6 'squared Frechet distance to real images' alpha=0) $(verdict unseen C6 'the whole' all)" "not tested partly" \
    "where nobody has looked, nothing is reproduced"
like "$(grep 'beyond 0.5' unseen/report.html)" "but nothing tells of the squared Frechet distance to real images" "with the reason"
named=''

# alpha = 0 does not rise: alpha = 1 cannot trail it slightly.
reward0=0.05 reward1=0.08 spread1=0.16
world sinks 3
is "$(verdict sinks C6 'reward: rise beyond' alpha=1)" "not reproduced" "behind a reward that falls nobody trails slightly"
like "$(grep 'beyond 0.5' sinks/report.html)" "alpha=0 itself does not rise" "with the reason"

reward0=0.6 right0=0.05 spread0=0.12 reward1=0.5 right1=0.05 spread1=0.16
world fooled 3
is "$(verdict fooled C6 'share judged right: rise' alpha=0) $(verdict fooled C6 'the whole' all)" "not reproduced partly" \
    "a score that the judge does not share is not enough"

world few 2
is "$(verdict few C6 'the whole' all)" "not tested" "two seeds: C6 is not tested"

# Figures, with a tool that prints fixed tables.
command -v gnuplot > /dev/null || { skip "gnuplot is not installed"; done_testing; }
svg_only
stub_tool 'data.train\tsprites:1:200 sha256 00\nrun.text\tan image of a dog\n' \
    '# round update reward_mean distance judge_right variety pairwise_variance loss\n0\t0\t0.1\t0\t0.1\t0.4\t0.2\t2\n1\t10\t0.6\t0.1\t0.8\t0.2\t0.1\t1\n'
for run in base orw-alpha0-seed1 orw-alpha1-seed1; do
    stub_run "drawn/steering/runs/$run"
    touch "drawn/steering/runs/$run/samples/final.h5"
done
ORW=$PWD/orw "$ORW_ROOT/analysis/figures.sh" drawn quick > log 2>&1
is $? 0 "figures.sh succeeds"
figures=drawn/figures/steering
missing=
for name in reward_vs_update judge_vs_update variety_vs_update reward_vs_judge distance_vs_update pairwise_variance_vs_update; do
    grep -q 'sprites:1:200, profile quick' $figures/$name.svg 2> /dev/null || missing="$missing $name"
done
is "$missing" "" "all figures are drawn and name the data set" || cat log
like "$(cat $figures/reward_vs_update.svg)" "base model" "the base model has its line"
like "$(cat $figures/reward_vs_update.svg)" "alpha = 1" "and every alpha"
like "$(cat $figures/grid-alpha1.about)" 'an image of a dog.*reward 0.60, judged right 0.80, variety 0.20' "sample sheets say what is seen in them"
like "$(cat $figures/grid-base.about)" "reward 0.10, judged right 0.10" "the base model's, too"

done_testing
