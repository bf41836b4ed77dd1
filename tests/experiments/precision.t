# model.precision = bf16, from the base model to fine-tuning: results of their own, with the same bits on any number of ranks; what is
# interrupted goes on in its own precision alone.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/experiments/places.sh"

launcher=$ORW_MPIRUN
needs h5diff
command -v mpirun > /dev/null || [ -n "${MPIRUN:-}" ] || skip_all "mpirun is not installed"
half='--set model.precision=bf16'
identity() { "$BUILD/bin/orw" export --provenance "$1/$one/policy.h5" | sed -n 's/^identity\t//p'; }
differing() { "$ORW_ROOT/scripts/same-results.sh" "$1" "$2" | paste -sd ' ' -; }

once f32
is "$status" 0 "float32: $err"
# shellcheck disable=SC2086
once one $half
is "$status" 0 "bfloat16: $err"
# shellcheck disable=SC2086
run $launcher -n 2 "$program" "$config" $tiny $half --out two
is "$status" 0 "bfloat16 on two ranks"
is "$(differing one two)" "" "two ranks give the bits of one"
like "$(differing one f32)" "base/model.h5.*$one/policy.h5" "they are not those of float32, before and in fine-tuning"
unlike "$(differing one f32)" "classifier_" "but the classifiers' are"
like "$(identity one)" "model.precision = bf16" "the precision is part of a result's identity"

# shellcheck disable=SC2086
stop cut $half
before=$(state cut)
once cut --set finetune.updates_per_round=40
is "$status" 2 "an interrupted run does not go on in float32"
is "$(state cut)$(moved cut)" "$before" "and nothing was moved or made"
# shellcheck disable=SC2086
once cut --set finetune.updates_per_round=40 $half
is "$status" 0 "but in its own precision: $err"
exists "cut/$one/policy.h5" "to its end"
fails 'model.precision = "f16": expected one of auto|f32' "a precision that there is not" "$program" "$config" --set model.precision=f16
done_testing
