# needs.sh - what the suite needs from the machine, how to see whether it is there, and how to get it. Sourced by reproduce.sh.
# shellcheck shell=bash

# KIND NAME PACKAGE: KIND says how to look for NAME; PACKAGE is Debian's (elsewhere NAME says what to install or load).
needs_list() {
    cat <<'END'
command  make                build-essential
command  cc                  build-essential
command  pkg-config          pkg-config
command  mpicc               libopenmpi-dev
command  mpirun              openmpi-bin
hdf5     parallel-HDF5       libhdf5-openmpi-dev
command  h5dump              hdf5-tools
module   openblas            libopenblas-dev
module   gsl                 libgsl-dev
module   libpng              libpng-dev
module   libjpeg             libjpeg-dev
module   jansson             libjansson-dev
module   libxxhash           libxxhash-dev
module   libutf8proc         libutf8proc-dev
module   openssl             libssl-dev
module   zlib                zlib1g-dev
module   libzip              libzip-dev
command  gnuplot             gnuplot-nox
command  perl                perl
command  prove               perl
fonts    DejaVu              fonts-dejavu-core
END
}

needs_met() { # needs_met KIND NAME
    case $1 in
        command) command -v "$2" > /dev/null ;;
        module) (unset PREFIX && pkg-config --exists "$2" 2> /dev/null) ;; # as the Makefile asks
        hdf5) scripts/make/hdf5.sh --cflags > /dev/null ;;
        fonts) [ -n "$(find /usr/share/fonts /usr/local/share/fonts "${CONDA_PREFIX:-}/fonts" -iname "$2*.ttf" -print -quit 2> /dev/null)" ] ;;
    esac
}

# Prints "NAME PACKAGE" of what is missing.
needs_missing() {
    local kind name package
    needs_list | while read -r kind name package; do
        needs_met "$kind" "$name" || printf '%s %s\n' "$name" "$package"
    done
}

needs_apt_twice() { # needs_apt_twice SUDO ARGUMENT...: one retry, because mirrors hiccup
    local sudo=$1
    shift
    # shellcheck disable=SC2086
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get -q "$@" || {
        printf 'apt-get %s failed; once more\n' "$1"
        sleep 3
        $sudo env DEBIAN_FRONTEND=noninteractive apt-get -q "$@"
    }
}

# Where $needs_log names a file, apt writes there, and only a failure shows its last lines.
needs_apt() { # needs_apt SUDO ARGUMENT...
    if [ -z "${needs_log:-}" ] || ! { mkdir -p "${needs_log%/*}" && : >> "$needs_log"; } 2> /dev/null; then
        needs_apt_twice "$@"
        return
    fi
    [ -n "${needs_announced:-}" ] || echo "installing the missing packages with apt-get, which writes to $needs_log"
    needs_announced=yes
    needs_apt_twice "$@" >> "$needs_log" 2>&1 || { tail -n 5 "$needs_log" >&2; return 1; }
}

needs_numpy() { "$1" -c 'import importlib.util as u, sys; sys.exit(not u.find_spec("numpy"))' 2> /dev/null; }

# Root gets optional packages, and so does a user who has just installed the others.
needs_try() { # needs_try PACKAGES [SUDO]
    command -v apt-get > /dev/null && { [ $# = 2 ] || { [ "$(id -u)" = 0 ] && needs_apt '' update; }; } || return 1
    # shellcheck disable=SC2086
    needs_apt "${2:-}" install -y --no-install-recommends $1
}

needs_optional() { # needs_optional [SUDO]
    needs_met module sentencepiece || [ -e /usr/include/sentencepiece_processor.h ] ||
        { [ "${SENTENCEPIECE:-}" != no ] && needs_try 'libsentencepiece-dev g++' "$@"; } ||
        echo 'SentencePiece (libsentencepiece-dev) is missing: only the texts of SigLIP and T5 need it'
    needs_numpy python3 || needs_numpy /usr/bin/python3 || needs_try 'python3-numpy python3-pandas' "$@" ||
        echo 'NumPy (python3-numpy) is missing: only rewards in Python need it'
}

# Installs what is missing and nothing else; where it may not, lists it and exits with status 2.
needs_install() { # needs_install yes|no
    local missing names packages sudo='' answer
    missing=$(needs_missing)
    if [ -z "$missing" ]; then
        printf 'everything needed is there\n'
        needs_optional
        # shellcheck disable=SC2034
        outcome="up to date"
        return
    fi
    names=$(printf '%s\n' "$missing" | cut -d ' ' -f 1 | paste -sd ' ')
    packages=$(printf '%s\n' "$missing" | cut -d ' ' -f 2 | sort -u | paste -sd ' ')
    command -v apt-get > /dev/null || die "missing: $names; expected them installed or loaded (module load ...)"
    if [ "$(id -u)" != 0 ]; then
        command -v sudo > /dev/null || die "missing: $names; expected root or sudo for: apt-get install $packages (without root: docs/running.md)"
        sudo=sudo
        if [ ! -t 0 ]; then
            sudo="sudo -n"
            $sudo true 2> /dev/null || die "missing: $names; run as root: apt-get install $packages (without root: docs/running.md)"
        fi
    fi
    [ -n "${needs_log:-}" ] || printf 'missing: %s\n' "$names"
    if [ "$1" = no ] && [ -t 0 ]; then
        read -r -p "apt-get install $packages? [Y/n] " answer
        case $answer in '' | [yY]*) ;; *) die "missing: $names; expected apt-get install $packages" ;; esac
    fi
    needs_apt "$sudo" update || die "apt-get update failed, expected to install: $packages"
    # shellcheck disable=SC2086
    needs_apt "$sudo" install -y --no-install-recommends $packages || die "apt-get install failed for: $packages"
    missing=$(needs_missing | cut -d ' ' -f 1 | paste -sd ' ')
    [ -z "$missing" ] || die "still missing after installation: $missing"
    needs_optional "$sudo"
}

# Installs programs that only developers need. Each is NAME, or NAME=PACKAGE where Debian's package has another name.
needs_commands() (
    commands=$*
    needs_list() { for word in $commands; do echo "command ${word%=*} ${word#*=}"; done; }
    needs_optional() { :; }
    needs_install yes
)
