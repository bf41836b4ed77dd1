# beside.t - published runs join one's own results as tables, and are judged as they were.
. "$ORW_ROOT/tests/tap.sh"
beside=$ORW_ROOT/scripts/beside-published.sh
published=$ORW_ROOT/results/published/standard

mkdir -p mine/target_image/runs/orw-alpha0-seed1
: > mine/target_image/runs/orw-alpha0-seed1/own
run "$beside" standard/target_image mine
is "$status" 0 "published runs are put beside"
is "$(ls mine/target_image/runs/orw-alpha0-seed1)" own "one's own of the same name stays"
rm -r mine/target_image/runs/orw-alpha0-seed1
"$beside" standard/target_image mine > /dev/null

ORW=$BUILD/bin/orw "$ORW_ROOT/analysis/steps.pl" export --out mine
is "$(sort mine/figures/data/target_image/runs.tsv)" "$(tar -xzOf "$published/target_image.tar.gz" target_image/runs.tsv | sort)" "they are listed as they were"

if command -v gnuplot > /dev/null; then
    svg_only
    run "$ORW_ROOT/reproduce.sh" figures --published --profile evidence --only text_image-cubes --out "$PWD/evidence"
    like "$out" "^C13 .* not run  *yes$" "the claim has its line"
    verdicts() { grep text_image-cubes "$1/claims.tsv"; }
    is "$(verdicts evidence)" "$(verdicts "$published/../evidence")" "published runs are judged as they were"
    cmp evidence/figures/text_image-cubes/grid-base.png "$published/../evidence/samples/text_image-cubes/base.png"
    report $? "and have the sheets of their samples"
    like "$(cat evidence/figures/text_image-cubes/figure-cubes.about)" "columns: a green cube on the right of a blue cube; a red cube on top" \
        "and a figure the prompts of its samples, in their order"
    run "$ORW_ROOT/reproduce.sh" figures --published --profile evidence --only finetune-prompts --out "$PWD/ten"
    like "$(cat ten/figures/finetune-prompts/figure-ten-prompts.about)" "columns: a red car; a blue car; .*; a bird on grass\." "those of base.prompts too"
else
    skip "gnuplot is not installed"
fi

fails "alpha0.*: published, but of another profile than methods" "two profiles' runs of one name" "$beside" methods/target_image mine
run "$beside" standard/target_image mine
is "$status" 0 "the same profile again"
fails "expected one of .*methods/target_image methods/text_image" "an experiment that was not published" "$beside" standard/sd3 mine
fails "nowhere: no such folder" "results that are not there" "$beside" standard/target_image nowhere
fails "found 1 arguments" "one word" "$beside" standard/target_image
done_testing
