#!/bin/sh
# changed_reward.t - a search that goes on with another reward says what that costs beyond its budget.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
cat > score.py << 'END'
import os
def reward(x):
    with open("calls", "a") as log:
        log.write(f"{x.tolist()}\n")
    if len(open("calls").readlines()) == 13:
        os.kill(os.getppid(), 9)
    return x[:, 0]
END
designs() {
    run "$BUILD/bin/finetune" "$ORW_ROOT/examples/designs.conf" --out out --set "data.set=table:$ORW_ROOT/examples/beams.csv" \
        --set reward=python:score.py --set model.mlp_width=8 --set pretrain.updates=2 --set finetune.updates_per_round=1 \
        --set finetune.screen=2 --set finetune.calls=20 --set evaluate.count=3 --set checkpoint.rounds=1 "$@"
}
designs
echo '# edited' >> score.py
designs
like "$status $(grep error: tap.err)" '^2 .*--allow-change.*beyond the budget' "the refusal says so"
designs --allow-change
like "$err" '^warning: .*best.csv.* 3 best .*beyond the budget' "and so does a warning"
is "$status $(sort -u calls | wc -l) $(($(wc -l < calls) <= 20 + 1 + 8 + 3))" "0 20 1" \
    "besides the interrupted call, only the first and the best designs are scored again"
done_testing
