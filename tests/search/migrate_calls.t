#!/bin/sh
# migrate_calls.t - a search that version 0.4.0 began, and that was killed before any checkpoint, keeps the designs that it has paid for.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
needs xz
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
tar xJf "$ORW_ROOT/tests/released/4/files.tar.xz" || exit 2
rm -r tuned/tune/runs/orw-*

run "$BUILD/bin/finetune" tuned/tune.conf --out tuned --set finetune.calls=60
is "$status $(wc -l < calls) $(sort -u calls | wc -l)" "0 60 60" "the calls of both versions make up the budget" || tap_show stderr "$err"
is "$(cat tuned/tune/runs/orw-*/best.csv | grep -cvxFf - tuned/best.csv)" 0 "and no design is lost"
done_testing
