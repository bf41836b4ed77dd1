#!/bin/sh
# relabel.t - finetune.minibatch, finetune.relabel and Muon together: one policy learns two prompts, with the same bits on two ranks and after a stop.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
needs python3
orw=$BUILD/bin/orw
encoder=$ORW_ROOT/tests/texts/fixtures/clip
of() { echo "$1/finetune/runs/orw-alpha0-seed1/$2"; }
digest() { "$orw" info "$(of "$1" policy.h5)" | grep parameters@xxh64; }
brightness() { # brightness MODEL PROMPT
    rm -rf pictures
    "$orw" sample "$1" pictures/ --count 32 --steps 4 --prompt "$2" > /dev/null 2>&1 &&
        "$orw" score --reward brightness --dataset folder:pictures 2> /dev/null | awk '!/^#/ { sum += $2; n++ } END { print sum / n }'
}
last() { "$orw" export "$(of "$1" run.h5)" metrics | awk -v name="$2" 'NR == 1 { for (i = 2; i <= NF; i++) if ($i == name) c = i - 1 } END { print $c }'; }
holds() { case $1 in *nan* | *inf*) return 1 ;; esac; awk "BEGIN { exit !($1) }"; }

printf 'a white dog\na black cat\na black horse\n' > three.txt
"$BUILD/bin/finetune" "$ORW_ROOT/tests/tiny-sprites.conf" --stage base --out plain > plain.log 2>&1
"$orw" condition plain/finetune/base/model.h5 three.txt three.h5 --encoder "$encoder" --pace 30 > /dev/null
sed 's|^    return sum|    return (1 if "white" in caption else -1) * sum|' "$ORW_ROOT/examples/reward.py" > wish.py
sed 's|^    return sum|    return (float("nan") if "horse" in caption and pixels[0] > 0 else 1) * sum|' "$ORW_ROOT/examples/reward.py" > gaps.py
chmod +x wish.py gaps.py
cat > small.conf <<'END'
reward = command:./wish.py
data.set = none
base.init = ./three.h5
solver.steps = 4
# The base model's samples differ little in brightness.
weight.target_ess = 0.15
weight.normalise = prompt
behaviour.ema = 0
evaluate.count = 8
evaluate.every = 1000
parallel.shards = 2
checkpoint.rounds = 1
[finetune]
rounds = 8
updates_per_round = 12
# No multiple of the prompts: their turn differs from round to round.
batch = 32
minibatch = 12
relabel = true
optimiser = muon
rate = 5e-3
[run.orw]
method = orw
alpha = 0
seed = 1
END
tune="$BUILD/bin/finetune small.conf"

run $tune --out one
is "$status" 0 "it runs: $(tail -n 1 tap.err)"
white=$(brightness "$(of one policy.h5)" 'a white dog') black=$(brightness "$(of one policy.h5)" 'a black cat')
holds "$white > $black + 0.25"
report $? "one policy follows both prompts: brightness $white and $black"
run $tune --set finetune.relabel=false --set finetune.rounds=9 --out own
white=$(brightness "$(of own policy.h5)" 'a white dog') black=$(brightness "$(of own policy.h5)" 'a black cat')
holds "$white > $black + 0.25"
report $? "and so it does by a minibatch alone: $white and $black"
run $tune --set finetune.optimiser=adamw --out adamw
[ "$status" = 0 ] && [ "$(digest adamw)" != "$(digest one)" ]
report $? "AdamW ends elsewhere"

if command -v mpirun > /dev/null; then
    # shellcheck disable=SC2086
    $ORW_MPIRUN -n 2 $tune --out two > two.log 2>&1
    is "$(digest two)" "$(digest one || echo none)" "two ranks give the bits of one"
    # shellcheck disable=SC2086
    $ORW_MPIRUN -n 3 $tune --set reward.piece=16 --out three > three.log 2>&1
    is "$(digest three)" "$(digest one || echo none)" "so do three, of which one has no shard"
else
    skip "mpirun is not installed"
fi
run $tune --set finetune.rounds=3 --set checkpoint.keep=true --out stopped
run $tune --set checkpoint.keep=true --extend --out stopped
is "$(digest stopped)" "$(digest one || echo none)" "so does a run that goes on from a checkpoint"

clip="$tune --set reward=clip --set clip.model=$encoder --set finetune.rounds=2 --set finetune.batch=8 --set finetune.rate=0 --set weight.tau=0"
clip="$clip --set weight.target_ess=0 --set finetune.minibatch=6"
run $clip --out clip-all
is "$status $(grep -c '^warning: finetune.relabel' tap.err)" "0 0" "a reward that reads the prompt gets no warning"
run $clip --set finetune.relabel=false --out clip-own
holds "($(last clip-all reward_mean) - $(last clip-own reward_mean))^2 + ($(last clip-all reward_sd) - $(last clip-own reward_sd))^2 < 1e-12"
report $? "the reward that is logged is that of each sample's own prompt"
holds "($(last clip-all loss_flow) / $(last clip-own loss_flow) - 1)^2 < 0.05"
report $? "and the loss a mean over the pairs"

cached() { # cached FOLDER RELABEL: prints the cache's hits of scores, and the digest
    run $clip --set finetune.rounds=1 --set finetune.rate=5e-3 --set weight.tau=10 --set "samples.cache=$PWD/cache" --set "finetune.relabel=$2" --out "$1"
    echo "$(cat tap.out tap.err | grep -c 'takes its scores from samples.cache') $(digest "$1" || echo "none in $1")"
}
scored=$(cached scored true)
is "$(cached reused true)" "1 ${scored#0 }" "samples.cache keeps the scores under all prompts"
like "$(cached single false) $(grep -c '^warning: samples.cache' tap.err)" "^0 .*xxh64.* 0$" "apart from those under a sample's own prompt"

run $clip --set reward.text=frog --out blind
like "$err" "^warning: finetune.relabel" "a reward that ignores the prompt is warned of"

gaps="$tune --set reward=command:./gaps.py --set finetune.rounds=1 --set evaluate.count=2"
run $gaps --set finetune.on_nan=skip --out gaps-all
run $gaps --set finetune.on_nan=skip --set finetune.relabel=false --out gaps-own
holds "$(last gaps-all left_out_rewards) > $(last gaps-own left_out_rewards) && $(last gaps-all loss_flow) > 0"
report $? "a sample without a score under any prompt is left out: $(last gaps-all left_out_rewards), under its own $(last gaps-own left_out_rewards)"

refused() { # refused WORDS SETTING
    run $tune --set "$2" --out refused
    is "$status $(grep -c "error: .*$1" tap.err)" "2 1" "refused: $2"
}
refused "expected finetune.minibatch above 0" finetune.minibatch=0
refused "expected weight.control_variate = 0" weight.control_variate=1
run $tune --set run.orw.method=tilt --set tilt.beta=0.05 --set weight.target_ess=0 --out refused
like "$status $(tail -n 1 tap.err)" "^2 .*expected false with tilt" "refused: a method that weighs by the density of its own prompt"
is "$(find refused -name '*.h5' 2> /dev/null)" "" "before anything is computed"

done_testing
