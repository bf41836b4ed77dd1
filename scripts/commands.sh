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
    fetch) fetch "$@" ;;
    home) home "$@" || exit 2 ;;
    *) die "no such command" ;;
esac
