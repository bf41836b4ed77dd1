# classes.t - finetune on images of classes and captions: all of them are learnt, asked for, told, and none is taken for another.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
. "$ORW_ROOT/tests/experiments/driver.sh"
program=$BUILD/bin/finetune
orw=$BUILD/bin/orw
config=$(tiny_sprites finetune)
cp "$ORW_ROOT/tests/reward/child.pl" .
one() { # one OPTION...: a small run on folder:some
    "$program" "$config" --set data.set=folder:some --set data.size=8 --set model.attention_resolutions=4 --set quality.images=2 \
        --set pretrain.updates=8 --set pretrain.batch=8 --set finetune.batch=8 --set finetune.rounds=3 --set solver.steps=2 --set sweep.orw=0 "$@" > one.log 2>&1
}
told() { sed -n 's/.* captions //p' one.log | tr '|' '\n' | sort -u | tr '\n' ' '; }

# ---- sixty pictures that take turns: ten classes, of which a plain tenth would be the last one whole
"$orw" export --images some/ sprites:3:60 2> /dev/null
rm -f some/captions.tsv
n=0
for picture in some/*.png; do
    printf '%s\tc%d\n' "${picture#some/}" $((n % 10))
    n=$((n + 1))
done > some/labels.tsv
one --set model.classes=10 --set evaluate.count=40 --set "reward=command:./child.pl tell" --out turns
is $? 0 "ten classes in turn: $(tail -n 1 one.log)"
is "$(told)" "c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 " "every class is learnt and asked for, though a batch has room for eight"
unlike "$(cat one.log)" "evaluate.count" "an evaluation has room for all"
one --set model.classes=10 --set evaluate.count=8 --set sweep.orw= --set sweep.raft=0 --out raft
is $? 2 "raft chooses among the samples of each"
like "$(tail -n 1 one.log)" "finetune.batch: found 8, expected at least 20.*raft$" "which a batch of eight has not got"
one --set model.classes=10 --set evaluate.count=8 --set finetune.rounds=1 --out few
like "$(cat one.log)" "warning: evaluate.count: .* 8 of 10 classes" "an evaluation without room says so"

# ---- drawn by hand
policy=turns/finetune/runs/orw-alpha0-seed1/policy.h5
"$orw" sample $policy turn.npy --count 20 --steps 2 2> /dev/null
for label in 0 7; do "$orw" sample $policy label$label.npy --count 20 --steps 2 --label $label 2> /dev/null; done
cat > same.pl << 'END'
# same.pl A B I: do the arrays agree in image I, of 8 x 8 x 3 bytes?
my ($one, $other) = map { open my $file, '<:raw', $_ or die; local $/; substr <$file>, 128 } @ARGV[0, 1];
exit(substr($one, 192 * $ARGV[2], 192) ne substr($other, 192 * $ARGV[2], 192));
END
perl same.pl turn.npy label0.npy 10 && perl same.pl turn.npy label7.npy 17 && ! perl same.pl turn.npy label7.npy 10
report $? "orw sample draws class after class"
fails "$policy: .*without its condition.*--label" "no class, of a model that always had one" \
    "$orw" sample $policy none.npy --count 20 --steps 2 --label -1


# ---- samples know what they are of
"$orw" sample $policy drawn/ --count 12 --steps 2 2> /dev/null
is "$(cut -f 2 drawn/captions.tsv | tr '\n' ' ')" "c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 c0 c1 " "drawn pictures have the names of their classes"
samples=turns/finetune/runs/orw-alpha0-seed1/samples
"$orw" export --images final/ $samples/final.h5 2> /dev/null
is "$(cut -f 2 final/captions.tsv | sort | uniq -c | tr -s ' \n' ' ')" " 4 c0 4 c1 4 c2 4 c3 4 c4 4 c5 4 c6 4 c7 4 c8 4 c9 " "and those of an evaluation"
is "$("$orw" export $samples/round-000002.h5 samples | awk '!/^#/ { print $4 }' | tr '\n' ' ')" "6 7 8 9 0 1 2 3 " "a round goes on where the last one ended, and says so"

# ---- a trial tells a command what training does
"$orw" score --reward "command:./child.pl tell" --dataset folder:some --set data.size=8 > score.tsv 2> one.log
is "$(told)" "c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 " "orw score tells the same words"

# ---- what the base model has to have learnt, whoever trained it
cp turns/finetune/base/model.h5 base.h5
one --set model.classes=10 --set base.init=./base.h5 --set solver.guidance=3 --out guided
is $? 2 "a given model that never saw an empty condition cannot be guided"
like "$(tail -n 1 one.log)" "solver.guidance: found 3, but the base model would never see" "and says so"
one --set model.classes=10 --set pretrain.batch=16 --set pretrain.coupling=optimal --set pretrain.condition_dropout=0.5 --stage base --out coupled
like "$(cat one.log)" "warning: pretrain.coupling: .*optimally coupled" "a base model of optimally coupled pairs is told of"
run "$orw" sample coupled/finetune/base/model.h5 none.npy --count 2 --steps 2 --label -1
is "$status" 0 "one that saw samples without a class draws such"
one --set model.classes=10 --set base.init=coupled/finetune/base/model.h5 --set solver.guidance=3 --out varied
like "$(cat one.log)" "warning: pretrain.coupling: .*optimally coupled" "whoever trained it"

# ---- a model on other classes
cp -r some copied
"$program" "$config" --set data.set=folder:copied --set data.size=8 --set quality.images=2 --set base.init=./base.h5 --set finetune.rounds=1 \
    --set finetune.batch=8 --set evaluate.count=16 --set solver.steps=2 --set sweep.orw=0 --out copied-by > one.log 2>&1
is $? 0 "the same images under another name: $(tail -n 1 one.log)"
unlike "$(cat one.log)" "was trained on" "are the same"
sed -i 's/c0$/a0/' copied/labels.tsv
"$program" "$config" --set data.set=folder:copied --set data.size=8 --set quality.images=2 --set base.init=./base.h5 --out other > one.log 2>&1
is $? 2 "a model of other classes"
like "$(tail -n 1 one.log)" "base.init: ./base.h5 knows the classes c0|c1|c2|c3|c4|c5|c6|c7|c8|c9, expected a0|c1|" "is refused: it would draw one for another"

one --set data.set=folder:copied --set model.classes=10 --set pretrain.start=./base.h5 --set pretrain.updates=1 --stage base --out taught
is $? 0 "its training may go on with other classes: $(tail -n 1 one.log)"
like "$(cat one.log)" "warning: pretrain.start: .*c0|c1|c2|c3|c4|c5|c6|c7|c8|c9 .* a0|c1|" "with a word about it"

# ---- the model alone, without images
"$program" "$config" --set data.set=none --set base.init=./base.h5 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=16 \
    --set solver.steps=2 --set sweep.orw=0 --set "reward=command:./child.pl tell" --out alone > one.log 2>&1
is "$? $(told)" "0 c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 " "a reward is told the classes that the model's file names"

"$orw" export-weights base.h5 named.safetensors > /dev/null 2>&1
LC_ALL=C sed 's/c0|c1/c||c1/' named.safetensors > misnamed.safetensors
fails "^orw: error: misnamed.safetensors: about.data.classes: 11 names.*expected 10" "more names than classes are refused" \
    "$orw" import misnamed.safetensors misnamed.h5

renamed() { # renamed NAME: a run on the same weights, with this name for their first class
    LC_ALL=C sed "s/c0|c1/$1|c1/" named.safetensors > renamed.safetensors
    rm -f renamed.h5
    "$orw" import renamed.safetensors renamed.h5 > /dev/null 2>&1
    "$program" "$config" --set data.set=none --set base.init=./renamed.h5 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=16 \
        --set solver.steps=2 --set sweep.orw=0 --set reward=clip --set "clip.model=$ORW_ROOT/tests/texts/fixtures/clip" \
        --set "samples.cache=$PWD/cache" --out renamed > one.log 2>&1
}
hits=
for name in c0 d0 c0; do
    rm -rf renamed
    renamed $name
    hits="$hits $(grep -c 'from samples.cache' one.log)"
done
is "$hits" " 0 1 2" "the same weights with a renamed class find their cached samples, but not their scores"
renamed d0
like "$? $(grep seed1.replaced one.log)" "^0 warning: .*it had other class names" "and a finished run under the other name is moved aside"
like "$("$orw" export --provenance renamed/finetune/runs/orw-alpha0-seed1/run.h5)" "^data.classes.d0|c1" "and made again"
renamed c0
like "$(cat one.log)" "seed1: made before with these settings, back from" "it comes back with its name"

# ---- two classes, called 1 and 2, and a model with room for four
cp -r some numbers
for picture in numbers/*.png; do
    n=$((n % 2 + 1))
    printf '%s\t%d\n' "${picture#numbers/}" $n
done > numbers/labels.tsv
one --set data.set=folder:numbers --set model.classes=4 --set finetune.rounds=1 --set evaluate.count=8 --set "reward=command:./child.pl tell" --out two
is "$? $(told)" "0 1 2 " "classes 1 and 2, told by their numbers: $(tail -n 1 one.log)"
"$orw" score --reward "command:./child.pl tell" --dataset folder:numbers --set data.size=8 > score.tsv 2> one.log
is "$(told)" "1 2 " "by orw score, too"
policy=two/finetune/runs/orw-alpha0-seed1/policy.h5
"$orw" sample $policy turn.npy --count 20 --steps 2 2> /dev/null
for label in 1 2; do "$orw" sample $policy label$label.npy --count 20 --steps 2 --label $label 2> /dev/null; done
perl same.pl turn.npy label1.npy 0 && perl same.pl turn.npy label2.npy 1 && perl same.pl turn.npy label1.npy 2
report $? "orw sample draws the classes that had images, not 0 and 3"

fails "solver.guidance: found 3, .* expected pretrain.condition_dropout above 0" "guidance by a model that would not know how" \
    "$program" "$config" --set data.set=folder:numbers --set data.size=8 --set model.attention_resolutions=4 --set model.classes=4 --set solver.guidance=3 --out guided

fails "--guidance: .* never saw a sample without its condition" "nor are samples drawn so" \
    "$orw" sample two/finetune/base/model.h5 guided.npy --count 2 --label 1 --guidance 3
fails "--guidance: .* never saw a sample without its condition" "nor from what became of it" "$orw" sample $policy guided.npy --count 2 --label 1 --guidance 3
fails "--label: found class 3.*no image.* 1-2" "nor of a class that it has not learnt" \
    "$orw" sample two/finetune/base/model.h5 none.npy --count 2 --label 3

# ---- the same model alone: it has room for four, learnt one and two, and knows what they are called
sed 's/1$/ape/; s/2$/bee/' numbers/labels.tsv > named.tsv
mv named.tsv numbers/labels.tsv
one --set data.set=folder:numbers --set model.classes=4 --set finetune.rounds=1 --set evaluate.count=8 --stage base --out roomy
"$program" "$config" --set data.set=none --set base.init=roomy/finetune/base/model.h5 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=16 \
    --set solver.steps=2 --set sweep.orw=0 --set "reward=command:./child.pl tell" --out roomy-alone > one.log 2>&1
is "$? $(told)" "0 ape bee " "a model with room for more classes than it learnt is asked for those alone"
"$orw" export-weights roomy/finetune/base/model.h5 roomy.safetensors > /dev/null 2>&1 && "$orw" import roomy.safetensors roomy.h5 > /dev/null 2>&1
alone() { # alone MODEL OUT: told what, and how often runs were made
    "$program" "$config" --set data.set=none --set "base.init=$1" --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=16 \
        --set solver.steps=2 --set sweep.orw=0 --set "reward=command:./child.pl tell" --out "$2" > one.log 2>&1
}
alone ./roomy.h5 roomy-back
is "$? $(told)" "0 ape bee " "nor does a model forget them on the way through safetensors"
"$orw" export-weights roomy/finetune/base/model.h5 roomy.safetensors > /dev/null 2>&1
perl -pi -e 's/ape\|bee/ant|bee/' roomy.safetensors
"$orw" import roomy.safetensors other.h5 > /dev/null 2>&1
alone ./other.h5 roomy-back
is "$? $(told)" "0 ant bee " "under another name, of which the reward is told, runs are made again"
one --set data.set=folder:numbers --set model.classes=4 --set base.init=$policy --stage base --out unnamed
like "$(cat one.log)" "warning: base.init: .*not name its classes.*ape|bee" "names that the model's file lacks are told of"

# ---- a name with the sign in it that parts names
sed 's/ape$/cat|dog/' numbers/labels.tsv > named.tsv
mv named.tsv numbers/labels.tsv
one --set data.set=folder:numbers --set model.classes=4 --set finetune.rounds=1 --set evaluate.count=8 --stage base --out parted
one --set data.set=folder:numbers --set model.classes=4 --set finetune.rounds=1 --set evaluate.count=8 --set base.init=parted/finetune/base/model.h5 --out parted-by
is $? 0 "a class called cat|dog is itself: $(tail -n 1 one.log)"
"$program" "$config" --set data.set=none --set base.init=parted/finetune/base/model.h5 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=16 \
    --set solver.steps=2 --set sweep.orw=0 --set "reward=command:./child.pl tell" --out parted-alone > one.log 2>&1
is "$? $(told | tr -d ' ')" "0 01" "and a reward is told the classes' numbers, not that one is a cat"

# ---- a caption each: a tenth of them, those of the test images, no model can learn
sed 's/\tc.*//' some/labels.tsv | awk '{ printf "%s\tpicture %02d, %022d\n", $1, NR, 0 }' > captions
rm some/labels.tsv
mv captions some/captions.tsv
one --set model.classes=60 --set evaluate.count=64 --set finetune.rounds=1 --set "reward=command:./child.pl tell" --out each
is "$? $(told | tr , '\n' | grep 'picture [0-9][0-9]$' | sort -u | wc -l)" "0 54" "as many captions as pictures, fifty-four of them of training images: $(tail -n 1 one.log)"
"$program" "$config" --set data.set=none --set base.init=each/finetune/base/model.h5 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=64 \
    --set solver.steps=2 --set sweep.orw=0 --set "reward=command:./child.pl tell" --out each-alone > one.log 2>&1
is "$? $(told | tr , '\n' | grep 'picture [0-9][0-9]$' | sort -u | wc -l)" "0 54" "and a run without images tells them all"
last='picture 59, 0000000000000000000000'
"$orw" sample each/finetune/base/model.h5 label.npy --count 4 --steps 2 --label 53 2> /dev/null
"$orw" sample each/finetune/base/model.h5 prompt.npy --count 4 --steps 2 --prompt "$last" 2> /dev/null
cmp label.npy prompt.npy
report $? "orw sample finds a caption by its words"
fails "prompt: 'picture 10', expected one of what .* knows: picture 01, " "one that was not learnt" "$orw" sample each/finetune/base/model.h5 prompt.npy --prompt "picture 10"

done_testing
