# tradeoff.gp - one quantity against another, as means over seeds with 95 % intervals: a line from the base model through each method's alphas.
# Set besides common.gp's: files (a line each, with rows "x<TAB>y<TAB>half width of x<TAB>of y<TAB>alpha"), labels and styles (likewise), xlabel, ylabel.
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
set autoscale noextend
set offsets graph 0.04, graph 0.06, graph 0.08, graph 0.05
set errorbars small
stats "< cat ".files using ($1 - $3):($1 + $3) nooutput
set xtics tic_step(1.5 * (STATS_max_y - STATS_min_x))

plot for [i = 1:words(files)] word(files, i) using 1:2:3:4 with xyerrorbars pointtype 0 linecolor rgb "#AA".colour(style(i))[2:] notitle, \
     for [i = 1:words(files)] word(files, i) using 1:2 with linespoints linewidth 1.5 pointtype shape(style(i)) pointsize 0.7 \
         linecolor rgb colour(style(i)) title word(labels, i), \
     word(files, 1) every ::0::0 using 1:2 with points pointtype 7 pointsize 1.1 linecolor rgb base_colour title "base model"
