# jobs.t - --plan and --jobs of a real experiment, and reproduce.sh in front of them: the table, and the same results on any number of cores.
. "$ORW_ROOT/tests/tap.sh"
needs mpirun
unset MPIRUN SLURM_JOB_ID SLURM_JOB_NUM_NODES PBS_JOBID LSB_JOBID
orw=$BUILD/bin/orw
cat > tiny.conf <<'END'
[experiment]
name = tiny
[data]
set = none
[base]
init = digits-latent
[solver]
steps = 2
[finetune]
rounds = 1
updates_per_round = 1
batch = 8
[evaluate]
count = 8
[parallel]
shards = 1
piece = 4
[run.main]
method = orw
seed = 1, 2, 3
END
plan() { # plan COLUMNS OPTION...
    columns=$1
    shift
    "$orw" run tiny.conf --plan "$@" | sed 1d | cut -f "$columns" | xargs
}
one=main/alpha0-seed1
is "$(plan 1-9,12 --run $one)" "tiny models models missing - 2 1 - - --stage rewards tiny finetune $one missing models 2 1 - - --run $one" "the plan of one run"
is "$(plan 2 --stage base)" models "an earlier stage has no runs"
is "$(plan 11 --run $one)" "$(plan 11 --set run.main.seed=7)" "the settings' digest does not depend on which runs there are"
unlike "$(plan 11 --set weight.tau=7)" "$(plan 11)" "but on their keys"
is "$(plan 9 --set run.main.seed=1 --set clip.model=no/one --set run.main.reward=brightness,clip)" "no/one - no/one" "a download that one run lacks"
: > clip.py
is "$(plan 8 --run $one --set reward=python:clip.py)" "- -" "a file's name asks for none"
like "$(plan 6,14 --run $one --cost --set parallel.piece=0 --set finetune.batch=100000)" '^1 [0-9.e-]* [1-9][0-9][0-9]* [0-9.]*$' \
    "with --cost it has seconds, and the ranks for the model's default piece"
is "$(ls -d results 2> /dev/null)" "" "planning writes nothing"

"$orw" run tiny.conf --out alone 2> alone.log
run "$orw" run --jobs 2 tiny.conf --run $one
is "$status $("$orw" export --provenance results/tiny/runs/orw-alpha0-seed1/run.h5 | grep '^ranks' | xargs)" "0 ranks 2" "one run uses both cores"
is "$(plan 4)" "complete complete missing missing" "the plan knows what is complete"
is "$(plan 4 --set weight.tau=7)" "complete stale missing missing" "and what has other settings"

reproduce() { "$ORW_ROOT/reproduce.sh" run --conf tiny.conf --np 2 --out results "$@"; }
run reproduce --verbose
like "$status $(grep 'runs done' tap.err | xargs)" "^0 .*2 of 2" "reproduce.sh runs the other two side by side"
like "$err" "^+ .*finetune .*--run main/alpha0-seed3" "--verbose shows the commands"
is "$("$ORW_ROOT/scripts/same-results.sh" alone/tiny results/tiny)" "" "all have the bits of a single process"
run reproduce --quiet
is "$status:$err" "0:" "--quiet shows no progress"
like "$out" "^== run/tiny: up to date" "the second time nothing is done"
echo claim,quantity,value,runs,test,bound > tiny.checks.csv
reproduce --quiet > /dev/null
is "$(cmp tiny.checks.csv results/tiny/experiment.checks.tsv 2>&1)$(plan 4 --run $one)" "complete complete" "complete results get a new table of checks"
echo Gains,reward_mean,gain,main,above,0 >> tiny.checks.csv
is "$(plan 4 --run $one)" "stale complete" "a changed table needs the first job again, and no run"
fails "finetune.rate" "a wrong key is refused in one line" "$orw" run tiny.conf --jobs 2 --out refused --set finetune.rate=fast
fails "awm.clip" "by reproduce.sh too" reproduce --out refused --set awm.clip=0.3
is "$(ls refused)" "" "before anything is done"
done_testing
