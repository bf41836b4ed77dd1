# overview.gp - README's picture, from the published samples of one seed per setting: gnuplot analysis/overview.gp, in the source tree.
set encoding utf8
set terminal pngcairo size 1000, 1180 font "DejaVu Sans,12"
set output "examples/overview.png"
unset border; unset tics; unset key; unset colorbox
set autoscale fix
samples = "results/published/evidence/samples/"
logit = "target_image/orw-even_digit.scorelogit-tau0.05-alpha"
small = "compression/orw-"
variate = "compression-quality/orw-"
truck = "steering/orw-alpha"
control = "orw-tau0-alpha0-seed*"
array heading[4] = ["reward: the logit of an even digit", "reward: a small JPEG file", "reward: SigLIP's score of “an image of a truck”", \
                    "beyond the paper: a small JPEG file, with our control variate"]
array sheet[16] = ["target_image/base", logit."0.8-seed*", logit."0-seed*", "target_image/".control, \
                  "compression/base", small."alpha0.5-seed*", small."alpha0-seed*", "compression/".control, \
                  "steering/base", truck."0.4-seed*", truck."0-seed*", "steering/".control, \
                  "compression/base", small."alpha0.3-seed*", variate."alpha0.25-seed*", variate."tau0-alpha0.25-seed*"]
array caption[16] = ["base model", "α = 0.8", "α = 0", "α = 0, no reward", "base model", "α = 0.5", "α = 0", "α = 0, no reward", \
                    "base model", "α = 0.4", "α = 0", "α = 0, no reward", "base model", "the paper's loss, α = 0.3", "control variate, α = 0.25", "the same, random reward"]
set multiplot
do for [i = 1:16] {
    left = 10 + 250 * ((i - 1) % 4)
    bottom = 915 - 295 * ((i - 1) / 4)
    set margins screen left / 1000., screen (left + 231) / 1000., screen bottom / 1180., screen (bottom + 231) / 1180.
    set label 1 caption[i] at graph 0.5, -0.06 center
    set label 2 (i % 4 == 1 ? heading[i / 4 + 1] : "") at graph 0, 1.06 font "DejaVu Sans Bold,12"
    plot system("echo ".samples.sheet[i].".png") binary filetype=png with rgbimage
}
unset multiplot
