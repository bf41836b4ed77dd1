# The smoke profile of the text-image experiment: the same bits on one and on two ranks, a second call does nothing; bad input is
# refused in one line.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon

program=$BUILD/bin/text_image
config=$ORW_ROOT/experiments/text_image/smoke.conf
launcher=$ORW_MPIRUN
[ -x "$program" ] || skip_all "text_image is not built"

run "$program" --help
like "$out" "raft.keep" "--help lists the methods' keys"
fails "scenes.*3 objects" "three objects" "$program" "$config" --set scenes.objects=3 --out bad
fails "nowhere/names.tsv" "sprites that are not there" "$program" "$config" --set data.directory=nowhere --out bad
fails "reward: unknown reward 'beauty', the nearest one is .*preference" "an unknown reward" "$program" "$config" --set reward=beauty --out bad
fails "lora.rank.*4000.*32" "adapters wider than the network" "$program" "$config" --set lora.rank=4000 --out bad
fails "lora.alpha = .0.: expected" "adapters scaled by nothing" "$program" "$config" --set lora.alpha=0 --out bad
fails "prompts.others_samples: found 3 .*multiple of parallel.shards, 4" "samples that the shards do not divide" "$program" "$config" \
    --set prompts.others_samples=3 --out bad
fails "scenes.nouns.*2.*at least 3" "two nouns" "$program" "$config" --set scenes.nouns=2 --set scenes.held_out=0 --out bad
fails "prompts.*60 seen.*candidates" "more prompts than candidates" "$program" "$config" --set prompts.seen=60 \
    --set prompts.candidates=20 --out bad
fails "prompts: none chosen" "no prompts" "$program" "$config" --set prompts.seen=0 --set prompts.held_out=0
fails "finetune.batch.*4.*5 prompts" "fewer images than prompts" "$program" "$config" --set finetune.batch=4 --set prompts.seen=4 \
    --out bad
fails "method.*rafft" "an unknown method of a group" "$program" "$config" --set run.lora.method=orw,rafft --out bad
printf 'a cat on the left of a dgo\n' > wrong.txt
fails "wrong.txt.*dgo.*dog" "an unknown word in a prompt, with the nearest one" "$program" "$config" --set prompts.file=wrong.txt \
    --out bad
printf 'a cat\n' > alone.txt
fails "alone.txt.*two nouns" "a prompt of one object" "$program" "$config" --set prompts.file=alone.txt --out bad
fails "12 / 4 = 3.*multiple of 9.*3 prompts" "groups that a shard does not hold" "$program" "$config" \
    --run own --set run.own.method=dpo --set run.own.alpha=1 --set run.own.dpo.group=3 --out bad
fails "found 4.*at least 6.*3 prompts" "no two samples of a prompt to compare" "$program" "$config" \
    --run own --set run.own.method=sft --set run.own.alpha=1 --set finetune.batch=4 --out bad
fails "found 4 for dual_encoder.batch = 12, expected at most 3" "a dual encoder whose shards have too little to compare" "$program" "$config" \
    --set dual_encoder.batch=12 --out bad
is "$(for profile in "$ORW_ROOT"/experiments/text_image/*.conf; do
    "$program" "$profile" --print-config | awk -v profile="$profile" '/^\[/ { section = $1 } section == "[parallel]" && $1 == "shards" { shards = $3 }
        section == "[dual_encoder]" && $1 == "batch" { batch = $3 } END { if (!(batch >= 4 * shards)) print profile }'
done)" "" "no profile that comes with the source asks for that"
[ ! -e bad/text_image/base ]
report $? "nothing was begun with bad settings"

$program "$config" --out one > one.log 2>&1
is $? 0 "the smoke profile runs on one rank, without mpirun"
for name in base orw-alpha0-seed1 orw-alpha1-seed1 raft-alpha1-seed1 reft-alpha1-seed1 control-alpha0-seed1 orw-lora-alpha1-seed1 \
    orw-detection-alpha1-seed1 orw-preference-alpha1-seed1 raft-lora-alpha1-seed1 raft-detection-alpha1-seed1; do
    [ -f "one/text_image/runs/$name/policy.h5" ] && [ -f "one/text_image/others/$name/run.h5" ]
    report $? "$name is there, and its look at other prompts"
