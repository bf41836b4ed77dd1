# shared.t - the runs of an experiment as a job array has them: what --runs prints, what --complete tells, and programs that work side
# by side with --shared, each on a run of its own.
. "$ORW_ROOT/tests/tap.sh"

program=$BUILD/bin/target_image
config=$("$ORW_ROOT/tests/smoke" smoke tiny)
tiny='--set pretrain.warmup=0 --set finetune.rounds=20
    --set finetune.batch=16 --set evaluate.count=16 --set solver.steps=2
    --set checkpoint.rounds=1 --set evaluate.every=100 --set samples.every=0'
needs h5diff

# orw WORD...: the driver on one rank.
# shellcheck disable=SC2086
orw() { "$program" "$config" $tiny "$@"; }
only() { printf -- '--set sweep.orw=%s --set sweep.offline=%s --set sweep.seeds=%s' "$1" "$2" "$3"; }
files() { find "$1" -type f -exec ls -l --time-style=full-iso {} + | sort; }
# same A B NAME: the same HDF5 files, equal but for timings and provenance.
same() {
    different=
    [ "$(cd "$1" && find . -name '*.h5' | sort)" = "$(cd "$2" && find . -name '*.h5' | sort)" ] || different="list of files"
    for file in $(cd "$1" && find . -name '*.h5' | sort); do
        said=$(h5diff -c --exclude-path /provenance --exclude-path /timing "$1/$file" "$2/$file" 2>&1) && [ -z "$said" ] ||
            different="$different $file"
    done
    is "$different" "" "$3"
}

# ---- runs with keys of their own (tests/program has which runs there are)

run "$BUILD/bin/theory" "$ORW_ROOT/experiments/theory/smoke.conf" --runs
is "$status:$out" "0:" "an experiment without groups has none"
orw --out beside --set sweep.orw=0 --set run.seeds=1 --set finetune.rounds=1 --set run.offline.alpha=0 --set run.offline.weight.tau=2 > beside.log 2>&1
is "$? $(find beside/target_image/runs -name policy.h5 | sort | sed 's,.*runs/,,; s,/.*,,' | tr '\n' ' ')" "0 base offline-tau2-alpha0-seed1 orw-alpha0-seed1 " "both are made"

orw --out over --set sweep.orw=0 --set sweep.offline= --set sweep.seeds=1 --set finetune.rounds=1 --set run.orw.weight.tau=2,3 > over.log 2>&1
is "$? $(cd over/target_image/runs && echo *)" "0 base orw-tau2-alpha0-seed1 orw-tau3-alpha0-seed1" "each value has a run of its own"
for tau in 2 3; do
    run "$BUILD/bin/orw" export --provenance over/target_image/runs/orw-tau$tau-alpha0-seed1/policy.h5
    like "$out" "^run.tau.$tau\$" "made with that value"
    like "$out" "^run.name.orw-tau$tau-alpha0-seed1\$" "whose provenance has its name"
    like "$out" "^run.setting.orw-tau$tau\$" "and what it shares with other alphas and seeds"
    like "$out" "^run.weight.tau.$tau\$" "and what it overrides"
    like "$(cat over.log)" "^orw-tau$tau-alpha0-seed1: round" "and whose line of progress says so"
    like "$out" "weight.tau = $tau" "which it depends on"
done
cmp -s over/target_image/runs/orw-tau2-alpha0-seed1/policy.h5 over/target_image/runs/orw-tau3-alpha0-seed1/policy.h5
[ $? -eq 1 ]
report $? "and shows in it"

# ---- complete or not

run orw --complete --out out
is "$status:$out" "3:out/target_image/base: not complete" "--complete: status 3, and what is missing first"
[ ! -e out ]
report $? "nothing was made"
orw --stage rewards --out out > models.log 2>&1
is $? 0 "models"
run orw --complete --stage rewards --out out
is "$status" 0 "--complete: they are there"
run orw --complete --stage rewards --out out --set pretrain.updates=5
is "$status:$out" "3:out/target_image/base: not complete" "with other settings they are not"
[ ! -e out/target_image/base.replaced-1 ]
report $? "and are left where they are"
cp -r out plain

