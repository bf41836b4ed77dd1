#!/bin/sh
# batches.t - the trial refuses a reward whose scores depend on the rest of the batch, and accepts a noisy one.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
cat > score.py << 'END'
import itertools
import numpy as np
random, tosses = np.random.default_rng(1), itertools.cycle([0, 1, 1, 0, 0])
def mean(x):
    with open("calls", "a") as log:
        log.write("sample\n" * len(x))
    return x.mean(axis=(1, 2, 3))
def centred(x):
    return 1000 + (m := mean(x)) - m.mean()
def softmax(x):
    return (e := np.exp(mean(x))) / e.sum()
def standardised(x):
    return ((m := mean(x)) - m.mean()) / m.std()
def noisy(x):
    return mean(x) + random.normal(size=len(x))
def rounded(x):
    return mean(x) * (1 + len(x) / 128)
def coin(x):
    return mean(x) + next(tosses)
END
try() {
    rm -f calls
    name=$1
    shift
    "$BUILD/bin/finetune" "$ORW_ROOT/tests/latent.conf" --out "$name" --stage rewards --set evaluate.count=4 --set "reward=python:score.py:$name" "$@"
}
for name in centred softmax standardised; do
    run try $name
    like "$status $(grep error: tap.err)" '^2 .*depend on the rest of the batch.*eval()' "$name is refused"
done
for name in mean noisy rounded; do
    run try $name
    is "$status $(wc -l < calls)" "0 8" "$name is accepted, after four samples besides the evaluation"
done
run try coin
is "$status" 0 "and so is noise that is the same throughout a call"
run try centred --set reward.piece=1
is "$status" 0 "single samples have no batch"
done_testing
