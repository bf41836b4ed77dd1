#!/bin/sh
# package.t - the Python package on results that are made here.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python orw tensorboard || skip_all "the Python package is not installed: scripts/dev/python.sh does that"
python3 -c 'import importlib.metadata as m; print(m.version("orw"), *(f for f in m.files("orw") if f.name in ("py.typed", "serve.py")))' > installed
is "$(cat installed)" "$(sed -n 's/^version: *//p' "$ORW_ROOT/CITATION.cff") orw/py.typed orw/worker/serve.py" "pip has installed it, typed, in the suite's version"

train() { "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/1/tiny.conf" --out results --set finetune.rounds=3 --set evaluate.every=2 "$@" 2> log; }
train --set run.orw.weight.tau=1,2.5 --set pretrain.updates=1
train --set run.orw.weight.tau=1,4 --set pretrain.updates=2 # replaces one run, and leaves one of the earlier base model
for table in evaluation metrics; do "$BUILD/bin/orw" export results/finetune/runs/orw-tau4-alpha0.5-seed1/run.h5 $table > $table.tsv; done
{ echo 'span,Höhe "m",wood'; seq 30 | awk '{ print 1000 * $1 "," $1 % 7 "," ($1 % 2 ? "oak" : "ash|elm") }'; } > wings.csv
echo 'def reward(x): return x[:, 0] / 1024' > span.py
printf '%s\n' 'reward = python:span.py' 'data.set = table:wings.csv' 'model.mlp_width = 8' 'pretrain.updates = 1' 'solver.steps = 1' 'finetune.rounds = 1' \
    'data.class = wood' 'evaluate.count = 8' '[run.orw]' 'method = orw' 'seed = 1' > wings.conf
"$BUILD/bin/orw" run wings.conf --out wings 2> log
echo 'def reward(x, captions): return [row[0] / 32768 if wood == "oak" else None for row, wood in zip(x, captions)]' > oak.py
"$BUILD/bin/orw" run wings.conf --out skipped --set reward=python:oak.py --set finetune.on_nan=skip 2> log
{ cat wings.conf; echo 'pretrain.updates = 1, 2'; } > bases.conf
"$BUILD/bin/orw" run bases.conf --out bases 2> log
# The source, which may be newer than what is installed.
PYTHONPATH=$ORW_ROOT/python PYTHONDONTWRITEBYTECODE=1 run python3 "$ORW_ROOT/tests/python/package.py" -v
report "$status" "tables, samples and logs: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
done_testing
