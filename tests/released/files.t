#!/bin/sh
# files.t - what each released format version has stored (N/files.tar.xz, by make.sh) is opened, gone on with and drawn.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
no_mpi_daemon
needs xz
! command -v gnuplot > /dev/null || svg_only
orw=$BUILD/bin/orw
one=finetune/runs/orw-alpha0.5-seed1
digest() { "$orw" info "$1" | grep 'parameters@xxh64' | awk '{ print $2 }' | grep . || echo "no digest of $1"; }
finetune() { run "$BUILD/bin/finetune" "$version/tiny.conf" "$@"; }
# as_then RESULTS TOLERANCE NAME: every number of the release's table, by the name of its column. Other CPUs round otherwise.
as_then() {
    "$orw" export "$1/$one/run.h5" metrics | awk -F '\t' -v tolerance="$2" '
        FNR == 1 { file++; split($0, name); next }
        { for (i = 1; i <= NF; i++) if (file == 1) then[FNR, name[i]] = $i; else now[FNR, name[i]] = $i }
        END {
            for (at in then) {
                if (!(at in now) || (now[at] ~ /nan/) != (then[at] ~ /nan/)) exit 1
                if (then[at] !~ /nan/ && (now[at] - then[at]) ^ 2 > tolerance ^ 2 * (1e-4 + then[at] ^ 2)) exit 1
                compared++
            }
            exit compared < 100
        }' metrics.tsv -
    report $? "$3"
}
# Of two files .npy, within a grey level.
same_pixels() {
    [ "$(wc -c < "$1")" = "$(wc -c < "$2")" ] && cmp -l "$1" "$2" | perl -ane 'exit 1 if abs(oct($F[1]) - oct($F[2])) > 1'
}
# The reward notes its calls in a file, which begins with those that the release has made.
check_tuned() {
    has_python numpy || { skip "no Python with NumPy: scripts/dev/python.sh makes one"; return; }
    mkdir broken && ln -s /bin/false broken/perl # the report fails, which saves its time
    tune() { run env PATH="$PWD/broken:$PATH" xargs -a "$version/tune.options" "$orw" tune "$@"; }
    paid=$(wc -l < calls) policy=$(digest tuned/policy.h5) base=$(digest tuned/tune/base/model.h5)
    tune --calls 50
    is "$status $(wc -l < calls) $(digest tuned/policy.h5)" "0 $paid $policy" "a finished folder of orw tune costs no call" || tap_show stderr "$err"
    tune --calls 80
    is "$status $(digest tuned/tune/base/model.h5)" "0 $base" "a larger budget continues it" || tap_show stderr "$err"
    [ "$(wc -l < calls)" -gt "$paid" ] && [ "$(wc -l < calls)" -le 80 ]
    report $? "within that budget"
    is "$(sort calls | uniq -d)" "" "and scores no design again"
}
check_drawn() {
    "$orw" sample drawn/policy.h5 now.npy --count 4 --seed 3 > log 2>&1 && same_pixels now.npy drawn.npy
    report $? "a tuned diffusion model draws what it drew" || tap_show log "$(cat log)"
    has_python orw || { skip "the Python package is not installed: scripts/dev/python.sh does that"; return; }
    study() { run env PATH="$PWD/broken:$PATH" PYTHONPATH="$ORW_ROOT/python" python3 -B - "$1" < "$version/study.py"; }
    paid=$(wc -l < pictures) policy=$(digest drawn/policy.h5)
    study 48
    is "$status $(($(wc -l < pictures) - paid <= 4)) $(digest drawn/policy.h5)" "0 1 $policy" "a finished folder of orw.tune costs only the reward's trial" ||
        tap_show output "$out$err"
    study 80
    like "$status $out" "goes on at round [1-9]" "a larger budget continues it"
    [ "$(wc -l < pictures)" -gt "$paid" ] && [ "$(wc -l < pictures)" -le 80 ]
    report $? "within that budget"
}

