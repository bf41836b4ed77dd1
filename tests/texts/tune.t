#!/bin/sh
# tune.t - `orw tune --prompts` for the models of our own that read text.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python numpy || skip_all "there is no Python with NumPy"
orw=$BUILD/bin/orw
mkdir broken # the report fails, which saves its time
ln -s /bin/false broken/perl
cat > told.py << 'END'
def reward(images, captions):
    print(*captions, sep="\n", file=open("told", "a"))
    return images.mean((1, 2, 3))
END
printf 'a dog above a cat\n\na cat on the left of a dog\na dog above a cat\n' > prompts.txt
tune() {
    PATH=$PWD/broken:$PATH "$orw" tune "$@" --jobs 1 --set finetune.rounds=2 --set finetune.batch=4 --set finetune.minibatch=4 \
        --set finetune.updates_per_round=1 --set evaluate.count=4 --set solver.steps=2 --set parallel.shards=1
}

fails "without prompts.*--prompts" "scenes says what it needs" tune scenes brightness --out drawn
cp prompts.txt other.txt
run tune scenes told.py --out drawn --prompts other.txt
is "$status" 0 "scenes takes prompts" || tap_show stderr "$err"
is "$(sort -u told)" "$(sort -u prompts.txt | grep .)" "its reward is told them"
echo 'a dog below a cat' > other.txt
run tune scenes told.py --out drawn --prompts other.txt
is "$(tail -n 1 told)" "a dog below a cat" "edited prompts make another run"
echo 'a dog above a zebu' > other.txt
fails "zebu" "an unknown word is named" tune scenes told.py --out drawn --prompts other.txt

if grep -q 'SENTENCEPIECE 1' "$BUILD/include/orw_optional.h"; then
    mkdir tiny
    "$BUILD/tests/sd3/test_tiny" tiny > /dev/null && mv tiny/decoder.h5 sd3.decoder.h5
    "$orw" import "$ORW_ROOT/tests/texts/fixtures/sd3" sd3.h5 --height 4 --width 4 > /dev/null 2>&1
    rm told
    fails "without prompts.*--prompts" "Stable Diffusion 3 says what it needs" tune sd3.h5 brightness --out sd3
    for call in first second; do
        run tune sd3.h5 told.py --out sd3 --prompts prompts.txt
        is "$status" 0 "Stable Diffusion 3 takes prompts, in a $call call" || tap_show stderr "$err"
    done
    is "$(sort -u told)" "$(sort -u prompts.txt | grep .)" "its reward is told them"
    like "$(head -c 40000 sd3/pytorch_lora_weights.safetensors | tr -cd '[:print:]')" "transformer.*lora_A" "its adapters are exported"
else
    skip "this build has no SentencePiece"
fi
done_testing
