#!/bin/sh
# pipelines.t - text-to-image pipelines of diffusers with tiny random weights, from Python and from the command line.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_torch diffusers transformers peft h5py pandas || skip_all "PyTorch, diffusers and PEFT are not installed (scripts/dev/oracles.sh)"
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
export PATH="$PWD/broken:$PATH" ORW="$BUILD/bin/orw" ORW_PYTHON="$torch_python" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1
export HF_HUB_OFFLINE=1 HF_HOME="$PWD/hub" OMP_NUM_THREADS=1
run "$torch_python" "$ORW_ROOT/tests/python/pipelines.py"
report "$status" "pipelines: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
done_testing
