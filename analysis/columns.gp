# columns.gp - the distribution of each column of a table: a small plot per column, in it a histogram per setting, the base model's on top.
# Set besides common.gp's: files (one per column: the bins' middles, and each setting's shares), names (of the columns), labels and colours
# (one per setting, without the base model), and base_label.
ridges = words(labels) + 1
across = words(files) < 4 ? words(files) : 4
down = (words(files) + across - 1) / across
plot_high = 52 + 19 * ridges # pixels
figure_high = 90 + down * plot_high
load here."/common.gp"
set label 2 at screen 0.015, screen 1 - 18.0 / figure_high
set label 1 at screen 0.015, screen 13.0 / figure_high
label_of(i) = i > 0 ? word(labels, i) : base_label
longest = 0
do for [i = 0:ridges - 1] { longest = strlen(label_of(i)) > longest ? strlen(label_of(i)) : longest }
left = (20 + 6.5 * (longest < 40 ? longest : 40)) / 820
unset key
unset grid
set border 1
set style fill solid 0.85 noborder
set multiplot
do for [c = 1:words(files)] {
    unset xrange
    set yrange [*:*]
    array peak[ridges]
    do for [i = 1:ridges] {
        stats word(files, c) using 1:(column(i + 1)) nooutput
        peak[i] = STATS_max_y > 0 ? STATS_max_y : 1
    }
    half = (STATS_max_x - STATS_min_x) / (STATS_records - 1) / 2
    set xrange [STATS_min_x - half:STATS_max_x + half]
    set yrange [0:ridges]
    step = tic_step(1.5 * (STATS_max_x - STATS_min_x))
    long = strlen(sprintf("%g", step * ceil(STATS_min_x / step))) > 4 || strlen(sprintf("%g", step * floor(STATS_max_x / step))) > 4
    if (long) { step = tic_step(2.4 * (STATS_max_x - STATS_min_x)) }
    set format x "%g"
    set xtics autofreq step out font ",9" offset 0, 0.4 scale 0.5
    set lmargin at screen left + (1 - left) * ((c - 1) % across) / across
    set rmargin at screen left + (1 - left) * ((c - 1) % across + 0.86) / across
    set tmargin at screen 1 - (62.0 + (c - 1) / across * plot_high) / figure_high
    set bmargin at screen 1 - (62.0 + (c - 1) / across * plot_high + 19 * ridges) / figure_high
    set label 3 word(names, c) at graph 0, graph 1 left offset 0, 0.5 font ",10" noenhanced
    unset ytics
    if ((c - 1) % across == 0) {
        set ytics scale 0 font ",9" noenhanced ("" 0)
        set for [i = 0:ridges - 1] ytics add (label_of(i) ridges - i - 0.6)
    }
    plot for [i = 0:ridges - 1] word(files, c) using 1:(0):($1 - half):($1 + half):(ridges - 1 - i):(ridges - 1 - i + 0.9 * column(i + 2) / peak[i + 1]) \
        with boxxyerror linecolor rgb (i == 0 ? "#444444" : word(colours, i))
    unset label 1
    unset label 2
}
unset multiplot
