#!/bin/sh
# migrate_sweep.t - configurations with the section [sweep] of versions up to 0.5.0, written by hand or stored in a run.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
needs xz
program=$BUILD/bin/text_image
runs() { "$program" "$@" --runs | sed 's/^--run //' | sort | xargs; }

printf '[parallel]\nshards = 1\n[sweep]\norw = 0\nraft = 0, 1\nreft =\nover =\nseeds = 4\n[also]\nlora =\n[variants]\nmethods = orw\n' > old.conf
"$program" old.conf --print-config > new.conf
is "$(grep -c '^\[\(sweep\|also\|variants\)' new.conf)" 0 "a printed configuration has none of the sections"
for config in old.conf new.conf; do
    is "$(runs $config)" "orw/alpha0-seed4 raft/alpha0-seed4 raft/alpha1-seed4" "$config: a method's key is a group"
    is "$(runs $config --set sweep.orw=3 --set sweep.raft= --set sweep.sft=1 --set sweep.seeds=7)" "orw/alpha3-seed7 sft/alpha1-seed7" \
        "--set changes, removes and adds one"
done
for key in sweep.over sweep.beside sweep.only sweep.tau also.lora variants.methods; do
    printf '[%s]\n%s = 1\n' "${key%.*}" "${key#*.}" > gone.conf
    fails "gone.conf:2: found $key.*run.NAME" "$key is refused with what replaces it" "$program" gone.conf --runs
done
fails "found sweep.rafft" "so is a misspelt method" "$program" old.conf --runs --set sweep.rafft=

program=$BUILD/bin/finetune
result=finetune/runs/orw-alpha0.5-seed1
stored() { "$BUILD/bin/orw" export --provenance "$1/$result/run.h5" | sed -n 's/^configuration\t//p' | sed 's/\\n/\n/g'; }
for version in "$ORW_ROOT"/tests/released/[0-9]*; do
    mkdir "$ORW_TEST_TMP/${version##*/}" && cd "$ORW_TEST_TMP/${version##*/}" && tar xJf "$version/files.tar.xz" || exit 2
    stored whole > stored.conf
    sed 's/^orw = .*/orw = 1, 2/; s/^beside =.*/beside = raft=0/' stored.conf > one-of-many.conf
    is "$(runs one-of-many.conf)" orw/alpha0.5-seed1 "format ${version##*/}: a stored configuration has one run, whatever its sweep"
    run "$program" stored.conf --out whole --complete
    is "$status" 0 "which is the stored one $out$err"
    run "$program" stored.conf --out again --set finetune.rounds=1 --set pretrain.updates=1
    exists again/$result/policy.h5 "and can be made again"
done
stored again > stored.conf
is "$(grep -c '^\[sweep' stored.conf) $(runs stored.conf)" "0 orw/alpha0.5-seed1" "a new run stores no sweep, and is its configuration's only run"
done_testing
