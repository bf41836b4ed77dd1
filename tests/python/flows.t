#!/bin/sh
# flows.t - networks of PyTorch as flows.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_torch peft h5py pandas || skip_all "PyTorch and PEFT are not installed (scripts/dev/oracles.sh)"
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
export PATH="$PWD/broken:$PATH" ORW="$BUILD/bin/orw" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1 OMP_NUM_THREADS=1
run "$torch_python" "$ORW_ROOT/tests/python/flows.py"
report "$status" "orw.Flow: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
done_testing
