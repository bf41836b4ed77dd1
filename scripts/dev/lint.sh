#!/usr/bin/env bash
# lint.sh [FILE...] - in the root of a repository: lints the files named, or all code that lint-exempt.txt does not list. That list has
# the files of version 0.1.0, so no history is needed. Status 1 where a tool objects. `scripts/dev/lint.sh --setup` installs the tools.
set -euo pipefail
export LC_ALL=C.UTF-8
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
tools=(clang-format cppcheck shellcheck perl flake8 mypy)

die() {
    printf 'lint.sh: %s\n' "$*" >&2
    exit 2
}

if [ "${1:-}" = --setup ]; then
    # shellcheck source=scripts/needs.sh
    . "$here/../needs.sh"
    needs_commands "${tools[@]}"
    exit
fi
for tool in "${tools[@]}"; do
    command -v "$tool" > /dev/null || die "$tool: not found; scripts/dev/lint.sh --setup installs it"
done
if [ $# -eq 0 ]; then
    known=$(git ls-files --cached --others --exclude-standard -- ':!results' 2> /dev/null) || die "$PWD: no repository, expected one, or files"
    mapfile -t files < <(grep -v -x -F -f "$here/lint-exempt.txt" <<< "$known")
    set -- "${files[@]}"
fi

language_of() {
    case ${1##*/} in
        *.c | *.cc) echo c ;;
        *.h) echo header ;;
        *.t) echo test ;;
        *.sh | *.sbatch) echo shell ;;
        *.pl | *.pm) echo perl ;;
        *.py) echo python ;;
        *.*) ;;
        *) sed -n -E 's/^#!.*(perl|python).*/\1/p; s/^#!.*\b(ba)?sh\b.*/shell/p; q' "$1" ;;
    esac
}

c=() headers=() tests=() shell=() perl=() python=() typed=() package=()
for file; do
    if [ ! -f "$file" ] || [ -L "$file" ]; then continue; fi
    case $(language_of "$file") in
        c) c+=("$file") ;;
        header) headers+=("$file") ;;
        test) tests+=("$file") ;;
        shell) shell+=("$file") ;;
        perl) perl+=("$file") ;;
        python)
            python+=("$file")
            case $file in
                python/*) package=(python/orw) ;;
                tests/*) ;;
                *) typed+=("$file") ;;
            esac ;;
    esac
done

lint_layout() { clang-format --dry-run -Werror "$@"; }
# cppcheck does not see that the kernels' unrolled loops run. One configuration of the preprocessor keeps it quick.
lint_c() {
    cppcheck --quiet --std=c11 --error-exitcode=1 --inline-suppr --enable=warning,portability -D_GNU_SOURCE -Iinclude -Isrc \
        --suppress=missingIncludeSystem --suppress=unknownMacro --suppress='uninitvar:src/tensor/kernels_*.part.h' "$@"
}
lint_shell() { shellcheck --external-sources --source-path=SCRIPTDIR --format=gcc "$@"; }
# Tests hand their functions to `run` and `fails`, which shellcheck takes for code that is never reached (SC2317).
lint_tests() { lint_shell --shell=sh --exclude=SC2317 "$@"; }
lint_perl() {
    local file said status=0
    for file; do
        said=$(perl -Ianalysis/lib -c "$file" 2>&1) || true
        [ "$said" = "$file syntax OK" ] || { echo "$said"; status=1; }
    done
    return $status
}
lint_python() { flake8 --jobs=1 --max-line-length=160 --extend-ignore=E203 "$@"; }
# Without the types of what happens to be installed: the verdict is the same everywhere, and reading PyTorch's takes minutes.
lint_types() {
    mypy --disallow-untyped-defs --no-site-packages --ignore-missing-imports --follow-imports=silent --scripts-are-modules \
        --cache-dir=/dev/null --no-error-summary "$@"
}
lint_package() { mypy --strict --no-site-packages --ignore-missing-imports --cache-dir=/dev/null --no-error-summary "$@"; }

failed=()
lint() { # lint KIND FILE...
    [ $# -gt 1 ] || return 0
    echo "lint: $1, $(($# - 1)) files"
    "lint_$1" "${@:2}" || failed+=("$1")
}
lint layout "${c[@]}" "${headers[@]}"
lint c "${c[@]}"
lint shell "${shell[@]}"
lint tests "${tests[@]}"
lint perl "${perl[@]}"
lint python "${python[@]}"
lint types "${typed[@]}"
lint package "${package[@]}"
[ ${#failed[@]} -eq 0 ] || { echo "lint.sh: failed: ${failed[*]}" >&2; exit 1; }
