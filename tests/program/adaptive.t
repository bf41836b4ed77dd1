# shellcheck shell=sh
# adaptive.t - weight.target_ess and finetune.target_distance: what is logged, resuming, ranks, controls and refusals.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw launcher=''
tune() {
    # shellcheck disable=SC2086 # the launcher has options
    $launcher "$orw" run "$ORW_ROOT/tests/latent.conf" --set reward=brightness --set finetune.batch=20 --set finetune.minibatch=4 \
        --set finetune.updates_per_round=2 --set finetune.rounds=5 --set finetune.final_share=1 --set evaluate.count=4 --set solver.steps=1 "$@"
}
column() { # column FOLDER NAME [RUN]: of the metrics, to four digits
    "$orw" export "$1/adaptive/runs/${3:-orw}-alpha0.1-seed1/run.h5" metrics |
        awk -v name="$2" '/^#/ { for (i = 2; i <= NF; i++) if ($i == name) at = i - 1; next } { printf "%.4g\n", $at }' | xargs
}
policy() { "$orw" info "$1/adaptive/runs/orw-alpha0.1-seed1/policy.h5" | grep 'parameters@xxh64' || echo "none in $1"; }

run tune --out whole --control
is "$status $(column whole effective_sample_size)" "0 14 14 14 14 14" "every round has the effective sample size that was asked for"
like "$(column whole alpha)" '^0\.1 0\.07[0-9]* 0\.0[56]' "alpha falls while the policy is nearer than the target"
is "$(column whole tau orw-tau0), $(column whole effective_sample_size orw-tau0)" "0 0 0 0 0, 20 20 20 20 20" "the control has no reward"

run tune --out variate --control --set weight.control_variate=1 --set finetune.solver_steps=3
is "$(column variate tau orw-tau0), $(column variate effective_sample_size orw-tau0)" "0 0 0 0 0, 14 14 14 14 14" \
    "under the control variate, the control has unequal weights"
run test "$(column variate gradient_norm orw-tau0)" != "$(column variate gradient_norm)"
is "$status" 0 "on other samples than the best"
is "$(column variate evaluations | cut -d ' ' -f 1) $(column whole evaluations | cut -d ' ' -f 1)" "120 40" "training samples take their own steps"
run tune --out fixed --control --set weight.control_variate=1 --set weight.target_ess=0
is "$(column fixed effective_sample_size orw-tau0)" "5 5 5 5 5" "the control of a fixed tau has unequal weights too"
"$ORW_ROOT/analysis/steps.pl" export report --out fixed > log 2>&1
is "$(grep -c 'The gain against its control' fixed/report.html)" 1 "and the analysis pairs it with its run"
run tune --out projected --set finetune.projection=0.5
is "$status $(test "$(policy projected)" != "$(policy whole)" && echo other)" "0 other" "finetune.projection reaches the loss"
launcher="$ORW_MPIRUN -n 2"
run tune --out projected-by-two --set finetune.projection=0.5
launcher=''
is "$(policy projected-by-two)" "$(policy projected)" "with the same bits on two ranks"

run tune --out scaled --set 'reward=1024*brightness'
is "$(policy scaled)" "$(policy whole)" "the reward's scale changes no bit"
run test "$(column scaled tau)" != "$(column whole tau)"
is "$status" 0 "but the tau that is logged"

run tune --out held --set finetune.target_distance=1e-12 --set finetune.minibatch=0 --set finetune.rounds=17
like "$(column held alpha)" '^0\.1 0\.135 .* 10$' "beyond the target alpha rises, up to its bound"
run tune --out free --set finetune.target_distance=1e9 --set finetune.minibatch=0 --set finetune.rounds=17
like "$(column free alpha)" ' 0\.01 0\.01$' "it has a lower bound too"
run test "$(policy held)" != "$(policy free)"
is "$status" 0 "and the loss uses it"

