# What orw needs, without root: docs/running.md says how.
name: orw
channels: [conda-forge]
dependencies:
  - c-compiler
  - cxx-compiler
  - binutils
  - make
  - pkg-config
  - openmpi
  - hdf5=*=mpi_openmpi*
  - openblas
  - gsl
  - libpng
  - libjpeg-turbo
  - jansson
  - xxhash
  - libutf8proc
  - libsentencepiece
  - openssl
  - zlib
  - libzip
  - gnuplot
  - font-ttf-dejavu
  - perl
  - curl
  - numpy
  - pandas
