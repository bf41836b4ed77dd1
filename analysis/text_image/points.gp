# points.gp - runs as points, a colour per setting, and the mean of each. Set besides common.gp's: table
# ("kind<TAB>x<TAB>y ..."), kinds (their number), labels and styles (one per kind), xcolumn, ycolumn, xlabel, ylabel.
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
set autoscale noextend
set offsets graph 0.05, graph 0.05, graph 0.08, graph 0.05
array mean_x[int(kinds)]
array mean_y[int(kinds)]
y = int(ycolumn)
do for [k = 1:int(kinds)] {
    stats table using ($1 == k ? column(int(xcolumn)) : NaN):($1 == k ? column(y) : NaN) nooutput
    mean_x[k] = STATS_mean_x
    mean_y[k] = STATS_mean_y
}
stats table using int(xcolumn) nooutput
if (STATS_min > 0 && STATS_max > 30 * STATS_min) {
    set offsets 0, 0, graph 0.08, graph 0.05
    set xrange [STATS_min / 1.4:STATS_max * 1.4]
    set logscale x
} else {
    if (STATS_max > STATS_min) { set xtics tic_step(STATS_max - STATS_min) }
}
array one[1]
plot for [k = 1:int(kinds)] table using ($1 == k ? column(int(xcolumn)) : NaN):(column(y)) with points pointtype shape(style(k)) pointsize 0.5 \
         linecolor rgb colour(style(k)) notitle, \
     for [k = 1:int(kinds)] one using (mean_x[k]):(mean_y[k]) with points pointtype shape(style(k)) pointsize 1.6 \
         linecolor rgb colour(style(k)) \
         title word(labels, k)
