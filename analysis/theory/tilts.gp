# tilts.gp - T7: reward against KL(p, p_ref), a panel per method. The line is the highest reward at each KL, from frontier.tsv.
# Set besides common.gp's: table (the method, then the columns of tilts.tsv), problem (its number), xmost, ylimits, logarithmic (1: the y axis).
of_problem(value) = column(2) == real(problem) ? value : NaN
names = " "
set datafile separator "\t"
stats table using (names = names.(strstrt(names, " ".strcol(1)." ") ? "" : strcol(1)." "), 0) nooutput
across = 4
down = (words(names) + across - 1) / across
figure_high = 130 + 170 * down
load here."/common.gp"
top = 1 - 50.0 / figure_high
bottom = 90.0 / figure_high
set logscale x
set xrange [0.003:real(xmost)]
if (logarithmic eq "1") { set logscale y }
eval "set yrange [".ylimits."]"
set label 4 "KL from the base model, nats" at screen 0.52, screen 62.0 / figure_high center font ",10" noenhanced
set label 5 "mean reward" at screen 0.014, screen 0.5 center rotate font ",10" noenhanced
set multiplot
set xtics 0.01, 10 font ",8"
set mxtics 1
set mytics 1
set ytics font ",8"
unset key
do for [p = 1:words(names)] {
    if (p == 2) { unset label 1; unset label 2; unset label 4; unset label 5 }
    row = (p - 1) / across
    left = 0.065 + 0.94 / across * ((p - 1) % across)
    set lmargin at screen left
    set rmargin at screen left + 0.94 / across - 0.02
    set tmargin at screen top - (top - bottom) * row / down - 0.012
    set bmargin at screen top - (top - bottom) * (row + 1) / down + 0.025
    if (p + across > words(names)) { set format x "%g" } else { set format x "" }
    if (left < 0.1) { set format y "%g" } else { set format y "" }
    name = word(names, p)
    set label 3 name at graph 0.04, 0.93 left font ",11" noenhanced
    plot "frontier.tsv" using ($1 == real(problem) ? $3 : NaN):4 with lines linecolor rgb "#222222" linewidth 1.5, \
         table using (strcol(1) eq name ? of_problem($8) : NaN):10:11 with yerrorbars pointtype 7 pointsize 0.5 linecolor rgb colour(2), \
         table using (strcol(1) eq name ? of_problem($8) : NaN):10:(sprintf("%g", $3)) with labels offset -0.6, 0.6 right font ",8" textcolor rgb "#444444"
}
unset multiplot
