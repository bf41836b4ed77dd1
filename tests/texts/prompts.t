#!/bin/sh
# prompts.t - base.prompts against orw condition, and the metric prompts against orw judge.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
encoder=$ORW_ROOT/tests/texts/fixtures/clip
judge=$ORW_ROOT/tests/encoder/towers/dinov2
cat > small.conf <<END
model.precision = f32
reward = clip
[data]
set = none
[base]
init = $ORW_ROOT/tests/diffusion/noise
[clip]
model = $encoder
[solver]
steps = 2
[finetune]
rounds = 1
batch = 6
[evaluate]
count = 48
[parallel]
shards = 2
[run.orw]
method = orw
alpha = 0
seed = 1
END
tune() { "$BUILD/bin/finetune" small.conf --quiet "$@"; }
drawn() { "$orw" sample "$1/finetune/runs/orw-alpha0-seed1/policy.h5" "$1.npy" --count 2 --steps 2 --prompt 'a black cat' 2> said; }
value() { awk -F '\t' -v name="$1" '/^#/ { sub(/^# */, ""); for (i = 1; i <= NF; i++) at[$i] = i; next } { last = $at[name] } END { print last }'; }

# ---- the keys
printf 'a white dog\na black cat\n' > two.txt
"$orw" condition "$ORW_ROOT/tests/diffusion/noise" two.txt two.h5 --encoder "$encoder" --pace 3 > /dev/null
tune --set base.init=./two.h5 --out file
tune --set 'base.prompts=a white dog | a black cat' --set base.pace=3 --out keys
tune --set 'base.prompts=a white dog | a black cat' --out slow
drawn file && drawn keys && drawn slow && cmp file.npy keys.npy && ! cmp -s file.npy slow.npy
report $? "the keys train the policy that orw condition's file does, at its pace alone" || cat said
tune --set 'base.prompts=a white dog|a black cat' --set base.pace=3 --stage rewards --out keys
is "$(echo keys/finetune/base*)" keys/finetune/base "the same prompts are the same model"
tune --set 'base.prompts=a white dog | a frog' --set base.pace=3 --stage rewards --out keys 2> /dev/null
exists keys/finetune/runs/base.replaced-1 "others are another"
tune --set 'base.prompts=a dog | a cat' --set reward=brightness --set "clip.model=$encoder" --out bright
is $? 0 "clip.model reads the prompts under another reward, too"
fails "base.pace: found 3 without base.prompts" "a pace of nothing" tune --set base.init=./two.h5 --set base.pace=3 --out no
tune --set base.init=./two.h5 --set 'base.prompts=a dog | a cat' --set base.pace=300 --stage rewards --out again 2> said
like "$(cat said)" "warning: base.pace has no effect" "a model that has its input keeps its pace"
fails "base.prompts: prompt 2 is empty" "an empty prompt" tune --set 'base.prompts=a dog | | a cat' --out no
fails "base.prompts: found 'a dog' twice" "one twice" tune --set 'base.prompts=a dog | a dog | a cat' --out no
fails "data.set: found sprites beside base.prompts" "beside images" tune --set 'base.prompts=a dog | a cat' --set data.set=sprites --out no
fails "base.init: .*expected a U-Net" "another kind of model" tune --set 'base.prompts=a dog | a cat' --set base.init=digits-latent --out no

# ---- the metric
"$orw" export --images all/ file/finetune/runs/base/samples/final.h5 > /dev/null
i=0
for picture in all/*.png; do # by their prompts; and by their numbers, for a probe that finds both classes among them
    mkdir -p "of$((i % 2))" learn/automobile learn/dog
    cp "$picture" "of$((i % 2))"
    cp "$picture" "learn/$([ $((i % 5)) -lt 2 ] && echo dog || echo automobile)"
    i=$((i + 1))
done
"$orw" probe folder:learn probe.json --judge "$judge" > /dev/null 2>&1
measured() { # measured RANKS PROMPTS: the base model draws the same under any
    $ORW_MPIRUN -n "$1" "$BUILD/bin/finetune" small.conf --quiet --stage rewards --out "ranks$1" --set "base.prompts=$2" --set evaluate.metrics=prompts \
        --set "dino.model=$judge" --set dino.probe=probe.json > /dev/null && "$orw" export "ranks$1/finetune/runs/base/run.h5" evaluation
}
measured 1 'a dog | a Car' > one.tsv
"$orw" judge folder:of0 --judge "$judge" --probe probe.json --class dog --precision f32 > dogs.tsv 2> /dev/null
"$orw" judge folder:of1 --judge "$judge" --probe probe.json --class automobile --precision f32 > cars.tsv 2> /dev/null
agrees() { # agrees COLUMN COLUMN-OF-JUDGE EXPRESSION
    ours=$(value "$1" < one.tsv)
    awk -v a="$(value "$2" < dogs.tsv)" -v b="$(value "$2" < cars.tsv)" -v ours="$ours" "BEGIN { x = $3; exit !(a != b && x > 0 && (ours / x - 1) ^ 2 < 1e-8) }"
    report $? "$1 is what orw judge finds prompt by prompt: $ours" || cat dogs.tsv cars.tsv
}
agrees prompts_class share '(a + b) / 2'
agrees prompts_right share '(a + b) / 2'
agrees prompts_least_right share 'a < b ? a : b'
agrees prompts_variety class_variety '(a + b) / 2'
agrees prompts_least_variety class_variety 'a < b ? a : b'
measured 2 'a dog | a black and white and red and blue car on grass' > other.tsv
is "$(value prompts_class < other.tsv) $(value prompts_least_right < other.tsv) $(value prompts_variety < other.tsv | cut -c 1-6)" \
    "$(value prompts_class < one.tsv) 0 $(value class_variety < dogs.tsv | cut -c 1-6)" "on two ranks; samples without their colours are not right, nor part of the variety"
fails "'a frog' names 0 classes" "a prompt that the probe cannot judge" \
    tune --set 'base.prompts=a dog | a frog' --set evaluate.metrics=prompts --set "dino.model=$judge" --set dino.probe=probe.json --out no
fails "expected a model with prompts" "a model without prompts" tune --set reward=brightness --set evaluate.metrics=prompts --set "dino.model=$judge" --out plain

# ---- downloads
opened() { tune --set reward=brightness --set clip.model=siglip-base --plan --out nowhere "$@" | sed -n 2p | cut -f 8 | grep -c siglip-base; }
is "$(opened) $(opened --set 'base.prompts=a dog | a cat')" "0 1" "base.prompts makes clip.model one of them, whatever the reward"
done_testing
