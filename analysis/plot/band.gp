# band.gp - the mean of a column over the seeds of each setting, with its 95% interval. Running jobs are drawn as far as all seeds have come.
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
# Runs are of one setting if they agree in what they were made from, and in their configuration but for the seed.
setting(i) = system(orw."--provenance ".run[i]." 2> /dev/null | grep -E '^(run[.](setting|alpha|from)|configuration)[[:space:]]' | sed -E 's/\\\\nseeds? = [0-9,]*//g' | cksum")
array key[runs]; array files[runs]; array seeds[runs]; array folder[runs]; groups = 0
do for [i = 1:runs] { own = setting(i); g = sum [k = 1:groups] (key[k] eq own ? k : 0)
    if (g == 0) { g = groups = groups + 1; key[g] = own; files[g] = ""; seeds[g] = 0; folder[g] = system("realpath ".run[i]." | sed -E 's,(-seed[0-9]+)?/[^/]*$,,; s,.*/,,'") }
    files[g] = files[g]." ".run[i]; seeds[g] = seeds[g] + 1 }
do for [g = 1:groups] { if (system(band(table).files[g]." > /dev/null && echo ready") eq "") { exit status 2 } } # orw has said why
data(g) = "< ".band(table).files[g]." 2> /dev/null"; half(width) = valid(6) ? width : 0 # update, mean, deviation, minimum, maximum, half the interval
label(g) = sprintf("%s%s, mean of %d", folder[g], (sum [k = 1:groups] (folder[k] eq folder[g])) > 1 ? sprintf(" (%d)", g) : "", seeds[g])

if (image eq "") { set terminal dumb size 79, 23 + groups noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
set xlabel "update\n"; set ylabel name; set title table."/".name[slash + 1:] # the label's empty line keeps the legend clear of it
set key below vertical; set tics nomirror; set border 3; set style fill transparent solid 0.25 noborder
# Text cannot be shaded, so a terminal gets the band's two edges.
shade = image eq "" ? 'for [side in "-1 1"] data(g) using 1:($2 + side * half($6)) with lines linetype 0' \
                    : 'data(g) using 1:($2 - half($6)):($2 + half($6)) with filledcurves linecolor g'
plot for [g = 1:groups] @shade notitle, for [g = 1:groups] data(g) using 1:2 with lines linetype g linewidth 2 title label(g)
