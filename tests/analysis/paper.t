# shellcheck shell=sh
# paper.t - the paper's figures and the report's order, from tables whose numbers are known; and both on a system with little installed.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot
svg_only
steps=$ORW_ROOT/analysis/steps.pl
data=out/figures/data
"$ORW_ROOT/tests/analysis/world.pl" out target_image <<END
* reward=even_digit even_digit.score=difference weight.tau=10 weight.normalise=none round:0:4:0 update:0:1000:0 watched_p_even:0.5:0.995
* judge_even:0.5:0.99 judge_confidence:0.965:0.96
orw orw 0
offline offline 0 watched_p_even:0.5:0.9 judge_even:0.5:0.9
END
"$ORW_ROOT/tests/analysis/world.pl" out steering <<END
* base.init=ddpm-cifar10 reward=clip clip.score=difference weight.tau=1 weight.normalise=none round:0:12:0 reward_mean:0.4:0.8:0 distance:0:0.02
orw orw 0
orw orw 1
END
for run in "$data"/*/runs/*; do printf '# first_round\tlast_round\treward_mean\n0\t0\t0\n1\t1\t0.2\n2\t2\t0.6\n3\t3\t0.8\n' > "$run/rewards.tsv"; done
"$steps" draw --out out --only target_image/figure-2 > /dev/null
"$steps" draw report --out out --only steering/figure-11 > /dev/null
points() { tail -n +2 "$data/$1.dat" | cut -f 1,2 | xargs; }
colour() { awk -F '\t' -v label="$2" '$1 == "legend" && $2 == label { print $3 }' "out/figures/$1.about"; }

is "$(points target_image/figure-2.1)" "0 0.5 250 0.6 500 0.8 750 0.9 1000 0.995" "p(even) comes from each round's rewards, at that round's update"
is "$(points target_image/figure-2.2)" "0 0.5 1000 0.9" "but offline from the evaluations, since its samples are the base model's"
is "$(points target_image/figure-2.paper1 | sed 's/.* 800/800/')" "800 0.6517 1000 0.6974" "the paper's values stand at their own updates, as far as ours go"
like "$(cat out/figures/target_image/figure-2.about)" '^caption.*smoothed' "and are said to be smoothed"
like "$(points steering/figure-11-1.1)|$(points steering/figure-11-1.paper2)" ' 3 0.8 12 0.8|0 0.4325 .* 999 0.9097$' "12 rounds stand beside all of the paper's steps"
like "$(cat out/figures/steering/figure-11.about)" 'distance[^.]* from evaluations only' "a panel without values by round says so"
is "$(grep -c 'with lines' "$data/steering/figure-11-2-panel.gp")" 2 "and has no line through rounds that were not measured, so only the paper's two"
is "$(grep -c 'round, log scale' out/figures/steering/figure-11.svg)" 2 "on an axis that declares its scale"
is "$(colour steering/figure-11 'α = 0') $(colour steering/figure-11 'paper: α = 1')" \
    "$(colour target_image/figure-2 'α = 0') $(colour target_image/figure-2 'paper: offline')" "a colour means the same in two figures"
is "$(awk -F '\t' '$1 == "legend" && $2 !~ /^paper/ { print $3 }' out/figures/steering/figure-11.about | sort -u | grep -c '^#')" 3 "and two α and the base model differ"

order() { perl -0ne 's/<details.*?<\/details>//gs; print join " ", grep { defined } /<table class=(claims)|<(?:figure|div class=verdict) id="(.*?)"/g' "$1/report.html"; }
is "$(order out)" "claims target_image-figure-2 target_image-C7 steering-figure-11" "the report has a line per claim, then each figure with its verdicts"
cp -R out two && cp -R two/figures/data/steering two/figures/data/steering-cats
"$steps" draw report --out two --only steering-cats/figure-11 > /dev/null
titles() { grep -o '<h3>Figure [^<]*' two/report.html | sed 's/<h3>//; s/:[^(]*//' | paste -sd '|'; }
is "$(titles)" "Figure 2|Figure 11(trucks)|Figure 11(cats)" "figures of one title name their models"
sed -i 's/ddpm-cifar10/sprites/g' two/figures/data/steering/runs/*/provenance.tsv
"$steps" report --out two > /dev/null
is "$(titles)" "Figure 2|Figure 11(steering)|Figure 11(cats)" "runs of another model are not called trucks"

# Only Perl's own modules that Debian's perl-base has, and no gnuplot.
mkdir few && ln -s "$(command -v perl)" few
cat > few/Minimal.pm <<'END'
my $base = qr{\A(?:Repro/|Exporter|List/Util|Scalar/Util|Cwd|XSLoader|File/(?:Spec|Path|Basename)|Getopt/Long|Fcntl|Errno|Carp|Config|overload|strict|vars|warnings|constant|re\.)};
unshift @INC, sub { die "$_[1] is not in perl-base\n" if $_[1] !~ $base; return };
END
rm -r out/figures/target_image out/figures/steering
run env PATH="$PWD/few" PERL5OPT="-I$PWD/few -MMinimal" "$steps" draw report --out out
is "$status $err $(order out)" "0  claims target_image-C7" "without gnuplot the report has its verdicts"
is "$(grep -c gnuplot out/report.html) $(grep -c 'not drawn' out/report.html)" "1 0" "and one line on its curves"

echo 'main orw 0.1 reward=python:symmetry.py base.init=digits.h5 reward_mean:0:1' | "$ORW_ROOT/tests/analysis/world.pl" tuned tune 1
mkdir tuned/tune && touch tuned/tune.conf
printf '%-15s%s\n' 'mean reward' '0 before, 1 <after>' > tuned/tune/summary.txt
"$steps" report --out tuned
like "$(tr -d '\n' < tuned/report.html)" '<h1>digits.h5, [a-z ]* symmetry.py</h1>.\{0,99\}<dt>mean reward</dt><dd>0 before, 1 &#60;after' \
    "the report of orw tune names its model and reward, and begins with its summary"
mkdir -p tuned/tune/runs/one && touch -d '+1 minute' tuned/tune/runs/one/policy.h5
"$steps" report --out tuned
unlike "$(cat tuned/report.html)" '0 before' "but not after further training"
done_testing
