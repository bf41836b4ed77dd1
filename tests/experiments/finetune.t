# finetune.t - the driver for anyone's images, rewards and models: what it runs on, what it measures, how it goes on, what it refuses.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
. "$ORW_ROOT/tests/experiments/driver.sh"
program=$BUILD/bin/finetune
orw=$BUILD/bin/orw
config=$(tiny_sprites finetune)
tab=$(printf '\t')
tiny="--set pretrain.updates=4 --set pretrain.batch=8 --set finetune.batch=8 --set evaluate.count=8 --set solver.steps=2 --set sweep.orw=0.5"
one() { # one OPTION...: a small run
    # shellcheck disable=SC2086
    "$program" "$config" $tiny "$@" > one.log 2>&1
}

# ---- a folder, a sum of rewards, two temperatures, on one rank and on two
"$orw" export --images pictures/ sprites:3:60 2> /dev/null
own="--set data.set=folder:pictures --set model.multipliers=1,2 --set model.attention_resolutions=4"
# shellcheck disable=SC2086
one $own --set "reward=0.5*brightness + 2*jpeg_size" --set run.orw.weight.tau=1,3 --out one
is $? 0 "a folder and a sum of rewards: $(tail -n 1 one.log)"
fails "sprites.count: found 9, but the images are of folder:pictures" "a key of other images" "$program" "$config" --set data.set=folder:pictures --set sprites.count=9
fails "data.directory: found pictures, but" "a folder's place by two keys" "$program" "$config" --set data.set=folder:pictures --set data.directory=pictures
run=one/finetune/runs/orw-tau3-alpha0.5-seed1
[ -f "$run/policy.h5" ] || run=$(find one/finetune/runs -name 'orw*tau*3*' | head -n 1)
exists "$run/policy.h5" "a run for each temperature"
is "$(find one/finetune/runs -name policy.h5 | wc -l | tr -d ' ')" 3 "and the base model's"
like "$("$orw" export "$run/run.h5" evaluation | head -n 1)" "part_brightness${tab}part_jpeg_size" "with a column for each part"
awk "BEGIN { exit !($(number "$run/run.h5" last sliced_w2) > 0 && $(number "$run/run.h5" last sliced_w2_images) > 0) }"
report $? "distances to the base model's samples and to real images"
like "$("$orw" export --provenance "$run/run.h5")" "^data.train${tab}folder:pictures sha256" "the data's digest stands in it"
# shellcheck disable=SC2086
$ORW_MPIRUN -n 2 "$program" "$config" $tiny $own --set "reward=0.5*brightness + 2*jpeg_size" --set run.orw.weight.tau=1,3 --out two > two.log 2>&1
is $? 0 "on two ranks: $(tail -n 1 two.log)"
"$ORW_ROOT/scripts/same-results.sh" one two > /dev/null
report $? "the same bits"
# shellcheck disable=SC2086
$ORW_MPIRUN -n 1 env -u ORW_KERNEL -u OPENBLAS_CORETYPE "$program" "$config" $tiny $own --stage base --out mixed : \
    -n 1 env ORW_KERNEL=portable OPENBLAS_CORETYPE=Prescott "$program" "$config" $tiny $own --stage base --out mixed > mixed.log 2>&1
status=$?
if env -u ORW_KERNEL "$BUILD/bin/orw" --version | grep -q '^ *isa *portable'; then
    skip "this CPU runs one set of kernels only"
else
    is "$status $(grep -c '^warning: the ranks have CPUs of several types' mixed.log)" "0 1" "nodes of two types are told of"
fi

