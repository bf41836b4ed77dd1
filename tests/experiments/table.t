#!/bin/sh
# table.t - the commands of docs/tables.md, and experiments on tables: units, names, classes, metrics, methods, ranks, a kill, bad input.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy h5py || skip_all "no Python with NumPy and h5py: scripts/dev/python.sh makes one"
needs h5diff gnuplot
svg_only
orw=$BUILD/bin/orw
check() { # check NAME LINES: of Python
    python3 -c "import h5py, numpy as np
def csv(path, **how): return np.genfromtxt(path, **{'delimiter': ',', 'names': True, **how})
$2"
    report $? "$1"
}

# ---- the page, with a smaller network and fewer updates

ln -s "$BUILD" build
mkdir examples
cp "$ORW_ROOT"/examples/beams.* examples
sed 's/^model.mlp_width = .*/model.mlp_width = 32/; s/^updates = .*/updates = 300/; s/^batch = .*/batch = 64/; s/^rounds = .*/rounds = 6/
    s/^rate = 3e-4/rate = 2e-3/; s/^alpha = .*/alpha = 0.3/' "$ORW_ROOT/examples/table.conf" > examples/table.conf
sed 's/^model.mlp_width = .*/model.mlp_width = 8/; s/^updates = .*/updates = 2/; s/^calls = .*/calls = 12/' "$ORW_ROOT/examples/designs.conf" > examples/designs.conf
grep '^build/bin/' "$ORW_ROOT/docs/tables.md" | sed 's/calls=600/calls=16/' > commands
while read -r line; do
    run sh -c "$line" < /dev/null
    is "$status" 0 "$line" || tap_show stderr "$err"
done < commands
exists results/beams/designs/runs/orw-alpha0.3-seed1/best.csv "the search has written its designs"
check "the designs are better, in the table's names and units, and have their own rewards" "
import runpy
reward = runpy.run_path('examples/beams.py')['reward']
old, new, more = (np.loadtxt(path, delimiter=',', skiprows=1) for path in ('examples/beams.csv', 'better.csv', 'more.csv'))
assert csv('more.csv').dtype == csv('examples/beams.csv').dtype and more.shape == (2000, 4)
scored = new[:, 5] == 0
assert np.allclose(reward(new[scored, :4]), new[scored, 4], rtol=1e-4)
assert min(new[:, 4].mean(), np.nanmean(reward(more))) > reward(old).mean() + reward(old).std()"
for words in '>Columns before and after<' '>The best samples<' '>What the reward costs<' '>Distance to the nearest training row<' '>flange_mm<'; do
    grep -q "$words" results/designs/report.html
    report $? "the report has $words"
done

# ---- a spreadsheet with a title, decimal commas, names, a constant and classes

check "the same table as CSV, NumPy and HDF5" "
random = np.random.default_rng(1)
kind = np.arange(60) % 2
x = np.c_[random.normal(5000 + 2000 * kind, 100), np.full(60, 9.81), random.normal(0, 0.01, 60)].astype('f4')
with open('sheet.csv', 'w') as out:
    print('Wings;;;;\n\nDesign ID;=span;g;twist;kind', file=out)
    for i in range(60):
        print(f'w {i};{x[i, 0]:.9g};9.81;{x[i, 2]:.9g};{(\"short\", \"tall\")[kind[i]]}'.replace('.', ','), file=out)
np.save('x.npy', x)
np.savez_compressed('x.npz', other=kind, x=np.asfortranarray(x, 'f8'))
h5py.File('x.h5', 'w').create_dataset('a/x', data=x, compression='gzip')
x[7, 2] = np.nan
np.save('nan.npy', x)"
"$orw" export --rows from.npy table:sheet.csv --set 'data.drop="Design ID",kind' 2> /dev/null
for name in x.npy x.npz:/x x.h5:/a/x; do
    "$orw" export --rows to.npy table:$name 2> /dev/null && cmp from.npy to.npy
    report $? "$name has the spreadsheet's numbers"
done
cat > score.py << 'END'
import os, time
def reward(x, captions, calls=[]):
    assert os.environ["ORW_COLUMNS"] == "=span\tg\ttwist" and set(captions) <= {"short", "tall"}
    calls.append(len(x))
    if len(x) == 8 and calls.count(8) == 7 and os.path.exists("pause"):
        os.rename("pause", "paused")
        while os.path.exists("paused"):
            time.sleep(0.01)
    return 100 * x[:, 2]
END
cat > my.conf << 'END'
reward = python:score.py
reward.piece = 16
data.set = table:sheet.csv
data.test = table:sheet.csv
data.drop = "Design ID"
data.class = kind
model.mlp_width = 16
parallel.shards = 2
pretrain.updates = 300
pretrain.batch = 32
pretrain.rate = 1e-2
finetune.rounds = 6
finetune.batch = 16
evaluate.count = 192
checkpoint.rounds = 1
weight.normalise = mean
[run.main]
method = orw
alpha = 0.5
seed = 1
END
run "$orw" run my.conf --out one
is "$status" 0 "a run on it" || tap_show stderr "$err"
final=one/finetune/runs/orw-alpha0.5-seed1
"$orw" sample $final/policy.h5 tall.csv --prompt tall --decimal-comma 2> /dev/null
like "$(head -n 2 tall.csv | paste -sd ' ')" "^'=span;g;twist;kind [67][0-9][0-9][0-9],[0-9]*;9,81;[-0-9,e]*;tall$" \
    "a sample of one class keeps the constant, and = stays text"
