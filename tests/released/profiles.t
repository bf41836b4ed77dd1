#!/bin/sh
# profiles.t - the groups, runs, copied configurations, rank counts and paths of earlier releases are accepted.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"

while read -r file how names; do
    [ "$file" != '#' ] || continue
    config=$ORW_ROOT/experiments/$file
    if [ "$how" = copy ]; then
        cp "$config" copy.conf || rm -f copy.conf
        config=copy.conf
    fi
    run "$BUILD/bin/orw" run "$config" --runs ${names:+--run "$names"}
    is "$status $err" "0 " "$file ($how)"
done < "$ORW_ROOT/tests/released/profiles.txt"

set -- "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/2/tiny.conf" --set parallel.shards=1 --set pretrain.updates=2 --set finetune.rounds=2
run "$@" --out one
is "$status $(grep -c '^warning: parallel.shards' tap.err)" "0 0" "as many ranks as shards get no warning" || tap_show stderr "$err"
# shellcheck disable=SC2086 # the launcher has options
run $ORW_MPIRUN -n 2 "$@" --out two
is "$status $(grep -c '^warning: parallel.shards' tap.err)" "0 1" "more ranks than shards get one warning" || tap_show stderr "$err"
is "$("$ORW_ROOT/scripts/same-results.sh" one two 2>&1)" "" "and give the bits of one rank"

like "$(cat "$ORW_ROOT/scripts/expected-times.tsv")" '^run/target_image	quick	[1-9][0-9]*	[1-9]$' "the table of times has its columns"
like "$(cat "$ORW_ROOT/analysis/finetune/figures.sh")" draw_bands "the example of a figures.sh is at its path"
run perl -c "$ORW_ROOT/analysis/methods/compare.pl"
is "$status" 0 "compare.pl finds its modules from its path"
done_testing
