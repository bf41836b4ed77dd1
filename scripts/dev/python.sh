#!/bin/sh
# python.sh [DIR] - installs the Python package with NumPy, pandas, h5py and TensorBoard into a virtual environment, DIR (default build/python,
# where the tests look; elsewhere: ORW_VENV=DIR). The programs are left out, since the tests use those of the build.
# Needs the network, unless DIR is up to date.
set -eu
unset CDPATH
root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
where=${1:-$root/build/python}
die() {
    echo "python.sh: $*" >&2
    exit 2
}
wanted=$({ realpath -m "$where"; grep '^version:' "$root/CITATION.cff"; cat "$root/pyproject.toml" "$root"/python/orw/*.py "$root"/python/orw/*/*.py; } | cksum)
if [ "$wanted" = "$(cat "$where/installed" 2> /dev/null)" ] && "$where/bin/python" -I -c 'import numpy' 2> /dev/null; then exit; fi
rm -f "$where/installed"
python3 -m venv "$where" || die "$where: no virtual environment was made, expected python3 with venv (Debian: python3-venv)"
ORW_ENGINE=no "$where/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile "${root}[tensorboard]" || die "pip failed, see above"
# Compiles only the modules that are used, which is faster than pip's compiling all.
"$where/bin/python" -I -c 'from orw import runs; import cloudpickle, PIL.Image, tensorboard.backend.event_processing.event_multiplexer' || die "$where: the package cannot be imported, see above"
echo "$wanted" > "$where/installed"
echo "the package orw is installed in $where"
