# shellcheck shell=sh
# lint.t - scripts/dev/lint.sh objects to a fault in new code of every language, in a repository without history, and leaves old files alone.
. "$ORW_ROOT/tests/tap.sh"
needs git clang-format cppcheck shellcheck flake8 mypy
unset GIT_DIR GIT_WORK_TREE
git init -q .
mkdir tests
printf '#!/bin/sh\ncd somewhere\nls\n' > reproduce.sh
printf 'def plain(x):\n    return x\n' > tests/plain.py
run "$ORW_ROOT/scripts/dev/lint.sh"
is "$status" 0 "an old script and a test without annotations pass: $out"

cp reproduce.sh script
cp reproduce.sh tests/new.t
cp tests/plain.py new.py
echo 'import os' > tests/unused.py
echo 'int  beyond(void) { int a[2] = {0, 0}; return a[2]; }' > tests/new.c
echo 'use strict; print @undeclared;' > new.pl
run "$ORW_ROOT/scripts/dev/lint.sh"
is "$status $(tail -n 1 tap.err)" "1 lint.sh: failed: layout c shell tests perl python types" "every linter finds its fault"
done_testing
