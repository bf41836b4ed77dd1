#!/bin/sh
# pace.t - the time that reproduce.sh announces follows the machine's speed, and it counts only the warnings that it does not expect.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"

# The stage `run` with a clock of its own. The probe takes three times its listed time, and each experiment twice.
cat > stages.bash <<'END'
set -eu
root=$ORW_ROOT out=$PWD/out own='' profile=toy np=2 quiet=no signals=0 stages=(all) options=() experiments=(target_image other) now=0
for part in log stage-times stage-run; do . "$root/scripts/$part.sh"; done
declare -A plan=([ranks]=1 [capacity]=4)
read_clock() { clock=$now; }
plan_experiment() { tables[$1]=planned run_seconds[$1]=1200; }
call_of() { program=/bin/true call=(work); }
attend() { "$2"; }
probe_speed() { now=$((now + 3 * listed_tenths)); }
work() {
    now=$((now + 12000))
    printf 'warning: %s\n' "the reward rose while the samples' variance fell" 'the disk has no locks' >&2
}
for name in go_on parse_plan need_launcher state_of stage_figures; do eval "$name() { :; }"; done
mkdir out
open_log
stage_run
END
run env -u MPIRUN bash stages.bash
is "$status $(sed -n 's/^about \(.*\) left.*/\1/p' tap.out | xargs)" "0 61 min 20 min" "the time left goes by the probe, then by the first experiment"
like "$out" '^== run/other: about 20 min' "and so does a stage's own"
like "$out" '^== run/target_image: .* 1 warning ' "an expected warning is not counted"
like "$out" '^== run/other: .* 2 warnings' "but it is in another experiment"
is "$(grep -c '^warning' out/log.txt)" 4 "the log keeps all of them"
is "$(awk -F '\t' '!/^#/ { print $2 }' "$ORW_ROOT/scripts/expected-warnings.tsv" | while read -r words; do
    grep -rqF "$words" "$ORW_ROOT/src/loop" || echo "$words"
done)" "" "the expected warnings are the loop's"
done_testing
