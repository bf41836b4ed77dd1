# shellcheck shell=sh
# fetch.t - data/fetch against the server of hub.py.
. "$ORW_ROOT/tests/tap.sh"
needs curl python3
if has_torch huggingface_hub; then ORW_PYTHON=$torch_python; else ORW_PYTHON=python3; fi
export ORW_PYTHON
passes() {
    run "$ORW_PYTHON" -B "$ORW_ROOT/tests/data/hub.py" "$1"
    report "$status" "$2" || tap_show said "$err"
}
passes Choice "which files of a repository are needed"
passes Curl "CIFAR-10 and pinned models"
if [ "$ORW_PYTHON" = python3 ]; then skip "no huggingface_hub: scripts/dev/oracles.sh"; else passes Repository "any other repository"; fi
done_testing
