#!/bin/sh
# modules.sh [BUILD] - holds the sources against the order of the modules (CONTRIBUTING.md): a module may include the headers in
# include/orw of those before it, and, by the objects in BUILD, use their symbols. Nor may anything lie at the top of the source that does
# not belong there, such as a script's stray output. Prints what does not hold; exit status 1.
set -eu
cd "$(dirname "$(readlink -f "$0")")/../.."
order='base parallel data tensor model store flow encoder reward method metric space fit reader search loop program cli experiments'
status=0

stray=$(git ls-files | cut -d / -f 1 | sort -u | grep -vxE '\.[a-z-]+|[A-Z]+(\.md|\.cff)?|Makefile|pyproject\.toml|reproduce\.sh|[a-z]+' || true)
[ -z "$stray" ] || { printf '%s: does not belong at the top of the source\n' "$stray"; exit 1; }

git ls-files -z 'src/*.[ch]' 'include/orw/*.h' 'experiments/*.[ch]' | xargs -0 grep -H '^#include "' | awk -F: -v order="$order" '
    BEGIN {
        for (i = split(order, modules, " "); i > 0; i--) place[modules[i]] = i
        # Headers that are not named after their module.
        split("orw program scene data tokenizer encoder prompts encoder place store frechet metric features metric gsl base config_lines base local base " \
            "cgroup base child parallel allocation parallel schedule parallel ranks loop shareable encoder " \
            "partition parallel replica parallel shared_weights model checkpoint_slices store trainer fit " \
            "context base downloads base relay base redact base shell base copy store driver program job_table program call_limit loop " \
            "pages base textfile base home base imported store named base version base diffusion model labels model latent model pipeline store " \
            "wasserstein metric metrics metric sections fit reward_plugin reward experiment program recompute tensor frozen tensor " \
            "deviation tensor external tensor fold model torch model " \
            "columns data dataset data pretrained store resize data tabular data judge metric terms method pool parallel cost fit prompted fit " \
            "blend model solver flow score_cache reward reward_history reward", pairs, " ")
        for (i = 1; pairs[i]; i += 2) module_of[pairs[i]] = pairs[i + 1]
    }
    function header(name) { sub(/^.*\//, "", name); sub(/\.h$/, "", name); return name in module_of ? module_of[name] : name }
    function bad(why) { printf "%s includes %s: %s\n", $1, what, why; failed = 1 }
    {
        split($1, part, "/")
        from = part[1] == "src" ? part[2] : part[1] == "include" ? header($1) : "experiments"
        what = $2
        gsub(/^#include "|"$/, "", what)
        if (what == "orw_build.h") next
        if (what !~ /^orw\//) {
            if (what ~ /\// && !(what ~ /^\.\.\/[^\/]*$/ && part[4] != "")) bad("private to another module")
            next
        }
        to = header(what)
        if (!(from in place)) bad("module " from " has no place in the order")
        else if (!(to in place)) bad("no module has this header")
        else if (place[to] > place[from]) bad("module " to " comes after " from)
        else if (what ~ /^orw\/private\// && $1 ~ /^include\/orw\/[^\/]*$/) bad("it is not installed")
    }
    END { exit failed }' || status=1

[ $# -gt 0 ] || exit $status
# Of sources that are there: a build may hold the objects of others.
git ls-files 'src/*.c' | sed 's/c$/o/' | (cd "$1/obj" && xargs ls 2> /dev/null | xargs -r nm -A -g -P) | awk -v order="$order" '
    BEGIN { for (i = split(order, modules, " "); i > 0; i--) place[modules[i]] = i }
    { split($1, part, "/"); sub(/o:$/, "c", $1) }
    $3 == "U" { user[++uses] = $1; from[uses] = part[2]; symbol[uses] = $2; next }
    { home[$2] = part[2] }
    END {
        if (!uses) { print "no symbols found, expected a build"; exit 1 }
        for (i = 1; i <= uses; i++)
            if (symbol[i] in home && place[home[symbol[i]]] > place[from[i]]) {
                printf "%s uses %s: module %s comes after %s\n", user[i], symbol[i], home[symbol[i]], from[i]
                failed = 1
            }
        exit failed
    }' || status=1
exit $status
