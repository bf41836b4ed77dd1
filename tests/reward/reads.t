#!/bin/sh
# reads.t - the files that a python: reward reads are parts of it, and those that it writes are not.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy h5py || skip_all "no Python with NumPy and h5py: scripts/dev/python.sh makes one"
no_mpi_daemon
export PYTHONDONTWRITEBYTECODE=1
mkdir -p project/code project/elsewhere && cd project || exit 2
cat > code/sim.py << 'END'
import os, pathlib, subprocess, sys
import h5py
getattr(sys, "path").append("else" + "where")  # which the source does not show
exec("import hidden")
unit = float(open("unit.txt").read())
def reward(images):
    offset = float(pathlib.Path(__file__).with_name("offset.txt").read_text())
    with h5py.File(pathlib.Path("elsewhere") / "table.h5") as table:
        offset += table["x"][()]
    subprocess.run(["./solver", "mesh.dat", "solved.txt"], check=True)
    count = int(open("count.txt").read())
    with open("count.txt", "w") as file:
        file.write(str(count + 1))
    return unit * hidden.factor * images.mean(axis=(1, 2, 3)) + offset + float(open("solved.txt").read())
END
# shellcheck disable=SC2016
printf '#!/bin/sh\ncat "$1" > "$2"\n' > solver && chmod +x solver
echo 'factor = 1' > elsewhere/hidden.py
for file in unit.txt code/offset.txt mesh.dat solved.txt count.txt; do echo 1 > $file; done
table() { python3 -c "import h5py; h5py.File('elsewhere/table.h5', 'w')['x'] = $1"; }
table 1
train() {
    run "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/1/tiny.conf" --out out --set reward=python:code/sim.py --set finetune.rounds=1 \
        --set pretrain.updates=1 --set reward.piece=8 "$@"
}
changed() { sed -n 's/^warning: the reward has changed: \(.*\)\. [A-Z].*/\1/p' tap.err | sed 's/\. [A-Z].*//; s/, /\n/g' | sort | xargs; }

train
is "$status" 0 "a first run" || tap_show stderr "$err"
cd .. && mv project moved && cd moved || exit 2
train --complete
is "$status" 0 "what the reward and its solver write is no part of it, nor is the project's place" || tap_show stderr "$out$err"

for file in unit.txt code/offset.txt mesh.dat; do echo 2 > $file; done
echo 'factor = 2' > elsewhere/hidden.py
echo '# mended' >> solver
table 2
train
is "$(changed)" "../elsewhere/hidden.py ./elsewhere/table.h5 ./mesh.dat ./solver ./unit.txt offset.txt" "each file that it has read, imported or run is named"
like "$err" "seed1 was made with other settings" "and the run is made again"

echo 3 > unit.txt
train --keep-scores
is "$status $(changed) $(grep -c 'other settings' tap.err)" "0 ./unit.txt 0" "--keep-scores keeps the run"
train --complete
is "$status" 0 "also afterwards"
echo 4 > unit.txt
train --complete
isnt_complete=$status
echo 3 > unit.txt
train --complete
is "$((isnt_complete != 0)) $status" "1 0" "a further change counts, until it is undone"
done_testing
