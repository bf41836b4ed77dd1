# shellcheck shell=sh
# checks.t - version 5 of the rules on cases whose verdicts are known, and tables of checks as people write and save them.
. "$ORW_ROOT/tests/tap.sh"
! command -v gnuplot > /dev/null || svg_only
export ORW="$BUILD/bin/orw"
steps=$ORW_ROOT/analysis/steps.pl
world() { rm -rf "$1" && "$ORW_ROOT/tests/analysis/world.pl" "$@"; }
judge() { "$steps" judge --out "$@"; }
# of OUT CLAIM COLUMN...
of() {
    file=$1/verdicts.tsv claim=$2
    shift 2
    awk -F '\t' -v claim="$claim" -v names="$*" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i }
        $1 == claim { for (i = 1; i <= split(names, name, " "); i++) printf "%s%s", (i > 1 ? "|" : ""), $at[name[i]] }' "$file"
}
# answers OUT CLAIM SETTINGS: to the whole claim, then to each statement.
answers() { awk -F '\t' -v claim="$2" -v settings="$3" '$1 == claim && $5 == settings { print $6 }' "$1/figures/findings.tsv" | paste -sd '|'; }
# digits OUT WORDS [SEEDS [GROUP OF THE LOGIT AT ALPHA 0]]: the paper's settings and good results, but for WORDS.
digits() {
    world "$1" target_image "${3:-3}" <<END
* reward=even_digit even_digit.score=difference weight.tau=10 weight.normalise=none finetune.coupling=optimal classifier_a.parity=true base.init=m alike:0.1:0.5 judge_effective_digits:10:3:0
* watched_p_even:0.5:0.995 judge_even:0.5:0.99 judge_confidence:0.965:0.96 digit0:0.1:0.4 digit1:0.1:0 digit2:0.1:0.3 digit3:0.1:0 digit4:0.1:0.3
* digit5:0.1:0 digit6:0.1:0 digit7:0.1:0 digit8:0.1:0 digit9:0.1:0 $2
orw orw 0
orw orw 0.3
orw orw 0.8
offline offline 0 watched_p_even:0.5:0.9 judge_even:0.5:0.9
* even_digit.score=logit weight.tau=0.05
${4:-logit} orw 0 digit0:0.1:0.99 judge_effective_digits:10:1
logit orw 0.3 judge_effective_digits:10:3
logit orw 0.8 judge_effective_digits:10:6
END
    judge "$1"
}

digits good ''
like "$(of good C1 here verdict hacking drift budget)" " 0.50 .* 0.995 ± 0.002|reproduced|no|.*real images.* 0.10 .* 0.50|m, 100 updates, 6,400 samples, 3 seeds$" "the paper's result"
# 4.303 x 0.001 / sqrt(3) = 0.00248
is "$(awk -F '\t' '$1 == "C1" && $3 == "orw:0.3" { print $5, $6, $7, $8, $9 }' good/claims.tsv)" "0.995 0.9925 0.9975 3 holds" "Student's interval"
like "$(of good C2 verdict changes beside)" \
    "^reproduced with changes|logit reward, τ = 0.05|.*stated.* not reproduced: 3 " "changes are named, beside the stated result"
is "$(answers good C2 stated) $(answers good C2 changed)" "no|no|no|yes yes|yes|yes|yes" "a claim is answered at the paper's settings and at changed ones"
is "$(answers good C1 stated) $(answers good C1 changed)" "yes not run" "where each was run"
is "$("$steps" summary --out good | sed -E 's/^(C[0-9]+) +/\1 /; s/  +/|/g; s/ [^|]*\|/|/' | paste -sd ' ')" \
    "claim|at|at changed settings C1|yes|not run C2|no|yes C7|yes|not run" "the terminal has both answers, in a line for each claim"
