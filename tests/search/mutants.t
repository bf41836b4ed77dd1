#!/bin/sh
# mutants.t - the search finds a neighbour of the best designs that is no row of the table, without help from the flow.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
# Four columns of 20 categories. The reward counts the letter A, which four rows have three times.
awk 'BEGIN { print "a,b,c,d,result"; for (i = 0; i < 80; i++) {
    for (k = 0; k < 4; k++) printf "%c,", i < 4 && k != i ? 65 : 66 + (i * (k + 2) + int(i / 19) * k) % 19
    print i < 4 ? 3 : 0 } }' > letters.csv
echo 'def reward(x): return (x == 0).sum(axis=1)' > count.py
run "$BUILD/bin/finetune" "$ORW_ROOT/examples/designs.conf" --out out --set data.set=table:letters.csv --set data.scores=result \
    --set reward=python:count.py --set model.mlp_width=8 --set pretrain.updates=1 --set finetune.updates_per_round=1 \
    --set finetune.screen=16 --set finetune.calls=22
is "$status $(sed -n 2p out/designs/runs/orw-*/best.csv)" "0 A,A,A,A,4,0" "it is among 22 of 160,000 designs" || tap_show stderr "$err"
is "$("$BUILD/bin/orw" export out/designs/runs/orw-*/run.h5 metrics | grep -c '^[0-9]')" 5 "after the trial, rounds score a third of the batch"
done_testing
