#!/bin/sh
# latent.t - flows in latents from end to end: both kinds of autoencoder learn, results keep their bits on any ranks and after a kill, every
# method runs, a policy decodes by itself, and what does not go together is refused before anything is written.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
needs h5diff
program=$BUILD/bin/target_image orw=$BUILD/bin/orw
pixels=$("$ORW_ROOT/tests/smoke" small)
{
    sed '/^\[run\./,$d' "$pixels"
    printf '[data]\nset = idx:small/digits,small/labels\n[autoencoder]\nlatent = 8\nwidths = 48\nupdates = 300\nbatch = 32\nrate = 1e-2\nwarmup = 10\n'
} > latent.conf
cat > groups <<'END'
[run.orw]
method = orw
alpha = 0.3
END
cat latent.conf groups > one.conf
settings='--set model.mlp_width=48 --set model.mlp_blocks=1 --set pretrain.updates=400 --set pretrain.rate=5e-3 --set parallel.shards=4
    --set classifier_a.init=digits-latent-classifier_a --set classifier_b.init=mnist-classifier_b --set checkpoint.updates=20 --quiet'
settings=$(echo "$settings" | sed "s,init=\([^ ]*\),init=$ORW_ROOT/data/models/\1.h5,g")
# shellcheck disable=SC2086
latent() { "$program" "$@" $settings; }
last() { "$orw" export "$1" "$2" | awk -F '\t' -v name="$3" '/^#/ { sub(/^# /, ""); for (i = 1; i <= NF; i++) if ($i == name) c = i; next } { v = $c } END { print v }'; }
holds() { case $1 in *nan* | *inf*) false ;; *) awk "BEGIN { exit !($1) }" ;; esac; report $? "$2: $1"; }
same() { is "$("$ORW_ROOT/scripts/same-results.sh" "$1" "$2" | paste -sd ' ' -)" '' "$3"; }

# ---- it learns

run latent one.conf --out one
is "$status" 0 "autoencoder, flow and a run" || tap_show stderr "$err"
at=one/target_image policy=runs/orw-alpha0.3-seed1/policy.h5
# The mean digit has 11.7 dB.
holds "$(last $at/autoencoder/evaluation.h5 evaluation psnr) > 14.5" "the autoencoder reconstructs"
holds "$(last $at/runs/base/run.h5 evaluation judge_effective_digits) > 5" "the judge gets images, and sees several digits"
holds "$(last $at/runs/base/run.h5 evaluation pairwise_variance) < 0.3" "the variance is that of pixels, not the latents' 1"
# Of standardised latents E|x1 - x0|^2 is 2, which a flow that has just been made, and says 0, has for its loss.
run latent one.conf --stage base --out fresh --set "autoencoder.init=$at/autoencoder/model.h5" --set pretrain.flip=false --set pretrain.log=1
first=$("$orw" export fresh/target_image/base/run.h5 metrics | awk '!/^#/ && ++n <= 4 { s += $3 / 4 } END { print s }')
holds "$first > 1.7 && $first < 2.3" "latents are standardised"
digest() { "$orw" info "$1" | awk '$1 ~ /@xxh64$/ { print $2 }'; }
is "$(digest fresh/target_image/base/model.h5)" "$(digest $at/base/model.h5)" "an autoencoder by its file gives the same flow"
run "$orw" reconstruct $at/base/model.h5 idx:small/digits again.h5 --count 200
holds "$(echo "$out" | awk '!/^#/ { print $2 }') > 14.5" "orw reconstruct takes the flow's own"

# shellcheck disable=SC2086
run "$program" one.conf $settings --out convolutional --set autoencoder.latent=7,7,2 --set autoencoder.widths=8,8 --set autoencoder.updates=80 \
    --set autoencoder.flip=true --set model.multipliers= --set pretrain.flip=true --set pretrain.updates=20 --set checkpoint.rounds=4
is "$status" 0 "a convolutional autoencoder, with a U-Net" || tap_show stderr "$err"
holds "$(last convolutional/target_image/autoencoder/evaluation.h5 evaluation psnr) > 14.5" "it reconstructs"

# ---- a policy knows its decoder

"$orw" sample $at/$policy here.npy --count 70 2> /dev/null
cp $at/$policy alone.h5
run "$orw" sample alone.h5 alone.npy --count 70
cmp -s here.npy alone.npy
report $? "a policy that is copied alone draws the same images"
like "$(head -c 100 alone.npy | tr -cd ' -~')" '(70, 28, 28, 1)' "and they are images"
"$orw" sample alone.h5 evaluated.h5 --count 32 --seed 90001 --steps 4 2> /dev/null
h5diff -q evaluated.h5 "$at/${policy%/*}/samples/final.h5" /images
report $? "the stored samples are those images"
"$orw" export-weights alone.h5 alone.safetensors > /dev/null 2>&1 && "$orw" import alone.safetensors back.h5 > /dev/null 2>&1
is "$(digest back.h5)" "$(digest alone.h5)" "the decoder goes through safetensors and back"
flip_bit alone.h5
fails 'alone.h5' "a policy whose decoder has changed" "$orw" sample alone.h5 no.npy
fails 'has its own' "another decoder" "$orw" sample back.h5 no.npy --decoder $at/autoencoder/model.h5

