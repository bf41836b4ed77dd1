# home.t - ~/ is the home folder in paths that no shell has expanded.
# shellcheck shell=sh disable=SC2088
. "$ORW_ROOT/tests/tap.sh"
orw=$BUILD/bin/orw
export HOME="$PWD/my home"
mkdir -p "$HOME/data/models"
works() { run "$@"; is "$status" 0 "$(echo "$*" | sed "s,$BUILD/bin/,,")" || echo "# $err"; }

works "$orw" export --images '~/pictures/' sprites:1:2
works "$orw" export --images '~/all.npy' 'folder:~/pictures'
works "$orw" grid 'npy:~/all.npy' '~/sheet.png'
fails "$HOME/labels.npy" "the second of two files" "$orw" grid 'npy:~/all.npy,~/labels.npy' sheet.png
cp -r "$ORW_ROOT/tests/diffusion/noise" "$HOME/data/models/tiny" && cp -r "$ORW_ROOT/tests/texts/fixtures/clip" "$HOME"
works env ORW_DATA='~/data' "$orw" info tiny
works "$orw" score --reward clip --dataset sprites:1:1 --set 'clip.model=~/clip' --set reward.text=a
fails "$HOME/none.so" "a plugin" "$orw" score --reward 'plugin:~/none.so' --dataset sprites:1:1
fails "'$HOME/none.py'" "a command" "$orw" score --reward 'command:~/none.py' --dataset sprites:1:1
fails "reward.files: $HOME/none" "its files" "$orw" score --reward command:true --set 'reward.files=~/all.npy,~/none' --dataset sprites:1:1
fails "$HOME/none" "a command that is a script" "$orw" report '~/none'

printf '%s\n' 'data.set = none' 'base.init = ~/data/models/tiny' '[run.a]' 'method = orw' > "$HOME/my.conf"
works "$orw" run '~/my.conf' '--out=~/results' --stage base
exists "$HOME/results/finetune/base/model.h5" "the results are there"
works "$orw" run '~/my.conf' '--out=~' --stage base
exists "$HOME/finetune/base/model.h5" "also of a tilde alone"
like "$("$orw" run '~/my.conf' --print-config)" '^init = ~/data/models/tiny$' "the configuration keeps its words"
is "$(echo ./*~*)" './*~*' "no folder ~ is made"
mkdir './~' && mv "$HOME/all.npy" './~'
works "$orw" grid 'npy:~/all.npy' sheet.png
done_testing
