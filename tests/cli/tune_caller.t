# shellcheck shell=sh
# tune_caller.t - orw tune ends with the process that ORW_CALLER names, and all that it has started ends with it.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
small='--set finetune.batch=8 --set finetune.minibatch=8 --set finetune.updates_per_round=1 --set evaluate.count=8 --set parallel.shards=2'
mark="TUNE_CALLER_TEST=$$"
marked() { grep -lsxz "$mark" /proc/[0-9]*/environ | cut -d / -f 3; }
# within SECONDS COMMAND...
within() {
    tries=$(($1 * 10)) && shift
    until "$@"; do [ $((tries -= 1)) -gt 0 ] && sleep 0.1 || return 1; done
}
is_running() { for id in $(marked); do ! tr '\0' ' ' < "/proc/$id/cmdline" | grep -q -e "$1" || return 0; done 2> /dev/null; return 1; }
all_ended() { [ -z "$(marked)" ]; }
# killed_during WHAT PATTERN OPTION...: kills the caller when a process of that pattern runs.
killed_during() {
    what=$1 pattern=$2 && shift 2
    # shellcheck disable=SC2016,SC2086 # the inner shell's; words
    env "$mark" sh -c 'ORW_CALLER="$$ more" "$@"; true' sh "$orw" tune "$ORW_ROOT/tests/diffusion/noise" "$reward" $small "$@" > log 2>&1 &
    caller=$!
    within 60 is_running "$pattern"
    began=$?
    kill -KILL $caller
    wait $caller 2> /dev/null
    within 8 all_ended
    is "$began $?" "0 0" "$what ends with the caller" || tap_show log "$(cat log)"
    # shellcheck disable=SC2046 # ids
    all_ended || kill -KILL $(marked)
}

sh -c true &
gone=$!
wait $gone
ORW_CALLER=$gone run "$orw" tune digits-latent brightness --out never
is "$status $(ls -d never 2> /dev/null)" "137 " "a caller that has died before"

printf '#!/bin/sh\nexec perl "%s"\n' "$ORW_ROOT/tests/reward/child.pl" > score
chmod +x score
reward=command:./score
killed_during "one rank" child.pl --out one --jobs 1 --set finetune.rounds=100000
killed_during "mpirun" 'mpirun -n 2' --out two --jobs 2 --set finetune.rounds=100000

mkdir slow
printf '#!/bin/sh\nsleep 61\n' > slow/gnuplot
chmod +x slow/gnuplot
PATH=$PWD/slow:$PATH
killed_during "the report" '^sleep 61' --out three --jobs 1 --set finetune.rounds=2
done_testing
