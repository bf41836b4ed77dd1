# sweep_keys.t - sweep.*, also.* and variants.methods make the runs that they made before there were groups, in files and by --set.
# shellcheck shell=sh disable=SC1091,SC2154
. "$ORW_ROOT/tests/tap.sh"
folders() { "$@" --list | awk 'NR > 1 { print $4 }' | LC_ALL=C sort | paste -sd ' '; }

while read -r line; do
    case $line in
        '#'*) ;;
        '== '*) name=${line#== }; printf '[parallel]\nshards = 1\n' > released.conf ;;
        '> '*) is "$(folders "$BUILD/bin/${name% *}" released.conf)" "${line#> }" "released: $name" ;;
        *) printf '%s\n' "$line" >> released.conf ;;
    esac
done < "$ORW_ROOT/tests/program/released-sweeps.txt"

# ---- a command means the same on a file of either form
printf '[sweep]\norw = 0\noffline = 1\nbeside = orw=0 tau=9 seeds=2\nseeds = 1\n[also]\nlora = 1\n' > old.conf
printf '[run]\nseeds = 1\n[run.orw]\nmethod = orw\n[run.offline]\nmethod = offline\nalpha = 1
[run.hot]\nmethod = orw\nweight.tau = 9\nseed = 2\n[run.lora]\nmethod = orw\nalpha = 1\nadapters = true\n' > new.conf
program=$BUILD/bin/text_image
makes() { # makes FOLDERS ASSIGNMENT...
    expected=$1
    shift
    for assignment; do set -- "$@" --set "$assignment"; shift; done
    "$program" new.conf "$@" --print-config > printed.conf
    is "$(folders "$program" old.conf "$@")|$(folders "$program" new.conf "$@")|$(folders "$program" printed.conf)" "$expected|$expected|$expected" "$*"
}
makes "orw-alpha3-seed7 orw-lora-alpha1-seed7 orw-tau9-alpha0-seed2" sweep.orw=3 sweep.offline= sweep.seeds=7
makes "offline-tau2-alpha1-seed1 orw-lora-alpha1-seed1 orw-tau2-alpha0-seed1 orw-tau9-alpha0-seed2" sweep.tau=2
makes "orw-alpha0-seed1 raft-alpha0.5-seed3" sweep.offline= also.lora= "sweep.beside=raft=0.5 seeds=3" raft.keep=0.5
makes "nft-beta3-alpha0-seed1 nft-beta3-alpha1-seed1" "sweep.only=nft=0,1 nft.beta=3" sweep.beside=raft=0
makes "orw-refresh2-tau3-rate0.1-alpha0-seed1" sweep.offline= also.lora= sweep.beside= sweep.over=weight.tau=7/behaviour.refresh=2 "sweep.weight.tau= 3" sweep.rate=0.1
makes "orw-shards1-alpha0-seed1" sweep.offline= also.lora= sweep.beside= sweep.over=weight.tau=7 sweep.tau= sweep.shards=1
makes "raft-alignment-alpha0-seed1 raft-lora-alpha1-seed1 raft-preference-alpha0-seed1" sweep.orw= sweep.offline= sweep.beside= \
    variants.methods=raft also.rewards=0 reward=detection

own_seed() { "$program" old.conf --set "sweep.beside=orw=0 seeds=4" "$@"; }
is "$(own_seed --runs | head -n 1)" "--set sweep.orw=0 --set sweep.seeds=1 --set run.only=orw/alpha0-seed1" "--runs answers with --set options"
# shellcheck disable=SC2086 # the words of a line are options
is "$(own_seed --runs | while read -r line; do own_seed --run lora $line --runs; done)" "$(own_seed --runs)" "each of which selects its run alone"
is "$("$program" "$ORW_ROOT/experiments/text_image/smoke.conf" --runs | cut -d ' ' -f 1 | sort -u)" --set "as it does for the suite's profiles"

refused() { fails "$2" "$1" "$program" old.conf --runs --set "$1"; }
many=1,2,3,4,5,6,7,8,9
for text in weight.tau= weight.tau tau=1 'weight.tau=1;2' /weight.tau=1 'weight.tau=1,' weight.tau=1/ weight.tau=1,1.0 weight.tau=1/weight.tau=2 \
    weight.tau=1E1 weight.tau=1e+1 pretrain.rate=1e-4 evaluate.count=64 run.alpha=1 weight.tua=1; do
    refused "sweep.over=$text" "sweep.over: "
done
refused "sweep.over=weight.tau=$many/behaviour.refresh=$many/finetune.rounds=$many/finetune.warmup=$many" "more than 4096 runs"
refused sweep.over=finetune.batch=31 "finetune.batch: found 31, expected a multiple"
refused sweep.seeds=1,1 "found 1 twice"
refused sweep.taw=1 "unknown key 'sweep.taw'"
refused sweep.tau=1/2 "expected values with commas between"
refused "sweep.only=nft=0 | nft=0" "found the run nft-alpha0-seed1 a second time"
refused "sweep.beside=tau=3 | orw=0 tau=1" "sweep.beside: 'tau=3': found no method"
refused sweep.beside=orw "sweep.beside: 'orw': found 'orw', expected METHOD=ALPHAS"
refused "sweep.beside=orw=0 taw=4" "sweep.beside: 'orw=0 taw=4': unknown key 'sweep.taw'"

# ---- an added method has the axes of the file
printf '[sweep]\norw = 0\ntau = 2, 3\nseeds = 1\n' > old.conf
printf '[run]\nseeds = 1\n[run.orw]\nmethod = orw\nweight.tau = 2, 3\n' > new.conf
makes "raft-tau2-alpha1-seed1 raft-tau3-alpha1-seed1" sweep.orw= sweep.raft=1
makes "orw-tau5-alpha0-seed1 raft-tau5-alpha1-seed1" sweep.raft=1 sweep.tau=5
done_testing
