#!/bin/sh
# python.t - python:FILE.py: what a function is given, what it may return, and how it goes wrong.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
no_mpi_daemon
score() { # score REWARD [OPTION...]: five images
    "$BUILD/bin/orw" score --dataset sprites:1:5 --set data.size=4 --reward "$@"
}
column() { grep -v '^#' tap.out | cut -f "$1" | xargs; }
mkdir 'my folder'
echo 'TWO = 2' > 'my folder/helper.py'
echo 'raise SystemExit("the working directory is searched")' > inspect.py
cat > 'my folder/f.py' << 'END'
import os, subprocess, sys, time
import numpy as np
import helper
print("loaded")
def reward(x):
    print("shape", x.shape, x.dtype)
    subprocess.run("echo from a program; cat", shell=True)
    mean = x.mean(axis=tuple(range(1, x.ndim)))
    x[:] = 0
    return mean
def words(x, captions):
    print("captions", captions)
    return (helper.TWO for _ in x)
def kinds(x, calls=[]):
    calls.append(1)
    return [x[:, 0, 0, :1] * 0 + 1, [None], np.ma.masked_all(1), 4.0, (True,)][len(calls) - 1]
def details(x, calls=[]):
    calls.append(1)
    one = np.ones(len(x))
    return [(one, {}), (2 * one, [{}] * len(x)), ({"avg": 3 * one}, {}), [(4, {"why": ""})] * len(x), (5 * one, None)][len(calls) - 1]
def total(x): return x.sum()
def first(x):
    (span, chord), = x
    return None if span < 2500 else span * chord
def unbatched(x):
    span, chord = x
def compares(x): return 1 if x[0] > 3 else 0
def squeezed(x): return x.mean(axis=(1, 2, 3)).squeeze()
def forgetful(x): x.sum()
def typo(x): return nmupy
def picky(x): return [1 / float(row[0]) * 0 for row in x]
def area(x):
    print("shape", x.shape, x.dtype)
    return x[:, 0] * x[:, 1]
def flaky(x):
    """What a sample does follows from its rank by brightness."""
    order = [int(np.abs(np.load("means.npy") - sample.mean()).argmin()) for sample in x] if x.any() else [4, 4]
    if 0 in order: raise ValueError("no\nconvergence")
    if 1 in order: os.abort()
    if 2 in order: time.sleep(60)
    return order
def leaky(x, calls=[]):
    calls.append(1)
    if len(calls) == 3: os._exit(1)
    return [7] * len(x)
if __name__ == "__main__":
    sys.exit("run as a script")
END
f='python:my folder/f.py'

