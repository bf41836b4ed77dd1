# shellcheck shell=sh
# tune_target.t - --best-of of orw tune: the keys that it stands for, and the summary's lines.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
keys() { # keys 'KEY...' ARGUMENT...: their values in tune.conf
    wanted=$1
    shift
    "$orw" tune "$@" --out planned --prepare > log 2>&1 || cat log
    for key in $wanted; do sed -n "s/^$key = //p" planned/tune.conf | grep . || echo none; done | xargs
}
target='weight.best_of weight.base_ess finetune.target_distance'

is "$(keys "$target finetune.patience" digits-latent brightness)" "16 0.05 0 5" "a latent flow has a target"
is "$(keys "$target finetune.patience" digits-latent brightness --best-of 50 --calls 9000)" "50 0.05 0 0" "--best-of moves it, and --calls are spent"
is "$(keys "$target" digits-latent brightness --best-of 0)" "0 0.05 0" "0 lifts it, and no distance takes its place"
is "$(keys "$target" digits-latent brightness --set run.main.method=raft)" "none none 0.32" "another method goes without"
is "$(keys "$target" digits-latent brightness --best-of 8 --alpha 0.3)" "8 0 0" "an --alpha beside it holds in every round"
is "$(keys "$target" digits brightness)" "16 none 0" "a flow in pixels has one too"
"$orw" export --images shapes/ sprites:1:40 2> log
is "$(keys "$target" shapes brightness)" "16 0.05 0" "and so has a folder"
is "$(keys "$target finetune.rate" shapes brightness --alpha 0.3)" "none none 0 1.25e-4" "but not with --alpha"
is "$(keys 'weight.tau weight.target_ess' digits brightness --set weight.tau=2)" "2 0" "a tau that is given is not chosen again"
is "$(keys weight.base_samples digits-latent brightness --set finetune.batch=64)" 1024 "smaller batches give F as many rounds"
sizes='finetune.minibatch parallel.shards'
is "$(keys "$sizes" digits brightness) $(keys "$sizes" digits brightness --set finetune.batch=6)" "32 4 6 2" "minibatch and shards fit a smaller batch"
is "$(keys "$sizes" digits brightness --set evaluate.count=25)" "32 1" "and an odd number of evaluated samples"
alpha_of() { keys alpha "$ORW_ROOT/tests/diffusion/noise" brightness "$@"; }
is "$(alpha_of) $(alpha_of --best-of 4) $(alpha_of --best-of 40) $(alpha_of --best-of 0)" "0.15 0.15 0.06 0" "a diffusion model's alpha falls as N rises"
is "$(alpha_of --best-of 40 --alpha 0.3) $(alpha_of --best-of 0 --set weight.tau=2)" "0.3 0.15" "but not under the user's own alpha or weights"
is "$(alpha_of --best-of 0 --set finetune.target_distance=0.3)" 0.15 "nor where a distance adapts it"
is "$(keys alpha digits-latent brightness --best-of 40) $(keys alpha digits-latent brightness --best-of 120)" "0.05 0.02" "a smaller alpha falls later"
fails 'best-of.*base model' "the best of one is no target" "$orw" tune digits-latent brightness --best-of 1 --out refused
fails 'tau.*best-of' "a tau would be ignored beside a target" "$orw" tune digits-latent brightness --best-of 8 --set weight.tau=2 --out refused
fails 'best-of.*table' "a table has a search" "$orw" tune "$ORW_ROOT/examples/beams.csv" brightness --best-of 8 --out refused
is "$(keys alpha "$ORW_ROOT/examples/beams.csv" "$ORW_ROOT/examples/beams.py" --best-of 0)" 0.3 "which has no target to lift"

mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
PATH=$PWD/broken:$PATH
short() {
    run "$orw" tune digits-latent brightness --jobs 1 --set finetune.batch=128 --set finetune.decay_rounds=12 \
        --set finetune.updates_per_round=16 --set evaluate.count=256 "$@"
}
short --out tuned --best-of 3 --set behaviour.ema=0.98
is "$status $(sed -n 's/^reward calls *//p' tap.out)" "0 at most 2440" "a run at rest leaves the rest of the default budget" || tap_show stdout "$out"
wins=$(sed -n 's/^win rate.* \([0-9]*\)% .*/\1/p' tap.out)
reached=$(sed -n 's/^selection.* best of \([0-9.]*\) base samples; --best-of was 3$/\1/p' tap.out)
is "$(awk -v w="$wins" -v n="$reached" 'BEGIN { print ((100 * n / (n + 1) - w) ^ 2 < 2), (n > 2 && n < 4.5) }')" "1 1" \
    "the summary names the N of its win rate, $reached, which is near the target"
like "$out" 'without tuning, leaves 1[01][0-9]% of the base' "bold digits that are selected vary more than the base model's"
distances=$(sed -En 's/.*distance to real digits.* ([0-9.]+) (before|selected), ([0-9.]+) (after|tuned)$/\1 \3/p' tap.out | xargs)
is "$(echo "$distances" | awk '{ print NF, ($3 > $1 + 0.01), ($4 > $2 + 0.01) }')" "4 1 1" "the judge sees them too, and fewer samples are farther: $distances"

short --out thin --minimise --best-of 30 --set behaviour.ema=0.9
is "$(grep -c '^diversity.* [0-4][0-9]% ' tap.out) $(grep -c collapse tap.out)" "1 0" "thin digits vary little, and so do selected ones" || tap_show stdout "$out"
short --out alike --minimise --best-of 0 --alpha 0 --set behaviour.ema=0.5 --set weight.control_variate=0 --set finetune.rounds=16
like "$out" 'Less than half of .* variance.*mode collapse.*set a target' "a run that collapses is told so, also without a target"
like "$out" 'too few base samples are as good' "and that it is beyond selection"

if has_python h5py; then
    run "$orw" tune photos brightness --out classes --jobs 1 --set finetune.rounds=1 --set finetune.batch=20 --set evaluate.count=40 \
        --set finetune.updates_per_round=4 --set finetune.rate=3e-3 --set finetune.warmup=0 --set solver.steps=2
    shares=$(python3 - classes/tune/runs/base/samples/final.h5 classes/samples.h5 << 'END'
import sys, h5py, numpy as np
def variances(path):
    with h5py.File(path) as file:
        images, classes = file["images"][:], file["class"][:]
    return np.array([np.mean([images[classes == one].var(axis=0) for one in classes]), images.var(axis=0).mean()])
print(*(f"{share:.0%}" for share in variances(sys.argv[2]) / variances(sys.argv[1])))
END
)
    like "$out" "have ${shares% *} of the base model's pixel variance within a class" "diversity is measured within classes, where all samples have ${shares#* }"
else
    skip "no h5py"
fi
done_testing
