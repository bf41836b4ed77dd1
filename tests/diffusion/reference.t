# shellcheck shell=sh
# reference.t - diffusers' numbers for larger U-Nets, the real weights of ddpm-cifar10 among them.
. "$ORW_ROOT/tests/tap.sh"
[ -d "${ORW_TEST_DATA:-}/reference/ddpm-tiny" ] || skip_all "no ORW_TEST_DATA/reference/ddpm-tiny"
for name in ddpm-tiny ddpm-cifar10; do
    run "$BUILD/bin/orw" parity "$ORW_TEST_DATA/reference/$name"
    case $err in
        *"not there yet"*) skip "no weights: data/fetch $name gets them" ;;
        *) is "$status $(grep -c 'ok$' tap.out)" "0 8" "$name: v at eight times $err" ;;
    esac
done
done_testing
