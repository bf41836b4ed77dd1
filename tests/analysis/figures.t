# shellcheck shell=sh
# figures.t - `orw report`: its arguments, many methods in one figure, what it leaves alone, two at once, and a gnuplot that lacks terminals.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/analysis/results.sh"
needs gnuplot flock
gnuplot=$(command -v gnuplot)
svg_only
orw=$BUILD/bin/orw
export ORW="$orw"
steps=$ORW_ROOT/analysis/steps.pl

echo 'a orw 0 reward_mean:0:1' | results out mine 1
fails "^orw report: nowhere: no results there" "a folder that is missing" "$orw" report nowhere
fails "out/mine: no results there" "an experiment's folder" "$orw" report out/mine
fails "two folders" "two folders" "$orw" report out --out other
fails "rules.*--profile" "an unknown option" "$orw" report out --rules 4
fails "only: found 'other'" "an unknown experiment" "$orw" report out --only other
fails "perl: .*PATH" "no Perl" env PATH=/nowhere "$orw" report out
printf 'x\trun/mine\tsmoke\t1\t1\tdone\n' > out/times.tsv
mkdir settings && echo 'set title "of their own"' > settings/.gnuplot
run env HOME="$PWD/settings" LC_ALL=xx_XX.UTF-8 "$orw" report out
is "$status $err $(tail -n 1 tap.out)" "0  report: $PWD/out/report.html" "a report, also under a locale that is not installed"
is "$(grep -c 'without cairo' tap.out) $(grep -c 'drawn reward_vs_update' tap.out)" "1 1" "gnuplot without cairo is named once, and draws the curves"
is "$(tail -n 1 out/claims.tsv | cut -f 11)" smoke "the profile is that of the results"
unlike "$(cat out/figures/mine/*.svg)" "of their own" "a .gnuplot of the caller has no part in a figure"

sums() { find out/figures out/report.html -type f -exec cksum {} + | sort; }
mkdir out/figures/notes && touch out/figures/hand-drawn.svg out/figures/notes/plot.gp
before=$(sums)
touch out/figures/mine/stale.svg
mkdir out/figures/gone && cp -R out/figures/data/mine out/figures/data/gone
run "$orw" report out --quiet
is "$(sums)" "$before" "drawn again, all has the same bytes; one's own files stay, and those of results that are gone do not"
unlike "$out" drawn "--quiet lists no figure"

# shellcheck disable=SC2016 # for the inner shell
flock out/.figures.lock sh -c '"$0" report out > waiting & for _ in $(seq 200); do grep -q waiting waiting && break; sleep 0.05; done; kill $!; wait $!' "$orw"
is "$? $(cat waiting)" "75 figures: others draw in $PWD/out; waiting for them" "a second report waits for the first, and SIGTERM stops it"
printf 'x\trun/mine\tquick\t1\t1\tdone\n' >> out/times.tsv
fails "several profiles (quick smoke)" "results of two profiles" "$orw" report out

mkdir tools
printf '#!/bin/sh\nexec "%s" -e "set terminal absent"\n' "$gnuplot" > tools/gnuplot
chmod +x tools/gnuplot
fails "does not draw SVG" "a gnuplot that draws nothing" env PATH="$PWD/tools:$PATH" "$orw" report out --profile quick

# ---- for a paper of one's own; 4.303 x 0.1 / sqrt(3) = 0.2484
printf '* distance:0:0.5:0\na orw 0 reward_mean:0:2:0.1 reward.text=5%%_&_{}\nb orw 1 reward_mean:0:-1:0 reward.text=b\n' | "$ORW_ROOT/tests/analysis/world.pl" own mine
"$steps" draw --out own --quiet > /dev/null
is "$(cut -f 2-5 own/figures/mine/final_values.tsv | sed -n '2p; 4p' | xargs)" "0 0 3 0 -1 0 3 0.5" "a table comes as plain numbers"
like "$(grep -v '^#' own/figures/mine/final_values.tsv)" '	2	0\.2484[0-9]*	3	' "with half the interval and the count of seeds"
# shellcheck disable=SC1003,SC2016 # LaTeX
is "$(sed -n 6p own/figures/mine/final_values.tex)" '$\alpha$ = 0, 5\%\_\&\_\{\} & 2.0 $\pm$ 0.2 & 0.50 & -- \\' "and as LaTeX"
script=own/figures/data/mine/reward_vs_distance.gp
is "$(grep -c 'with lines' $script) $(grep -c filledcurves $script)" "2 2" "six runs of two settings get two lines and two bands"

# ---- seven methods, of which ddpo goes a hundred times as far as the others
{ for method in orw raft reft awm nft sft; do echo "$method $method 0"; done; echo 'ddpo ddpo 0 distance:0:10'; } |
    sed '1i * reward_mean:0:1 distance:0:0.1' | sed '/^sft/s/$/ distance:0:0.2/' | "$ORW_ROOT/tests/analysis/world.pl" many mine 1
"$steps" draw --out many --only mine/reward_vs_distance > /dev/null
is "$(grep -c '^panel' many/figures/mine/reward_vs_distance.about)" 7 "many methods get a panel each"
reach() { sed -n 's/^set xrange .*:\([0-9]*\.[0-9]\).*/\1/p' "many/figures/data/mine/reward_vs_distance-$1-panel.gp"; }
is "$(reach orw) $(reach sft) $(reach ddpo)" "0.2 0.2 10.2" "with the same axes, but for the one that goes far beyond"
is "$(grep -o 'ORW\|RAFT\|ReFT' many/figures/data/mine/reward_vs_distance-raft-panel.svg | xargs)" "ORW RAFT" "and a legend of its own, beside the first setting"

# ---- T7, from its published tables
mkdir theory && "$ORW_ROOT/scripts/beside-published.sh" standard/theory theory
"$steps" export draw --out theory --only theory/methods_points > /dev/null
is "$(awk '$2 == 0 { print $1, $3 }' theory/figures/data/theory/tilts-by-method.tsv | sed -n '1,2p; $p' | xargs)" "control 0 orw 0 ddpo 0" "the rows of T7 get their methods"
is "$(grep -c '>flow_grpo<' theory/figures/theory/methods_points.svg)" 1 "each of which has a panel"
done_testing
