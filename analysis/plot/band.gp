# band.gp - the mean of a column over the seeds of one setting, with its 95% interval. Running jobs are drawn as far as all have come.
#   gnuplot -c band.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]
# The column is reward_mean unless you name another. Without a file, the plot is drawn in the terminal.
quote(text) = "'".escape(text)."'"; escape(text) = (at = strstrt(text, "'")) ? text[1:at - 1]."'\\''".escape(text[at + 1:]) : text # for the shell
# gnuplot passes on nine arguments at most, so more are read from its command line.
given = "sed -z '1,/^-c$/d' /proc/$PPID/cmdline | sed -z 1d | "; count = ARGC < 9 ? ARGC : int(system(given."tr -cd '\\0' | wc -c"))
array run[count + 1]; runs = 0; image = ""; name = "reward_mean"
do for [i = 1:count] {
    arg = ARGC < 9 ? value("ARG".i) : system(given."sed -zn ".i."p | tr -d '\\0'"); suffix = arg[strlen(arg) - 2:]
    if (suffix eq "svg" || suffix eq "png" || suffix eq "pdf") { image = arg; terminal = suffix eq "svg" ? "svg background 'white'" : suffix."cairo"; continue }
    if (suffix eq ".h5") { runs = runs + 1; run[runs] = quote(arg) } else { name = arg }
}
if (runs == 0) { print "usage: gnuplot -c band.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname '.quote(ARG0).'); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
# A column is taken from the rounds, or else from the evaluations. TABLE/COLUMN names the table.
slash = strstrt(name, "/"); band(table) = orw."--band ".quote(name[slash + 1:])." --table ".quote(table)." "
table = slash ? name[1:slash - 1] : (sum [i = 1:runs] (system(band("metrics").run[i]." 2> /dev/null") ne "")) ? "metrics" : "evaluation"
all = ""; do for [i = 1:runs] { all = all." ".run[i] }
if (system(band(table).all." > /dev/null && echo ready") eq "") { exit status 2 } # orw has said why
# What a run was made from, and its configuration without the seed.
setting(i) = system(orw."--provenance ".run[i]." | grep -E '^(run[.](setting|alpha|from)|configuration)[[:space:]]' | sed -E 's/\\\\nseeds? = [0-9,]*//g' | cksum")
if (sum [i = 2:runs] (setting(i) ne setting(1))) { print "warning: these runs differ in their setting, so this is no mean over seeds" }
data = "< ".band(table).all." 2> /dev/null" # update, mean, deviation, minimum, maximum, half the interval, count
half(width) = valid(6) ? width : 0 # one seed has no interval

if (image eq "") { set terminal dumb noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "update\n"; set ylabel name; set title table."/".name[slash + 1:]
set key below; set tics nomirror; set border 3
set style fill transparent solid 0.25 noborder
# Text cannot be shaded, so a terminal gets the band's two edges.
shade = image eq "" ? 'for [side in "-1 1"] data using 1:($2 + side * half($6)) with lines linetype 0 notitle' \
                    : 'data using 1:($2 - half($6)):($2 + half($6)) with filledcurves linecolor 1 title "95% interval"'
plot @shade, data using 1:2 with lines linetype 1 linewidth 2 title sprintf("mean of %d", runs)
