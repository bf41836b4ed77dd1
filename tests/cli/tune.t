# shellcheck shell=sh
# tune.t - orw tune: README's commands on small budgets, the summary against the reward's own log, continuing, and refusals.
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
ln -s "$BUILD" build
ln -s "$ORW_ROOT/examples" examples
orw=$BUILD/bin/orw
small='--set parallel.shards=4 --set finetune.batch=32 --set finetune.minibatch=16 --set evaluate.count=32 --set solver.steps=2 --set finetune.final_share=1'
untargeted=$small small="$small --best-of 20 --set finetune.target_distance=0.32"
readme() { sh -c "$(cat "$ORW_ROOT/README.md" "$ORW_ROOT/docs/tune.md" | grep -m 1 "^build/bin/orw tune $1") $2"; }
policy() { "$orw" info "$1" | grep 'parameters@xxh64' || echo "none in $1"; }
summary() { sed -n "s/^$1  *//p" tap.out; }
cat > mine.py << 'END'
import os
def reward(images):
    ink = (images > 0).sum(axis=(1, 2, 3))
    with open("calls", "a") as log:
        log.write("".join(f"{value}\n" for value in ink))
    if os.path.exists("kill") and len(open("calls").readlines()) > 600:
        os.remove("kill")
        os.kill(os.getppid(), 9)
    if os.path.exists("raise") and len(open("calls").readlines()) > 4:
        raise ValueError("no licence")
    return ink
END

run readme digits-latent "$small --minimise --calls 530 --jobs 2"
is "$status" 0 "a model and a Python file" || tap_show stderr "$err"
for file in policy.h5 samples.h5 before-after.png tune.conf; do exists "results/mine/$file" "$file is at the top"; done
like "$(tr -d '\n' < results/mine/report.html)" "<h1>digits-latent, .*minimise mine.py</h1>.\{0,99\}mean reward</dt><dd>$(summary 'mean reward')<" \
    "the report names model and reward, and begins with the summary"
if command -v gnuplot > /dev/null; then
    like "$(grep -o '.\{9\}α from 0.05' results/mine/report.html)" "adaptive" "and the report, which does not pass the first α off as fixed"
    is "$(grep -vc '^#' results/mine/figures/data/tune/reward_vs_update.1.dat)" 13 "its curve has every round between the two evaluations"
fi
is "$(summary 'reward calls') $(wc -l < calls)" "at most 520 484" "every call is counted, and another round would exceed the budget"
sed -n 5,36p calls > before
tail -n 32 calls > after
mean() { awk '{ sum += $1 } END { printf "%.4g", sum / NR }' "$1"; }
is "$(summary 'mean reward')" "$(mean before) before, $(mean after) after" "the summary has the reward's own sign and values"
error() { awk '{ s += $1; q += $1 * $1 } END { printf "%.2g", sqrt((q - s * s / NR) / (NR - 1) / NR) }' "$1"; }
like "$out" "standard errors $(error before) and $(error after), from 32 and 32" "with their standard errors"
wins=$(awk 'NR == FNR { b[NR] = $1; next } { for (i in b) w += ($1 < b[i]) + ($1 == b[i]) / 2 } END { printf "%.0f", 100 * w / 32 / 32 }' before after)
like "$(summary 'win rate')" " $wins%" "the win rate is that of all pairs"
run test "$wins" -gt 60
is "$status" 0 "and --minimise has lowered the reward"

# From here on the report fails, which saves its time.
mkdir broken
ln -s /bin/false broken/perl
PATH=$PWD/broken:$PATH
fails 'calls.*at least 588' "too few calls to continue" readme digits-latent "$small --minimise --calls 560"
touch kill
run readme digits-latent "$small --minimise --calls 700 --jobs 1"
like "$err" 'at round 12' "a larger budget continues the run"
run readme digits-latent "$small --minimise --calls 700 --jobs 1"
is "$(summary 'reward calls') $(wc -l < calls)" "at most 688 644" "the budget covers the earlier evaluation and a round that a kill has wasted"
is "$status $(grep -c '^warning: report.html' tap.err)" "0 1" "a failed report is only a warning"
unlike "$(summary results)" report.html "and is not named among the results"

