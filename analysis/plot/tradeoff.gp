# tradeoff.gp - reward against the distance to the base model, with a point for each evaluation of each run. The jobs may still be running.
#   gnuplot -c tradeoff.gp RUN.h5... [FILE.svg|png|pdf]
# Without a file, the plot is drawn in the terminal.
quote(text) = "'".escape(text)."'"; escape(text) = (at = strstrt(text, "'")) ? text[1:at - 1]."'\\''".escape(text[at + 1:]) : text # for the shell
# gnuplot passes on nine arguments at most, so more are read from its command line.
given = "sed -z '1,/^-c$/d' /proc/$PPID/cmdline | sed -z 1d | "; count = ARGC < 9 ? ARGC : int(system(given."tr -cd '\\0' | wc -c"))
array run[count + 1]; runs = 0; image = ""
do for [i = 1:count] {
    arg = ARGC < 9 ? value("ARG".i) : system(given."sed -zn ".i."p | tr -d '\\0'"); suffix = arg[strlen(arg) - 2:]
    if (suffix eq "svg" || suffix eq "png" || suffix eq "pdf") { image = arg; terminal = suffix eq "svg" ? "svg background 'white'" : suffix."cairo"; continue }
    runs = runs + 1; run[runs] = quote(arg)
}
if (runs == 0) { print "usage: gnuplot -c tradeoff.gp RUN.h5... [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname '.quote(ARG0).'); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
table(i) = orw.run[i]." evaluation"
# A run that has nothing to show yet, or cannot be read, is left out; orw says why.
count = runs; runs = 0; all = ""; do for [i = 1:count] { if (system(table(i)." > /dev/null && echo ready") ne "") { runs = runs + 1; run[runs] = run[i]; all = all." ".run[i] } }
if (runs == 0) { exit status 2 }
# A run goes by its folder's name, behind those of the folders that tell it from others of that name.
folder(i) = system("realpath".all." | awk -F / -v me=".i." '{ for (k = 1; k < NF; k++) up[NR, k] = $(NF - k) } END { for (r = 1; r <= NR; r++) " \
    ."for (k = 2; k < 99 && up[r, 1] == up[me, 1]; k++) if (up[r, k] != up[me, k]) { tells[k]; break }; for (k = 99; k > 1; k--) if (k in tells) printf \"%s/\", up[me, k]; print up[me, 1] }'")

# Without the "# " before the first line, gnuplot knows every column by its name.
set datafile separator tab
if (image eq "") { set terminal dumb size 79, 23 + runs noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "velocity distance to the base model\n"; set ylabel "mean reward"; if (image eq "") { set title "mean reward" }
set key below vertical; set tics nomirror; set border 3
plot for [i = 1:runs] "< ".table(i)." | sed '1s/^# //'" using "distance":"reward_mean" with linespoints linewidth 1.5 title folder(i)
