# stage-check.sh - the stage that runs the tests, and the Python that they need. Sourced by reproduce.sh.
# shellcheck shell=bash disable=SC2154 # shares its variables with reproduce.sh

# Debian packs venv apart from python3. Where apt cannot be used, only this subshell ends.
# shellcheck disable=SC2317 # needs_install calls these functions
install_venv() ( # install_venv yes|no
    needs_list() { echo 'python venv python3-venv'; }
    needs_met() { python3 -c 'import ensurepip' 2> /dev/null; }
    needs_optional() { :; }
    needs_met || needs_install "$1"
)

# An environment that the user names is used as it is.
prepare_python() {
    [ -z "${ORW_VENV:-}" ] || return 0
    ORW_VENV=$(realpath -m "$BUILD/python")
    export ORW_VENV
    if install_venv "$yes" && attend TERM "$root/scripts/dev/python.sh" "$ORW_VENV"; then return; fi
    go_on
    [ "${CI:-}" != true ] || die "$ORW_VENV: the Python package was not installed, expected it with CI=true"
    ORW_VENV=/nonexistent # a half-made environment would hide the system's NumPy
    say "The Python package was not installed; the tests that need it will be skipped."
}

stage_check() {
    stage_setup
    if through_orw; then
        check_data
        attend TERM "$root/scripts/self-check.sh" "$bin"
        return
    fi
    begin check "$(cores)"
    prepare_python
    attend TERM make --no-print-directory -j "$current_ranks" BUILD="$BUILD" CFLAGS_EXTRA="$(compiler_flags)" check
    finish
}
