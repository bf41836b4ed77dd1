#!/bin/sh
# spare_ranks.t - more ranks than shards get a warning, and give the bits of one rank.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"

set -- "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/2/tiny.conf" --set parallel.shards=1 --set pretrain.updates=2 --set finetune.rounds=2
run "$@" --out one
is "$status $(grep -c '^warning: parallel.shards' tap.err)" "0 0" "as many ranks as shards get no warning" || tap_show stderr "$err"
# shellcheck disable=SC2086 # the launcher has options
run $ORW_MPIRUN -n 2 "$@" --out two
is "$status $(grep -c '^warning: parallel.shards' tap.err)" "0 1" "more ranks than shards get one warning" || tap_show stderr "$err"
is "$("$ORW_ROOT/scripts/same-results.sh" one two 2>&1)" "" "and give the bits of one rank"
done_testing
