#!/usr/bin/env bash
# run.sh [--xfoil] [--ranks N] [OUT] - fine-tunes a flow of airfoils for lift over drag, and lets XFOIL judge it (README.md here).
#   OUT        where everything goes, a Python environment too (default: results/airfoils). Called again, it continues.
#   --xfoil    one short run with XFOIL itself as the reward, in place of the runs with NeuralFoil
#   --ranks N  MPI ranks that score samples (default 1); worth it with --xfoil
set -euo pipefail
unset CDPATH
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
root=${here%/*/*}
export OMP_NUM_THREADS=1 OPENBLAS_NUM_THREADS=1

die() {
    printf 'run.sh: %s\n' "$*" >&2
    exit 2
}

conf=airfoils name=airfoils ranks=1 out=''
while [ $# -gt 0 ]; do
    case $1 in
        -h | --help) sed -n '2,5s/^# //p' "$here/run.sh"; exit ;;
        --xfoil) conf=xfoil name=airfoils_xfoil ;;
        --ranks)
            [[ ${2:-} =~ ^[1-9][0-9]{0,3}$ ]] || die "--ranks: found '${2:-}', expected a number from 1 to 9999"
            ranks=$2
            shift ;;
        '' | -*) die "found '$1', expected --xfoil, --ranks N or a folder" ;;
        *) [ -z "$out" ] || die "found a second folder, '$1', expected one"; out=$1 ;;
    esac
    shift
done
out=${out:-results/airfoils}

for need in xfoil=xfoil gnuplot=gnuplot-nox python3=python3-venv cc=gcc; do
    command -v "${need%=*}" > /dev/null || die "${need%=*}: not found, expected it on the PATH (Debian, Ubuntu: apt-get install ${need#*=})"
done
# The source tree's program, or the installation's.
orw=$(cd "$root" && realpath -m "${BUILD:-build}/bin/orw")
[ -x "$orw" ] || orw=$(realpath -m "$root/../../bin/orw")
[ -x "$orw" ] || die "orw: not found, expected it built (./reproduce.sh setup build)"
{ mkdir -p "$out/code" && [ -w "$out" ] && cd "$out"; } 2> /dev/null || die "$out: cannot be written, expected a folder of yours"

if ! cmp -s "$here/requirements.txt" venv/requirements.txt; then
    python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' || die "found $(python3 --version), expected 3.10 or later"
    echo "installing $(paste -sd ' ' "$here/requirements.txt") and their dependencies by pip into $out/venv, about 750 MB"
    python3 -m venv venv > /dev/null || die "$out/venv: not made, expected python3 with venv (Debian, Ubuntu: apt-get install python3-venv)"
    venv/bin/python -m pip install --quiet --disable-pip-version-check -r "$here/requirements.txt" || die "pip failed, see above"
    cp "$here/requirements.txt" venv
fi
cp "$here"/*.py code

# Debian's XFOIL traps floating-point exceptions, and raises one when its graphics are off. Preloaded, this leaves the traps off.
echo 'void _gfortran_set_fpe(int traps) { (void)traps; }' | cc -shared -fPIC -x c -o code/no-traps.so -
venv/bin/python code/xfoil.py || die "$(command -v xfoil): no result for a plain airfoil, expected a working XFOIL 6.99"

made_by=$(cat code/prepare.py code/shapes.py venv/requirements.txt | cksum)
if [ ! -f airfoils.csv ] || [ "$made_by" != "$(cat airfoils.made-by 2> /dev/null)" ]; then
    venv/bin/python code/prepare.py airfoils.csv.partial
    mv airfoils.csv.partial airfoils.csv
    echo "$made_by" > airfoils.made-by
fi

[ $conf = airfoils ] || "$orw" run "$here/airfoils.conf" --out . --stage base
"$orw" run "$here/$conf.conf" --out . --jobs "$ranks"
venv/bin/python code/judge.py "$orw" "$here/$conf.conf"
(cd $name && gnuplot "$here/airfoils.gp")
"$orw" report . --quiet
printf '\n%s: results.tsv, seeds.tsv, rewards.tsv, airfoils.png\n%s/report.html: checks and curves\n' "$out/$name" "$out"
