#!/usr/bin/env bash
# commands.sh COMMAND [ARGUMENT...] - the commands of `orw` that are scripts. src/cli/scripts.c starts it, with ORW_BIN set.
set -euo pipefail
root=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
# shellcheck source=scripts/where.sh
. "$root/scripts/where.sh"
command=$1
shift

die() {
    printf 'orw %s: %s\n' "$command" "$*" >&2
    exit 2
}

asks_for_help() { [[ " $* " == *' --help '* || " $* " == *' -h '* ]]; }

figures_usage() {
    cat << END
usage: orw $command [DIR] [OPTION...]

Brings DIR/figures, DIR/report.html and DIR/claims.tsv up to date with the
results in DIR (default results/PROFILE). The report holds the figures, so
\`orw figures\` and \`orw report\` both make both.

  --profile NAME   default: the one that the results were made with, else quick
  --only NAME      draw the figures of one experiment alone
  --conf FILE      of an experiment of your own: its figures.sh draws, too
  --out DIR        the same as DIR
  --rules N        judge by this version of the rules, 1 to 5
  --published      draw the published runs of the profile
  --quiet          do not list the figures
END
}

figures() {
    local options=() folders=()
    if asks_for_help "$@"; then
        figures_usage || exit 2
        return
    fi
    while [ $# -gt 0 ]; do
        case $1 in
            --profile | --only | --conf | --out | --rules)
                [ $# -gt 1 ] || die "$1: found no value, expected one (see --help)"
                set -- "$1=$2" "${@:3}"
                continue ;;
            --out=*) folders+=("${1#--out=}") ;;
            --profile=* | --only=* | --conf=* | --rules=* | --published | --quiet | -q) options+=("$1") ;;
            -*) die "unknown option $1: expected --profile, --only, --conf, --out, --rules, --published, --quiet or --help" ;;
            *) folders+=("$1") ;;
        esac
        shift
    done
    [ ${#folders[@]} -le 1 ] || die "two folders, ${folders[0]} and ${folders[1]}; expected one"
    [ ${#folders[@]} -eq 0 ] || options+=("--out=${folders[0]}")
    ORW_BIN=$bin ORW_COMMAND=$command exec "$root/reproduce.sh" figures ${options[@]+"${options[@]}"}
}

# An installation's downloads go to the user's own folder, where orw_data_place (src/base/provenance.c) looks for them.
fetch() {
    if asks_for_help "$@"; then
        "$root/data/fetch" --help | sed 's,data/fetch,orw fetch,g' || exit 2
        # shellcheck disable=SC2016 # the variable's name is meant
        printf '\nInstalled, the default of ORW_DATA is $XDG_DATA_HOME/orw, else ~/.local/share/orw.\n'
        return
    fi
    if is_installed && [ -z "${ORW_DATA:-}" ]; then
        [ -n "${XDG_DATA_HOME:-}${HOME:-}" ] || die "HOME is not set; expected ORW_DATA, a folder for downloads"
        export ORW_DATA=${XDG_DATA_HOME:-$HOME/.local/share}/orw
    fi
    exec "$root/data/fetch" "$@"
}

home() {
    if asks_for_help "$@"; then
        printf 'usage: orw home\n\nPrints the folder that holds README.md, docs, examples, the profiles\n(experiments/NAME/PROFILE.conf) and jobs/site.conf.\n'
    elif [ $# -gt 0 ]; then
        die "'$1' is one argument too many; usage: orw home"
    else
        printf '%s\n' "$root"
    fi
}

case $command in
    reproduce) ORW_BIN=$bin exec "$root/reproduce.sh" "$@" ;;
    submit) ORW_BIN=$bin exec "$root/jobs/submit.sh" "$@" ;;
    figures | report) figures "$@" ;;
    fetch) fetch "$@" ;;
    home) home "$@" || exit 2 ;;
    *) die "no such command" ;;
esac
