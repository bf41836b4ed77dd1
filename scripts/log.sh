# log.sh - the stage `all` shows a line or two per stage, and on a terminal the progress. All else goes to OUT/log.txt. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154 # shares its variables with reproduce.sh

log=''   # the file, while standard output and error are led there
marked=0 # its size when the last stage ended
aside=0  # not 0: what is said goes to the log alone

open_log() {
    : 2> /dev/null >> "$out/log.txt" || return 0
    log=$out/log.txt
    echo "details: $log"
    if [ -t 2 ] && ORW_TERMINAL=$(tty <&2); then export ORW_TERMINAL; fi # where the programs show their progress
    exec {shown_out}>&1 {shown_error}>&2
    exec >> "$log" 2>&1
    mark_log
}

mark_log() { [ -z "$log" ] || marked=$(wc -c < "$log"); }
since_mark() { tail -c "+$((marked + 1))" "$log"; }

# close_log STATUS: a failure shows the programs' own messages, or else the end of the log.
close_log() {
    [ -n "$log" ] || return 0
    exec 1>&"$shown_out"
    exec 2>&"$shown_error"
    [ ! -t 2 ] || printf '\r\033[K' >&2
    case $1 in
        0 | 75 | 130) ;;
        *)
            if [ "$1" = 2 ] && since_mark | grep -aE "^(orw: error|analysis|$me): " | awk '!seen[$0]++ { print } END { exit !NR }' >&2; then :; else
                since_mark | tail -n 15 >&2
                echo "$me: all that was said is in $log" >&2
            fi ;;
    esac
    log=''
}

say() {
    [ -n "$1" ] || return 0
    printf '%s\n' "$1"
    [ -n "$log" ] && [ "$aside" = 0 ] || return 0
    [ ! -t "$shown_error" ] || printf '\r\033[K' >&"$shown_error"
    printf '%s\n' "$1" >&"$shown_out"
}

# Prints the number of the stage's warnings. Of those that its experiment expects, the log gets the reason instead.
new_warnings() {
    [ -n "$log" ] || return 0
    since_mark | awk -F '\t' -v stage="${own:+own/}$current" '
        NR == FNR { if (!/^#/ && stage ~ "^run/(" $1 ")$") reason[$2] = $3; next }
        /^warning: / {
            for (words in reason) if (index($0, words)) { seen[words]; next }
            n++
        }
        END {
            for (words in seen) printf "The warnings with \"%s\" are expected: %s.\n", words, reason[words] | "cat >&2"
            if (n) printf "; %d warning%s in the log", n, (n > 1 ? "s" : "")
        }' "$root/scripts/expected-warnings.tsv" -
}
