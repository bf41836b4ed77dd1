# common.gp - terminal, palette and frame of the figures that have a script of their own. Set before: here, format (svg|png|pdf), output,
# title, caption. Scripts run in the folder of the exported tables, so that lists of file names are lists of words.

if (!exists("figure_high")) { figure_high = 520 } # of 820
if (format eq "svg") { set terminal svg size 820,figure_high font "DejaVu Sans,13" background rgb "white" }
if (format eq "png") { set terminal pngcairo size 1640,2 * figure_high font "DejaVu Sans,13" fontscale 2 linewidth 2 pointscale 2 background rgb "white" }
if (format eq "pdf") { set terminal pdfcairo size 820 / 96.0 in,figure_high / 96.0 in font "DejaVu Sans,13" fontscale 0.75 background rgb "white" }
set output output
if (format eq "pdf") { title = ""; caption = "" } # they belong to the paper that takes it
set label 2 title at screen 0.015, screen 0.965 left font ",14" noenhanced
set tmargin 3.5
# A caption longer than the figure is wide is wrapped, in up to five lines.
caption_from = 0
caption_breaks = 0
while (strlen(caption) > caption_from + 120 && caption_breaks < 4) {
    cut = caption_from + 120
    while (cut > caption_from && caption[cut:cut] ne " ") { cut = cut - 1 }
    if (cut == caption_from) { break }
    caption = caption[1:cut - 1]."\n".caption[cut + 1:*]
    caption_from = cut
    caption_breaks = caption_breaks + 1
}
set label 1 caption at screen 0.015, screen 0.025 + caption_breaks * 16.0 / figure_high left font ",9" textcolor rgb "#444444" noenhanced
set bmargin 6 + (caption_breaks > 1 ? 0.85 * (caption_breaks - 1) : 0)
set key outside right top Left reverse noenhanced samplen 3 font ",10"
set encoding utf8
set decimalsign "."
set datafile missing "nan"

# Okabe and Ito's palette, distinguishable with the common colour deficiencies. Marks are filled, then open.
colour(i) = word("#D55E00 #0072B2 #009E73 #CC79A7 #E69F00 #56B4E9", 1 + (i - 1) % 6)
shape(i) = int(word("7 5 9 13 11 15 6 4 8 12 10 14", 1 + (i - 1) % 12))
base_colour = "#666666"

# Of an axis that reaches so far: six steps at most, so that tics find room below a narrow panel.
tic_step(reach) = reach <= 0 ? 1 : 10 ** floor(log10(reach)) * (reach > 6 * 10 ** floor(log10(reach)) ? 2 : reach > 3 * 10 ** floor(log10(reach)) ? 1 : 0.5)

set grid linecolor rgb "#DDDDDD"
set border 3 linecolor rgb "#444444"
set tics nomirror
set style fill transparent solid 0.2 noborder
