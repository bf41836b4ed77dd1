#!/usr/bin/env bash
# publish-results.sh RESULTS_DIR [--profile NAME] [--samples N] [--figure EXPERIMENT/NAME]... [--to DIR] - puts the evidence of
# a folder of results (as ./reproduce.sh fills it) into results/published/PROFILE: the table of claims, times, and per experiment an archive with the
# tables, rewards and provenance of every run, the final samples of one seed per setting, and the figures that a page links to.
# results/published stays within 300 files and 16 MB and changes by at most 3 MB (another DIR: 25 MB), or nothing is changed. An experiment that was
# published before and is not among these results stays as it is; to withdraw it, remove its files first. One that is among them is replaced;
# to add runs to the published ones, put those into RESULTS_DIR with scripts/beside-published.sh and draw the figures.
#
#   --profile NAME   whose results these are (default: the one that times.tsv names)
#   --samples N      final samples of each setting (default 32)
#   --figure E/NAME  this figure as well
#   --to DIR         in place of results/published
#
# Verdicts are computed from the tables as they are published, so that ./reproduce.sh verify can compute them again. BUILD: the programs.
# Install optipng and pngquant, without which the figures are up to three times as large.
set -euo pipefail
export LC_ALL=C
unset CDPATH
called_from=$PWD
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."

. scripts/published.sh
results='' profile='' samples=32 shown=() to=$PWD/results/published
die() {
    printf 'publish-results.sh: %s\n' "$*" >&2
    exit 2
}
say() { printf 'publish: %s\n' "$*"; }
number() { case $2 in '' | *[!0-9]* | 0* | ???????*) die "$1: found '$2', expected a whole number from 1 up" ;; esac; }
while [ $# -gt 0 ]; do
    case $1 in
        --profile | --samples | --figure | --to)
            [ $# -gt 1 ] || die "$1: found no value, expected one"
            case $1 in --profile) profile=$2 ;; --samples) samples=$2 ;; --figure) shown+=("$2.png") ;; --to) to=$2 ;; esac
            shift 2 ;;
        -*) die "unknown option $1: expected --profile, --samples, --figure or --to" ;;
        *) [ -z "$results" ] || die "found '$1' as well, expected one RESULTS_DIR"; results=$1; shift ;;
    esac
done
number --samples "$samples"
case $to in /*) ;; *) to=$called_from/$to ;; esac
[ -n "$results" ] || die "found no RESULTS_DIR, expected the folder of a run (results/evidence)"
results=$(cd "$called_from" && cd "$results" 2> /dev/null && pwd -P) || die "$results: no such folder, expected the results of a run"
[ -f "$results/times.tsv" ] || die "$results: no times.tsv in it, expected the results of ./reproduce.sh"
[ -n "$profile" ] || profile=$(awk -F '\t' 'NF > 2 && $2 != "stage" { print $3 }' "$results/times.tsv" | sort -u)
[[ $profile =~ ^[a-z]+$ ]] && scripts/profiles.sh | grep -qxF "$profile" \
    || die "$results/times.tsv: found profiles '$(printf '%s' "$profile" | tr '\n' ' ')', expected one of $(scripts/profiles.sh or); or --profile"
orw=${BUILD:-build}/bin/orw
case $orw in /*) ;; *) orw=$PWD/$orw ;; esac
[ -x "$orw" ] || die "$orw: missing, expected it built (make build)"
[ -d "$results/figures/data" ] && [ -f "$results/claims.tsv" ] || die "$results: no figures in it, expected them drawn (./reproduce.sh figures --profile $profile --out $(printf %q "$results"))"

for figure in ${shown[@]+"${shown[@]}"}; do
    [ -f "$results/figures/$figure" ] || die "--figure: found '${figure%.png}', expected EXPERIMENT/NAME of a figure in $results/figures"
done

work=$to/.$profile.partial
stage=$work/$profile tables=$work/figures/data
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
mkdir -p "$stage"
[ ! -d "$to/$profile" ] || cp -R "$to/$profile/." "$stage"
unpack_tables "$stage" "$tables"

take_tables() { # take_tables EXPERIMENT
    local from=$results/figures/data/$1 at=$tables/$1 file gone=0
    for file in "$at"/runs/*-seed*; do [ ! -d "$file" ] || [ -d "$from/${file#"$at/"}" ] || gone=$((gone + 1)); done
    [ $gone -eq 0 ] || say "$1: published runs that these results lack are withdrawn: $gone (scripts/beside-published.sh keeps them)"
    rm -rf "$at"
    mkdir "$at"
    # beside-published.sh brings back runs, but not the base model's tables.
    if [ -d "$results/$1/published" ] && [ -f "$to/$profile/$1.tar.gz" ]; then
        tar -tzf "$to/$profile/$1.tar.gz" | { grep -E "^$1/(runs/)?base(-[^/]*)?/.*\.tsv$" || true; } | xargs -r tar -C "$tables" -xzf "$to/$profile/$1.tar.gz"
    fi
    measured_tables "$from" | (cd "$from" && xargs -r cp --parents -t "$at")
    [ ! -f "$at/runs.tsv" ] || awk -F '\t' -v e="$1" '!/^#/ && $5 != "yes" { print "publish: " e "/" $1 " is not complete: it does not count" }' "$at/runs.tsv"
    [ ! -s "$at/skipped.txt" ] || sed "s,^,publish: $1: ," "$at/skipped.txt"
}

# The mean reward of the samples that each run was trained on.
take_rewards() { # take_rewards EXPERIMENT
    local at run
    for at in "$tables/$1"/runs/*-seed*; do
        run=$results/$1/runs/${at##*/}
        if [ -f "$run/run.h5" ] && [ -f "$at/evaluation.tsv" ]; then
            "$orw" export "$run/run.h5" metrics | rewards_by_block > "$at/rewards.tsv"
        elif [ -f "$run/rewards.tsv" ]; then
            cp "$run/rewards.tsv" "$at"
        fi
    done
}

