#!/bin/sh
# schema.t - cells keep what their text says, and every guess about a column comes with a warning and its remedy.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
# table NAME CELL...: 60 rows in which the column NAME has these cells in turn, beside a column of reals.
table() {
    name=$1
    shift
    printf '%s\n' "$@" | awk -v name="$name" '{ cell[NR - 1] = $0 }
        END { print name ",y"; for (i = 0; i < 60; i++) print cell[i % NR] "," i * 7 % 31 + 0.5 }' > t.csv
}
typed() { run "$BUILD/bin/orw" export --rows - table:t.csv --set data.types=auto "$@"; }
cells() { sed -n 2,4p tap.out | cut -f 1 | paste -s -d '|'; }
warning() { grep '^warning' tap.err; }

table x '168 mm' '1.5e2 mm' 0
typed
like "$(cells) $(warning)" "^168|150|0 .*'x'.*'mm'.*x=category" "numbers with one unit"
typed --set data.types=x=category
is "$(cells) $(warning)" "168 mm|1.5e2 mm|0 " "or, if so declared, a category"
# shellcheck disable=SC2016
table x '$7.50' '"$1,200.00"' '-$3'
typed
like "$(cells) $(warning)" "^7.5|1200|-3 .*x=category" "prices"
printf '%s\n' 'w;h' '1,5 mm;20 °C' '2,5 mm;-4 °C' > t.csv
typed
is "$(sed -n 3p tap.out | xargs)" "2.5 -4" "a table in which every cell has a unit"
table x '1 cm' '5 mm' '8 mm'
typed
like "$(cells) $(warning)" "^1 cm|5 mm|8 mm .*'x'.*category" "mixed units are no numbers"
for odd in '0.089 mm' 89 n/a ''; do
    { echo x,y && seq 60 | awk -v odd="$odd" '{ print ($1 == 7 ? odd : 100 + $1 " um") "," $1 * 7 % 31 + 0.5 }'; } > t.csv
    typed
    like "$err" "'x'.*'$odd'.*'um'" "one cell '$odd' among measurements is named"
    typed --set data.types=x=real
    like "$status $err" "^2 .*[ ']${odd:-empty}[ ']" "also if the column is declared"
done
table x 304L 316L
typed
like "$(cells) $(warning)" "^304L.*x=real" "nor are names that end in a letter"
typed --set data.types=x=real
is "$(cells)" "304|316|304" "unless they are declared"

table x 0402 0603 1206
typed
like "$(cells) $(warning)" "^0402|0603|1206 .*'x'.*x=integer" "codes keep their zeros"
typed --set data.fix=x=0603
is "$(cells)" "0603|0603|0603" "also when they are fixed"
typed --set data.types=x=category --set data.drop=x
is "$status $(head -n 1 tap.out)" "0 y" "a column that is left out may have a type"
run "$BUILD/bin/orw" export --rows t.npy table:t.csv --set data.types=auto
is "$(tail -c 8 t.npy | od -An -f -N 4 | xargs)" 1206 "an array has their numbers"
table x 20240105 20240106 20240107
typed
is "$(cells)" "20240105|20240106|20240107" "codes that float32 cannot tell apart"
table x 3.1 3.10 3.9
typed
like "$(warning)" "3.1 and 3.10.*x=category" "two spellings of a level"
typed --set data.types=x=category
is "$(cells)" "3.1|3.10|3.9" "are different categories"
table x 3.9 3.10 3.11
typed --set data.types=x=category --decimal-comma
is "$(cells)" "3,9|3,10|3,11" "a spelling takes the decimal comma"
long=$(seq -s '' 300)
table x a b "x$long"
typed
is "$(cells)" "a|b|x$long" "a long category"

# shellcheck disable=SC2046
guess() { table "$1" $(awk "BEGIN { for (i = 1; i <= 60; i++) print $2 }") && typed && echo "$(head -n 1 tap.out | xargs) $(warning)"; }
like "$(guess pipe_ID '40 + i * 11 % 43')" "^pipe_ID y .*pipe_ID=id" "values that repeat are no identifiers, whatever their name"
like "$(guess sample '1000 + i * 37 % 61')" "^y .*sample=integer" "unlike values that differ"
like "$(guess n 'i + int(i / 11)')" "^y .*n=integer" "row numbers with gaps"
like "$(guess teeth '16 + i')" "^teeth y .*teeth=id" "a sweep"
like "$(guess name '"p" i')" "^y .*name=category" "names"
is "$(guess size '40 + i * 11 % 43')" "size y " "an ordinary column needs no warning"

table x 60 80 100
typed --set data.fix=x=70..120
like "$(warning)" "'x'.*80|100; x=real" "bounds only choose among levels that were guessed"
typed --set data.fix=x=70..120 --set data.types=x=levels
is "$(warning)" "" "as is expected of declared ones"
awk 'BEGIN { print "a,b"; for (i = 1; i <= 40; i++) print i * 7 % 41 + 0.5 "," 99.5 - i * 7 % 41 + 30 * (i == 9) }' > t.csv
typed
like "$(warning)" "a + b = 100 .* row 9" "a total that one row misses"
done_testing
