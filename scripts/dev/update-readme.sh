#!/bin/sh
# update-readme.sh [--check] - writes docs/keys.md from the programs' own declarations, and into other pages what stands between
# <!-- NAME --> and <!-- /NAME -->; or says whether all that is up to date.
# BUILD names the folder of the build (default build).
set -eu
export LC_ALL=C
unset CDPATH
cd "$(dirname "$(readlink -f "$0")")/../.."
build=${BUILD:-build}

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
page() {
    for driver in finetune sd3; do
        program=$build/bin/$driver
        [ -x "$program" ] || fail "$program: missing, expected it built (make build)"
        "$program" --markdown > "$scratch/$driver" || fail "$program --markdown failed"
    done
    awk -f scripts/dev/keys.awk "$scratch/finetune" "$scratch/sd3"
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
    fill docs/findings.md verdicts analysis/published.pl --table results/published
fi
