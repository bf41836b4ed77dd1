#!/bin/sh
# man.sh VERSION TITLE PROGRAM [COMMAND] - a man page of what `PROGRAM [COMMAND] --help` prints, on standard output.
set -eu
export LC_ALL=C
[ $# -ge 3 ] || { echo "man.sh: found $# arguments, expected VERSION TITLE PROGRAM [COMMAND]" >&2; exit 2; }
version=$1
title=$2
shift 2
text=$("$@" --help)
text=$(printf '%s\n' "$text" | sed 's,build/bin/,,g; s,\./reproduce\.sh,orw reproduce,g; s,jobs/submit\.sh,orw submit,g; s,data/fetch,orw fetch,g')
name=$(basename "$1")${2:+-$2}
escape() { sed "s/\\\\/\\\\e/g; s/-/\\\\-/g; s/^[.']/\\\\\&&/"; }
printf '.TH "%s" 1 "" "orw %s" "orw"\n.SH NAME\n' "$name" "$version"
printf '%s - %s\n' "$name" "$title" | escape
printf '.SH DESCRIPTION\n.nf\n'
printf '%s\n' "$text" | escape
printf '.SH FILES\n'
escape << END
In ${ORW_HOME:-PREFIX/share/orw}, which \`orw home\` prints:
  README.md, docs/                 the manual
  experiments/NAME/PROFILE.conf    the profiles
  examples/                        rewards and programs to copy
END
printf '.fi\n.SH SEE ALSO\norw(1), orw\\-reproduce(1), orw\\-report(1), orw\\-submit(1)\n'
