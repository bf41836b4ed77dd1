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

if command -v gnuplot > /dev/null; then
    svg_only
    ORW=$BUILD/bin/orw "$ORW_ROOT/analysis/figures.sh" mine standard target_image/grid-alpha0 > figures.log 2>&1
    is "$(sort mine/figures/data/target_image/runs.tsv)" "$(tar -xzOf "$published/target_image.tar.gz" target_image/runs.tsv | sort)" "they are listed as they were"
    mkdir sheets && "$beside" plain/text_image sheets > /dev/null
    cmp sheets/text_image/runs/orw-alpha0.2-seed2001/samples/sheet.png "$published/../plain/samples/text_image/orw-alpha0.2-seed2001.png"
    report $? "with the sheets of their samples"
    "$ORW_ROOT/analysis/report.pl" --out mine --profile standard --published none > report.log 2>&1
    verdicts() { awk -F '\t' '$10 ~ /^mnist/' "$1/claims.tsv" | cut -f 1-9 | sort; }
    is "$(verdicts mine)" "$(verdicts "$published")" "and judged as they were"
    run "$ORW_ROOT/reproduce.sh" figures --published --profile evidence --only text_image-cubes --out "$PWD/evidence"
    like "$out" "^C13 .* (text_image-cubes): reproduced with changes" "a verdict names its experiment"
    like "$(cat evidence/figures/text_image-cubes/figure-cubes.about)" "columns: a green cube on the right of a blue cube; a red cube on top" \
        "and a figure the prompts of its samples, in their order"
    run "$ORW_ROOT/reproduce.sh" figures --published --profile evidence --only finetune-prompts --out "$PWD/ten"
    like "$(cat ten/figures/finetune-prompts/figure-ten-prompts.about)" "columns: a red car; a blue car; .*; a bird on grass\." "those of base.prompts too"
else
    for _ in 1 2 3 4 5 6; do skip "gnuplot is not installed"; done
fi

mkdir cubes
"$beside" cubes/text_image cubes > /dev/null
fails "orw-alpha0.*: published, but of another profile than standard" "two profiles' runs of one name" "$beside" standard/text_image cubes
run "$beside" cubes/text_image cubes
is "$status" 0 "the same profile again"
fails "expected one of .*methods/compression methods/target_image" "an experiment that was not published" "$beside" standard/sd3 mine
fails "nowhere: no such folder" "results that are not there" "$beside" standard/target_image nowhere
fails "found 1 arguments" "one word" "$beside" standard/target_image
done_testing