# ---- more rounds
one --set finetune.rounds=2 --out more
before=$(sha256sum < more/finetune/runs/orw-alpha0.5-seed1/policy.h5)
one --set finetune.rounds=4 --extend --out more
is $? 0 "more rounds: $(tail -n 1 one.log)"
like "$(cat one.log)" "goes on at round 2" "from where it had ended"
is "$(sha256sum < more/finetune/runs/orw-alpha0.5-seed1.replaced-1/policy.h5)" "$before" "the shorter run stays"
cp -r more killed
rm -r killed/finetune/runs/orw-alpha0.5-seed1 # as a kill leaves it between what moves aside and what comes in its place
mkdir killed/finetune/runs/orw-alpha0.5-seed1
one --set finetune.rounds=4 --extend --out killed
like "$? $(cat one.log)" "^0 .*goes on at round 2" "a kill at its beginning loses nothing"
one --set finetune.rounds=4 --out whole
for table in evaluation metrics; do
    is "$("$orw" export more/finetune/runs/orw-alpha0.5-seed1/run.h5 $table)" "$("$orw" export whole/finetune/runs/orw-alpha0.5-seed1/run.h5 $table)" \
        "the longer one is that of so many rounds from the start: $table"
done
"$orw" sample more/finetune/runs/orw-alpha0.5-seed1/policy.h5 more.npy 2> /dev/null
"$orw" sample whole/finetune/runs/orw-alpha0.5-seed1/policy.h5 whole.npy 2> /dev/null
cmp more.npy whole.npy
report $? "and so is its policy"
like "$("$orw" export --provenance more/finetune/runs/orw-alpha0.5-seed1/run.h5)" "^changes${tab}at round 2: finetune.rounds = 2, now 4" "which says so"
one --set finetune.rounds=6 --set finetune.rate=1e-5 --extend --out more
is $? 2 "with another rate as well"
like "$(tail -n 1 one.log)" "error: --extend: .*other settings, expected another finetune.rounds alone: .*finetune.rate = " "it is refused"
one --set finetune.rounds=3 --extend --out more
is $? 2 "with fewer rounds"
like "$(tail -n 1 one.log)" "error: --extend: .* has finetune.rounds = 4, expected more and not 3" "it is refused, too"
one --set finetune.rounds=6 --set reward=jpeg_size --extend --out more
like "$(tail -n 1 one.log)" "error: --extend: .*reward = brightness, now jpeg_size" "with another reward"
is "$(find more/finetune/runs -name '*.replaced-*' | wc -l | tr -d ' ')" 1 "and nothing is moved, nor the base model's evaluation made anew"
for rounds in 3 4; do one --set finetune.rounds=$rounds --set evaluate.every=2 --set finetune.final_share=0.5 --extend --out odd; done
like "$(cat one.log)" "warning: .*learning rate.*round 3.*rises" "a rate that falls makes another run of it, which is said"
is "$("$orw" export odd/finetune/runs/orw-alpha0.5-seed1/run.h5 evaluation | awk '!/^#/ { printf "%s ", $1 }')" "0 2 4 " "an end that is none any more was no turn to evaluate"
one --set finetune.rounds=4 --set evaluate.every=2 --set finetune.final_share=0.5 --out odd
is "$? $(grep -c '^warning: odd/.*-seed1: complete, but .*finetune.rounds = 3, now 4' one.log)" "0 1" "and so is that it is none from the start, where it is asked for as one"
one --set finetune.rounds=4 --out more
is "$? $(grep -c '^warning: .*complete, but' one.log)" "0 0" "which with a constant rate it is"
one --set sprites.count=65 --set finetune.rounds=6 --extend --out more
is "$? $(grep -c 'base .*other settings.*orw-alpha0.5-seed1.*interrupted' one.log)" "2 1" "nor is a base model made anew, which it could not go on with: $(tail -n 1 one.log)"
# As a kill leaves it between the last checkpoint and the result.
run=more/finetune/runs/orw-alpha0.5-seed1
cp $run/state.h5 state.h5
rm $run/policy.h5 $run/samples/final.h5
mv $run/state.h5 $run/checkpoint.h5
one --set finetune.rounds=3 --allow-change --out more
like "$? $(tail -n 1 one.log)" "^2 orw: error: $run: .*round 4.*at most .*3" "nor does an interrupted run become a shorter one"
moved=$(find more -name '*.replaced-*' | sort)
one --set finetune.rounds=4 --set evaluate.metrics=blank --allow-change --out more
like "$(tail -n 1 one.log)" "error: --allow-change: $run .*evaluate.metrics = blank,difference.*found blank" "nor does it get other columns"
is "$(find more -name '*.replaced-*' | sort)" "$moved" "which is said before anything moves"
one --set finetune.rounds=4 --out more
is "$? $("$orw" export $run/run.h5 evaluation)" "0 $("$orw" export whole/finetune/runs/orw-alpha0.5-seed1/run.h5 evaluation)" "at its end it is finished, and evaluated once"
exists $run/samples/final.h5 "with its last samples"
cmp $run/state.h5 state.h5
report $? "and its state is kept"
# As a kill leaves an extension that has not come to its first checkpoint.
is "$(ls more/finetune/runs/orw-alpha0.5-seed1/samples | tr '\n' ' ')" "$(ls whole/finetune/runs/orw-alpha0.5-seed1/samples | tr '\n' ' ')" "it has the samples of its first rounds, too"
for name in longer shorter damaged; do
    cp -r whole $name
    run=$name/finetune/runs/orw-alpha0.5-seed1
    mv $run $run.replaced-1
    mkdir $run
    cp $run.replaced-1/state.h5 $run/checkpoint.h5
