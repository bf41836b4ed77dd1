# shellcheck shell=sh
# tune_begun.t - a folder of orw tune keeps the defaults that it was begun with, whichever version began it.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
# A tree of its own, whose defaults can change.
mkdir -p tree/build broken
cp -r "$BUILD/bin" tree/build
cp -r "$ORW_ROOT/examples" tree
for name in analysis data python scripts; do ln -s "$ORW_ROOT/$name" tree; done
cp -r "$ORW_ROOT/tests/diffusion/noise" model
ln -s /bin/false broken/perl # the report fails, which saves its time
PATH=$PWD/broken:$PATH
defaults() { # defaults LINE...: those of diffusion models
    printf '%s\n' 'inherit = tune-latent.conf' 'reward.piece = 4' 'solver.steps = 1' 'evaluate.count = 4' 'parallel.shards = 1' 'finetune.rounds = 2' \
        'finetune.minibatch = 4' 'finetune.updates_per_round = 1' 'finetune.target_distance = 0' "$@" > tree/examples/tune-diffusion.conf
}
tune() { tree/build/bin/orw tune "${source:-./model}" "${reward:-brightness}" --jobs 1 "$@"; }
keys() { # keys 'KEY...' FOLDER OPTION...: their values in tune.conf
    wanted=$1
    shift
    tune --prepare --out "$@" > log 2>&1 || cat log >&2
    for key in $wanted; do sed -n "s/^$key = //p" "$1/tune.conf" | grep . || echo none; done | xargs
}
as_of_0_5() { sed -i '2,$s/^#.*//; 1a# The defaults are those of version 0.5.' "$1/tune.conf"; }
sums() { find "$1/tune" -name '*.h5' -exec cksum {} + | sort; }

defaults 'finetune.batch = 8' 'finetune.gain = 3'
run tune --out new
run tune --out new --prepare
unlike "$status $err" '^[^0]\|keeps' "nothing is said while the defaults stay"
cp -r new old
as_of_0_5 old
defaults 'finetune.batch = 12' 'finetune.warmup = 2' 'weight.best_of = 4' 'weight.base_samples = 8' 'weight.base_ess = 0.1' 'weight.target_ess = 0'
changed='finetune.batch finetune.gain finetune.warmup'
for out_folder in new old; do
    before=$(sums $out_folder)
    run tune --out $out_folder
    is "$status $(sums $out_folder)" "0 $before" "$out_folder: a finished run stays, though defaults were changed, added and removed" || tap_show stderr "$err"
    like "$out$err" 'begun with.*finetune.batch = 8' "$out_folder: and its own values are named"
    cp -r $out_folder longer-$out_folder
    run tune --out longer-$out_folder --calls 70 --control
    like "$status $out$err" 'goes on at round 2' "$out_folder: a larger budget continues it"
    like "$err" '^cost: .*spent already' "$out_folder: and its cost is that of the whole run"
    is "$(keys "$changed finetune.solver_steps" $out_folder --set finetune.batch=16 --set finetune.warmup=5 --set solver.kind=euler)" "16 3 5 0" "$out_folder: options override"
    is "$(keys "$changed finetune.solver_steps finetune.rounds" $out_folder)" "8 3 none none 2" "$out_folder: and give way to the folder's defaults again"
done

run tune --out longer-new --prepare --best-of 0
like "$err" 'had alpha = 0.1, .* give 0, which is another run' "a --best-of that changes alpha says that it leaves the folder's run"

mkdir moved && cp -r model moved && cp -r model other
is "$(source=moved/model/ keys "$changed" new)" "8 3 none" "a model may move"
is "$(reward=jpeg_size keys "$changed" new --keep-scores)" "8 3 none" "and a reward whose scores are kept may have another name"
is "$(keys "$changed" new)" "12 none 2" "another reward gets today's defaults"
is "$(source=./other keys "$changed" old)" "12 none 2" "and so does another model"
mkdir latent && cp "$ORW_ROOT/data/models/digits-latent.h5" latent/m.h5 && cp "$ORW_ROOT/data/models/digits.h5" m.h5
is "$(source=latent/m.h5 keys solver.kind kinds) $(source=m.h5 keys solver.kind kinds)" "midpoint abm" "or another kind of model of the same name"

source=latent/m.h5
keys '' flow --set weight.normalise=mean > values
as_of_0_5 flow
held='weight.best_of finetune.target_distance alpha'
is "$(keys "$held" flow), $(keys "$held" flow --alpha 0.3), $(keys "$held" flow --best-of 0), $(keys "$held" flow)" \
    "none 0.32 0.1, none 0 0.3, 0 0 0, none 0.32 0.1" "an earlier version's latent flow keeps its distance, except under --alpha and --best-of"
source=''

keys '' given --seed 5 --calls 100 --set finetune.gain=7 > values
as_of_0_5 given
is "$(keys 'seed finetune.call_limit finetune.gain' given) $(grep -c 'finetune.gain = 7' log)" "1 none 7 1" \
    "of an earlier version's options, one that could be a default stays, and is named"
echo 'def reward(x): return x[:, 0]' > function.py
echo a,b,c,reward > t.csv && seq 40 | awk '{ print $1 * 7 % 23 "," $1 * 5 % 17 "," $1 * 3 % 13 "," $1 }' >> t.csv
source=t.csv reward=function.py
keys '' table --drop a --fix b=3..9 --set finetune.screen=5 > values
as_of_0_5 table
sed -i 's/function.py/pickled_reward.py/' table/tune.conf
is "$(keys 'data.drop data.fix finetune.screen' table)" "reward none 5" "a table's columns follow today's options, and orw.tune's function is known by its former name"
sed -i '2,$s/^#.*//; /^data.drop/d' table/tune.conf
is "$(keys data.drop table) $(keys data.drop table)" "none none" "a search of 0.4.0 keeps its column reward"
echo 'no key' >> table/tune.conf
fails 'tune.conf' "a damaged tune.conf is refused, since its run would start again" tune --out table
source='' reward=''

target='weight.best_of weight.base_samples weight.base_ess weight.target_ess'
is "$(keys "$target" aimed --best-of 6)" "6 8 0.1 0" "--best-of moves a target of the defaults, and nothing else"
is "$(keys "$target" aimed --best-of 0)" "0 8 0.1 0.5" "0 lifts it, and tau still adapts"
is "$(keys "$target" aimed --alpha 0.5)" "4 8 0 0" "--alpha leaves it, and holds in every round"
is "$(keys "$target" aimed --set weight.tau=2)" "0 8 0.1 0" "a tau takes its place"

defaults 'finetune.batch = 8' 'finetune.solver_steps = 6'
steps() { keys finetune.solver_steps few --set "$1"; }
is "$(steps finetune.warmup=1) $(steps solver.kind=euler) $(steps run.main.method=control)" "6 0 0" \
    "fewer steps for the training samples suit only the defaults' solver and method"
done_testing
