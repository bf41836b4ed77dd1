#!/bin/sh
# build.sh - what rattler-build runs in the source. BUILD is named because conda's compilers set it to a machine type.
set -eu
packaging/conda/extras.sh "$ORW_EXTRAS" "$PREFIX"
make -j "$CPU_COUNT" install BUILD=build PREFIX="$PREFIX" SENTENCEPIECE=yes CFLAGS_EXTRA='-g0 -fPIC -fno-semantic-interposition'
# libinih.a stays: orw.pc names it.
rm -r "$PREFIX/include/ini.h" "$PREFIX/include/Random123"