done
one --set finetune.rounds=6 --extend --out longer
is "$? $(grep -c 'goes on at round 4' one.log) $("$orw" export longer/finetune/runs/orw-alpha0.5-seed1/run.h5 metrics | wc -l)" "0 1 7" "an extension that was killed at once goes on by the same command"
cp -r whole looped
run=looped/finetune/runs/orw-alpha0.5-seed1
rm $run/policy.h5
ln -s checkpoint.h5 $run/checkpoint.h5
one --set finetune.rounds=4 --out looped
is "$? $(grep -c 'checkpoint.h5.*Too many levels' one.log)" "2 1" "a checkpoint that cannot be looked at is not taken for none: $(tail -n 1 one.log)"
run=damaged/finetune/runs/orw-alpha0.5-seed1
mv $run/checkpoint.h5 $run/checkpoint.previous.h5
head -c 999 $run/checkpoint.previous.h5 > $run/checkpoint.h5
one --set finetune.rounds=6 --extend --out damaged
is "$? $(grep -c 'goes on at round 4' one.log)" "0 1" "or from the checkpoint before a damaged one"
one --set finetune.rounds=4 --out shorter
is "$?" 0 "the shorter run is asked for again: $(tail -n 1 one.log)"
cmp shorter/finetune/runs/orw-alpha0.5-seed1/policy.h5 whole/finetune/runs/orw-alpha0.5-seed1/policy.h5
report $? "and is the one that was moved aside, not what the extension had begun"
rm more/finetune/runs/orw-alpha0.5-seed1/state.h5
one --set finetune.rounds=6 --extend --out more
like "$(tail -n 1 one.log)" "error: --extend: .*state.h5: not there.*checkpoint.keep" "likewise without a state"
exists more/finetune/runs/orw-alpha0.5-seed1/policy.h5 "and what is there stays"

# ---- the smallest images there are
one --set data.size=1 --set model.multipliers=1 --set model.attention_resolutions=1 --set finetune.rounds=1 --out pixels
is $? 0 "images of one pixel: $(tail -n 1 one.log)"

# ---- a model of one's own and no images
one --set data.set=none --set base.init=whole/finetune/base/model.h5 --out none
is $? 0 "no data, but a base model: $(tail -n 1 one.log)"
is "$(number none/finetune/runs/orw-alpha0.5-seed1/run.h5 last sliced_w2_images)" nan "there are no real images to be far from"
one --set data.set=none --set base.init=mnist --set finetune.rounds=1 --set finetune.updates_per_round=1 --set solver.kind=euler --set solver.steps=1 --out digits
is $? 0 "one that comes with the source: $(tail -n 1 one.log)"

