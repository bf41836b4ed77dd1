#!/bin/sh
# precision.t - scores stay doubles until they become weights, so their offset and scale change nothing.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
orw=$BUILD/bin/orw
cat > score.py << 'END'
def plain(x):
    return x.astype(float).reshape(len(x), -1).mean(axis=1)
def offset(x):
    return 1e9 + plain(x)
def tiny(x):
    return 1e-50 * plain(x)
def huge(x):
    return 1e50 * plain(x)
END

# ---- pictures

weights() { # weights NAME REWARD: the first round's, to three digits
    "$orw" run "$ORW_ROOT/tests/latent.conf" --out "$1" --set "reward=$2" --set finetune.batch=20 --set finetune.minibatch=4 \
        --set finetune.updates_per_round=1 --set finetune.rounds=1 --set evaluate.count=4 --set solver.steps=1 --set samples.every=1 > log 2>&1
    "$orw" export "$1"/adaptive/runs/orw-*/samples/round-000000.h5 samples | awk 'NR > 1 { printf "%.2f\n", $3 }' | xargs
}
expected=$(weights plain python:score.py:plain)
like "$expected" '0\.[1-9].* 1\.[1-9]' "the weights differ"
is "$(weights offset python:score.py:offset)" "$expected" "an offset of 1e9 changes no weight"
is "$(weights tiny python:score.py:tiny)" "$expected" "nor does a scale of 1e-50"
is "$(weights sum '0.5*python:score.py:huge + 1e50*brightness')" "$expected" "nor a sum of the scale 1e50"
distinct() { sed 1d | cut -f 2 | sort -u | wc -l; }
is "$("$orw" export offset/adaptive/runs/orw-*/samples/round-000000.h5 samples | distinct)" 20 "a samples file keeps all digits"

# ---- tables

awk 'BEGIN { print "x,y,e"; for (i = 1; i <= 20; i++) { x = i * 37 % 61 / 64; y = i * 23 % 67 / 64; printf "%s,%s,%.8f\n", x, y, 1e9 + (x + y) / 2 } }' > t.csv
tune() {
    run "$orw" tune t.csv score.py:offset --out table --scores e --minimise --jobs 1 --set pretrain.updates=2 --set model.mlp_width=8 \
        --set finetune.updates_per_round=1 --set finetune.screen=2 "$@"
}
wrong_rows() { # in best.csv: out of order, or with another design's score
    awk -F , 'NR > 1 { wrong += $3 < last || ($3 - 1e9 - ($1 + $2) / 2) ^ 2 > 1e-10; last = $3 } END { print NR - 1, wrong }' table/best.csv
}
tune --calls 8
is "$status $(wrong_rows)" "0 28 0" "best.csv has the table's scores and the reward's, whole and in order"
like "$out" 'mean reward  *1000000000\.[0-9]* before, 1000000000\.[0-9]* after' "the summary shows the digits that differ"
tune --calls 12
is "$status $(wrong_rows)" "0 32 0" "so it is after the checkpoint and the stored scores were read"
is "$("$orw" score --reward python:score.py:offset --dataset table:t.csv --set data.drop=e --count 5 | distinct)" 5 "orw score prints them"
run "$orw" reward python:score.py:tiny --dataset table:t.csv --set data.drop=e
is "$status" 0 "orw reward takes tiny scores for what they are"
done_testing
