# scaling.t - the rows on scaling in docs/performance.md are those that its model prints, and the model's limits are right.
. "$ORW_ROOT/tests/tap.sh"
model=$ORW_ROOT/src/parallel/scaling.awk
page=$ORW_ROOT/docs/performance.md

run awk -f "$model" /dev/null
is "$status:$err" "0:" "the model runs"
printed=$(printf '%s\n' "$out" | grep '^| [0-9]')
is "$(sed -n '/^## Scaling/,/^## /p' "$page" | grep '^| [0-9]')" "$(printf '%s\n' "$printed" | sed -n '1p;4p;8p')" "the page has its rows"
like "$(cat "$page")" "to $(printf '%s\n' "$printed" | sed -n 12p | cut -d '|' -f 10 | tr -d ' ') efficiency on 64 ranks" "and its figure for pre-training"
like "$(cat "$page")" "to $(awk -v shared=0 -f "$model" /dev/null | grep '^| [0-9]' | sed -n 12p | cut -d '|' -f 10 | tr -d ' ') without shared" \
    "also where the all-gather reaches every rank"
is "$(printf '%s\n' "$printed" | grep -c '| 1024 | 1024 |')" 4 "up to 1,024 ranks"
is "$(grep -A 4 '| drawing and scoring |' "$page")" "$(printf '%s\n' "$out" | tail -n 5)" "and its table for orw tune"
# Nothing but the passes: they are shared out completely.
is "$(awk -v network_rate=1e30 -v memory_rate=1e30 -v memory_latency=0 -v network_latency=0 -v disk_rate=1e30 -v steps=100000 -f "$model" /dev/null |
    grep '^| [0-9]' | sed -n '1,4p;17,20p' | cut -d '|' -f 10 | sort -u)" " 100 % " "without communication, efficiency is 1"
# A network that is a hundred times slower is felt from the second node on.
slow() { awk -v network_rate=125e6 -f "$model" /dev/null | grep "^| $1 | $2 |" | head -n 1; }
is "$(slow 16 64)" "$(printf '%s\n' "$printed" | grep '^| 16 | 64 |' | head -n 1)" "one node knows nothing of the network"
[ "$(slow 64 64)" != "$(printf '%s\n' "$printed" | grep '^| 64 | 64 |' | head -n 1)" ]
report $? "two do"
done_testing
