# shellcheck shell=sh
# plot.t - the plain gnuplot scripts, on a finished run and on one that is still being written.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
PATH=$BUILD/bin:$PATH
plot() { script=$1 && shift && gnuplot -c "$ORW_ROOT/analysis/plot/$script.gp" "$@"; }
curves() { grep -c '<g id="gnuplot_plot_' "$1"; }
for script in "$ORW_ROOT"/analysis/plot/*.gp; do report $(($(wc -l < "$script") >= 40)) "${script##*/} is short"; done

# In the fixture, reward = update / 10 + seed; seed 4 has no rounds yet.
mkdir "it's here"
"$BUILD/tests/cli/test_fixture" "it's here" || { report 1 "the fixture's files"; done_testing; }
one="it's here/seed1/run.h5" two="it's here/seed2/run.h5" three="it's here/seed3/run.h5"
run plot column "$one" "$two" "it's here/seed4/run.h5" reward two.svg
is "$status $(curves two.svg) $(grep -c 'seed[12]<' two.svg)" "0 2 2" "a curve for each run that has begun, under its name"
# shellcheck disable=SC2016 # a name
odd='$(touch ran) `touch ran` "$x" é'
mkdir "$odd"
cp -R "it's here/seed1" "$odd"
run plot column "$one" "$odd/seed1/run.h5" "$two" reward odd.svg
is "$status $(curves odd.svg) $(grep -c -e "here/seed1<" -e 'x" é/seed1<' -e '>seed2<' odd.svg)" "0 3 3" "runs of one name are told apart by a folder"
for script in band tradeoff; do
    run plot $script "$odd/seed1/run.h5"
    unlike "$err" 'No such file\|not found' "$script.gp finds a run in a folder of any name"
done
plot column "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$odd/seed1/run.h5" reward many.svg
is "$(curves many.svg) $(find . -name ran)" "9 " "and no part of that name is run"
like "$(plot column "$one" reward)" '^ *4 [|+].*\*' "the terminal shows the values"
like "$(plot column "$one" distance)" '0\.25' "a column of the evaluations is found too"
plot column "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$two" reward many.svg
is "$(curves many.svg)" 11 "more runs than gnuplot passes on"
cp "$ORW_ROOT/analysis/plot/column.gp" mine.plt
gnuplot -c mine.plt "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$one" "$two" reward many.svg
is "$(curves many.svg)" 9 "also in a copy of another name"
# The mean ends at 4, with half an interval of 2.48.
run plot band "$one" "$two" "$three" reward band.svg
is "$status $(curves band.svg) $(grep -c '> *7<' band.svg) $(grep -c '> *8<' band.svg)" "0 2 1 0" "a band reaches as far as the interval"
fails "no column 'rewards'" "a misspelt column" plot column "$one" rewards band.svg
is "$(curves band.svg)" 2 "leaves the file as it was"
fails "missing.h5" "a missing run" plot band missing.h5

orw run "$ORW_ROOT/experiments/finetune/smoke.conf" --out live --set pretrain.updates=2 --set pretrain.warmup=0 --set finetune.rounds=1000000 \
    --set evaluate.every=1 --set checkpoint.rounds=1 --set run.orw.alpha=0.3 > live.log 2>&1 &
job=$! live=live/finetune/runs/orw-alpha0.3-seed1/run.h5
while [ "$(orw export $live evaluation 2> /dev/null | wc -l)" -lt 3 ] && kill -0 $job 2> /dev/null; do sleep 0.3; done
kill -STOP $job
run plot tradeoff $live
like "$status $out" '^0 ' "a running job is read"
like "$out" 'A.*\*' "and its reward plotted against its distance"
like "$(plot column $live round)" '\*' "the first column goes by its name"
like "$(plot column live/finetune/runs/base/run.h5 $live 2> /dev/null)" 'metrics/reward_mean' "the base model's log, which has no rounds, does not decide the table"
bands() { plot band "$@" | sed -n 's/^ *\(.*\), mean of \([0-9]*\).*/\1: \2/p' | paste -sd '|'; }
is "$(bands $live live/finetune/runs/base/run.h5 $live evaluation/reward_mean)" "orw-alpha0.3: 2|base: 1" "each setting gets a band"
kill -KILL $job
wait $job 2> /dev/null
for reward in brightness jpeg_size; do
    orw run "$ORW_ROOT/experiments/finetune/smoke.conf" --out $reward --set pretrain.updates=2 --set pretrain.warmup=0 --set finetune.rounds=1 \
        --set run.orw.alpha=0.3 --set run.seeds=1,2 --set reward=$reward > live.log 2>&1
done
is "$(bands brightness/finetune/runs/orw-*/run.h5 jpeg_size/finetune/runs/orw-*1/run.h5)" "orw-alpha0.3 (1): 2|orw-alpha0.3 (2): 1" "seeds share one, and rewards do not"
done_testing
