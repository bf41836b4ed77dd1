#!/bin/sh
# processes.t - a reward's process beside others: its scratch folder, files that ranks share, a suspension, and what is left after it.
# shellcheck source=tests/tap.sh disable=SC2016,SC2086
. "$ORW_ROOT/tests/tap.sh"
export OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1
unset ORW_LOCAL_RANK SLURM_ARRAY_TASK_ID
orw=$BUILD/bin/orw
cat > sim.pl << 'END'
# Scores a sample by its first number. Requests after the trial's first run the Perl code in $STEP.
$| = 1;
sub put { open my $file, '>', "$_[0].$$" or die $!; print $file $_[1]; close $file; rename "$_[0].$$", $_[0] }
sub await { select undef, undef, undef, 0.01 until -e $_[0] }
while (read(STDIN, my $head, 40) == 40) {
    my ($count, $height, $width, $channels, $letters) = unpack 'x12 V4 x8 V', $head;
    read STDIN, my $skipped, 8 * $count + $letters;
    @r = map { read STDIN, my $x, 4 * $height * $width * $channels; unpack 'f<', $x } 1 .. $count;
    eval "$ENV{STEP}; 1" or die $@ if $count != 2;
    print pack 'V f<*', $count, @r;
}
END
mkdir 'my tmp'
score() { # score STEP [OPTION...]
    step=$1
    shift
    run env TMPDIR="${tmp:-my tmp}" STEP="$step" $launch "$orw" score --reward 'command:perl sim.pl' --dataset sprites:1:1 "$@"
}
eventually() {
    for _ in $(seq 300); do
        "$@" && return
        sleep 0.1
    done
    return 1
}
is_clean() { [ -z "$(ls 'my tmp')" ] && [ -s pids ] && ! ps -o stat= -p "$(cat pids)" | grep -qv Z; }
launch=

write='put "$ENV{ORW_SCRATCH}/mesh", 1; put "where", $ENV{ORW_SCRATCH}'
score "$write"
is "$status $(dirname "$(cat where)") $(ls 'my tmp')" "0 $(pwd -P)/my tmp " "the scratch folder lies in TMPDIR and is removed; the working directory stays"
tmp=missing
score "$write"
like "$status $(cat where)" "^0 /.*orw-reward" "there is one even if TMPDIR does not exist"
tmp=

solver='my $solver = fork or sleep(100), exit; setpgrp $solver, $solver; put "pids", "$$,$solver"'
score "$solver; sleep 100" --set reward.timeout=1
eventually is_clean
report $? "the time limit ends a solver that has a process group of its own"
rm -f pids
score "$solver; kill 'KILL', getppid; sleep 100"
eventually is_clean
report $? "a hung reward, its solver and its folder do not outlive a rank that ends abruptly"
score 'kill "STOP", getppid; select undef, undef, undef, 1.2; kill "CONT", getppid; select undef, undef, undef, 0.1' --set reward.timeout=1
is "$status $err" "0 " "a suspension does not count against the time limit"

tmp=${TMPDIR:-/tmp} launch="$ORW_MPIRUN -n 1"
score '@r = `$ENV{ORW_MPIRUN} -n 1 echo 7 < /dev/null` or die'
is "$status $(tail -n 1 tap.out | cut -f 2)" "0 7" "a reward can call mpirun under mpirun"

train() { # train STEP OUT [OPTION...]
    step=$1
    shift
    rm -f wrote0 wrote1
    run env STEP="$step" $launch "$BUILD/bin/finetune" "$ORW_ROOT/tests/released/1/tiny.conf" --set 'reward=command:perl sim.pl' \
        --set parallel.shards=2 --set finetune.rounds=2 --set pretrain.updates=1 --out "$@"
}
warnings() { grep -c '^warning: .*sim is not repeatable.*ORW_SCRATCH' tap.err; }
# Both ranks write before either reads.
race='put $f, "@r"; put "wrote$ENV{ORW_RANK}", 1; await "wrote$_" for 0, 1; open my $in, "<", $f; @r = split " ", <$in>'
launch="$ORW_MPIRUN -n 2"
train '$f = "input.txt";'"$race" shared
like "$status $(warnings)" "^0 [12]$" "ranks that overwrite each other's input are warned of"
train '$f = "$ENV{ORW_SCRATCH}/input.txt";'"$race" apart
is "$status $(warnings)" "0 0" "not when they use their scratch folders"
launch='env ORW_LOCAL_RANK=1'
train '@r = ("nan") if $seen{"@r"}++' beside --set reward.piece=1 --set finetune.on_nan=skip
is "$status $(warnings)" "0 2" "beside other runs, the base's evaluation and the run each check once; a missing score differs too"

launch=
rm -f pids
train "$solver"'; my $rank = getppid; select undef, undef, undef, 0.3 while kill "TERM", $rank; sleep 100' ended
eventually is_clean
report $? "a second SIGTERM ends a hung reward and its solver"

mkdir other
printf '#!/bin/sh\nexec "%s" "$@"\n' "$(command -v perl)" > other/perl
chmod +x other/perl
PATH=$PWD/other:$PATH
train '' apart
like "$err" "seed1 was made with other settings.*reward = command .*interpreter in PATH" "another interpreter is named as a cause of stale runs"
done_testing
