# shellcheck shell=sh
# compare.t - docs/compare.md in a copy of the tree, with short runs: its method is built in, and ends in the figure and the table.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
needs make
if ! grep -q -e ' -Ibuild/include ' "$BUILD/flags" || grep -q -e -fsanitize "$BUILD/flags"; then
    skip_all "the build has other flags or another folder than the default: all of it would have to be made again"
fi

awk '/^```./ { file = substr($0, 4); file = file "." ++count[file]; next } /^```$/ { file = "" } file { print > file }' "$ORW_ROOT/docs/compare.md"
(cd "$ORW_ROOT" && tar -cf - Makefile include src experiments python scripts) | tar -xf -
ln -s "$ORW_ROOT/analysis" "$ORW_ROOT/data" "$ORW_ROOT/jobs" "$ORW_ROOT/reproduce.sh" .
mkdir -p build/bin
cp -a "$BUILD/obj" "$BUILD/flags" "$BUILD/include" "$BUILD/liborw.a" build
cp "$BUILD/bin/orw" build/bin
cp c.1 src/method/capped.c
cp csv.1 compare.figures.csv
sed 's/^rounds = .*/rounds = 2/; s/^batch = .*/batch = 16/; s/^alpha = .*/alpha = 0.1, 1/; s/^solver.steps = .*/solver.steps = 2\nevaluate.count = 16/' ini.1 > compare.conf

# Of the many files that include the register, only those that expand it are compiled again.
grep -v '^make ' sh.1 | sh
find include src experiments python -type f -exec touch -d 2020-01-01 {} +
grep -rlE 'ORW_METHODS|ORW_GROUP_TABLES' --include='*.c' src | xargs touch
run make BUILD=build CFLAGS_EXTRA="$(sed -n 's/.*-Wvla *//; s/ *$//p' "$BUILD/flags")" build/bin/finetune
is "$status" 0 "the method compiles" || tap_show stderr "$err"

run sh -e sh.2
is "$status" 0 "the runs and the report are made" || tap_show stderr "$err"
run build/bin/orw export results/compare/compare/runs/capped-alpha1-seed3/run.h5 metrics
awk -F '\t' 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "capped_share") column = i; next } column { sum += $column } END { exit !(sum > 0) }' tap.out
report $? "the method has capped weights, and logs their share"
if command -v gnuplot > /dev/null; then
    # shellcheck disable=SC2016 # Markdown's backticks
    sed -n '/^| in `results/,/^$/s/^| `\([^`]*\)`.*/\1/p' "$ORW_ROOT/docs/compare.md" > files
    while read -r file; do exists "results/compare/$file" "$file is there"; done < files
    is "$(grep -oiE '>(capped|orw|raft|nft)<' results/compare/figures/compare/frontier.svg | sort -uf | wc -l)" 4 "the figure has the four methods"
    is "$(grep -ciE '^(capped|orw|raft|nft)' results/compare/figures/compare/final_values.tsv)" 8 "the table has each of them at each α"
else
    skip "gnuplot is not installed"
fi
done_testing