folder=tune/runs/orw-alpha0.05-seed1
extend() { "$@" run results/mine/tune.conf --out results/mine --extend --set "finetune.call_limit=$limit"; }
limit=755
run extend "$orw"
is "$status $(cat "results/mine/$folder/calls.txt")" "0 688" "a run that ended early stays complete if no round fits"
limit=10000
run "$orw" run results/mine/tune.conf --out results/mine --extend --set finetune.call_limit=756 --plan
unlike "$status $(tail -n 1 tap.out)" '^[^0]\|complete' "with room for a round, the plan has a job for it"
rm calls
touch raise
# shellcheck disable=SC2086
run extend $ORW_MPIRUN -n 2 "$orw"
rm raise
like "$status $err" 'error: .*no licence' "a larger limit continues it, until the reward raises"
# The count includes the trial's calls at the start.
is "$(cat "results/mine/$folder/calls.txt") $(($(wc -l < calls) < 32))" "$((688 + $(wc -l < calls))) 1" "which costs only the samples that it got"
run extend "$orw"
run "$orw" run results/mine/tune.conf --out again
is "$(policy "results/mine/$folder/policy.h5")" "$(policy "again/$folder/policy.h5")" "the continued run has the model of a fresh run on one rank"

cp results/mine/tune.conf kept.conf
run readme digits-latent "$small --minimise --calls 300"
is "$status $(cmp kept.conf results/mine/tune.conf)" "2 " "a smaller budget is refused, and tune.conf stays"
budget=$(sed -n 's/.*expected --calls \([0-9]*\) or more.*/\1/p' tap.err)
run readme digits-latent "$small --minimise --calls $((budget - 1)) --prepare"
below=$status
run readme digits-latent "$small --minimise --calls $budget --prepare"
is "$below $status" "2 0" "the message names the least budget that is taken"
run readme digits-latent "$small --minimise --calls 1000 --prepare"
like "$out" '^orw submit .* --extend' "a longer run is submitted from its end"
echo 'def reward(images): return 0 * images.sum(axis=(1, 2, 3))' > mine.py
run readme digits-latent "$small --minimise --calls 300 --jobs 1"
like "$out" 'learnt nothing' "an edited reward starts again, and a constant one teaches nothing"
run readme digits-latent "$small --calls 300 --jobs 1 --control --set weight.control_variate=1"
like "$(summary control)" 'on a random reward' "the summary says when a control has a random reward"
unlike "$out" blank "it mentions no blank pictures"
echo 'def reward(images): return -images.std(axis=(1, 2, 3))' > mine.py
run readme digits-latent "$untargeted --calls 2000 --jobs 1 --alpha 0 --set finetune.rate=3e-3"
like "$(summary quality)" '^0% .* nearly blank before, \([6-9].\|100\)% after' "unless their share has grown"

run readme examples/beams.csv "--calls 60 --fix width_mm=150 --fix 'web_mm<=9' --set pretrain.updates=20 --jobs 1"
is "$status $(head -n 1 results/beams/best.csv)" "0 width_mm,height_mm,web_mm,flange_mm,reward" "a table gives best.csv"
is "$(awk -F, 'NR > 1 && ($1 != 150 || $3 > 9)' results/beams/best.csv)" "" "which obeys both constraints"
is "$(summary 'reward calls')" 60 "its calls are reported"
like "$("$orw" info results/beams/samples.h5)" 'rows.*1000' "and there are fresh draws"

