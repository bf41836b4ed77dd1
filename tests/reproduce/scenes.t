# scenes.t - the figures hold a text-image run against real scenes, and take enough of them.
. "$ORW_ROOT/tests/tap.sh"

needed() { # needed DATA PROMPTS
    bash -c 'run_provenance() { if [ "$1" = data.train ]; then echo "$train"; else echo "$prompts"; fi; }
        train=$2 prompts=$3; . "$1/analysis/legacy/afterwards.sh"; scenes_needed' - "$ORW_ROOT" "$@"
}
is "$(needed 'scenes of 60 nouns, sprites 00' 16)" 88500 "200 scenes of 16 prompts among 7,080 arrangements"
is "$(needed 'scenes of 8 nouns, sprites 00' 6) $(needed 'scenes of coloured cubes' 6)" "8000 8000" "never fewer than 8,000"

command -v gnuplot > /dev/null || { done_testing; exit; }
svg_only
printf 'a cat on the left of a dog\na dog on top of a cat\na cat on top of a banana\n' > prompts.txt
# A rate this large ruins the model in one update.
run "$BUILD/bin/text_image" "$ORW_ROOT/experiments/text_image/plain.conf" --out out --run orw/alpha0-seed1 --set run.seeds=1 --set prompts.file=prompts.txt \
    --set prompts.others=0 --set solver.steps=3 --set evaluate.count=108 --set finetune.rounds=1 --set finetune.updates_per_round=1 \
    --set finetune.warmup=0 --set finetune.rate=1e-3 --set behaviour.ema=0 --set finetune.batch=12 --set parallel.shards=1
is "$status" 0 "a run of one update"
run env ORW="$BUILD/bin/orw" "$ORW_ROOT/analysis/figures.sh" out plain text_image/prompts
awk '!/^#/ { alike[++n] = $2; images[n] = $3 } END { exit !(n == 2 && images[1] > 200 && alike[2] > 3 * alike[1]) }' \
    out/figures/data/text_image/runs/orw-alpha0-seed1/alike.tsv
report $? "ends far beyond the base model's distance from real scenes" || cat tap.out tap.err out/figures/data/text_image/runs/*/alike.tsv

# A large enough bound leaves every distance open, and the figures say so.
cp -r "$ORW_ROOT/analysis" analysis
ln -s "$ORW_ROOT/scripts" scripts
sed -i 's/^least_images=100 /least_images=5000 /; s/.(scenes_needed)/300/' analysis/legacy/afterwards.sh
run env ORW="$BUILD/bin/orw" analysis/figures.sh out plain text_image/prompts
like "$out" "skipped alike of some runs: fewer than 5000 real images" "too few real scenes are told"
is "$(tail -n 1 out/figures/data/text_image/runs/orw-alpha0-seed1/alike.tsv | cut -f 2)" nan "and give no distance"
done_testing
