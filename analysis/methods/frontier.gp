# frontier.gp - what each method has at equal rewards: a curve per method, means over seeds, with bands (95 % t intervals). Set besides
# common.gp's: xlabel, ylabel, files, labels (quoted), methods (number of each file's method), y (number of the column of the means; the
# interval follows it), xlimits (LOW:HIGH, of the rewards), most (what y can be at most, or -), logarithmic (1: the y axis).
load here."/common.gp"
tint(i) = int(word(methods, i))
shade(i) = method_colour(tint(i))
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
if (xlimits ne "*:*") { colon = strstrt(xlimits, ":"); set xtics tic_step(real(xlimits[colon + 1:*]) - real(xlimits[1:colon - 1])) }
yc = int(y)
if (logarithmic eq "1") { set logscale y; set format y "%g" }
least(y, mean) = logarithmic eq "1" && y <= 0 ? mean / 10 : y
inside(y) = most ne "-" && y > real(most) ? real(most) : y

plot for [i = 1:words(files)] word(files, i) using 2:(least(column(yc + 1), column(yc))):(inside(column(yc + 2))) with filledcurves linecolor rgb shade(i) notitle, \
     for [i = 1:words(files)] word(files, i) using 2:yc with linespoints linewidth 2 pointtype method_shape(tint(i)) pointsize 0.7 linecolor rgb shade(i) title word(labels, i)
