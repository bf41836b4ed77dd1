# stage-figures.sh - the stage that draws what is not up to date and writes the report. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with reproduce.sh

# Everything that the figures depend on; those that are still as drawn from it are kept.
figures_inputs() (
    cd "$root" || exit
    {
        find -L "$out" \( -path "$out/figures" -o -path "$out/report.rules-*" \) -prune -o \( -name run.h5 -o -name final.h5 -o -name evaluation.h5 -o -name provenance.tsv \
            -o -name 'experiment*.tsv' -o -name page.md -o -name summary.txt \) -print
        find analysis -type f
    } | sort | xargs -d '\n' sha256sum | { cat; sha256sum < "$bin/orw"; printf '%s\n' "$profile"; has_gnuplot || echo 'no curves'; } | sha256sum | cut -d ' ' -f 1
)

has_gnuplot() { command -v gnuplot > /dev/null; }

need_drawing_tools() {
    command -v perl > /dev/null || die "perl: not found, expected it for the report: install or load it ($again run works without)"
}

drawn=' ' # the experiments whose figures this process has drawn as they ended
omissions='' # lines of the log about figures that were not drawn and checks that were not judged

# stage_figures [EXPERIMENT]: all that are there, or those of one that has ended, and the report.
stage_figures() {
    [ -x "$bin/orw" ] || die "$bin/orw: missing, $rebuild"
    if [ "$published" = yes ]; then
        need_out
        "$root/scripts/beside-published.sh" "$profile${only:+/$only}" "$out"
    fi
    [ -n "$(find -L "$out" -path "$out/figures" -prune -o \( -name '*.h5' -o -path '*/runs/*/provenance.tsv' -o -path '*/published/provenance.tsv' \) -print -quit 2> /dev/null)" ] ||
        die "$out: no results there, expected those of a run ($again run --profile $profile)"
    need_drawing_tools
    need_out
    local aside=$#
    begin figures 1
    if are_drawn; then
        outcome="up to date"
    elif [ $# -gt 0 ]; then
        drawn="$drawn$1 "
        attend TERM draw "$1"
    elif are_drawn_now; then
        attend TERM stamp # the last of them has written the report
    elif [ -n "$only" ]; then # the other experiments' figures stay as they are
        case $drawn in *" $only "*) ;; *) attend TERM draw "$only" ;; esac
    else
        attend TERM draw
    fi
    [ -z "$log" ] || omissions+=$(since_mark | grep -aE '^(warning: |figures: .*(not drawn: |without cairo))' || true)$'\n'
    finish
    aside=0
    if [ $# -eq 0 ]; then
        say "$(awk 'NF && !seen[$0]++' <<< "$omissions")"
        say_verdicts
        has_gnuplot || say "gnuplot was not found, so the report has no curves; where it is installed, \`orw report $(printf %q "$out")\` adds them"
        say "report: $out/report.html"
    elif [ "$drawn" = " $1 " ]; then
        say "first figures: $out/report.html"
    fi
}

say_verdicts() {
    [ -f "$out/verdicts.tsv" ] || return 0
    say "$(steps summary)"
}

are_drawn() {
    inputs=$(figures_inputs)
    [ -z "$(find "$out/figures/data" -maxdepth 2 -name '*.error' 2> /dev/null)" ] || return 1 # what failed is tried again
    [ "$inputs" = "$(head -n 1 "$out/figures/stamp" 2> /dev/null)" ] && (cd "$out" && tail -n +2 figures/stamp | sha256sum --check --status)
}

# Whether this process has drawn all there is to draw; one that has drawn nothing has the report's folder to make.
are_drawn_now() {
    local name
    [ "$drawn" != ' ' ] || return 1
    for name in "$root"/experiments/*/ "$out"/*/runs; do
        name=$(basename "${name%/runs}")
        case "$drawn" in *" $name "*) ;; *) [ ! -d "$out/$name" ] || return 1 ;; esac
    done
}

steps() { ORW=$bin/orw "$root/analysis/steps.pl" "$@" --out "$out" --profile "$profile"; }

draw() { # draw [EXPERIMENT]
    local given=(${1:+--only "$1"})
    [ "$quiet" = no ] || given+=(--quiet)
    steps export draw report ${given[@]+"${given[@]}"}
    [ $# -gt 0 ] || stamp
}

# If another process draws meanwhile, the sums do not fit, and the next call draws again.
stamp() {
    cd "$out" || exit
    {
        printf '%s\n' "$inputs"
        find figures report.html claims.tsv verdicts.tsv -type f ! -path 'figures/stamp*' | sort | xargs -d '\n' sha256sum || true
    } > "figures/stamp.$$" 2> /dev/null
    mv "figures/stamp.$$" figures/stamp
}
