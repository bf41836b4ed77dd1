# basis.t - groups that set keys of data, models, rewards and measures: what they get of their own, what they share, and that each run is the one
# that the same keys make outside a group.
# shellcheck shell=sh disable=SC1091,SC2154
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
orw=$BUILD/bin/orw
small() { # small DRIVER: its smoke profile without runs, and shorter
    sed '/^\[run\]/,$d; s/^\(updates\|rounds\|steps\) = .*/\1 = 2/; s/^\(batch\|count\) = \(32\|64\)$/\1 = 8/; s/^count = [0-9]*00$/count = 16/
        s/^multipliers = .*/multipliers = 2/' "$ORW_ROOT/experiments/$1/smoke.conf"
    printf '[run]\nseeds = 1\n'
}
group() { # group NAME LINE...
    printf '[run.%s]\nmethod = orw\n' "$1"
    shift
    printf '%s\n' "$@"
}
folders() { find "$1" -mindepth 1 -maxdepth 1 -type d | sed 's,.*/,,' | sort | paste -sd ' '; }
states() { "$orw" run "$@" --list | awk 'NR > 1 { print $3 }' | paste -sd ' '; }
told() { "$orw" export --provenance "$1/run.h5" | awk -F '\t' -v key="$2" '$1 == key { print $2 }'; }
ending() { "$orw" export "$1/run.h5" evaluation && "$orw" info "$1/policy.h5" | grep parameters@; }
alike() { # alike DRIVER SETTING ASSIGNMENT...: the run of a group, and the one that --set makes elsewhere
    driver=$1 setting=$2
    shift 2
    for assignment; do set -- "$@" --set "$assignment"; shift; done
    rm -rf alone && mkdir -p "alone/$driver"
    # No group has keys of these readers, whose evaluation takes seconds.
    [ "$driver" != text_image ] || cp -R out/text_image/detector out/text_image/dual_encoder out/text_image/preference alone/text_image
    { small "$driver" && group plain; } > alone.conf
    "$orw" run alone.conf --out alone --quiet "$@" 2> alone.err
    is "$(ending "out/$driver/runs/$setting-alpha0-seed1")" "$(ending "alone/$driver/runs/orw-alpha0-seed1" || cat alone.err)" "$setting: as by --set"
}

