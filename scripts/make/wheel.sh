#!/bin/sh
# wheel.sh FOLDER - in the root of the source tree: writes a manylinux wheel of the programs in $BUILD, which it does not compile.
# wheel.sh --setup - only installs the tools, into $BUILD/wheel-tools. That needs the network, once.
set -eu
BUILD=${BUILD:-build}
tools=$(realpath -m "$BUILD/wheel-tools")
wanted='auditwheel>=6.4 hatchling>=1.25 patchelf>=0.17'
die() {
    echo "wheel.sh: $*" >&2
    exit 2
}
[ $# -eq 1 ] || die "found $# arguments, expected a folder or --setup"

if [ "$tools $wanted" != "$(cat "$tools/installed" 2> /dev/null)" ]; then
    python3 -m venv "$tools" || die "$tools: no virtual environment was made, expected python3 with venv (Debian: python3-venv)"
    # shellcheck disable=SC2086 # a list
    "$tools/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile $wanted || die "pip failed, see above"
    echo "$tools $wanted" > "$tools/installed"
fi
[ "$1" != --setup ] || exit 0
PATH=$tools/bin:$PATH ORW_ENGINE=yes ORW_BUILT=$BUILD ORW_BUNDLE=yes exec "$tools/bin/python" -m hatchling build --target wheel --directory "$1"
