#!/usr/bin/env bash
# prompts.sh [OPTION...] - one policy for many texts (README.md here): gives ddpm-cifar10 an input for texts, fine-tunes it by prompts.conf, judges
# each policy on its prompts and on two that it never saw, and writes results/prompts/report.html. Options go to `./reproduce.sh run`.
# Complete runs are kept.
set -euo pipefail
unset CDPATH
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."
orw=${BUILD:-build}/bin/orw here=experiments/finetune runs=results/prompts/finetune/runs

case " $* " in
    *" --out"[\ =]*) echo "prompts.sh: found --out, expected none: the results go to results/prompts" >&2; exit 2 ;;
esac
[ -x "$orw" ] || ./reproduce.sh setup build
"$orw" condition ddpm-cifar10 $here/prompts.txt results/prompts-base.h5 --pace 64
./reproduce.sh run --profile prompts --only finetune "$@"

judge() { # judge RUN TABLE SAMPLES
    analysis/finetune/judge-prompts.pl "$orw" $runs/base/samples/final.h5 "$1/samples/final.h5" "$3" > "$1/$2.tsv.partial"
    mv "$1/$2.tsv.partial" "$1/$2.tsv"
}
for run in "$runs"/*-seed*[0-9]; do
    [[ -f $run/policy.h5 && $run != *.replaced-* && ! $run/unseen.tsv -nt $run/policy.h5 ]] || continue
    judge "$run" prompts "$run/samples/final.h5"
    "$orw" condition "$run/policy.h5" $here/prompts-unseen.txt "$run/unseen-policy.h5" > /dev/null
    "$orw" sample "$run/unseen-policy.h5" "$run/samples/unseen.h5" --count 40 --solver ab2 --steps 8 --seed 90001 --precision f32
    rm "$run/unseen-policy.h5"
    judge "$run" unseen "$run/samples/unseen.h5"
done
./reproduce.sh figures --profile prompts