{ small finetune && group plain; } > my.conf
"$orw" run my.conf --out out --quiet
cp out/finetune/base/model.h5 given.h5
before=$(ls -li out/finetune/base out/finetune/runs/*/*.h5)
{
    group sizes 'data.size = 8, 16'
    group models 'model.multipliers = [1], [1, 1]' 'model.attention_resolutions = 16'
    group longer 'pretrain.updates = 3'
    group files 'reward = jpeg_size' 'reward.quality = 10, 90'
    group given 'base.init = ./given.h5' 'evaluate.count = 16'
} >> my.conf

fails "my.conf:[0-9]*: reward.quality: found 5, but no reward is jpeg_size" "what the last basis refuses is refused first" \
    "$orw" run my.conf --out out --set run.files.reward=jpeg_size,brightness --set run.files.reward.quality=5
fails "pretrain.batch: found 7, expected a multiple" "so is a batch of a model" "$orw" run my.conf --out out --set run.given.pretrain.batch=7
twins() { # twins LINE LINE OPTION...: two groups, the second of another alpha
    { small finetune && group plain && group x "$1" && group y 'alpha = 1' "$2"; } > twins.conf
    shift 2
    "$orw" run twins.conf --out out "$@"
}
fails "twins.conf:[0-9]*: found other values than at twins.conf:[0-9]*, .* base.initm_a.h5;" "two bases of one name are refused" \
    twins 'base.init = m/a.h5' 'base.init = m_a.h5' --list
fails "written alike .* reward.texta_b;" "also where neither is chosen" twins 'reward.text = a b' 'reward.text = a/b' --runs --run plain --set run.seeds=2
fails "written alike .* base.initm_a.h5;" "and two models of one name, on bases of two" \
    twins 'base.init = m/a.h5' 'base.init = m_a.h5' --runs --set run.y.evaluate.count=16
run twins 'base.init = m/a.h5' 'base.init = m/a.h5' --runs
is "$status" 0 "groups may share a basis"
is "$(folders out/finetune)" "base runs" "and nothing is made"
is "$(states my.conf --out out --run plain,longer)" "complete missing" "--list knows what is missing"

run "$orw" run my.conf --out out --stage rewards --run longer
is "$status $(folders out/finetune)" "0 base base-pretrain.updates3 runs" "--run makes the models of its runs alone"
# shellcheck disable=SC2086
run $ORW_MPIRUN -n 2 "$orw" run my.conf --out out
is "$status" 0 "all groups are made, on two ranks" || tap_show errors "$err"
is "$(folders out/finetune)" "base base-base.init._given.h5 base-data.size8 base-model.multipliers1-model.attention_resolutions16 \
base-model.multipliers1_1-model.attention_resolutions16 base-pretrain.updates3 runs" "a base model for each value that reaches it; the common value and rewards share one"
is "$(ls -li out/finetune/base out/finetune/runs/base/*.h5 out/finetune/runs/orw-alpha0-seed1/*.h5) $(find out -name '*.replaced-*')" "$before " "what was there stays"
quality=out/finetune/runs/orw-jpeg_size-reward.quality10-alpha0-seed1
is "$(told $quality run.reward.quality) $(told $quality run.reference)|$(told $quality run.pretrained)" "10 base-jpeg_size-reward.quality10|" \
    "a run's file says its keys, and where it starts from"
is "$(told out/finetune/runs/orw-data.size8-alpha0-seed1 run.pretrained)" base-data.size8 "and from which base model"
alike finetune orw-data.size8 data.size=8
alike finetune orw-model.multipliers1__1-model.attention_resolutions16 model.multipliers=1,1 model.attention_resolutions=16
alike finetune orw-pretrain.updates3 pretrain.updates=3
alike finetune orw-jpeg_size-reward.quality90 reward=jpeg_size reward.quality=90
alike finetune orw-base.init._given.h5-evaluate.count16 base.init=given.h5 evaluate.count=16

run "$orw" run my.conf --out out --complete
is "$status" 0 "all is complete"
left_out() { ORW=$orw "$ORW_ROOT/analysis/steps.pl" export draw --out out --only finetune/none 2>&1 | sed 's/.*others: //' | sort | uniq -c | tr -s ' '; }
is "$(left_out)|$(grep -c yes out/figures/data/finetune/runs.tsv)" "|9" "all runs, and no base model, stand in one figure"
if command -v gnuplot > /dev/null; then
    svg_only
    ORW=$orw "$ORW_ROOT/analysis/steps.pl" draw --out out --only finetune/reward_vs_distance > figures.log 2>&1
    like "$(cat out/figures/finetune/reward_vs_distance.svg)" "pretrain.updates = 3" "which tells them by their keys"
else
    skip "gnuplot is not installed"
fi
is "$(states my.conf --out out --run longer,files,given --set pretrain.updates=4)" "complete stale stale complete" "a run is stale where its basis has changed"
cp out/finetune/base-pretrain.updates3/model.h5 given.h5
is "$(states my.conf --out out --run longer,given)" "complete stale" "or a file that it names"

# ---- texts
cp -R "$ORW_ROOT/tests/texts/fixtures/clip" .
{ small finetune && group texts 'reward = clip' 'clip.model = clip' 'clip.score = cosine, contrast' 'reward.text = a dog, [A dog, sitting!]'; } > texts.conf
run "$orw" run texts.conf --out out
is "$status $(cd out/finetune/runs && echo orw-clip*cosine* | sed 's/_[0-9a-f]\{6\}-/_DIGEST-/')" "0 \
orw-clip-clip.modelclip-clip.scorecosine-reward.texta_dog-alpha0-seed1 orw-clip-clip.modelclip-clip.scorecosine-reward.texta_dog__sitting__DIGEST-alpha0-seed1" \
    "texts are words in a name"
alike finetune orw-clip-clip.modelclip-clip.scorecontrast-reward.texta_dog reward=clip clip.model=clip clip.score=contrast "reward.text=a dog"

# ---- scenes: readers, prompts and adapters
{ small text_image && group judged 'judge.updates = 3' && group bright 'reward = brightness, detection' && group ranks 'adapters = true' 'lora.rank = 2'; } > scenes.conf
run "$orw" run scenes.conf --out out
is "$status $(folders out/text_image)" "0 base detector dual_encoder judge judge-judge.updates3 others preference prompts prompts-brightness prompts-judge.updates3 \
prompts-lora.rank2 runs" "other models are shared, and a reader's reward needs nothing of its own"
alike text_image orw-judge.updates3 judge.updates=3
like "$(told out/text_image/runs/orw-brightness-alpha0-seed1 run.from)" "reward = brightness" "a reward that is no reader's is taken too"
like "$("$orw" info out/text_image/runs/orw-lora-lora.rank2-alpha0-seed1/policy.h5)" "rank  *2$" "adapters have their group's rank"
done_testing
