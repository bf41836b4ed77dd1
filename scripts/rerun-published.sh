#!/usr/bin/env bash
# rerun-published.sh [DIR] - computes one published number of each experiment again: the first run of α = 0 (its models, its first rounds, by
# the published configuration), stopped after its second evaluation, whose mean reward has to lie inside of what single published runs are
# off by there: t s (1 + 1/n)^½ around their mean; of the theorems the learnt minimiser at α = 1, over two seeds. DIR: results/published.
# Experiments on downloaded models take an hour to get that far; they are left out, as are those without such runs. Prints a line per experiment; status 1 where one lies outside.
# BUILD: the programs. NP: ranks (default 2), never more than a run can use. KEEP=DIR keeps the runs there, and goes on with them when it is called again.
set -euo pipefail
export LC_ALL=C
unset CDPATH
called_from=$PWD
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
tree='' own='' bin=${BUILD:-build}/bin
. scripts/plan.sh
. scripts/published.sh
published=$PWD/results/published
[ $# -eq 0 ] || case $1 in /*) published=$1 ;; *) published=$called_from/$1 ;; esac
build=${BUILD:-build}
die() {
    printf 'rerun-published.sh: %s\n' "$*" >&2
    exit 2
}
for profile in evidence paper standard quick smoke none; do [ ! -f "$published/$profile/claims.tsv" ] || break; done
[ "$profile" != none ] || die "$published: nothing published there, expected a folder per profile"
case ${KEEP-} in '' | /*) ;; *) KEEP=$called_from/$KEEP ;; esac
scratch=${KEEP:-$(mktemp -d)}
mkdir -p "$scratch"
job=''
finish() {
    [ -z "$job" ] || kill -TERM "$job" 2> /dev/null || true
    [ -n "${KEEP-}" ] || rm -rf "$scratch"
}
trap finish EXIT
rm -rf "$scratch/published-tables"
unpack_tables "$published/$profile" "$scratch/published-tables"

# value_at FILE COLUMN ROW: of a table with names.
value_at() {
    awk -F '\t' -v name="$2" -v row="$3" '/^#/ { sub(/^# */, ""); for (i = 1; i <= NF; i++) if ($i == name) c = i; next }
        NF && c && ++n == row { print $c }' "$1"
}
# judge EXPERIMENT WHAT VALUE RUNS: the mean of so many runs, against MEAN SD N of the published ones on standard input.
judge() {
    local mean deviation n
    read -r mean deviation n
    awk -v e="$1" -v what="$2" -v v="$3" -v runs="$4" -v m="$mean" -v s="$deviation" -v n="$n" \
        -v t="$(perl -Ianalysis/lib -MRepro::Statistics -e 'print Repro::Statistics::t_value($ARGV[0] - 1)' "$n")" '
        BEGIN { h = t * s * sqrt(1 / runs + 1 / n) + 1e-4 * (m < 0 ? -m : m)
            in_it = v >= m - h && v <= m + h
            printf "%s\t%s\t%.4g\tpublished %.4g, %s %.4g to %.4g\t%s\n", e, what, v, m, runs == 1 ? "single runs" : runs " seeds", m - h, m + h, in_it ? "inside" : "outside"
            exit !in_it }'
}
leave_out() { printf '%s\tnot run again: ./reproduce.sh --profile %s --only %s\n' "$experiment" "$profile" "$experiment"; }
outside=0
for list in "$scratch"/published-tables/*/runs.tsv; do
    tables=$(dirname "$list")
    experiment=$(basename "$tables")
    conf=experiments/$experiment/$profile.conf
    program=$build/bin/${experiment%%-*}
    [ -f "$conf" ] && [ -x "$program" ] || die "$conf, $program: missing, expected the experiment and its program"
    seed=$(awk -F '\t' '!/^#/ && $2 == "orw" && $3 == 0 && $5 == "yes" { print $4 }' "$list" | sort -n | head -n 1)
    [ -n "$seed" ] || { leave_out; continue; }
    name=$(awk -F '\t' -v seed="$seed" '$2 == "orw" && $3 == 0 && $4 == seed && $5 == "yes" { print $1; exit }' "$list")
    round=$(value_at "$tables/runs/$name/evaluation.tsv" round 2)
    awk -F '\t' '!/^#/ && $2 == "orw" && $3 == 0 && $5 == "yes" { print $1 }' "$list" | while IFS= read -r run; do
        value_at "$tables/runs/$run/evaluation.tsv" reward_mean 2
    done > "$scratch/$experiment.published"
    [ -n "$round" ] && [ "$(grep -c . "$scratch/$experiment.published")" -ge 2 ] || { leave_out; continue; }

    read_plan "$experiment" --run "$name" || die "$experiment: ${plan[message]}"
    [ -z "${plan[downloads]}" ] || { leave_out; continue; }
    ranks=$((plan[ranks] < ${NP:-2} ? plan[ranks] : ${NP:-2}))

    # As long as it was published with: a shorter run could have another rate. A signal ends it at a round's end, with a checkpoint.
    "$program" "$conf" --jobs "$ranks" --out "$scratch" --run "$name" > "$scratch/$experiment.log" 2>&1 &
    job=$!
    file=$(printf '%s' "$scratch/$experiment/runs/$name/run.h5") value=''
    while [ -z "$value" ]; do
        [ ! -f "$file" ] || "$build/bin/orw" export "$file" evaluation > "$scratch/$experiment.evaluation" 2> /dev/null || true
        value=$(value_at "$scratch/$experiment.evaluation" reward_mean 2 2> /dev/null || true)
        kill -0 $job 2> /dev/null || break
        sleep 1
    done
    kill -USR1 $job 2> /dev/null || true
    wait $job || true
    job=''
    [ -n "$value" ] || die "$experiment: no second evaluation: $(tail -n 1 "$scratch/$experiment.log")"
    awk '{ s += $1; of[NR] = $1 } END { m = s / NR; for (i = 1; i <= NR; i++) q += (of[i] - m) ^ 2; print m, sqrt(q / (NR - 1)), NR }' \
        "$scratch/$experiment.published" | judge "$experiment" "mean reward after $round rounds, alpha=0" "$value" 1 || outside=1
done

# The theorems have tables in place of runs: measured and standard_error over the published seeds.
list=$scratch/published-tables/theory/minimiser.tsv
if [ -f "$list" ]; then
    conf=experiments/theory/$profile.conf
    [ -f "$conf" ] && [ -x "$build/bin/theory" ] || die "$conf, $build/bin/theory: missing, expected the experiment and its program"
    seeds=$(value_at "${list%/*}/verdicts.tsv" seeds 1)
    "$build/bin/theory" "$conf" --out "$scratch" --set theory.tests=T3 --set theory.seeds=1,2 > "$scratch/theory.log" 2>&1 &
    job=$!
    wait $job || [ $? -eq 1 ] || die "theory: $(tail -n 1 "$scratch/theory.log")"
    job=''
    "$build/bin/orw" export "$scratch/theory/results/run.h5" minimiser > "$scratch/theory.tsv"
    printf '%s %s %s\n' "$(value_at "$list" measured 2)" "$(value_at "$list" standard_error 2)" "$seeds" | awk '{ print $1, $2 * sqrt($3), $3 }' |
        judge theory "minimiser at alpha=1, along v* - v_ref" "$(value_at "$scratch/theory.tsv" measured 2)" 2 || outside=1
fi
exit $outside
