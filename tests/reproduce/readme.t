# readme.t - README.md and the pages that it leads to: times, length, files; docs/keys.md is what the programs declare.
. "$ORW_ROOT/tests/tap.sh"
[ -x "$BUILD/bin/target_image" ] || skip_all "target_image is not built"

said=$(sed -n 's/.* \([0-9.]*\) minutes on two cores.*/\1/p' "$ORW_ROOT/README.md" | head -n 1)
planned=$(cd "$ORW_ROOT" && awk -F '\t' '$1 == "quick" { sub(/steering=[0-9]*/, "", $3); n = split($3, a, /[ =]/); for (i = 2; i <= n; i += 2) s += a[i] }
    END { print (s / 2 + 60 + 25) / 60 }' experiments/profiles.tsv)
awk -v a="$said" -v b="$planned" 'BEGIN { exit !(a >= b && a < 1.2 * b) }'
report $? "README's minutes: $said said, $planned for runs, build and figures by the table"

is "$(awk 'length > 240' "$ORW_ROOT/README.md" | wc -l | tr -d ' ') $([ "$(sed '/<!-- verdicts/,/<!-- .verdicts/d' "$ORW_ROOT/README.md" | wc -w)" -le 600 ] && echo short)" "0 short" \
    "README.md, without its generated table, is short enough to be read to its end"
is "$(grep -o '`[a-z_/]*/[a-z_/]*\.[a-z]*`' "$ORW_ROOT/CONTRIBUTING.md" | tr -d '`' | while read -r file; do
    [ -f "$ORW_ROOT/$file" ] || echo "$file"
done)" "" "the files that CONTRIBUTING.md names are there"

is "$(for module in "$ORW_ROOT"/src/*/; do
    lines=$(wc -l < "$module/README.md") && [ "$lines" -le 45 ] || echo "$module: $lines lines"
done 2>&1)" "" "every module has a README of a screen"

found=$("$ORW_ROOT/scripts/dev/update-readme.sh" --check 2>&1)
is "$? $found" "0 " "the page of keys is up to date (else: scripts/dev/update-readme.sh)"
found=$("$ORW_ROOT/scripts/dev/update-readme.sh" --frob 2>&1)
is $? 2 "an unknown argument is refused"
mkdir -p tree/scripts/dev tree/docs
cp "$ORW_ROOT/scripts/dev/update-readme.sh" tree/scripts/dev
cp -r "$ORW_ROOT/experiments" "$ORW_ROOT/analysis" tree
cp "$ORW_ROOT/docs/results.md" "$ORW_ROOT/docs/running.md" tree/docs
sed '$d' "$ORW_ROOT/docs/keys.md" > tree/docs/keys.md
tree/scripts/dev/update-readme.sh --check > /dev/null 2>&1
is $? 1 "a page that lacks a key is out of date"
tree/scripts/dev/update-readme.sh
is $? 0 "it is written"
cmp -s tree/docs/keys.md "$ORW_ROOT/docs/keys.md"
report $? "and is the one that comes with the source"
for experiment in "$ORW_ROOT"/experiments/*/main.c; do
    name=$(basename "$(dirname "$experiment")")
    like "$(cat tree/docs/keys.md)" "^## $name" "$name has its part of it"
done

done_testing
