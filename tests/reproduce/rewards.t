# rewards.t - every command of docs/rewards.md, as it stands there.
. "$ORW_ROOT/tests/tap.sh"
export OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1
needs cc
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
for name in examples include data scripts; do ln -s "$ORW_ROOT/$name" "$name"; done
# The profile that the pages name, with less to train on.
mkdir -p experiments/target_image
sed 's/^rounds = 4/rounds = 2/; s/^steps = 4/steps = 1/' "$("$ORW_ROOT/tests/smoke" smoke tiny)" > experiments/target_image/smoke.conf
ln -s "$BUILD" build
sed '/^## A text as reward/,/^## /d; /^### A pretrained network/,/^## /d' "$ORW_ROOT/docs/rewards.md" > rewards.md # checked by tests/texts/example.t, and below
awk '/^```/ { inside = /^```sh/; next } inside && NF' rewards.md > commands
[ "$(wc -l < commands)" -ge 2 ]
report $? "the page has commands"
while read -r line; do
    run sh -c "$line"
    is "$status" 0 "$line" || tap_show stderr "$err"
done < commands
run build/bin/orw export results/mine/target_image/runs/orw-alpha0-seed1/run.h5 evaluation
like "$(head -n 1 tap.out)" "part_even_digit.part_bright.watched_jpeg_size.watched_jpeg_size_sd" "the columns that the page names are there"
like "$out" "suspect" "and suspect"

# The example with NumPy, against NumPy's own numbers.
python=
for candidate in /usr/bin/python3 python3; do
    if "$candidate" -c 'import numpy' 2> /dev/null; then python=$candidate && break; fi
done
if [ -n "$python" ]; then
    run build/bin/orw score --reward "command:$python examples/reward_numpy.py" --dataset mnist:test --count 100
    cp tap.out found
    "$python" -c '
import gzip, os, numpy as np
path = next(p for p in ("data/mnist/t10k-images-idx3-ubyte.gz", "data/mnist/t10k-images-idx3-ubyte") if os.path.exists(p))
raw = (gzip.open if path.endswith("gz") else open)(path, "rb").read()
x = np.frombuffer(raw, np.uint8, offset=16).reshape(-1, 28, 28)[:100] / 127.5 - 1
for i, r in enumerate(-np.abs(x - x[:, :, ::-1]).mean(axis=(1, 2))): print(i, r)' > expected
    paste expected found > /dev/null
    grep -v '^#' found | paste -d ' ' expected - | awk '{ d = $2 - $4; if ($1 != $3 || d > 1e-6 || d < -1e-6) exit 1; n++ } END { exit n != 100 }'
    report $? "examples/reward_numpy.py: the numbers of NumPy on the images themselves"
    run build/bin/orw score --reward python:examples/symmetry.py --dataset mnist:test --count 100
    paste found tap.out | awk '!/^#/ { d = $2 - $4; if (d > 1e-6 || d < -1e-6) exit 1; n++ } END { exit n != 100 }'
    report $? "examples/symmetry.py: the same"
    run build/bin/orw reward "command:$python examples/reward_numpy.py" --dataset mnist:test --count 64
    is "$status" 0 "repeatable, and a function of each image alone: $err"
else
    skip "NumPy is not installed"
fi

# The one with a pretrained network, here a small one of chance.
oracle=${ORW_PYTHON:-$BUILD/oracles/bin/python}
if "$oracle" -c '
import torch, transformers
from PIL import Image
torch.manual_seed(1)
size = dict(hidden_size=32, num_hidden_layers=2, num_attention_heads=2, image_size=112, patch_size=14)
transformers.Dinov2Model(transformers.Dinov2Config(**size)).save_pretrained("network")' 2> /dev/null; then
    run build/bin/orw grid sprites:1:1 wanted.png
    run build/bin/orw score --reward "command:$oracle examples/reward_network.py wanted.png network" --dataset sprites:1:6
    is "$status" 0 "examples/reward_network.py scores images: $err"
    awk '/^#/ { next } $1 == 0 { same = $2 } $1 > 0 && $2 > most { most = $2 } END { exit !(same > 0.999 && most < same) }' tap.out
    report $? "the picture itself is most like it"
else
    skip "PyTorch, transformers and Pillow are not installed (scripts/dev/oracles.sh)"
fi
for file in examples/reward.py examples/reward_numpy.py; do
    [ "$(wc -l < "$file")" -lt 40 ]
    report $? "$file has fewer than 40 lines"
done
done_testing
