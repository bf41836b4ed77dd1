# published.t - results are published whole or not at all, every published verdict can be computed again from the published tables, an
# edited one is named; numbers of other runs stand beside the published ones and agree or differ by the stated rule.
. "$ORW_ROOT/tests/tap.sh"
tab=$(printf '\t')
mkdir -p build/bin
printf '#!/bin/sh\necho sheet > "$3"\n' > build/bin/orw
chmod +x build/bin/orw
export SCHEDULER="$BUILD/bin/finetune"
BUILD=$PWD/build export BUILD

# world NAME SEEDS END: results of target_image whose rewards end near END.
world() {
    data=$1/figures/data/target_image
    mkdir -p "$1/figures/target_image/small" "$1/figures/target_image/health" "$data" "$1/target_image/runs/base/samples"
    printf '# name\tmethod\talpha\tseed\tcomplete\n' > "$data/runs.tsv"
    : > "$data/skipped.txt"
    echo 1 > "$data/rules.txt"
    for setting in orw:0 orw:0.3 orw:0.8 offline:0; do
        for seed in $(seq "$2"); do
            name=${setting%:*}-alpha${setting#*:}-seed$seed
            mkdir -p "$data/runs/$name" "$1/target_image/runs/$name/samples"
            touch "$1/target_image/runs/$name/samples/final.h5"
            printf '%s\t%s\t%s\t%s\tyes\n' "$name" "${setting%:*}" "${setting#*:}" "$seed" >> "$data/runs.tsv"
            printf 'data.train\tmnist-train sha256 00\ncpu\tTest CPU\ncommit\tabc\nconfiguration\t[a]\\nb = 1\\n\n' > "$data/runs/$name/provenance.tsv"
            awk -v end="$3" -v s="$seed" -v o="${setting%:*}" -v a="${setting#*:}" 'BEGIN {
                OFS = "\t"; step = (s - 2) / 500
                if (o == "offline") end = 0.7
                print "# round", "update", "samples_scored", "count", "reward_mean", "reward_sd", "judge_even", "judge_entropy", "judge_confidence", "pairwise_variance", "frechet_even", "distance", "digit0", "digit6"
                print 0, 0, 0, 256, 0.45, 0.4, 0.45, 2.25, 0.9, 0.44, 9, 0, 0.1, 0.1
                print 10, 40, 640, 256, end + step, 0.2, end + step, 0.5 + a + step, 0.9, 0.4, 2 + step, 0.07 - a / 40 + step / 10, 0.1, (a == 0 ? 0.95 : 0.2) + step
            }' > "$data/runs/$name/evaluation.tsv"
            awk 'BEGIN { print "# round\treward_mean"; for (i = 0; i < 10; i++) print i "\t" i / 10 }' > "$data/runs/$name/metrics.tsv"
        done
    done
    touch "$1/target_image/runs/base/samples/final.h5" "$1/figures/stamp"
    for file in reward_vs_update.svg reward_vs_update.png reward_vs_update.about page-alpha.png page-alpha.pdf health/x.svg small/grid-base.png; do echo "$file" > "$1/figures/target_image/$file"; done
    printf '# when\tstage\tprofile\tranks\tseconds\toutcome\nx\trun/target_image\tstandard\t4\t7200\tdone\n' > "$1/times.tsv"
    "$ORW_ROOT/analysis/report.pl" --out "$1" --profile standard --published none
}
publish() { "$ORW_ROOT/scripts/dev/publish-results.sh" "$@" --to "$PWD/public"; }
verify() { "$ORW_ROOT/scripts/verify-published.sh" "$PWD/public"; }
table() { tar -xzOf public/standard/target_image.tar.gz "target_image/$1"; }
# change ARCHIVE SED FILE...: within an archive of target_image.
change() {
    tar -xzf "$1"
    # shellcheck disable=SC2086
    sed -i "$2" target_image/$3
    tar -czf "$1" --remove-files target_image
}
sums() { (cd public && find . -type f -exec sha256sum {} + | sort); }