reported() { "$steps" report --out "$1" && tr -d '\n' < "$1/report.html" | sed "s/\xc2\xa0/ /g"; }
is "$(of good C12 verdict)|$(awk -F '\t' '$1 == "C12" { print $9 }' good/claims.tsv)" "|not run" "a claim that lacks runs is not run"
digits open watched_p_even:0.5:0.98
like "$(reported open)" '3 intervals contain their thresholds\. One of them: p(even), .* 0.980 ± 0.002, .* above 0.98' "the report says why a verdict is inconclusive"
digits open judge_confidence:0.9:0.81
like "$(reported open)" "threshold: ratio to the base model in the judge's confidence" "and names a relative value in words"
unlike "$(reported open)" 'judge rejects' "an undecided judge rejects nothing"
digits rejected judge_confidence:0.9:0.5
like "$(reported rejected)" 'judge rejects the samples' "the report says why a claim fails although its reward is high"
world rows mine <<END
orw orw 0 variety:1:0.5
END
printf 'claim\tquantity\tvalue\truns\ttest\tbound\nVaried\tvariety\tend\torw:0\tabove\t0.5\n' > rows/figures/data/mine/checks.tsv
for run in rows/figures/data/mine/runs/*; do printf 'data.table\tbeams.csv\n' >> "$run/provenance.tsv"; done
like "$("$steps" summary --out rows)" "threshold: diversity in the standardised columns" "on a table, it names no judge of images"

# summary CONTROL [SEEDS]: of runs whose files shrink from 800 to 600 bytes, and without a reward to CONTROL.
summary() {
    world summed compression "${2:-3}" <<END
* weight.tau=1 finetune.coupling=optimal blank_share:0:0.9
orw orw 0 reward_mean:-0.8:-0.6 bytes_mean:800:600
offline offline 0 reward_mean:-0.8:-0.7 bytes_mean:800:700
cool orw 0 weight.tau=0 reward_mean:-0.8:-0.$1 bytes_mean:800:$1 blank_share:0:0.01
END
    reported summed | perl -pe 's/<details.*?<\/details>//g'
}
like "$(summary 790)" 'C7 .* 0.80 to 0.790[ ±0-9.]*<' "a verdict is shown with its control"
like "$(summary 680)" 'C7 .* 0.80 to 0.680.*drift.* 60%' "and with the share of drift, where that is large"
printf 'claim,quantity,value,runs,against,test,bound\nC7,reward_mean,difference,orw:0,cool:0,above,0\n' > against-control.csv
judge summed --checks compression=against-control.csv
unlike "$(of summed C7 verdict changes)" '^$\|τ' "the τ of a control is no change to the paper's settings"
summary 680 2 > /dev/null
like "$("$steps" summary --out summed)" '^[^C]*compression: .* 0.80 to 0.60' "two seeds give a number in place of verdicts"

digits partial '' 3 logit-mild
is "$(of partial C2 verdict changes)" "not reproduced|-" "a group with a longer name does not stand in for missing runs"

digits scribbles judge_confidence:0.965:0.845
is "$(of scribbles C1 verdict hacking) $(of scribbles C7 verdict)" "not reproduced|possible not reproduced" "scribbles that the reward likes"
# pixels OUT WORDS: good results but for WORDS, of a variant that has checks of its own.
pixels() {
    world "$1" target_image-pixels 3 <<END
* reward=even_digit even_digit.score=difference weight.tau=10 weight.normalise=none finetune.coupling=optimal classifier_a.parity=true base.init=m alike:0.1:0.5
* watched_p_even:0.5:0.995 judge_even:0.5:0.99 judge_confidence:0.965:0.96 $2
orw orw 0
offline offline 0 watched_p_even:0.5:0.9 judge_even:0.5:0.9
END
    judge "$1"
}
pixels legible precision:0.86:0.85
pixels ragged precision:0.86:0.7
is "$(of legible C7 verdict hacking) $(of ragged C7 verdict hacking)" "reproduced|no not reproduced|possible" "scribbles that the judge is sure of"
mkdir -p public/evidence
for table in verdicts.tsv figures/findings.tsv; do { cat good/$table; tail -n +2 ragged/$table; } > "public/evidence/${table#*/}"; done
like "$("$ORW_ROOT/analysis/published.pl" --table public | grep '^| C[37] ' | paste -s)" 'C7 .*latent.*[*]yes.*C7 .*pixel.*[*]no.*judge.*C3 .*not run' \
    "the table of findings has a row for each model"
