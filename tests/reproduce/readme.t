# readme.t - the pages name files that exist, and docs/keys.md is what the programs declare.
. "$ORW_ROOT/tests/tap.sh"
[ -x "$BUILD/bin/target_image" ] || skip_all "target_image is not built"

is "$(grep -o '`[a-z_/]*/[a-z_/]*\.[a-z]*`' "$ORW_ROOT/CONTRIBUTING.md" | tr -d '`' | while read -r file; do
    [ -f "$ORW_ROOT/$file" ] || echo "$file"
done)" "" "the files that CONTRIBUTING.md names are there"

is "$(for module in "$ORW_ROOT"/src/*/; do [ -s "$module/README.md" ] || echo "$module"; done)" "" "every module has a README"

found=$("$ORW_ROOT/scripts/dev/update-readme.sh" --check 2>&1)
is "$? $found" "0 " "the page of keys is up to date (else: scripts/dev/update-readme.sh)"
mkdir -p public/evidence
cp "$ORW_ROOT"/results/published/evidence/*.tsv public/evidence
summary() { "$ORW_ROOT/analysis/published.pl" --summary public; }
is "$(summary | grep -c '^| C')" "$(grep -c '^C' "$ORW_ROOT/analysis/paper/claims.tsv")" "README has one row for each claim"
like "$(summary | grep '^| C2 ')" '0\.87 | ..no.*| ..yes.*at a cost' "it shows both answers, and a caveat"
sed -i '/^C2\tp_even\tlogit:0.8\t/s/\t0\.87[0-9]*\t0\.86[0-9]*\t0\.87[0-9]*\t/\t0.99\t0.98\t1\t/' public/evidence/claims.tsv
like "$(summary | grep '^| C2 ' | grep -v 'at a cost')" 'p(even) 0\.99 ' "whose numbers and caveat follow the checks"
c6() { summary | grep '^| C6 '; }
like "$(c6)" '| trucks [^|]*<br>cats.*| on trucks[^|]*less than in the paper<br>on cats[^|]*less than in the paper |' "two experiments have a line each"
sed -i '/^C6\treward_mean\torw:1 against orw:0\t/s/\t0\.59[0-9]*\t/\t0.9\t/' public/evidence/claims.tsv
like "$(c6)" 'less than in the paper<br>on cats[^|]*\* |$' "and each has its own caveat"
sed -i '/\tsteering-cats\t/d' public/evidence/findings.tsv
like "$(c6 | grep -v cats)" '| trucks go ' "an experiment that is not published has no line"
sed -i '/^C6\t/d' public/evidence/findings.tsv
like "$(c6)" '| - | not run | not run |$' "and a claim without one is not run"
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
