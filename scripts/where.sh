# where.sh - where reproduce.sh and jobs/submit.sh work, and where they find the rest. Sourced with $root, the folder that holds scripts/.
# shellcheck shell=bash disable=SC2034,SC2154 # shares its variables with them
#
# Called by their own names they work in the source tree. Called through `orw`, which sets ORW_BIN, they stay in the caller's folder:
# results go there, and relative paths count from there.
#   $tree     what to put before a path of the suite's own: nothing, or "$root/"
#   $bin      the folder of the programs
#   $rebuild  what to do if a program is missing

is_installed() { [ "$root" -ef "$root/../../share/orw" ] && [ -x "$root/../../bin/orw" ]; }
through_orw() { [ -n "$tree" ]; }

called_from=$PWD
rebuild='expected it built (./reproduce.sh build)'
if is_installed; then
    : "${ORW_BIN:=$(readlink -f "$root/../../bin")}"
    rebuild='expected it beside orw; install again'
fi
if [ -n "${ORW_BIN:-}" ]; then
    tree=$root/ bin=$ORW_BIN
else
    cd "$root" || exit 2
    BUILD=${BUILD:-build}
    tree='' bin=$BUILD/bin
fi
unset ORW_BIN # a script that one of ours starts decides for itself

print_version() { # print_version NAME
    if through_orw; then
        "$bin/orw" --version | sed -n "1s/^orw/$1/p"
    else
        printf '%s %s\n' "$1" "$(scripts/make/describe-build.sh --version)"
    fi
}

# What is written into an installation is lost with the next update.
refuse_installation() { # refuse_installation FOLDER
    is_installed || return 0
    case $(realpath -m "$1")/ in
        "$root"/*) die "$1: inside the installation; expected to be called in a folder of yours, or with --out DIR" ;;
    esac
}

# An experiment of one's own is a configuration file anywhere. Sets $own, its path, and $profile, its name as one word.
take_configuration() { # take_configuration FILE
    case $1 in /*) own=$1 ;; *) own=$called_from/$1 ;; esac
    [ -f "$own" ] || die "$1: no such file, expected a configuration"
    [ -z "$only" ] || die "--only: found with $1, expected one of the two"
    profile=$(basename "$own" .conf)
    profile=${profile//[!A-Za-z0-9_]/_}
}
