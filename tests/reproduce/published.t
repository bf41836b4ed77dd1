# shellcheck shell=sh disable=SC2016,SC2094 # scripts in single quotes; the sums leave their own file out
# published.t - results are published whole or not at all, every published verdict can be computed again from the published tables, an
# edited one is named, and a run that is made again is held against the published ones.
. "$ORW_ROOT/tests/tap.sh"
tab=$(printf '\t')
mkdir -p build/bin
printf '#!/bin/sh\necho sheet > "$3"\n' > build/bin/orw
chmod +x build/bin/orw
export SCHEDULER="$BUILD/bin/finetune"
BUILD=$PWD/build export BUILD

# world NAME SEEDS: results of target_image, whose rewards at α = 0 end at 0.958, 0.96 and 0.962.
world() {
    "$ORW_ROOT/tests/analysis/world.pl" "$1" target_image "$2" << END
* reward=even_digit even_digit.score=difference weight.tau=10 weight.normalise=none finetune.coupling=optimal classifier_a.parity=true round:0:10:0 reward_mean:0.45:0.96:0.002
* watched_p_even:0.5:0.995 judge_even:0.5:0.99 judge_confidence:0.965:0.96
orw orw 0
orw orw 0.3
orw orw 0.8
offline offline 0 watched_p_even:0.5:0.9 judge_even:0.5:0.9
END
    for run in base "$1"/figures/data/target_image/runs/*; do
        mkdir -p "$1/target_image/runs/${run##*/}/samples" && touch "$1/target_image/runs/${run##*/}/samples/final.h5"
    done
    mkdir -p "$1/figures/target_image"
    for file in reward_vs_update.png page-alpha.png page-alpha.pdf; do echo "$file" > "$1/figures/target_image/$file"; done
    printf '# when\tstage\tprofile\tranks\tseconds\toutcome\nx\trun/target_image\tstandard\t4\t7200\tdone\n' > "$1/times.tsv"
    "$ORW_ROOT/analysis/steps.pl" judge --out "$1"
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

world results 3
echo odd > "results/figures/data/target_image/runs/orw-alpha0-seed1/a\$(touch executed).tsv"
echo drawn > results/figures/data/target_image/band.tsv
sed -i "\$s/yes/no/" results/figures/data/target_image/runs.tsv
printf "skipped run 'x': expected another\n" > results/figures/data/target_image/skipped.txt
"$ORW_ROOT/analysis/steps.pl" judge --out results
run publish results
is "$status $err" "0 " "results are published"
exists public/standard/claims.tsv "the claims"
is "$(cut -f 1-11 public/standard/claims.tsv)" "$(cut -f 1-11 results/claims.tsv)" "are those of the report"
is "$(cd public/standard && echo figures/*/*)" figures/target_image/page-alpha.png "of the figures those that pages show"
like "$(table runs/orw-alpha0-seed1/provenance.tsv)" ^configuration "configuration and provenance of every run"
unlike "$(tar -tzf public/standard/target_image.tar.gz)" 'band\|touch' "no table that can be computed again, none with a strange name"
is "$(cd public/standard/samples/target_image && echo *)" "base.png offline-alpha0-seed1.png orw-alpha0-seed2.png orw-alpha0.3-seed2.png orw-alpha0.8-seed2.png" \
    "final samples of one seed per setting"
is "$(find public -name '*.h5' -o -name '*.pdf' | head -n 1)" "" "no checkpoints, nothing that can be drawn again"
like "$out" "offline-alpha0-seed3 is not complete: it does not count" "a run that is not complete"
like "$out" "target_image: skipped run 'x'" "and what could not be read"
is "$(find . -name executed)" "" "nothing is executed"
like "$(cat public/README.md)" "^| C1 .*0.995 ± 0.002.* | ..reproduced.. |" "the page has the verdict with its number"
run verify
is "$status $err" "0 " "every verdict is computed again"
like "$out" "^standard${tab}C1${tab}.*${tab}reproduced: as published" "and is told"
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
edited standard/claims.tsv 's/inconclusive/reproduced/' "so is an edited verdict" "public/standard/claims.tsv: not as it was"
edited standard/claims.tsv 's/	0\.995	/	0.999	/' "with its sum made to fit, too" "public/standard/claims.tsv: '.*' is not what its tables give" sums
edited $evaluation '$s/0\.994/0.894/' "and a table that its verdicts do not fit" "is not what its tables give" sums
edited standard/verdicts.tsv 's/inconclusive/reproduced/' "and the table of verdicts" "verdicts.tsv: .* is not what its tables give" sums
edited standard/findings.tsv 's/\tyes\t/\tno\t/' "and that of findings" "findings.tsv: .* is not what its tables give" sums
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
world later 3
sed -i 's/^x/y/; s/7200/1800/' later/times.tsv
mkdir later/target_image/published
publish later > /dev/null
run publish later
is "$(cut -f 1,5 public/standard/times.tsv | tail -n +2 | paste -sd ' ')" "x${tab}7200 y${tab}1800" "the times of added runs join the published ones, once"
is "$(printf '%s' "$out" | grep -c withdrawn)" 0 "and no run is withdrawn"
is "$(table runs/base/evaluation.tsv)" "# round" "nor the base model's tables"
world fewer 2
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
for arguments in "" "nowhere" "results --samples 0" "results --figure no/such" "results --frob" "results more" "results --profile big"; do
    # shellcheck disable=SC2086
    run publish $arguments
    is "$status $(printf '%s\n' "$err" | grep -c .)" "2 1" "publish-results.sh '$arguments' is refused in one line"
done

run "$ORW_ROOT/scripts/verify-published.sh"
is "$status$err" 0 "the source's own publication is what its tables give"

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
