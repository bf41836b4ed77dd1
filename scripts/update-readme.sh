#!/bin/sh
# update-readme.sh [--check] - writes docs/keys.md from the programs' own declarations, or says whether it is up to date.
# BUILD names the folder of the build (default build).
set -eu
export LC_ALL=C
unset CDPATH
cd "$(dirname "$0")/.."
build=${BUILD:-build}
first=finetune # whose keys stand in full; of the others what they have besides, or with another default

fail() {
    echo "update-readme.sh: $1" >&2
    exit 2
}
case ${1:-} in
    '' | --check) ;;
    *) fail "found '$1', expected --check or nothing" ;;
esac

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
table() { # table EXPERIMENT: its rows in a file, with a head of two lines
    program=$build/bin/$1
    [ -x "$program" ] || fail "$program: missing, expected it built (make build)"
    "$program" --markdown > "$scratch/all" || fail "$program --markdown failed"
    grep -E "^\| .($helpers)\." "$scratch/all" >> "$scratch/helpers" || true
    grep -v -E "^\| .($helpers|run|sweep|also|variants)\." "$scratch/all" > "$scratch/$1"
}
# The keys that classifiers and readers share, once, with a column of defaults for each network.
helpers='classifier_a|classifier_b|class_encoder|dual_encoder|detector|preference|judge'
helpers_table() {
    awk -F ' [|] ' -v helpers="$helpers" '
        { gsub(/[|` ]/, "", $1); name = $1; sub(/^[^.]*[.]/, "", name); preset[$1] = $3 }
        !(name in meaning) { names[++count] = name; meaning[name] = $2 ($4 == "" ? "" : ", " $4) " | " $5 }
        END {
            networks = split(helpers, network, "|")
            printf "| key"
            for (i = 1; i <= networks; i++) { printf " | `%s`", network[i]; rule = rule " --- |" }
            print " | type | meaning |\n| --- | --- | --- |" rule
            for (k = 1; k <= count; k++) {
                printf "| `%s`", names[k]
                for (i = 1; i <= networks; i++) printf " | %s", ((network[i] "." names[k]) in preset) ? preset[network[i] "." names[k]] : "-"
                print " | " meaning[names[k]]
            }
        }' "$scratch/helpers"
}
page() {
    table "$first"
    printf '# Configuration keys\n\n'
    printf '<!-- written by scripts/update-readme.sh from what the programs declare: do not edit -->\n\n'
    printf 'INI files (`[section]`, `name = value`), overridden by `--set section.name=value`. Unknown keys are refused. `PROGRAM --help` prints\n'
    printf 'the keys of one program, `PROGRAM CONF --print-config` their values, `--identities` what each of them decides.\n\n'
    printf 'Sections `[run.NAME]` say which runs there are; [start.md](start.md#groups-of-runs) explains them and the older `sweep.*`.\n\n'
    printf '## finetune and your own experiments; the others share most of these\n\n'
    cat "$scratch/$first"
    for main in experiments/*/main.c; do
        experiment=$(basename "$(dirname "$main")")
        [ "$experiment" != "$first" ] || continue
        table "$experiment"
        printf '\n## %s: what it has besides, or differently\n\n' "$experiment"
        sed 2q "$scratch/$experiment"
        sed 1,2d "$scratch/$experiment" | grep -vxFf "$scratch/$first" || true
    done
    printf '\n## Classifiers and readers\n\n'
    printf 'Small networks that give rewards or judge samples. Each has a section of its name with these keys; a dash marks a key that it lacks.\n\n'
    helpers_table
}
page > "$scratch/page"
if cmp -s "$scratch/page" docs/keys.md; then exit 0; fi
if [ "${1:-}" = --check ]; then
    echo "update-readme.sh: docs/keys.md is out of date, expected what the programs print with --markdown" >&2
    exit 1
fi
cat "$scratch/page" > docs/keys.md
