# shellcheck shell=sh
# own_tables.t - checks and figures in tables beside a user's configuration.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
svg_only
export ORW="$BUILD/bin/orw"
cat > my.conf << END
inherit = $ORW_ROOT/experiments/finetune/smoke.conf
experiment.name = mine
pretrain.updates = 2
pretrain.warmup = 0
END
start() { "$ORW" run my.conf --out out --stage base --quiet; }
steps() { "$ORW_ROOT/analysis/steps.pl" "$@" --out out; }
checks=out/mine/experiment.checks.tsv figures=out/mine/experiment.figures.tsv

printf 'claim;quantity;value;runs;test;bound\r\nGains;reward_mean;gain;a:0;above;0,5\r\nLater;size;end;b:0;below;1\r\n' | iconv -t UTF-16 > my.checks.csv
printf 'name\tkind\tquantity\nreward_vs_update\ttable\treward_mean\n' > my.figures.tsv
run start
is "$status" 0 "a run takes the tables: $err"
printf 'a orw 0 reward_mean:0:1\na orw 1 reward_mean:0:0.25\n' | "$ORW_ROOT/tests/analysis/world.pl" out mine
run steps draw report
is "$status $(tail -n +2 out/verdicts.tsv | cut -f 1,5 | xargs)" "0 Gains holds" "the report judges by them"
like "$err" '^warning: .*line 3: .*b:0' "runs that are not there yet get a warning"
like "$(cat out/report.html)" '>0.250 ± 0.002<' "it shows the user's figure"
is "$(find out -name 'reward_vs_update*.svg')" "" "in place of the standard one of that name"
mkdir -p tables/figures
cp -R out/figures/data tables/figures
cp -R out exported && mkdir exported/mine/runs
"$ORW_ROOT/analysis/steps.pl" export --out exported
cp exported/figures/data/mine/checks.tsv exported/figures/data/mine/figures.tsv tables/figures/data/mine
"$ORW_ROOT/analysis/steps.pl" judge --out tables 2> /dev/null
is "$(cat tables/verdicts.tsv)" "$(cat out/verdicts.tsv)" "the exported tables bring their checks with them"
"$ORW_ROOT/analysis/steps.pl" draw --out tables --only mine/reward_vs_update > /dev/null 2>&1
like "$(cat tables/figures/mine/reward_vs_update.about)" '^table' "and their figures"
is "$(bash -c '. "$ORW_ROOT/scripts/published.sh" && measured_tables tables/figures/data/mine' | grep -cE '^(checks|figures).tsv$')" 2 "which are published"

figure() { printf 'name,kind,quantity,runs,value\n%s\n' "$1" > $figures && steps draw --only mine/x; }
figure 'x,frontier,update reward_mean'
is "$(tail -q -n +2 out/figures/data/mine/x*.dat | cut -f 1,2 | xargs)" "0 0 1 100 0.25 100 0 0" "a frontier has the path of α = 0, the end of α = 1, and the base model"
exists out/figures/mine/x.svg "and is drawn"
figure 'x,curves,update reward_mean,a:1'
is "$(tail -n +2 out/figures/data/mine/x.1.dat | cut -f 1,2 | xargs)" "0 0 0.249 100 0.25 100 0.251 100" "a second quantity is a curve's horizontal axis"
fails "line 2: quantity" "a third" figure 'x,curves,update reward_mean update'
like "$(figure x,curves,reward_maen)" "not drawn: x: .*'reward_maen'" "a misspelt quantity is named"
like "$(figure x,curves,reward_mean,b)" "not drawn: x: .* b$" "so are missing runs"
like "$(figure x,alpha,reward_mean,a:0)" "not drawn: x: .*alpha" "and a kind that needs more of them"
fails "line 2: name" "a name that is a path" figure ../x,curves,reward_mean
fails "line 2: kind" "a script" figure x,pretraining.gp,runs.tsv
fails "line 2: quantity" "half a pair" figure x,pairs,reward_mean
fails "line 2: runs" "an α that is no number" figure x,curves,reward_mean,a:b
fails "line 2: value" "a value that needs two settings" figure x,alpha,reward_mean,a,ratio
sed -i '1s/$/;rol/' $checks
fails "'rol'.*role" "a misspelt optional column" steps judge

touch my.checks.tsv
fails "my.checks.csv.*my.checks.tsv" "two tables of one kind" start
rm my.checks.?sv
start
is "$(echo out/mine/experiment.*.tsv) $(cmp my.figures.tsv $figures)" "$figures " "the next run renews the copies, and removes that of a deleted table"
done_testing
