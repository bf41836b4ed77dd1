#!/bin/sh
# headers.t - each public header stands alone, in C and in C++, without a warning; a C++ program links against the library.
. "$ORW_ROOT/tests/tap.sh"

options=-I$ORW_ROOT/include
warnings='-Wall -Wextra -Wshadow -Werror -fsyntax-only'

for header in "$ORW_ROOT"/include/orw/*.h; do
    name=orw/$(basename "$header")
    printf '#include "%s"\n' "$name" > alone.c
    # shellcheck disable=SC2086
    run cc -std=c11 $warnings $options alone.c
    is "$status" 0 "$name compiles alone as C" || tap_show errors "$err"
done

if ! command -v g++ > /dev/null; then
    skip "C++: no g++ here"
    done_testing
    exit
fi
for header in "$ORW_ROOT"/include/orw/*.h; do
    name=orw/$(basename "$header")
    printf '#include "%s"\n' "$name" > alone.cc
    # shellcheck disable=SC2086
    run g++ -std=c++17 $warnings $options alone.cc
    is "$status" 0 "$name compiles alone as C++" || tap_show errors "$err"
done

cat > program.cc << 'END'
#include <orw/orw.h>
int main() { return orw_error(ORW_ERR_INPUT, "%s", "x") == ORW_ERR_INPUT && *orw_error_text() == 'x' ? 0 : 1; }
END
sanitize=$(grep -o -e '-fsanitize=[a-z,]*' "$BUILD/flags" | head -n 1)
# shellcheck disable=SC2086
run g++ -std=c++17 $sanitize $options program.cc "$BUILD/liborw.a" -lgsl -lm -o program
[ "$status" -eq 0 ] && run ./program
is "$status" 0 "a C++ program calls the library" || tap_show errors "$err"
done_testing
