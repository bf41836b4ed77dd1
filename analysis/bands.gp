# bands.gp - a mean with its band (95 % t interval over seeds) against updates or samples, one line per setting.
# Set besides common.gp's: xlabel, ylabel, files (one per setting), labels and styles (one per setting), base (level or ""),
# low and high (what the quantity can be at least and at most, or ""), rests (where each setting is expected to come to rest, nan where
# that is not known, or ""), finals (likewise, the paper's final values) with ends (their updates),
# paper (file "x<TAB>y<TAB>label" or "").
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced

# Long numbers need room.
if (words(files) > 0) { stats word(files, 1) using 1 nooutput; if (STATS_max >= 100) { set xtics tic_step(STATS_max) } }

level = base eq "" ? NaN : real(base)
# Where hardly anything moves, an axis of a hundredth of the base model's level, or of a share: not one of rounding errors.
least = base eq "" ? 0 : 0.005 * abs(level) + (high eq "" ? 0 : 0.005)
set samples 2 # of the straight line of the base model
# An interval of a share may reach beyond what a share can be; the share cannot.
inside(y) = high ne "" && y > real(high) ? real(high) : low ne "" && y < real(low) ? real(low) : y
if (least > 0) { set yrange [* < level - least : inside(level + least) < *] }
if (least > 0 && low ne "" && level - least <= real(low)) { set yrange [real(low) : inside(level + least) < *] }
if (least > 0 && high ne "" && level + least >= real(high)) { set yrange [* < level - least : real(high)] }

if (!exists("rests")) { rests = "" }
if (!exists("finals")) { finals = "" }
# (gnuplot evaluates a loop's first turn even where there are none.)
entry(list, i) = words(list) < i || word(list, i) eq "nan" ? NaN : real(word(list, i))
final_marks = finals eq "" ? "" : ', for [i = 1:words(finals)] "+" using (entry(ends, i)):(entry(finals, i)) with points pointtype 4 linecolor rgb colour(style(i)) notitle'
paper_labels = paper eq "" ? "" : ', paper using 1:2:3 with labels offset 0,-1 font ",8" textcolor rgb "#666666" noenhanced notitle'
# A line through few evaluations says little about the updates between them, so these are marked.
curve = words(files) > 0 && STATS_records <= 5 ? "linespoints pointtype 7 pointsize 0.6" : "lines"

plot for [i = 1:words(files)] word(files, i) using 1:(inside($2 - $6)):(inside($2 + $6)) with filledcurves \
         linecolor rgb colour(style(i)) notitle, \
     for [i = 1:words(files)] word(files, i) using 1:2 with @curve linewidth 2 dashtype dash(style(i)) linecolor rgb colour(style(i)) \
         title word(labels, i), \
     for [i = 1:words(rests)] entry(rests, i) with lines dashtype 3 linewidth 1.5 linecolor rgb colour(style(i)) notitle, \
     level with lines dashtype 2 linewidth 1.5 linecolor rgb base_colour title (base eq "" ? "" : "base model") @final_marks @paper_points @paper_labels
