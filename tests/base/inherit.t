# shellcheck shell=sh
# inherit.t - a configuration that begins with inherit = FILE.
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
mkdir -p 'a folder'
cd 'a folder' || exit 2
printf '[experiment]\ndriver = compression\n[weight]\ntau = 2\n[finetune]\nrounds = 7\n[run]\nseeds = 1\n[run.one]\nmethod = orw\n' > 'the parent.conf'
printf '# a variant\r\ninherit = "the parent.conf" # why\r\n[weight]\r\ntau = 3\r\n' > child.conf
sed 's/tau = 2/tau = 3/' 'the parent.conf' > flat.conf
{ cat child.conf; printf '[run.two]\nmethod = raft\n[run.three]\nmethod = reft\n'; } > groups.conf
echo 'inherit = child.conf' > grandchild.conf
echo 'inherit = circle.conf' > circle.conf
echo 'inherit = gone.conf' > orphan.conf
printf 'reward = brightness\ninherit = flat.conf\n' > late.conf
printf 'inherit = flat.conf\n[weight]\ntau = 1\ntau = 2\n' > twice.conf
printf '[experiment]\ndriver = compression\n[run]\nseeds = 1\ncontrols = false\nonly = one\n[run.one]\nmethod = orw\n' > lines.conf
printf 'inherit = lines.conf\n[run]\ncontrols = true\n' > overrides.conf
{ cat overrides.conf; printf '[run.two]\nmethod = raft\n'; } > keeps.conf
{ cat overrides.conf; echo 'controls = true'; } > repeats.conf
cd .. || exit 2
like "$("$orw" run 'a folder/child.conf' --print-config)" '^driver = compression' "the parent is found beside the file, and names the driver"
is "$("$orw" run 'a folder/child.conf' --print-config)" "$("$orw" run 'a folder/flat.conf' --print-config)" "the file's keys win over the parent's"
is "$("$orw" run 'a folder/groups.conf' --runs | sed 's/.* //' | xargs)" "two/alpha0-seed1 three/alpha0-seed1" "groups of its own replace the parent's"
groups_of() { "$orw" run "a folder/$1.conf" --runs | sed 's,.*[ =],,; s,/.*,,' | xargs; }
is "$(groups_of overrides)" "one no-reward" "the file's run.controls wins too"
is "$(groups_of keeps)" "two no-reward" "and stays when its groups follow, whereas the parent's run.only goes"
fails "repeats.conf:4: run.controls is given a second time" "but it stands once" "$orw" run 'a folder/repeats.conf' --runs
fails "child.conf:2: .*one level" "two levels" "$orw" run 'a folder/grandchild.conf' --runs
fails "circle.conf:1: .*no circle" "a circle" "$orw" run 'a folder/circle.conf' --runs
fails "orphan.conf:1: inherit: found no file 'a folder/gone.conf'" "a missing file" "$orw" run 'a folder/orphan.conf' --runs
fails "late.conf:2: found inherit behind other keys" "not as the first key" "$orw" run 'a folder/late.conf' --runs
fails "twice.conf:4: weight.tau is given a second time" "a key twice in one file" "$orw" run 'a folder/twice.conf' --runs
fails "finetune.minibatch: found 7" "--list refuses a minibatch that the run would" "$orw" run 'a folder/flat.conf' --list --set finetune.minibatch=7
done_testing
