#!/bin/sh
# flows.t - networks of PyTorch as flows, and their example.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_torch diffusers peft h5py pandas || skip_all "PyTorch, diffusers and PEFT are not installed (scripts/dev/oracles.sh)"
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
export PATH="$PWD/broken:$PATH" ORW="$BUILD/bin/orw" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1 OMP_NUM_THREADS=1
run "$torch_python" "$ORW_ROOT/tests/python/flows.py"
report "$status" "orw.Flow: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
run "$torch_python" "$ORW_ROOT/examples/tune_network.py"
like "$status $(grep '^win rate' tap.out)" "^0 .* \(8[5-9]\|9[0-9]\)% of the time" "examples/tune_network.py learns without settings"
done_testing
