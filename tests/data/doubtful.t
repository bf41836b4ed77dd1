#!/bin/sh
# doubtful.t - data that get a warning or advice: rows of statistics, several headers, skipped samples, sizes beyond the limits.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
rows() { awk -v form="$1" 'BEGIN { for (i = 1; i <= 20; i++) printf form "\n", i * i, 100 + i % 2 * 10 }'; }
read_table() { run "$orw" export --rows - table:t.csv "$@"; }

for last in sum:2870,2100 mean:143.5,105 deviation:127.9,5.13; do
    { echo a,b; rows %s,%s; echo "${last#*:}"; echo 400,110; } > t.csv
    read_table
    like "$err" "^warning: .*row 21 .*${last%:*}" "a ${last%:*} without a label gets a warning"
done
{ echo id,a,b; rows x,%s,%s; echo Mean:,143.5,105; } > t.csv
fails "line 22: found 'Mean:'" "with a label it is refused" "$orw" export --rows - table:t.csv --set data.drop=id
{ echo id,a,b; rows x,%s,%s; echo MAX,400,110; } > t.csv
read_table --set data.drop=id
like "$status $err" "^0 warning: .*line 22" "a maximum may be a design"
{ echo id,a,b; rows std,%s,%s; rows max,%s,%s; } > t.csv
read_table --set data.drop=id
is "$status $(grep -c warning tap.err)" "0 0" "labels that many rows have are no statistics"
{ printf '# %s\n' a,b furlong,stone; rows %s,%s; } > t.csv
read_table
like "$status $err" "^0 warning: .*data.header" "two comments that may be the header get a warning"
{ echo '# designs of the second study'; rows '%s %s'; } > t.csv
read_table
is "$(head -n 2 tap.out | xargs)" "x0 x1 1 110" "a remark is no header"

truncate -s 3G huge.csv
fails "at most 2 GiB" "a text beyond the limit" "$orw" export --rows - table:huge.csv
if prlimit --as=1500000000 "$orw" --version > /dev/null 2>&1; then
    limited() { OPENBLAS_NUM_THREADS=1 prlimit --as=1500000000 "$orw" "$@"; }
    fails "at most 2 GiB" "is refused before it is read" limited export --rows - table:huge.csv
else
    skip "the address space cannot be limited"
fi
rm huge.csv

printf '%s\n' 'reward = brightness' 'experiment.name = t' 'model.mlp_width = 8' 'pretrain.updates = 1' 'solver.steps = 1' 'parallel.shards = 1' \
    'finetune.rounds = 1' 'finetune.updates_per_round = 1' 'finetune.batch = 16' 'evaluate.count = 16' '[run.main]' 'method = raft' 'seed = 1' > my.conf
"$orw" export --images photos.npy sprites:1:10 --set data.size=178 2> /dev/null
learn() { "$orw" run my.conf --out photos --set data.set=npy:photos.npy "$@"; }
fails "data.size = 56" "photographs that the latent does not divide get a size that it does" learn --set autoencoder.latent=7,7,4
run learn --set autoencoder.latent=2 --set autoencoder.widths=2 --set autoencoder.updates=1 --set autoencoder.batch=1 --stage autoencoder
like "$err" "^warning: .*178x178.*data.size" "large ones get a warning"
if command -v limited > /dev/null; then
    fails "GiB.*data.size" "or a refusal, where the model has no room" limited run my.conf --out large --set data.set=npy:photos.npy \
        --set autoencoder.latent=2 --set autoencoder.widths=4096
fi

if has_python numpy; then
    { echo k,a,b; rows even,%s,%s; rows odd,%s,%s; } > t.csv
    echo 'def reward(x, captions): return [row[0] if name == "odd" else None for row, name in zip(x, captions)]' > half.py
    "$orw" run my.conf --out out --set data.set=table:t.csv --set data.class=k --set reward=python:half.py --set finetune.on_nan=skip 2> log
    samples=out/t/runs/raft-alpha0-seed1/samples/final.h5
    run "$orw" export --rows - $samples
    is "$(awk 'NR > 1 { good += $3 == "odd" && $1 == $4 } END { print NR - 1, good }' tap.out)" "8 8" "skipped designs are not exported"
    like "$err" "^warning: .*8 of 16" "a warning counts them"
    ORW=$orw "$ORW_ROOT/analysis/steps.pl" export --out out
    is "$(cat out/figures/data/t/runs/raft-alpha0-seed1/samples.tsv)" "$out" "which stays out of the figures' tables"
else
    skip "no Python with NumPy"
fi
done_testing