run tune --out resumed --set finetune.rounds=3 --set checkpoint.keep=true
launcher="$ORW_MPIRUN -n 2"
run tune --out resumed --extend
launcher=''
is "$(grep -c 'goes on at round 3' tap.err) $(policy resumed)" "1 $(policy whole)" "a run resumes on two ranks with the same bits"

decaying() { tune --set finetune.decay_rounds=2 --set finetune.updates_per_round=2 --set finetune.warmup=0 --set finetune.rate=1e-3 --set finetune.final_share=0.2 "$@"; }
run decaying --out decayed
is "$(column decayed learning_rate)" "0.0008828 0.0003172 0.000128 6.531e-05 3.951e-05" "after finetune.decay_rounds of cosine decay, the learning rate falls as 1 / step^2"
run decaying --out longer --set finetune.rounds=2 --set checkpoint.keep=true
run decaying --out longer --extend
is "$(grep -c 'rises again' tap.err) $(policy longer)" "0 $(policy decayed)" "so an extended run is the long run"
run decaying --out longer
is "$status $(grep -c 'changed while' tap.err)" "0 0" "and is not reported as changed"
"$ORW_ROOT/analysis/steps.pl" export judge --out longer
is "$(perl -I"$ORW_ROOT/analysis/lib" -MRepro::Runs=read_experiment -e 'print scalar @{ read_experiment("longer", "adaptive")->{settings} }')" 1 "nor left out of the analysis"
same_gradients() { # same_gradients METHOD B1 B2 B3 OPTION...: by round, do neighbours agree? The model stands still, so only b changes the gradient.
    method=$1 values="$2 $3 $4"
    shift 4
    rm -rf still*
    for b in $values; do
        decaying --out "still$b" --set "run.main.method=$method" --set "weight.control_variate=$b" --set finetune.rate=1e-20 --set weight.target_ess=0 \
            --set finetune.target_distance=0 "$@" > log 2>&1
        column "still$b" gradient_norm "$method" | tr ' ' '\n' > "still$b.txt"
    done
    paste still*.txt | awk '{ print ($1 == $2) ($2 == $3) }' | xargs
}
is "$(same_gradients orw 1.09 1.10 2.00 --set weight.best_of=4)" "00 00 01 01 01" "after that decay, the control variate under a target is at most 1 + alpha"
is "$(same_gradients trajectory 0.9 1.0 2.0 --set weight.normalise=none --set finetune.minibatch=0)" "00 00 01 01 01" "or 1 for raw weights"
is "$(same_gradients orw 1.09 1.10 2.00)" "00 00 00 00 00" "the paper's loss without a target keeps it"
refreshed() { # refreshed FOLDER ROUNDS OPTION...: is v_old the policy at the end? A checkpoint then stores it once.
    out=$1 rounds=$2
    shift 2
    decaying --out "$out" --set "finetune.rounds=$rounds" --set checkpoint.keep=true "$@" > log 2>&1 &&
        "$orw" info "$out"/adaptive/runs/*-seed1/state.h5 | grep -c 'same.behaviour *average'
}
is "$(refreshed decay 2 --set weight.control_variate=1) $(refreshed resting 3 --set weight.control_variate=1)" "1 0" "since there v_old follows the policy only until the decay ends"
is "$(refreshed aiming 3 --set weight.control_variate=1 --set weight.best_of=4 --set weight.base_samples=20) $(refreshed paper 3)" "1 1" \
    "unlike under a target, or with the paper's loss"
is "$(refreshed other 3 --set weight.control_variate=1 --set run.main.method=nft)" 1 "or with a loss that ignores the control variate"
fails 'finetune.final_share: found 0' "a decay to 0 would waste the later rounds" decaying --out refused --set finetune.final_share=0

fails 'finetune.target_distance.*alpha' "alpha cannot start from 0" tune --out refused --set run.main.alpha=0
fails 'weight.target_ess.*tilt' "tilt needs a fixed tau" tune --out refused --set run.main.method=tilt
done_testing
