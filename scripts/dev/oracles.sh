#!/bin/sh
# oracles.sh [DIR] - a Python with PyTorch, TorchCFM, diffusers, transformers and PEFT for the tests that hold this suite against them (tests/sd3,
# tests/experiments/tutorial.t, tests/python/models.t), in DIR (default build/oracles, where the tests look; elsewhere: ORW_PYTHON=DIR/bin/python). Needs the
# network, once; some gigabytes.
set -eu
cd "$(dirname "$(readlink -f "$0")")/../.."
where=${1:-build/oracles}
python3 -m venv "$where"
"$where/bin/python" -m pip install --quiet 'torch>=2.2' --index-url "${ORW_TORCH_INDEX:-https://download.pytorch.org/whl/cpu}" ||
    "$where/bin/python" -m pip install --quiet 'torch>=2.2'
# The versions that the tests were run with: torch 2.2.2 and 2.16.0, diffusers 0.31.0, transformers 4.41.2 and 4.45.2, peft 0.11.1 and 0.13.2.
"$where/bin/python" -m pip install --quiet 'diffusers>=0.31,<0.32' 'transformers>=4.41,<4.46' 'peft>=0.11,<0.14' 'numpy<2' safetensors accelerate
# What the package orw needs, for examples/tune_classifier.py.
"$where/bin/python" -m pip install --quiet 'numpy<2' cloudpickle h5py pandas xxhash
# Its networks need POT; what else it asks for is its training scripts'.
"$where/bin/python" -m pip install --quiet 'numpy<2' pot
"$where/bin/python" -m pip install --quiet --no-deps 'torchcfm>=1.0.7,<1.1'
"$where/bin/python" -c 'import diffusers, peft, torch, torchcfm, transformers
print(f"torch {torch.__version__}, diffusers {diffusers.__version__}, transformers {transformers.__version__}, peft {peft.__version__}")'
echo "tests/run sd3 experiments/tutorial python/models uses $where/bin/python"