run score "$f + -1*brightness" --set reward.piece=3
is "$(column 2 | awk '{ for (i = 1; i <= NF; i++) near += $i * $i < 1e-12; print near }')" 5 "a function gives the suite's own brightness"
is "$(sed -n 's/.*: shape //p' tap.err | paste -sd ';')" "(2, 4, 4, 3) float32;(3, 4, 4, 3) float32;(2, 4, 4, 3) float32" "of a trial, then of pieces"
like "$err" "^$f: from a program$" "what it prints, or a program that it starts, goes to the log"
python3 -I -c "import numpy; numpy.save('means.npy', sorted([$(column 4 | tr ' ' ,)])); numpy.save('plain.npy', numpy.arange(250, dtype='u1').reshape(10, 5, 5, 1))"
{ echo span,chord; seq 30 | awk '{ print 1000 * $1 ",0.5" }'; } > wings.csv
run "$BUILD/bin/orw" score --dataset table:wings.csv --count 2 --reward "$f:area" --set 'reward.files="my folder/helper.py"'
is "$status $(column 2)" "0 500 1000" "rows of a table have its units"
like "$err" "shape (1, 2) float32" "they come as [N, D], by default one at a time"
run score "python:'my folder/f.py':words + $f:kinds" --set "python.interpreter=env $(command -v python3)"
like "$err" "captions \['[a-z ][a-z ]*'\]" "captions come where they are asked for"
is "$(head -n 1 tap.out | cut -f 3-) $(column 3) $(column 4)" "part_words	part_kinds 2 2 2 2 2 1 nan nan 4 1" "generators, columns, None, masks, scalars and truth"
run score "$f:details"
is "$status $(column 2)" "0 1 2 3 4 5" "details beside the scores are passed over"
cat > pictures.py << 'END'
from __future__ import annotations
import numpy, PIL.Image
def reward(images: list[PIL.Image.Image]): return [numpy.mean(image.convert("RGB")) / 127.5 - 1 for image in images]
def floats(images): return [PIL.Image.fromarray(image).entropy() for image in images]
def plain(images): return [image.convert("RGB") for image in images]
END
if has_python PIL; then
    run score "python:pictures.py + -1*brightness" --set reward.piece=3
    is "$(column 2 | awk '{ for (i = 1; i <= NF; i++) near += $i * $i < 1e-5; print near }')" 5 "an annotation asks for Pillow images"
    run score python:pictures.py:plain
    like "$status $(tail -n 1 tap.err)" "^2 .*annotate.*PIL" "a function that lacks it is told"
    run score python:pictures.py:floats
    like "$status $(tail -n 1 tap.err)" "^2 .*float32 from -1 to 1.*PIL" "so is one that hands floats to Pillow"
else
    skip "Pillow is not installed"
fi
run score "$f:picky" --set data.size=1
is "$status $(grep -c Error tap.err)" "0 0" "a trial on zeros, in place of rows, may be rejected"

rows() { run "$BUILD/bin/orw" score --dataset table:wings.csv --count 3 --reward "$@"; }
rows "$f:first" --set finetune.on_nan=worst
is "$status $(column 2) $(grep -c Error tap.err)" "0 nan nan 1500 0" "the trial keeps to reward.piece, and its rows may fail"
rows "$f:total"
like "$status $(grep scalar tap.err)" "^2 .*(1, 2).* loop" "a function that makes one number of any batch is refused"
rows "$f:unbatched"
like "$status $(tail -n 1 tap.err)" "^2 .*(1, 2).* loop" "a function of one row is told to loop"
rows "$f:compares"
like "$status $(tail -n 1 tap.err)" "^2 .*(1, 2).* loop" "also where it fails in a comparison"
run score "$f:total"
like "$status $(tail -n 1 tap.err)" "^2 .*(1, 4, 4, 3).* loop" "a function of one image is refused, though it returns a number"
run score "$f:squeezed"
is "$status $(grep -c scalar tap.err)" "0 0" "a function of a batch may squeeze its result"

echo 'def reward(x, captions): return [print("class", label) or 0 for label in captions]' > classes.py
run "$BUILD/bin/orw" run "$ORW_ROOT/tests/latent.conf" --out classes --stage rewards --set reward=python:classes.py \
    --set "base.init=$ORW_ROOT/tests/diffusion/v" --set evaluate.count=8 --set solver.steps=1
is "$status $(sed -n 's/.*: class //p' tap.err | sort -u | xargs)" "0 0 1 2" "classes without names come as their numbers" || tap_show stderr "$err"

# ---- process pools and pickles
cat > pool-1.py << 'END'
import concurrent.futures, multiprocessing, os, pickle
class Model:
    factor = 2
model = Model()
os.chdir(os.environ["ORW_SCRATCH"])
def one(span): return model.factor * span
def reward(x):
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        return list(pool.map(one, x[:, 0].tolist()))
END
cp pool-1.py pool.v2.py
sed 's/= Model()/= pickle.loads(b"c__main__\\nModel\\n)R.")/' pool-1.py > pickled.py
sed 's/^model = /def model(): return /; s/model.factor/model().factor/' pickled.py > lazy.py
sed 's/^os.chdir(\(.*\))/import shutil; shutil.rmtree(\1, ignore_errors=True)/' pool-1.py > tidy.py
for file in pool-1.py pool.v2.py pickled.py lazy.py tidy.py; do
    rows "python:$file" --set reward.piece=3
    is "$status $(column 2) $err" "0 2000 4000 6000 " "the workers of a pool can import $file"
