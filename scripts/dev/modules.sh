#!/bin/sh
# modules.sh [BUILD] - holds the sources against the order of the modules (CONTRIBUTING.md): a module may include the headers of those
# before it and, by the objects in BUILD, call their functions. A register may also list constants of later modules. Nor may anything lie
# at the top of the source that does not belong there, such as a script's stray output. Prints what does not hold; exit status 1.
set -eu
cd "$(dirname "$(readlink -f "$0")")/../.."
order="$(sed -n 's/^MODULES *:= //p' Makefile) cli"
status=0

stray=$(git ls-files | cut -d / -f 1 | sort -u | grep -vxE '\.[a-z-]+|[A-Z]+(\.md|\.cff)?|Makefile|pyproject\.toml|reproduce\.sh|[a-z]+' || true)
[ -z "$stray" ] || { printf '%s: does not belong at the top of the source\n' "$stray"; exit 1; }

git ls-files -z 'src/*.[ch]' | xargs -0 grep -H '^#include "[a-z]*/' | awk -F: -v order="$order" '
    BEGIN { for (i = split(order, modules, " "); i > 0; i--) place[modules[i]] = i }
    { split($1, from, "/"); split($2, to, /["\/]/) }
    !(from[2] in place) { printf "%s: module %s has no place in the order\n", $1, from[2]; failed = 1 }
    to[2] in place && place[to[2]] > place[from[2]] { printf "%s has %s: module %s comes after %s\n", $1, $2, to[2], from[2]; failed = 1 }
    END { exit failed }' || status=1

[ $# -gt 0 ] || exit $status
# Of sources that are there: a build may hold the objects of others.
git ls-files 'src/*.c' | sed 's/c$/o/' | (cd "$1/obj" && xargs ls 2> /dev/null | xargs -r nm -A -g -P) | awk -v order="$order" '
    BEGIN { for (i = split(order, modules, " "); i > 0; i--) place[modules[i]] = i }
    { split($1, part, "/"); sub(/o:$/, "c", $1) }
    $3 == "U" { user[++uses] = $1; from[uses] = part[2]; symbol[uses] = $2; next }
    $3 == "T" { home[$2] = part[2] }
    END {
        if (!uses) { print "no symbols found, expected a build"; exit 1 }
        for (i = 1; i <= uses; i++)
            if (symbol[i] in home && place[home[symbol[i]]] > place[from[i]]) {
                printf "%s calls %s: module %s comes after %s\n", user[i], symbol[i], home[symbol[i]], from[i]
                failed = 1
            }
        exit failed
    }' || status=1
exit $status