# ---- the same bits

# shellcheck disable=SC2086
$ORW_MPIRUN -n 3 "$program" one.conf --out three $settings 2> /dev/null
same one three "three ranks make the bits of one"
# shellcheck disable=SC2086
for stage in autoencoder base; do
    "$program" one.conf --out killed $settings 2> /dev/null &
    while [ ! -e killed/target_image/$stage/checkpoint.previous.h5 ] && kill -0 $! 2> /dev/null; do sleep 0.01; done
    kill -KILL $! 2> /dev/null
    wait $! 2> /dev/null
done
latent one.conf --out killed 2> /dev/null
same one killed "and so does a run that is killed in either stage"

# ---- every method, and the paper's reward

{
    cat latent.conf
    sed -n 's/^ *METHOD(\([a-z_]*\)).*/\1/p' "$ORW_ROOT/src/method/method.h" | while read -r method; do
        printf '[run.%s]\nmethod = %s\nalpha = 0.1\n' "$method" "$method"
        case $method in flow_grpo | ddpo) echo 'sampler.kind = sde' ;; esac
        [ "$method" != ddpo ] || echo 'ddpo.clip = 0.1'
    done
    printf '[run.local]\nmethod = orw\nalpha = 0.2\nweight.control_variate = 1\nweight.control_limit = local\n'
    printf '[run.few]\nmethod = orw\nalpha = 0.2\nfinetune.minibatch = 8\nfinetune.optimiser = muon\n'
} > methods.conf
given="--set base.init=$at/base/model.h5 --set evaluate.count=8 --set samples.every=0 --set finetune.rounds=2"
# shellcheck disable=SC2086
run latent methods.conf --out methods $given
is "$status $(find methods -path '*-seed1/policy.h5' | wc -l)" "0 $(grep -c '^method' methods.conf)" "every method runs" || tap_show stderr "$err"

for score in probability difference logit; do
    # shellcheck disable=SC2086
    latent one.conf --out $score --stage rewards $given --set even_digit.score=$score 2> /dev/null
    "$orw" export $score/target_image/runs/base/samples/final.h5 samples | awk '!/^#/ { print $2 }' > $score.txt
done
is "$(paste probability.txt difference.txt logit.txt | awk '($2 - (2 * $1 - 1)) ^ 2 < 1e-10 && (1 / (1 + exp(-$3)) - $1) ^ 2 < 1e-10 { n++ } END { print n }')" 8 \
    "the difference is 2 p - 1, the logit log p / (1 - p)"
is "$(last logit/target_image/runs/base/run.h5 evaluation watched_p_even | cut -c 1-7)" "$(last probability/target_image/runs/base/run.h5 evaluation reward_mean | cut -c 1-7)" \
    "and p(even) is evaluated beside them"

# shellcheck disable=SC2086
run latent one.conf --out large $given --set weight.tau=88.5
is "$status" 0 "raw weights of up to 2.7e38" || tap_show stderr "$err"
holds "$(last "large/target_image/${policy%/*}/run.h5" metrics gradient_norm) > 1e35" "their gradient is logged at its true size"
# shellcheck disable=SC2086
run latent one.conf --out beyond $given --set weight.tau=100
like "$status $(tail -n 1 tap.err)" '^2 .*weight.normalise' "beyond float32 the message names weight.normalise"

# ---- bad input

refuse() { # refuse PATTERN NAME CONF SETTING...
    pattern=$1 name=$2 conf=$3
    shift 3
    for setting; do set -- "$@" --set "$setting"; shift; done
    fails "$pattern" "$name" "$program" "$conf" --out refused "$@"
}
refuse 'autoencoder.latent.*0' "a latent of size 0" one.conf autoencoder.latent=0
refuse 'latent: 785 found.*784' "a latent larger than the image" one.conf autoencoder.latent=785
refuse 'latent: 5x5 found' "a latent that halving does not reach" one.conf autoencoder.latent=5,5,4
refuse 'widths: 1 numbers found, expected 2' "too few stages" one.conf autoencoder.latent=7,7,4
refuse 'is for images of 28x28x1.*expected 20x20x1' "an autoencoder for another size" one.conf data.size=20 "autoencoder.init=$at/autoencoder/model.h5"
refuse 'is a flow in pixels' "a pixel model with [autoencoder]" one.conf "base.init=$ORW_ROOT/data/models/digits.h5"
refuse 'pretrain.start: found a flow in pixels' "or to go on from" one.conf "pretrain.start=$ORW_ROOT/data/models/digits.h5"
refuse 'holds a unet, expected an autoencoder' "or as the autoencoder" one.conf "autoencoder.init=$ORW_ROOT/data/models/digits.h5"
refuse 'is not the autoencoder that base.init' "a flow with another autoencoder" one.conf autoencoder.latent= "base.init=$at/base/model.h5" \
    autoencoder.init=convolutional/target_image/base/model.h5
refuse 'autoencoder.updates = 5, but no autoencoder' "its keys without a latent" "$pixels" autoencoder.updates=5
is "$(find refused -name '*.h5' | wc -l)" 0 "nothing was written"
done_testing
