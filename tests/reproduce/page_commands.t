# shellcheck shell=sh
# page_commands.t - the runs that the experiments' pages print take too long for a test, but their files, keys and values must be accepted.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
ln -s "$ORW_ROOT/experiments" "$ORW_ROOT/data" "$ORW_ROOT/docs" "$ORW_ROOT/examples" .
ln -s "$BUILD" build

for page in docs/troubleshooting.md data/models/README.md experiments/METHODS.md experiments/finetune/README.md experiments/steering/README.md \
    experiments/compression/README.md experiments/target_image/README.md experiments/theory/README.md; do
    perl -pe 's/\\\n//; s/ +# .*//' "$page" | grep '^build/bin/.*\.conf' > commands
    report $? "$page has such commands"
    while read -r line; do
        case $line in
            *' --run '*) option=--list ;; # the run must exist, too
            *) option=--print-config ;;
        esac
        run sh -c "$line $option" < /dev/null
        is "$status" 0 "$line" || tap_show stderr "$err"
    done < commands
done
done_testing
