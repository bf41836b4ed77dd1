# shellcheck shell=sh
# tune_columns.t - orw tune takes schema.csv as a spreadsheet leaves it, and a type for each of 4,000 columns.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
table() { awk -v n="$1" -v name="$2" 'BEGIN { for (i = 0; i <= 24; i++) for (c = 1; c <= n; c++) printf "%s%s", i ? 100 + (i * i * 37 + c * i * 11 + c) % 997 : name c, c < n ? "," : "\n" }'; }
reward="command:perl '$ORW_ROOT/tests/reward/child.pl'"
prepare() { "$BUILD/bin/orw" tune t.csv "$reward" --prepare --jobs 1 "$@"; }
types() { sed -n 's/^data.types = //p' "${1:-out}/tune.conf"; }
edited() { sed "$1" first.csv > out/schema.csv && run prepare --out out; }

table 2 x > t.csv
run prepare --out out
cp out/schema.csv first.csv
edited 's/^x1,integer/x1,Real/; 1s/.*/Column,Type,Found/'
is "$status $(types)" "0 x1=real" "any letter case" || tap_show stderr "$err"
edited '1s/^/note,/; 2s/^x1,integer/"in mm, they say",x1,real/; 3s/^/,/'
is "$(types) $(grep -c -e '^column,type,found,note$' -e '^x1,real,.*,"in mm, they say"$' out/schema.csv)" "x1=real 2" "a column of notes is kept"
edited 's/,[^,]*$//; s/^x2,integer/x2,real/'
is "$(types)" "x2=real" "the column found may be deleted"
edited 's/integer/real/g'
run prepare --out out
is "$(types)" "x1=real, x2=real" "a word that is replaced everywhere is a correction, and stays one"
cp first.csv out/schema.csv
run prepare --out out --type x1=real
run prepare --out out
is "$(types)" auto "the type of an earlier --type is none"

odd="today's \$(touch ran) beams"
orw() { printf '%s|' "$@"; }
is "$(eval "$(prepare --out "$odd" 2> /dev/null)")" "submit|$odd/tune.conf|--out|$odd|" "the printed command can be pasted"

table 4000 intensity_of_the_light_at_the_wavelength_ > t.csv
# shellcheck disable=SC2046 # words without blanks
run prepare --out wide $(head -n 1 t.csv | tr , '\n' | sed 's/.*/--type=&=real/')
is "$status $(grep -c ',real,real' wide/schema.csv)" "0 4000" "--type for each column" || tail -n 1 tap.err | cut -c 1-200
sed -i 's/,real,/,real log,/' wide/schema.csv
run prepare --out wide
is "$status $(types wide | tr , '\n' | grep -c '=real log$')" "0 4000" "a correction of each"

truncate -s 3G huge.csv
fails "huge.csv: too long" "a table of 3 GB, by its size" timeout 10 "$BUILD/bin/orw" tune huge.csv "$reward" --out huge
done_testing
