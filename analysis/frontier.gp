# frontier.gp - one quantity against another, as means over seeds: a line through each setting's points, and 95 % intervals at the last.
# Set besides common.gp's: files ("x<TAB>y<TAB>half width of x<TAB>of y", one per setting), labels and styles (likewise), xlabel, ylabel.
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
set autoscale noextend
set offsets graph 0.04, graph 0.04, graph 0.05, graph 0.05
set errorbars small
last(i) = "< tail -n 1 '".word(files, i)."'"

plot for [i = 1:words(files)] word(files, i) using 1:2 with linespoints linewidth 1.5 pointtype shape(style(i)) pointsize 0.35 \
         linecolor rgb colour(style(i)) notitle, \
     for [i = 1:words(files)] last(i) using 1:2:3:4 with xyerrorbars pointtype 0 linecolor rgb colour(style(i)) notitle, \
     for [i = 1:words(files)] last(i) using 1:2 with points pointtype shape(style(i)) pointsize 1.1 linecolor rgb colour(style(i)) title word(labels, i)