run readme examples/beams.csv "--calls 60 --fix width_mm=150 --fix 'web_mm<=9' --set pretrain.updates=20 --jobs 1 --control"
logged=$("$orw" export results/beams/tune/runs/orw-tau0-*/run.h5 evaluation | awk 'END { printf "%.4g", $5 }')
like "$(summary control)" "^mean reward $logged after training without the reward" "--control adds the control's own mean reward"
like "$err" '^cost: at most 60 reward calls for the control' "and tells its cost"

cp results/beams/best.csv start.csv
sed '1s/$/,from_table/; 2,$s/$/,0/' start.csv > marked.csv
run "$orw" tune marked.csv examples/beams.py --scores reward --out marked --prepare --keep-scores --allow-change
like "$(cat marked/tune.conf)" '^data.drop = "*from_table"*$' "a best.csv gives designs and scores, and no further column"
like "$out" '^orw submit .* --keep-scores --allow-change' "the options for a change reach the jobs"
run "$orw" tune start.csv examples/beams.py --out plain --prepare
like "$(cat plain/tune.conf) $err" 'data.drop = "*reward' "without --scores its rewards are left out"

fails 'best.csv.*input' "a table that the results would replace" "$orw" tune results/beams/../beams/best.csv mine.py --out results/beams --scores reward
fails 'policy.h5.*input' "or a model" "$orw" tune results/mine/policy.h5 mine.py --out results/mine/
mkdir own && echo mine > own/report.html
fails 'own/report.html' "a file of the user's that they would replace" "$orw" tune start.csv mine.py --out own --drop reward
if command -v flock > /dev/null; then
    cp plain/tune.conf kept.conf
    fails 'another program' "a second command on one --out" flock plain/.tune.lock "$orw" tune start.csv mine.py --out plain --prepare
    fails 'another program' "or one beside its jobs" flock results/beams/tune/.lock "$orw" tune start.csv mine.py --out results/beams --prepare
    is "$(cmp kept.conf plain/tune.conf)" "" "changes nothing"
fi

"$orw" export --images 'photos/' sprites:1:40 2> /dev/null
cp mine.py "it's #1.py"
run "$orw" tune photos "it's #1.py" --out folder --prepare --set pretrain.batch=8 --set autoencoder.batch=8
like "$out" '^orw submit folder/tune.conf' "--prepare prints what to submit"
like "$(cat folder/tune.conf)" '^data.set = folder:photos$' "a folder goes before a model of the same name"
run "$orw" run folder/tune.conf --out folder --cost
is "$status $(ls folder)" "0 tune.conf" "an odd file name survives in tune.conf, and nothing has run"

fails 'out.*pictures' "results among the pictures" "$orw" tune photos mine.py --out ./photos/new/tuned
fails 'calls.*at least' "too small a budget" "$orw" tune digits-latent mine.py --out bad --calls 100
fails 'nowhere.csv' "a missing table" "$orw" tune nowhere.csv mine.py --out bad
fails 'depth' "an unknown column" "$orw" tune examples/beams.csv examples/beams.py --out bad --fix depth=1
fails 'Design ID' "an unknown column to drop" "$orw" tune examples/beams.csv examples/beams.py --out bad --drop web_mm --drop 'Design ID'
fails 'fix.*table' "a constraint on pictures" "$orw" tune digits-latent mine.py --out bad --fix depth=1
fails 'one run' "several seeds" "$orw" tune digits-latent mine.py --out bad --seed 1,2
fails 'minimise' "a sum to minimise" "$orw" tune digits-latent 'brightness + jpeg_size' --out bad --minimise
fails 'no reward' "no reward" "$orw" tune digits-latent --out bad
run test -e bad
is "$status" 1 "none of these has written anything"

if has_python orw cloudpickle; then
    ORW=$orw PYTHONPATH=$ORW_ROOT/python PYTHONDONTWRITEBYTECODE=1 run python3 "$ORW_ROOT/tests/python/tuning.py"
    report "$status" "orw.tune" || tap_show stderr "$err"
else
    skip "the Python package is not installed: scripts/dev/python.sh does that"
fi
done_testing
