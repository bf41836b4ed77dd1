#!/usr/bin/env bash
# verify-published.sh [DIR] - computes every published verdict again from the published tables (default results/published). A table that
# was edited, a file that is missing or more than there should be, a verdict that its tables do not give: one line, status 2.
set -euo pipefail
export LC_ALL=C
unset CDPATH ORW_RULES
called_from=$PWD
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
. scripts/published.sh
published=$PWD/results/published
[ $# -eq 0 ] || case $1 in /*) published=$1 ;; *) published=$called_from/$1 ;; esac
name=${published#"$PWD/"}
die() {
    printf 'verify-published.sh: %s\n' "$*" >&2
    exit 2
}
[ -f "$published/SHA256SUMS" ] || die "$name: nothing published there, expected SHA256SUMS and a folder per profile"

found=$(cd "$published" && find . ! -type d ! -name SHA256SUMS | sed 's,^\./,,' | sort)
listed=$(sed 's/^[0-9a-f]*  //' "$published/SHA256SUMS" | sort)
more=$(comm -23 <(printf '%s\n' "$found") <(printf '%s\n' "$listed") | head -n 1)
[ -z "$more" ] || die "$name/$more: not in SHA256SUMS, expected nothing beside what was published"
bad=$(cd "$published" && sha256sum --check --quiet SHA256SUMS 2> /dev/null | head -n 1) || true
[ -z "$bad" ] || die "$name/${bad%%:*}: not as it was published (${bad#*: }), expected the sum in SHA256SUMS"

page='' reworded=''
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
for folder in "$published"/*/; do
    profile=$(basename "$folder")
    again=$scratch/$profile
    unpack_tables "$folder" "$again/figures/data"
    # Checks whose runs are not published are "not run" in claims.tsv, and need no warning.
    { analysis/report.pl --out "$again" --profile "$profile" --published none 2>&1 >&3 | sed '/^warning: .*not judged: no complete run/d' >&2; } 3>&1
    # The first release published fewer columns, and no lines of a second loss.
    columns=$(head -n 1 "$folder/claims.tsv" | awk -F '\t' '{ print NF }')
    if [ "$columns" = 15 ]; then
        grep -Ev $'\t'"(the paper's loss|with the control variate): " "$again/claims.tsv" | cut -f 1-15
    else
        page=yes
        cat "$again/claims.tsv"
    fi > "$again/expected"
    if ! cmp -s "$again/expected" "$folder/claims.tsv"; then
        line=$( (diff "$folder/claims.tsv" "$again/expected" || true) | sed -n 's/^[<>] //p' | sed -n 1p | cut -f 1-3,5,9 | tr '\t' ' ')
        die "$name/$profile/claims.tsv: '$line' is not what its tables give, expected what analysis/report.pl computes from them"
    fi
    # 0.3.0 published eleven columns, and had other words for the numbers that claims.tsv has just confirmed.
    compared=1-
    [ ! -f "$folder/verdicts.tsv" ] || [ "$(awk -F '\t' '{ print NF; exit }' "$folder/verdicts.tsv")" != 11 ] || compared=1,5,6,8,10,11 reworded=yes
    [ ! -f "$again/verdicts.tsv" ] || cmp -s <(cut -f "$compared" "$again/verdicts.tsv") <(cut -f "$compared" "$folder/verdicts.tsv" 2> /dev/null) ||
        die "$name/$profile/verdicts.tsv: not what its tables give, expected what analysis/report.pl computes from them"
    [ ! -f "$folder/findings.tsv" ] || cmp -s "$again/figures/findings.tsv" "$folder/findings.tsv" ||
        die "$name/$profile/findings.tsv: not what its tables give, expected what analysis/report.pl computes from them"
    for table in "$folder"*-methods.tsv; do
        [ -f "$table" ] || continue
        data=$again/figures/data/$(basename "$table" -methods.tsv)
        analysis/legacy/methods/compare.pl "$data" > /dev/null || true
        cmp -s "$data/methods.tsv" "$table" || die "${table#"$PWD/"}: not what its runs' tables give, expected what analysis/legacy/methods/compare.pl computes from them"
    done
    awk -F '\t' -v p="$profile" '$2 == "the whole claim" && $9 !~ /^not (tested|run)$/ { printf "%s\t%s\t%s\t%s: as published\trules %s\n", p, $1, $10, $9, $17 }' "$again/claims.tsv"
done
[[ -n $page && -z $reworded ]] || exit 0 # the pages of 0.1.0 and 0.3.0 have other forms
write_pages "$published" "$scratch"
for page in "$scratch"/*.md; do
    cmp -s "$page" "$published/${page##*/}" || die "$name/${page##*/}: not what the tables of claims give, expected what analysis/published.pl writes"
done
