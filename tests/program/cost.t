# cost.t - --cost: a row for each job, from steps that are timed once and counted; nothing is written, and no program of the user's is run.
. "$ORW_ROOT/tests/tap.sh"

cat > latent.conf << 'END'
[data]
set = none
[base]
init = digits-latent
[finetune]
rounds = 10000
updates_per_round = 1
batch = 16
[evaluate]
every = 100000
count = 16
[parallel]
shards = 2
[run]
seeds = 1
[run.short]
method = orw
[run.long]
method = orw
finetune.rounds = 30000
[run.held]
method = orw
alpha = 1
[run.steps]
method = orw
solver.steps = 80
[run.muon]
method = orw
finetune.optimiser = muon
[run.large]
method = orw
finetune.batch = 100000
finetune.minibatch = 16
END
cell() { printf '%s\n' "$out" | awk -F '\t' -v job="$1" -v column="$2" 'index($1, job) == 1 { print $column }'; }
between() { # between LOW EXPRESSION HIGH NAME
    awk "BEGIN { exit !($1 < ($2) && ($2) < $3) }"
    report $? "$4" || tap_show found "$2"
}

run "$BUILD/bin/orw" run latent.conf --cost --out results
is "$status $(printf '%s\n' "$out" | cut -f 1 | paste -sd ' ')" \
    "0 # job short/alpha0-seed1 long/alpha0-seed1 held/alpha1-seed1 steps/alpha0-seed1 muon/alpha0-seed1 large/alpha0-seed1 models" "a row for each job" ||
    tap_show errors "$err"
between 2.99 "$(cell long 2) / $(cell short 2)" 3.01 "three times the rounds cost three times as much"
between 1.001 "$(cell held 2) / $(cell short 2)" 1.07 "alpha adds one evaluation of the network to 16 and more"
between 9.9 "$(cell steps 4) / $(cell short 4)" 10.1 "the longest piece goes by the solver's steps"
between 303 "$(cell large 8) - $(cell short 8)" 307 "100,000 latents and their images take 305 MiB of a node"

printf '#!/bin/sh\ntouch ran\n' > scorer
chmod +x scorer
run "$BUILD/bin/orw" run latent.conf --cost --out results --run short --set reward=command:./scorer
is "$status $(cell short 7) $(ls ran 2> /dev/null)" "0 160016 " "a reward's program is not run; its samples are counted"

# Models that would be trained: an autoencoder and a flow; a student.
smoke=$("$ORW_ROOT/tests/smoke" data fast)
run "$BUILD/bin/target_image" "$smoke" --cost --out results --set pretrain.updates=1000000000 --set autoencoder.latent=4
between 1000 "$(cell models 2)" 1e9 "pre-training is counted, not done" || tap_show errors "$err"
run "$BUILD/bin/target_image" "$smoke" --cost --out results --set pretrain.teacher=digits --set pretrain.passes=2
is "$status $(cell models 7)" "0 0" "so is distillation" || tap_show errors "$err"
run "$BUILD/bin/text_image" "$ORW_ROOT/experiments/text_image/smoke.conf" --cost --out results
is "$status $(printf '%s\n' "$out" | grep -c seed)" "0 $("$BUILD/bin/text_image" "$ORW_ROOT/experiments/text_image/smoke.conf" --runs | wc -l)" \
    "every run on scenes has its row" || tap_show errors "$err"
is "$(ls results 2> /dev/null)" "" "nothing is written"
fails "theory has no groups of runs" "the theorems' tests have no estimate" "$BUILD/bin/theory" "$ORW_ROOT/experiments/theory/smoke.conf" --cost

if [ -e "$ORW_ROOT/data/cifar10" ] || [ -e "$ORW_ROOT/data/models/siglip-base" ] || [ -e "$ORW_ROOT/data/models/dinov2-small" ]; then
    skip "downloads are in the source tree"
else
    fails "none of cifar10 .*dinov2-small siglip-base; expected each downloaded by data/fetch" "submit names all missing downloads" \
        env ORW_DATA="$PWD" bash "$ORW_ROOT/jobs/submit.sh" paper --only steering --dry-run --out results
fi
done_testing