for version in "$ORW_ROOT"/tests/released/[0-9]*; do
    echo "# format version ${version##*/}"
    mkdir "$ORW_TEST_TMP/${version##*/}" && cd "$ORW_TEST_TMP/${version##*/}" && tar xJf "$version/files.tar.xz" || exit 2

    as_then whole 0 "a run file has its numbers"
    "$orw" export --images now.npy whole/$one/samples/final.h5 && cmp now.npy pixels.npy
    report $? "a samples file has its pixels"
    run "$orw" import policy.safetensors policy.h5
    is "$(digest policy.h5)" "$(digest whole/$one/policy.h5)" "exported weights are their model: $err"
    run "$orw" import adapters.safetensors again.h5 --base transformer.h5
    is "$(digest again.h5)" "$(digest adapters.h5)" "so are exported adapters: $err"
    run "$orw" export-weights adapters.h5 merged.safetensors --merge
    is "$status" 0 "a file of adapters finds its base beside it: $err"
    if [ -e diffusion.h5 ]; then
        "$orw" sample diffusion.h5 now.npy --count 4 --seed 3 --solver ab2 --steps 4 --clip 0 > log 2>&1 && same_pixels now.npy diffusion.npy
        report $? "an imported diffusion model draws what it drew, without clipping" || tap_show log "$(cat log)"
    fi
    if [ -e table ]; then
        for kind in latent table; do
            run "$BUILD/bin/finetune" "$version/$kind.conf" --out $kind --complete
            is "$status" 0 "$kind: finished results count as complete $out$err"
        done
        "$orw" sample latent/$one/policy.h5 now.npy --count 4 --seed 3 --steps 2 > log 2>&1 && same_pixels now.npy latent.npy
        report $? "a latent flow draws what it drew" || tap_show log "$(cat log)"
        "$orw" export --rows now.csv table/$one/samples/final.h5 > log 2>&1 && cmp now.csv rows.csv
        report $? "samples of a table have their rows" || tap_show log "$(cat log)"
    fi
    [ ! -e tuned ] || check_tuned
    [ ! -e drawn ] || check_drawn

    for stopped in in-fit:update in-run:round; do
        finetune --out "${stopped%:*}" --resume
        like "$err" "goes on at ${stopped#*:} [1-9]" "${stopped%:*}: a checkpoint is gone on from"
        as_then "${stopped%:*}" 0.005 "to the end that the release came to"
    done

    before=$(find whole -name '*.h5' -exec cksum {} + | sort)
    finetune --out whole --complete
    is "$status" 0 "finished results count as complete"
    finetune --out whole
    is "$status $(find whole -name '*.h5' -exec cksum {} + | sort)" "0 $before" "and are not made again"

    "$orw" sample whole/$one/policy.h5 drawn.h5 --count 4 --steps 2 > log 2>&1 && "$orw" grid drawn.h5 drawn.png --count 4 >> log
    report $? "the model draws"
    if command -v gnuplot > /dev/null; then
        "$orw" report whole > log 2>&1
        report $? "figures and report are made" || tap_show log "$(cat log)"
        like "$(find whole/figures -name '*.svg' -size +2)" reward "with the curve of the reward"
        unlike "$(cat whole/report.html)" "Not read" "and nothing is left out"
    else
        skip "gnuplot is not installed"
    fi
done

# migrated FILE TEXT FOLDER NAME: with that FILE among its tables, the report is one that only an earlier release could make.
migrated() {
    mkdir -p whole/figures/data/finetune whole/figures/finetune
    for file in report.html claims.tsv figures/finetune/mine.svg figures/data/finetune/runs.tsv; do echo "$4" > whole/$file; done
    if [ -n "$2" ]; then echo "$2" > "whole/figures/data/finetune/$1"; else rm -f "whole/figures/data/finetune/$1"; fi
    run env ORW="$orw" "$ORW_ROOT/analysis/steps.pl" export report --out whole
    like "$status $err" "^0 warning: .*/whole/$3$" "$4: the report is moved aside"
    is "$(cd "whole/$3" && cat report.html claims.tsv figures/finetune/mine.svg | uniq -c | xargs)" "3 $4" "whole, with its claims and figures"
}
migrated rules.txt 4 report.rules-4 "rules 4"
migrated rules.txt 4 report.rules-4-2 "rules 4 once more"
migrated rules.txt '' report.rules-1 "release 0.1.0"
migrated own-files.txt finetune/mine.svg report.rules-5 "figures of a figures.sh"
run "$orw" report whole --quiet
is "$status $err $(echo whole/report.rules-* | wc -w) $(grep -c '<h1>' whole/report.html)" "0  4 1" "today's report stays where it is"
rm -r whole/figures && printf '# claim\tquantity\nC1\tp_even\n' > whole/claims.tsv
run env ORW="$orw" "$ORW_ROOT/analysis/steps.pl" export report --out whole
like "$status $err" "^0 warning: .*/whole/report.rules-1" "an old report that has lost its figures is moved aside too"
done_testing
