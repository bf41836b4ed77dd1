#!/bin/sh
# examples.t - the examples of a network and of a pipeline, and the cost of a flow, from an installation.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_torch diffusers transformers peft h5py pandas || skip_all "PyTorch, diffusers and PEFT are not installed (scripts/dev/oracles.sh)"
run make -s -C "$ORW_ROOT" install-built BUILD="$BUILD" PREFIX="$PWD/prefix" SHARED=no
is "$status" 0 "make install: $(tail -n 1 tap.err)"
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
share=$PWD/prefix/share/orw
unset ORW PYTHONPATH
export PATH="$PWD/broken:$PWD/prefix/bin:$PATH" ORW_PYTHON="$torch_python" PYTHONDONTWRITEBYTECODE=1 HF_HUB_OFFLINE=1 OMP_NUM_THREADS=1
python() { env PYTHONPATH="$share/python" "$torch_python" "$@"; }

run python "$share/examples/tune_network.py"
like "$status $(grep '^win rate' tap.out)" "^0 .* \(8[5-9]\|9[0-9]\)% of the time" "tune_network.py learns without settings"

PYTHONPATH=$ORW_ROOT/tests/python "$torch_python" -c 'import tiny_pipelines; tiny_pipelines.stable_diffusion().save_pretrained("tiny")' 2> log
run python "$share/examples/tune_pipeline.py" tiny --set=solver.steps=2 --set=finetune.rounds=1 --set=finetune.updates_per_round=2 \
    --set=finetune.batch=6 --set=finetune.minibatch=6 --set=evaluate.count=6 --set=weight.best_of=0
is "$status $(cd results/pipeline && echo ./*.safetensors boat.*)" "0 ./pytorch_lora_weights.safetensors boat.png" "tune_pipeline.py writes LoRA" ||
    tap_show stderr "$err"

# Each pass of a sample takes a millisecond of the Python process's time. The package is not on its path.
cat > slow.py << 'END'
import time, orw, torch
held = torch.ones(1 << 27)
def forward(network, t, x):
    end = time.process_time() + 1e-3 * len(x)
    while time.process_time() < end:
        pass
    return network(x)
def flow():
    return orw.Flow(torch.nn.Linear(2, 2), 2, forward=forward)
def reward(x):
    return x[:, 0]
END
printf '%s\n' 'base.init = slow.py' 'reward = python:slow.py' 'data.set = none' 'solver.kind = euler' \
    'solver.steps = 100' 'finetune.batch = 360' 'finetune.rounds = 100' '[run.main]' 'method = orw' 'alpha = 0' 'seed = 1' > slow.conf
run orw submit slow.conf --out slow --ranks 1 --dry-run
is "$status $(cat tap.out tap.err | awk '$1 == "#" && $5 + 0 > 0 { print ($5 >= 1), ($8 > 512) }')" "0 1 1" \
    "orw submit counts the hour and the memory that PyTorch takes" || tap_show said "$out $err"
run orw run slow.conf --out slow --control --set solver.steps=1 --set finetune.rounds=1 --set finetune.batch=16 --set evaluate.count=16
is "$status $(find slow -path '*/orw-*/policy.h5' | wc -l)" "0 2" "a flow's file is its own reward, and gets a control" || tap_show stderr "$err"
done_testing
