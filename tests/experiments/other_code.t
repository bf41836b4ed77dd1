# other_code.t - results that were made by other code, or on another machine, than is at work now: told, and refused by --strict.
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
. "$ORW_ROOT/tests/experiments/places.sh"

# ---- another instruction set
isa=$("$BUILD/bin/orw" info 2> /dev/null | sed -n "s/^  isa *//p")
if [ "$isa" != portable ]; then
    stop elsewhere
    once_portable() { ORW_KERNEL=portable once "$@"; }
    once_portable elsewhere --set finetune.updates_per_round=40
    "$BUILD/bin/orw" export --provenance elsewhere/$one/policy.h5 > about
    like "$(cat about)" "^changes.at round [1-5]: isa = $isa, now portable" "a run that went on elsewhere names both instruction sets"
else
    skip "there is one instruction set only"
fi

# ---- other code
make=$(command -v make) || skip_all "make is not installed"
mkdir tree
(cd "$ORW_ROOT" && tar -cf - Makefile include src experiments python scripts) | tar -xf - -C tree
flags=$(sed -n "s/.*-Wvla *//; s/ *$//p" "$BUILD/flags")
if ! grep -q -e ' -Ibuild/include ' "$BUILD/flags" || grep -q -e -fsanitize "$BUILD/flags"; then
    skip "the build has other flags or another folder than the default: all of it would have to be made again"
    done_testing
fi
mkdir -p tree/build/bin
cp -a "$BUILD/obj" "$BUILD/flags" "$BUILD/include" "$BUILD/liborw.a" tree/build/
find tree -name '*.[ch]' -exec touch -d '2020-01-01' {} +
echo '/* another reward */' >> tree/src/reward/even_digit.c
"$make" -C tree BUILD=build CFLAGS_EXTRA="$flags" build/bin/target_image > make.log 2>&1
is $? 0 "the reward's code is changed"
like "$(cat make.log)" "even_digit.c" "and what depends on it is built again"
[ "$(grep -c '^cc ' make.log)" -lt 10 ]
report $? "and no more" || tap_show log "$(head -n 20 make.log)"
once out --set weight.tau=7
before=$(state out)
ours=$program
program=tree/build/bin/target_image
once out --set weight.tau=7
is "$status" 0 "results by other code are kept"
is "$(state out)" "$before" "as they are"
is "$(printf '%s\n' "$err" | grep -c 'by other code (sources')" 1 "it is said, once"
like "$err" "^warning: out/target_image/base .*other code (sources [0-9a-f]*, .* [0-9a-f]*).* kept" "of the first"
like "$err" "^warning: out/target_image: 5 of .*other code" "and how many they are"
once out --set weight.tau=7 --strict
is "$status" 2 "--strict refuses"
is "$(printf '%s\n' "$err" | grep -vc '^data: ')" 1 "in one line, beside that on the data"
like "$err" "orw: error: out/target_image/base was made by other code" "which says what"
is "$(state out)" "$before" "and nothing is made"
once out --set weight.tau=8
"$BUILD/bin/orw" export --provenance out/$one/run.h5 > about
like "$(cat about)" "^sources.base" "what is made from such a model says so"
like "$(cat about)" "^sources.classifier_a" "of each"
program=$ours
once out --set weight.tau=7 --stage rewards --strict
is "$status" 0 "--strict has nothing against what the same code has made: $err"
stop went
program=tree/build/bin/target_image
once went --set finetune.updates_per_round=40 --strict
is "$status" 2 "--strict: not gone on with, either"
once went --set finetune.updates_per_round=40
is "$status" 0 "else it goes on"
"$BUILD/bin/orw" export --provenance went/$one/policy.h5 > about
like "$(cat about)" "^changes.at round [1-5]: sources = [0-9a-f]*, now [0-9a-f]*" "and the result says by which code from where on"

# ---- --redo
groups() {
    run "$program" groups.conf --out redone "$@"
    find redone -name policy.h5 -newer mark | sed 's,.*/runs/,,; s,/.*,,' | sort | xargs > made
    touch mark
}
cat > groups.conf << END
inherit = $config
pretrain.batch = 8
parallel.shards = 2
finetune.rounds = 1
finetune.batch = 8
evaluate.count = 8
solver.steps = 2
[run.mine]
method = raft
seed = 1
[run.theirs]
method = reft
seed = 1
END
touch mark
program=$ours
groups --run mine,theirs
program=tree/build/bin/target_image
groups --run mine,theirs --redo mine --jobs 1
is "$status $(cat made) $(moved redone)" "0 raft-alpha0-seed1 runs/raft-alpha0-seed1.replaced-1" "--redo makes one group again"
groups --run mine,theirs --redo mine
is "$status $(cat made)" "0 " "and only once for the same code"
groups --redo nobody
like "$status $err" "^2 .*--redo.*nobody" "an unknown group is refused"
done_testing