check "stored rows have units and classes; the metrics are NumPy's" "
samples, table = h5py.File('$final/samples/final.h5'), h5py.File('$final/run.h5')['evaluation']
rows, x = samples['rows'][()], np.load('x.npy').astype('f8')[:, ::2]
assert (rows[:, 1] == np.float32(9.81)).all() and np.allclose(samples['reward'], 100 * rows[:, 2])
assert ((rows[:, 0] > 6000) == samples['class'][()]).mean() > 0.9
z, train = ((a - x.mean(0)) / x.std(0) for a in (rows[:, ::2], x))
def apart(a, b): return np.sqrt(((a[:, None] - b) ** 2).mean(2))
assert np.isclose(table['variety'][-1], apart(z, z).sum() / (192 * 191), rtol=1e-4)
assert np.isclose(table['nearest_row'][-1], apart(z, train).min(1).mean(), rtol=1e-4)
assert np.isclose(table['outside_range'][-1], ((z < train.min(0)) | (z > train.max(0))).any(1).mean()) and table['outside_range'][-1] > 0"
sed 's/short/low/' sheet.csv > other.csv
run "$orw" run my.conf --out other --set data.set=table:other.csv --set pretrain.start=one/finetune/base/model.h5
like "$status $(tail -n 1 tap.err)" "^2 .*found the class 'low', expected 'short' there" "a model does not go on under other classes"
printf 'a,b,rating\n\nNA,n/a,none\n1,2,average\n3,4,good\n5,6,poor\n7,8,good\n' > rated.csv
run "$orw" export --rows - table:rated.csv --set data.header=1 --set data.drop=rating
like "$status $err" "^2 .*line 3, column 'a': found 'NA'" "a row without numbers is refused"
run "$orw" export --rows - table:rated.csv --set data.drop=none
like "$err" "warning: rated.csv: line 1 is passed over" "or, where it is taken for the header, warned of"
like "$status $(grep -c "line 4 has 'average', and is read as data" tap.err)" "^0 1$" "a rating is no row of totals"

: > pause
"$orw" run my.conf --out killed 2> /dev/null &
pid=$!
while [ ! -e paused ] && kill -0 $pid 2> /dev/null; do sleep 0.05; done
kill -KILL $pid
wait $pid 2> /dev/null
rm paused
# shellcheck disable=SC2086
run $ORW_MPIRUN -n 3 "$orw" run my.conf --out killed
like "$err" "goes on at round [1-5]" "a killed run goes on"
is "$status $("$ORW_ROOT/scripts/same-results.sh" one killed 2>&1)" "0 " "on three ranks, to the same bits"

methods=$("$orw" info | awk '/^[a-z]/ { on = $1 == "methods"; next } on && NF { print $1 }' | paste -sd ,)
run "$orw" run my.conf --out one --set "run.main.method=$methods" --set sampler.kind=sde --set ddpo.clip=0.1 --set finetune.rounds=1 \
    --set evaluate.count=8
is "$status $(find one -path '*-seed1/policy.h5' | wc -l | tr -d ' ')" "0 17" "every method runs" || tap_show stderr "$err"
printf '[run.fewer]\nmethod = raft\nseed = 1\ndata.drop = flange_mm\n' | cat examples/table.conf - | sed 's/^updates = .*/updates = 2/' > groups.conf
printf 'import os\ndef reward(x):\n    assert len(os.environ["ORW_COLUMNS"].split()) == x.shape[1]\n    return x[:, 0]\n' > first.py
run "$orw" run groups.conf --out groups --set reward=python:first.py --set finetune.rounds=1 --set evaluate.count=8
is "$status $("$orw" export --rows - groups/table/runs/raft*flange*/samples/final.h5 | head -n 1 | tr '\t' ' ')" \
    "0 width_mm height_mm web_mm reward unscored" "a group has columns of its own" || tap_show stderr "$err"

mkdir mocks
for program in sbatch squeue sinfo scancel; do printf '#!/bin/sh\n' > mocks/$program; done
chmod +x mocks/*
like "$(PATH=$PWD/mocks:$PATH "$orw" submit "$ORW_ROOT/examples/table.conf" --out cluster --dry-run 2>&1)" "array=1-3 " "SLURM gets a task for each run"

# ---- bad input

bad() { # bad PATTERN NAME KEY=VALUE
    fails "$1" "$2" "$orw" run examples/table.conf --out bad --set "$3"
}
head -n 20 examples/beams.csv > short.csv
sed '5s/,[^,]*$/,n.a./' examples/beams.csv > text.csv
printf 'def reward(x):\n    return x\n' > wrong.py
bad "text.csv: line 5, column 'flange_mm': found 'n.a.'" "text among numbers" data.set=table:text.csv
bad "row 7 (from 0), column 'x2': found nan" "NaN in an array" data.set=table:nan.npy
bad "expected table:text.csv$" "a table that is not called so" data.set=text.csv
bad "found 19 rows, expected at least 20" "too few rows" data.set=table:short.csv
bad "in quotes if they have blanks" "a name without its quotes" "data.drop=Design ID"
bad "jpeg_size scores images" "a reward of images" reward=jpeg_size
bad "brightness scores images" "also one that is only evaluated" evaluate.rewards=brightness
bad "blank measures images" "a metric of images" evaluate.metrics=blank
bad "data.size: found 8, but the data are a table" "a key of images" data.size=8
bad "expected one number each" "a function that returns the wrong count" reward=python:wrong.py
fails "expected NAME.csv" "pictures of rows" "$orw" sample $final/policy.h5 bad-pictures/
fails "draws images" "a CSV of pictures" "$orw" sample sprites bad.csv
is "$(find . -path './bad*' -type f ! -name .lock ! -name experiment.tsv)" "" "none of them has written a result"
done_testing
