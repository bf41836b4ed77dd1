# shellcheck shell=sh
# best_of.t - weight.best_of in a run: scales, ranks, resuming, an early end, controls and refusals.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw launcher=''
tune() {
    # shellcheck disable=SC2086 # the launcher has options
    $launcher "$orw" run "$ORW_ROOT/tests/latent.conf" --set reward=brightness --set finetune.batch=20 --set finetune.minibatch=4 \
        --set finetune.updates_per_round=2 --set finetune.rounds=5 --set finetune.final_share=1 --set evaluate.count=4 --set solver.steps=1 \
        --set finetune.target_distance=0 --set weight.target_ess=0 --set weight.best_of=16 --set weight.base_samples=50 "$@"
}
column() { # column FOLDER TABLE NAME [RUN]: to four digits
    "$orw" export "$1/adaptive/runs/${4:-orw}-alpha0.1-seed1/run.h5" "$2" |
        awk -v name="$3" '/^#/ { for (i = 2; i <= NF; i++) if ($i == name) at = i - 1; next } { printf "%.4g\n", $at }' | xargs
}
policy() { "$orw" info "$1/adaptive/runs/orw-alpha0.1-seed1/policy.h5" | grep 'parameters@xxh64' || echo "none in $1"; }

run tune --out whole --control
is "$status $(column whole metrics effective_sample_size)" "0 10 10 10 10 10" "far from the target, the weights are tempered to half the batch"
is "$(column whole metrics reward_mean | cut -d ' ' -f 1-3)" "$(column whole metrics reward_mean orw-tau0 | cut -d ' ' -f 1-3)" \
    "the first rounds draw from the base model"
is "$(column whole base_rewards round | wc -w) $(column whole metrics samples_scored | cut -d ' ' -f 5)" "60 100" "which gives F without a further call"
is "$(column whole metrics effective_sample_size orw-tau0)" "20 20 20 20 20" "the control has no reward"

base_count() { tune --out "$@" --set weight.best_of=70 > log 2>&1 && column "$1" base_rewards round | wc -w; }
is "$(base_count large) $(base_count short --set finetune.decay_rounds=8 --set weight.base_samples=20)" "80 40" \
    "F gets N samples, unless they take more than a quarter of the decay"

run tune --out scaled --set 'reward=1e-9*brightness'
is "$(policy scaled)" "$(policy whole)" "the reward's scale changes no bit"

run tune --out resumed --set finetune.rounds=2 --set checkpoint.keep=true
launcher="$ORW_MPIRUN -n 2"
run tune --out resumed --extend
launcher=''
is "$(grep -c 'goes on at round 2' tap.err) $(policy resumed)" "1 $(policy whole)" "a run resumes amid its base samples, on two ranks, with the same bits"

near() { tune --set weight.best_of=2 --set finetune.rounds=40 --set finetune.rate=1e-3 "$@"; }
run near --out rests --set finetune.patience=4
is "$status $(grep -c 'come to rest' tap.err)" "0 1" "a run at its target ends early"
run near --out rests --set finetune.patience=4 --extend
is "$status $(grep -c 'goes on' tap.err)" "0 0" "and stays finished"
run near --out rests --extend
run near --out long
is "$(policy rests)" "$(policy long)" "without patience it continues, and is the long run"
run near --out far --set finetune.patience=4 --set weight.best_of=16 --set finetune.rate=1e-20
is "$(column far metrics round | wc -w)" 40 "a run that is short of its target goes on"

on_base() { tune --set weight.best_of=4 --set weight.base_samples=40 --set weight.control_variate=1 "$@"; }
run on_base --out base --set weight.base_ess=0.05
is "$(column base metrics alpha)" "0 0 0 0 0.1" "the base model's samples that reach the target need no alpha"
is "$(column base metrics reward_mean | cut -d ' ' -f 3)" "$(column whole metrics reward_mean | cut -d ' ' -f 3)" "and the run stays with them, but for its last quarter"
run on_base --out patient --set weight.base_ess=0.05 --set finetune.patience=1 --set finetune.rounds=12
is "$(column patient metrics round | wc -w)" 12 "which never improve, and so do not count as rest"
replaying() { on_base --set weight.base_ess=0.05 --set weight.base_samples=50 "$@"; }
run replaying --out replayed
run replaying --out halted --set finetune.rounds=2 --set checkpoint.keep=true
launcher="$ORW_MPIRUN -n 3"
run replaying --out halted --extend
launcher=''
is "$(grep -c 'goes on at round 2' tap.err) $(policy halted)" "1 $(policy replayed)" "a checkpoint holds the samples of earlier rounds, for any number of ranks"
replay() { "$orw" info "$1/adaptive/runs/orw-alpha0.1-seed1/state.h5" | awk '$1 == "pieces/replay" { print $3 }'; }
run replaying --out kept --set finetune.rounds=3 --set checkpoint.keep=true
kept=$(replay kept)
run replaying --out kept --extend --set checkpoint.keep=true
is "$kept $(replay kept)" "[$((3 * 20 * (2 + 16))),1] [0,1]" "which are all kept, until the policy draws its own"
run on_base --out beyond --set weight.base_ess=0.9
is "$(column beyond metrics alpha)" "0 0 0.1 0.1 0.1" "where they fall short, it learns from its own"

fails 'weight.best_of.*raft' "a method with weights of its own has no target" tune --out refused --set run.main.method=raft
done_testing
