#!/bin/sh
# reward_history.t - which changes make a reward another one, and what becomes of its scores.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
no_mpi_daemon
export PYTHONDONTWRITEBYTECODE=1
awk 'BEGIN { print "x,y"; for (i = 1; i <= 40; i++) print sin(i) "," cos(3 * i) }' > t.csv
mkdir lib more
echo 'unit = 1000' > lib/physics.py
echo 'from .physics import unit' > lib/units.py
for module in plots late far quoted; do echo pass > $module.py; done
mv far.py more
cat > sim.py << 'END'
"""import quoted"""
import os, sys  # import quoted
from lib import (
    units as quoted)
sys.path.append(os.path.join(os.path.dirname(__file__), "more"))
def reward(x):
    import far, late
    with open("calls", "a") as log:
        log.write(f"{x.tolist()}\n")
    if os.path.exists("kill") and len(open("calls").readlines()) == 3:
        os.kill(os.getppid(), 9)
    return quoted.unit * (2 + x[:, 0])
other = reward
if __name__ == "__main__":
    import plots
END
cat > my.conf << END
inherit = $ORW_ROOT/examples/designs.conf
reward = -1*python:sim.py
data.set = table:t.csv
model.mlp_width = 8
pretrain.updates = 2
evaluate.count = 4
checkpoint.rounds = 1
finetune.calls = 20
finetune.batch = 4
finetune.screen = 2
finetune.updates_per_round = 1
END
designs() { : > calls && run "$BUILD/bin/finetune" my.conf --out out "$@"; }
made() { echo "$status $(wc -l < calls)"; }
compared() { "$BUILD/bin/finetune" my.conf --out out --complete "$@" > /dev/null 2>&1 && echo same || echo other; }
edited() { cp "$1" saved && echo '# edited' >> "$1" && compared && mv saved "$1"; }
best=out/designs/runs/orw-alpha0.3-seed1/best.csv
of_first_unit() { awk -F, 'NR > 1 { old += $3 > 100 } END { print old + 0 " of " NR - 1 }' $best; }

designs
is "$(made)" "0 20" "a search spends its budget" || tap_show stderr "$err"
cp sim.py copy.py
python=$(command -v python3)
for set in 'reward=-1*python:./sim.py' "reward=-1*python:$PWD/copy.py:reward" reward.timeout=9 reward.files=lib/physics.py \
    "python.interpreter=${python%/*}/./python3"; do
    is "$(compared --set "$set")" same "no change: $set"
done
for set in 'reward=-1*python:sim.py:other' reward.files=t.csv 'python.interpreter=python3 -O'; do
    is "$(compared --set "$set")" other "$set is a change"
done
for file in sim.py lib/units.py lib/physics.py late.py more/far.py; do is "$(edited $file)" other "$file is a part"; done
for file in plots.py quoted.py; do is "$(edited $file)" same "$file is none"; done

rm out/designs/rewards.txt
designs --extend --set finetune.calls=28 --set 'reward=-1*python:copy.py' --set reward.timeout=9
is "$(made) $(of_first_unit)" "0 8 28 of 28" "a folder without a record, as 0.4.0 left it, continues under another spelling"
sed -i 's/calls = 20/calls = 28/' my.conf

echo 'unit = 1' > lib/physics.py
designs
like "$err" '^warning: .*changed: lib/physics.py\. .*--keep-scores' "an edited module is named"
is "$(made) $(of_first_unit)" "0 28 0 of 28" "and old scores do not mix with new ones"
designs --keep-scores
is "$(made) $(of_first_unit)" "0 0 0 of 28" "a version with a finished run keeps its own scores"
echo 'unit = 1000' > lib/physics.py
designs
is "$(made) $(of_first_unit)" "0 0 28 of 28" "the earlier version finds its results again"

touch kill
designs --extend --set finetune.calls=40
rm kill
sed -i 's/calls = 28/calls = 40/' my.conf
echo '# mended' >> sim.py
designs
like "$(made) $(tail -n 1 tap.err)" '^2 0 .*interrupted.*changed.*sim.py.*--keep-scores' "an interrupted run is refused before any call"
cp sim.py mended.py
echo 'def' >> sim.py
designs --allow-change
is "$(made)" "2 0" "a version that fails its trial"
mv mended.py sim.py
printf 'reward\tbase 1\nkind\tpyt' >> out/designs/rewards.txt
: > calls
# shellcheck disable=SC2086
run $ORW_MPIRUN -n 2 "$BUILD/bin/finetune" my.conf --out out --extend --keep-scores
is "$(made) $(of_first_unit)" "0 10 40 of 40" "is passed over, as is a torn record, when --keep-scores continues the run on two ranks"
like "$("$BUILD/bin/orw" info ${best%/*}/policy.h5)" 'scores_kept_through  *sim.py' "the provenance has the change"
is "$(compared) $(compared --keep-scores)" "same same" "and the option is needed only once"

cat > count.py << 'END'
import struct, sys, late
while head := sys.stdin.buffer.read(40):
    sys.stdout.buffer.write(struct.pack("<I", 1) + sys.stdin.buffer.read(16)[8:12])
    sys.stdout.flush()
END
sed -i 's|^reward = .*|reward = command:python3 count.py --fast|' my.conf
sed -i 's/calls = 40/calls = 20/' my.conf
designs
is "$status $(compared --set 'reward=command:python3  ./count.py --fast')" "0 same" "a command may be spelt differently too" || tap_show stderr "$err"
is "$(compared --set 'reward=command:python3 count.py --slow') $(edited late.py)" "other other" "its words and modules are parts"

plan() { "$BUILD/bin/finetune" my.conf --out nowhere --plan --set "$1"; }
fails 'pyhton.*python' "--plan refuses a misspelt reward" plan reward=pyhton:sim.py
fails 'simm.py' "or file" plan reward=python:simm.py:other
fails 'evaluate.rewards.*nowhere' "also of one that is only watched" plan evaluate.rewards=command:./nowhere
done_testing
