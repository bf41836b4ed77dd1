# interrupt.t - Ctrl-C: reproduce.sh asks for a checkpoint, waits for it, and ends with 130.
# shellcheck disable=SC2016 # Perl's variables
. "$ORW_ROOT/tests/tap.sh"
needs mpirun setsid perl
head -c 4 "$(command -v mpirun)" | grep -aq ELF || skip_all "mpirun is a script"

export SCHEDULER="$BUILD/bin/finetune"
unset BUILD MPIRUN SLURM_JOB_ID PBS_JOBID LSB_JOBID
mkdir -p tree/experiments/toy tree/build/bin
cp -r "$ORW_ROOT/reproduce.sh" "$ORW_ROOT/scripts" tree
cp "$ORW_ROOT/experiments/profiles.tsv" tree/experiments
cd tree || exit 2
: > experiments/toy/smoke.conf

# Once asked, the driver needs $SAVING tenths of a second for its checkpoint. It has the runs $RUNS.
cat > build/bin/toy <<'END'
#!/bin/sh
USEFUL=1
[ -n "$RUNS" ] || USEFUL=2
. "$ORW_ROOT/tests/stub-driver.sh"
case "$*" in
    *--complete*) exit 3 ;;
    *--stage*) exit ;;
esac
left=600
trap '[ -e "asked.$$" ] || left=$SAVING; : > "asked.$$"' USR1
: > "begun.$$"
while [ $((left -= 1)) -ge 0 ]; do { sleep 0.1; } 2> /dev/null; done
: > "checkpoint.$$"
# Real ranks end together. Otherwise mpirun would kill the slower one when the first ends with a status other than 0.
for _ in $(seq 100); do
    set -- checkpoint.*
    [ $# -lt 2 ] || break
    sleep 0.1
done
exit 75
END
chmod +x build/bin/toy

count() { find . -maxdepth 1 -name "$1.*" | grep -c .; }
until_there() { for _ in $(seq 600); do [ "$(count "$1")" -lt "$2" ] || return 0; sleep 0.1; done; }
begin() { # begin PROCESSES SAVING RUNS: as a terminal's foreground job, whose process group is $job
    rm -f begun.* asked.* checkpoint.*
    SAVING=$2 RUNS=$3 setsid perl -e '$SIG{INT} = "DEFAULT"; exec @ARGV' ./reproduce.sh run --profile smoke --np 2 > said 2>&1 &
    job=$!
    until_there begun "$1"
}
job=''
trap '[ -z "$job" ] || kill -s KILL -- "-$job"; exit 130' INT TERM HUP
press() { kill -s INT -- "-$job"; }

processes=2
for runs in '' 'one two'; do
    where='under mpirun'
    [ -z "$runs" ] || where='side by side'
    begin $processes 15 "$runs"
    press
    wait $job
    is "$? $(count checkpoint)" "130 $processes" "$where: status 130, once every checkpoint is written"
    is "$(tail -n 1 said)" "reproduce.sh: stopped; the same command goes on where it was" "which is said last"
    unlike "$(cat said)" "Forwarding signal" "the launcher's note on our signal is left out"

    begin $processes 600 "$runs"
    press
    until_there asked $processes
    press
    wait $job
    is "$? $(count asked) $(count checkpoint)" "130 $processes 0" "$where: a second Ctrl-C does not wait for them"
done

# A launcher around mpirun passes no SIGUSR1 on.
mkdir site
printf '#!/usr/bin/env bash\nmpirun "$@"\nexit\n' > site/mpirun
chmod +x site/mpirun
export MPIRUN OMPI_MCA_rmaps_base_oversubscribe=1 PRTE_MCA_rmaps_default_mapping_policy=:oversubscribe
for MPIRUN in 'timeout 600 mpirun' 'site/mpirun'; do
    begin 2 3 ''
    press
    wait $job
    is "$? $(count checkpoint)" "130 2" "$MPIRUN: status 130, after the checkpoints"
done

done_testing
