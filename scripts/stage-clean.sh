# stage-clean.sh - the stage that removes what was built, drawn or replaced. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154 # shares its variables with reproduce.sh

# What runs of other settings were moved to; none of them while a program is at work there.
clean_replaced() {
    local folder lock name count=0
    [ -z "$own" ] || read_plan "$profile" || true
    for folder in "$out"/*/; do
        name=$(basename "$folder")
        [ -d "$folder" ] || continue
        [ -d "${tree}experiments/$name" ] || [ "$name" = "${own:+${plan[name]-$profile}}" ] || continue # what others keep there is theirs
        [ -z "$only" ] || [ "$only" = "$name" ] || continue
        exec {lock}<> "$folder/.lock" || die "$folder: cannot be written"
        flock -n "$lock" || [ $? -ne 1 ] || die "$folder: a program is at work there; expected it to have ended"
        while IFS= read -r -d '' found; do
            printf 'removed %s (%s)\n' "$found" "$(du -sh "$found" | cut -f 1)"
            rm -rf "$found"
            count=$((count + 1))
        done < <(find "$folder" -type d -regex '.*\.replaced-[0-9]+' -prune -print0 | sort -z)
        exec {lock}>&-
    done
    printf '%s results of other settings removed from %s\n' "$count" "$out"
}

# What the analysis has made, and nothing that others keep beside it.
clean_figures() {
    local name
    for name in "$root"/experiments/*/. "$out"/*/experiment.tsv; do
        name=$(basename "${name%/*}")
        [[ $name =~ ^[a-z][a-z0-9_-]*$ && $name != data ]] || continue
        rm -rf "$out/figures/$name" "$out/figures/data/$name"
    done
    rm -f "$out/figures/stamp" "$out/figures/findings.tsv" "$out/report.html" "$out/claims.tsv" "$out/verdicts.tsv"
    if [ -d "$out/figures" ]; then find "$out/figures" -maxdepth 1 -type d -empty -delete; fi
}

stage_clean() {
    if [ "$replaced" = yes ]; then
        [ -d "$out" ] || die "$out: missing, expected the results of a run"
        clean_replaced
        return
    fi
    begin clean 1
    through_orw || make --no-print-directory BUILD="$BUILD" clean
    clean_figures
    finish
    if [ -d "$out" ]; then printf 'run files stay in %s; remove that folder yourself to start from nothing\n' "$out"; fi
}
