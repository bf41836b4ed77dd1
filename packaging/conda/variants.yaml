# The oldest C library that the package runs with: that of RHEL 8, as on many clusters.
c_stdlib: [sysroot]
c_stdlib_version: ["2.28"]
c_compiler_version: ["16"]
cxx_compiler_version: ["16"]