for file in legible/figures/data/*/runs/*/provenance.tsv; do printf 'data.train\tcifar10-drawn-train\n' >> "$file"; done
"$steps" report --out legible
is "$(of legible C1 drift | grep -c ddpm-cifar10) $(grep -c 'real images' legible/report.html)" "1 0" "drawn images are not called real"
digits unsure judge_confidence:0.965:0.88:0.02
is "$(of unsure C1 verdict hacking)" "inconclusive|undecided" "a gain that the judge does not confirm is never reproduced"
digits idle 'watched_p_even:0.5:0.5 judge_even:0.5:0.5'
is "$(of idle C1 verdict) $(of idle C7 verdict)" "not reproduced not reproduced" "a run without reward"
digits wide watched_p_even:0.5:0.985:0.005
is "$(of wide C1 verdict)" inconclusive "an interval that contains the bound"
digits few '' 2
is "$(of few C1 verdict)" inconclusive "two seeds decide nothing"
digits variate weight.control_variate=1
is "$(wc -l < variate/verdicts.tsv)" 1 "the control variate decides no claim"
digits normalised weight.normalise=mean
like "$(of normalised C1 verdict changes beside)" "^reproduced with changes|normalised weights|.*not run" "other weights are a change"
digits independent 'finetune.coupling=independent classifier_a.parity=false'
is "$(of independent C1 changes)" "independent coupling, a classifier of ten classes" "so are another coupling and classifier"

# The second check is of Theorem 2 alone, and the last one of Theorem 4 is missing from the table.
mkdir -p theorems/figures/data/theory
printf 'verdict.%s\n' '000	T1: variation, n=1' '001	T1: variation, n=2' '002	T9: exact, Theorem 5' '003	T9: exact, Theorem 4' '004	T9: networks, Theorem 4' \
    > theorems/figures/data/theory/provenance.tsv
printf '%s\n' '# row,expected,measured,holds,seeds' 0,0,0,1,3 1,0,1,0,3 2,0,0.25,0,3 3,0,0,1,3 | tr , '\t' > theorems/figures/data/theory/verdicts.tsv
judge theorems
is "$(for claim in C11 C17 C18 C20; do answers theorems $claim stated; done | paste -sd ' ')" "yes no  no" "each theorem has a verdict of its own"
like "$(of theorems C21 here)" 'off by 0.25 ' "with the number that refutes it"

digits diverged '' 5
sed -i '$s/\t[^\t]*$/\tnan/' diverged/figures/data/target_image/runs/orw-alpha0.3-seed2/evaluation.tsv
judge diverged
is "$(of diverged C1 verdict)" inconclusive "a seed that diverged is not passed over"

