# teacher.t - pretrain.teacher: the target is the teacher's velocity at the very point, also when a batch is learnt again.
# shellcheck disable=SC2086 # commands are words
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon

orw=$BUILD/bin/orw
cat "$ORW_ROOT/tests/tiny-sprites.conf" - > small.conf <<'END'
log = 1
flip = true
[parallel]
shards = 2
[checkpoint]
updates = 10
END
base="$BUILD/bin/finetune small.conf --stage base"
taught="$base --set pretrain.teacher=./teacher.h5 --set pretrain.passes=2 --set pretrain.seed=2"
digest() { "$orw" info "$1/finetune/base/model.h5" | sed -n 's/^  parameters@xxh64  *//p'; }
losses() { "$orw" export "$1/finetune/base/run.h5" metrics | awk -F '\t' '!/^#/ { print $3 }' | sed -n "$2p"; } # OUT LINES
mean() { losses "$@" | awk '{ sum += $1 } END { print sum / NR }'; }

run $base --out plain
is "$status" 0 "a teacher is trained: $(tail -n 1 tap.err)"
cp plain/finetune/base/model.h5 teacher.h5

run $taught --set pretrain.start=./teacher.h5 --out itself
is "$status $(losses itself 1,100 | sort | uniq -c | xargs)" "0 100 0" "its own copy has no loss, in any pass of any block"

run $taught --set pretrain.rate=0 --out still
is "$(losses still 33,64)" "$(losses still 1,32)" "the second pass has the batches of the first"
is "$({ losses still 1,32; losses still 65,96; } | sort -u | wc -l)" 64 "and the next block has new ones"

run $taught --set pretrain.rate=0 --set pretrain.block=10 --set pretrain.passes=3 --out short
is "$(losses short 21,40)" "$(losses still 1,20)" "blocks of ten: the third pass is the first again, then come new batches"

# This teacher is symmetric but for its errors. Without mirroring its own loss would be 0; with the points alone, above an untrained student's.
run $taught --set pretrain.start=./teacher.h5 --set pretrain.rate=0 --set pretrain.mirror=true --set pretrain.updates=64 --out symmetric
awk "BEGIN { exit !($(mean symmetric 33,64) > 0 && $(mean symmetric 33,64) < $(mean still 33,64) / 2) }"
report $? "points and answers are mirrored together: the teacher's own loss is $(mean symmetric 33,64)"

run $taught --out student
awk "BEGIN { exit !($(mean student 65,96) < $(mean still 65,96) / 3) }"
report $? "a student learns: on new batches its loss is $(mean student 65,96), without learning $(mean still 65,96)"

muon="$taught --set model.channels=16 --set pretrain.optimiser=muon --set pretrain.mirror=true"
run $muon --out muon
run $muon --set pretrain.optimiser=adamw --out adamw
awk "BEGIN { exit !($(mean muon 65,96) != $(mean adamw 65,96) && $(mean muon 65,96) < $(mean still 65,96) / 3) }"
report $? "it learns with Muon too: $(mean muon 65,96), with AdamW $(mean adamw 65,96)"

if command -v mpirun > /dev/null; then
    $ORW_MPIRUN -n 2 $muon --out two > two.log 2>&1
    is "$(digest two)" "$(digest muon)" "two ranks give the bits of one"
else
    skip "mpirun is not installed"
fi

long="$muon --set pretrain.updates=160 --set pretrain.passes=20"
run $long --out whole
$long --out stopped > stopped.log 2>&1 &
until [ -e stopped/finetune/base/checkpoint.h5 ] || ! kill -0 $! 2> /dev/null; do sleep 0.01; done
kill -TERM $!
wait $!
is $? 75 "a signal stops it within a block"
run $long --out stopped
is "$(digest stopped)" "$(digest whole)" "it goes on to the same bits, though the teacher's answers were lost"

cp student/finetune/base/model.h5 other.h5
mv teacher.h5 moved.h5
run $taught --set pretrain.teacher=./moved.h5 --out student
is "$status $(grep -c 'other settings' tap.err)" "0 0" "a teacher that has moved is the same"
cp other.h5 teacher.h5
run $taught --out student
like "$err" "student/finetune/base was made with other settings" "another one under the same name is not"

# This one is untrained: it predicts noise with an error of about 1, which at t = 0 would be a loss of 160^2.
run $base --set "pretrain.teacher=$ORW_ROOT/tests/diffusion/noise" --set pretrain.rate=0 --set pretrain.time=logit_normal --set pretrain.time_mean=-6 \
    --set pretrain.updates=4 --out diffusion
awk "BEGIN { exit !($status == 0 && $(mean diffusion 1,4) < 4 * 24^2) }"
report $? "a diffusion model is not asked before t = 1 / 24: a loss of $(mean diffusion 1,4) near noise"

fails "pretrain.passes: found 2, expected 1 without" "passes without a teacher" $base --set pretrain.passes=2 --out bad
fails "pretrain.mirror: found true, expected false with pretrain.passes = 1" "no second pass to mirror" $base --set pretrain.mirror=true --out bad
fails "pretrain.teacher: .*digits.h5 models 28x28x1 .*expected 8x8x3" "a teacher of other images" $base --set pretrain.teacher=digits --out bad
fails "pretrain.teacher: .*classifier.*expected a flow model" "one that is no flow" $base --set pretrain.teacher=mnist-classifier_a --out bad
"$orw" sample ./moved.h5 unlabelled/ --count 32 > /dev/null 2>&1
fails "pretrain.teacher: .*photos.h5 takes 10 classes.*no labels" "one with classes, and images without" \
    $base --set data.set=folder:unlabelled --set data.size=32 --set pretrain.teacher=photos --out bad
