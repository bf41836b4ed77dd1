# column.gp - any column of the HDF5 logs of one or more runs, against the update. The jobs may still be running.
#   gnuplot -c column.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]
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
if (runs == 0) { print "usage: gnuplot -c column.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname '.quote(ARG0).'); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
# A column is taken from the rounds, or else from the evaluations. TABLE/COLUMN names the table.
slash = strstrt(name, "/"); band(table) = orw."--band ".quote(name[slash + 1:])." --table ".quote(table)." "
table = slash ? name[1:slash - 1] : (sum [i = 1:runs] (system(band("metrics").run[i]." 2> /dev/null") ne "")) ? "metrics" : "evaluation"
values(i) = band(table).run[i] # the mean over one run is its value
# A run that has nothing to show yet, or cannot be read, is left out; orw says why.
count = runs; runs = 0; all = ""; do for [i = 1:count] { if (system(values(i)." > /dev/null && echo ready") ne "") { runs = runs + 1; run[runs] = run[i]; all = all." ".run[i] } }
if (runs == 0) { exit status 2 }
# A run goes by its folder's name, behind those of the folders that tell it from others of that name.
folder(i) = system("realpath".all." | awk -F / -v me=".i." '{ for (k = 1; k < NF; k++) up[NR, k] = $(NF - k) } END { for (r = 1; r <= NR; r++) " \
    ."for (k = 2; k < 99 && up[r, 1] == up[me, 1]; k++) if (up[r, k] != up[me, k]) { tells[k]; break }; for (k = 99; k > 1; k--) if (k in tells) printf \"%s/\", up[me, k]; print up[me, 1] }'")

if (image eq "") { set terminal dumb size 79, 23 + runs noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "update\n"; set ylabel name; set title table."/".name[slash + 1:]
set key below vertical; set tics nomirror; set border 3
plot for [i = 1:runs] "< ".values(i) using 1:2 with lines linewidth 1.5 title folder(i)
