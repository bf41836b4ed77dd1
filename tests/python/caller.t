#!/bin/sh
# caller.t - the process that calls orw.tune, or forks of it, answer for its function.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python orw || skip_all "the Python package is not installed: scripts/dev/python.sh does that"
needs pgrep
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
# The source, which may be newer than what is installed.
export PATH="$PWD/broken:$PATH" ORW="$BUILD/bin/orw" PYTHONPATH="$ORW_ROOT/python" PYTHONDONTWRITEBYTECODE=1
run python3 "$ORW_ROOT/tests/python/caller.py"
report "$status" "functions: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
if has_torch diffusers transformers; then
    run "$torch_python" "$ORW_ROOT/tests/python/torch_rewards.py"
    report "$status" "networks: $(grep '^Ran' tap.err)" || tap_show stderr "$err"
else
    skip "PyTorch, transformers and diffusers are not installed (scripts/dev/oracles.sh)"
fi
done_testing
