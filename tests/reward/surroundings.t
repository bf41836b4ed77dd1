#!/bin/sh
# surroundings.t - what a reward of the user's takes over from its rank: signals, cores, its number; and one that is constant.
# shellcheck source=tests/tap.sh disable=SC2016
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
unset OMP_NUM_THREADS OPENBLAS_NUM_THREADS
cp "$ORW_ROOT/tests/reward/child.pl" .
# after LINE: ./reward runs this line of Perl, then scores. (A shell would unblock signals by itself.)
after() { printf '#!/usr/bin/env perl\n%s;\nexec "perl", "child.pl";\n' "$1" > reward && chmod +x reward; }
# score LAUNCHER...
score() { run "$@" "$orw" score --reward "${reward:-command:./reward}" --dataset sprites:1:4; }
train() { run "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/1/tiny.conf" "$@"; }

for signal in TERM USR1 INT HUP; do
    after "my \$helper = fork or exec 'sleep', 5; kill '$signal', \$helper; wait; \$? or die 'deaf'"
    score sh -c 'trap "" INT HUP; exec "$@"' sh
    is "$status" 0 "a reward can end its helper by SIG$signal: $err"
done
after 'kill "TERM", $$'
score env
like "$status $(tail -n 1 tap.err)" "^2 .*ended by signal 15" "one that is ended again and again is given up"

# The signal reaches rank and reward in the middle of a run, as from a batch system.
sed 's/^    exit 3 if/    if ($asked == 20 \&\& $ENV{STOP} \&\& mkdir "sent-$ENV{STOP}") { kill $ENV{STOP}, getppid, $$; sleep 9 }\n&/' child.pl > stopped.pl
metrics() { "$orw" export "$1"/finetune/runs/orw-*/run.h5 metrics || echo "no table in $1"; }
train --out whole --set 'reward=command:perl stopped.pl'
unlike "$err" "constant" "a reward that varies is not warned of"
for signal in TERM USR1; do
    export STOP=$signal
    train --out "$signal" --set 'reward=command:perl stopped.pl'
    is "$status" 75 "SIG$signal to all processes stops a run at a checkpoint"
    train --out "$signal" --set 'reward=command:perl stopped.pl' --resume
    is "$status $(metrics "$signal")" "0 $(metrics whole)" "from which it comes to the same end"
done
# srun repeats the warning.
sed 's/^    exit 3 if/    if ($asked == 20 \&\& mkdir "warned") { kill "USR1", getppid; sleep 1 } kill "USR1", $$ if -d "warned";\n&/' child.pl > stopped.pl
train --out repeated --set 'reward=command:perl stopped.pl'
is "$status" 75 "a SIGUSR1 that comes again and again stops it at a checkpoint, too" || tap_show errors "$err"

after 'print STDERR "settings: ", join(" ", grep $ENV{$_}, qw(OMPI_MCA_btl OMPI_MCA_osc)), "\n"'
score env OMPI_MCA_btl=self OMPI_MCA_osc=^ucx 'ORW_MPI_SETTINGS=OMPI_MCA_pml OMPI_MCA_btl'
like "$err" "settings: OMPI_MCA_osc$" "it has the user's settings of MPI, but not those that the wheel has made for its own"

after 'print STDERR "I am $ENV{ORW_RANK} $ENV{ORW_LOCAL_RANK}, BLAS $ENV{OPENBLAS_NUM_THREADS}.\n"'
# shellcheck disable=SC2086
score $ORW_MPIRUN -n 2
is "$(grep -o 'I am . .' tap.err | sort -u | xargs)" "I am 0 0 I am 1 1" "programs of two ranks know which they are"
score env SLURM_PROCID=5 SLURM_LOCALID=1 OMP_NUM_THREADS=2
like "$err" 'I am 5 1, BLAS \.' "under srun, too; and nothing overrules OMP_NUM_THREADS"
score env MPI_LOCALRANKID=1 ORW_LOCAL_RANK_OFFSET=3
like "$err" 'I am 0 4,' "so do the ranks of runs side by side"

cat > cores.c << 'END'
#include <orw/reward_plugin.h>
#include <stdlib.h>
static int score(void *state, const orw_plugin_images *images, float *reward) {
    for (int i = 0; i < images->count; i++) reward[i] = 0;
    return system("echo cores $(env -u OMP_NUM_THREADS nproc) >&2");
}
const orw_plugin_reward orw_plugin = {.version = ORW_REWARD_PLUGIN_VERSION, .score = score};
END
cc -shared -fPIC -I "$ORW_ROOT/include" -o cores.so cores.c
if [ "$(nproc)" -gt 1 ] && mpirun --version 2>&1 | grep -q 'Open MPI' && mpirun -n 1 --bind-to hwthread true 2> /dev/null; then
    after 'delete $ENV{OMP_NUM_THREADS}; print STDERR "cores ", `nproc`'
    for reward in plugin:./cores.so command:./reward; do
        score mpirun -n 1 --bind-to hwthread
        like "$err" "cores $(nproc)\$" "$reward of a bound rank has the idle cores"
    done
    score taskset -c "$(taskset -pc $$ | sed 's/.*[ ,-]//')" mpirun -n 1 --bind-to none
    like "$err" 'cores 1$' "but none that the job has not"
else
    skip "no Open MPI that binds to one of several cores"
fi

sed 's,\$sum / \$size,0.25,' child.pl > flat.pl
run "$orw" reward 'command:perl flat.pl' --dataset sprites:1:4
like "$err" "^warning: reward: is 0.25 for every image" "orw reward names a constant reward"
train --out flat --set 'reward=brightness + command:perl flat.pl'
is "$(grep -c '^warning: .*flat is 0.25 for all' tap.err)" 1 "a run does, once, and of a sum the part"
done_testing
