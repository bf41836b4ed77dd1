# report_text_image.t - the verdicts on C8, C9, C10 and C13 on tables made here.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/reproduce/claims.sh"

# run SETTING ALPHA SEED SCORE VARIETY RIGHT [PROVENANCE]: a run that ends there; seeds differ by little.
run_table() {
    name=$1-alpha$2-seed$3
    mkdir -p "$data/runs/$name" "$data/others"
    printf '%s\t%s\t%s\t%s\tyes\n' "$name" "$1" "$2" "$3" >> "$data/runs.tsv"
    printf 'data.train\tscenes of 8 nouns\nrun.reward\talignment\nprompts.count\t2\nprompt.0\ta cat on the left of a dog\nprompt.1\t%s\n' \
        "${second:-a dog on top of an apple (held out)}" > "$data/runs/$name/provenance.tsv"
    printf 'run.setting\t%s\nrun.method\t%s\n%b' "$1" "${1%%-*}" "${7:-}" >> "$data/runs/$name/provenance.tsv"
    columns="round update count reward_mean judge_right judge_right_seen judge_right_held_out prompt_variance alignment detection preference right_0 right_1 pairwise_variance judge_objects"
    awk -v seed="$3" -v score="$4" -v variety="$5" -v right="$6" -v columns="$columns" -v spread="${spread:-0.2}" -v there="${there:-0.9}" 'BEGIN {
        print "# " columns
        OFS = "\t"
        step = (seed - 2) / 500
        print 0, 0, 64, 0.4, 0.2, 0.2, 0.2, 0.5, 0.4, 0.2, 0.4, 0.2, 0.2, 0.2, 0.95
        print 10, 60, 64, score + step, right + step, right + step, right + step, variety + step, score + step, right, score, right, right, spread, there
    }' > "$data/runs/$name/evaluation.tsv"
    cp "$data/runs/$name/evaluation.tsv" "$data/others/$name.tsv"
}
largest=1
# world NAME SEEDS: ORW with the W2 term (alpha = $largest) ends at $score, the others below; without the term variety is $bare.
world() {
    data=$1/figures/data/text_image
    mkdir -p "$data/runs" "$data/judge" "$data/others"
    printf '# name\tmethod\talpha\tseed\tcomplete\n' > "$data/runs.tsv"
    printf '# accuracy\tjunk_accepted\n%s\t%s\n' "$judge" "$junk" > "$data/judge/evaluation.tsv"
    for seed in $(seq "$2"); do
        for method in orw raft reft; do
            run_table $method 0 "$seed" 0.6 "$bare" 0.1
            run_table $method $largest "$seed" 0.65 0.45 0.4
        done
        run_table orw $largest "$seed" "$score" 0.45 "$right"
        run_table orw-detection $largest "$seed" 0.6 0.45 "$right" 'run.reward\tdetection\n'
        run_table orw-preference $largest "$seed" 0.6 0.45 "$right" 'run.reward\tpreference\nrun.decides\t!reward\n'
    done
    sort -u "$data/runs.tsv" > "$data/runs.new" && { grep '^#' "$data/runs.new"; grep -v '^#' "$data/runs.new"; } > "$data/runs.tsv"
    head -n 2 "$data/runs/orw-alpha$largest-seed1/evaluation.tsv" > "$data/others/base.tsv"
    judge "$1"
}

score=0.7 right=0.65 bare=0.3 judge=0.99 junk=0.01
world holds 3
for claim in C8 C9 C10; do is "$(verdict holds $claim 'the whole' all)" reproduced "all that holds: $claim is reproduced"; done
is "$(verdict holds C9 'share judged right, gained' 'ORW-CFM-W2, held out')" reproduced "held-out prompts have a line"
like "$(cat holds/claims.tsv)" "a dog on top of an apple (held out)" "every prompt has one"
like "$(cat holds/report.html)" "judge: share of clean scenes read right" "the judge's accuracy is in the report"
like "$(cat holds/report.html)" "over-optimised" "a score that rises while fewer prompts come out right is called over-optimised"
like "$(cat holds/report.html)" "other prompts, held out: share judged right" "other prompts are looked at"
like "$(grep 'ORW, alpha=1' holds/claims.tsv)" "35.46" "the paper's values stand beside"

score=0.6 right=0.15 bare=0.5 judge=0.9 junk=0.1
world fails 3
for claim in C8 C9 C10; do is "$(verdict fails $claim 'the whole' all)" "not reproduced" "nothing holds: $claim is not"; done
like "$(tr '>' '\n' < fails/report.html)" "^fails<" "a judge that errs is said to fail"