world results 3 0.96
echo odd > "results/figures/data/target_image/runs/orw-alpha0-seed1/a\$(touch executed).tsv"
echo drawn > results/figures/data/target_image/band.tsv
sed -i "\$s/yes/no/" results/figures/data/target_image/runs.tsv
printf "skipped run 'x': expected another\n" > results/figures/data/target_image/skipped.txt
"$ORW_ROOT/analysis/report.pl" --out results --profile standard --published none
run publish results
is "$status $err" "0 " "results are published"
exists public/standard/claims.tsv "the claims"
is "$(cut -f 1-11 public/standard/claims.tsv)" "$(cut -f 1-11 results/claims.tsv)" "are those of the report"
is "$(cd public/standard && echo figures/*/*)" figures/target_image/page-alpha.png "of the figures those that pages show"
like "$(table runs/orw-alpha0-seed1/provenance.tsv)" ^configuration "configuration and provenance of every run"
unlike "$(tar -tzf public/standard/target_image.tar.gz)" 'band\|touch' "no table that can be computed again, none with a strange name"
is "$(cd public/standard/samples/target_image && echo *)" "base.png offline-alpha0-seed1.png orw-alpha0-seed1.png orw-alpha0.3-seed1.png orw-alpha0.8-seed1.png" \
    "final samples of one seed per setting"
is "$(find public -name '*.h5' -o -name '*.pdf' -o -path '*/health/*' | head -n 1)" "" "no checkpoints, nothing that can be drawn again"
like "$out" "offline-alpha0-seed3 is not complete: it does not count" "a run that is not complete"
like "$out" "target_image: skipped run 'x'" "and what could not be read"
is "$(find . -name executed)" "" "nothing is executed"
like "$(cat public/README.md)" "^| C1 .* | mnist | not tested | ..reproduced.. † (standard, rules 1); .*: 0.96 (" "the page has two verdicts, the mark and the version"
like "$(cat public/README.md)" "| 12 | Test CPU | 8.0 |" "runs, machine and core-hours"
run verify
is "$status $err" "0 " "every verdict is computed again"
like "$out" "^standard${tab}C1${tab}mnist-train${tab}reproduced: as published" "and is told"
before=$(sums)
printf 'y\tfigures\tstandard\t1\t9\tdone\n' >> results/times.tsv
run publish results
is "$status $(sums)" "0 $before" "published again: the same bytes"

# Edited.
edited() { # edited FILE SED NAME PATTERN [sums]
    cp "public/$1" keep
    cp public/SHA256SUMS keep.sums
    case $1 in *.gz) change "public/$1" "$2" "$member" ;; *) sed -i "$2" "public/$1" ;; esac
    [ -z "${5-}" ] || (cd public && find . -type f ! -name SHA256SUMS | sort | sed 's,^\./,,' | xargs sha256sum > SHA256SUMS)
    run verify
    [ "$status" -eq 2 ] && [ "$(printf '%s\n' "$err" | grep -c .)" -eq 1 ] && printf '%s' "$err" | grep -q "$4"
    report $? "$3" || tap_show status "$status" stderr "$err" expected "$4"
    cp keep "public/$1"
    cp keep.sums public/SHA256SUMS
}
evaluation=standard/target_image.tar.gz member=runs/orw-alpha0-seed1/evaluation.tsv
cp "public/$evaluation" keep.evaluation
edited $evaluation '$s/0\.9/0.8/' "an edited table is named" "public/$evaluation: not as it was published"
edited standard/claims.tsv 's/partly\|not reproduced/reproduced/; s/0\.95/0.97/' "so is an edited verdict" "public/standard/claims.tsv: not as it was"
edited standard/claims.tsv 's/	0\.96	/	0.99	/' "with its sum made to fit, too" "public/standard/claims.tsv: '.*' is not what its tables give" sums
edited $evaluation '$s/0\.958/0.858/' "and a table that its verdicts do not fit" "is not what its tables give" sums
edited standard/target_image-methods.tsv 's/0\.96/0.99/' "and the table of methods" "methods.tsv: not what its runs" sums
member=rules.txt
edited $evaluation 's/1/7/' "rules that the analysis does not have" "target_image/rules.txt: found version '7' of the rules, expected 1 to 4" sums
edited README.md 's/reproduced/proven/' "the page as well" "README.md: not what the tables of claims give" sums
mv public/standard/figures/target_image/page-alpha.png keep.png
run verify
is "$status $(printf '%s' "$err" | grep -c 'page-alpha.png: not as it was published')" "2 1" "a file that is missing is named"
mv keep.png public/standard/figures/target_image/page-alpha.png
echo more > public/standard/more.tsv
fails "public/standard/more.tsv: not in SHA256SUMS" "one too many, too" verify
rm public/standard/more.tsv
run verify
is "$status" 0 "as it was, all is well"
fails "nowhere: nothing published there" "nothing is not taken for something" "$ORW_ROOT/scripts/verify-published.sh" nowhere

