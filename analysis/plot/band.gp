# band.gp - the mean of a column over the seeds of one setting, with its 95% interval. Running jobs are drawn as far as all have come.
#   gnuplot -c band.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]
# The column is reward_mean unless you name another. Without a file, the plot is drawn in the terminal.
args = ""; do for [i = 1:ARGC] { args = args.' "'.value("ARG".i).'"' }
# gnuplot passes on nine arguments at most, so further ones are read from its command line.
if (ARGC >= 9) { args = system("tr '\\0' '\\n' < /proc/$PPID/cmdline | sed '1,/^-c$/d' | sed '1d; s/.*/\"&\"/' | paste -sd ' '") }
runs = ""; image = ""; name = "reward_mean"
do for [i = 1:words(args)] {
    arg = word(args, i); suffix = arg[strlen(arg) - 2:]
    if (suffix eq "svg" || suffix eq "png" || suffix eq "pdf") { image = arg; terminal = suffix eq "svg" ? "svg background 'white'" : suffix."cairo"; continue }
    if (suffix eq ".h5") { runs = runs.' "'.arg.'"' } else { name = arg }
}
if (runs eq "") { print "usage: gnuplot -c band.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname "'.ARG0.'"); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
# A column is taken from the rounds, or else from the evaluations. TABLE/COLUMN names the table.
slash = strstrt(name, "/"); band = orw.'--band "'.name[slash + 1:].'" --table '
has(where, i) = system(band.where.' "'.word(runs, i).'" 2> /dev/null') ne ""
table = slash ? name[1:slash - 1] : (sum [i = 1:words(runs)] has("metrics", i)) ? "metrics" : "evaluation"
if (system(band.table.runs." > /dev/null && echo ready") eq "") { exit status 2 } # orw has said why
setting(i) = system(orw.'--provenance "'.word(runs, i).'" | grep -E "^run[.](setting|alpha)[[:space:]]"')
if (sum [i = 2:words(runs)] (setting(i) ne setting(1))) { print "warning: these runs differ in their setting, so this is no mean over seeds" }
data = "< ".band.table.runs." 2> /dev/null" # update, mean, deviation, minimum, maximum, half the interval, count
half(width) = valid(6) ? width : 0 # one seed has no interval

if (image eq "") { set terminal dumb noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "update\n"; set ylabel name; set title table."/".name[slash + 1:]
set key below; set tics nomirror; set border 3
set style fill transparent solid 0.25 noborder
# Text cannot be shaded, so a terminal gets the band's two edges.
shade = image eq "" ? 'for [side in "-1 1"] data using 1:($2 + side * half($6)) with lines linetype 0 notitle' \
                    : 'data using 1:($2 - half($6)):($2 + half($6)) with filledcurves linecolor 1 title "95% interval"'
plot @shade, data using 1:2 with lines linetype 1 linewidth 2 title sprintf("mean of %d", words(runs))
