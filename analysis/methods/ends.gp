# ends.gp - the reward of every setting at its last evaluation against what it has paid: a mark per setting with its alpha, a colour and a shape per
# method, 95 % t intervals of the reward. Set besides common.gp's: xlabel, ylabel, labels (of the methods), x (a column of methods/ends.tsv),
# logarithmic (1: the x axis).
load here."/common.gp"
table = "methods/ends.tsv"
xc = int(x)
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
stats table using xc:2 nooutput
# The means set the ranges; a wide interval is cut.
margin(low, high) = high > low ? 0.08 * (high - low) : 0.05 * abs(high) + 1e-3
set yrange [STATS_min_y - margin(STATS_min_y, STATS_max_y):STATS_max_y + margin(STATS_min_y, STATS_max_y)]
if (logarithmic eq "1" && STATS_min_x > 0 && STATS_max_x > 10 * STATS_min_x) {
    set logscale x
    set format x "%g"
    set xrange [STATS_min_x / 1.4:STATS_max_x * 1.6]
} else {
    set xrange [STATS_min_x - margin(STATS_min_x, STATS_max_x):STATS_max_x + margin(STATS_min_x, STATS_max_x)]
    set xtics 2 * tic_step((STATS_max_x - STATS_min_x) / 2 + margin(STATS_min_x, STATS_max_x))
}
set errorbars 0
mine(m) = column(1) == m ? column(xc) : NaN

plot table using xc:2:3:4 with yerrorbars pointtype 0 linecolor rgb "#CCCCCC" notitle, \
     for [m = 1:words(labels)] table using (mine(m)):2 with points pointtype method_shape(m) pointsize 0.9 linewidth 1.5 \
         linecolor rgb method_colour(m) title word(labels, m), \
     for [m = 1:words(labels)] table using (mine(m)):2:(sprintf("%g", column(20))) with labels left offset 0.6,0.2 \
         font (exists("panel") && format ne "svg" ? ",5" : ",7") textcolor rgb method_colour(m) notitle
