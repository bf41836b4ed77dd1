#!/bin/sh
# profiles.sh - the names of all profiles in experiments/profiles.tsv, one a line.
# profiles.sh WORD - the four main ones, as in a sentence: "quick, evidence, paper WORD smoke".
# profiles.sh --list - all, with core-hours, purpose and downloads.
awk -F '\t' -v word="${1:-}" '
    /^#/ { next }
    word == "" { print $1; next }
    word != "--list" { if (++n <= 4) printf "%s%s", $1, n == 4 ? "\n" : n == 3 ? " " word " " : ", "; next }
    !n++ { print "profile      core-hours  purpose" }
    {
        hours = 0
        for (i = split($2, costs, /[ =]/); i > 0; i -= 2) hours += costs[i] / 3600
        printf "%-12s " (hours < 10 ? "%10.1f" : "%10.0f") "  %s%s\n", $1, hours, $4, $3 == "" ? "" : " (downloads: " $3 ")"
    }
' "$(dirname "$0")/../experiments/profiles.tsv"
