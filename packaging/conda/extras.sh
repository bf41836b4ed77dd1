#!/bin/sh
# extras.sh FROM TO - copies inih and Random123, which conda-forge lacks, from one prefix into another.
set -eu
[ $# -eq 2 ] || { echo "extras.sh: found $# arguments, expected FROM TO" >&2; exit 2; }
for archive in "$1/lib/$(uname -m)-linux-gnu/libinih.a" "$1/lib64/libinih.a" "$1/lib/libinih.a"; do
    [ ! -f "$archive" ] || break
done
for part in "$archive" "$1/include/ini.h" "$1/include/Random123"; do
    [ -e "$part" ] || { echo "extras.sh: $part: missing, expected inih and Random123 (libinih-dev, librandom123-dev) in $1" >&2; exit 2; }
done
cp "$archive" "$2/lib"
cp -R "$1/include/ini.h" "$1/include/Random123" "$2/include"
