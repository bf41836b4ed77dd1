# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with reproduce.sh and jobs/submit.sh
# plan.sh - the experiments of a profile, and the table that their programs print with --plan (docs/running.md).

# Sets $experiments: those that have the profile, the short and important ones first, or the one that --only names.
find_experiments() {
    local conf name heading
    experiments=()
    for conf in "$tree"experiments/{compression-digits,target_image,theory,text_image,text_image-cubes,*}/"$profile".conf; do
        name=${conf%/*} name=${name##*/}
        # shellcheck disable=SC2053 # submit's --only may be a pattern
        [[ -f $conf && $name == ${only:-*} && " ${experiments[*]-} " != *" $name "* ]] || continue
        read -r heading < "$conf" || true
        [[ -z $only && $heading == '# By request'* ]] || experiments+=("$name")
    done
}

# Sets $seconds: the core-seconds that experiments/profiles.tsv lists for an experiment, or nothing.
listed_seconds() {
    local name costs
    seconds=''
    while IFS=$'\t' read -r name costs _; do
        if [[ -z $own && $name == "$profile" && " $costs" =~ \ "$1"=([0-9]+) ]]; then seconds=${BASH_REMATCH[1]}; fi
    done < "$root/experiments/profiles.tsv"
}

# Sets $program, and $call: the command that runs an experiment with the options given.
call_of() {
    program=$bin/${1%%-*} # experiments/DRIVER-VARIANT has no program of its own
    call=("$program" "${tree}experiments/$1/$profile.conf")
    if [ -n "$own" ]; then
        [[ $bin == /* ]] && program=$bin/orw || program=$PWD/$bin/orw
        call=(env -C "$called_from" "$program" run "$own")
    fi
    call+=(${options[@]+"${options[@]}"})
}

# read_plan EXPERIMENT [OPTION...]: sets $table and what parse_plan does. Without --out, no results are looked at.
read_plan() {
    local program call status=0
    call_of "$1"
    table=$("${call[@]}" --out /dev/null "${@:2}" --plan 2>&1 < /dev/null) || status=$?
    parse_plan
    [[ $status -ne 0 || -z ${plan[name]-} ]] || return 0
    : "${plan[message]:=no answer to --plan, status $status}"
    return 1
}

# Of $table. $pending gets the options of the runs that are not complete, and $plan:
#   name, driver, settings                      of the experiment
#   state, downloads, missing                   of the first job, which makes the models or does everything
#   runs, references                            the number of runs; what they start from, a line each
#   ranks, capacity                             the most ranks that one job can use; that all runs together can
#   message                                     the last line that is no row
declare -A plan
parse_plan() {
    local row
    plan=([runs]=0 [ranks]=1 [capacity]=0 [references]='' [message]='') pending=()
    while IFS=$'\t' read -r -a row; do
        if [ ${#row[@]} -lt 13 ]; then plan[message]=${row[*]+${row[*]#orw: error: }}; fi
        [[ ${#row[@]} -ge 13 && ${row[0]} != '#'* ]] || continue
        [ "${row[5]}" -le "${plan[ranks]}" ] || plan[ranks]=${row[5]}
        if [ "${row[1]}" = finetune ]; then
            plan[runs]=$((plan[runs] + 1)) plan[capacity]=$((plan[capacity] + row[5])) plan[references]+=${row[9]}$'\n'
            [ "${row[3]}" = complete ] || pending+=("${row[11]}")
        else
            plan+=([name]=${row[0]} [state]=${row[3]} [downloads]=${row[7]#-} [missing]=${row[8]#-} [settings]=${row[10]} [driver]=${row[12]})
        fi
    done <<< "$table"
}

fetch_command=data/fetch
[ -z "$tree" ] || fetch_command='orw fetch'
