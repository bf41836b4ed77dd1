#!/bin/sh
# oracles.sh [DIR] - a Python with the current PyTorch, TorchCFM, diffusers, transformers and PEFT, for the tests that run with them or hold this
# suite against them, in DIR (default build/oracles, where the tests look; elsewhere: ORW_PYTHON=DIR/bin/python). Needs the network; some gigabytes.
set -eu
cd "$(dirname "$(readlink -f "$0")")/../.."
where=${1:-build/oracles}
python3 -m venv "$where"
install() { "$where/bin/python" -m pip install --upgrade --quiet --disable-pip-version-check --no-compile "$@"; }
# The second line has what the package orw needs, and POT for TorchCFM, whose other requirements are those of its training scripts.
install torch diffusers transformers peft safetensors accelerate sentencepiece \
    cloudpickle h5py pandas threadpoolctl xxhash pot
install --no-deps torchcfm
# Compiles only the modules that are used, which is faster than pip's compiling all.
"$where/bin/python" -I -c 'import cloudpickle, diffusers, h5py, pandas, peft, torch, torch._dynamo, torchcfm, transformers
from diffusers import DDPMPipeline, FluxPipeline, StableDiffusion3Pipeline, StableDiffusionPipeline
print(f"torch {torch.__version__}, diffusers {diffusers.__version__}, transformers {transformers.__version__}, peft {peft.__version__}")'
