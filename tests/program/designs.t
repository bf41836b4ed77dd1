#!/bin/sh
# designs.t - a search on a budget, whose calls the reward itself counts: through kills, on two ranks, and when it is raised.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
awk 'BEGIN {
    print "a,b,metal,result"
    for (i = 0; i < 60; i++) print sin(i) "," cos(3 * i) "," (i % 2 ? "iron" : "zinc") "," (i % 3 ? "" : 100 + i)
    print "0,1,zinc,102"
}' > parts.csv
cat > score.py << 'END'
import os
leaked = []
def reward(x):
    leaked.append(x)
    if len(leaked) == int(os.environ.get("CRASH_AT", -1)):
        os._exit(1)
    with open(os.environ["CALLS"], "a+") as log:
        log.seek(0)
        made = len(log.readlines())
        if made == int(os.environ.get("KILL_AFTER", -1)):
            os.kill(os.getppid(), 9)
            os._exit(0)
        log.write("".join(f"{row.tolist()}\n" for row in x))
    if os.path.exists("broken") or made >= int(os.environ.get("BREAK_AFTER", 1000)) or x[0, 0] < -0.7:
        raise ValueError
    return float(x[0, 0])
END
cat > my.conf << END
inherit = $ORW_ROOT/examples/designs.conf
reward = python:score.py
data.set = table:parts.csv
data.drop = result
model.mlp_width = 16
pretrain.updates = 60
pretrain.batch = 32
evaluate.count = 8
parallel.shards = 2
checkpoint.rounds = 2
finetune.screen = 16
finetune.updates_per_round = 8
finetune.calls = 61
finetune.batch = 6
finetune.rate = 1e-2
END
launcher=
designs() {
    name=$1
    shift
    CALLS=$name.calls $launcher "$BUILD/bin/finetune" my.conf --out "$name" "$@"
}
calls() { echo "$(wc -l < "$1.calls") $(sort -u "$1.calls" | wc -l)"; }
best() { cat "$1"/designs/runs/orw-*-seed1/best.csv; }

run designs one
is "$status $(calls one)" "0 61 61" "the budget is spent exactly, on different designs"
is "$(best one | head -n 1)" a,b,metal,reward "best.csv has the table's columns, then the reward"
is "$(best one | awk -F, '$1 == $4' | sort -s -t, -k4,4gr)" "$(best one | sed 1d)" "each row has its own reward, best first"
is "$(best one | sed 1d | wc -l)" "$(tr -d '[' < one.calls | awk -F, '$1 >= -0.7' | wc -l)" "all designs are there, except failures"
"$BUILD/bin/orw" sample one/designs/runs/orw-*-seed1/policy.h5 drawn.csv --count 50 2> /dev/null
is "$(awk -F, 'NR > 1 { sum += $1 } END { print (sum / 50 > 0.4) }' drawn.csv)" 1 "the policy has learnt from the archive"
evaluated() { "$BUILD/bin/orw" export --rows - one/designs/runs/"$1"/samples/final.h5 | awk 'NR > 1 { print $1 }'; }
is "$(evaluated orw-alpha0.3-seed1)" "$(best one | awk -F, 'NR > 1 && NR <= 9 { print $1 }')" "the last evaluation measures the best designs"
is "$(evaluated base | xargs printf '%.5f\n')" "$(head -n 8 one.calls | tr -d '[' | cut -d , -f 1 | xargs printf '%.5f\n')" "and the base model's the first"
run designs short --set finetune.calls=27 --set evaluate.count=2
is "$(sort short.calls)" "$(head -n 27 one.calls | sort)" "neither the budget nor evaluate.count changes the calls"

launcher='env KILL_AFTER=31'
run designs killed
is "$(calls killed)" "31 31" "a run is killed within a round"
for file in killed/designs/scores/*; do tail -n 1 "$file" | head -c 36 > torn && cat torn >> "$file"; done
launcher='env KILL_AFTER=43'
run designs killed --set checkpoint.seconds=0
launcher="$ORW_MPIRUN -n 2"
run designs killed
launcher=
is "$status $(calls killed)" "0 61 61" "it continues on two ranks, past a torn line"
like "$err" ' 61 reward calls' "as the log says"
policy() { "$BUILD/bin/orw" info "$1"/designs/runs/orw-*-seed1/policy.h5 | grep 'parameters@xxh64' || echo "none in $1"; }
is "$(policy killed) $(best killed)" "$(policy one) $(best one)" "to the same model and designs"

launcher='env KILL_AFTER=9'
run designs moved --set finetune.calls=27 --set checkpoint.rounds=9
launcher=
run designs moved --set finetune.calls=27 --set finetune.spacing=0.7 --allow-change
is "$status $(calls moved) $(head -n 10 moved.calls)" "0 27 27 $(head -n 10 one.calls)" "a run that would now choose otherwise scores what it had proposed"

launcher='env BREAK_AFTER=25'
run designs outage --set finetune.calls=90
launcher=
like "$status $(grep error: tap.err)" '^2 .*failed.*in a row' "a reward that stops working ends the run"
is "$(($(wc -l < outage.calls) < 60))" 1 "before the budget is spent"
run designs outage --set finetune.calls=90
is "$status $(calls outage)" "0 90 90" "and the same command spends the rest"

run designs one --extend --set finetune.calls=90
is "$status $(calls one)" "0 90 90" "a larger budget continues a finished run"
is "$(designs one --set finetune.calls=90 2>&1 | grep -c 'complete, but')" 0 "which is no change to warn of afterwards"
unlike "$err" warning "without a warning"
best one > longer
is "$(best killed | grep -cvxFf longer)" 0 "and keeps its designs"

launcher='env CRASH_AT=20'
run designs killed --set finetune.rate=2e-2
launcher=
is "$(best killed | sed 1d | wc -l) $(grep -c 'gets no score' tap.err)" \
    "$((61 - $(sed -n 's/.* reward calls, \([0-9]*\) failed.*/\1/p' tap.err))) 0" \
    "other settings in the same folder get the whole budget, and a leak fails no design"

