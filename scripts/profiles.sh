#!/bin/sh
# profiles.sh [AND] - the names of the profiles in experiments/profiles.tsv: one a line, or, with a word, as in a sentence: "quick, evidence AND paper".
# profiles.sh --seconds PROFILE EXPERIMENT - what its runs cost, in core-seconds; nothing where that is unknown.
# profiles.sh --downloads PROFILE - what it needs fetched.
awk -F '\t' -v and="${1:-}" -v profile="${2:-}" -v experiment="${3:-}" '
    /^#/ { next }
    and == "--downloads" { if ($1 == profile) print $4; next }
    and != "--seconds" { name[++n] = $1 }
    $1 == profile { for (i = split($3, costs, " "); i > 0; i--) if (index(costs[i], experiment "=") == 1) print substr(costs[i], length(experiment) + 2) }
    END { for (i = 1; i <= n; i++) printf "%s%s", name[i], and == "" || i == n ? "\n" : i == n - 1 ? " " and " " : ", " }
' "$(dirname "$0")/../experiments/profiles.tsv"
