# places.t - where the tree and the results lie and who calls: links, odd names, another user, two at once, line ends of DOS.
. "$ORW_ROOT/tests/tap.sh"

unset BUILD
scratch=$PWD
tree="$PWD/it's a tree"
mkdir -p "$tree/data" "$tree/experiments/toy" "$tree/build/bin" "$tree/jobs"
cp -r "$ORW_ROOT/reproduce.sh" "$ORW_ROOT/scripts" "$ORW_ROOT/analysis" "$tree"
mkdir -p "$tree/experiments" && cp "$ORW_ROOT/experiments/profiles.tsv" "$tree/experiments"
cp "$ORW_ROOT/jobs/"* "$tree/jobs"
cd "$tree" || exit 2
: > experiments/toy/smoke.conf
cat > build/bin/toy <<'END'
#!/bin/sh
case "$*" in *--plan*) printf 'toy\tall\tall\tmissing\t-\t1\t1\t-\t-\t-\t0\t-\ttoy\n'; exit ;; esac
mkdir -p "$3/toy"
echo result >> "$3/toy/run.h5"
END
printf '#!/bin/sh\nexit 2\n' > build/bin/orw
printf '#!/bin/sh\nshift 2\nexec "$@"\n' > "$scratch/launcher"
chmod +x build/bin/* "$scratch/launcher"
case $scratch in *' '*) skip_all "the scratch folder's name has blanks" ;; esac
MPIRUN=$scratch/launcher
export MPIRUN
reproduce() { ./reproduce.sh "$@" --profile smoke 2>&1; }

# where the tree is, and from where it is called
found=$(reproduce run figures)
is $? 0 "a tree with an apostrophe and blanks in its name: $(printf '%s' "$found" | tail -n 1)"
exists results/smoke/report.html "there is a report"
ln -s "$tree/reproduce.sh" "$scratch/link"
found=$(cd "$scratch" && ./link figures --profile smoke 2>&1)
is $? 0 "called by a link"
like "$found" "figures: up to date" "it is the same tree"
mkdir -p elsewhere/scripts elsewhere/analysis elsewhere/jobs elsewhere/tests
found=$(CDPATH=$PWD/elsewhere && export CDPATH && reproduce figures)
is $? 0 "CDPATH leads nowhere"
unlike "$found" elsewhere "and says nothing"
found=$(cd "$scratch" && CDPATH=$tree/elsewhere:$tree && export CDPATH && sh "it's a tree/scripts/same-results.sh" "$tree/results" "$tree/results" 2>&1)
unlike "$found" "No such file" "nor in same-results.sh"

cp -r "$ORW_ROOT/src" "$ORW_ROOT/include" "$ORW_ROOT/Makefile" .
run make BUILD=one one/obj/src/base/provenance.o
is "$status" 0 "and it can be built there: $(printf '%s' "$err" | head -n 1)"
rm -r src include one Makefile

# what the results' folder is called
for stage in run figures clean; do
    fails "out: found ''" "--out '' for $stage" ./reproduce.sh $stage --profile smoke --out ''
    fails "out: found ''" "--out= for $stage" ./reproduce.sh $stage --profile smoke --out=
    fails "out: found a line break" "a line break in --out for $stage" ./reproduce.sh $stage --profile smoke --out 'a
b'
done
fails "out: found ''" "submit.sh --out ''" jobs/submit.sh smoke --out ''
fails "out: found a line break" "a line break for submit.sh" jobs/submit.sh smoke --out 'a
b'
out="$scratch/it's & <here>"
found=$(reproduce run figures --out "$out")
is $? 0 "results with odd characters in their name: $(printf '%s' "$found" | tail -n 1)"
exists "$out/report.html" "there is a report"

# results behind links
mkdir -p "$scratch/disk"
ln -s "$scratch/disk" linked
reproduce run figures --out linked > /dev/null
like "$(reproduce figures --out linked)" "figures: up to date" "results behind a link are up to date"
reproduce run --out linked > /dev/null
like "$(reproduce figures --out linked)" "figures: done" "until something new is there"
mv "$scratch/disk/toy" "$scratch/toy"
ln -s "$scratch/toy" "$scratch/disk/toy"
reproduce figures --out linked > /dev/null
found=$(reproduce run --out linked)
like "$found" "run/toy: done" "an experiment's folder behind a link: a run that changed something"
like "$(reproduce figures --out linked)" "figures: done" "draws again"

# two who draw at once
rm results/smoke/report.html
./reproduce.sh figures --profile smoke > ../first 2>&1 &
first=$!
./reproduce.sh figures --profile smoke > ../second 2>&1
is $? 0 "two draw at once: one of them"
wait $first
is $? 0 "and the other one"

# an installation of another user
nobody() { setpriv --reuid 65534 --regid 65534 --clear-groups env HOME="$scratch/home" "$@"; }
if [ "$(id -u)" = 0 ] && command -v setpriv > /dev/null && chmod -R a+rX "$scratch" && mkdir "$scratch/home" && chown 65534 "$scratch/home" &&
    nobody test -x "$tree/build/bin/orw" && ! nobody test -w "$tree/build"; then
    cp "$ORW_ROOT/Makefile" .
    sed -i 's/^stage_setup() {/&\n    return 0/; s/^stage_data() {/&\n    return 0/' reproduce.sh
    run nobody ./reproduce.sh --profile smoke --out "$scratch/home/mine"
    is "$status" 0 "another user than the one who built it: $err"
    like "$out" "build: as its owner built it" "builds nothing"
    exists "$scratch/home/mine/report.html" "and has results"
    rm -rf results
    fails "out: .*results/smoke' cannot be written" "where results cannot be written" nobody ./reproduce.sh --profile smoke
    rm build/bin/orw
    run nobody ./reproduce.sh build
    is "$status" 2 "where nothing was built"
    like "$err" "build: cannot be written, expected .*BUILD=DIR" "it is said how to build"
else
    skip "not root, or the scratch folder is not for others"
fi

# site.conf as Windows, old Macs and hands save it
site=$ORW_ROOT/jobs/site.conf
mkdir fake
for program in sbatch squeue sinfo scancel; do printf '#!/bin/sh\n' > fake/$program; done
chmod +x fake/*
submit() { run env PATH="$PWD/fake:$PATH" jobs/submit.sh smoke --dry-run; }
cp "$site" jobs/site.conf
submit
plain=$out
like "$plain" "--ntasks=1 --time=08:00:00" "a job as site.conf has it: $err"
saved() { # saved HOW: jobs/site.conf says the same
    submit
    is "$status:$out" "0:$plain" "a site.conf $1: $err"
}
sed 's/$/\r/' "$site" > jobs/site.conf
saved "with line ends of DOS"
tr '\n' '\r' < "$site" > jobs/site.conf
saved "with those of old Macs"
{ printf '\357\273\277'; sed 's/^:/:\xc2\xa0/' "$site"; } > jobs/site.conf
saved "with a byte order mark and no-break spaces"
for order in LE BE; do
    { printf '\357\273\277'; cat "$site"; } | iconv -f UTF-8 -t UTF-16$order > jobs/site.conf
    saved "in UTF-16$order"
done
printf '%s\n' 'ORW_PARTITON=long' 'export ORW_KERNEL=avx2' 'ORW_RESTARTS=100' > jobs/site.conf
submit
is "$(printf '%s\n' "$err" | grep -o '[A-Z_]* is no setting')" "ORW_PARTITON is no setting" "a mistyped name in site.conf is warned of"
echo '[ -z "${SOME_CLUSTER:-}" ] || ORW_TIME=01:00:00; false && ORW_RANKS=1' > jobs/site.conf
saved "that says nothing has the defaults"
for last in '' ' \'; do
    printf 'ORW_RANKS=4\nORW_SBATCH="--qos=long --mem-per-cpu=2G"%s' "$last" > jobs/site.conf
    submit
    like "$status $out" " --qos=long --mem-per-cpu=2G " "a site.conf that ends in '2G\"$last', without a line end"
done
unread() { # unread HOW PATTERN
    submit
    like "$status:$(wc -l < tap.err):$out$err" "^2:1:jobs/site.conf: $2" "a site.conf $1 is refused"
}
truncate -s 1025K jobs/site.conf
unread "that is far too long" "more than 1 MiB"
truncate -s 4096 jobs/site.conf
unread "that ends in zeros" "line 2: zero bytes"
iconv -f UTF-8 -t UTF-16 "$site" | head -c 101 > jobs/site.conf
unread "that is cut within a character" "cannot be read to its end"
iconv -f UTF-8 -t UTF-16LE "$site" > jobs/site.conf
unread "in UTF-16 without its mark" ".*save it as UTF-8"
printf 'exit 0\nORW_RANKS=4\n' > jobs/site.conf
unread "that ends its reader" "it calls exit"
astray() { # astray LINE PATTERN
    { cat "$site"; echo "$1"; } > jobs/site.conf
    submit
    like "$status:$err" "^2:jobs/site.conf: line $(wc -l < jobs/site.conf): $2" "a site.conf with $1"
    is "$(printf '%s\n' "$err" | wc -l)" 1 "is refused in one line"
}
astray 'ORW_TIME = 01:00:00' "ORW_TIME: command not found; expected NAME=VALUE"
astray 'ORW_TIME=“01:00:00”' "typographic quotes"
astray 'ORW_TIME="01:00:00' "unexpected EOF"
astray 'ORW_SBATCH=—qos=long' "a typographic dash"
astray 'ORW_TIME=$NOT_SET' "NOT_SET: unbound variable"
if command -v git > /dev/null && [ -e "$ORW_ROOT/.git" ]; then
    cd "$ORW_ROOT" || exit 2
    if git rev-parse --is-inside-work-tree > /dev/null 2>&1; then
        is "$(git ls-files --eol reproduce.sh scripts jobs tests analysis data/SHA256SUMS src experiments | grep -v -e 'attr/text=auto eol=lf' -e 'attr/text eol=lf' -e 'attr/-text' | head -n 3)" "" \
            "text is checked out with LF everywhere"
        is "$(git ls-files --eol | awk '$1 ~ /crlf|mixed/ && $3 != "attr/-text"' | head -n 3)" "" "no text has CR in it"
    else
        skip "git may not read this tree"
        skip "git may not read this tree"
    fi
else
    skip "no git, or no clone"
    skip "no git, or no clone"
fi

done_testing
