#!/bin/sh
# typed.t - a run on a table with typed columns: the reward's pandas table is the exported file, and a model keeps its types.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python pandas h5py xxhash || skip_all "no Python with pandas, h5py and xxhash: scripts/dev/python.sh makes one"
orw=$BUILD/bin/orw
awk 'BEGIN {
    print "id,metal,coated,teeth,ash,width,age"
    split("steel =zinc oak", metals)
    for (i = 0; i < 90; i++) print "p" i "," metals[i % 3 + 1] "," (i % 4 ? "TRUE" : "FALSE") "," 10 + i % 17 "," (i % 2 ? 0 : i + 5) "%," sqrt(i + 1) "," i % 20
}' > parts.csv
grep -v -e zinc -e '^p[1-9][0-9]' parts.csv > test.csv
cat > score.py << 'END'
import zlib
def reward(table):
    return [zlib.crc32(repr(row).encode()) % 1000 for row in table.to_dict("records")]
def never(x):
    return x[:, 0] * float("nan")
def seldom(x):
    return [1 if row[4] > 4 else None for row in x]
END
cat > my.conf << 'END'
reward = python:score.py
reward.piece = 32
data.set = table:parts.csv
data.test = table:test.csv
data.types = id=id
data.fix = age=7, width<=8
model.mlp_width = 16
parallel.shards = 2
pretrain.updates = 20
finetune.rounds = 1
finetune.batch = 16
finetune.on_nan = worst
evaluate.count = 64
[run.main]
method = raft
alpha = 0
seed = 1
END
run "$orw" run my.conf --out out
is "$status $(grep -c 'metal  *category' tap.err)" "0 1" "a run lists the types once" || tap_show stderr "$err"
final=out/finetune/runs/raft-alpha0-seed1
"$orw" export --rows scored.csv $final/samples/final.h5
"$orw" sample $final/policy.h5 more.csv 2> /dev/null
PYTHONPATH=$ORW_ROOT/python python3 -B - $final << 'END'
import sys, orw, pandas as pd, score
scored, more = (pd.read_csv(name).replace("'=zinc", "=zinc") for name in ("scored.csv", "more.csv"))
for table in scored, orw.designs(sys.argv[1]):
    assert score.reward(table[more.columns]) == list(table.reward)
assert set(more.metal) == {"steel", "=zinc", "oak"} and (more.age == 7).all() and more.width.max() <= 8 and more.ash.min() == 0
END
report $? "the reward saw the exported values and types, and the policy obeys data.fix by itself"

again() { "$orw" run my.conf --quiet --stage rewards "$@"; }
run again --out given --set base.init=$final/policy.h5
is "$status" 0 "the policy is a base model for its table" || tap_show stderr "$err"
fails "data.fix: .*base.init" "but not under other constraints" again --out bad --set base.init=$final/policy.h5 --set data.fix=age=9
fails "reward: never failed on all" "a reward that scores no row" again --out bad --set reward=python:score.py:never
run again --out seldom --set reward=python:score.py:seldom
is "$status $(find bad -name '*.h5')" "0 " "is refused before pre-training, unlike one that fails on the first rows" || tap_show stderr "$err"
done_testing