# Of each setting whose samples there are, the run of the median reward.
shown_runs() { # shown_runs EXPERIMENT
    perl -Ianalysis/lib -MRepro::Runs=read_experiment -MRepro::Measure=shown_run -le 'my ($work, $name, $runs) = @ARGV;
        print shown_run($_, $runs)->{name} for @{ read_experiment($work, $name)->{settings} }' "$work" "$1" "$results/$1/runs"
}

# The same pixels in a fifth less, where there is a program for that.
squeeze() { ! command -v optipng > /dev/null || optipng -quiet -o2 "$1" 2> /dev/null || true; }

# The final samples of the base model and of one seed of each setting, a column per prompt where there are prompts.
take_samples() { # take_samples EXPERIMENT
    local list=$tables/$1/runs.tsv at=$stage/samples/$1 columns run final sheet reason
    rm -rf "$at"
    [ -f "$list" ] || return 0
    mkdir -p "$at"
    columns=$( (cat "$tables/$1"/runs/*/provenance.tsv 2> /dev/null || true) | awk -F '\t' '$1 == "prompts.count" && $2 > 1 { print $2; exit }')
    for run in base $(cd "$tables/$1/runs" && compgen -G 'base-*' || true) $(shown_runs "$1"); do
        final=$results/$1/runs/$run/samples/final.h5
        reason=''
        for sheet in "${final%/*}/sheet.png" "$to/$profile/samples/$1/$run.png"; do # published before
            [ -f "$final" ] || [ ! -f "$sheet" ] || { cp "$sheet" "$at/$run.png"; continue 2; }
        done
        if [ -f "$final" ] && reason=$("$orw" grid "$final" "$at/$run.png" --count "$samples" --columns "${columns:-8}" --scale 1 2>&1 > /dev/null); then
            squeeze "$at/$run.png"
        else
            say "no samples of $1/$run: ${reason:-no $final}"
        fi
    done
}

# Does a figure show samples in colour, which a palette would band? The 26th byte of a PNG file is 2 or 6 for RGB.
has_colour_samples() { # has_colour_samples EXPERIMENT/NAME
    local sheet
    while read -r sheet; do
        [[ $(od -A n -t u1 -j 25 -N 1 "$results/figures/${1%/*}/$(basename "$sheet" .png).png" 2> /dev/null) != *[26] ]] || return 0
    done < <([[ $1 != */grid-* ]] || echo "$1"; awk -F '\t' '$1 == "sheet" { print $2 }' "$results/figures/$1.about" 2> /dev/null)
    return 1
}