fails "pretrain.teacher: nobody.h5: not found" "one that is not there" $base --set pretrain.teacher=nobody --out bad
fails "pretrain.teacher: it knows 0 classes, the model to train 60 classes" "one without the student's classes" $taught --set model.classes=60 --out bad
fails "pretrain.teacher: found './teacher.h5' beside base.init" "a teacher where nothing is trained" $taught --set base.init=./moved.h5 --out bad
fails "pretrain.teacher: plain/finetune/base/model.h5 is what is made here" "one that its student would replace" \
    $base --set pretrain.teacher=plain/finetune/base/model.h5 --out plain

run $base --set model.classes=60 --set pretrain.updates=20 --out classes
cp classes/finetune/base/model.h5 teacher.h5
run $taught --set model.classes=60 --set pretrain.start=./teacher.h5 --set pretrain.updates=40 --out classes-itself
is "$status $(losses classes-itself 1,40 | sort -u)" "0 0" "a teacher of classes is asked under each sample's"
fails "pretrain.teacher: .* never saw a sample without" "but not for what it never learnt" \
    $taught --set model.classes=60 --set pretrain.condition_dropout=0.1 --out bad

# With a guide the target is the teacher's velocity plus `guidance` times what the class changes in the guide's. An untrained student
# says 0, so its loss is the target's mean square: a parabola in `guidance`.
run $base --set model.classes=60 --set pretrain.condition_dropout=0.3 --out guide
cp guide/finetune/base/model.h5 guide.h5
guided="$taught --set pretrain.teacher=./moved.h5 --set model.classes=60 --set pretrain.guide=./guide.h5 --set pretrain.rate=0 --set pretrain.updates=8"
for scale in 0 4 8 12; do run $guided --set pretrain.guidance=$scale --out guided$scale; done
is "$(losses guided0 1,8)" "$(losses still 1,8)" "guidance 0 leaves the teacher's target"
awk -v a="$(mean guided0 1,8)" -v b="$(mean guided4 1,8)" -v c="$(mean guided8 1,8)" -v d="$(mean guided12 1,8)" \
    'BEGIN { bend = a - 2 * b + c; exit !(bend > 1e-3 && (b - 2 * c + d - bend)^2 < (0.01 * bend)^2) }'
report $? "the target is linear in pretrain.guidance"
halfway="$guided --set pretrain.time=logit_normal --set pretrain.time_scale=0"
run $halfway --set pretrain.guidance=9 --set pretrain.guidance_ramp=1 --out ramped
run $halfway --set pretrain.guidance=5 --set pretrain.guidance_ramp=0.4 --out risen
is "$status $(losses ramped 1,8)" "0 $(losses risen 1,8)" "halfway up a ramp from 1 to 9 it is 5"
run $guided --set pretrain.condition_dropout=1 --set pretrain.guidance=0 --out classless0
run $guided --set pretrain.condition_dropout=1 --set pretrain.guidance=4 --out classless
awk "BEGIN { exit !(($(mean classless 1,8) / $(mean classless0 1,8) - 1)^2 < 1e-10) }"
report $? "without a class the guide adds nothing"
near() { run $guided --set pretrain.start=./guide.h5 --set pretrain.guidance="$1" --out "near$1"; mean "near$1" 1,8; }
awk "BEGIN { exit !($(near 1) < $(near 0) && $(near 1) < $(near 3)) }"
report $? "guidance 1 is nearest to the guide itself"
run $guided --set pretrain.guidance=4 --set pretrain.guide=./guided0/finetune/base/model.h5 --out guided4
like "$err" "never saw a sample without" "a guide has to know samples without a class"
cp classless/finetune/base/model.h5 guide.h5
run $guided --set pretrain.guidance=4 --out guided4
like "$err" "was made with other settings" "another guide under the same name makes another model"
fails "pretrain.guide: .*moved.h5 takes no classes" "a guide without classes" $guided --set pretrain.guide=./moved.h5 --out bad
fails "pretrain.guide: it knows 60 classes, the model to train 0" "a student without" $guided --set model.classes=0 --out bad
fails "pretrain.guide: found beside a teacher that takes conditions" "a teacher with" $guided --set pretrain.teacher=./teacher.h5 --out bad
fails "pretrain.guide: found './guide.h5', expected none without" "a guide without a teacher" $base --set pretrain.guide=./guide.h5 --out bad
fails "pretrain.guidance: found 3, expected 1 without" "guidance without a guide" $taught --set pretrain.guidance=3 --out bad
fails "pretrain.guidance_ramp: found 0.3, expected 0 without" "nor a ramp" $taught --set pretrain.guidance_ramp=0.3 --out bad
fails "pretrain.block: found 5, expected 32 without" "blocks that are learnt once" $base --set pretrain.block=5 --out bad
fails "pretrain.guide: found 'x' beside base.init" "a guide where nothing is trained" $base --set pretrain.guide=x --set base.init=./moved.h5 --out bad

# The transformer of scenes has positions that are not trained; a start brings them along.
scenes="$BUILD/bin/text_image $ORW_ROOT/experiments/text_image/quick.conf --stage base --set base.init=none --set pretrain.start=scenes
    --set pretrain.teacher=scenes --set pretrain.rate=0 --set pretrain.updates=1 --set pretrain.batch=4 --set parallel.shards=1"
run $scenes --out scenes
is "$status $("$orw" export scenes/text_image/base/run.h5 metrics | tail -n 1 | cut -f 3)" "0 0" "a copy of the model of scenes has no loss either"
fails "pretrain.mirror: .*left and right untrue" "captions are not mirrored" $scenes --set pretrain.passes=2 --set pretrain.mirror=true --out bad
is "$(find bad -name '*.h5*')" "" "nothing was written with bad teachers"

done_testing
