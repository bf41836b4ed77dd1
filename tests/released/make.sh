#!/bin/sh
# make.sh CHECKOUT FOLDER - makes FOLDER/files.tar.xz from FOLDER/tiny.conf with the programs of a release, which it builds in CHECKOUT.
# Once for each release: made again by later code, the files would prove nothing. 1 is of 0.1.0 (commit 54893197), 2 of 0.2.0 (78b991ee),
# 3 of 0.3.0 (69c82b77), 4 of 0.4.0 (1fa23401), 5 of 0.5.0 (d2931553).
set -eu
here=$(cd "$(dirname "$0")" && pwd) checkout=$(cd "$1" && pwd) folder=$(cd "$2" && pwd)
mkdir -p "$checkout/tests/released"
[ -e "$checkout/tests/released/adapters.c" ] || cp "$here/adapters.c" "$checkout/tests/released"
make -s -C "$checkout" build/bin/orw build/bin/finetune build/tests/released/adapters
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
PATH=$checkout/build/bin:$PATH
cp "$folder/tiny.conf" .

stop() { # stop OUT PLACE: as soon as that place has a checkpoint
    finetune tiny.conf --out "$1" &
    while [ ! -e "$1/finetune/$2/checkpoint.h5" ]; do kill -0 $!; done
    kill -USR1 $!
    wait $! || [ $? -eq 75 ]
    rm -f "$1/finetune/$2/checkpoint.previous.h5"
    [ -e "$1/finetune/$2/checkpoint.h5" ]
}
stop in-fit base
stop in-run runs/orw-alpha0.5-seed1
finetune tiny.conf --out whole
run=whole/finetune/runs/orw-alpha0.5-seed1
orw export $run/run.h5 metrics > metrics.tsv
orw export --images pixels.npy $run/samples/final.h5
orw export-weights $run/policy.h5 policy.safetensors
"$checkout/build/tests/released/adapters"
orw export-weights adapters.h5 adapters.safetensors --adapters
if [ -d "$checkout/tests/diffusion/noise" ]; then # 0.1.0 reads no folders of diffusers
    cp -R "$checkout/tests/diffusion/noise" pipeline
    orw import pipeline diffusion.h5
    orw sample diffusion.h5 diffusion.npy --count 4 --seed 3 --solver ab2 --steps 4
    rm -r pipeline
fi
{ echo 'span,height'; seq 30 | awk '{ print 1000 * $1 "," $1 % 7 + $1 / 100 }'; } > wings.csv
if [ -e "$folder/table.conf" ]; then # from 0.3.0 on
    cp "$checkout/examples/reward.py" .
    for kind in latent table; do finetune "$folder/$kind.conf" --out $kind; done
    orw sample "latent/${run#*/}/policy.h5" latent.npy --count 4 --seed 3 --steps 2
    orw export --rows rows.csv "table/${run#*/}/samples/final.h5"
fi
if [ -e "$folder/tune.options" ]; then # from 0.4.0 on; python3 needs NumPy
    cp "$folder/ledger.py" .
    xargs orw tune --calls 50 < "$folder/tune.options"
    rm -rf tuned/figures tuned/report.html __pycache__
fi
if [ -e "$folder/study.py" ]; then # from 0.5.0 on; python3 needs what the package needs
    PYTHONPATH=$checkout/python python3 - 48 < "$folder/study.py"
    orw sample drawn/policy.h5 drawn.npy --count 4 --seed 3
    rm -rf drawn/figures drawn/report.html
fi
rm tiny.conf
tar --owner=0 --group=0 --sort=name --exclude='*.lock' -cf - ./* | xz -9e > "$folder/files.tar.xz"