# Piece by piece: what was published of another experiment stays, and counts.
mv results/figures/data/target_image other-tables
mv results/figures/target_image other-figures
mkdir -p results/figures/data/theory/runs results/figures/theory
printf '# name\tmethod\talpha\tseed\tcomplete\n' > results/figures/data/theory/runs.tsv
echo tilt > results/figures/theory/tilt.png
run publish results --figure theory/tilt
like "$out" "target_image stays as it was published" "another experiment's results are published: the first one's stay"
is "$(sums | grep -c "$(sha256sum < keep.evaluation | cut -d ' ' -f 1)")$(cat public/standard/figures/theory/tilt.png)" "1tilt" "beside the new"
like "$(grep '^C1	the whole' public/standard/claims.tsv)" "reproduced" "with their verdicts"
run verify
is "$status$err" 0 "which can be computed again"
rm -r results/figures/data/theory results/figures/theory public/standard/figures/theory public/standard/theory.tar.gz
mv other-tables results/figures/data/target_image
mv other-figures results/figures/target_image
run publish results
is "$(sums)" "$before" "removed there, it goes with the next"

# Runs are added on a machine that has the published ones only as tables.
cp -R public kept
cp -R results with-base
mkdir with-base/figures/data/target_image/runs/base
echo '# round' > with-base/figures/data/target_image/runs/base/evaluation.tsv
publish with-base > /dev/null
world later 3 0.96
sed -i 's/^x/y/; s/7200/1800/' later/times.tsv
mkdir later/target_image/published
publish later > /dev/null
run publish later
is "$(cut -f 1,5 public/standard/times.tsv | tail -n +2 | paste -sd ' ')" "x${tab}7200 y${tab}1800" "the times of added runs join the published ones, once"
is "$(printf '%s' "$out" | grep -c withdrawn)" 0 "and no run is withdrawn"
is "$(table runs/base/evaluation.tsv)" "# round" "nor the base model's tables"
world fewer 2 0.96
sed -i 's/^x/z/' fewer/times.tsv
run publish fewer
like "$out" "target_image: published runs that these results lack are withdrawn: 4 " "results without the published runs replace them, which is said"
is "$(cut -f 1 public/standard/times.tsv | tail -n +2)" z "and their times"
rm -r public
mv kept public

# Too large: nothing changes.
head -c 26000000 /dev/zero > results/figures/target_image/large.png
before=$(sums)
run publish results --figure target_image/large
is "$status $(printf '%s' "$err" | grep -c 'expected at most 25000000; largest: ./figures/target_image 26.0 MB')" "2 1" "more than 25 MB is refused, saying what is large"
is "$(sums)$(find public -name '.*' -type d)" "$before" "and what was published stays as it was"
truncate -s 3100000 results/figures/target_image/large.png
run "$ORW_ROOT/scripts/dev/publish-results.sh" results --figure target_image/large --to source/results/published
like "$status $err" "^2 .* bytes would change, expected at most 3000000" "the source's history grows by 3 MB at most"
rm results/figures/target_image/large.png
run publish results --thin 4
is "$(table runs/orw-alpha0-seed1/metrics.tsv | cut -f 1 | paste -sd ' ')" "# round 0 4 8 9" "rows can be thinned, the last one stays"
run verify
is "$status$err" 0 "and verdicts are still those of the tables"

