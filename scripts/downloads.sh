# shellcheck shell=bash disable=SC2154 # shares its variables with reproduce.sh and jobs/submit.sh
# downloads.sh - which data sets and models have yet to be fetched.

# Of --print-config: the data set and the models that the runs would open.
inputs_in() {
    awk -F ' *= *' '
        /^\[/ { section = substr($0, 2, length($0) - 2); next }
        { key = section "." $1; value[key] = $2 }
        key ~ /(^|\.)(data\.set|init|start|teacher|guide)$/ { sub(/:(train|test)$/, "", $2); print $2 }
        key ~ /\.rewards?$/ && $2 ~ /(^|[^a-z_:])clip/ { clip = 1 }
        key ~ /(^|\.)base\.prompts$/ && $2 != "" { clip = 1 }
        key ~ /\.metrics$/ && $2 ~ /dino|prompts/ { dino = 1 }
        END { if (clip) print value["clip.model"]; if (dino) print value["dino.model"] }'
}

is_unfetched() {
    case $1 in
        cifar10) [[ $("$bin/orw" info 2>&1) == *'data/fetch cifar10'* ]] ;;
        *) [[ $("$bin/orw" info "$1" 2>&1) == *"data/fetch $1"* ]] ;;
    esac
}

# Of the configurations on standard input, as --print-config gives them: a name a line.
unfetched_in() {
    local name
    inputs_in | sort -u | while read -r name; do
        if [ -n "$name" ] && is_unfetched "$name"; then echo "$name"; fi
    done
}

fetch_command() { if through_orw; then echo 'orw fetch'; else echo data/fetch; fi; }
