#!/bin/sh
# compiler.sh - is the compiler behind $CC (default mpicc) new enough? If not, prints what is expected, with status 1.
cc=${CC:-mpicc}
printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | $cc -E -x c - > /dev/null 2>&1 && exit
echo "$cc: found version $($cc -dumpversion 2> /dev/null || echo none), expected GCC 16 or later; OMPI_CC=gcc-16 chooses the compiler behind mpicc"
exit 1