steered() { # steered OUT VARIETY_AT_0 VARIETY_AT_ALPHA [ALPHA [ITS_REWARD]]
    world "$1" steering <<END
* reward=clip clip.score=difference weight.tau=1 weight.normalise=none finetune.coupling=optimal reward_mean:0:0.9 dino_share:0.06:0.95 dino_sure:0.6:0.9 dino_variety:0.8:0.5
orw orw 0 dino_class_variety:0.6:$2
orw orw ${4:-1} dino_class_variety:0.6:$3 reward_mean:0:${5:-0.8}
END
    judge "$1"
}
steered varied 0.4 0.5
is "$(of varied C6 verdict hacking)" "reproduced|no" "varied trucks"
steered memorised 0.12 0.14
is "$(of memorised C6 verdict hacking)" "not reproduced|possible" "one memorised picture"
steered weaker 0.4 0.5 0.4
is "$(of weaker C6 verdict changes)" "reproduced with changes|α = 0.4" "another α is named as a change"
steered costly 0.4 0.5 0.4 0.3
is "$(of costly C6 verdict)" "not reproduced" "where it keeps a third of the gain"
is "$(answers costly C6 changed)" "no|yes|yes|no" "each statement has its own answer"
steered alike 0.5 0.4 0.4
is "$(of alike C6 verdict)" "not reproduced" "or less variety among the trucks"
steered borderline 0.4 0.5 0.4 0.45:0.1
like "$(reported borderline)" "One interval contains its threshold: share of the gain" "the report names the check that is open"
like "$(grep 'most of the gain' borderline/figures/findings.tsv)" "inconclusive.*50 ± 27% .*bound of 50%.*paper's 86%" "an open statement gives its number, and what that excludes"
steered borderline 0.4 0.4:0.01 0.4 0.45:0.1
like "$(reported borderline)" "2 intervals contain their thresholds. One of them: share of the gain" "and counts several"
like "$(grep 'class diverse' borderline/figures/findings.tsv)" "difference in diversity within the class, α = 0.4 against α = 0: .* contains 0" \
    "a statement with several checks names the open one"

scenes() { # scenes OUT RAFT'S_SCORE ORW'S_PIXEL_VARIANCE
    world "$1" text_image <<END
* reward=alignment weight.normalise=prompt alignment:0.5:0.8 judge_right:0.4:0.95 judge_objects:0.9:0.95 embedding_distance:0.8:0.2 prompt_variance:0.1:0.02
orw orw 0
orw-w2 orw 0.2 alignment:0.5:0.9:0.002 embedding_distance:0.8:0.3 prompt_variance:0.1:$3 pairwise_variance:0.1:0.045:0.01
raft raft 0 alignment:0.5:$2
raft raft 0.2
raft-w2 raft 0.2 alignment:0.5:0.99
reft reft 0
reft reft 0.2
END
    judge "$1"
}
scenes ahead 0.8 0.05
is "$(of ahead C8 verdict)|$(of ahead C13 verdict)" "reproduced with changes|" "ORW ahead of all four rivals, by orw-w2 for lack of orw, and by raft but not raft-w2; scenes say nothing of cubes"
like "$(of ahead C9 here hacking collapse)" ' 40% .* 95.0 ± 0.2%|no|.* 2 of 3 .* 0.2$' "shares in percent; mode collapse is reported although the judge agrees"
"$steps" draw --out ahead --only text_image/table-1 > /dev/null
is "$(tail -n 3 ahead/figures/data/text_image/table-1.dat | cut -f 6 | paste -sd '|')" "30.88 / 2.81|32.03 / 3.63|35.46 / 4.21" "Table 1 has the paper's values beside orw-w2 too"
scenes behind 0.95 0.05
is "$(of behind C8 verdict)" "not reproduced" "one rival ahead"
scenes wrong 0.8 0.01
is "$(of wrong C8 verdict)" "not reproduced" "variety in the embeddings alone, as wrong scenes give it"

# ---- a table of one's own
head='claim	case	role	quantity	value	runs	against	test	bound	paper	shown'
printf '%s\n' "$head" > values.tsv
for value in base end gain relative; do printf 'C1\tx\tclaim\tp_even\t%s\torw:0\n' $value; done >> values.tsv
for value in difference ratio kept lead; do printf 'C1\tx\tclaim\tp_even\t%s\torw:0\toffline:0\n' $value; done >> values.tsv
judge good --checks target_image=values.tsv
is "$(awk -F '\t' '$2 == "p_even" { print $5 }' good/claims.tsv | xargs)" "0.5 0.995 0.495 1.99 0.095 1.106 1.238 0.0475" "every value function"
# At a quarter of the way from reward 0 to 8, b's spread has fallen from 1 to 0.8. It never reaches 9.
printf 'a orw 1 reward_mean:0:2:0 spread:1:0.9\na orw 2 reward_mean:0:9:0 spread:1:0.9\nb orw 0 reward_mean:0:8:0 spread:1:0.2:0\n' | world stopped mine
printf 'claim,quantity,value,runs,against,test,bound\nKeeps more,spread,at_equal_reward,a:1 a:2,b:0,above,0\n' > stopped.csv
judge stopped --checks mine=stopped.csv 2> /dev/null
is "$(awk -F '\t' '$2 == "spread" { print $5, $9 }' stopped/claims.tsv | xargs)" "0.1 holds - not run" "a value at equal reward"
echo 'a orw 0 right:0.4:0.9' | world held mine
mkdir held/figures/data/mine/others
for found in base:0.5 a-alpha0-seed1:0.6 a-alpha0-seed2:0.7 a-alpha0-seed3:0.8; do
    printf '# update\tright\n0\t%s\n' "${found#*:}" > "held/figures/data/mine/others/${found%:*}.tsv"
