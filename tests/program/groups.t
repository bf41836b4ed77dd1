# groups.t - sections [run.NAME]: which runs they make, how one is chosen, what --list says of it, and what is refused.
# shellcheck shell=sh disable=SC1091,SC2154
. "$ORW_ROOT/tests/tap.sh"
program=$BUILD/bin/finetune
{
    sed '/^\[run\]/,$d' "$(tiny_sprites finetune)"
    printf '[run.collapse]\nmethod = orw\nalpha  = 0, 0.30\nseed   = 1, 2\nweight.tau = 9\n'
    printf '[run.rates]\nmethod = orw, raft\nfinetune.rate = 1e-4, 2e-4 # two\n[run]\nseeds = 5\n'
} > my.conf
mine() { "$program" my.conf --set pretrain.updates=2 --set finetune.rounds=1 --set finetune.batch=8 --set evaluate.count=8 --set solver.steps=2 "$@"; }
names() { mine --runs "$@" | sed 's/^--run //' | paste -sd ' '; }
states() { mine --list --run collapse "$@" | awk 'NR > 1 { print $3 }' | paste -sd ' '; }

is "$(names --run collapse)" "collapse/alpha0-seed1 collapse/alpha0.3-seed1 collapse/alpha0-seed2 collapse/alpha0.3-seed2" "a group is the product of its lists"
is "$(names --run rates)" "rates/orw-rate1e-4-alpha0-seed5 rates/orw-rate2e-4-alpha0-seed5 rates/raft-rate1e-4-alpha0-seed5 rates/raft-rate2e-4-alpha0-seed5" \
    "a name has what differs in the group; alpha and seeds have defaults"
is "$(mine --runs | while read -r option name; do mine --runs "$option" "$name"; done)" "$(mine --runs)" "each line of --runs selects its run alone"
is "$(names --run orw-tau9-alpha0-seed2,new --set run.new.method=sft --set run.seeds=7)" "collapse/alpha0-seed2 new/alpha0-seed7" "by folder; a group made by --set"
is "$(names --run collapse --set run.collapse.alpha=2)" "collapse/alpha2-seed1 collapse/alpha2-seed2" "--set replaces a list"
mine --print-config > printed.conf
is "$("$program" printed.conf --list)" "$(mine --list)" "the printed configuration has the same runs"
is "$(states) $(find . -name results)" "missing missing missing missing " "--list makes nothing"

run mine --run collapse/alpha0.3-seed2
runs=results/finetune/runs
is "$status $(cd $runs && echo *)" "0 base orw-tau9-alpha0.3-seed2" "--run makes that one"
run "$BUILD/bin/orw" export --provenance $runs/orw-tau9-alpha0.3-seed2/run.h5
like "$out" '^run.group.collapse$' "its file says its group"
like "$out" '^run.weight.tau.9$' "and its keys"
mkdir $runs/orw-tau9-alpha0-seed1 && : > $runs/orw-tau9-alpha0-seed1/checkpoint.h5
is "$(states)" "interrupted missing missing complete" "--list tells the states apart"
is "$(states --set finetune.rate=0.1)" "interrupted missing missing stale" "with other settings a run is stale"
is "$(states --set pretrain.seed=9)" "interrupted missing missing stale" "and with another base model"

mine --run steps --set run.steps.method=orw --set run.steps.solver.steps=3 --quiet
mine --run steps --set run.steps.method=orw --set solver.steps=3 --out whole --quiet
is "$("$BUILD/bin/orw" export $runs/orw-steps3-alpha0-seed5/run.h5 evaluation | cut -f 1-7)" \
    "$("$BUILD/bin/orw" export whole/finetune/runs/orw-alpha0-seed5/run.h5 evaluation | cut -f 1-7 | grep . || echo none)" "a group's solver counts from the first evaluation on"

printf '[run]\nseeds = 1\n[run.raft]\nby_request = true\nmethod = raft\n[run.more]\nby_request = true\nmethod = orw\nalpha = 3\n[run.orw]\nmethod = orw\n' > request.conf
requested() { "$program" request.conf --runs "$@" | sed 's/.*[ =]//' | xargs; }
is "$(requested)" orw/alpha0-seed1 "groups by request are left out"
is "$(requested --set weight.tau=2 --set raft.keep=0.5)" orw/alpha0-seed1 "also where --set changes all groups"
is "$(requested --run raft,more/alpha3-seed1)" "raft/alpha0-seed1 more/alpha3-seed1" "--run names them"
for change in run.raft.alpha=0 run.raft.by_request=false; do
    is "$(requested --set $change)" "raft/alpha0-seed1 orw/alpha0-seed1" "--set $change asks for the group"
