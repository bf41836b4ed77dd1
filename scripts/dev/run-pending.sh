#!/usr/bin/env bash
# run-pending.sh CONFIG OUT PENDING [OPTION...] - continues an experiment on images that takes days, on any machine. It makes in OUT the runs that the
# folder PENDING lacks, seed by seed, and adds the tables and a grid of samples of each finished run to PENDING, which is small enough to commit.
# PENDING is a folder of results for ./reproduce.sh figures and publish-results.sh. The options go to `orw run`.
# NP: runs at a time (default: all cores). GRID: the grid's rows and columns (default: 6). BUILD: the programs.
set -euo pipefail
export LC_ALL=C
root=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..
# shellcheck source=scripts/published.sh
. "$root/scripts/published.sh"

die() {
    printf 'run-pending.sh: %s\n' "$*" >&2
    exit 2
}
[ $# -ge 3 ] || die "found $# arguments, expected CONFIG OUT PENDING"
config=$1 out=$2 pending=$3 grid=${GRID:-6} orw=${BUILD:-$root/build}/bin/orw
cores=${NP:-$("$orw" info --cores)}
shift 3
[[ $cores =~ ^[1-9][0-9]*$ ]] || die "NP: found '$cores', expected a whole number from 1 up"
[[ $grid =~ ^[1-9][0-9]?$ ]] || die "GRID: found '$grid', expected a whole number from 1 to 99"
[ "$(realpath -m -- "$out")" != "$(realpath -m -- "$pending")" ] || die "found $out as both OUT and PENDING, expected two folders"
[ -x "$orw" ] || die "$orw: missing, expected it built (make build)"
run=("$orw" run "$config" --out "$out" "$@")

# One line per run, in the order of the seeds: seed, job, folder, the base model's folder, experiment, digest of the settings.
plan=$("${run[@]}" --plan | awk -F '\t' '$2 == "finetune" { seed = $3; sub(/.*-seed/, "", seed); print seed, $3, $14, $10, $1, $11 }' | sort -s -n -k 1,1)
[ -n "$plan" ] || die "$config: found no fine-tuning runs, expected at least one"
read -r _ _ _ _ experiment settings <<< "$plan"
from=$out/$experiment to=$pending/$experiment
[ ! -f "$to/settings.txt" ] || [ "$(cat "$to/settings.txt")" = "$settings" ] ||
    die "$to: holds runs of other settings than $config, expected another folder; remove its settings.txt if orw has only gained a key"

# In the form that beside-published.sh gives a published run. Its folder appears whole or not at all.
keep() { # keep FOLDER
    local file=$from/runs/$1/run.h5 aside=$to/$1.partial
    rm -rf "$aside"
    mkdir -p "$aside/samples"
    "$orw" export --provenance "$file" > "$aside/provenance.tsv"
    "$orw" export "$file" evaluation > "$aside/evaluation.tsv"
    [[ $1 != *-seed* ]] || "$orw" export "$file" metrics | tee "$aside/metrics.tsv" | rewards_by_block > "$aside/rewards.tsv"
    [ ! -d "$from/others/$1" ] || "$orw" export "$from/others/$1/run.h5" evaluation > "$aside/others.tsv"
    "$orw" grid "$from/runs/$1/samples/final.h5" "$aside/samples/sheet.png" --count $((grid * grid)) --columns "$grid" --scale 1 > /dev/null
    mv -T "$aside" "$to/runs/$1"
}

# A run writes a checkpoint before it ends.
# shellcheck disable=SC2317 # called by traps
stop() {
    jobs -p | xargs -r kill -TERM 2> /dev/null || true
    wait
}

record_time() { # record_time START OUTCOME
    printf '%s\trun/%s\t%s\t1\t%d\t%s\n' "$(date -u +%FT%TZ)" "$experiment" "$(basename "$config" .conf)" $((SECONDS - $1)) "$2" >> "$pending/times.tsv"
}

run_and_keep() { # run_and_keep JOB FOLDER
    local start=$SECONDS
    "${run[@]}" --run "$1" --shared < /dev/null 9<&- &
    trap 'stop; record_time "$start" stopped; exit 75' TERM
    wait $!
    trap '' TERM
    keep "$2"
    record_time "$start" 'done'
}

mkdir -p "$to/runs"
exec 9< "$to"
flock -n 9 || die "$to: another call is adding runs, expected one at a time"
comm -23 <(ls "$to/runs") <("$orw" run "$config" --out "$out" --plan 9<&- | cut -f 10,14 | tr '\t' '\n' | sort -u) |
    while read -r folder; do echo "warning: $to/runs/$folder is no run of $config, but the report will count it" >&2; done
"${run[@]}" --stage rewards 9<&- # MPI's daemon would hold the lock for a while
echo "$settings" > "$to/settings.txt"
rm -f "$to"/experiment*.tsv
find "$from" -maxdepth 1 -name 'experiment*.tsv' -exec cp -t "$to" {} +
[ -f "$pending/times.tsv" ] || printf '# when\tstage\tprofile\tranks\tseconds\toutcome\n' > "$pending/times.tsv"

# After a run fails or is stopped, no further one starts.
trap 'stop; exit 75' TERM INT
status=0 running=0
wait_for_one() {
    wait -n || status=$?
    running=$((running - 1))
}
while read -r _ job folder base _; do
    [ -d "$to/runs/$base" ] || keep "$base"
    [ ! -d "$to/runs/$folder" ] || continue
    [ "$running" -lt "$cores" ] || wait_for_one
    [ "$status" -eq 0 ] || break
    run_and_keep "$job" "$folder" &
    running=$((running + 1))
done <<< "$plan"
while [ "$running" -gt 0 ]; do wait_for_one; done
exit "$status"