# Those that pages link to.
take_figures() { # take_figures EXPERIMENT
    local figure
    rm -rf "${stage:?}/figures/$1"
    for figure in $({ grep -rhoE --include='*.md' "published/$profile/figures/$1/[A-Za-z0-9_.+-]+\.png" ./*.md docs experiments | cut -d / -f 4- || true
        printf '%s\n' ${shown[@]+"${shown[@]}"}; } | grep "^$1/" | sort -u); do
        [ -f "$results/figures/$figure" ] || { say "$figure: a page shows it, but these results have no such figure"; continue; }
        mkdir -p "$stage/figures/$1"
        if has_colour_samples "${figure%.png}" || ! pngquant --nofs --output "$stage/figures/$figure" 256 "$results/figures/$figure" 2> /dev/null; then
            cp "$results/figures/$figure" "$stage/figures/$1"
        fi
        squeeze "$stage/figures/$figure"
    done
}

# Calls that computed something. Other stages, whose times change with every call, are left out.
times_of() { [ ! -f "$2" ] || tr -d '\r' < "$2" | awk -F '\t' -v stage="run/$1" '$2 == stage && $6 != "up to date"'; } # times_of EXPERIMENT FILE

for folder in "$results"/figures/data/*/; do
    experiment=$(basename "$folder")
    [[ $experiment =~ ^[a-z][a-z0-9_-]*$ ]] || { say "left out: a folder with a strange name, $(printf '%q' "$experiment")"; continue; }
    take_tables "$experiment"
    take_rewards "$experiment"
    take_samples "$experiment"
    take_figures "$experiment"
done

printf '# when\tstage\tprofile\tranks\tseconds\toutcome\n' > "$stage/times.tsv"
for folder in "$tables"/*/; do
    [ -d "$folder" ] || die "$results/figures/data: no tables in it, expected those of an experiment"
    experiment=$(basename "$folder")
    took=''
    if [ -d "$results/figures/data/$experiment" ]; then took=$(times_of "$experiment" "$results/times.tsv"); else say "$experiment stays as it was published"; fi
    {
        # Published runs beside the new ones keep their times.
        if [ -z "$took" ] || [ -d "$results/$experiment/published" ]; then times_of "$experiment" "$to/$profile/times.tsv"; fi > "$work/times"
        cat "$work/times"
        [ -z "$took" ] || grep -vxFf "$work/times" <<< "$took" || true
    } >> "$stage/times.tsv"
    pack_tables "${folder%/}" "$stage/$experiment.tar.gz"
done

analysis/steps.pl judge --out "$work" --profile "$profile"
cp "$work/claims.tsv" "$work/verdicts.tsv" "$work/figures/findings.tsv" "$stage"
[ "$(cut -f 1-11 "$results/claims.tsv")" = "$(cut -f 1-11 "$stage/claims.tsv")" ] \
    || say "verdicts differ from $results/claims.tsv: the published ones are those of all tables that are published"
find "$stage" -type d -empty -delete

# Within the limits, before anything is put in its place.
read -r files size < <( (find "$stage" -type f -printf '%s\n'; find "$to" -type f ! -path "$work/*" ! -path "$to/$profile/*" -printf '%s\n') | awk '{ s += $1 } END { print NR, s + 0 }')
changed=$(find "$stage" -type f -printf '%s %P\n' | while read -r bytes file; do cmp -s "$stage/$file" "$to/$profile/$file" || echo "$bytes"; done | awk '{ s += $1 } END { print s + 0 }')
at_most() { # at_most FOUND LIMIT WHAT
    [ "$1" -le "$2" ] || die "$to: $1 $3, expected at most $2; largest: $(cd "$stage" && find . -type f -printf '%s %h\n' |
        awk '{ s[$2] += $1 } END { for (d in s) printf "%d %s\n", s[d], d }' | sort -rn |
        awk 'NR <= 3 { printf "%s%s %.1f MB", (NR > 1 ? ", " : ""), $2, $1 / 1e6 }') (--samples)"
}
if [[ ${to%/} = */results/published ]]; then # every clone carries it, and its history
    at_most "$size" 16000000 bytes
    at_most "$files" 300 files
    at_most "$changed" 3000000 "bytes would change"
fi
at_most "$size" 25000000 bytes
rm -rf "${to:?}/$profile"
mv "$stage" "$to/$profile"
rm -rf "$work"
analysis/published.pl "$to" > "$to/README.md"
(cd "$to" && find . -type f ! -name SHA256SUMS ! -name .SHA256SUMS.partial | sort | sed 's,^\./,,' | xargs -d '\n' sha256sum > .SHA256SUMS.partial && mv .SHA256SUMS.partial SHA256SUMS)
say "$to/$profile: $(awk -F '\t' '$2 == "the whole claim" && $9 != "not run"' "$to/$profile/claims.tsv" | grep -c .) claims judged, $changed bytes changed, $size in all"
