#!/bin/sh
# clip.t - the reward clip against transformers on tiny models (make.py) and on SigLIP itself; in a driver; what is refused.
# shellcheck source=tests/tap.sh disable=SC2317
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
cp -R "$ORW_ROOT/tests/texts/fixtures/." .
dog="reward.text=a photo of a dog."
images=npy:images.npy
score() { "$orw" score --reward clip --dataset "$images" --set clip.model="$model" --set model.precision=f32 "$@"; }
agrees() { # agrees NAME TOLERANCE: the scores in tap.out with the file `expected`
    sed 1d tap.out | cut -f 2 | paste - expected |
        awk -v most="$2" 'NF != 2 || $1 ~ /nan/ || ($1 - $2)^2 > most^2 { bad = 1 } END { exit bad || NR < 3 }'
    report $? "$model: $1" || tap_show found "$out$err" expected "$(cat expected)"
}
column() { # column NUMBER NAME OPTION...
    cut -f "$1" "$model.tsv" > expected
    name=$2
    shift 2
    run score "$@"
    agrees "$name" 2e-5
}
pieces() { grep -q 'SENTENCEPIECE 1' "$BUILD/include/orw_optional.h"; }

for model in clip $(pieces && echo siglip); do
    column 1 "the cosine" --set "$dog"
    column 5 "the text against its denial" --set "$dog" --set clip.score=contrast
    awk '{ print 2 * $1 - 1 }' expected > doubled && mv doubled expected
    run score --set "$dog" --set clip.score=difference
    agrees "the paper's difference of the two" 4e-5
    column 6 "against a list, in which it counts once" --set "$dog" --set clip.score=contrast \
        --set "clip.against=a photo of a cat. | A photo of a DOG. | frog"
done
model=siglip
if pieces; then
    column 4 "the probability" --set "$dog" --set clip.score=probability
else
    fails "this build has no SentencePiece" "a build without SentencePiece says what is missing" score --set "$dog"
fi

# ---- captions
model=clip
images=folder:named
captions() { for file in named/*.png; do printf '%s\t%s\n' "${file#named/}" "$1" && shift; done > named/captions.tsv; }
captions "a photo of a dog." "a photo of a cat." frog
awk '{ print $NR }' clip.tsv > expected
run score
agrees "each image with its own caption" 2e-5
captions dog cat dog
awk '{ print NR == 2 ? $2 : $1 }' clip.tsv > expected
run score --set "reward.text=a photo of a {}."
agrees "captions within a text" 2e-5
run score --set "reward.text={} $(seq -s ' ' 80)"
is "$status $(wc -l < tap.err) $(grep -c "warning.*77 tokens" tap.err)" "0 1 1" "long texts are cut, with one warning"
images=npy:images.npy
run "$orw" reward "2*clip + brightness" --dataset sprites:1:40 --set clip.model=clip
is "$status" 0 "in a sum, repeatable, a function of each image alone: $err"

# ---- a driver that has a key reward.text of its own
steer() { "$BUILD/bin/steering" "$ORW_ROOT/experiments/steering/smoke.conf" --set data.set=sprites --set clip.model=clip --out steered "$@"; }
fails "clip.model: found clip, but no reward is clip" "a key that nothing reads" steer --set "reward.text=an image of a cat"
fails "only a SigLIP gives" "a model that does not fit is refused before any training" steer --set reward=clip --set clip.score=probability
run "$BUILD/bin/finetune" "$ORW_ROOT/experiments/finetune/smoke.conf" --set experiment.judge=classifier_b --set evaluate.metrics=named,file_sizes \
    --set "reward.text=a cat" --set reward.quality=50 --set pretrain.updates=1 --set classifier_b.updates=1 --stage rewards --out metrics
is "$status" 0 "metrics read the keys of two rewards that are not asked for: $err"

# ---- bad input
fails "have no captions, expected a reward.text" "no text" score
fails "reward.text: empty" "an empty one" score --set reward.text=
fails "reward.text.*UTF-8" "one in Latin-1" score --set "$(printf 'reward.text=caf\351')"
fails "but no reward is clip" "a text for another reward" "$orw" score --reward brightness --dataset $images --set "$dog"
fails "expected clip.score = contrast" "rivals for nothing" score --set "$dog" --set clip.against=cat
fails "on either side" "an empty rival" score --set "$dog" --set clip.score=contrast --set "clip.against=cat||frog"
fails "only the wanted text" "no rival" score --set "$dog" --set clip.score=contrast --set "clip.against={}"
model=broken
broken() { # broken MODEL PATTERN COMMAND: what the command does to a copy is refused
    rm -rf broken && cp -R "$1" broken && (cd broken && sh -c "$3")
    fails "$2" "$1 after $3" score --set "$dog"
}
broken clip "no tokenizer found" "rm tokenizer.json"
broken clip "T5Tokenizer, which is another model's" "cp ../t5/* ."
broken clip "of another model, expected CLIP's" "cp ../t5/tokenizer.json ."
broken clip "no valid JSON" "truncate -s 999 tokenizer.json"
broken clip "cut short" "rm tokenizer.json; cp ../sd3/tokenizer/* .; sed -i 20q merges.txt"
broken clip "the vocabulary lacks" "rm tokenizer.json; cp ../sd3/tokenizer/* .; echo q q >> merges.txt"
broken clip "a tokenizer of 701 tokens" "sed -i s/:663/:700/g tokenizer.json"
broken clip "pytorch_model.bin alone" "mv model.safetensors pytorch_model.bin"
broken clip "blip" "sed -i s/clip/blip/ config.json"
broken siglip "no tokenizer found" "rm spiece.model"
if pieces; then
    broken siglip "spiece.model: damaged" "truncate -s 999 spiece.model"
    broken siglip "differ in token" "cp ../t5/tokenizer.json ."
fi

# ---- the real one
model=siglip-base
images=cifar10:${ORW_TEST_DATA:-}/data/cifar10/test.bin
cosines=${ORW_TEST_DATA:-}/reference/siglip/cosines.tsv
if pieces && [ -f "$cosines" ] && [ -f "${images#*:}" ] && [ -d "${ORW_DATA:-$ORW_ROOT/data}/models/$model" ]; then
    grep "a photo of a dog" "$cosines" | cut -f 3 > expected
    run score --set "$dog" --count 8
    agrees "the cosines of photographs" 2e-4
else
    skip "siglip-base, or the photographs and cosines of ORW_TEST_DATA, are not there"
fi
done_testing