# ---- classes
one --set data.set=sprites --set sprites.nouns=3 --set model.classes=3 --set finetune.rounds=1 --out classes
is $? 0 "a model of classes: $(tail -n 1 one.log)"
cp "$ORW_ROOT/tests/reward/child.pl" child.pl
one --set data.set=sprites --set sprites.nouns=3 --set model.classes=3 --set finetune.rounds=1 --set evaluate.count=24 \
    --set 'reward=command:./child.pl tell' --out told
like "$(cat one.log)" "index 0 to 2 captions [a-z]*|[a-z]*|[a-z]*$" "a command is told the class of each sample"
is "$(sed -n 's/.*index 0 to 2 captions //p' one.log | head -n 1 | tr '|' '\n' | sort -u | wc -l | tr -d ' ')" 3 "its own"

# A tenth of the pictures is kept for tests; the tenth is the only one of its class.
mkdir -p rare/first rare/only rare/rest
n=0
for picture in pictures/*.png; do
    n=$((n + 1))
    class=rest
    [ $n -gt 10 ] || class=only
    [ $n -gt 9 ] || class=first
    [ $n -gt 20 ] || cp "$picture" rare/$class
done
one --set data.set=folder:rare --set data.size=8 --set model.attention_resolutions=4 --set quality.images=2 --set model.classes=3 \
    --set finetune.rounds=1 --set evaluate.count=24 --set 'reward=command:./child.pl tell' --out rare-by
like "$(cat one.log)" "index 0 to 2 captions first|only|rest$" "the only picture of a class is learnt from"


# ---- captions
"$orw" export --images said/ npy:"$PWD/more.npy" 2> /dev/null
n=0
for picture in said/*.png; do
    n=$((n + 1))
    printf '%s\t%s\n' "${picture#said/}" "$([ $((n % 2)) = 0 ] && echo 'a warm one, drawn' || echo 'ein kühles Bild')"
done > said/captions.tsv
two="--set data.set=folder:said --set quality.images=2 --set finetune.batch=16 --set evaluate.count=16 --set pretrain.batch=8"
# shellcheck disable=SC2086
one $two --set model.classes=2 --set reward='command:./child.pl tell' --set finetune.rounds=1 --out said-by
is $? 0 "a model of as many classes as there are captions: $(tail -n 1 one.log)"
like "$(cat one.log)" "index 0 to 1 captions a warm one, drawn|ein kühles Bild$" "is asked for each in turn, and the reward is told which"
fails "^orw: error: --label: found 2.*policy.h5 .* 0 to 1$" "a caption that is none" "$orw" sample said-by/finetune/runs/orw-alpha0.5-seed1/policy.h5 no.npy --label 2
"$orw" sample said-by/finetune/runs/orw-alpha0.5-seed1/policy.h5 cold.npy --label 1 --count 2 2> sample.log
is $? 0 "and draws what one says: $(tail -n 1 sample.log)"
# shellcheck disable=SC2086
one $two --set finetune.rounds=1 --out unsaid
is $? 0 "a model of no classes: $(tail -n 1 one.log)"
like "$(cat one.log)" "folder:said: the model does not learn its captions (model.classes)" "has no use for them, and says so"

# ---- a reward that is no number
for on in stop skip; do
    one --set reward='command:./child.pl nan' --set finetune.batch=16 --set evaluate.count=16 --set finetune.rounds=2 --set finetune.on_nan=$on --out nan-$on
    is $? $([ $on = stop ] && echo 2 || echo 0) "finetune.on_nan = $on"
done
like "$(cat one.log)" "warning: round 1, sample [0-9]*, seed 1: .*nan; left out" "each sample that is left out is named"
is "$("$orw" export nan-skip/finetune/runs/orw-alpha0.5-seed1/run.h5 metrics | awk -F '\t' '/^#/ { for (i = 1; i <= NF; i++) if ($i == "left_out_rewards") c = i; next } { print $c }' | tr '\n' ' ')" "8 8 " \
    "and counted: one of two in each request"
unlike "$("$orw" export nan-skip/finetune/runs/orw-alpha0.5-seed1/run.h5 metrics | cut -f 1-6)" "nan" "the others' mean is a number"
for mode in nan good; do
    one --set reward="command:./child.pl $mode" --set sweep.orw= --set sweep.control=0 --set finetune.batch=16 --set evaluate.count=16 --set finetune.rounds=1 --set finetune.on_nan=skip --out half-$mode
    "$orw" export half-$mode/finetune/runs/control-alpha0-seed1/run.h5 metrics | awk -F '\t' '/^#/ { for (i = 1; i <= NF; i++) if ($i == "loss_flow") c = i; next } { print $c }'
done > losses
awk '{ l[NR] = $1 } END { exit !(l[1] > 0.7 * l[2] && l[1] < 1.4 * l[2]) }' losses
report $? "a round's loss is the mean over those that are not left out: $(paste -sd ' ' losses)"
one --set reward='command:./child.pl nan' --set finetune.batch=16 --set evaluate.count=16 --out nan-stop
like "$(tail -n 1 one.log)" "error: .*sample [0-9]*, seed [0-9]*: .*nan.*finite" "stop: in one line"

for shards in 4 8; do
    one --set reward='command:./child.pl high' --set weight.tau=1 --set sweep.orw=0 --set parallel.shards=$shards --set finetune.rounds=1 --set finetune.on_nan=skip --out high-$shards
    is "$? $("$orw" export high-$shards/finetune/runs/orw-alpha0-seed1/run.h5 metrics | awk -F '\t' '/^#/ { for (i = 1; i <= NF; i++) if ($i == "left_out_losses") c = i; next } { print ($c > 0) }')" "0 0" \
        "weights at the limit of float32 leave no loss out, in $shards shards of eight samples: $(tail -n 1 one.log)"
done

# ---- the configuration that a run file holds
one --set finetune.rounds=1 --set sweep.orw=0,0.5 --set sweep.raft=1 --set sweep.seeds=1,2 --out told-by
run=runs/orw-alpha0.5-seed2
printf '%b' "$("$orw" export --provenance told-by/finetune/$run/run.h5 | sed -n "s/^configuration$tab//p")" > stored.conf
"$program" stored.conf --out again > one.log 2>&1
is "$? $(find again/finetune/runs -name run.h5 | sort | paste -sd ' ')" "0 again/finetune/runs/base/run.h5 again/finetune/$run/run.h5" "makes that run alone: $(tail -n 1 one.log)"
is "$("$orw" export again/finetune/$run/run.h5 evaluation)" "$("$orw" export told-by/finetune/$run/run.h5 evaluation)" "and the same one"

# ---- weights that vanish, and parts whose columns could have one name
one --set reward=jpeg_size --set weight.tau=2000 --set sweep.orw=0 --out vanish
is $? 2 "weights that are all 0 teach nothing"
like "$(tail -n 1 one.log)" "error: round 0: weights exp(2000 .* are 0 .*weight.normalise=mean" "which is said"
one --set reward=jpeg_size --set weight.tau=12 --set sweep.orw=0 --set finetune.rounds=1 --out little
like "$(cat one.log)" "warning: round 0: no weight exp(12 .*weight.normalise=mean" "weights that nearly vanish are warned of"
one --set reward=brightness --set weight.tau=300 --set sweep.orw=1 --set weight.control_limit=local --set finetune.rounds=1 --out much
like "$(cat one.log)" "warning: round 0: .*mean weight.*alpha = 1.*weight.normalise=mean" "so are those that leave alpha no weight"
like "$(cat one.log)" "warning: weight.control_limit = local does nothing: weight.control_variate is 0" "and a limit of nothing"
for margin in 0 3; do # none of 8 samples can lie 3 standard deviations above their mean
    one --set sweep.orw= --set sweep.reft=0 --set reft.margin=$margin --set finetune.rounds=2 --out margin$margin
    is "$? $(grep -c '^warning: round .*reft selects no sample' one.log)" "0 $((margin / 3))" "ReFT warns once of rounds that select nothing: margin $margin"
done
one --set solver.guidance=3 --set finetune.rounds=1 --out guided
is "$? $(grep -c '^warning: solver.guidance = 3 does nothing here' one.log)" "0 1" "guidance of a model without conditions is told of"
# ---- a reward that fails is mended, and the run goes on
sed "s/exit 3 if .*eq 'exit'/exit 3 if \$asked > 16/" child.pl > mine.pl
chmod +x mine.pl
mended="--set reward=command:./mine.pl --set finetune.rounds=10 --set checkpoint.rounds=1 --set sweep.orw=0 --out mended"
# shellcheck disable=SC2086
one $mended
like "$? $(tail -n 1 one.log)" "^2 .*ended with status 3" "a reward that fails after some rounds"
sed -i 's/asked > 16/asked > 1600/' mine.pl
# shellcheck disable=SC2086
one $mended
like "$? $(tail -n 1 one.log)" "^2 .*interrupted.*mine.pl.*--allow-change" "is another one when it has been mended, which is said"
# shellcheck disable=SC2086
one $mended --allow-change
is "$? $(tail -n 1 one.log)" "0 mended/finetune: complete; the results are there" "but by --allow-change the run comes to its end"
like "$(cat one.log)" "goes on at round [1-9]" "from where it was"
"$orw" export mended/finetune/runs/base/run.h5 evaluation > before
echo '# other code' >> mine.pl
# shellcheck disable=SC2086
one $mended --set finetune.rounds=12 --extend
like "$? $(tail -n 1 one.log)" "^2 .*error: --extend: .*reward = command" "nor can it be extended under another program"
"$orw" export mended/finetune/runs/base/run.h5 evaluation | cmp - before
report $? "and the base model's evaluation is still the one under its own"

cp child.pl child_sd.pl
one --set evaluate.rewards="command:./child.pl, command:./child_sd.pl" --set finetune.rounds=1 --out columns
is $? 0 "a reward called like another one's deviation: $(tail -n 1 one.log)"

# ---- a long run whose control variate lets errors grow (docs/methods.md)
long="--set weight.control_variate=1 --set weight.tau=1000 --set weight.normalise=mean --set finetune.rounds=51 --set finetune.updates_per_round=1 --set evaluate.every=51
    --set parallel.shards=1 --set finetune.batch=2 --set samples.every=0 --set checkpoint.rounds=1000"
# shellcheck disable=SC2086
one $long --out long
is "$? $(grep -c '^warning: weight.control_variate takes out 1, .*over 51 refreshes.*expected weight.control_limit = stable$' one.log)" "0 1" "is warned of"
# shellcheck disable=SC2086
one $long --set weight.control_limit=stable --out stable
is "$? $(grep -c warning one.log)" "0 0" "but not with the limit"
run=stable/finetune/runs/orw-alpha0.5-seed1
rm $run/policy.h5
mv $run/state.h5 $run/checkpoint.h5
# shellcheck disable=SC2086
one $long --set finetune.rounds=52 --set weight.control_limit=local --allow-change --out stable
is "$? $(grep -c 'goes on at round 51' one.log)" "0 1" "an interrupted run may go on with another one: $(tail -n 1 one.log)"
# shellcheck disable=SC2086
one $long --run own --set run.own.method=awm --set run.own.alpha=0.5 --out advantages
is "$? $(grep -c 'warning: weight.control_variate' one.log)" "0 0" "nor where weights are advantages"
found=
for rounds in 100 101; do
    # shellcheck disable=SC2086
    one $long --set weight.control_limit=local --set finetune.rounds=$rounds --set evaluate.every=101 --out local$rounds
    found="$found$?$(grep -c "^warning: weight.control_limit = local: over $rounds refreshes .* alpha = 0.5" one.log) "
done
is "$found" "00 01 " "a long run with the local limit is told that it may not come to rest"

# ---- a law of t for a method that takes its times from the sampler's steps
found=
for law in uniform logit_normal; do
    one --run own --set run.own.method=flow_grpo --set sampler.kind=sde --set sampler.steps=4 --set finetune.rounds=1 --set finetune.time=$law --out law-$law
    found="$found $? $(grep -c 'warning: finetune.time = logit_normal does nothing: flow_grpo learns' one.log)"
done
is "$found" " 0 0 0 1" "finetune.time that does nothing is warned of"
one --run own --set run.own.method=flow_grpo --set sampler.kind=sde --set sampler.steps=4 --set finetune.rounds=1 --set finetune.projection=0.5 --out projected
is "$? $(grep -c 'warning: finetune.projection does nothing' one.log)" "0 1" "and so is finetune.projection"

# ---- bad input
refuse() { # refuse PATTERN NAME OPTION...
    pattern=$1 name=$2
    shift 2
    one "$@" --out bad
    is $? 2 "$name"
    like "$(tail -n 1 one.log)" "error: $pattern" "in one line"
}
refuse "data.set: none, expected base.init" "neither images nor a model" --set data.set=none
refuse ".*brightnes.*brightness" "a misspelt reward" --set reward=brightnes
refuse "--set: finetune.batch: found 4.*at least 6" "no two samples of a class to compare" \
    --set data.set=sprites --set sprites.nouns=3 --set model.classes=3 --run own --set run.own.method=sft --set run.own.alpha=1 --set finetune.batch=4 --set parallel.shards=1
refuse ".*found two runs named awm-clip0.2-alpha0-seed1" "keys of one name in two sections" \
    --set run.a.method=awm --set run.a.finetune.clip=0.2 --set run.b.method=awm --set run.b.awm.clip=0.2
refuse "sampler.window: found 4 of 4 steps" "steps that leave none to the sampler" --set sweep.orw= --set sweep.flow_grpo=0 --set sampler.kind=sde \
    --set sampler.steps=4 --set sampler.window=4
refuse "solver.kind: ab2 .*shift 3" "steps that the solver cannot take" --set solver.kind=ab2 --set solver.shift=3
refuse "nowhere: expected a folder" "no folder" --set data.set=folder:nowhere
"$orw" export --images thirty/ sprites:1:60 --set data.size=30 2> /dev/null
refuse "reward: even_digit needs a model" "a reward of digits for pictures of other things" --set data.set=folder:thirty --set reward=even_digit
awk -F "$tab" '{ print $1 "\t" NR % 10 }' thirty/labels.tsv > digits.tsv
mv digits.tsv thirty/labels.tsv
refuse "classifier_a: pool: average found, but 3 stages halve 30x30 " "a reward's classifier for another size" --set data.set=folder:thirty \
    --set data.size=30 --set model.attention_resolutions=15 --set reward=even_digit
refuse "base: model.multipliers: 7 levels .* need a multiple of 64, found" "too deep a network, by the key that was set" --set model.multipliers=1,1,1,1,1,1,1
refuse "data.set: frogs: an unknown data set, expected mnist:train" "no data set" --set data.set=frogs
refuse ".*even_digit" "a reward of classes without labels" --set reward=even_digit --set data.set=none --set base.init=mnist
refuse "model.classes: found 2.*base.init.*no classes" "classes for a model without" --set model.classes=2 \
    --set data.set=mnist:test --set base.init=mnist
refuse "reward.files: found nothing.h5.*no reward" "a file that no reward reads" --set reward.files=nothing.h5
refuse ".*alignment" "a reward of captions where there are none" --set reward=alignment
# shellcheck disable=SC2086
refuse "folder:said: 2 different captions, but the model takes 1" "fewer classes than captions" $two --set model.classes=1
[ -z "$(find bad -name '*.h5' 2> /dev/null)" ]
report $? "before anything is made"
done_testing