# Tables alone, for others' runs to be held against.
echo plot > results/figures/data/target_image/x.gp
run publish results --tables
is "$status $(printf '%s' "$err" | grep -c 'has figures and samples, expected tables alone')" "2 1" "figures that are published are not lost to tables"
run publish results --tables --profile quick
is "$status$err" 0 "tables can be published alone"
is "$(find public/quick -name '*.png')" "" "without figures or samples"
like "$(cat public/README.md)" "(quick/claims.tsv), no evidence for a claim" "the page leads to their numbers"
run verify
is "$status$err" 0 "and they can be computed again"
run publish results --profile quick
is "$status $(printf '%s' "$err" | grep -c 'has tables alone, expected --tables')" "2 1" "nor are they mixed with figures"
mv public/standard aside
world quickly 3 0.96
"$ORW_ROOT/analysis/report.pl" --out quickly --profile quick --published "$PWD/public"
is "$(grep -c agrees quickly/claims.tsv) $(grep -c 'Verdicts are those of the published' quickly/report.html)" "$(grep -c '[0-9]	agrees	' quickly/claims.tsv) 0" "numbers are held against them, verdicts are not taken from them"
mv aside public/standard
rm -r public/quick results/figures/data/target_image/x.gp
run publish results --thin 4
for arguments in "" "nowhere" "results --thin 0" "results --figure no/such" "results --frob" "results more" "results --profile big"; do
    # shellcheck disable=SC2086
    run publish $arguments
    is "$status $(printf '%s\n' "$err" | grep -c .)" "2 1" "publish-results.sh '$arguments' is refused in one line"
done

# As the first release published: unpacked, fewer columns, no version named.
mkdir -p first/standard
cp -r results/figures first/standard
rm first/standard/figures/data/target_image/rules.txt
cut -f 1-15 results/claims.tsv > first/standard/claims.tsv
(cd first && find standard -type f -exec sha256sum {} + > SHA256SUMS)
run "$ORW_ROOT/scripts/verify-published.sh" first
like "$status $out" "^0 standard${tab}C1.*reproduced: as published${tab}rules 1" "an older publication is recomputed by its own rules"
run "$ORW_ROOT/scripts/verify-published.sh"
is "$status$err" 0 "the source's own publication is what its tables give: version 1 of the rules has not moved"

# Beside published numbers.
beside() { "$ORW_ROOT/analysis/report.pl" --out "$1" --profile standard --published "$PWD/public"; }
agreement() { awk -F "$tab" -v q="$2" -v s="$3" '$1 == "C1" && $2 == q && $3 == s { print $12, $15 }' "$1/claims.tsv"; }
world same 3 0.961
beside same
is "$(agreement same 'reward at the end' alpha=0)" "0.96 agrees" "a number within both errors agrees with the published one"
world other 3 0.90
beside other
is "$(agreement other 'reward at the end' alpha=0)" "0.96 differs" "one beyond them differs"
world one 1 0.962
beside one
is "$(agreement one 'reward at the end' alpha=0)" "0.96 agrees" "a single run may be off by as much as single published runs"
world far 1 0.93
beside far
is "$(agreement far 'reward at the end' alpha=0)" "0.96 differs" "and no more"
world short 3 0.961
cp -r public settled
sed -i 's/^configuration.*/configuration\t[finetune]\\nrounds = 2/' short/figures/data/target_image/runs/*/provenance.tsv
change settled/standard/target_image.tar.gz 's/^configuration.*/configuration\t[finetune]\\nrounds = 30/' 'runs/*/provenance.tsv'
"$ORW_ROOT/analysis/report.pl" --out short --profile standard --published "$PWD/settled"
is "$(agreement short 'reward at the end' alpha=0)" "0.96 -" "runs with other settings than the published ones neither agree nor differ"
like "$(cat short/report.html)" "target_image: the published runs have other settings (finetune.rounds)" "which the page says"
like "$(cat one/report.html)" 'Verdicts are those of the published evidence (results/published)' "the page says whose the verdicts are"
like "$(cat one/report.html)" 'v-reproduced">reproduced</span></div></div><div class=say>as published (rules 1; † .*); here: not tested / not tested (rules 1)' "and what these runs alone would say"
sed -i 's/^x.*/x	run\/target_image	quick	4	1	done/' one/times.tsv
"$ORW_ROOT/analysis/report.pl" --out one --profile quick --published "$PWD/public"
is "$(agreement one 'reward at the end' alpha=0)" "- -" "another profile's numbers are not held against these"
like "$(cat one/report.html)" 'No numbers of this profile are published' "and the page says so"
while read -r profile data claim verdict; do
    mkdir -p "two/$profile"
    [ -f "two/$profile/claims.tsv" ] || head -n 1 public/standard/claims.tsv > "two/$profile/claims.tsv"
    printf '%s\tthe whole claim\tall\t-\t-\t-\t-\t3\t%s\t%s\t%s\t-\t-\t-\t-\t-\t1\tnot tested\t%s\t-\n' "$claim" "$verdict" "$data" "$profile" "$verdict" >> "two/$profile/claims.tsv"
