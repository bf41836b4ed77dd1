# modules.t - the source's own order: no module includes or calls a later one, and nothing lies at its top that does not belong there.
. "$ORW_ROOT/tests/tap.sh"
(cd "$ORW_ROOT" && git rev-parse --git-dir > /dev/null 2>&1) || skip_all "not a git checkout"
is "$("$ORW_ROOT/scripts/dev/modules.sh" "$BUILD" 2>&1)" "" "scripts/dev/modules.sh finds nothing"

cp -rs "$BUILD/obj" .
ln -sf "$BUILD/obj/src/loop/finetune.o" obj/src/method/orw.o
like "$("$ORW_ROOT/scripts/dev/modules.sh" "$PWD" 2>&1)" "src/method/orw.c calls orw_finetune_open: module loop comes after method" \
    "a call into a later module is found without any include"
done_testing
