# shellcheck shell=sh
# pending.t - an experiment that moves from one machine to the next gives the verdicts of one that stayed.
. "$ORW_ROOT/tests/tap.sh"
export ORW="$BUILD/bin/orw" NP=2
"$ORW_ROOT/tests/smoke" few > /dev/null
cat > long.conf <<END
[experiment]
name = long
[data]
set = idx:$PWD/few/digits,$PWD/few/labels
[base]
init = $ORW_ROOT/data/models/digits-latent.h5
[finetune]
rounds = 3
[evaluate]
count = 40
[run]
seeds = 1, 2, 3
[run.orw]
method = orw
END
printf 'claim,quantity,value,runs,test,bound\nMoves,distance,end,orw:0,above,0\n' > long.checks.csv
go_on() { run "$ORW_ROOT/scripts/dev/run-pending.sh" long.conf "$@"; }
runs_in() { (cd "$1/long/runs" && echo *); }

go_on first pending --run orw/alpha0-seed2
is "$status $(runs_in pending)" "0 base orw-alpha0-seed2" "a finished run is kept with its base model"
GRID=2 go_on second pending
is "$status $(runs_in second)" "0 base orw-alpha0-seed1 orw-alpha0-seed3" "another machine makes only the missing runs"
is "$(grep -vc '^#' pending/long/runs/orw-alpha0-seed3/rewards.tsv)" 3 "a kept run has the reward of each round"
is "$(cat pending/long/runs/orw-alpha0-seed3/metrics.tsv)" "$("$ORW" export second/long/runs/orw-alpha0-seed3/run.h5 metrics)" "and its other metrics"
digits_in() { perl -0777 -ne 'print join "x", map { int $_ / 28 } unpack "x16 N N"' "pending/long/runs/orw-alpha0-$1/samples/sheet.png"; }
is "$(digits_in seed2) $(digits_in seed3)" "6x6 2x2" "and as many samples as GRID asks for"

"$ORW" run long.conf --out first > /dev/null 2>&1
for folder in first pending; do "$ORW_ROOT/analysis/steps.pl" export judge --out $folder --profile long; done
is "$(awk -F '\t' '$2 == "distance" { print $8 }' pending/claims.tsv)" 3 "the configuration's checks count all seeds"
is "$(cat pending/claims.tsv)" "$(cat first/claims.tsv)" "and give what one machine gives"

mkdir pending/long/runs/orw-alpha0-seed101
go_on second pending
is "$(grep -c 'is no run of' tap.err) $(grep -c 'seed101 is no run of' tap.err)" "1 1" "a kept run that the configuration lacks is named"
run flock pending/long "$ORW_ROOT/scripts/dev/run-pending.sh" long.conf second pending
is "$status $(grep -c 'another call' tap.err)" "2 1" "only one call adds runs"
go_on third pending --set finetune.rounds=4
is "$status $(grep -c 'other settings' tap.err)" "2 1" "runs of other settings are not mixed in"
go_on pending ./pending/
like "$status $err" '^2 .*two folders' "run files stay out of the kept folder"
mkdir -p blocked/long/runs
touch blocked/long/runs/orw-alpha0-seed1
NP=1 go_on blocked none
is "$((status > 0)) $(runs_in none)" "1 base" "a run that fails is not kept, and no further one starts"

"$ORW_ROOT/scripts/dev/run-pending.sh" long.conf "$PWD/endless" stopped --set finetune.rounds=1000000 > endless.log 2>&1 &
started() { find endless -path '*-seed*/run.h5' 2> /dev/null | wc -l; }
while [ "$(started)" -lt 2 ] && kill -0 $! 2> /dev/null && ! grep -qs 'error:' endless.log; do sleep 0.2; done
is "$(started)" 2 "two long runs work side by side"
kill $!
wait $!
is "$? $(runs_in stopped) $(pgrep -fc "$PWD/endless")" "75 base 0" "SIGTERM stops the runs too"
is "$(cut -f 6 stopped/times.tsv | xargs)" "outcome stopped stopped" "and their time so far counts towards the experiment's"
done_testing