done
found=$("$BUILD/bin/orw" export one/text_image/runs/orw-alpha1-seed1/run.h5 evaluation)
like "$found" "judge_right.*judge_right_held_out.*judge_objects.*variety.*alignment.*detection.*preference.*right_0.*right_2" "what is measured"
is "$(printf '%s\n' "$found" | grep -vc '^#')" 2 "before the first round and after the last"
found=$("$BUILD/bin/orw" export --provenance one/text_image/runs/orw-alpha1-seed1/run.h5)
like "$found" "prompt.0.*a .*" "the provenance names the prompts"
like "$found" "prompt.2.*held out" "and says which were held out from pre-training"
unlike "$found" "prompt.3" "and no others"
is "$(sed -n 's/^held-out \(prompt [0-9]*: \)/\1/p' one.log)" "$("$BUILD/bin/orw" export --provenance one/text_image/others/base/run.h5 |
    sed -n 's/ (held out)$//; s/^prompt\.\([0-9]*\)\t/prompt \1: /p' | grep . || echo none)" "the log names the prompts that are never fine-tuned on"

# same A B: the HDF5 files that differ, but for timings and provenance.
different() {
    for file in $(cd "$1" && find . -name '*.h5' | sort); do
        said=$(h5diff -c --exclude-path /provenance --exclude-path /timing "$1/$file" "$2/$file" 2>&1) && [ -z "$said" ] ||
            echo "$file"
    done
}
if command -v h5diff > /dev/null && { command -v mpirun > /dev/null || [ -n "${MPIRUN:-}" ]; }; then
    $launcher -n 2 "$program" "$config" --out two > two.log 2>&1
    is $? 0 "it runs on two ranks"
    is "$(different one two)" "" "two ranks give the bits of one"
else
    skip "h5diff or mpirun is not installed"
    skip "h5diff or mpirun is not installed"
fi

before=$(find one -name '*.h5' -exec ls -l --time-style=full-iso {} + | sort)
$program "$config" --out one > again.log 2>&1
is "$?:$(find one -name '*.h5' -exec ls -l --time-style=full-iso {} + | sort)" "0:$before" "a second call touches nothing"

run "$program" "$config" --out one --complete
is "$status:$err" "0:" "--complete knows it, without MPI"

# One run alone, which needs its samples cut in another way than the models do.
before=$(ls one/text_image/runs)
$program "$config" --out one --run own --set run.own.method=dpo --set run.own.alpha=0.1 --set run.own.dpo.group=2 --set run.own.parallel.shards=1 > alone.log 2>&1
is "$?:$(ls one/text_image/runs | grep -vxF "$before")" "0:dpo-group2-shards1-alpha0.1-seed1" "--run runs that and nothing beside it"

# Prompts of one's own, on models that are there.
only="--run orw/alpha1-seed1"
printf 'a cat on the left of a dog\na banana under an apple\n' > prompts.txt
# shellcheck disable=SC2086
$program "$config" $only --set prompts.file=prompts.txt --out one > own.log 2>&1
is $? 0 "prompts of one's own"
like "$(cat own.log)" "prompt 1: a banana underneath an apple" "are taken as they are"


# The first candidate is the one that had been chosen; its samples have no reward now.
mkdir -p mute/text_image
for model in base detector dual_encoder preference judge; do cp -R one/text_image/$model mute/text_image; done
$program "$config" --out mute --run orw/alpha1-seed1 --set "reward=command:perl $ORW_ROOT/tests/reward/child.pl mute" --set finetune.on_nan=skip > mute.log 2>&1
is $? 0 "a reward without a number for one caption"
mute=$(sed -n 's/^prompt 0: //p' one.log)
is "$(grep -c "^prompt [0-9]: " mute.log):$(grep -c "^prompt [0-9]: $mute" mute.log)" 3:0 "a prompt without any reward is not taken for the worst one"

done_testing
