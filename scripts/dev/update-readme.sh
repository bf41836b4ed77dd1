#!/bin/sh
# update-readme.sh [--check] - writes docs/keys.md from the programs' own declarations, and into other pages what stands between
# <!-- NAME --> and <!-- /NAME -->; or says whether all that is up to date.
# BUILD names the folder of the build (default build).
set -eu
export LC_ALL=C
unset CDPATH
cd "$(dirname "$(readlink -f "$0")")/../.."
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
    grep -v -E "^\| .($helpers|run)\." "$scratch/all" > "$scratch/$1"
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
    printf '<!-- written by scripts/dev/update-readme.sh from what the programs declare: do not edit -->\n\n'
    printf 'INI files (`[section]`, `name = value`), overridden by `--set section.name=value`. Unknown keys are refused. `PROGRAM --help` prints\n'
    printf 'the keys of one program, `PROGRAM CONF --print-config` their values, `--identities` what each of them decides.\n\n'
    printf 'Sections `[run.NAME]` say which runs there are; [start.md](start.md#groups-of-runs) explains them.\n\n'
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
    printf '\n## Reward and evaluation networks\n\n'
    printf 'Small networks that give rewards or judge samples. Each has a section of its name with these keys; a dash marks a key that it lacks.\n\n'
    helpers_table
}
profiles() {
    printf '| profile | core-hours | purpose | downloads |\n|---|---|---|---|\n'
    awk -F '\t' '!/^#/ && ++n <= 4 {
        hours = 0
        for (i = split($2, costs, /[ =]/); i > 0; i -= 2) hours += costs[i] / 3600
        gsub(/[^ ]+/, "`&`", $3)
        printf "| `%s` | " (hours < 10 ? "%.1f" : "%.0f") " | %s | %s |\n", $1, hours < 1000 ? hours : 1000 * int(hours / 1000 + 0.5), $4, $3 }' experiments/profiles.tsv
}
# cost EXPERIMENT: a sentence on its cost in the profile `evidence`, and on that of its variants.
cost() {
    awk -F '\t' -v name="$1" '$1 == "evidence" {
        n = split($2, costs, /[ =]/)
        for (i = 1; i < n; i += 2) {
            if (costs[i] !~ "^" name "(-|$)") continue
            hours = costs[i + 1] / 3600
            said = said (said ? ", " : "") last
            last = sprintf("`%s` takes " (hours < 10 ? "%.1f" : "%.0f") " core-hours", costs[i], hours)
        }
        print "In the [profile](../../docs/running.md#profiles) `evidence`, " said (said ? " and " : "") last "." }' experiments/profiles.tsv
}
# renew PAGE: by standard input.
renew() {
    cat > "$scratch/page"
    cmp -s "$scratch/page" "$1" && return
    [ "$check" = '' ] || { echo "update-readme.sh: $1 is out of date, expected what this script writes without --check" >&2; exit 1; }
    cat "$scratch/page" > "$1"
}
# fill PAGE NAME COMMAND...
fill() {
    file=$1 name=$2
    shift 2
    "$@" > "$scratch/part"
    awk -v name="$name" -v part="$scratch/part" '
        $0 == "<!-- /" name " -->" { inside = 0; print "" }
        !inside
        $0 == "<!-- " name " -->" { inside = 1; print ""; while ((getline line < part) > 0) print line }' "$file" > "$scratch/filled"
    renew "$file" < "$scratch/filled"
}
check=${1:-}
page > "$scratch/keys"
renew docs/keys.md < "$scratch/keys"
fill docs/running.md profiles profiles
for name in rewards texts; do fill docs/tune.md $name awk -v table=$name -f scripts/dev/tuning/ranges.awk scripts/dev/tuning/measured.tsv; done
for file in experiments/*/README.md; do fill "$file" cost cost "$(basename "${file%/*}")"; done
if [ -d results/published/evidence ]; then
    fill README.md findings analysis/published.pl --summary results/published
    fill docs/findings.md verdicts analysis/published.pl --table results/published
fi
