# overview.gp - README's picture, from the samples of one seed per setting: gnuplot analysis/overview.gp, in the source tree.
# examples/green has the first 36 evaluation samples before and after `orw tune` on ddpm-cifar10, with the reward
# scripts/dev/tuning/picture_rewards.py:green and the seed 4005.
# examples/trucks has those of `orw tune ddpm-cifar10 --text "a photo of a truck" --seed 4003`.
set encoding utf8
set terminal pngcairo size 1000, 590 font "DejaVu Sans,12"
set output "examples/overview.png"
unset border; unset tics; unset key; unset colorbox
set autoscale fix
samples = "results/published/evidence/samples/"
logit = samples."target_image/orw-even_digit.scorelogit-tau0.05-alpha"
array heading[8] = ["reward: green", "", "reward: the text “a photo of a truck”", "", \
                    "reward: an even digit. A smaller α gives more reward and less diversity.", "", "", ""]
array sheet[8] = ["examples/green/before", "examples/green/after", "examples/trucks/before", "examples/trucks/after", \
                  samples."target_image/base", logit."0.8-seed*", logit."0.3-seed*", logit."0-seed*"]
array caption[8] = ["before", "after", "before", "after", "before", "α = 0.8", "α = 0.3", "α = 0"]
set multiplot
do for [i = 1:8] {
    left = 10 + 250 * ((i - 1) % 4)
    bottom = 325 - 295 * ((i - 1) / 4)
    set margins screen left / 1000., screen (left + 231) / 1000., screen bottom / 590., screen (bottom + 231) / 590.
    set label 1 caption[i] at graph 0.5, -0.06 center
    set label 2 heading[i] at graph 0, 1.06 font "DejaVu Sans Bold,12"
    plot system("echo ".sheet[i].".png") binary filetype=png with rgbimage
}
unset multiplot