done
sed -i 's/^class Model/class Other/' pickled.py
rows python:pickled.py
like "$status $(tail -n 1 tap.err)" "^2 .*'Model'.* a pickle" "a pickle's missing class is explained"

# ---- failures of single samples
run score "$f:flaky" --set finetune.on_nan=worst --set reward.timeout=1 --set reward.piece=2
is "$status $(column 2 | tr ' ' '\n' | sort | xargs)" "0 3 4 nan nan nan" "an exception, a crash and a hang cost their own sample alone"
is "$(grep -c '^warning: .*signal 6' tap.err) $(grep -c '^warning: .*reward.timeout' tap.err)" "1 1" "crash and hang are told once"
run score "$f:leaky" --set finetune.on_nan=skip
is "$(column 2)" "7 7 7 7 7" "a process that ends of old age costs none"
cp "$ORW_ROOT/tests/reward/child.pl" .
printf '#!/bin/sh\nsleep 1.2; exec perl child.pl\n' > slow.sh
run score "command:sh slow.sh" --set finetune.on_nan=worst --set reward.timeout=0.8
unlike "$status $(column 2)" "^[^0]\|nan" "the time that a command takes to start is no sample's"
run score "command:false" --set finetune.on_nan=worst
is "$status" 2 "and one that does not start is an error"

printf 'def inner(x):\n    return 1 // 0\ndef reward(x):\n    return inner(x)\n' > raises.py
run score python:raises.py
like "$status $(tail -n 1 tap.err)" "^2 orw: error: .*python:raises.py: reward raised ZeroDivisionError at line 2: " "without finetune.on_nan an exception ends it"
is "$(sed -n 's/.*File ".*\/\(.*\)", line \(.\).*/\1:\2/p' tap.err | xargs)" "raises.py:4 raises.py:2" "after its traceback"
run score "$f:typo" --set finetune.on_nan=worst
like "$status $(tail -n 1 tap.err)" "^2 .*NameError" "a misspelt name is found by the trial in any case"
echo 'def reward(x:' > broken.py
run score python:broken.py
like "$status $(tail -n 1 tap.err)" "^2 .*SyntaxError.*line 1" "so is a file that cannot be imported"

# ---- one line
sed -i '/^print("loaded")/d; /^import helper/d' 'my folder/f.py'
fails "total returned 1 number for 2 samples, expected one number each.* loop" "a wrong count" score "$f:total" --set finetune.on_nan=worst --set reward.piece=2
fails "forgetful returned None" "a forgotten return" score "$f:forgetful" --set finetune.on_nan=worst
fails "found no function 'score'; .* one of reward, words," "no such function" score "$f:score"
fails "words asks for captions, and there are none" "no captions" "$BUILD/bin/orw" score --dataset npy:plain.npy --reward "$f:words"
fails "'none.py': No such file" "no file" score python:none.py
fails "python.interpreter: 'no-python': No such file" "no interpreter" score "$f" --set python.interpreter=no-python
fails "has no NumPy; expected it installed" "Python without NumPy" score "$f" --set "python.interpreter=python3 -I -S"
if /usr/bin/python3 -I -c 'import numpy' 2> /dev/null; then
    mkdir bare
    printf '#!/bin/sh\nexec /usr/bin/python3 -S "$@"\n' > bare/python3
    chmod +x bare/python3
    is "$(PATH=$PWD/bare:$PATH && score "$f" > /dev/null 2>&1; echo $?)" 0 "a default Python without NumPy gives way to the system's"
else
    skip "/usr/bin/python3 has no NumPy"
fi
fails "python.interpreter: found python3, but no reward is python" "a key for nothing" score brightness --set python.interpreter=python3
done_testing
