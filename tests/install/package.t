# shellcheck shell=sh
# package.t - Debian's packages of what is built, unpacked in another place than /usr: a user without privileges gets a report from them.
. "$ORW_ROOT/tests/tap.sh"
needs dpkg-buildpackage dh gnuplot mpirun
dpkg-checkbuilddeps "$ORW_ROOT/packaging/debian/control" 2> unmet || skip_all "$(cat unmet)"
ldd "$BUILD/bin/orw" | grep -q 'libmpi\..* => \(/usr\)\?/lib/' || skip_all "the programs are not built with Debian's MPI"
if grep -q -e -fsanitize "$BUILD/flags"; then skip_all "a build with sanitizers is not packaged"; fi

mkdir source
cp -r "$ORW_ROOT/packaging/debian" source
sed -i 's/ -z1$/ -z0/' source/debian/rules # compressing takes as long as all else
run env -C source ORW_SOURCE="$ORW_ROOT" ORW_BUILT="$BUILD" DEB_BUILD_OPTIONS=nostrip dpkg-buildpackage -b --no-sign --no-pre-clean
is "$status" 0 "dpkg-buildpackage"
[ "$status" -eq 0 ] || tap_show said "$err"
is "$(dpkg-deb --field orw_*.deb Version)" "$(sed -n 's/^version: *//p' "$ORW_ROOT/CITATION.cff")" "the package is of this version"
like "$(dpkg-deb --field orw_*.deb Depends)" 'libhdf5-openmpi.*libopenblas.*openmpi-bin.*gnuplot' "and asks for libraries, launcher and gnuplot"
like "$(dpkg-deb --contents liborw-dev_*.deb)" 'usr/lib/[^/]*/pkgconfig/orw.pc' "the library has its own"

# Not below the test's folder, which only its owner may enter.
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
dpkg-deb --extract orw_*.deb "$place"
mkdir -m 777 "$place/my folder"
user() {
    set -- env -i -C "$place/my folder" HOME="$place/my folder" PATH="$place/usr/bin:/usr/bin:/bin" "$@"
    if [ "$(id -u)" = 0 ]; then setpriv --reuid 65534 --regid 65534 --clear-groups "$@"; else "$@"; fi
}

run user orw reproduce check
is "$status $(grep -c '^ok: ' tap.out)" "0 5" "orw reproduce check: $err"

cp "$place/usr/share/orw/examples/reward.py" "$place/my folder/mine.py"
reward=brightness
[ ! -x /usr/bin/python3 ] || reward=command:./mine.py
run user orw reproduce --profile smoke --only finetune --np 1 --set sweep.orw=0 --set "reward=$reward" --quiet \
    --set sprites.count=32 --set pretrain.updates=4 --set finetune.rounds=2 --set solver.steps=1
is "$status" 0 "orw reproduce, with the reward $reward: $err"
page="$place/my folder/results/smoke/report.html"
grep -q '<svg' "$page" && grep -q 'data:image/png' "$page"
report $? "the report lies where the user stands, and has curves and samples"
run user orw report results/smoke
is "$status $(tail -n 1 "${page%/*}/claims.tsv" | cut -f 11)" "0 smoke" "orw report knows the folder's profile"
run user orw sample sprites drawn.h5 --count 1 --steps 2
is "$status" 0 "a model is found by its name: $err"
run env -C "$place/usr/share/orw/results/published" sha256sum --check --quiet SHA256SUMS
is "$status" 0 "the published evidence has come through packaging unchanged"
done_testing
