#!/bin/sh
# timeout.t - a design that only ran out of time is tried again under a longer limit, and no other one is.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
# The second call, of the trial, and the twelfth hang; the tenth raises.
cat > score.py << 'END'
import time
def reward(x):
    with open("calls", "a") as log:
        log.write(f"{x.tolist()}\n")
    call = len(open("calls").readlines())
    if call in (2, 12):
        time.sleep(100)
    if call == 10:
        raise ValueError("no such beam")
    return x[:, 0]
END
tune() {
    run "$BUILD/bin/orw" tune "$ORW_ROOT/examples/beams.csv" score.py --out out --calls 16 --jobs 1 --set model.mlp_width=8 \
        --set pretrain.updates=2 --set finetune.updates_per_round=1 --set finetune.screen=2 "$@"
}
counts() { echo "$status $(wc -l < calls) $(sort -u calls | wc -l) $(sed 1d out/best.csv | wc -l)"; }
tune --set reward.timeout=2
is "$(counts)" "0 16 16 13" "three of 16 calls fail"
like "$out" 'failed calls  *3; 2 ran out of time' "and the summary counts them"
tune --set reward.timeout=2
is "$(counts)" "0 16 16 13" "the same limit costs no call"
cp -R out both
tune --set reward.timeout=50
is "$(counts)" "0 18 16 15" "a longer one tries the two late designs again"
like "$out" 'failed calls  *1$' "which leaves the one that raised"
tune --set reward.timeout=90
is "$(counts) $(grep -c 'goes on' tap.err)" "0 18 16 15 0" "after that the search is complete"
rm -r out
mv both out
head -n 16 calls > first
mv first calls
tune --set reward.timeout=50 --calls 18 --jobs 2
is "$(counts)" "0 20 18 17" "the budget may grow at the same time"
done_testing
