# shellcheck shell=sh
# controls.t - --control: which runs it adds, that they ignore the reward, and what figures and report make of them.
. "$ORW_ROOT/tests/tap.sh"
export ORW="$BUILD/bin/orw"
cat > my.conf << END
reward = brightness
experiment.name = mine
experiment.claims = reward_mean rises
data.set = none
base.init = digits-latent
finetune.rounds = 2
finetune.batch = 16
evaluate.count = 16
run.seeds = 1
[run.a]
method = orw
alpha = 0, 0.5
weight.tau = 30, 60
[run.b]
method = raft
raft.keep = 0.5
finetune.rate = 0.001
[run.offline]
method = offline
[run.cool]
method = orw
weight.tau = 0.0
[run.extra]
by_request = true
method = orw
alpha = 2
END
mine() { "$ORW" run my.conf "$@"; }
names() { mine --control --runs "$@" | sed 's/^--run //' | xargs; }

is "$(names --run no-reward)" \
    "cool/alpha0-seed1 no-reward/orw-tau0-alpha0.5-seed1 no-reward/orw-tau0-rate0.001-alpha0-seed1 no-reward/offline-tau0-alpha0-seed1" \
    "a control keeps alpha and keys, is shared among values of tau, and is not made a second time"
is "$(mine --runs | wc -l) $(mine --control --runs | wc -l)" "7 10" "only --control adds them"
is "$(names --run extra)" "extra/alpha2-seed1 no-reward/orw-tau0-alpha2-seed1" "a group brings its own controls"
is "$(for name in $(names); do names --run "$name"; done | xargs)" "$(names)" "each line of --runs selects one run"
mine --control --print-config > printed.conf
is "$("$ORW" run printed.conf --runs)" "$(mine --control --runs)" "the printed configuration keeps the switch"
fails "run.controls.*'maybe'" "neither true nor false" mine --runs --set run.controls=maybe

digest() { "$ORW" info "$1/mine/runs/$2/policy.h5" | sed -n 's/.*parameters@xxh64 *//p'; }
control=orw-tau0-rate0.001-alpha0-seed1
mine --control --run b --out bright --quiet 2> log
mine --control --run $control --out small --set reward=jpeg_size --quiet 2> log
is "$(digest bright $control)" "$(digest small $control | grep . || echo none)" "the control ends with the same weights under any reward"
"$ORW_ROOT/analysis/steps.pl" export report --out bright
is "$(grep -c 'reward_mean rises' bright/claims.tsv)" 1 "claims about all settings leave it out"
like "$(cat bright/report.html)" 'gain without a reward' "the report finds it"

# The controls gain 0.3 of 1 at alpha = 0 and 0.1 of 0.5 at alpha = 1. The other two differ in more than the reward.
"$ORW_ROOT/tests/analysis/world.pl" world compression << END
orw orw 0 reward_mean:1:2
orw orw 1 reward_mean:1:1.5
fast orw 1 weight.tau=0 finetune.rate=1 reward_mean:1:9
no-reward orw 0 weight.tau=0 reward_mean:1:1.3
no-reward orw 1 weight.tau=0 reward_mean:1:1.1
offline offline 0 reward_mean:1:1.2
END
"$ORW_ROOT/analysis/steps.pl" report --out world 2> log
is "$(sed -n 's/.*data-column="difference">\([0-9.]*\).*/\1/p' world/report.html | awk '{ print $1 + 0 }' | xargs)" "0.7 0.4" "each gain is held against its own control"
is "$(grep -o '[0-9]* % at' world/report.html)" "30 % at" "a control that explains over a quarter is named, and no other"
if command -v gnuplot > /dev/null; then
    "$ORW_ROOT/analysis/steps.pl" draw --out world --only compression/figure-4-photographs > log
    is "$(sed 1d world/figures/data/compression/figure-4-photographs-1.no-reward.dat | cut -f 1,2 | xargs)" "0 0.3 1 0.1" "a figure gets the controls of its runs"
    like "$(cat world/figures/compression/figure-4-photographs.svg)" 'no reward' "and names them"
else
    skip "gnuplot is not installed"
fi
done_testing
