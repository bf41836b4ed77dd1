#!/bin/sh
# example.t - "A text as reward" of docs/rewards.md as it is printed but for its length, where SigLIP has been fetched.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
[ -d "${ORW_DATA:-$ORW_ROOT/data}/models/siglip-base" ] || skip_all "siglip-base is not there: data/fetch siglip-base"
grep -q 'SENTENCEPIECE 1' "$BUILD/include/orw_optional.h" || skip_all "this build has no SentencePiece"
export HF_HUB_OFFLINE=1
ln -s "$ORW_ROOT/data" "$ORW_ROOT/examples" .
ln -s "$BUILD" build
awk '/^```/ { fences++; next } fences == 1' "$ORW_ROOT/docs/rewards.md" > commands
is "$(wc -l < commands)" 3 "the first example has three commands"
while read -r line; do
    case $line in *finetune\ *) line="$line --set finetune.rounds=1 --set finetune.updates_per_round=16 --set finetune.batch=16 --set finetune.rate=5e-4 --set behaviour.ema=0.5 --set evaluate.count=8" ;; esac
    run sh -c "$line" < /dev/null
    is "$status" 0 "$line" || tap_show stderr "$err"
done < commands
mean_reward() { # mean_reward TABLE head|tail
    build/bin/orw export results/orange/finetune/runs/orw-alpha0-seed1/run.h5 "$1" |
        awk -F '\t' 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "reward_mean") r = i; next } r { print $r }' | "$2" -n 1
}
# The first round has more samples of the base model than the first evaluation.
rise=$(awk -v from="$(mean_reward metrics head)" -v to="$(mean_reward evaluation tail)" 'BEGIN { print from, "to", to; exit !(from > 0 && to > from + 0.02) }')
report $? "the cosine rises: $rise"
done_testing