done <<END
standard mnist C1 reproduced
standard scenes C13 not tested
cubes fashion C1 suspect
cubes cubes C13 partly
cubes - C2 not tested
END
is "$(perl -I"$ORW_ROOT/analysis/legacy/perl" -MOrw::Compare=published_verdicts -e 'my $v = published_verdicts("two"); print join " ", map { "$_=$v->{$_}{control_variate}{verdict}" } sort keys %$v')" \
    "C1=reproduced C13=partly C13|cubes=partly C1|fashion=suspect C1|mnist=reproduced" "a claim's verdict is that of the best profile that tests it, by data set and on any"
# C7 is a claim of two experiments: on other data the verdict is that of the same one.
for of in "standard target_image mnist reproduced" "cubes compression photos partly"; do
    # shellcheck disable=SC2086
    set -- $of
    printf 'C7\tthe whole claim\tall\t-\t-\t-\t-\t3\t%s\t%s\t%s\t-\t-\t-\t-\t%s\t1\tnot tested\t%s\t-\n' "$4" "$3" "$1" "$2" "$4" >> "two/$1/claims.tsv"
done
is "$(perl -I"$ORW_ROOT/analysis/legacy/perl" -MOrw::Compare=published_verdicts -e 'my $v = published_verdicts("two"); print join " ", map { "$_=$v->{$_}{control_variate}{verdict}" } grep { /^C7/ } sort keys %$v')" \
    "C7=reproduced C7|compression=partly C7|mnist=reproduced C7|photos=partly C7|target_image=reproduced" "of a claim that two experiments test, by experiment"
# The two losses of a claim may have a profile each.
for of in "plain partly" "methods suspect"; do
    mkdir "two/${of% *}"
    head -n 1 public/standard/claims.tsv > "two/${of% *}/claims.tsv"
    for claim in C1 $([ "${of% *}" = plain ] || echo C7); do
        printf '%s\tthe whole claim\tall\t-\t-\t-\t-\t3\t%s\tmnist\t%s\t-\t-\t-\t-\ttarget_image\t2\t%s\tnot tested\t-\n' \
            "$claim" "${of#* }" "${of% *}" "${of#* }" >> "two/${of% *}/claims.tsv"
    done
