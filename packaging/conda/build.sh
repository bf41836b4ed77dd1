#!/bin/sh
# build.sh - what rattler-build runs in the source. BUILD is named because conda's compilers set it to a machine type.
set -eu
# The libraries are in PREFIX, which the Makefile hides from pkg-config.
make -j "$CPU_COUNT" install BUILD=build PREFIX="$PREFIX" PKG="env PREFIX=$PREFIX pkg-config" SENTENCEPIECE=yes \
    CFLAGS_EXTRA='-g0'
cp -R python/orw "$SP_DIR/"
