# locale.t - a decimal comma, another order of letters, another language change nothing: tables, figures and report are byte-equal
# under C, C.UTF-8 and a German locale that is made here, and what the entry points write has decimal points.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/analysis/results.sh"
needs gnuplot localedef
mkdir locales
localedef -i de_DE -f UTF-8 "$PWD/locales/de_DE.UTF-8" > made 2>&1 || skip_all "no German locale can be made: $(head -n 1 made)"
LOCPATH=$PWD/locales export LOCPATH
unset LANG LANGUAGE LC_NUMERIC LC_CTYPE LC_COLLATE LC_MESSAGES LC_TIME
is "$(LC_ALL=de_DE.UTF-8 bash -c 'printf "%.1f" 0,9')" 0,9 "the German locale has a decimal comma" || done_testing

# A source tree of its own, with a driver that does nothing.
tree=$PWD/tree
mkdir -p "$tree/build/bin" "$tree/experiments/toy"
cp -r "$ORW_ROOT/reproduce.sh" "$ORW_ROOT/scripts" "$ORW_ROOT/analysis" "$tree"
mkdir -p "$tree/experiments" && cp "$ORW_ROOT/experiments/profiles.tsv" "$tree/experiments"
: > "$tree/experiments/toy/smoke.conf"
ln -s "$BUILD/bin/orw" "$tree/build/bin"
printf '#!/bin/sh\nprintf "toy\tall\tall\tmissing\t-\t1\t1\t-\t-\t-\t0\t-\ttoy\n"\n' > "$tree/build/bin/toy"
printf '#!/bin/sh\nshift 2\nexec "$@"\n' > "$tree/launcher"
chmod +x "$tree/build/bin/toy" "$tree/launcher"
printf 'orw orw %s reward_mean:-1.3:-0.9 distance:0:0.1\n' 0 0.05 0.3 | results results mine 10
for file in results/mine/runs/*/provenance.tsv; do printf 'data.train\tsprites:\303\244 sha256 00\n' >> "$file"; done
built=$BUILD
unset BUILD # the default: build below the tree
in_locale() { # in_locale LOCALE STAGE
    LC_ALL=$1 MPIRUN=$tree/launcher "$tree/reproduce.sh" "$2" --profile smoke --out "$PWD/results" > "log.$1" 2>&1
}
all=yes
for locale in C C.UTF-8 de_DE.UTF-8; do
    rm -rf results/figures results/times.tsv
    in_locale $locale run && in_locale $locale figures || all="no, $locale: $(tail -n 1 "log.$locale")"
    mv results/times.tsv "times.$locale"
    mkdir "drawn.$locale"
    mv results/figures results/report.html results/claims.tsv "drawn.$locale"
    rm "drawn.$locale/figures/stamp"
    (cd "drawn.$locale" && find . -type f | LC_ALL=C sort | xargs sha256sum) > "sums.$locale"
done
is "$all" yes "figures and report are made under every locale"
is "$(grep -c 'reward_vs_[a-z]*\.svg' sums.C)" 2 "figures of the reward among them"
for locale in C.UTF-8 de_DE.UTF-8; do
    is "$(diff sums.C sums.$locale | sed -n 's/^[<>] [0-9a-f]* *//p' | sort -u)" "" "$locale: tables, figures and report are those of C, byte for byte"
done
like "$(cat drawn.de_DE.UTF-8/figures/mine/reward_vs_update.svg)" "α = 0.05" "no curve is lost"
like "$(cat drawn.C/report.html)" "sprites:$(printf '\303\244')" "letters beyond ASCII stay what they are"
unlike "$(cat times.de_DE.UTF-8)" "[0-9],[0-9]" "times.tsv has decimal points"
like "$(cat times.de_DE.UTF-8)" "figures.smoke.1.[0-9]*\.[0-9].done" "and its seconds are there"

# The scripts by themselves, too.
svg_only
LC_ALL=de_DE.UTF-8 PERL_UNICODE=SDA "$tree/analysis/steps.pl" export draw report --out results --profile smoke > log.by-hand 2>&1
is "$(cmp results/figures/mine/reward_vs_update.svg drawn.C/figures/mine/reward_vs_update.svg 2>&1)" "" "a figure is the same where the steps are called by hand"
like "$(cat results/report.html)" "sprites:$(printf '\303\244')" "and letters stay what they are"

# Each of the programs that are called from there prints the same numbers everywhere.
for locale in C de_DE.UTF-8; do
    LC_ALL=$locale "$built/bin/target_image" "$ORW_ROOT/experiments/target_image/smoke.conf" --print-config > "config.$locale" 2>&1
done
like "$(cat config.C)" "[0-9]\.[0-9]" "a configuration holds numbers with a point"
is "$(cmp config.C config.de_DE.UTF-8 2>&1)" "" "and is the same under a German locale"

# Whatever is started by hand or by a scheduler fixes its locale itself.
missing=
for script in reproduce.sh jobs/common.sh jobs/submit.sh data/fetch tests/run scripts/dev/chaos.sh \
    scripts/same-results.sh scripts/dev/update-readme.sh; do
    grep -q '^export LC_ALL=C' "$ORW_ROOT/$script" || missing="$missing $script"
done
is "$missing" "" "every entry point does"

done_testing
