# common.gp - terminal, palette and frame of every figure. Set before: here, format (svg|png|pdf), output, title, caption; or `panel`, where
# the figure is a part of a page (page.gp), which has set the terminal; `heading` may then stand above it.
# Scripts run in the folder of the exported tables, so that lists of file names are lists of words.

if (!exists("panel")) {
    if (!exists("figure_high")) { figure_high = 520 } # of 820
    if (format eq "svg") { set terminal svg size 820,figure_high font "DejaVu Sans,13" background rgb "white" }
    if (format eq "png") { set terminal pngcairo size 1640,2 * figure_high font "DejaVu Sans,13" fontscale 2 linewidth 2 pointscale 2 background rgb "white" }
    if (format eq "pdf") { set terminal pdfcairo size 820 / 96.0 in,figure_high / 96.0 in font "DejaVu Sans,13" fontscale 0.75 background rgb "white" }
    set output output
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
} else {
    set lmargin 11
    set rmargin 3
    set tmargin 1
    if (exists("heading") && heading ne "") { set tmargin 2; set title heading offset 0, -0.8 noenhanced }
    if (exists("xlabel")) { xlabel = xlabel."\n " } # the key below keeps clear of it
    # A label longer than its axis stands in two lines, parted at the space that is nearest to its middle.
    if (exists("ylabel") && strlen(ylabel) > (page_wide ? 41 : 30)) {
        half = strlen(ylabel) / 2
        do for [off = 0:2 * half - 2] {
            cut = half + (off % 2 ? 1 : -1) * ((off + 1) / 2)
            if (ylabel[cut:cut] eq " ") { ylabel = ylabel[1:cut - 1]."\n".ylabel[cut + 1:*]; set lmargin 12.5; break }
        }
    }
    set key below center horizontal maxcols 3 Left reverse noenhanced samplen 3 spacing 0.9
    if (exists("shared_key")) { # page.gp sets p, the number of this panel, and the heights
        if (p > 1) { unset key } else { set key at screen 0.5, screen 1 - (page_high - 0.05) / page_height center bottom vertical maxcols auto maxrows rows }
    }
}
set encoding utf8
set decimalsign "."
set datafile missing "nan"

# Okabe and Ito's palette, distinguishable with the common colour deficiencies; dashes and marks tell lines apart in grey. A setting has
# one style, a number, in all figures of its experiment: from 1 on; 101 is offline, 102 to 105 the controls without a reward.
# From 121 on the colour is the method's, and each further 6 are its next alpha: another dash, an open mark.
is_control(i) = i >= 102 && i <= 105
colour(i) = i == 101 ? "#000000" : is_control(i) ? "#888888" : word("#D55E00 #0072B2 #009E73 #CC79A7 #E69F00 #56B4E9", 1 + (i - 1) % 6)
dash(i) = i == 101 ? 1 : is_control(i) ? int(word("3 2 4 5", i - 101)) : int(word("1 2 4 5 3", 1 + (i > 120 ? (i - 121) / 6 : i - 1) % 5))
shape(i) = i == 101 ? 2 : is_control(i) ? int(word("1 3 6 4", i - 101)) : int(word("7 5 9 13 11 15 6 4 8 12 10 14", 1 + (i - 1) % 12)) # filled, then open
style(i) = int(word(styles, i)) # of the i-th of a figure's settings
# Of many methods in one figure: where hues are near, shapes are not.
method_colour(m) = word("#D55E00 #0072B2 #888888 #CC79A7 #E69F00 #009E73 #56B4E9 #7A4B00 #000000 #E6002E #7B2FBE #7FA800 #002B7F #FF33CC #005F5F #B8A000", 1 + (m - 1) % 16)
method_shape(m) = int(word("5 9 1 13 11 7 4 2 7 8 6 12 10 3 15 14", 1 + (m - 1) % 16))
base_colour = "#666666"
# The paper's points, the last part of a plot where `paper` names their file; paper_at(x): where they stand.
paper_at(x) = x
paper_points = exists("paper") && paper ne "" ? ', paper using (paper_at($1)):2 with points pointtype 4 linecolor rgb "#222222" title "paper (off its plots)"' : ""

# Of an axis that reaches so far: six steps at most, so that tics find room below a narrow panel.
tic_step(reach) = reach <= 0 ? 1 : 10 ** floor(log10(reach)) * (reach > 6 * 10 ** floor(log10(reach)) ? 2 : reach > 3 * 10 ** floor(log10(reach)) ? 1 : 0.5)

set grid linecolor rgb "#DDDDDD"
set border 3 linecolor rgb "#444444"
set tics nomirror
set style fill transparent solid 0.2 noborder