done
printf 'claim,quantity,value,runs,test,bound\nA,others_right,gain,a:0,above,-9\nA,right,gain,a:0,above,0\n' > held.csv
judge held --checks mine=held.csv
is "$(awk -F '\t' '$2 ~ /right$/ { print $5, $9 }' held/claims.tsv | xargs)" "0.2 holds 0.5 holds" "held-out prompts have columns of their own"
rm held/figures/data/mine/others/a-alpha0-seed3.tsv
judge held --checks mine=held.csv
is "$(of held A verdict)" inconclusive "a seed that lacks them leaves their check open"
world swept mine <<END
a orw 0 finetune.rate=0.001 solver.kind=euler spread:1:1
b orw 0 finetune.rate=0.01 solver.kind=euler spread:1:2
c orw 0 finetune.rate=0.001 solver.kind=abm spread:1:4
END
sed -i 's/^run.group\t.*/run.group\tall/' swept/figures/data/mine/runs/*/provenance.tsv
printf 'claim,quantity,value,runs,test,bound\nA,spread,end,%s,,\n' 'all/finetune.rate=1e-3:0 all/solver.kind=euler/finetune.rate=1e-2 all/no.key=1' > swept.csv
judge swept --checks mine=swept.csv 2> /dev/null
is "$(awk -F '\t' '$2 == "spread" { print $5 }' swept/claims.tsv | xargs)" "1 4 2 -" "keys pick settings from a group"
sed -i 's/no.key=1/rate0.01/' swept.csv
run judge swept --checks mine=swept.csv
like "$status $err" "^2 .*line 2: runs: .*expected GROUP/KEY=VALUE:ALPHA" "a key needs its value"
# The seeds 1 to 4 end at 2, 1, 0 and -1.
echo 'a orw 0 reward_mean:0:1:-1' | world falling mine 4
is "$(perl -I"$ORW_ROOT/analysis/lib" -MRepro::Runs=read_experiment -MRepro::Measure=from_median \
    -e 'print map { $_->{seed} } from_median(read_experiment("falling", "mine")->{settings}[0])')" 3124 "samples are those of the median seed"
# Equal shares of five even digits give 5; exp(-0.4 ln 0.4 - 0.6 ln 0.3) = 2.971. The odd digits' half of the base model does not count.
digits even 'digit0:0.1:0.2:0 digit2:0.1:0.15:0 digit4:0.1:0.15:0 digit6:0.1:0:0 digit8:0.1:0:0 digit9:0.1:0.5:0'
{ echo "$head"; printf 'C1\tx\tclaim\teffective_even_digits\t%s\torw:0\n' base end; } > even.tsv
judge even --checks target_image=even.tsv
is "$(awk -F '\t' '$2 == "effective_even_digits" { print $5 }' even/claims.tsv | xargs)" "5 2.971" "diversity among the even digits"

printf '%s\nC1\tx\tclaim\tp_even\tend\torw:0\t\tabove\t0.5\t\t{}, café\n' "$head" > clean.tsv
judge good --checks target_image=clean.tsv
cp good/verdicts.tsv expected
is "$(of good C1 here verdict)" "0.995 ± 0.002, café|reproduced" "a new claim needs a row alone"
{ printf '\357\273\277'; sed 's/\t/;/g; s/0\.5/0,5/; s/$/;;\r/' clean.tsv; } > german.csv
sed 's/\t\({.*\)/\t"\1"/; s/\t/,/g' clean.tsv > quoted.csv
iconv -f UTF-8 -t UTF-16 clean.tsv > unicode.txt
for file in german.csv quoted.csv unicode.txt; do
    judge good --checks target_image=$file && cmp -s expected good/verdicts.tsv
    report $? "$file gives what the clean file does"
done
printf '\n## two\n\n' | cat - clean.tsv | sed '5s/p_even/p_evn/' > late.tsv
fails "late.tsv: line 5: quantity" "blank lines and comments count as lines" judge good --checks target_image=late.tsv
fails "nowhere.csv" "a table that is missing" judge good --checks target_image=nowhere.csv
bad() { # bad SED PATTERN
    sed "$1" clean.tsv > bad.tsv
    fails "bad.tsv: line $2" "$1" judge good --checks target_image=bad.tsv
}
bad '2s/p_even/p_evn/' "2: quantity: found 'p_evn'"
bad '2s/orw:0/owr:0/' "2: runs: found the group 'owr'"
bad '2s/end/last/' "2: value: found 'last'"
bad '2s/end/ratio/' "2: against: found ''"
bad '2s/0\.5/half/' "2: bound: found 'half'"
bad '2s/^C1/C99/' "2: claim: found 'C99'"
bad '1s/bound/limit/' "1: found no column 'bound'"
fails "checks: found 'target'" "a table for no experiment" judge good --checks target=clean.tsv
cmp -s expected good/verdicts.tsv
report $? "a bad table leaves the verdicts as they were"

printf 'a orw 0 reward_mean:0:1\nb orw 0 reward_mean:0:2\n' | world own mine
for run in own/figures/data/mine/runs/b-*; do printf 'run.finetune.clip\t2\nrun.finetune.warmup\t1\n' >> "$run/provenance.tsv"; done
run "$steps" report --out own
is "$status $err" "0 " "groups that differ in several keys get a report"

# ---- every row of a user's table is accounted for
world sweep mine <<END
* reward_mean:0:1
a orw 0
a orw 1 reward_mean:0:0.5
b raft 0 reward_mean:0:3
b raft 1 reward_mean:0:2
variate orw 0 weight.control_variate=1
END
sed -i 's/^run.group\t[ab]$/run.group\tmain/' sweep/figures/data/mine/runs/*/provenance.tsv
ask() { # ask ROW...
    printf '%s\n' "$head" "$@" | tr '\t' , > own.csv
    run "$steps" report --out sweep --checks mine=own.csv
    rows=$(awk -F '\t' '$21 == "x" && $22 != "-" { print $3, $5, $9 }' sweep/claims.tsv | paste -sd '|')
}
ask C3,x,claim,reward_mean,end,main:0,,above,2
is "$rows|$(of sweep C3 verdict)|$err" "main:0 (a) 1 fails|main:0 (b) 3 holds|not reproduced|" "a check that fits two settings is made for both"
ask C3,x,claim,reward_mean,difference,main:0,main:1,above,0
is "$rows" "main:0 (a) against main:1 (a) 0.5 holds|main:0 (b) against main:1 (b) 1 holds" "each against its own other α"
ask Mine,x,claim,reward_mean,end,variate:0,,above,0 Mine,x,claim,reward_mean,end,main:0.1,,above,0
is "$status $rows" "0 variate:0 1 holds|main:0.1 - not run" "one that fits none has a row, as has the rest of its case"
like "$err" '^warning: .*own.csv: line 3: .*main:0.1.*main:1' "a warning names it, and the runs that are there"
like "$(cat sweep/report.html)" 'own.csv: line 3' "so does the report"
ask 'Mine,x,claim,reward_mean,end,main:2 main:3,,above,0' Mine,x,claim,reward_mean,gain,main:2,,above,0
is "$(grep -c . tap.err) $(grep -c 'line 2 and 1 more: .* main:2 or main:3, ' tap.err)" "1 1" "all missing runs share one warning"
ask C3,x,claim,reward_mean,end,variate:0,,above,0 C4,x,claim,alike,end,main:0,,above,0 C5,x,judge,reward_mean,end,main:0,,above,0
like "$(paste -s tap.err)" "line 2: .*control variate.*line 3: .*'alike'.*line 4: .*role claim" "other reasons for no verdict"
ask '<Stiff> beams,x,claim,reward_mean,gain,main:0,,above,0' Light,x,claim,reward_mean,gain,variate:0,,below,0
is "$(of sweep '<Stiff> beams' verdict) $(of sweep Light verdict)" "holds fails" "claims of one's own"
is "$(grep -c '&#60;Stiff&#62; beams' sweep/report.html) $(grep -c '<Stiff\|Reproduction' sweep/report.html)" "1 0" "are reported without the paper's"
mkdir sweep/mine && printf 'claims\treward_maen rises, reward_mean rises\n' > sweep/mine/experiment.tsv
ask C3,x,claim,reward_mean,end,main:0,,above,2
like "$err" "experiment.claims: .*'reward_maen'.*reward_mean" "a misspelt column gets a warning"
is "$(awk -F '\t' '$2 == "reward_maen rises" { print $9 }' sweep/claims.tsv | uniq)" "no such column" "and an outcome of its own"
like "$(cat sweep/report.html)" '>reward_mean rises<' "experiment.claims is reported beside a claim of the paper"
sed -i 's/^run.group\tlogit$/run.group\torw/' wide/figures/data/target_image/runs/*/provenance.tsv
like "$(judge wide 2>&1)" '^warning: .*orw:0 fits 2' "the suite's checks say that they fit several settings"

if command -v gnuplot > /dev/null; then
    legend() { awk -F '\t' '$1 == "legend" { print $2 }' "$1.about" | paste -sd '|'; }
    echo 'orw orw 0 watched_p_even:0.5:0.9' | world single target_image
    "$steps" draw --out single --only target_image/figure-3 > /dev/null
    exists single/figures/target_image/figure-3.svg "a figure is drawn with the one panel that has runs"
    world scores target_image <<END
* reward=even_digit watched_p_even:0.5:0.9
logit orw 0 even_digit.score=logit weight.tau=0.05
cool orw 0 even_digit.score=difference weight.tau=0
END
    "$steps" draw --out scores --only target_image/figure-3 > /dev/null
    like "$(legend scores/figures/target_image/figure-3)" '^α = 0|no reward, α = 0|' "the reward's keys do not label a control"
    printf 'early orw 0 evaluate.every=1 reward_mean:0:2\norw orw 1 evaluate.every=9 reward_mean:0:1\n' | world often mine
    "$steps" draw --out often --only mine/reward_vs_update > /dev/null
    like "$(legend often/figures/mine/reward_vs_update)" '^α = 0|α = 1$' "nor does the evaluation interval, where α tells runs apart"
fi

for table in "$ORW_ROOT"/analysis/*/checks.tsv; do
    name=$(basename "${table%/*}")
    mkdir -p "empty/figures/data/$name"
done
run judge empty
is "$status $(grep -c 'not run' empty/claims.tsv)" "0 21" "the suite's own tables name only what its profiles have: $err"
# A table beside a configuration may name runs that are not made yet, so a misspelt group would only be missing.
for table in "$ORW_ROOT"/experiments/*/evidence.checks.tsv; do
    unknown=$(grep -v '^#' "$table" | cut -f 6,7 | tr -s '[:blank:]' '\n' | sed -n 's,[/:].*,,p' | sort -u |
        while read -r group; do grep -qxF "[run.$group]" "${table%.checks.tsv}.conf" || echo "$group"; done)
    is "$unknown" "" "${table#"$ORW_ROOT/"} names the groups of its configuration"
done
done_testing