done
is "$(requested --set run.orw.alpha=3 --run orw/alpha3-seed1)" orw/alpha3-seed1 "an ordinary group may have the same run"
is "$(requested --set run.raft.by_request=False --set run.more.by_request=TRUE --set run.controls=True --set run.orw.finetune.clamp=True,FALSE)" \
    "$(requested --set run.raft.by_request=false --set run.more.by_request=true --set run.controls=true --set run.orw.finetune.clamp=true,false | grep clamptrue || echo none)" \
    "True and FALSE, as Python and spreadsheets write them, name the same runs"
like "$("$program" request.conf --print-config --set checkpoint.keep=TRUE)" '^keep = true' "and are printed in lower case"
fails "by_request.*--run" "nothing but groups by request" "$program" request.conf --runs --set run.orw.by_request=true
fails "by_request: found 'maybe'" "neither true nor false" "$program" request.conf --runs --set run.orw.by_request=maybe
is "$(requested --set run.seeds_by_request=1,7,8)" orw/alpha0-seed1 "seeds by request are left out"
is "$(requested --set run.seeds_by_request=1,7,8 --run raft,orw/alpha0-seed7,orw-alpha0-seed1)" "orw/alpha0-seed1 orw/alpha0-seed7 raft/alpha0-seed1" \
    "--run names their runs, but a group does not bring them"
is "$(requested --set run.seeds_by_request=7 --run orw,raft/alpha0-seed7 --control)" "orw/alpha0-seed1 raft/alpha0-seed7 no-reward/orw-tau0-alpha0-seed1" \
    "nor their controls"
fails "no group or run 'orw/alpha0-seed9'" "any other seed" "$program" request.conf --runs --set run.seeds_by_request=7 --run orw/alpha0-seed9
fails "seeds_by_request: found '7 8'" "no list" "$program" request.conf --runs --set 'run.seeds_by_request=7 8'

refused() { # refused LINES MESSAGE
    printf '%b\n' "$1" > bad.conf
    fails "bad.conf:$2" "$2" "$program" bad.conf --out none
}
a='[run.a]\nmethod = orw'
refused '[runs.a]\nmethod = orw' "1: found the section .runs.a., expected .run.a."
refused "$a\nweight.tua = 1" "3: unknown key 'weight.tua', the nearest one is 'weight.tau'"
refused "$a\ntau = 1" "3: unknown key 'tau', the nearest one is 'weight.tau'"
refused "[run.a]\nalpha = 1" "1: .run.a. has no method"
refused "$a\n[run.b]" "3: .run.b. has no method"
refused "[run.a]\nmethod = none" "2: method: found 'none'"
refused "$a\nweight.tau = 10\n[run.b]\nmethod = orw\nweight.tau = 1e1" "4: found the run orw-tau1e1-alpha0-seed1 a second time, first at bad.conf:1"
refused "$a\nalpha = $(seq -s , 64)\nseed = $(seq -s , 64)\n[run.b]\nmethod = raft" "5: with .run.b. there are more than 4096 runs"
refused "$a\nweight.tau = 1e+2" "3: weight.tau: found '1e+2', expected lower-case"
refused "$a\nalpha = 1, 1.0" "3: alpha: found 1.0 twice"
refused "$a\nalpha = 0 1" "3: run.alpha = .0 1.: expected a finite real"
refused "$a\nalpha =" "3: alpha: found nothing"
refused "$a\nmethod = raft" "3: run.a.method is given a second time, first at bad.conf:2"
refused "$a\n[run.a]" "3: run.a is given a second time"
refused "$a\nraft.keep = 0.5" "3: found 'raft.keep=0.5' for runs of orw"
refused "$a\nexperiment.name = b" "3: found experiment.name, which is about the whole experiment"
refused "$a\nseeds = 1" "3: found seeds, which is about the whole experiment"
refused "$a\nmodel.channels = [16,32" "3: model.channels: found '.16', expected . at its end"
refused "$a\nreward = brightness," "3: reward: found '', expected lower-case"
refused "$a\npretrain.rate = 1e+0" "3: pretrain.rate: found '1e+0', expected lower-case"
refused "[run.My runs]" "1: found the group 'My runs'"
refused "[run.tau0.5]" "1: found the group 'tau0.5'"
fails "no group .*'colapse'.*nearest.*'collapse'" "--run of no group" mine --run colapse --out none
fails "run.seed: found 7, which is for a group to say" "a seed outside a group" mine --set run.seed=7 --out none
fails "nft.beta: found 3, but no run is of nft" "a key that no run reads" mine --set nft.beta=3 --out none
is "$(names --set raft.keep=0.5 --run collapse/alpha0-seed1)" collapse/alpha0-seed1 "but one that another task's run reads is taken"
is "$(find . -name none)" "" "what is refused makes nothing"
done_testing
