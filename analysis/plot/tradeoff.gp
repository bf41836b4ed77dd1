# tradeoff.gp - reward against the distance to the base model, with a point for each evaluation of each run. The jobs may still be running.
#   gnuplot -c tradeoff.gp RUN.h5... [FILE.svg|png|pdf]
# Without a file, the plot is drawn in the terminal.
args = ""; do for [i = 1:ARGC] { args = args.' "'.value("ARG".i).'"' }
# gnuplot passes on nine arguments at most, so further ones are read from its command line.
if (ARGC >= 9) { args = system("tr '\\0' '\\n' < /proc/$PPID/cmdline | sed '1,/^-c$/d' | sed '1d; s/.*/\"&\"/' | paste -sd ' '") }
runs = ""; image = ""
do for [i = 1:words(args)] {
    arg = word(args, i); suffix = arg[strlen(arg) - 2:]
    if (suffix eq "svg" || suffix eq "png" || suffix eq "pdf") { image = arg; terminal = suffix eq "svg" ? "svg background 'white'" : suffix."cairo"; continue }
    runs = runs.' "'.arg.'"'
}
if (runs eq "") { print "usage: gnuplot -c tradeoff.gp RUN.h5... [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname "'.ARG0.'"); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
table(i) = orw.'"'.word(runs, i).'" evaluation'
# A run that has nothing to show yet, or cannot be read, is left out; orw says why.
ready = ""; do for [i = 1:words(runs)] { if (system(table(i)) ne "") { ready = ready.' "'.word(runs, i).'"' } }
runs = ready; if (runs eq "") { exit status 2 }
folder(i) = system('basename "$(dirname "$(realpath "'.word(runs, i).'")")"')

# Without the "# " before the first line, gnuplot knows every column by its name.
set datafile separator tab
if (image eq "") { set terminal dumb size 79, 23 + words(runs) noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "velocity distance to the base model\n"; set ylabel "mean reward"; if (image eq "") { set title "mean reward" }
set key below vertical; set tics nomirror; set border 3
plot for [i = 1:words(runs)] "< ".table(i)." | sed '1s/^# //'" using "distance":"reward_mean" with linespoints linewidth 1.5 title folder(i)
