# readme.t - the pages name files that exist, and docs/keys.md is what the programs declare.
. "$ORW_ROOT/tests/tap.sh"
[ -x "$BUILD/bin/target_image" ] || skip_all "target_image is not built"

is "$(grep -o '`[a-z_/]*/[a-z_/]*\.[a-z]*`' "$ORW_ROOT/CONTRIBUTING.md" | tr -d '`' | while read -r file; do
    [ -f "$ORW_ROOT/$file" ] || echo "$file"
done)" "" "the files that CONTRIBUTING.md names are there"

is "$(for module in "$ORW_ROOT"/src/*/; do [ -s "$module/README.md" ] || echo "$module"; done)" "" "every module has a README"

found=$("$ORW_ROOT/scripts/dev/update-readme.sh" --check 2>&1)
is "$? $found" "0 " "the page of keys is up to date (else: scripts/dev/update-readme.sh)"
found=$("$ORW_ROOT/scripts/dev/update-readme.sh" --frob 2>&1)
is $? 2 "an unknown argument is refused"
mkdir -p tree/scripts/dev tree/docs
cp -r "$ORW_ROOT/scripts/dev/update-readme.sh" "$ORW_ROOT/scripts/dev/keys.awk" "$ORW_ROOT/scripts/dev/tuning" tree/scripts/dev
cp -r "$ORW_ROOT/experiments" "$ORW_ROOT/analysis" tree
cp "$ORW_ROOT/docs/results.md" "$ORW_ROOT/docs/running.md" "$ORW_ROOT/docs/tune.md" tree/docs
sed '$d' "$ORW_ROOT/docs/keys.md" > tree/docs/keys.md
tree/scripts/dev/update-readme.sh --check > /dev/null 2>&1
is $? 1 "a page that lacks a key is out of date"
tree/scripts/dev/update-readme.sh
is $? 0 "it is written"
cmp -s tree/docs/keys.md "$ORW_ROOT/docs/keys.md"
report $? "and is the one that comes with the source"
is "$(awk '/^## / { part++ } part == 1 && /^[|] `/' tree/docs/keys.md | wc -l)" 20 "it opens with twenty keys"
is "$(grep -o '^| `[^`]*' tree/docs/keys.md | sort | uniq -d)" "" "and has no key twice"

done_testing
