# bands.gp - a mean with its band (95 % t interval over seeds) against updates or samples, one line per setting.
# Set besides common.gp's: xlabel, ylabel, files (one per setting), labels and styles (one per setting), base (level or ""),
# low and high (what the quantity can be at least and at most, or ""), rests (where each setting is expected to come to rest, nan where
# that is not known, or ""), finals (likewise, the paper's final values), paper (file "x<TAB>y<TAB>label" or "").
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced

# (gnuplot evaluates a loop's first turn even where there are none.)
entry(list, i) = words(list) < i || word(list, i) eq "nan" ? NaN : real(word(list, i))

# Where each curve ends, and how many evaluations it has.
ends = ""; counts = ""
do for [i = 1:words(files)] {
    stats word(files, i) using 1 nooutput
    ends = ends.(exists("STATS_max") ? sprintf(" %.17g", STATS_max) : " nan")
    counts = counts.(exists("STATS_records") ? sprintf(" %d", STATS_records) : " nan")
}

# Long numbers need room.
if (words(files) > 0 && entry(ends, 1) >= 100) { set xtics tic_step(entry(ends, 1)) }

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
final_marks = finals eq "" ? "" : ', for [i = 1:words(finals)] "+" using (entry(ends, i)):(entry(finals, i)) with points pointtype 4 linecolor rgb colour(style(i)) notitle'
paper_labels = paper eq "" ? "" : ', paper using 1:2:3 with labels offset 0,-1 font ",8" textcolor rgb "#666666" noenhanced notitle'
# A line through few evaluations says little about the updates between them, so these are marked.
marked(i, y) = entry(counts, i) <= 5 ? y : NaN

plot for [i = 1:words(files)] word(files, i) using 1:(inside($2 - $6)):(inside($2 + $6)) with filledcurves \
         linecolor rgb colour(style(i)) notitle, \
     for [i = 1:words(files)] word(files, i) using 1:2 with lines linewidth 2 dashtype dash(style(i)) linecolor rgb colour(style(i)) \
         title word(labels, i), \
     for [i = 1:words(files)] word(files, i) using 1:(marked(i, $2)) with points pointtype 7 pointsize 0.6 linecolor rgb colour(style(i)) notitle, \
     for [i = 1:words(rests)] entry(rests, i) with lines dashtype 3 linewidth 1.5 linecolor rgb colour(style(i)) notitle, \
     level with lines dashtype 2 linewidth 1.5 linecolor rgb base_colour title (base eq "" ? "" : "base model") @final_marks @paper_points @paper_labels