run designs given --set data.scores=result --set data.fix=metal=zinc --set 'reward=-1*python:score.py'
is "$status $(calls given)" "0 61 61" "the table's scores cost no call"
like "$err" 'warning: data.scores.*sign' "a warning says that they have another scale than the reward"
is "$(best given | tail -n 11 | awk -F, '$4 > 1 { printf "%s ", $4 }')" "101 106 112 118 124 130 136 142 148 154 " \
    "equal rows have their mean, changed rows no score, and a minimised reward its own sign"
is "$(best given | awk -F, '$5 != ($4 > 1)')" a,b,metal,reward,from_table "a column marks the table's own rows"

ORW=$BUILD/bin/orw perl -I"$ORW_ROOT/analysis/lib" -MRepro::Export -e 'Repro::Export::export_run(@ARGV)' given/designs/runs/orw-*-seed1 . exported
is "$(awk -F '\t' 'NR == 2 { printf "%.5g", -$4 }' exported/best.tsv)" "$(best given | awk -F, 'NR == 2 { printf "%.5g", $4 }')" \
    "the report gets the search's best design, with the reward's sign"

run designs one --control --run no-reward
before=$(calls one)
run designs one --control --run no-reward --set 'reward=-1*python:score.py'
is "$status $(calls one)" "0 $before" "a control chooses the same designs for the opposite reward"

awk 'BEGIN { print "a,b,result"; for (i = 0; i < 49; i++) if (i % 4) print i % 7 "," int(i / 7) ",1" }' > grid.csv
run designs grid --set data.set=table:grid.csv --set data.scores=result --stage rewards
is "$status $(tr -d '[]' < grid.calls | awk -F, '($1 + 7 * $2) % 4' | wc -l)" "0 0" "the trial avoids designs that have a score"

launcher="$ORW_MPIRUN -n 2"
run designs one --extend --set finetune.calls=93
launcher=
is "$status $(wc -l < one.calls)" "0 $((${before% *} + 3))" "three more calls make three more designs"

cat > lookup.py << 'END'
import numpy as np
rows = np.loadtxt("parts.csv", "f4", delimiter=",", skiprows=1, usecols=(0, 1))
def reward(x):
    return float((rows == x[0, :2]).all(axis=1).any())
END
run designs rows --set reward=python:lookup.py --set finetune.calls=20 --set weight.tau=0 --set pretrain.updates=1
is "$status $(awk -F, '$4 == 1' rows/designs/runs/orw-*/best.csv | wc -l)" "0 8" "the first designs are rows of the table, to the last digit"

# Only the table's unscored row has the highest value in every column. An untrained flow does not draw it.
awk 'BEGIN { print "a,b,c,d,e,f,g,h,result"; for (i = 1; i <= 60; i++) {
    sum = 0; for (k = 1; k <= 8; k++) { x = i == 30 ? 0.5 : sin(i * k * k + k) / 2; sum += x; printf "%.4f,", x } print i == 30 ? "" : sum } }' > wide.csv
echo 'def reward(x): return x.sum(axis=1)' > sum.py
run designs wide --set data.set=table:wide.csv --set data.scores=result --set reward=python:sum.py --set finetune.calls=8 --set pretrain.updates=1
like "$(best wide | sed -n 2p)" '^\(0.5,\)\{8\}4,0$' "a row without a score is a candidate"

run designs few --set 'data.fix=a=0|1, b=1'
is "$status $(calls few)" "0 4 4" "a run ends when there is no new design"
like "$err" 'warning: .* 57 calls' "and says what is left"

sed '2s/zinc/Zinc/; 3s/iron/irno/; 4s/zinc/lead/' parts.csv > stray.csv
run "$BUILD/bin/orw" export --rows - table:stray.csv --set data.drop=result --set 'data.fix=a=0..50, b=0..inf'
is "$(grep -o "'[a-zA-Z]*' beside" tap.err | xargs)" "Zinc beside irno beside" "stray spellings get a warning, and a rare category none"
is "$(grep -o "^warning: data.fix: column '.'" tap.err)" "warning: data.fix: column 'a'" "so does a finite bound far beyond the table"

fails 'finetune.calls.*at least 8' "a budget that is too small" designs bad --quiet --set finetune.calls=7
fails 'finetune.replay.*finetune.calls' "replay without a budget" designs bad --quiet --set finetune.calls=0
fails 'data.scores.*results' "an unknown column" designs bad --quiet --set data.scores=results
touch broken
run designs bad
is "$status $(calls bad)" "2 40 40" "a reward that always fails is refused within the budget"
rm broken
run designs bad --stage rewards
is "$status" 0 "and is tried again"
rm bad.calls
echo '# edited' >> score.py
run designs bad --stage rewards
is "$status $(calls bad)" "0 8 8" "an edited reward gets no stored score"
done_testing