# ---- questions need no MPI, and no launcher that works

broken() { OMPI_MCA_plm_rsh_agent=/nonexistent OMPI_MCA_btl=nonexistent OMPI_MCA_pml=nonexistent orw "$@"; }
for question in --runs --print-config --help --markdown '--complete --stage rewards --out out'; do
    # shellcheck disable=SC2086
    run orw $question
    expected="$status:$out"
    # shellcheck disable=SC2086
    run broken $question
    is "$status:$out" "$expected" "$question: answered where MPI cannot start"
    if [ -w /dev/full ]; then
        [ -n "$out" ] || continue # --complete, where all is there
        # shellcheck disable=SC2086
        said=$(orw $question 2>&1 > /dev/full)
        is "$?:$said" "2:orw: error: standard output: cannot be written" "$question: a full disk is an error"
    fi
done
launcher=$ORW_MPIRUN
is "$($launcher -n 2 "$program" --help | wc -l)" "$("$program" --help | wc -l)" "of two processes one answers"

# ---- settings that make no run

for empty in "sweep.seeds=" "sweep.seeds= --runs" "sweep.orw= --set sweep.offline=" "sweep.orw= --set sweep.offline= --runs"; do
    # shellcheck disable=SC2086
    fails "found no run at all" "--set $empty: refused" orw --out out --set $empty
done
run orw --stage rewards --out out --set sweep.orw= --set sweep.offline=
is "$status" 0 "nothing is needed of the sweep where no run is asked for"
like "$err" "^out/target_image: complete .*--stage rewards" "what is complete is said, and where it is"
fails "--out: found ''" "no name for the folder" orw --out ''

# ---- side by side

# begin WORD...: a program that stops in its tracks once it has a checkpoint of $place.
begin() {
    # shellcheck disable=SC2086
    "$program" "$config" $tiny --out out "$@" > long.log 2>&1 &
    victim=$!
    while [ ! -e "out/target_image/runs/$place/checkpoint.h5" ] && kill -0 $victim 2> /dev/null; do sleep 0.02; done
    kill -STOP $victim
}
end() {
    kill -9 "$victim"
    wait "$victim" 2> /dev/null
}
victim=''
trap '[ -z "$victim" ] || kill -9 $victim 2> /dev/null' EXIT
place=orw-alpha0.3-seed1
# shellcheck disable=SC2046
begin $(only 0.3 '' 1) --shared
# shellcheck disable=SC2046
fails 'out/target_image/runs/orw-alpha0.3-seed1: another program is at work there' "the same run: refused" \
    orw $(only 0.3 '' 1) --shared --out out
fails 'out/target_image: another program is at work there' "without --shared: refused" orw --out out
# shellcheck disable=SC2046
run orw $(only 0 '' 1) --shared --out out
is "$status" 0 "another run: done meanwhile"
[ ! -e out/target_image/runs/$place/policy.h5 ] && kill -0 "$victim" 2> /dev/null
report $? "beside the first one"
# shellcheck disable=SC2046
run orw $(only 0 '' 1) --complete --shared --out out
is "$status" 0 "it is complete"
end
rm -r out/target_image/runs/orw-alpha0.3-seed1
before=$(files out)
# shellcheck disable=SC2046
run orw $(only 0 '' 1) --shared --out out
is "$status:$(files out)" "0:$before" "once more: nothing is touched"
# shellcheck disable=SC2046
orw $(only 0 '' 1) --out plain > plain.log 2>&1
same plain out "the bits of a program that worked alone"

# ---- a program that is alone keeps the others out

place=orw-alpha0.3-seed2
# shellcheck disable=SC2046
begin $(only 0.3 '' 2)
# shellcheck disable=SC2046
fails 'out/target_image: another program is at work there' "--shared beside it: refused" orw $(only 0 '' 3) --shared --out out
end
done_testing
