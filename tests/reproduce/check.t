#!/bin/sh
# check.t - the stage check makes the tests' Python environment once, and goes on without it except in CI. python3 and the tests are stand-ins.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
unset ORW_VENV CI BUILD
mkdir tree tools
for part in reproduce.sh scripts python pyproject.toml CITATION.cff; do cp -R "$ORW_ROOT/$part" tree; done
echo 'needs_install() { :; }' > tree/scripts/needs.sh
cat > tools/make << 'END'
#!/bin/sh
echo "tests with $ORW_VENV"
END
cat > tools/python3 << 'END'
#!/bin/sh
case $2 in
    venv) mkdir -p "$3/bin" && cp "$0" "$3/bin/python" ;;
    pip) echo "pip installs" && [ -z "${OFFLINE:-}" ] ;;
esac
END
chmod +x tools/*
check() { # check [VARIABLE=VALUE...]: prints the status, the number of installations, and the environment that the tests got
    run env PATH="$PWD/tools:$PATH" "$@" tree/reproduce.sh check
    echo "$status $(grep -c '^pip installs' tap.out) $(sed -n 's/^tests with //p' tap.out)"
}
venv=$(pwd -P)/tree/build/python

is "$(check ORW_VENV=/mine)" "0 0 /mine" "the user's environment is left as it is"
is "$(check OFFLINE=1)" "0 1 /nonexistent" "where pip fails, the tests run without an environment"
is "$(check OFFLINE=1 CI=true)" "2 1 " "except in CI"
is "$(check)" "0 1 $venv" "the environment is made and handed to the tests"
is "$(check)" "0 0 $venv" "a second time nothing is installed"
sed -i 's/^version: /&1/' tree/CITATION.cff
is "$(check)" "0 1 $venv" "another version is installed again"
done_testing
