#!/usr/bin/env bash
# cost.sh PROFILE - holds --cost against a real run on one core: the first of each experiment of the profile. Prints seconds and MiB, as
# estimated and as measured by GNU time.
set -euo pipefail
cd "$(dirname "$0")/../.."
[ $# -eq 1 ] || { echo "usage: cost.sh PROFILE" >&2; exit 2; }
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
printf '# experiment\trun\testimated_s\tmeasured_s\testimated_MiB\tmeasured_MiB\n'
for config in experiments/*/"$1".conf; do
    experiment=$(basename "${config%/*}")
    if [ "$experiment" = theory ] || head -n 1 "$config" | grep -q '^# By request'; then continue; fi
    call=("${BUILD:-build}/bin/${experiment%%-*}" "$config" --out "$out" --quiet)
    read -r run divided repeated _ _ memory _ node _ < <("${call[@]}" --cost | sed -n 2p)
    "${call[@]}" --run "$run" --stage rewards
    /usr/bin/time -o "$out/time" -f '%U %S %M' "${call[@]}" --run "$run" 2> /dev/null
    awk -v OFS='\t' -v job="$experiment\t$run" -v a="$divided" -v b="$repeated" -v memory=$((memory + node)) \
        '{ print job, sprintf("%.0f", a + b), sprintf("%.0f", $1 + $2), memory, int($3 / 1024) }' "$out/time"
done
