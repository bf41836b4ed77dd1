# shellcheck shell=sh
# arrays.t - flows of samples that are no pictures: their files, what rewards get, their plots, and orw tune.
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
orw=$BUILD/bin/orw
holds() { python3 -c "import numpy as np; assert $1"; report $? "$2"; }
size() { od -A n -t u1 -j 16 -N 8 "$1" | awk '{ print $3 * 256 + $4 "x" $7 * 256 + $8 }'; }

# flow NAME DIMENSION [SHAPE]: an MLP whose velocity is constant, so value k of a sample is 10 k plus standard normal noise.
flow() {
    python3 - "$@" << 'END'
import json, struct, sys
import numpy as np
name, D = sys.argv[1], int(sys.argv[2])
tensors = {"layers.0.weight": np.sin(np.arange(8 * (D + 1))).reshape(8, D + 1) / 100, "layers.0.bias": np.ones(8),
           "layers.1.weight": np.zeros((D, 8)), "layers.1.bias": 10 * np.arange(D)}
header, data = {"__metadata__": {"kind": "mlp", "dimension": str(D), "hidden": "8", **{"sample_shape": s for s in sys.argv[3:]}}}, b""
for key, values in tensors.items():
    header[key] = {"dtype": "F32", "shape": values.shape, "data_offsets": [len(data), len(data) + 4 * values.size]}
    data += values.astype("<f4").tobytes()
text = json.dumps(header).encode()
open(name + ".safetensors", "wb").write(struct.pack("<Q", len(text)) + text + data)
END
    "$orw" import "$1.safetensors" "$1.h5"
}
flow points 2 > /dev/null 2>&1
flow curves 10 2,5 > /dev/null 2>&1
fails "sample_shape: 3,5 found" "a shape of another size is refused" flow wrong 10 3,5

for out in s.h5 s.npy s.csv; do "$orw" sample curves.h5 $out --count 200 2> /dev/null; done
holds "np.load('s.npy').dtype == 'float32' and np.abs(np.load('s.npy').mean(0) - 10 * np.arange(10).reshape(2, 5)).max() < 0.4" \
    "NAME.npy has the samples in their shape and units"
is "$(head -n 1 s.csv)" x0_0,x0_1,x0_2,x0_3,x0_4,x1_0,x1_1,x1_2,x1_3,x1_4 "NAME.csv names columns by their indices"
holds "(np.loadtxt('s.csv', 'f4', delimiter=',', skiprows=1) == np.load('s.npy').reshape(200, 10)).all()" "and has the same numbers"
like "$("$orw" info s.h5)" 'arrays.*float32 \[200,2,5\]' "NAME.h5 has floats"
"$orw" export --rows e.npy s.h5 && cmp e.npy s.npy
report $? "which orw export gives back exactly"
fails "holds arrays" "they are no images" "$orw" export --images e.npy s.h5
fails "NAME.csv.* for arrays" "nor a folder of them" "$orw" sample curves.h5 folder/
if has_python pandas h5py xxhash; then
    export PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1
    holds "(__import__('orw').samples('s.h5')['arrays'] == np.load('s.npy')).all()" "orw.samples returns them"
else
    skip "the Python package's dependencies are missing"
fi

"$orw" sample points.h5 p.h5 2> /dev/null
"$orw" sample curves.h5 other.h5 --count 2000 --seed 5 2> /dev/null
"$orw" grid s.h5 alone.png && "$orw" grid s.h5 shared.png --axes other.h5 && ! cmp -s alone.png shared.png
report $? "orw grid plots them, and another file widens the axes"
"$orw" grid s.h5 both.png --below other.h5 --count 4
is "$(size both.png)" 332x153 "or is drawn below"
fails "--below.*same shape" "unless it has another shape" "$orw" grid s.h5 both.png --below p.h5
python3 -c "import numpy as np; np.save('bytes.npy', np.uint8([0, 255, 51]).reshape(1, 1, 1, 3))"
"$orw" export --images bytes.h5 npy:bytes.npy 2> /dev/null && "$orw" export --rows old.npy bytes.h5
holds "np.allclose(np.load('old.npy'), [[-1, 1, -0.6]])" "points that were stored as pictures of one pixel are read as points"

cat > mine.py << 'END'
import numpy as np
def reward(x):
    assert x.dtype == np.float32 and x.shape[1:] == (2, 5) and x[0, 1, 4] > 50, "zeros are no valid sample"
    return x[:, 1, 4]
def tensor(x: "torch.Tensor"):
    return x.new_tensor(reward(x.numpy()))
def pictures(images: "list[PIL.Image.Image]"):
    return [0] * len(images)
END
cat > run.conf << 'END'
reward = python:mine.py
reward.piece = 32
experiment.driver = finetune
experiment.name = e
data.set = none
base.init = curves.h5
solver.steps = 2
parallel.shards = 2
finetune.rounds = 2
weight.normalise = mean
finetune.batch = 32
evaluate.count = 32
run.main.method = orw
run.main.alpha = 0.1
run.main.seed = 1
END
final() { "$orw" export --rows - "$1"/e/runs/orw*/samples/final.h5; }
run "$orw" run run.conf --out one --jobs 1
is "$status" 0 "a reward gets them in their shape, and may refuse the trial's zeros" || tap_show stderr "$err"
is "$(final one | awk -F '\t' 'NR > 1 && $10 == $11 && $10 > 80' | wc -l)" 32 "what it scored is what is stored"
run "$orw" run run.conf --out two --jobs 2
is "$status $(final two)" "0 $(final one)" "on any number of ranks"
if has_torch numpy; then
    run "$orw" run run.conf --out tensor --jobs 1 --set reward=python:mine.py:tensor --set python.interpreter="$torch_python"
    is "$status $(final tensor)" "0 $(final one)" "a tensor has the same numbers" || tap_show stderr "$err"
else
    skip "no PyTorch"
fi
fails "pictures takes list.*arrays of shape (2, 5)" "a function of Pillow images is refused" \
    "$orw" run run.conf --out refused --jobs 1 --set reward=python:mine.py:pictures
fails "brightness scores images" "and so is a built-in reward of pictures" "$orw" run run.conf --out refused --jobs 1 --set reward=brightness

run "$orw" tune curves.h5 mine.py --out tuned --jobs 1
is "$status" 0 "orw tune needs no settings" || tap_show stderr "$err"
holds "$(sed -n 's/^win rate.* \([0-9]*\)% of.*/\1/p' tap.out) >= 75" "and learns"
is "$(cut -c 1-15 tap.out | grep -c '^diversity') $(grep -c 'quality\|picture' tap.out)" "1 0" "its summary has the variance, and no judge of pictures"
is "$(size tuned/before-after.png)" 752x436 "before-after.png has three rows of curves in each half"
set -- tuned/tune/runs/base/samples/final.h5 tuned/samples.h5
"$orw" grid "$1" base.png --axes "$2" && cmp base.png tuned/figures/tune/grid-base.png
report $? "the report's sheets share their axes"
unlike "$(cat tuned/report.html)" "the pixels" "and it speaks of no pixels"

done_testing
