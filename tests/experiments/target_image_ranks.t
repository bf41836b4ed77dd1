# The smoke profile, made smaller, on 1 to 4 ranks gives the same models, metrics and samples; a second call does nothing. (Killed
# runs: chaos.t.)
. "$ORW_ROOT/tests/tap.sh"

program=$BUILD/bin/target_image
config=$("$ORW_ROOT/tests/smoke" smoke fast)
launcher=$ORW_MPIRUN
needs h5diff
command -v mpirun > /dev/null || [ -n "${MPIRUN:-}" ] || skip_all "mpirun is not installed"
short='--set pretrain.updates=4 --set pretrain.batch=16 --set classifier_a.updates=4 --set classifier_a.batch=16 --set classifier_b.updates=4
    --set classifier_b.batch=16 --set finetune.rounds=2 --set finetune.batch=16 --set evaluate.count=16 --set solver.steps=2 --set quality.images=100'

# same A B NAME: A and B hold the same HDF5 files, equal but for timings and provenance.
same() {
    different=$("$ORW_ROOT/scripts/same-results.sh" "$1" "$2" | paste -sd ' ' -)
    is "$different" "" "$3"
}

mkdir nothing
fails "hold no HDF5 file" "two empty folders are not called the same" "$ORW_ROOT/scripts/same-results.sh" nothing nothing
# shellcheck disable=SC2086
"$program" "$config" $short --out one > one.log 2>&1
is $? 0 "the smoke profile runs on one rank, without mpirun"
files=$(find one -name '*.h5' | wc -l)
[ "$files" -ge 16 ]
report $? "it wrote models, runs and samples ($files files)"
[ -z "$(find one -name '*.partial' -o -name 'checkpoint*.h5')" ]
report $? "and left no partial files and no checkpoints"

for ranks in 2 3 4; do
    # shellcheck disable=SC2086
    $launcher -n $ranks "$program" "$config" $short --out "ranks$ranks" > "ranks$ranks.log" 2>&1
    is $? 0 "it runs on $ranks ranks"
    same one "ranks$ranks" "$ranks ranks give the bits of one"
done

before=$(find one -name '*.h5' -exec ls -l --time-style=full-iso {} + | sort)
# shellcheck disable=SC2086
"$program" "$config" $short --out one > again.log 2>&1
is "$?:$(find one -name '*.h5' -exec ls -l --time-style=full-iso {} + | sort)" "0:$before" "a second call touches nothing"

done_testing
