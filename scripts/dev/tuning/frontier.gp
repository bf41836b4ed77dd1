# frontier.gp - draws the table of frontier.py: gnuplot -c frontier.gp TABLE OUT.png
# A line joins the means over the seeds, and each small point is one seed.
set terminal pngcairo size 1000,460 font "sans,11"
set output ARG2
rows(method) = sprintf("< awk '$1 == \"%s\"' '%s'", method, ARG1)
means(method) = rows(method)." | awk '!n[$2]++ { order[++k] = $2 } { for (c = 4; c <= 6; c++) sum[$2, c] += $c } END { for (i = 1; i <= k; i++) { s = order[i]; print 0, s, 0, sum[s, 4] / n[s], sum[s, 5] / n[s], sum[s, 6] / n[s] } }'"
methods = "selection target paper"
array names[3] = ["selecting the best of N", "the target, over N (ours)", "the paper's loss, over α"]
set linetype 1 linecolor "#555555" pointtype 7 dashtype 2
set linetype 2 linecolor "#0072b2" pointtype 7
set linetype 3 linecolor "#d55e00" pointtype 5
set multiplot layout 1,2 title "Our measurement, not a figure of the paper: digits-latent, tuned for symmetry"
set ylabel "win rate against the base model"
set yrange [0.45:1.02]
set grid linecolor "#dddddd"
do for [column = 5:6] {
    set xlabel column == 5 ? "pixel variance over the base model's" : "distance to real digits of the same classes"
    if (column == 5) { set key bottom left Left reverse } else { unset key; set logscale x 2; set xtics (0.05, 0.1, 0.2, 0.5, 1, 2) }
    plot for [i = 1:3] means(word(methods, i)) using column:4 with linespoints linetype i linewidth 2 title names[i], \
         for [i = 1:3] rows(word(methods, i)) using column:4 with points linetype i pointsize 0.4 notitle, \
         for [i = 1:3] means(word(methods, i)) using column:4:2 with labels textcolor linetype i font ",9" offset (i == 3 ? -1.6 : 1.4), (i == 1 ? 0.5 : -0.3) notitle
}
unset multiplot
