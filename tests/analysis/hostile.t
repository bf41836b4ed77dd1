# shellcheck shell=sh
# hostile.t - results from elsewhere: no name is executed or becomes markup, and runs that do not belong together are named and left out.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/analysis/results.sh"
! command -v gnuplot > /dev/null || svg_only
orw=$BUILD/bin/orw
export ORW="$orw"
runs=out/mine/runs
echo 'a orw 0 reward_mean:0:1 distance:0:1' | results out mine
good=$runs/a-alpha0-seed1

# ---- names of folders
line=$(printf 'a\nb')
# shellcheck disable=SC2016 # these are names
for name in "$line" 'a b' 'a$(touch executed)' 'a`touch executed`' 'a"|touch executed' '<touch executed' "a'b" 'ör' -n; do cp -R $good "$runs/$name"; done
cp -R $good $runs/a-alpha0-seed1.replaced-1
cp -R $good $runs/backup
mv $runs/a-alpha0-seed3 $runs/raft-alpha7-seed7
run "$orw" report out
is "$status $(find . -name 'executed*')" "0 " "folders with commands for names: none is executed $err"
is "$(grep -c 'skipped run .*expected a folder named by' tap.out) $(grep -c '<li>mine: run .*expected a folder' out/report.html)" "9 9" \
    "each gets one line, on the terminal and in the report"
is "$(tail -n 1 out/figures/data/mine/runs.tsv | xargs)" "raft-alpha7-seed7 a 0 3 yes" "a run is what its provenance says, whatever its folder is called"
like "$(cat out/figures/mine/reward_vs_update.about 2> /dev/null || echo '3 seeds')" '3 seeds' "a copy of a run is no further seed"

# ---- left_out LINE...: why seed 1 of three is left out, if its provenance ends with these lines
left_out() {
    rm -rf mixed
    printf '%s\n' 'a orw 0 finetune.rate=1 reward_mean:0:1' | "$ORW_ROOT/tests/analysis/world.pl" mixed mine
    for file in mixed/figures/data/mine/runs/*/provenance.tsv; do printf 'run.decides\tfinetune.rate finetune.rounds\n' >> "$file"; done
    mkdir mixed/figures/data/mine/runs/base && : > mixed/figures/data/mine/runs/base/provenance.tsv
    printf '%b\n' "$@" >> mixed/figures/data/mine/runs/a-alpha0-seed1/provenance.tsv
    "$ORW_ROOT/analysis/steps.pl" draw --out mixed --only mine/none | sed 's/.*seed1: //'
}
is "$(left_out 'commit\tother')" "" "another commit leaves no run out"
like "$(left_out 'configuration\tfinetune.rate = 2')" "other settings than the others: finetune.rate$" "another value of a deciding key does"
is "$(left_out 'configuration\tfinetune.rate = 1\\nsamples.every = 5')" "" "that of another key does not"
like "$(left_out 'changes\tat round 9: finetune.rate = 3, now 1')" "^finetune.rate was changed" "a change under way does"
is "$(left_out 'changes\tat round 5: finetune.rounds = 5, now 9')" "" "but for more rounds"
like "$(left_out 'run.from\tbase = 2')" "other data, models or rewards" "so does another base model"
is "$(left_out 'run.from\tevaluate.rewards = y')" "" "but not a reward that is only watched"
# shellcheck disable=SC2016 # a value
for bad in 'run.setting\t' 'run.setting\ta"b' 'run.setting\ta$(touch x)' 'run.method\t../x' 'run.alpha\tnan' 'run.seed\t1x'; do
    like "$(left_out "$bad")" "^expected run.setting, run.method" "a run with $bad is left out"
done

# ---- markup and gnuplot's quotes, wherever text comes from
evil="&lt;<script>alert(1)</script>\"><img src=x onerror=1>'.system('touch executed').'\`touch executed\`"
printf 'a orw 0 reward_mean:0:1\nb orw 0 reward_mean:0:2\n' | results evil mine
for file in evil/mine/runs/*/provenance.tsv; do
    printf 'data.train\t%s\ncommit\t%s \377\nrun.reward.text\t%s%s\nprompts.count\t1e99\nprompt.0\t%s\nprompt.1\ta\\tb\n' "$evil" "$evil" "$evil" \
        "$(echo "$file" | cut -c 16)" "$evil" >> "$file"
done
printf '# %s\n\n%s\n' "$evil" "$evil" > evil/mine/page.md
printf 'driver\tfinetune\nclaims\t%s rises\n' "$evil" > evil/mine/experiment.tsv
printf 'claim\tquantity\tvalue\truns\ttest\tbound\n"%s\tx"\treward_mean\tend\ta:0\tabove\t0\n' "$(echo "$evil" | sed 's/"/""/g')" > evil/mine/experiment.checks.tsv
printf 'name\tkind\tquantity\ttitle\tcaption\nx\tcurves\treward_mean\t%s\t%s\n' "$evil" "$evil" > evil/mine/experiment.figures.tsv
printf '# when\tstage\tprofile\tranks\tseconds\toutcome\nx\trun/%s\tquick\t1\t1\tdone\nx\trun/b\tquick\t2\t%s\tdone\n' "$evil" "$evil" > evil/times.tsv
run "$orw" report evil
is "$status $(find . -name 'executed*') $(grep -c 'not drawn' tap.out)" "0  0" "the report is written, and nothing is executed" || tap_show output "$out$err"
is "$(grep -c '<script\|<img src=x' evil/report.html)" 0 "no text is markup in the page"
like "$(cat evil/report.html)" '<h2>&#38;lt;&#60;script&#62;' "it is shown as it is"
is "$(iconv -f UTF-8 -t UTF-8 evil/report.html 2>&1 > valid) $(LC_ALL=C tr -d '\t\n -~\200-\377' < evil/report.html)" " " \
    "the page is UTF-8 without control characters"
is "$(awk -F '\t' '{ print NF }' evil/claims.tsv | sort -u) $(grep -c script evil/claims.tsv | sed 's/^[1-9].*/some/')" "25 some" "a text with a tab stays in its cell"
done_testing
