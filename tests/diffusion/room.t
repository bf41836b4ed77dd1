# shellcheck shell=sh
# room.t - orw tune stores a diffusion model's weights once, and what it has stored goes on and can be moved.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
mkdir -p broken fetched/models # the report fails, which saves its time
ln -s /bin/false broken/perl
cp -r "$ORW_ROOT/tests/diffusion/noise" fetched/models/tiny
PATH=$PWD/broken:$PATH ORW_DATA=$PWD/fetched
export ORW_DATA
tune() { # tune OUT ROUNDS JOBS
    "$orw" tune tiny brightness --out "$1" --set "finetune.rounds=$2" --jobs "$3" --set finetune.batch=8 --set finetune.updates_per_round=2 \
        --set finetune.decay_rounds=2 --set evaluate.count=4
}
digest() { "$orw" info "$1" | sed -n 's/.*parameters@xxh64 *//p'; }
drawn() { "$orw" sample "$1" drawn.npy --count 1 --solver euler --steps 2 2> log && cksum < drawn.npy; }

run tune o 2 1
folder=$(echo o/tune/runs/orw-*)
is "$status $("$orw" info "$folder/state.h5" | sed -n 's,^ *pieces/\([a-z12]*\) *float32 \[[0-9]\{4\}.*,\1,p' | xargs)" "0 values average moment1 moment2" \
    "the state has neither the reference nor the behaviour policy"
is "$(stat -c %i o/policy.h5)" "$(stat -c %i "$folder/policy.h5")" "the policy is there once"
for file in o/tune/base/model.h5 o/tune/runs/base/policy.h5; do
    is "$("$orw" info $file | grep -c float32) $(drawn $file)" "0 $(drawn tiny)" "$file names the fetched model, and draws as it does"
done
tune o 2 1 > log 2>&1
is "$? $(echo o/policy.*)" "0 o/policy.h5" "the same command leaves it so"

mv o/policy.h5 moved.h5
before=$(digest moved.h5)
tune o 3 2 > log 2>&1
is "$? $(grep -c 'goes on at round 2' log) $(digest moved.h5)" "0 1 $before" "the run goes on without the policy that was moved away"
tune whole 3 1 > log 2>&1
whole=$(digest whole/policy.h5)
is "$(digest o/policy.h5)" "${whole:-none}" "on two ranks, to the bits of one that never stopped"

sed -i 's/0\.02/0.0201/' fetched/models/tiny/scheduler/scheduler_config.json
fails 'model.h5: stands for tiny.*revision' "another model of that name is not taken for the base model" "$orw" sample o/tune/base/model.h5 x.npy
rm -r fetched
fails 'model.h5: .*tiny' "nor is its absence silent" "$orw" sample o/tune/base/model.h5 x.npy
rm -r o whole
like "$(drawn moved.h5)" '^[0-9]' "the moved policy needs nothing else"
done_testing
