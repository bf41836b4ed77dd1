# cache.t - samples.cache: runs of one seed draw and score the base model's samples once, and have the bits of runs without it.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
program=$BUILD/bin/finetune
config=$(tiny_sprites finetune)
small="--set quality.images=2 --set pretrain.updates=8 --set pretrain.batch=8 --set solver.steps=2
    --set finetune.batch=16 --set finetune.rounds=2 --set evaluate.count=8 --set parallel.shards=2 --set run.offline.method=offline"
launch=
go() { # go FOLDER OPTION...: orw at two values of alpha, and offline
    folder=$1
    shift
    # shellcheck disable=SC2086
    $launch "$program" "$config" $small --out "$folder" "$@" > log 2>&1
    status=$?
    hits=$(grep -c 'takes its samples from samples.cache' log)
    score_hits=$(grep -c 'takes its scores from samples.cache' log)
}
results() { # results FOLDER: the weights, and the metrics with their count of evaluations
    for run in "$1"/finetune/runs/*-seed*; do
        "$BUILD/bin/orw" export-weights "$run/policy.h5" weights.safetensors > /dev/null 2>&1 && cksum < weights.safetensors
        "$BUILD/bin/orw" export "$run/run.h5" metrics | grep -v '^#'
        rm -f weights.safetensors
    done
}
entries() { find "$1" -type f | wc -l; }

go plain
wanted=$(results plain)
is "$status $hits $(echo "$wanted" | grep -c .)" "0 0 9" "without a cache: three runs of two rounds"
go cached --set samples.cache=cache
is "$status $hits $score_hits $(entries cached/finetune/cache)" "0 2 2 4" "three runs draw and score their first round once; only offline keeps its second"
is "$(results cached)" "$wanted" "to the same bits"
go cached
like "$status $(grep -c 'replaced' log)" "^0 0$" "the key is no part of a run's identity"

cache=samples.cache=$PWD/cached/finetune/cache
launch="$ORW_MPIRUN -n 2"
go ranks --set "$cache"
launch=
is "$status $hits $score_hits" "0 4 4" "another folder of results finds them by an absolute path, on two ranks"
is "$(results ranks)" "$wanted" "to the same bits"

go later --set "$cache" --set reward=jpeg_size --set weight.tau=9 --set finetune.rate=1e-3
is "$status $hits" "0 4" "reward, tau and learning rate do not decide the samples"
is "$score_hits" 2 "but another reward scores them again"
go sharper --set "$cache" --set weight.tau=9 --set finetune.rate=1e-3
is "$status $score_hits" "0 4" "while tau and learning rate do not decide the scores"
if has_python numpy; then
    go python --set "$cache" --set "reward=python:$ORW_ROOT/examples/symmetry.py" --set "python.interpreter=$(command -v python3)"
    is "$status $hits" "0 4" "nor does Python's interpreter"
    is "$score_hits" 0 "a user's reward is always called"
else
    skip "python3 has no NumPy"
fi
go judged --set "$cache" --set evaluate.metrics=dino --set "dino.model=$ORW_ROOT/tests/encoder/towers/dinov2" --set dino.images=0
is "$status $hits" "0 4" "nor does the judge"
"$ORW_ROOT/tests/smoke" few > /dev/null # fewer digits; models that are named by their path accept other data
models=$ORW_ROOT/data/models
for score in probability logit; do
    "$BUILD/bin/orw" run "$ORW_ROOT/experiments/target_image/quick.conf" --out "$score" --run orw/alpha0-seed1 --set run.seeds=1 --set finetune.rounds=1 \
        --set evaluate.count=64 --set evaluate.metrics= --set quality.images=100 --set data.set=idx:few/digits,few/labels \
        --set "base.init=$models/digits-latent.h5" --set "classifier_a.init=$models/digits-latent-classifier_a.h5" --set "classifier_b.init=$models/mnist-classifier_b.h5" \
        --set "samples.cache=$PWD/digits" --set "even_digit.score=$score" -v > log 2>&1
done
is "$(grep -c 'takes its samples from samples.cache' log)" 1 "nor a reward's own key"
is "$(grep -c 'takes its scores from samples.cache' log)" 0 "which does decide the scores"
for setting in run.seeds=2 solver.steps=3 finetune.batch=8 finetune.clamp=false parallel.piece=1 pretrain.updates=9; do
    go "$setting" --set "$cache" --set "$setting" --set finetune.rounds=1 --set run.orw.alpha=0
    is "$status $hits" "0 1" "$setting does: of two runs only the second finds them"
done

text_run() { # text_run FOLDER TEXT OPTION...: a sum of two rewards
    folder=$1 text=$2
    shift 2
    go "$folder" --set "reward=clip + 0.1*brightness" --set "clip.model=$ORW_ROOT/tests/texts/fixtures/clip" --set "reward.text=$text" \
        --set finetune.rounds=1 --set run.orw.alpha=0 "$@"
}
text_run uncached "a dog"
text_run cat "a cat" --set "$cache"
launch="$ORW_MPIRUN -n 2"
text_run dog "a dog" --set "$cache"
launch=
is "$status $hits $score_hits" "0 2 1" "another text shares the samples, but not the scores"
is "$(results dog)" "$(results uncached)" "the parts of a sum that two ranks have cached give the bits of one rank without a cache"

# What a run leaves that is killed while it writes an entry.
cp -R cached/finetune/cache killed
for entry in killed/*; do
    mkdir "$entry/AbCdEf"
    head -c 3000 "$entry/checkpoint.h5" > "$entry/AbCdEf/checkpoint.h5"
    rm "$entry/checkpoint.h5"
done
go after-kill --set "samples.cache=$PWD/killed"
is "$status $hits $score_hits $(grep -c '^warning: samples.cache' log)" "0 2 2 0" "half-written entries are not read, and do not block new ones"

for file in cached/finetune/cache/*/checkpoint.h5; do truncate -s 3000 "$file"; done
go damaged --set "$cache"
is "$status $hits $(grep -c '^warning: samples.cache: round . is drawn again' log)" "0 2 2" "a damaged round is drawn again and replaced"
is "$score_hits $(grep -c '^warning: samples.cache: round . is scored again' log)" "2 2" "as are its scores"
is "$(results damaged)" "$wanted" "to the same bits"
: > file
go blocked --set "samples.cache=$PWD/file"
like "$status $(grep -m 1 '^warning: samples.cache' log)" "^0 .*round 1 is not kept: .*file" "a cache that cannot be written stops no run"

done_testing
