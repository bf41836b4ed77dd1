#!/bin/sh
# engines.t - PyTorch and our own U-Net give the same samples, loss and gradient, before and after updates.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_torch diffusers h5py pandas || skip_all "PyTorch and diffusers are not installed (scripts/dev/oracles.sh)"
export ORW="$BUILD/bin/orw" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1 OMP_NUM_THREADS=1
agree() {
    run "$torch_python" "$ORW_ROOT/tests/python/engines.py" "$@"
    report "$status" "${1##*/}: $(xargs < tap.out)" || tap_show stderr "$err"
}
agree "$ORW_ROOT/tests/diffusion/noise" 8 3
fetched=${ORW_DATA:-$ORW_ROOT/data}/models/ddpm-cifar10
if [ -d "$fetched" ]; then agree "$fetched" 2 1; else skip "ddpm-cifar10 is not fetched"; fi
done_testing
