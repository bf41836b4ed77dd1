# shellcheck shell=sh
# commands.t - an installation's commands and pages: where they work, what they say when something is missing, that no page leads nowhere.
. "$ORW_ROOT/tests/tap.sh"
needs gnuplot mpirun
unset ORW_DATA ORW_SITE XDG_DATA_HOME XDG_CONFIG_HOME MPIRUN
here=$PWD
prefix="$here/a prefix"
share=$prefix/share/orw
orw=$prefix/bin/orw
export HOME="$here/home"

mkdir -p "$share/jobs" "$share/results/published"
echo ORW_ACCOUNT=site > "$share/jobs/site.conf"
: > "$share/results/published/older"
run make -s -C "$ORW_ROOT" install-built BUILD="$BUILD" PREFIX="$prefix" SHARED=no
is "$status" 0 "make install, over an earlier one: $err"
is "$(find "$share/results" -name older)" "" "whose evidence is gone"
is "$(find "$share/data/models" -mindepth 1 -type d)" "" "fetched models stay behind"
: > file
fails "file: cannot be written, expected a PREFIX of yours" "a prefix that cannot be written" env -C "$ORW_ROOT" scripts/make/install.sh '' "$here/file/orw"

version=$(sed -n 's/^version: *//p' "$ORW_ROOT/CITATION.cff")
for program in "$prefix"/bin/* "$ORW_ROOT/reproduce.sh" "$ORW_ROOT/jobs/submit.sh"; do
    like "$("$program" --version)" "^${program##*/} $version (..*)$" "${program##*/} --version"
done
is "$("$orw" sample --version)" "$("$orw" --version)" "and so a command's"
is "$(ls "$share/packaging/licences")" "$(ls "$ORW_ROOT/packaging/licences")" "the licence texts go along"
is "$("$orw" home)" "$share" "orw home"

# ---- pages

is "$(find "$share" -name '*.md' -exec perl "$ORW_ROOT/tests/reproduce/links.pl" {} + 2>&1)" "" "no installed page has a dead link"
is "$(cat "$share/README.md" "$share"/docs/*.md "$share"/experiments/*/*.md "$prefix"/share/man/man1/* | grep -v 'source tree' |
    grep -E 'build/bin/[a-z]|\./reproduce\.sh|jobs/submit\.sh|data/fetch |^make (build|install|check)')" "" "or a command that only the source has"
cat > "$share/page.md" << 'END'
`./reproduce.sh verify` and `make lint`; [gone](src/a.c), [there](LICENSE).
```sh
make build
build/bin/theory experiments/theory/smoke.conf --set reward=command:examples/reward.py my/examples/reward.py
```
END
cat > expected << 'END'
`orw reproduce verify` and `make lint` (in the source tree); gone (in the source tree), [there](LICENSE).
```sh
# in the source tree: make build
theory /there/experiments/theory/smoke.conf --set reward=command:/there/examples/reward.py my/examples/reward.py
```
END
"$ORW_ROOT/scripts/make/install-pages.pl" "$share" /there page.md
is "$(cat "$share/page.md")" "$(cat expected)" "how a page is rewritten"

# ---- what is missing

mkdir few
for tool in bash sh env awk grep sed dirname basename readlink realpath id sort cut perl; do ln -s "$(command -v $tool)" few; done
fails "^orw reproduce: mpirun: not found.*MPIRUN=" "no launcher" env PATH="$here/few" "$orw" reproduce
rm few/perl
fails "^orw reproduce: perl: not found.*orw reproduce run works without" "no perl" env PATH="$here/few" MPIRUN=sh "$orw" reproduce
fails "^orw report: none: no results there" "no results" "$orw" report none
fails "two folders" "two folders" "$orw" report one --out two
fails "inside the installation" "called in the installation" env -C "$share" "$orw" reproduce
is "$(ls -d results none "$share/results/quick" 2> /dev/null)" "" "none of them has written anything"
mv "$share/scripts" away
fails "move an installation whole" "an installation that was moved in part" "$orw" reproduce
mv away "$share/scripts"
printf 'clean:\n\trm file\n' > Makefile
run "$orw" reproduce clean
is "$status $(ls file)" "0 file" "clean leaves a Makefile of the user's alone"

# ---- downloads

