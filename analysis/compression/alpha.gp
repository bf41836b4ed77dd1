# alpha.gp - quantities at the end of fine-tuning against alpha, with the 95 % t interval over seeds.
# Set besides common.gp's: ylabel, files ("alpha<TAB>mean<TAB>half width", one per quantity), labels (one per quantity, quoted),
# level and level_label (a dashed line: the base model, or real images; "" for none), base (a second one, the base model; or ""),
# paper (file "alpha<TAB>value", or ""), least (what the quantity cannot be below, or "").
# Optional: joined (so many of the files get a line; the others have marks alone).
load here."/common.gp"
set xlabel exists("panel") ? "alpha\n " : "alpha, strength of the Wasserstein regularisation" noenhanced
set ylabel ylabel noenhanced
set autoscale noextend
set offsets graph 0.03, graph 0.03, graph 0.05, graph 0.05

# From 0 to the largest, and none on top of another: linear up to 0.1, then logarithmic.
at(alpha) = asinh(alpha / 0.1)
paper_at(alpha) = at(alpha)
set xtics ("0" at(0))
do for [tic in "0.1 0.3 1 3 10 30 100 1000"] { set xtics add (tic at(real(tic))) }

line(text) = text eq "" ? NaN : real(text)
above(x) = least eq "" || x > real(least) ? x : real(least)
joined_files = exists("joined") ? int(joined) : words(files)

plot for [i = 1:joined_files] word(files, i) using (at($1)):(above($2 - $3)):($2 + $3) with filledcurves linecolor rgb colour(i) notitle, \
     for [i = 1:words(files)] word(files, i) using (at($1)):2:(above($2 - $3)):($2 + $3) with yerrorbars pointtype (i > joined_files ? 9 : 7) \
         pointsize (i > joined_files ? 1.1 : 0.6) linecolor rgb colour(i) title (i > joined_files ? word(labels, i) : ""), \
     for [i = 1:joined_files] word(files, i) using (at($1)):2 with lines linewidth 2 dashtype dash(i) linecolor rgb colour(i) title word(labels, i), \
     line(base) with lines dashtype 2 linewidth 1.5 linecolor rgb base_colour title (base eq "" ? "" : "base model"), \
     line(level) with lines dashtype 3 linewidth 1.5 linecolor rgb "#999999" title (level eq "" ? "" : level_label) @paper_points
