# shellcheck shell=sh
# best_of_n.t - the baseline without training: its evaluations against the samples of its rounds, resuming on other ranks, and classes.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw launcher=''
best() {
    # shellcheck disable=SC2086 # the launcher has options
    $launcher "$orw" run "$ORW_ROOT/examples/digits.conf" --set reward=brightness --set run.main.method=best_of_n --set run.main.alpha=0 \
        --set finetune.batch=10 --set finetune.rounds=5 --set evaluate.count=12 --set evaluate.every=1 --set samples.every=1 \
        --set parallel.piece=4 --set solver.steps=1 "$@"
}
folder=digits/runs/best_of_n-alpha0-seed1
column() { # column FILE TABLE NAME
    "$orw" export "$1" "$2" | awk -v name="$3" '/^#/ { for (i = 2; i <= NF; i++) if ($i == name) at = i - 1; next } { print $at }'
}
rewards() { for file; do column "$file" samples reward; done | sort -g -r; }
mean() { awk '{ sum += $1 } END { printf "%.5f", sum / NR }'; }
digest() { "$orw" info "$1" | grep 'parameters@xxh64' || echo "none in $1"; }

run best --out whole
is "$status" 0 "best_of_n runs" || tap_show stderr "$err"
samples=whole/$folder/samples
is "$(rewards "$samples"/round-*.h5 | wc -l)" 50 "five rounds are scored"
is "$(rewards "$samples/final.h5")" "$(rewards "$samples"/round-*.h5 | head -n 12)" "the last evaluation has the twelve best of their samples"
evaluated() { column "whole/$folder/run.h5" evaluation reward_mean | sed -n "$(($1 + 1))p" | mean; }
is "$(evaluated 2)" "$(rewards "$samples"/round-00000[01].h5 | head -n 12 | mean)" "an earlier one has the best until then"
is "$(evaluated 1)" "$({ rewards "$samples/round-000000.h5"; column whole/digits/runs/base/samples/final.h5 samples reward | tail -n 2; } | mean)" \
    "and while there are too few, the base model's samples fill up"
is "$(digest "whole/$folder/policy.h5")" "$(digest whole/digits/runs/base/policy.h5)" "nothing is trained"

run best --out resumed --set finetune.rounds=3 --set checkpoint.keep=true
launcher="$ORW_MPIRUN -n 3"
run best --out resumed --extend
launcher=''
is "$(grep -c 'goes on at round 3' tap.err) $("$orw" export "resumed/$folder/run.h5" evaluation)" "1 $("$orw" export "whole/$folder/run.h5" evaluation)" \
    "it resumes on three ranks with the same evaluations"

is "$(best --runs --control | wc -l)" 1 "it needs no control"

# Batches of 12 begin at another of the ten classes in each round.
run best --out classes --set base.init=photos --set finetune.batch=12 --set finetune.rounds=3 --set evaluate.count=10 --set evaluate.every=3
best_of_each() {
    for file; do "$orw" export "$file" samples; done |
        awk '/^#/ { for (i = 2; i <= NF; i++) at[$i] = i - 1; next } { c = $NF; r = $at["reward"]; if (!(c in top) || r > top[c]) top[c] = r }
            END { for (c in top) print c, top[c] }' | sort
}
is "$(best_of_each "classes/$folder/samples/final.h5" | tee kept | wc -l) $(cat kept)" "10 $(best_of_each "classes/$folder"/samples/round-*.h5)" \
    "each class keeps its own best sample"
done_testing
