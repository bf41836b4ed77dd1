# clang.t - the kernels are built by clang, too, with its sanitizers watching.
. "$ORW_ROOT/tests/tap.sh"

echo 'int main(void) { return 0; }' > probe.c
clang-22 -fsanitize=address,undefined -o probe probe.c 2> /dev/null || skip_all "no clang-22 with sanitizers"

isas=portable
[ "$(uname -m)" = x86_64 ] && isas='portable avx2 avx512'
# Warnings come from the front end, so code is generated only for the widest instruction set.
for isa in $isas; do
    flags='-Werror -fsyntax-only -Wno-unused-command-line-argument'
    [ "$isa" != "${isas##* }" ] || flags=-Werror
    OMPI_CC=clang-22 MPICH_CC=clang-22 run make -C "$ORW_ROOT" BUILD="$PWD/build" SANITIZE=1 CFLAGS_EXTRA="$flags" \
        "$PWD/build/obj/src/tensor/kernels_$isa.o"
    is "$status $err" "0 " "kernels for $isa"
done
for file in tensor/amx flow/assignment_loops; do
    OMPI_CC=clang-22 MPICH_CC=clang-22 run make -C "$ORW_ROOT" BUILD="$PWD/build" SANITIZE=1 CFLAGS_EXTRA=-Werror \
        "$PWD/build/obj/src/$file.o"
    is "$status $err" "0 " "$file"
done
done_testing
