# shellcheck shell=sh
# tap.sh - the Test Anything Protocol for shell tests: . "$ORW_ROOT/tests/tap.sh". sh, not bash. tests/launch sets ORW_ROOT and BUILD
# and starts the script in a scratch directory of its own.
#
#   report STATUS NAME               one check
#   is FOUND EXPECTED NAME           equal texts
#   like, unlike FOUND PATTERN NAME  some line matches the pattern (grep's), or none does
#   exists FILE NAME
#   run COMMAND...                   $status, $out and $err of a command
#   fails PATTERN NAME COMMAND...    status 2, nothing on stdout, and on stderr one line that matches the pattern
#                                    (a driver may have told before what its data are)
#   flip_bit FILE [OFFSET]           damages a file, whatever byte it has there (default: in its middle)
#   skip REASON                      one check that cannot be made here
#   skip_all REASON                  none can: ends the script
#   needs PROGRAM...                 the same unless all of them are installed
#   has_python MODULE...             does python3 import them? That of scripts/dev/python.sh is put first on the PATH
#   has_torch MODULE...              does $torch_python, that of scripts/dev/oracles.sh, import them and PyTorch?
#   svg_only                         from here on gnuplot lacks cairo, which saves the time of PNG and PDF
#   tiny_sprites DRIVER              prints the name of its smoke profile with few, small sprites and a U-Net of one level
#   no_mpi_daemon                    programs without a launcher start faster; only for scripts that run one at a time
#   done_testing                     at the end

if [ -f tests/tap.sh ]; then # what a test writes would be taken for the source
    echo "Bail out! started in the source's own folder, expected tests/run NAME"
    exit 2
fi
tap_count=0
tap_failed=0

report() {
    tap_count=$((tap_count + 1))
    if [ "$1" -eq 0 ]; then
        echo "ok $tap_count - $2"
    else
        tap_failed=$((tap_failed + 1))
        echo "not ok $tap_count - $2"
    fi
    return "$1"
}

# tap_show LABEL TEXT...: what a failed check saw, as TAP comments.
tap_show() {
    while [ $# -gt 1 ]; do
        printf '%s: %s\n' "$1" "$2" | sed 's/^/#   /'
        shift 2
    done
}

is() {
    [ "$1" = "$2" ]
    report $? "$3" || tap_show found "$1" expected "$2"
}

like() {
    printf '%s\n' "$1" | grep -q -e "$2"
    report $? "$3" || tap_show found "$1" expected "$2"
}

unlike() {
    ! printf '%s\n' "$1" | grep -q -e "$2"
    report $? "$3" || tap_show found "$1" unexpected "$2"
}

exists() {
    [ -e "$1" ]
    report $? "$2"
}

run() {
    "$@" > tap.out 2> tap.err
    status=$?
    out='' err=''
    [ ! -s tap.out ] || out=$(cat tap.out)
    [ ! -s tap.err ] || err=$(cat tap.err)
}

fails() {
    tap_pattern=$1
    tap_name=$2
    shift 2
    run "$@"
    [ "$status" -eq 2 ] && [ -z "$out" ] && [ "$(grep -c -v '^data: ' tap.err)" -eq 1 ] && grep -q -e "$tap_pattern" tap.err
    report $? "$tap_name" || tap_show status "$status" stdout "$out" stderr "$err" expected "$tap_pattern"
}

flip_bit() {
    perl -e 'open(my $f, "+<:raw", $ARGV[0]) or die "$ARGV[0]: $!\n"; seek($f, $ARGV[1] // (-s $f) / 2, 0);
        read($f, my $byte, 1) or die "$ARGV[0]: too short\n"; seek($f, -1, 1); print $f $byte ^ "\1"' "$@"
}

skip() {
    tap_count=$((tap_count + 1))
    echo "ok $tap_count # SKIP $1"
}

skip_all() {
    echo "1..0 # SKIP $1"
    exit 0
}

needs() {
    for tap_program; do
        command -v "$tap_program" > /dev/null || skip_all "$tap_program is not installed"
    done
}

has_python() {
    PATH=${ORW_VENV:-$ORW_ROOT/build/python}/bin:$PATH
    python3 -c 'import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1:])))' "$@" 2> /dev/null
}

has_torch() {
    torch_python=${ORW_PYTHON:-$BUILD/oracles/bin/python}
    "$torch_python" -c 'import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1:])))' torch "$@" 2> /dev/null
}

svg_only() {
    mkdir -p tap.tools
    cat > tap.tools/gnuplot << END
#!/bin/sh
case \$3 in *format=?png* | *format=?pdf*) echo "unknown or ambiguous terminal type" >&2 && exit 1 ;; esac
exec "$(command -v gnuplot)" "\$@"
END
    chmod +x tap.tools/gnuplot
    PATH=$PWD/tap.tools:$PATH
}

tiny_sprites() {
    sed '/^.sprites/,/^$/s/^count = .*/count = 32/; s/^size = 16/size = 8/; s/^multipliers = .*/multipliers = 1/
        s/^attention_resolutions = .*/attention_resolutions =/' "$ORW_ROOT/experiments/$1/smoke.conf" > "tiny-$1.conf"
    echo "$PWD/tiny-$1.conf"
}

# Without its daemon Open MPI 4 gives all programs the same session folder, which each removes as it ends.
no_mpi_daemon() {
    mkdir -p "$ORW_TEST_TMP.mpi"
    export OMPI_MCA_ess_singleton_isolated=1 OMPI_MCA_orte_tmpdir_base="$ORW_TEST_TMP.mpi"
}

done_testing() {
    echo "1..$tap_count"
    [ "$tap_failed" -eq 0 ]
    exit
}
