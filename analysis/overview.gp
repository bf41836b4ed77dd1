# overview.gp - README's picture, from the published samples of the first seed: gnuplot analysis/overview.gp, in the source tree.
set encoding utf8
set terminal pngcairo size 1000, 590 font "DejaVu Sans,12"
set output "examples/overview.png"
unset border; unset tics; unset key; unset colorbox
set autoscale fix
samples = "results/published/evidence/samples/"
logit = "target_image/orw-even_digit.scorelogit-tau0.05-alpha"
small = "compression-digits/orw-alpha"
array heading[2] = ["reward: an even digit", "reward: a small JPEG file"]
array sheet[8] = ["target_image/base", logit."0.8-seed3001", logit."0.3-seed3001", logit."0-seed3001", \
                  "compression-digits/base", small."0.1-seed3001", small."0.02-seed3001", small."0-seed3001"]
array caption[8] = ["base model", "α = 0.8", "α = 0.3", "α = 0", "base model", "α = 0.1", "α = 0.02", "α = 0"]
set multiplot
do for [i = 1:8] {
    left = 10 + 250 * ((i - 1) % 4)
    bottom = i <= 4 ? 325 : 30
    set margins screen left / 1000., screen (left + 231) / 1000., screen bottom / 590., screen (bottom + 231) / 590.
    set label 1 caption[i] at graph 0.5, -0.06 center
    set label 2 (i % 4 == 1 ? heading[i / 4 + 1] : "") at graph 0, 1.06 font "DejaVu Sans Bold,12"
    plot samples.sheet[i].".png" binary filetype=png with rgbimage
}
unset multiplot
