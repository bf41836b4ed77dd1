# epochs.gp - T8, T9. Columns: alpha epoch exact trained standard_error theorem_5 trained_miss theorem_4_miss theorem_5_miss.
load here."/common.gp"
alphas = system(sprintf("awk '$2 == 1 { printf \"%%g \", $1 }' '%s'", table))
of(k) = sprintf("< awk '$1 == %s' '%s'", word(alphas, k), table); n = words(alphas)
hue(k) = word("#56B4E9 #009E73 #0072B2 #D55E00 #CC79A7 #E69F00", 1 + (k - 1) % 6)
stats table using 2 nooutput
set multiplot
set xlabel "epoch"; set xtics 1; set xrange [-0.15:STATS_max + 0.15]; set yrange [0:*]; set ytics 0.1
set key at screen 0.99, screen 0.88 right top
set lmargin at screen 0.1; set rmargin at screen 0.38; set ylabel "share of the best point" font ",11" offset 1, 0
plot for [k = 1:n] of(k) using 2:3 with lines linewidth 1.5 linecolor rgb hue(k) title "α = ".word(alphas, k), \
     for [k = 1:n] of(k) using 2:6 with lines dashtype 2 linewidth 1.5 linecolor rgb hue(k) notitle, \
     for [k = 1:n] of(k) using 2:4:5 with yerrorbars pointtype 7 pointsize 0.6 linecolor rgb hue(k) notitle, \
     keyentry with lines linewidth 1.5 linecolor black title "exact minimiser", keyentry with points pointtype 7 pointsize 0.6 linecolor black title "trained networks", \
     keyentry with lines dashtype 3 linewidth 1.5 linecolor black title "Theorem 4", keyentry with lines dashtype 2 linewidth 1.5 linecolor black title "Theorem 5"
unset label; unset key
set lmargin at screen 0.48; set rmargin at screen 0.76; set ylabel "total variation to the exact minimiser"
plot for [k = 1:n] for [c = 8:9] of(k) using 2:c with lines dashtype 11 - c linewidth 1.5 linecolor rgb hue(k), \
     for [k = 1:n] of(k) using 2:7 with points pointtype 7 pointsize 0.6 linecolor rgb hue(k)
unset multiplot
