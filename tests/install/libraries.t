# libraries.t - how the Makefile asks pkg-config for libraries. Nothing is built.
. "$ORW_ROOT/tests/tap.sh"
needs make pkg-config
unset MAKEFLAGS MAKELEVEL

# Like conda's, it finds nothing where PREFIX is set. Nor does it find $ABSENT.
cat > pkg-config << 'END'
#!/bin/sh
case " $* " in *" ${ABSENT:-nothing} "*) exit 1 ;; esac
[ -z "$PREFIX" ] && exec pkg-config "$@"
END
chmod +x pkg-config
dry_make() { make -n --no-print-directory -C "$ORW_ROOT" BUILD="$PWD/build" PKG="$PWD/pkg-config" SENTENCEPIECE=no "$@"; }

ln -s "$ORW_ROOT" clone
run dry_make install PREFIX="$PWD/clone/"
like "$status $out$err" '^2 .*PREFIX: found the source tree' "the source tree is refused as PREFIX, before the build"
PREFIX=$PWD/prefix run dry_make install-built
like "$out" "-ljansson.*hdf5" "PREFIX does not hide the libraries"
export ABSENT=libzip
for target in build install-built; do
    fails "find libzip;" "make $target stops at once and names a missing library" dry_make $target
done
run dry_make help clean dist
is "$status" 0 "other targets need no libraries"
done_testing
