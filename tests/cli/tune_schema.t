#!/bin/sh
# tune_schema.t - orw tune prints and saves a table's schema, takes corrections, and keeps totals; orw.tune keeps a frame's values.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
has_python pandas h5py xxhash cloudpickle || skip_all "no Python with pandas: scripts/dev/python.sh makes one"
awk 'BEGIN { print "run,resin,filler,solvent,\"heat, °C\",package"
    for (i = 1; i <= 60; i++) { a = 10.5 + i * 37 % 41; b = 5.25 + i * 23 % 37; print i "," a "," b "," 100 - a - b "," 60 + 20 * (i % 3) ",0" 402 + 201 * (i % 2) } }' > t.csv
echo 'def reward(table): return 3 * table.resin + 2 * table.filler + table.solvent + 1000 * (table.package == "0402")' > sim.py
# The report fails, which saves its time.
mkdir broken
ln -s /bin/false broken/perl
PATH=$PWD/broken:$PATH
tune() { "$BUILD/bin/orw" tune t.csv sim.py --out out --calls 50 --jobs 1 --set pretrain.updates=20 --set model.mlp_width=16 "$@"; }
types() { sed -n 's/^data.types = //p' out/tune.conf; }

run tune --prepare --fix filler=5..500
like "$err" "resin + filler + solvent = 100" "--prepare prints the schema"
like "$err" "warning: .*'filler'.*far" "and its warnings"
run tune
is "$status $(grep -c "^warning.*'run'" tap.err)" "0 1" "a run warns once" || tap_show stderr "$err"
is "$(awk -F, 'END { if (NR > 1) print "rows" } NR > 1 && (($1 + $2 + $3 - 100) ^ 2 > 1e-8 || ($5 "" == "0402") != ($6 > 1000) || $5 !~ /^0/)' out/best.csv)" rows \
    "every design has the total, and its code as the reward saw it"

run tune --type run=id --prepare
is "$status $(types) $(grep -c '^cost' tap.err)" "0 auto 0" "a type that confirms a guess leaves the run complete"
run tune --type run=id --fix 'resin<=40' --prepare
is "$status $(types)" "0 run=id" "but counts in a new one"
sed -i 's/",levels,/",real,/; s/^resin,real,/resin,free,/' out/schema.csv
run tune --prepare
like "$err" "heat, °C  *real 60..100" "a type is corrected in the file"
unlike "$err" "= 100" "and a total is lifted"
run tune --prepare --drop resin
run tune --prepare
like "$(types)" 'heat, °C"*=real, resin=free' "the corrections stay, also that of a column which a run has dropped"
run tune --prepare --type resin=integer
like "$(types) $(head -n 1 tap.err)" "^.resin=integer, [^r]*=real. warning: out/schema.csv.*resin" "until --type replaces one"
run tune --prepare --type rosin=real
like "$status $(tail -n 1 tap.err)" "^2 orw: error: data.types: .*'rosin'" "a wrong --type is not blamed on the file"
echo 'wax,integer,real: 1..2' >> out/schema.csv
run tune --prepare
like "$status $(tail -n 1 tap.err)" "^2 orw: error: out/schema.csv: .*'wax'" "a line for a column that the table lacks is"
sed -i '$d' out/schema.csv
sed -i 's/^filler,real,/filler,float,/' out/schema.csv
fails "schema.csv: line 3.*float" "a type that does not exist" tune --prepare
cp t.csv out/schema.csv
fails "schema.csv.*another file" "a file of the user's is not replaced" tune --prepare

ORW=$BUILD/bin/orw PYTHONPATH=$ORW_ROOT/python PYTHONDONTWRITEBYTECODE=1 run python3 "$ORW_ROOT/tests/python/frames.py"
report "$status" "orw.tune" || tap_show stderr "$err"
done_testing
