# figure.gp - terminal and frame of the figures that lib/Repro/Page.pm writes. Set before: format (svg, png or pdf), output, and width and
# height in inches. Sizes of fonts are in points on all three terminals, and lines and marks are about equally thick.
set encoding utf8
if (format eq "svg") { set terminal svg size width * 96, height * 96 noenhanced font "DejaVu Sans,7.5" fontscale 1.333 background rgb "white" }
if (format eq "png") { set terminal pngcairo size width * 240, height * 240 noenhanced font "DejaVu Sans,7.5" fontscale 2.5 linewidth 2.5 dashlength 0.7 pointscale 1.9 background rgb "white" }
if (format eq "pdf") { set terminal pdfcairo size width in, height in noenhanced font "DejaVu Sans,7.5" fontscale 0.75 linewidth 1.4 dashlength 1.3 pointscale 0.6 background rgb "white" }
set output output

# Places on the page are in inches from its upper left corner.
X(inches) = inches / real(width)
Y(inches) = 1 - inches / real(height)

frame = 'reset; unset key; set datafile missing "nan"; set border 3 linewidth 0.8 linecolor rgb "#333333"; set tics nomirror out scale 0.5, 0; '. \
    'set xtics offset 0, 0.3; set ytics offset 0.5, 0; set grid ytics dashtype solid linewidth 0.5 linecolor rgb "#EEEEEE"; '. \
    'set style fill transparent solid 0.16 noborder; set errorbars small; set clip two'
bare = 'reset; unset key; unset tics; unset border'
set multiplot
