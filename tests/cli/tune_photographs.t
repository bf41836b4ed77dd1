# shellcheck shell=sh
# tune_photographs.t - orw tune adapts a diffusion model to a folder of photographs, and leaves simple pictures to the latent flow.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
# A tree of its own, in which nothing has been fetched.
mkdir -p tree/build tree/data/models broken
cp -r "$BUILD/bin" tree/build
ln -s "$ORW_ROOT/examples" "$ORW_ROOT/analysis" tree
ln -s "$ORW_ROOT/data/models/mnist.h5" "$ORW_ROOT/data/models/ddpm-cifar10.files" tree/data/models
ln -s /bin/false broken/perl # the report fails, which saves its time
fetched=${ORW_DATA:-$ORW_ROOT/data}/models
unset ORW_DATA
PATH=$PWD/broken:$PATH
tune() { tree/build/bin/orw tune "$@" --jobs 1; }
pictures() { "$BUILD/bin/orw" export --images "$@" 2> log; }
value() { sed -n "s/^$2 = //p" "$1/tune.conf" | grep . || echo none; }
base() { # base FOLDER OUT OPTION...: what its base model starts from
    source=$1 into=$2
    shift 2
    tune "$source" brightness --prepare --out "$into" "$@" > log 2>&1 || cat log
    echo "$(value "$into" pretrain.start)/$(value "$into" autoencoder.latent)"
}
pictures photos/ drawn:train
pictures shapes/ sprites:1:300

fails 'photographs.*fetch ddpm-cifar10' "without the model, photographs are refused" tune photos brightness --out refused
run test -e refused
is "$status" 1 "before anything is written"
fails 'pretrain.start: ./typo' "so is a model to start from that is not there" tune photos brightness --out refused --set pretrain.start=./typo
is "$(base photos grey --set data.colour=grey) $(grep -c '^warning.*blurs' log)" "none/16 1" "grey ones, which that model cannot draw, get a warning"
is "$(base shapes simple)" none/16 "sprites need no such model"
is "$(base photos blurred --set autoencoder.latent=16 --set pretrain.batch=32)" none/16 "nor do photographs with a key of the autoencoder"

model=tree/data/models/ddpm-cifar10
cp -r "$ORW_ROOT/tests/diffusion/noise" $model
sed -i 's/"sample_size": 8/"sample_size": 32/' $model/unet/config.json
is "$(base photos blurred --set pretrain.batch=32) $(grep -c '^warning.*blurs' log)" "none/16 1" "a folder that was begun so goes on, with a warning"
is "$(base photos adapted)" ddpm-cifar10/none "a new one adapts the model"
tune ddpm-cifar10 brightness --prepare --out plain > log 2>&1
tuning() { grep -E '^(finetune|weight|solver|behaviour)\.' "$1/tune.conf"; }
is "$(tuning adapted)" "$(tuning plain)" "and tunes it like any diffusion model"
mkdir replaced && cp -r shapes replaced/photos
is "$(base replaced/photos adapted)" ddpm-cifar10/none "it stays on that path, whatever its pictures become"

cp -r "$ORW_ROOT/tests/diffusion/noise" tiny
small='--set pretrain.start=./tiny --set data.size=8 --set pretrain.updates=3 --set finetune.rounds=2 --set finetune.updates_per_round=1
    --set solver.steps=2 --set evaluate.count=48'
# shellcheck disable=SC2086 # words without blanks
run tune shapes brightness --out o $small
is "$status $(tail -n 1 tap.out | grep -c o/pipeline)" "0 1" "any diffusion model can be adapted to any folder, and exported" || tap_show stderr "$err"
like "$(cat o/pipeline/README.md)" 'Base model: .tiny., adapted' "the card names that model"
cp -r "$ORW_ROOT/tests/encoder/towers/dinov2" tree/data/models/dinov2-small # a tiny one tells noise from sprites too
# shellcheck disable=SC2086
run tune shapes brightness --out o $small
like "$out" 'above 0.15, the base model draws your pictures poorly' "the summary says that noise is not like the pictures"
"$BUILD/bin/orw" sample ./tiny own.npy --count 96 --steps 2 --jobs 1 2> log
pictures own/ npy:own.npy
# shellcheck disable=SC2086
run tune own brightness --out good $small
is "$(grep -c '^quality.*your pictures' tap.out) $(grep -c poorly tap.out)" "1 0" "but not of a model that drew them" || tap_show stdout "$out"
if [ -d "$fetched/siglip-base" ]; then
    ln -s "$fetched/siglip-base" tree/data/models
    tune photos --text "a photo of a bird" --prepare --out text --best-of 0 > log 2>&1
    is "$(value text pretrain.start) $(value text clip.score)" "ddpm-cifar10 contrast" "a text gets its own defaults"
    is "$(value text alpha)" 0 "and --best-of 0 lifts their alpha"
else
    skip "siglip-base has not been fetched"
fi
done_testing