done
like "$("$ORW_ROOT/analysis/legacy/published.pl" two 2> /dev/null)" "^| C1 .* | mnist | ..partly.. (plain, rules 2) | ..reproduced.. (standard, rules 1) |$" "they stand side by side"
"$ORW_ROOT/analysis/report.pl" --out one --profile quick --published "$PWD/two"
like "$(cat one/report.html)" "The paper.*s loss, as published: [^<]*1 partly" "in a report, too"
unlike "$(cat one/report.html)" "as published: [^<]*suspect" "a side study adds no verdict to a claim that another profile tests"
rule() { perl -I"$ORW_ROOT/analysis/legacy/perl" -MOrw::Compare=agreement -e 'my ($a, $b) = map { my %r; @r{qw(ours low high n)} = split /,/; \%r } @ARGV; print agreement($a, $b)' "$1" "$2"; }
is "$(rule 0.5,0.4,0.6,3 0.591,0.491,0.691,3) $(rule 0.5,0.4,0.6,3 0.593,0.493,0.693,3)" "agrees differs" "Student's test of two groups: 2.776 x 0.0403 x the root of 2/3"
is "$(rule 0.64,0.386,0.894,2 0.82,0.7974,0.8425,3)" "differs" "a pair whose own interval is all but unbounded"
is "$(rule 0.5,-,-,1 0.69,0.59,0.79,3) $(rule 0.5,-,-,1 0.71,0.61,0.81,3)" "agrees differs" "a single run: the half width times the root of n + 1"
is "$(rule 0.5,-,-,1 0.5,-,-,1) $(rule 0.5,-,-,0 -,-,-,0) $(rule only,-,-,3 0.5,0.4,0.6,3)" "- - -" "nothing where nothing can be said"
is "$(rule 2,2,2,3 2,2,2,3) $(rule 2,2,2,3 2.1,2.1,2.1,3)" "agrees differs" "numbers without any spread"

# One number of each experiment again, by a program that stops where it is asked to.
mkdir -p again/bin
HERE=$PWD export HERE
cat > again/bin/target_image <<'END'
#!/bin/sh
. "$ORW_ROOT/tests/stub-driver.sh"
printf '%s\n' "$*" > "$HERE/arguments"
while [ $# -gt 0 ]; do [ "$1" != --out ] || out=$2; shift; done
mkdir -p "$out/target_image/runs/orw-alpha0-seed1"
trap 'echo stopped > "$HERE/stopped"; exit 75' USR1
printf '# round\treward_mean\n0\t0.45\n10\t%s\n' "$(cat "$HERE/value")" > "$out/target_image/runs/orw-alpha0-seed1/run.h5"
while :; do sleep 1; done
END
printf '#!/bin/sh\ncat "$2"\n' > again/bin/orw
printf '#!/bin/sh\nshift 2\nexec "$@"\n' > launcher
chmod +x again/bin/* launcher
rerun() { # rerun VALUE
    echo "$1" > value
    run env BUILD="$PWD/again" MPIRUN="$PWD/launcher" "$ORW_ROOT/scripts/rerun-published.sh" "$PWD/public"
}
rerun 0.968
is "$status $(printf '%s' "$out" | cut -f 1,2,5)" "0 target_image${tab}mean reward after 10 rounds, alpha=0${tab}inside" "a number that single runs may give lies inside"
like "$(cat arguments)" "standard.conf --out .* --run orw-alpha0-seed1$" "by the published configuration, one run of it"
exists stopped "and no more of it than is needed"
rerun 0.972
is "$status $(printf '%s' "$out" | cut -f 5)" "1 outside" "one that they do not give lies outside"
cp -R public/standard public/evidence
rerun 0.968
is "$status $(printf '%s' "$out" | cut -f 5)" "0 inside" "a profile with downloads: an experiment without any runs again"
rm arguments
export DOWNLOADS=ddpm-cifar10
rerun 0.972
is "$status $out" "0 target_image${tab}not run again: ./reproduce.sh --profile evidence --only target_image" "one on a downloaded model is left out, which is said"
is "$(cat arguments 2> /dev/null)" "" "and is not started"
unset DOWNLOADS
mkdir regularised
tar -xzf public/evidence/target_image.tar.gz -C regularised
sed -i "/${tab}orw${tab}0${tab}/d" regularised/target_image/runs.tsv
tar -czf public/evidence/target_image.tar.gz -C regularised target_image
rerun 0.972
is "$status $out" "0 target_image${tab}not run again: ./reproduce.sh --profile evidence --only target_image" "so is one without a run at α = 0"

done_testing
