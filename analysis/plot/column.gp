# column.gp - any column of the HDF5 logs of one or more runs, against the update. The jobs may still be running.
#   gnuplot -c column.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]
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
if (runs eq "") { print "usage: gnuplot -c column.gp RUN.h5... [COLUMN] [FILE.svg|png|pdf]"; exit status 2 }

# `orw export` prints the tables. The program is looked for in this script's source tree or installation, and on PATH.
orw = 'here=$(dirname "'.ARG0.'"); PATH="$here/../../build/bin:$here/../../../../bin:$PATH:build/bin"; orw export '
# A column is taken from the rounds, or else from the evaluations. TABLE/COLUMN names the table.
slash = strstrt(name, "/"); band = orw.'--band "'.name[slash + 1:].'" --table '
has(where, i) = system(band.where.' "'.word(runs, i).'" 2> /dev/null') ne ""
table = slash ? name[1:slash - 1] : (sum [i = 1:words(runs)] has("metrics", i)) ? "metrics" : "evaluation"
values(i) = band.table.' "'.word(runs, i).'"' # the mean over one run is its value
# A run that has nothing to show yet, or cannot be read, is left out; orw says why.
ready = ""; do for [i = 1:words(runs)] { if (system(values(i)." > /dev/null && echo ready") ne "") { ready = ready.' "'.word(runs, i).'"' } }
runs = ready; if (runs eq "") { exit status 2 }
folder(i) = system('basename "$(dirname "$(realpath "'.word(runs, i).'")")"')

if (image eq "") { set terminal dumb size 79, 23 + words(runs) noenhanced } else { eval "set terminal ".terminal." noenhanced"; set output image }
# The label's empty line keeps the legend clear of it.
set xlabel "update\n"; set ylabel name; set title table."/".name[slash + 1:]
set key below vertical; set tics nomirror; set border 3
plot for [i = 1:words(runs)] "< ".values(i) using 1:2 with lines linewidth 1.5 title folder(i)
