#!/bin/sh
# simulator.t - runs on a reward that fails for some samples: they count as the worst, any rank scores, and the bits are the same.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy h5py || skip_all "no Python with NumPy and h5py: scripts/dev/python.sh makes one"
needs h5diff
cat > sim.py << 'END'
import os
def reward(x):
    open("rank-" + os.environ["ORW_RANK"], "w").close()
    if (x[:, 0, 0, 0] > 0.8).any():
        raise RuntimeError("diverged")
    # The last term would show pieces that depend on the number of ranks.
    return [float("nan") if sample[0, 0, 1] > 0.8 else sample.mean() + 0.01 * len(x) for sample in x]
def feasible(x):
    return [1 if span < 20000 else None for span, chord in x]
def slow(x):
    import signal, subprocess
    signal.signal(signal.SIGUSR1, signal.SIG_IGN if signal.getsignal(signal.SIGUSR1) == signal.SIG_IGN else lambda *_: None)
    if len(x) == 1 and x[0, 0] > 25000 and os.path.exists("warn") and os.path.exists("warned/finetune/runs/orw-alpha0.5-seed1"):
        os.kill(os.getppid(), signal.SIGUSR1)
        os.rename("warn", "warning")
    subprocess.run("! test -e warning || kill -USR1 $$", shell=True, check=True)
    return x[:, 0] / 30000
def bare(x):
    return None if (x[:, 0] > 20000).any() else x[:, 0] / 30000
def third(x):
    return x[:, 2]
def never(x):
    return [None] * len(x)
END
launch=
train() { # train OUT [OPTION...]
    # shellcheck disable=SC2086
    run $launch "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/1/tiny.conf" --set 'reward=python:sim.py + 0*brightness' --set finetune.on_nan=worst \
        --set parallel.shards=2 --set finetune.batch=16 --set evaluate.count=16 --set finetune.rounds=3 --set samples.every=1 --set pretrain.updates=1 --out "$@"
}
run=finetune/runs/orw-alpha0.5-seed1
check() { # check NAME FOLDER EXPRESSION: of the first round's samples s and the run's tables
    python3 -c "import h5py, numpy as np
s = {key: value[()] for key, value in h5py.File('$2/$run/samples/round-000000.h5').items() if key != 'provenance'}
tables, failed = h5py.File('$2/$run/run.h5'), s['unscored'] == 1
assert 0 < failed.sum() < 16 and ($3), s"
    report $? "$1"
}

train one --set reward.piece=3
is "$status" 0 "a run goes on past exceptions and NaN: $(tail -n 1 tap.err)"
is "$(grep -c Traceback tap.err)" 1 "with one traceback"
check "they rank just below the lowest reward, stay as they were drawn, and are counted" one \
    "0 < s['reward'][~failed].min() - s['reward'][failed].max() < 1e-6 and np.ptp(s['reward'][failed]) == 0
    and (s['weight'][failed] == s['weight'].min()).all() and s['weight'].min() > 0
    and s['images'][failed].std() > 9 and np.isnan(s['part_sim'][failed]).all() and tables['metrics/unscored_share'][0] == failed.mean()
    and tables['metrics/left_out_rewards'][0] == 0 and 0 < tables['evaluation/unscored_share'][-1] < 1"
launch="$ORW_MPIRUN -n 3"
train three --set reward.piece=3
launch=
is "$status $("$ORW_ROOT/scripts/same-results.sh" one three 2>&1)" "0 " "three ranks on two shards give the same bits"
exists rank-2 "and the rank without a shard has scored"
train one --set reward.piece=3 --complete
before=$status
train one --set reward.piece=3 --set reward.timeout=7 --complete
is "$before $status" "0 3" "the time limit is part of such a run's identity"

{ echo span,chord; seq 30 | awk '{ print 1000 * $1 "," $1 % 7 }'; } > wings.csv
cat > wings.conf << 'END'
data.set = table:wings.csv
model.mlp_width = 8
pretrain.updates = 1
solver.steps = 1
finetune.rounds = 2
finetune.batch = 16
evaluate.count = 16
[run.orw]
method = orw
alpha = 0.5
seed = 1
END
run "$BUILD/bin/orw" run wings.conf --out equal --set reward=python:sim.py:feasible --set finetune.on_nan=worst
check "on a table, where all scores are equal, failing is still worse" equal "(s['reward'] == 1 - failed).all() and (failed == (s['rows'][:, 0] >= 20000)).all()"
unlike "$err" constant "and the reward is not called constant"
if command -v gnuplot > /dev/null; then
    ORW=$BUILD/bin/orw "$ORW_ROOT/analysis/steps.pl" export draw --out equal --only finetune/unscored_vs_update > figures.log 2>&1
    exists equal/figures/finetune/unscored_vs_update.svg "the share without a score is drawn"
else
    skip "gnuplot is not installed"
fi
run "$BUILD/bin/orw" run wings.conf --out early --set reward=python:sim.py:third
like "$status $(grep -c Traceback tap.err) $(find . -path './early/*.h5' | wc -l) $(tail -n 1 tap.err)" "^2 1 0 .*IndexError" "an exception on the table's rows comes before any work"
run "$BUILD/bin/orw" run wings.conf --out early --set reward=command:false
is "$status $(find . -path './early/*.h5' | wc -l)" "2 0" "so does a command's failure"
run "$BUILD/bin/orw" run wings.conf --out bare --set reward=python:sim.py:bare --set finetune.on_nan=worst --set reward.piece=4
check "a function may return None for a call that fails" bare "(failed == (s['rows'][:, 0] > 20000)).all()"
: > warn
run "$BUILD/bin/orw" run wings.conf --out warned --set reward=python:sim.py:slow --set finetune.on_nan=worst
stopped=$status
rm warning
run "$BUILD/bin/orw" run wings.conf --out warned --set reward=python:sim.py:slow --set finetune.on_nan=worst
is "$stopped $(grep -c 'goes on with .* [1-9][0-9]* scored' tap.err) $(python3 -c "import h5py; print(h5py.File('warned/$run/run.h5')['metrics/unscored_share'][()].max())")" "75 1 0.0" \
    "a warning that srun repeats to every simulator costs no score"
run "$BUILD/bin/orw" run wings.conf --out none --set reward=python:sim.py:never --set finetune.on_nan=worst
like "$status $(tail -n 1 tap.err)" "^2 .*none of the 16 samples has a score.* python:sim.py:never" "without any score there is no worst"

# A run that an exception has stopped goes on when it is told to count it.
cat > late.py << 'END'
def reward(x, calls=[]):
    calls.append(1)
    assert len(calls) != 40
    return x.mean(axis=(1, 2, 3))
END
train late --set reward=python:late.py --set finetune.on_nan=stop
before=$status
train late --set reward=python:late.py --allow-change
like "$before $status $(grep -c 'goes on at round 1' tap.err)" "^2 0 1" "a stopped run goes on with finetune.on_nan = worst"
done_testing
