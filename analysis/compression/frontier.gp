# frontier.gp - one quantity at the end of fine-tuning against another, a point per alpha with 95 % t intervals over seeds: what is paid
# for what is gained. Set besides common.gp's: xlabel, ylabel, table ("alpha<TAB>x<TAB>half width<TAB>y<TAB>half width"),
# others (the same of offline and control, "...<TAB>name<TAB>style"), runs ("x<TAB>y", one line per run), base ("x y", or ""), data ("x y" of real images, or ""), paper (file "x<TAB>y<TAB>alpha", or "").
load here."/common.gp"
set xlabel xlabel noenhanced
set ylabel ylabel noenhanced
if (!exists("panel")) { set xtics rotate by -30 } else { set xtics font ",6" }
set autoscale noextend
set offsets graph 0.05, graph 0.05, graph 0.08, graph 0.05

# Over more than two decades x is logarithmic. Its intervals, which may reach below 0, then give way to the runs' own points.
stats table using 2 nooutput
logarithmic = STATS_min > 0 && STATS_max > 100 * STATS_min
if (logarithmic) { set logscale x; set format x "%g"; set offsets 0, 0, graph 0.08, graph 0.05; set autoscale x }
across(half) = logarithmic ? 0 : half

at(text, i) = words(text) < 2 ? NaN : real(word(text, i))
array one[1]
small = !exists("panel") ? ",9" : format eq "svg" ? ",7.3" : ",5.5"
paper_labels = paper eq "" ? "" : ', paper using 1:2:3 with labels offset -0.6,0 right font small noenhanced notitle'

set errorbars 0
plot table using 2:4:(across($3)):5 with xyerrorbars pointtype 0 linecolor rgb "#B5D5E8" notitle, \
     table using 2:4 with lines linewidth 1.5 linecolor rgb colour(2) notitle, \
     runs using 1:2 with points pointtype 7 pointsize 0.4 linecolor rgb colour(6) title "runs", \
     table using 2:4 with points pointtype 7 pointsize 0.9 linecolor rgb colour(2) title "mean, by alpha", \
     table using 2:4:(sprintf("%g", $1)) with labels offset 0.7,-0.2 left textcolor rgb colour(2) font small noenhanced notitle, \
     others using 2:4:(across($3)):5 with xyerrorbars pointtype 2 pointsize 0.9 linecolor rgb "#444444" notitle, \
     others using 2:4:6 with labels offset 1.6,0 left font small noenhanced notitle, \
     one using (at(base, 1)):(at(base, 2)) with points pointtype 2 pointsize 1.2 linewidth 2 linecolor rgb base_colour title (base eq "" || (logarithmic && at(base, 1) <= 0) ? "" : "base model"), \
     one using (at(data, 1)):(at(data, 2)) with points pointtype 3 pointsize 1.2 linewidth 2 linecolor rgb colour(3) title (data eq "" ? "" : "training images") @paper_points @paper_labels
