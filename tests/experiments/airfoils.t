# shellcheck shell=sh
# airfoils.t - what can be tried of experiments/airfoils without its packages: arguments, configurations, geometry, and XFOIL's failures.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
from=$ORW_ROOT/experiments/airfoils

fails "found '--fast', expected" "an unknown option" "$from/run.sh" --fast
fails "ranks: found 'two', expected" "ranks that are no number" "$from/run.sh" --ranks two
fails "a second folder" "two folders" "$from/run.sh" a b
mkdir bare
for program in bash dirname readlink; do ln -s "$(command -v $program)" bare; done
fails "xfoil: not found.*apt-get install xfoil" "without XFOIL it says how to get it" env PATH="$PWD/bare" "$from/run.sh" out
is "$(find . -name out)" "" "before it writes anything"

runs() { "$BUILD/bin/orw" run "$from/$1.conf" --runs | wc -l; }
is "$(runs airfoils) $(runs xfoil)" "117 1" "nine settings have 13 seeds each; XFOIL rewards one run"

if ! has_python numpy; then
    skip "the shapes need NumPy (scripts/dev/python.sh)"
    done_testing
fi
mkdir code && cp "$from"/*.py code
python() { PYTHONPATH=code python3 -c "import numpy as np, shapes, xfoil
def row(upper, lower, nose=0, tail=0): return np.r_[np.broadcast_to(upper, 8), np.broadcast_to(lower, 8), nose, tail]
print($1)"; }

# Bernstein polynomials sum to 1: equal weights w give w sqrt(x) (1 - x), whose peak is 2 w / sqrt(27).
is "$(python '"%.4f" % (shapes.outline(row(27 ** 0.5 / 20, -0.1))[:, 1].max())')" 0.1000 "a surface of equal weights has its closed form"
is "$(python '*shapes.is_valid([row(.2, -.2), row(.2, .1, nose=1), row(.2, -.2, tail=-.01)])')" "True True True" \
    "valid: symmetric, cambered, and a trailing edge below 0, which counts as sharp"
is "$(python '*shapes.is_valid([row(-.2, .2), row(.2, .2), row(.2, [-.2] * 7 + [.3]), row(np.nan, 0)])')" "False False False False" \
    "not valid: inside out, without thickness, crossed near the tail alone, NaN"

mkdir stub
score() { # score SCRIPT: by an XFOIL that is this script
    printf '#!/bin/sh\n%s\n' "$1" > stub/xfoil && chmod +x stub/xfoil
    PATH=$PWD/stub:$PATH python 'setattr(xfoil, "SECONDS", 1) or xfoil.lift_over_drag(row(.2, -.2))'
}
is "$(score 'printf " alpha CL CD\n ----- -- --\n 4.000 0.5000 0.00500\n" > polar.txt')" 100.0 "lift over drag is read from the polar"
is "$(score 'printf " alpha CL CD\n ----- -- --\n" > polar.txt') $(score 'exit 1') $(score 'while :; do :; done')" "nan nan nan" \
    "no score where XFOIL does not converge, fails or hangs"
done_testing
