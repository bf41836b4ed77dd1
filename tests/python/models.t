#!/bin/sh
# models.t - orw.tune on models, and its example with PyTorch.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python orw cloudpickle PIL || skip_all "the Python package is not installed: scripts/dev/python.sh does that"
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
# The source, which may be newer than what is installed.
export PATH="$PWD/broken:$PATH" ORW="$BUILD/bin/orw" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1
no_mpi_daemon
run python3 "$ORW_ROOT/tests/python/models.py"
report "$status" "orw.tune: $(grep '^Ran' tap.err)" || tap_show stderr "$err"

oracle=${ORW_PYTHON:-$BUILD/oracles/bin/python}
if ! "$oracle" -c '
import cloudpickle, diffusers, h5py, pandas, torch, transformers, xxhash
torch.manual_seed(1)
size = dict(embedding_size=4, hidden_sizes=[8], depths=[1], id2label={0: "cat", 1: "dog, hound", 2: "car"})
transformers.ResNetForImageClassification(transformers.ResNetConfig(**size)).save_pretrained("classifier")' 2> /dev/null; then
    skip "PyTorch, transformers and diffusers are not installed (scripts/dev/oracles.sh)"
    done_testing
fi
run "$oracle" "$ORW_ROOT/examples/tune_classifier.py" --model "$ORW_ROOT/tests/diffusion/noise" --classifier classifier --label hound --out o \
    --set finetune.batch=8 --set finetune.rounds=2 --set finetune.updates_per_round=1 --set evaluate.count=4
report "$status" "examples/tune_classifier.py" || tap_show stderr "$err"
exists o/diffusers.png "diffusers draws from the tuned pipeline"

cat > tensors.py << 'END'
import torch
def reward(images: torch.Tensor): return 2 * images.mean((2, 3)).mean(1) - 1 + 100 * (images.shape[1:] != (3, 4, 4))
END
run "$ORW" score --dataset sprites:1:3 --set data.size=4 --reward 'python:tensors.py + -1*brightness' --set "python.interpreter=$oracle"
is "$(awk '!/^#/ { near += $2 * $2 < 1e-10 } END { print near }' tap.out)" 3 "a file's function gets tensors [N, C, H, W] from 0 to 1"
done_testing
