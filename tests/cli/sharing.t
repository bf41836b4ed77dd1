# shellcheck shell=sh
# sharing.t - what is made to be shared names no folder and no argument of a command, also where release 0.5.0 made the run.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
# The files outside of the experiment's folder, and its models and samples; tune.conf must repeat the run.
leaks() {
    find "$@" -type f ! -name tune.conf ! -name run.h5 ! -name state.h5 ! -name rewards.txt -exec grep -la -e acme -e made.up -e "$PWD" {} +
    find "$@" -path '*/figures/*' | grep -e acme -e made.up
}
small='--jobs 1 --set finetune.batch=8 --set finetune.minibatch=8 --set finetune.rounds=2 --set finetune.updates_per_round=1 --set evaluate.count=8'
# shellcheck disable=SC2086 # words
tune() { run "$orw" tune "$1acme/base" "command:$1acme/score --key ${3:-made-up}" --out "$2" $small; }

# acme/ has a reward, and a model that says where it was loaded from. old/ is what `tune "" old` of release 0.5.0 has left.
tar -xJf "$ORW_ROOT/tests/cli/sharing.tar.xz"
tune "$PWD/" new
is "$status $(leaks new)" "0 " "the results of orw tune" || tap_show stderr "$err"
like "$(cat new/report.html)" "base, tuned for score<" "the report names model and reward"
like "$("$orw" info new/tune/runs/base/run.h5)" "score --key made-up" "the log has the whole command"
tune "$PWD/" new
is "$status $(grep -c ^cost: tap.err)" "0 0" "the run stays finished"
tune "$PWD/" new other
is "$status $(grep -c ^cost: tap.err)" "0 1" "but not for other arguments"

"$orw" export-weights old/policy.h5 old.safetensors > /dev/null
"$orw" export-weights old/policy.h5 folder/ > /dev/null
"$orw" sample "$PWD/old/policy.h5" drawn.h5 --count 2 > /dev/null 2>&1
"$orw" export --provenance old/tune/runs/base/run.h5 > provenance.tsv
is "$(leaks old/policy.h5) $(leaks old.safetensors folder drawn.h5 provenance.tsv 2>&1)" "old/policy.h5 " "exports of an older policy"
rm -r old/pipeline/unet
tune "" old
is "$status $(grep -c ^cost: tap.err)" "0 0" "an older run stays finished"
is "$(leaks old | grep -v ^old/tune/)" "" "and gets new copies and a new report"
is "$("$orw" export old/samples.h5 samples)" "$("$orw" export old/tune/runs/orw-*/samples/final.h5 samples)" "with the same samples"

printf '%s\n' 'data.set = none' 'solver.steps = 2' 'finetune.rounds = 1' 'finetune.updates_per_round = 1' 'finetune.batch = 8' 'evaluate.count = 8' \
    '[run.main]' 'method = orw' 'alpha = 0' 'seed = 1' 'base.init = acme/base' 'reward = command:acme/score --key made-up, command:acme/score --key made-up-2' > my.conf
"$orw" run my.conf --out groups > /dev/null 2>&1
run "$orw" report groups
is "$status $(leaks groups)" "0 " "runs that are named after such values" || tap_show stderr "$err"
is "$(find groups/figures -name 'grid-*.png' | wc -l)" 4 "still have their samples in the report"
done_testing
