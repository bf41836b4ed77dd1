# Bad input to the driver: one line that names it, status 2, nothing half-written.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/experiments/driver.sh"

mnist=$ORW_ROOT/data/mnist

driver target_image run.seeds
fails "configuration file" "no configuration" "$program"
fails "nowhere.conf" "a configuration that is not there" "$program" nowhere.conf
fails "unknown option '--frob'" "an unknown option" "$program" "$config" --frob
fails "expected a value" "an option without its value" "$program" "$config" --out
fails "finetune.rouns.*finetune.rounds" "an unknown key, with the nearest one" "$program" "$config" --set finetune.rouns=3
fails "finetune.rounds.*many" "an ill-typed value" "$program" "$config" --set finetune.rounds=many
fails "run.alpha.*-1" "alpha = -1" "$program" "$config" --set run.orw.alpha=-1
fails "stage.*fintune" "an unknown stage" "$program" "$config" --stage fintune
fails "finetune.batch.*30.*parallel.shards" "a batch that the shards do not divide, before anything is done" "$program" "$config" \
    --set finetune.batch=30 --out early
fails "evaluate.count.*30.*parallel.shards" "the same for the evaluation" "$program" "$config" --set evaluate.count=30 --out early
[ ! -e early ]
report $? "which makes no directory"
mkdir -p empty/target_image
fails "resume" "--resume in a directory without any result" "$program" "$config" --out empty --resume
fails "shards.*5" "shards that do not divide the batch" "$program" "$config" --set parallel.shards=5
fails "resume" "--resume with nothing to go on with" "$program" "$config" --out fresh --resume
[ ! -e fresh ]
report $? "which makes no directory"

printf '[finetune]\nrounds = 3\nrounds = 4\n' > twice.conf
fails "twice.conf:3.*rounds" "a key given twice" "$program" twice.conf
printf '[finetune\nrounds = 3\n' > broken.conf
fails "broken.conf:1" "a broken section" "$program" broken.conf
printf '[solver]\nkind = rk45\n' > kind.conf
fails "kind.conf:2.*rk45" "a value that is no choice" "$program" kind.conf

# What a method needs and does not get: one line that says what to set, before any work.
fails "expected a multiple of 5.*dgpo.group" "a shard that holds no group of five" "$program" "$config" --set sweep.dgpo=0 --set dgpo.group=5 --out needs
fails "expected a multiple of 64.*dpo.group" "pairs from more samples than there are" "$program" "$config" --set sweep.dpo=0 --set dpo.group=64 --out needs
fails "adrpo: alpha: found 0" "adrpo without its alpha" "$program" "$config" --set sweep.adrpo=0 --out needs
fails "found 1, expected at least 2 samples for advantages" "a single sample to compare" "$program" "$config" --set sweep.sft=1 --set finetune.batch=1 \
    --set parallel.shards=1 --set advantage.of=batch --out needs
fails "found 'nft.beta=3' for runs of awm" "a key that would only name the run" "$program" "$config" --set run.own.method=awm,nft --set run.own.nft.beta=3 --out needs
fails "sampler.kind" "steps that nothing leaves to chance" "$program" "$config" --set sweep.flow_grpo=0 --out needs
[ ! -e needs/target_image/base ]
report $? "nothing was begun"

# A directory that is a file, and MNIST files of all kinds of wrongness.
: > occupied
fails "occupied" "an output directory that is a file" "$program" "$config" --out occupied
mkdir data
fails "data/train-images" "missing data" "$program" "$config" --set data.directory=data --out new
cp "$mnist"/* data/
gunzip -c data/train-images-idx3-ubyte.gz | head -c 100000 | gzip > short.gz
cp short.gz data/train-images-idx3-ubyte.gz
fails "train-images" "a truncated data file" "$program" "$config" --set data.directory=data --out new
head -c 5000 "$mnist/train-images-idx3-ubyte.gz" > data/train-images-idx3-ubyte.gz
fails "train-images" "a truncated compressed file" "$program" "$config" --set data.directory=data --out new
cp "$mnist/t10k-images-idx3-ubyte.gz" data/train-images-idx3-ubyte.gz
fails "train-" "another data set's file" "$program" "$config" --set data.directory=data --out new
[ ! -e new/target_image/base ]
report $? "nothing was begun with bad data"

# A second program in the same directory is refused while the first works.
config=$("$ORW_ROOT/tests/smoke" smoke tiny)
"$program" "$config" --out shared --set pretrain.updates=60 --set sweep.orw=0 --set sweep.offline= > first.log 2>&1 &
first=$!
tries=0
while [ ! -e shared/target_image/base/run.h5 ] && [ $tries -lt 1000 ]; do sleep 0.02; tries=$((tries + 1)); done
kill -STOP $first # it must not finish while the second starts
fails "another program" "two programs in one directory" "$program" "$config" --out shared
kill -CONT $first
wait $first
is $? 0 "the first is not disturbed"

done_testing
