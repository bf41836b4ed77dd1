# make dist && rattler-build build --recipe packaging/conda --output-dir ../conda
# With ORW_GIT=ADDRESS the source is that repository instead of the tarball.
# Begin with an empty output folder: rattler-build keeps an earlier tarball of the same name there, and would build that one.
context:
  version: 0.6.0
  repository: ${{ env.get("ORW_GIT", default="") }}

package:
  name: orw
  version: ${{ version }}

source:
  - if: repository
    then:
      git: ${{ repository }}
    else:
      path: ../../build/orw-${{ version }}.tar.gz

build:
  number: 0
  script:
    file: build.sh

requirements:
  build:
    - ${{ compiler("c") }}
    - ${{ compiler("cxx") }}
    - ${{ stdlib("c") }}
    - make
    - perl
    - pkg-config
  host:
    - openmpi 5.*
    - hdf5 * mpi_openmpi*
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
    - python
    # These hold Python and HDF5 to versions that the packages of `run` exist for.
    - h5py
    - pandas
    - python-xxhash
  # The other libraries of host add themselves.
  run:
    - openblas
    - ${{ pin_compatible("libsentencepiece", upper_bound="x.x.x") }}
    - gnuplot
    - font-ttf-dejavu
    - perl
    - curl
    - cloudpickle
    - h5py
    - huggingface_hub
    - numpy
    - pandas
    - pillow
    - python-xxhash

tests:
  - script:
      - orw reproduce check
      - python -c "from orw import tune"

about:
  summary: Online reward-weighted fine-tuning of flow matching, an MPI program in C
  license: MIT AND Apache-2.0 AND CC-BY-4.0 AND CC-BY-SA-3.0
  license_file:
    - LICENSE
    - data/README.md
    - packaging/licences/Apache-2.0.txt
    - packaging/licences/CC-BY-4.0.txt
    - packaging/licences/CC-BY-SA-3.0.txt