downloads=$HOME/.local/share/orw
mkdir -p "$downloads/cifar10" "$downloads/models"
for part in data_batch_1 data_batch_2 data_batch_3 data_batch_4 data_batch_5 test_batch; do
    head -c 3073 /dev/zero > "$downloads/cifar10/$part.bin"
done
is "$(ORW_CIFAR10_URL=file://$here/none "$orw" fetch cifar10)" "$downloads/cifar10: CIFAR-10 is there" "orw fetch works in the user's own folder"
fails "some/net: .*\(huggingface_hub\|HF_HUB_OFFLINE\)" "and reaches the client for models" env HF_HOME="$here/none" HF_HUB_OFFLINE=1 "$orw" fetch some/net
cp "$share/data/models/mnist-classifier_a.h5" "$downloads/models/fetched.h5"
run "$orw" info fetched
is "$status" 0 "where the programs look: $err"

# ---- an experiment of one's own, whose paths count from here even for the script of the source tree

mkdir mine
"$orw" export --images pictures/ sprites:1:64 2> /dev/null
sed 's/^set = sprites/set = folder:pictures/; s/^updates = 40/updates = 10/' "$share/experiments/finetune/smoke.conf" > mine/try-1.conf
printf '\n[experiment]\nname = bright\n' >> mine/try-1.conf
run "$ORW_ROOT/reproduce.sh" run --conf mine/try-1.conf --run orw-alpha0-seed1 --np 1 --quiet
is "$status $(cd results/try_1/bright/runs && echo orw-*)" "0 orw-alpha0-seed1" "--conf and --run: $err"
fails "no.key" "its faults are named before any work" "$orw" reproduce run --conf mine/try-1.conf --set no.key=1

svg_only
mkdir alone
cp -R results/try_1/bright alone
run "$orw" report alone
is "$status $(grep -o '<h1>.*</h1>' alone/report.html)" "0 <h1>Experiment report</h1>" "orw report names no profile of the suite: $err"
run "$orw" reproduce clean --conf mine/try-1.conf --out alone
is "$status $(find alone -name bright)" "0 alone/bright" "clean removes them and leaves the runs"

# ---- orw submit, with a SLURM that runs each job at once, from a copy of its script, and a launcher that only takes notes

mkdir slurm
for tool in squeue sinfo scancel; do echo '#!/bin/sh' > slurm/$tool; done
cat > slurm/sbatch << 'END'
#!/bin/sh
echo "$*" >> submitted
while :; do
    case $1 in --chdir=*) cd "${1#*=}" || exit ;; --*) ;; *) break ;; esac
    shift
done
cp "$1" spooled
shift
SLURM_JOB_ID=1 SLURM_NTASKS=1 SLURM_ARRAY_TASK_ID=1 bash spooled "$@" >> jobs.log 2>&1
echo 1
END
chmod +x slurm/*
PATH=$here/slurm:$PATH
like "$("$orw" submit smoke --only theory --dry-run)" --account=site "the site's settings have outlived the update"
mkdir -p "$HOME/.config/orw"
printf 'ORW_ACCOUNT=mine\nORW_LAUNCH="echo launched"\n' > "$HOME/.config/orw/site.conf"
run "$orw" submit smoke --only theory --out '5%j'
is "$status" 0 "orw submit: $err"
like "$(cat submitted)" "--chdir=$here .*--export=ALL .*--account=mine" "jobs run where the user stands, with the user's settings, and need no login shell"
like "$(cat submitted)" "--output=$here/5%%j/jobs/%x-%j" "a % in --out is not a pattern"
like "$(cat jobs.log)" "^launched -n 1 $prefix/bin/theory $share/experiments/theory/smoke.conf --out $here/5%j$" "a job finds program and profile"
like "$(cat jobs.log)" "^orw reproduce: $here/5%j: no results there" "the last one would draw"
fails "backslash" "a folder that SLURM cannot name" "$orw" submit smoke --out 'a\b'
mkdir -p moved/orw && ln -s gone moved/orw/site.conf
fails "moved/orw/site.conf: cannot be read" "a link to settings that are gone" env XDG_CONFIG_HOME="$PWD/moved" "$orw" submit smoke --dry-run
fails "none.conf: cannot be read" "settings that are not there" env ORW_SITE=none.conf "$orw" submit smoke
done_testing
