# metrics.t - metrics of the register, asked for by name in an experiment that measures some of the same by itself.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
program=$BUILD/bin/target_image
config=$("$ORW_ROOT/tests/smoke" smoke tiny)
tiny='--set pretrain.batch=8 --set finetune.rounds=1
    --set finetune.batch=8 --set evaluate.count=16 --set sweep.orw=0 --set sweep.offline= --set solver.steps=2 --set sweep.seeds=1
    --set quality.images=200 --set parallel.shards=4'
orw() {
    # shellcheck disable=SC2086
    "$program" "$config" $tiny "$@"
}
evaluation() { "$BUILD/bin/orw" export "$1/target_image/runs/${2:-orw-alpha0-seed1}/run.h5" evaluation; }
column() { # column FOLDER NAME [RUN]
    evaluation "$1" "${3:-}" | awk -v name="$2" 'NR == 1 { for (i = 2; i <= NF; i++) if ($i == name) c = i - 1; next } { printf "%s%s", (NR > 2 ? " " : ""), c ? $c : "none" }'
}

fails "evaluate.metrics: found 'blnk', expected some of .*census, " "a metric that there is not" orw --out none --set evaluate.metrics=blnk
fails "evaluate.metrics: found 'blnk', expected some of .*census, " "a second one" orw --out none --set evaluate.metrics=blank,blnk
is "$(printf '%s\n' "$err" | grep -o census | wc -l)" 1 "those that there are, each once"
fails "evaluate.metrics: found blank twice" "one twice" orw --out none --set evaluate.metrics=blank,census,blank
fails "blank.below: found 0.5.*not measured.*evaluate.metrics" "a key that nothing uses" \
    orw --out none --set evaluate.metrics=census --set blank.below=0.5
fails "evaluate.metrics: census needs .*classifier" "one that the experiment cannot measure, before anything is trained" \
    "$BUILD/bin/finetune" "$(tiny_sprites finetune)" --out nobody --set evaluate.metrics=census
[ ! -e none ] && [ ! -e nobody/finetune/base ]
report $? "nothing was made"

orw --out plain > plain.log 2>&1
is $? 0 "without any"
orw --out all --set evaluate.metrics=difference,real_distance,blank,census --set real_distance.images=200 --set blank.below=2 > all.log 2>&1
is $? 0 "with all of them" || cat all.log
is "$(evaluation all | head -n 1)" "$(evaluation plain | head -n 1 | tr -d '\n')$(printf '\t%s' blank census_entropy census_classes census_confidence difference real_distance)" \
    "their columns stand behind the experiment's own"
is "$(column all census_entropy):$(column all census_confidence)" "$(column all judge_entropy):$(column all judge_confidence)" "census: the digits' own"
is "$(column all real_distance)" "$(column all frechet)" "real_distance: the distance to as many test digits"
is "$(column all blank)" "1 1" "blank: everything is, below the range of a pixel"
is "$(column all difference | awk '{ print ($1 > 0.1 && $1 < 2) }')" 1 "difference: that of two images"
"$BUILD/bin/orw" export --images final.npy all/target_image/runs/orw-alpha0-seed1/samples/final.h5 > /dev/null
stored=$(tail -c "$((16 * 784))" final.npy | od -An -v -tu1 -w784 | awk '{ for (k = 1; k <= NF; k++) { x = $k / 127.5 - 1; s[k] += x; q[k] += x * x } }
    END { for (k in s) v += (q[k] - s[k] * s[k] / NR) / (NR - 1); print v / 784 }')
is "$(column all pairwise_variance | awk -v stored="$stored" '{ print (NR == 1 && ($2 - stored) ^ 2 < 1e-6) }')" 1 \
    "pairwise_variance: that of the images as they are stored ($stored)"
is "$(column all reward_mean)" "$(column plain reward_mean)" "what is measured changes no run"
if command -v mpirun > /dev/null; then
    # shellcheck disable=SC2086
    $ORW_MPIRUN -n 3 "$program" "$config" $tiny --out three --set evaluate.metrics=difference,real_distance,blank,census \
        --set real_distance.images=200 --set blank.below=2 > three.log 2>&1
    is "$(evaluation three)" "$(evaluation all)" "three ranks measure the same"
else
    skip "mpirun is not installed"
fi
# The Python package prdc finds 892 of these samples inside, with k = 3 and the judge's features of every fifth test digit.
models=$ORW_ROOT/data/models
latent() { # models that are named by their path accept other data
    "$@" "$ORW_ROOT/experiments/target_image/quick.conf" --stage rewards --quiet --set evaluate.metrics=precision --set parallel.shards=2 \
        --set quality.images=100 --set data.set=idx:smoke/digits,smoke/labels --set "base.init=$models/digits-latent.h5" \
        --set "classifier_a.init=$models/digits-latent-classifier_a.h5" --set "classifier_b.init=$models/mnist-classifier_b.h5" 2> latent.log
}
latent "$program" --out latent --set evaluate.count=1024 --set data.test=mnist:test
inside=$(column latent precision base | awk '{ print $1 * 1024 }')
is "$(awk "BEGIN { print (($inside - 892) ^ 2 < 10) }")" 1 "precision: as another implementation has it ($inside)"
if command -v mpirun > /dev/null; then
    latent "$program" --out latent-one --set evaluate.count=256
    # shellcheck disable=SC2086
    latent $ORW_MPIRUN -n 2 "$program" --out latent-two --set evaluate.count=256
    is "$(column latent-two precision base)" "$(column latent-one precision base | grep '^0\.[0-9]' || echo "a share")" "and the same on two ranks"
else
    skip "mpirun is not installed"
fi
like "$("$BUILD/bin/orw" info)" "real_distance  *Frechet" "orw info lists them"
run "$program" "$config" --identities --set evaluate.metrics=blank --set blank.below=0.5
like "$out" "^evaluate.evaluate.metrics = blank" "results know what they were measured with"
like "$out" "^evaluate.blank.below = 0.5" "and how"

# ---- what the paper's experiments measure is there for any configuration
measured() { # measured DRIVER OPTION...: "COLUMN VALUE" of the base model's evaluation
    driver=$1
    shift
    "$BUILD/bin/$driver" sprites.conf --stage rewards --out any --quiet "$@" 2> any.log
    "$BUILD/bin/orw" export "any/$driver/runs/base/run.h5" evaluation |
        awk 'NR == 1 { split($0, name); next } { for (i = 1; i <= NF; i++) print name[i + 1], $i }' | sort
}
printf '%s\n' reward=brightness 'reward.text=an image of a dog' data.set=sprites sprites.count=200 sprites.size=16 model.channels=8 model.groups=4 \
    model.multipliers=1 model.blocks=1 model.attention_resolutions= pretrain.updates=1 pretrain.batch=8 classifier_b.updates=2 solver.steps=1 evaluate.count=8 > sprites.conf
measured finetune --set experiment.judge=classifier_b --set evaluate.metrics=file_sizes,named > own
is "$(grep -c '^\(sliced_w2\|bytes_mean\|judge_right\) ' own)" 3 "with a judge, finetune has their columns, each once: $(tail -n 1 any.log)"
is "$(grep -v '^sliced_w2_images ' own)" "$({ measured compression; measured steering; } | sort -u)" "and the values of compression and steering"
fails "has [0-9]* classes, expected ten" "digits need ten classes" "$BUILD/bin/compression" sprites.conf --quiet --set evaluate.metrics=digits --set sprites.nouns=3 --out any --stage base

done_testing
