#!/bin/sh
# sd3.t - from a folder of diffusers to fine-tuning under prompts in words, without Python: the commands of
# experiments/sd3/README.md on a tiny model; what results depend on; what is refused.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
grep -q 'SENTENCEPIECE 1' "$BUILD/include/orw_optional.h" || skip_all "this build has no SentencePiece"
orw=$BUILD/bin/orw
fixtures=$ORW_ROOT/tests/texts/fixtures
ln -s "$BUILD" build
mkdir -p tiny experiments/sd3
"$BUILD/tests/sd3/test_tiny" tiny > /dev/null && mv tiny/decoder.h5 sd3.decoder.h5
cp -R "$fixtures/sd3" stable-diffusion-3.5-medium
cp -R "$fixtures/clip" clip
list=experiments/sd3/prompts.txt
cp "$fixtures/prompts.txt" $list
sed 's/^\(rank\|steps\|rounds\|updates_per_round\) = .*/\1 = 2/; s/= 32$/= 6/; s/^orw = .*/orw = 1/; s/^raft = .*/raft =/' \
    "$ORW_ROOT/experiments/sd3/example.conf" > experiments/sd3/example.conf
printf '[clip]\nmodel = clip\n' >> experiments/sd3/example.conf

# shellcheck disable=SC2016
sed -n '/^```sh/,/^```$/{/^```/d; s/ 32\b/ 4/g; p}' "$ORW_ROOT/experiments/sd3/README.md" | grep -v '^data/fetch' > commands
while read -r line; do
    case $line in mpirun*) line="$ORW_MPIRUN${line#mpirun}" ;; esac
    run sh -c "$line" < /dev/null
    is "$status" 0 "${line##*build/bin/}" || tap_show stderr "$err"
    rm -rf stable-diffusion-3.5-medium # the import has taken all that is needed
done < commands

# ---- the driver
train() {
    build/bin/sd3 experiments/sd3/example.conf --set sd3.model=sd3.h5 --set sd3.decoder=sd3.decoder.h5 --set reward=clip \
        --set sd3.prompts="$list" "$@"
}
mine=sd3/runs/orw-alpha1-seed1
run train --out one --set evaluate.rewards=clip
is "$(grep -c 'long prompts are cut: 1 of 3 to CLIP.s 77 tokens, 1 to T5.s 256' tap.err)" 1 "one warning of long prompts"
like "$("$orw" export one/$mine/run.h5 evaluation)" watched_clip "clip can be watched"
rounds=$("$orw" export results/mine/$mine/run.h5 metrics || echo none)
is "$("$orw" export one/$mine/run.h5 metrics)" "$rounds" "one rank computes what two do"
list=prompts.h5 && run train --out table
is "$("$orw" export table/$mine/run.h5 metrics)" "$rounds" "and a table gives what its list does"
fails "encoded already" "a table has no use for sd3.t5" train --out no --set sd3.t5=false
list=windows.txt
{ printf '\357\273\277' && sed 's/$/ \r\n\r/' "$fixtures/prompts.txt"; } > $list
looked() { train --out results/mine --complete "$@" > /dev/null 2>&1; echo $?; }
is "$(looked)" 0 "the same prompts as Windows saves them: the runs are complete"
is "$(looked --set sd3.t5=false) $(looked --set sd3.t5_tokens=77)" "3 3" "not without T5, or with fewer of its tokens"
for file in $list clip/model.safetensors sd3.text/text_encoder_2/model.safetensors sd3.text/text_encoder_3/model-00002-*; do
    cp "$file" kept && truncate -s -2 "$file" && printf 00 >> "$file"
    is "$(looked)" 3 "nor after a change of $file"
    mv kept "$file"
done

# ---- sampling
draw() { "$orw" sample "$@" drawn.npy --decoder sd3.decoder.h5 --count 1 --steps 1 --guidance 50 2> /dev/null && cksum < drawn.npy; }
text=$(sed -n 2p "$fixtures/prompts.txt")
policy=results/mine/$mine/policy.h5
second=$(draw $policy --prompts prompts.h5 --label 1 || echo none)
is "$(draw $policy --prompt "$text")" "$second" "words draw what their row of a table draws, by the encoders of a policy's base"
is "$(draw $policy --prompt "$text" --prompts prompts.h5)" "$second" "a row is found by its text"
without=$(draw sd3.h5 --prompt "$text" --no-t5 || echo none)
unlike "$(draw sd3.h5 --prompt "$text")" "$without" "T5 makes a difference"
run "$orw" import "$fixtures/sd3" sd3.h5 --encoders clip
is "$(draw sd3.h5 --prompt "$text")" "$without" "and may be left out by the import, which replaces the earlier one"

# ---- bad input
fails "prompt: empty" "an empty prompt" "$orw" sample sd3.h5 no.h5 --prompt " "
fails "prompt: byte 4 is 0xE9, expected text in UTF-8" "one in Latin-1" "$orw" sample sd3.h5 no.h5 --prompt "$(printf 'caf\351')"
fails "is not in prompts.h5" "one that a table lacks" "$orw" sample sd3.h5 no.h5 --prompt cat --prompts prompts.h5
fails "tiny/sd3.text: no text encoders there" "no encoders" "$orw" sample tiny/sd3.h5 no.h5 --prompt cat
fails "width 16 found, expected 12" "those of another model" "$orw" sample tiny/sd3.h5 no.h5 --prompt cat --text sd3.text
printf 'a cat\ncaf\351\n' > latin.txt
fails "latin.txt:2: .*UTF-8" "a list in Latin-1" "$orw" import-prompts latin.txt no.h5 --for sd3.h5
echo > empty.txt
fails "empty.txt: empty" "an empty list" "$orw" import-prompts empty.txt no.h5 --for sd3.h5
broken() { # broken PATTERN COMMAND
    rm -rf broken && cp -R "$fixtures/sd3" broken && (cd broken && sh -c "$2")
    fails "$1" "after $2" "$orw" import broken no.h5 --encoders all
}
broken "expected t5" "cp text_encoder/config.json text_encoder_3"
broken "expected gated-gelu or relu" "sed -i s/gated-gelu/gated-silu/ text_encoder_3/config.json"
broken "expected .16,240000" "sed -i /d_ff/s/24/240000/ text_encoder_3/config.json"
broken "model-00002" "rm text_encoder_3/model-00002-*"
broken "another model's" "cp tokenizer/* tokenizer_3"
broken "tokenizer_2: no tokenizer found" "rm -r tokenizer_2"
is "$(echo no.* ./*partial*)" "no.* ./*partial*" "failures leave no file"
run "$orw" import broken plain.h5
like "$status $err" "^0 .*warning: no text encoders are taken" "unless encoders are asked for, the model comes in without them"
mkdir own.text
fails "own.text: is there, and not from orw import" "a user's folder is spared" "$orw" import "$fixtures/sd3" own.h5 --encoders all
done_testing