score=0.7 right=0.4 bare=0.3 judge=0.99 junk=0.01
world less 3
is "$(verdict less C9 'share judged right, gained' 'ORW-CFM-W2, all') $(verdict less C9 'the whole' all)" "not reproduced not reproduced" \
    "prompts that come out right more often, but mostly wrong: C9 is not reproduced"

score=0.7 right=0.65 bare=0.3
world few 2
for claim in C8 C9 C10; do is "$(verdict few $claim 'the whole' all)" "not tested" "two seeds: $claim is not tested"; done

# Whatever the largest alpha is.
largest=0.5
world half 3
for claim in C8 C9 C10; do is "$(verdict half $claim 'the whole' all)" reproduced "alpha = 0.5 is the largest: $claim is of it"; done
largest=1

# Samples that are alike: what holds by its number is suspect.
spread=0.04
world alike 3
for claim in C8 C9 C10; do is "$(verdict alike $claim 'the whole' all)" suspect "less than a quarter of the pixels' variance: $claim is suspect"; done
is "$(awk -F "$tab" '$1 ~ /^C(8|9|10)$/ && $9 == "reproduced"' alike/claims.tsv)" "" "in all its lines"
like "$(grep 'share judged right, gained' alike/report.html)" "but the pairwise variance of the pixels is 20 % of the base model" "with the reason"
spread=0.05
world bare 3
is "$(verdict bare C8 'the whole' all)" reproduced "a quarter is enough"
spread=''
there=0.8
world lost 3
for claim in C8 C9 C10; do is "$(verdict lost $claim 'the whole' all)" suspect "both objects in fewer than 0.85 of the samples: $claim is suspect"; done
is "$(verdict lost C9 'share of samples in which both objects are recognised' ORW-CFM-W2)" "fails" "and that stands among its lines"
there=''

# A rival that has learnt from fewer samples.
cp -R holds budget
for file in budget/figures/data/text_image/runs/*/evaluation.tsv; do
    case $file in *raft-alpha1*) scored=540 ;; *) scored=1080 ;; esac
    sed "1s/\$/ samples_scored/; 1s/ /\t/g; 1s/^#\t/# /; 2,\$s/\$/\t$scored/" "$file" > evaluation.new && mv evaluation.new "$file"
done
data=budget/figures/data/text_image
judge budget
is "$(verdict budget C8 'score above another' 'ORW-CFM-W2 over RAFT, alpha=1')" "not tested" "a method with half of the samples is not compared"
is "$(verdict budget C8 'score above another' 'ORW-CFM-W2 over ReFT, alpha=1')" "reproduced" "the others are"

# What a setting is stands in its provenance, whatever its name suggests.
cp -R holds named
data=named/figures/data/text_image
for seed in 1 2 3; do
    run_table raft-x 1 $seed 0.6 0.45 0.4 'run.finetune.rate\t0.00025\n'
    run_table reft-y 1 $seed 0.6 0.45 0.4 'run.adapters\ttrue\n'
    run_table reft-rate3 1 $seed 0.6 0.45 0.4 'run.pretrain.rate\t3\n'
done
judge named
is "$(awk -F "$tab" '$1 == "C8" && $2 == "variety" && $3 ~ /^R.*alpha=1$/ { print $3 }' named/claims.tsv | paste -sd /)" \
    "RAFT, alpha=1/RAFT, rate 2.5e-4, alpha=1/ReFT, alpha=1/ReFT on adapters, alpha=1" "settings are told by their provenance"

# Coloured cubes.
is "$(verdict holds C13 'the whole' all)" "not tested" "no prompt binds colours to cubes: C13 is not tested"
like "$(cat holds/report.html)" "none of the 2 prompts of these runs names coloured cubes" "with the reason"
second='a red cube on top of a blue cube'
world cubes 3
is "$(verdict cubes C13 'the whole' all)" reproduced "where one does and comes right, C13 is reproduced"
right=0.4
world wrong 3
is "$(verdict wrong C13 'share judged right, gained' ORW) $(verdict wrong C13 'the whole' all)" "not reproduced not reproduced" "not where most stay wrong"
right=0.65 second=''

# The verdicts are on the largest alpha of ORW: what it is held against has to have it, among the runs that a profile makes by default.
for profile in quick standard paper; do
    largest=$(awk '/^\[/ { section = $1 } $1 == "by_request" { section = "" } section ~ /^\[run[.](orw|raft|reft|lora|rewards)/ && $1 == "alpha" { print $NF + 0 }' \
        "$ORW_ROOT/experiments/text_image/$profile.conf" | sort -u | wc -l)
    is "$largest" 1 "$profile: every method's largest alpha is the same"
done

done_testing
