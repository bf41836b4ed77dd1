#!/usr/bin/env bash
# beside-published.sh PROFILE[/EXPERIMENT] OUT - puts the published runs of an experiment, or of all, into the results in OUT, as tables, so that they are drawn
# and judged beside one's own: a new method beside orw, raft and the others without running those. Runs that OUT has stay as they are; published
# runs of two profiles do not go together where they have one name.
#
#   scripts/beside-published.sh methods/target_image results/mine
#   ./reproduce.sh figures --profile methods --out results/mine
set -euo pipefail
export LC_ALL=C
unset CDPATH
die() {
    printf 'beside-published.sh: %s\n' "$*" >&2
    exit 2
}
[ $# -eq 2 ] || die "found $# arguments, expected PROFILE/EXPERIMENT OUT"
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
# shellcheck source=scripts/published.sh
. "$root/scripts/published.sh"
profile=${1%%/*}
published=$root/results/published/$profile
[[ $1 =~ ^[a-z]+(/[a-z0-9_-]+)?$ && (-f $root/results/published/$1.tar.gz || -f $root/results/published/$1/claims.tsv) ]] \
    || die "found '$1', expected one of $(cd "$root/results/published" && printf '%s\n' */*.tar.gz | sed 's,\.tar\.gz$,,' | paste -sd ' ')"
case $2 in -*) set -- "$1" "./$2" ;; esac
[ -d "$2" ] || die "$2: no such folder, expected the results of a run"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
unpack_tables "$published" "$scratch"

put_runs() { # put_runs TABLES RESULTS
    local aside=$2/published.partial samples=$published/samples/${1##*/} count=0 run runs to # aside: no run, should we be cut off
    runs=$(awk -F '\t' '$5 == "yes" { print $1 }' "$1/runs.tsv")
    mkdir -p "$2/runs"
    for run in $runs; do
        to=$2/runs/$run
        [ ! -f "$to/provenance.tsv" ] || [ -f "$to/run.h5" ] || cmp -s "$to/provenance.tsv" "$1/runs/$run/provenance.tsv" \
            || die "$to: published, but of another profile than $profile, expected another folder"
    done
    for run in $runs; do
        to=$2/runs/$run
        [ ! -f "$to/run.h5" ] || printf '%s: yours stays, the published one is left out\n' "$to" >&2
        [ ! -e "$to" ] || continue
        rm -rf "$aside"
        mkdir -p "$aside/samples"
        cp "$1/runs/$run"/*.tsv "$aside/"
        [ ! -f "$1/others/$run.tsv" ] || cp "$1/others/$run.tsv" "$aside/others.tsv"
        [ ! -f "$samples/$run.png" ] || cp "$samples/$run.png" "$aside/samples/sheet.png"
        mv "$aside" "$to"
        count=$((count + 1))
    done
    # The base model's samples, where there are none of one's own.
    for run in "$samples"/base*.png; do
        to=$2/runs/$(basename "$run" .png)
        if [ -f "$run" ] && [ ! -e "$to" ]; then mkdir -p "$to/samples" && cp "$run" "$to/samples/sheet.png"; fi
    done
    printf '%s: %d published runs beside those that are there\n' "$2" "$count"
}

for tables in "$scratch"/*; do
    experiment=${tables##*/}
    [ "$1" = "$profile" ] || [ "$1" = "$profile/$experiment" ] || continue
    { mkdir -p "$2/$experiment" 2> /dev/null && [ -w "$2/$experiment" ]; } || die "$2: cannot be written to"
    [ ! -f "$tables/runs.tsv" ] || put_runs "$tables" "$2/$experiment"
    # What belongs to no run: tables of the base model and the judges, the theorems' tables.
    rm -rf "$tables"/{runs,runs.tsv,rules.txt,skipped.txt} "$tables"/others/*-seed*.tsv "$2/$experiment/published"
    cp -R "$tables" "$2/$experiment/published"
done
