# shellcheck shell=bash
# site.sh - reads $ORW_SITE or jobs/site.conf, however it was saved: with line ends of Windows or of old Macs, with a byte order mark, in UTF-16. What
# is wrong in it ends the caller with one line that names the place. Sourced by callers that have $tree and `set -euo pipefail`.

site_fail() {
    echo "$site_file: $1" >&2
    exit 2
}

site_decoded() {
    case $(od -An -tx1 -N2 "$site_file") in
        ' ff fe' | ' fe ff') iconv -f UTF-16 -t UTF-8 "$site_file" ;;
        *) cat "$site_file" ;;
    esac | LC_ALL=C sed -e 's/^\xef\xbb\xbf//' -e 's/\r*$//' -e 's/\xc2\xa0/ /g' | tr '\r' '\n'
}

# All of the file into $site, or nothing: half of it would leave the defaults in force.
site_read() {
    local bytes
    if [ ! -f "$site_file" ] || [ ! -r "$site_file" ]; then
        site_fail "cannot be read, expected the settings of the cluster (ORW_SITE names another file)"
    fi
    bytes=$(head -c 1048577 "$site_file" 2> /dev/null | wc -c) || site_fail "cannot be read to its end, expected the settings of the cluster"
    [ "$bytes" -le 1048576 ] || site_fail "more than 1 MiB, expected a few lines of settings"
    site=$(site_decoded 2> /dev/null | tr '\0' '\1') || site_fail "cannot be read to its end, expected whole text in UTF-8 or UTF-16"
    site_refuse $'\1' "zero bytes, as a crash or another encoding leaves them; expected plain text: save it as UTF-8"
    # A last line such as `[ -d /scratch ] && ORW_TIME=01:00:00` is no failure. The empty line ends one that has a backslash.
    site+=$'\n\n:'
}

site_refuse() { # site_refuse PATTERN WHY
    local found
    found=$(LC_ALL=C grep -a -n -m 1 -E "$1" <<< "$site") || return 0
    site_fail "line ${found%%:*}: $2"
}

# A name that is mistyped would leave the default in force. One that stands again in the file is used or exported there.
site_unknown() {
    local name code known
    known=$(cat "${tree:-}"jobs/*.s* 2> /dev/null) || true
    code=$(cut -d '#' -f 1 <<< "$site")
    while read -r name; do
        [[ $known =~ [^A-Za-z0-9_]${name}[^A-Za-z0-9_] ]] || [ "$(grep -a -o -w -e "$name" <<< "$code" | wc -l)" -gt 1 ] ||
            echo "warning: $site_file: $name is no setting of the jobs; if it is for the programs, export it" >&2
    done < <(LC_ALL=C sed -n -E 's/^[[:blank:]]*(: *"?\$\{)?([Oo][Rr][Ww]_[A-Za-z_]*):?=.*/\2/p' <<< "$code")
}

# It runs on trial in a subshell, whose first complaint is passed on under the file's own name. No condition around it: -e would be off.
site_check() {
    local said status
    site_refuse '^\{\\rtf' "rich text (RTF), expected plain text"
    site_refuse $'^[^#]*ORW_[A-Z_]*:?=\xe2\x80[\x98-\x9f]' "typographic quotes, expected \" or '"
    site_refuse $'^[^#]*ORW_(SBATCH|LAUNCH):?=([^#]*[ "\'])?\xe2\x80[\x93\x94][a-z]' "a typographic dash, expected - or --"
    set +e
    # shellcheck disable=SC1090
    said=$(set -e; . <(printf '%s\n' "$site") 2>&1 > /dev/null < /dev/null; echo "read to its end")
    status=$?
    set -e
    if [ $status -eq 0 ]; then
        [[ $said == *"read to its end" ]] || site_fail "it calls exit, which would end the job; expected return"
        return
    fi
    said=$(grep -m 1 . <<< "$said") || said="/dev/fd/0: a command in it fails, status $status"
    said="$site_file: ${said#*/dev/fd/*: }"
    case $said in
        *ORW_*': command not found') said="$said; expected NAME=VALUE without blanks around =" ;;
    esac
    echo "$said" >&2
    exit 2
}

site_file=${ORW_SITE:-${tree:-}jobs/site.conf}
site_read
site_check
site_unknown
# shellcheck disable=SC1090
. <(printf '%s\n' "$site")
unset site
# What an older file does not name.
: "${ORW_PARTITION=}" "${ORW_ACCOUNT=}" "${ORW_MODULES=}" "${ORW_LAUNCH=srun --mpi=pmix}" "${ORW_RANKS=8}" "${ORW_RANKS_PER_NODE=}"
: "${ORW_TIME=08:00:00}" "${ORW_WARNING=300}" "${ORW_RESTARTS=100}" "${ORW_AT_ONCE=}" "${ORW_SBATCH=}"
