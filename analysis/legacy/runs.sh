# runs.sh - for experiments whose results are runs of a sweep: their tables, and the figures that all of them have. Sourced by figures.sh
# after lib.sh. `dataset` names the data set on every figure.
# shellcheck shell=bash
#
# $data/runs.tsv has one line per run, settings.tsv one per setting, $data/runs/NAME/{evaluation,metrics,timing,provenance}.tsv what `orw export` prints of a run;
# the report reads the same tables.

# Runs of the sweep (not those moved aside) into runs.tsv. A run is complete once it has written its final model. What is no run is said,
# here and in the report.
list_runs() {
    local line
    "$root/analysis/legacy/runs.pl" "$ORW" "$results/runs" > "$data/runs.tsv" 2> "$data/skipped.txt"
    while IFS= read -r line; do say "$line"; done < "$data/skipped.txt"
    printf '# name\n' > "$data/copied.tsv" # runs that are there as published tables alone
    awk -F '\t' '!/^#/ { print $1 }' "$data/runs.tsv" | while read -r line; do [ -f "$results/runs/$line/run.h5" ] || printf '%s\n' "$line"; done >> "$data/copied.tsv"
}

# The settings of METHOD..., in that order: METHOD|ALPHA|LABEL, a line each.
settings_of() {
    local method alpha
    for method in "$@"; do
        for alpha in $(alphas_of "$method"); do printf '%s|%s|%s\n' "$method" "$alpha" "$(setting_label "$method" "$alpha")"; done
    done
}
setting_label() {
    set -- "$1" "$(printf %g "$2")" # 10, not 1e+01
    case "$(method_of "$1")|$(keys_of "$1")" in
        'orw|') printf 'alpha = %s' "$2" ;;
        'control|') printf 'no reward (control)' ;;
        'orw|weight.tau='*' weight.normalise=mean') printf 'tau = %s, alpha = %s' "$(key_of "$1" weight.tau)" "$2" ;;
        'orw|'*) printf '%s, alpha = %s' "$(label_of "$1")" "$2" ;;
        *) printf '%s, alpha = %s' "$1" "$2" ;;
    esac
}

# What a setting is, from settings.tsv (settings.pl): its name says nothing. One without a complete run is a method.
method_of() { awk -F '\t' -v setting="$1" '$1 == setting { method = $2 } END { print method ? method : setting }' "$data/settings.tsv"; }
keys_of() { awk -F '\t' -v setting="$1" '$1 == setting { print $3 }' "$data/settings.tsv"; } # "KEY=VALUE KEY=VALUE"
key_of() { keys_of "$1" | tr ' ' '\n' | awk -F = -v key="$2" '$1 == key { print $2 }'; }     # key_of SETTING KEY
label_of() { awk -F '\t' -v setting="$1" '$1 == setting { print $4 }' "$data/settings.tsv"; }
# settings_with METHOD KEYS: its settings whose keys are as this regular expression says; '': the method as it is.
settings_with() { awk -F '\t' -v method="$1" -v keys="^($2)\$" '$2 == method && $3 ~ keys { print $1 }' "$data/settings.tsv"; }

# style_of METHOD ALPHA: its number in common.gp; methods but for these two are counted through, orw first. styled_as=orw: that of orw at this alpha.
style_of() {
    [ -z "${styled_as:-}" ] || set -- "$styled_as" "$2"
    case $1 in
        offline) printf 101 ;;
        control) printf 102 ;;
        *) numbered_style "$1" "$2" ;;
    esac
}
numbered_style() {
    awk -F '\t' '!/^#/ && $5 == "yes" && $2 !~ /^(offline|control)$/ { print ($2 == "orw" ? 0 : 1) "\t" $2 "\t" $3 }' "$data/runs.tsv" \
        | sort -t $'\t' -k1,1 -k2,2 -k3,3g -u | awk -F '\t' -v method="$1" -v alpha="$2" '$2 == method && $3 == alpha { print NR }'
}

# limits_of COLUMN: what a quantity can be at least and at most, "LOW HIGH", - for no limit.
limits_of() {
    case $1 in
        reward_mean) if [ "$(basename "$scripts")" = target_image ]; then printf '0 1'; else printf -- '- -'; fi ;;
        judge_even | judge_right* | judge_objects | judge_confidence | judge_probability | *_share | digit[0-9]) printf '0 1' ;;
        *entropy | *variance | *distance* | frechet* | sliced_w2 | variety | bytes_* | effective_sample_size) printf '0 -' ;;
        *) printf -- '- -' ;;
    esac
}

# Names of complete runs of METHOD (with ALPHA), by number of alpha and seed.
runs_of() { # runs_of METHOD [ALPHA]
    awk -F '\t' -v method="$1" -v alpha="${2-}" '!/^#/ && $2 == method && (alpha == "" || $3 == alpha) && $5 == "yes"' \
        "$data/runs.tsv" | sort -t $'\t' -k3,3g -k4,4g | cut -f 1
}
seeds_of() { # seeds_of METHOD ALPHA
    awk -F '\t' -v method="$1" -v alpha="${2-}" '!/^#/ && $2 == method && (alpha == "" || $3 == alpha) && $5 == "yes" { print $4 }' \
        "$data/runs.tsv" | sort -nu | paste -sd ' '
}
seed_of() { awk -F '\t' -v name="$1" '$1 == name { print $4; exit }' "$data/runs.tsv"; } # seed_of NAME
# Methods of complete runs, orw first.
methods_of_runs() { awk -F '\t' '!/^#/ && $5 == "yes" { print ($2 != "orw") "\t" $2 }' "$data/runs.tsv" | sort -u | cut -f 2; }
alphas_of() { awk -F '\t' -v method="$1" '!/^#/ && $2 == method && $5 == "yes" { print $3 }' "$data/runs.tsv" | sort -gu; }
# The run file of each name, or the folder of tables that stands for it (orw export --help).
run_files() { while read -r name; do run_file "$name"; done; }
run_file() { if [ -f "$results/runs/$1/run.h5" ]; then printf '%s\n' "$results/runs/$1/run.h5"; else printf '%s\n' "$results/runs/$1"; fi; }

# export_runs CLASSIFIER...: the tables of all runs, of the base model and of the classifiers.
export_runs() {
    local name table reason names
    cp "$data/runs.tsv" "$data/runs.tsv.new"
    mapfile -t names < <(awk -F '\t' '!/^#/ { print $1 }' "$data/runs.tsv")
    "$root/analysis/legacy/tables.pl" "$ORW" "$results/runs" "$data/runs" "${names[@]}" | while IFS=$'\t' read -r name table reason; do
        not_exported "$data/runs/$name/$table.tsv" "$reason"
    done
    for name in "${names[@]}"; do
        # A file that says of itself which run it is, and holds none: one such would leave its whole setting without a curve.
        if [ ! -f "$data/runs/$name/evaluation.tsv" ] && [ ! -f "$data/runs/$name/metrics.tsv" ]; then
            unread "skipped run '$name': neither metrics nor evaluation can be read"
            sed -i "/^$name\t/d" "$data/runs.tsv.new"
        fi
    done
    mv "$data/runs.tsv.new" "$data/runs.tsv"
    "$root/analysis/legacy/settings.pl" "$data" > "$data/settings.tsv"
    remember runs_of seeds_of alphas_of methods_of_runs method_of keys_of first_runs run_provenance base_level setting_label numbered_style
    if [ -f "$results/base/run.h5" ]; then
        export_to base/metrics.tsv "$results/base/run.h5" metrics || true
    fi
    [ ! -f "$results/runs/base/run.h5" ] || export_to base/evaluation.tsv "$results/runs/base/run.h5" evaluation || true
    for name in "$@"; do
        [ ! -f "$results/$name/evaluation.h5" ] || export_to "$name/evaluation.tsv" "$results/$name/evaluation.h5" evaluation || true
    done
}

# has_own_basis RUN: does its group give it other data, models, rewards or measures than runs/base has?
has_own_basis() { case $(value_of "$data/runs/$1/provenance.tsv" run.reference) in '' | base) return 1 ;; esac; }

# Complete runs of the first method, orw's where there are any. Those on a basis of their own come last.
first_runs() {
    local method methods names
    methods=$(methods_of_runs)
    for method in $methods; do
        names=$(runs_of "$method")
        has_own_basis "${names%%$'\n'*}" || { printf '%s\n' "$names"; return; }
    done
    runs_of "${methods%%$'\n'*}"
}

run_provenance() { value_of "$data/runs/$(first_runs | head -n 1)/provenance.tsv" "$1"; } # run_provenance KEY

# The name of the data set that the runs were trained on.
dataset_of_runs() {
    local name
    name=$(run_provenance data.train)
    case $name in
        *' sha256 '*) name=${name%% sha256 *} ;; # a folder's may have blanks
        *) name=${name%% *} ;;
    esac
    printf '%s' "${name:-unknown data set}"
}

# The first evaluation of a run, before any update, is the base model's: mean of a column over runs. Of first_runs, where groups have base
# models or rewards of their own.
base_level() { # base_level COLUMN
    first_runs | (cd "$data" && awk -v name="$1" "$read_head"'
        { file = "runs/" $0 "/evaluation.tsv"; read_head(file)
            if (name in at && (getline < file) > 0 && $at[name] ~ /^[-+]?[0-9.]/) { s += $at[name]; n++ }
            close(file) }
        END { if (n) printf "%.6g", s / n }')
}

# For awk, which reads the tables of many runs in one process: at[NAME] is the number of a column.
read_head='function read_head(file, line, names, i) {
    split("", at)
    if ((getline line < file) > 0 && sub(/^# */, "", line)) for (i = split(line, names, index(line, "\t") ? "\t" : " "); i; i--) at[names[i]] = i
}'

# The last value of a column in one run's evaluation.
last_value() { # last_value RUN COLUMN
    local file=$data/runs/$1/evaluation.tsv
    [ ! -f "$file" ] || awk -v c="$(column_of "$file" "$2")" '!/^#/ && NF && c { v = $c } END { print v }' "$file"
}

mean_of() { # mean_of FILE COLUMN; of its numbers, as not every awk knows nan
    awk -v c="$(column_of "$1" "$2")" '!/^#/ && NF && c && $c ~ /^[-+]?[0-9.]/ { s += $c; n++ } END { if (n) printf "%.6g", s / n; else print "nan" }' "$1"
}

# draw_bands NAME QUANTITY YLABEL COLUMN TABLE AGAINST XLABEL CLAIMS BASE SETTING...; SETTING: METHOD ALPHA LABEL, | between.
# `paper`, if set by the caller: a file of the paper's points, x<TAB>y<TAB>label. `resting`: lines ALPHA LEVEL, where theory has it rest.
draw_bands() {
    local name=$1 quantity=$2 ylabel=$3 column=$4 table=$5 against=$6 xlabel=$7 claims=$8 base=$9 setting method alpha label tables run
    local files='' labels='' styles='' sources='' seeds='' inputs smooth='' note='' these='' kinds='' low high most=0 over level rests=''
    is_needed "$name" || return 0
    # Rewards of one round are of few samples: their moving mean is drawn. Evaluations are drawn as they are.
    if [ "$table" = metrics ]; then
        smooth='--smooth 5'
        note=', moving mean over 5 rounds'
    fi
    shift 9
    for setting in "$@"; do
        IFS='|' read -r method alpha label <<< "$setting"
        mapfile -t inputs < <(runs_of "$method" "$alpha" | run_files)
        [ ${#inputs[@]} -gt 0 ] || continue
        tables=("${inputs[@]}")
        [ "$table" != cost ] || mapfile -t tables < <(for run in $(runs_of "$method" "$alpha"); do printf '%s\n' "$data/runs/$run"; done) # scored.pl
        # shellcheck disable=SC2086
        export_to "$name-$method-alpha$alpha.tsv" --band "$column" --against "$against" --table "$table" $smooth "${tables[@]}" || continue
        files="$files $name-$method-alpha$alpha.tsv"
        labels="$labels \"$label\""
        styles="$styles $(style_of "$method" "$alpha")"
        level=$(awk -v alpha="$alpha" '$1 == alpha { print $2 }' <<< "${resting:-}")
        [ -z "${resting:-}" ] || rests="$rests ${level:-nan}"
        [ ${#inputs[@]} -le $most ] || most=${#inputs[@]}
        these="n = ${#inputs[@]}, seeds $(seeds_of "$method" "$alpha")"
        seeds="$seeds${seeds:+; }$label: $these"
        kinds="$kinds$these"$'\n'
        sources="$sources$(printf '%s\n' "${inputs[@]}")"$'\n'
    done
    # Said once where it is the same for every line.
    if [ "$(printf '%s' "$kinds" | sort -u | wc -l)" -eq 1 ] && [ "$(printf '%s' "$kinds" | wc -l)" -gt 1 ]; then
        seeds="Every line: $these"
    fi
    if [ -z "$files" ]; then
        say "skipped $name: no complete run of the settings that it shows has $column"
        return 0
    fi
    read -r low high <<< "$(limits_of "$column")"
    if [ "$most" -gt 1 ]; then over="Mean over seeds$note; band: 95 % t interval"; else over="One seed$note: no interval"; fi
    draw "$root/analysis/bands.gp" "$name" "$quantity - $dataset, profile $profile" \
        "$over. $seeds${paper:+. The paper: ${paper_weights-}}" "$claims" "$sources" \
        "xlabel=$xlabel" "ylabel=$ylabel" "files=$files" "labels=$labels" "styles=$styles" "base=$base" "low=${low#-}" "high=${high#-}" \
        "rests=$rests" "paper=${paper:-}"
}

# draw_pairs NAME QUANTITY XCOLUMN XLABEL YCOLUMN YLABEL CLAIMS SETTING...: one column of the evaluations against another, a line per run.
draw_pairs() {
    local name=$1 quantity=$2 xname=$3 xlabel=$4 yname=$5 ylabel=$6 claims=$7
    local files='' kinds='' labels='' styles='' sources='' kind=0 method alpha label run columns x='' y='' has
    is_needed "$name" || return 0
    shift 7
    for setting in "$@"; do
        IFS='|' read -r method alpha label <<< "$setting"
        has=
        while read -r run columns; do
            x="$x ${columns% *}" y="$y ${columns#* }"
            files="$files runs/$run/evaluation.tsv"
            [ -n "$has" ] || kind=$((kind + 1))
            has=yes
            kinds="$kinds $kind"
            sources="$sources$run"$'\n'
        done < <(runs_of "$method" "$alpha" | (cd "$data" && awk -v x="$xname" -v y="$yname" "$read_head"'
            { file = "runs/" $0 "/evaluation.tsv"; read_head(file); close(file); if (x in at && y in at) print $0, at[x], at[y] }'))
        [ -z "$has" ] || labels="$labels \"$label\""
        [ -z "$has" ] || styles="$styles $(style_of "$method" "$alpha")"
    done
    if [ -z "$files" ]; then
        say "skipped $name: no complete run of the settings that it shows has $xname and $yname"
        return 0
    fi
    draw "$root/analysis/pairs.gp" "$name" "$quantity - $dataset, profile $profile" \
        "A line per run, a mark per evaluation, a large one at the end; n = $(wc -w <<< "$files") runs" "$claims" "$(printf %s "$sources" | run_files)" \
        "files=$files" "settings=$kinds" "labels=$labels" "styles=$styles" "xcolumn=$x" "ycolumn=$y" "xlabel=$xlabel" "ylabel=$ylabel"
}

bands_words() {
    if [ "$(awk -F '\t' '!/^#/ && $5 == "yes" { print $4 }' "$data/runs.tsv" | sort -u | wc -l)" -gt 1 ]; then
        printf 'curves: mean over seeds, band: 95 %% t interval; dashes: base model'
    else
        printf 'curves: one seed, no interval; dashes: base model'
    fi
}

# A page per run on how its training went: effective sample size, the last weights that were kept, gradient norm, distance, phase times.
draw_health() {
    local name rounds weights
    while IFS=$'\t' read -r name _; do
        case $name in '#'*) continue ;; esac
        [ -f "$data/runs/$name/metrics.tsv" ] && is_wanted "health/$name" || continue
        weights=
        rounds=$(cd "$results/runs/$name/samples" 2> /dev/null && ls round-*.h5 2> /dev/null | tail -n 1) || true
        if [ -n "$rounds" ] && export_to "runs/$name/weights.tsv" "$results/runs/$name/samples/$rounds" samples; then
            weights=$(column_of "$data/runs/$name/weights.tsv" weight)
        fi
        draw_health_of "$name"
    done < "$data/runs.tsv"
}
draw_health_of() { # draw_health_of RUN; weights: the number of their column
    local of=$data/runs/$1 count
    count=$(last_value_of "$of/metrics.tsv" effective_sample_size)
    [ -n "$count" ] || return 0
    {
        printf "title='%s'\n" "$(quoted "$1 - $dataset, profile $profile")"
        printf "metrics='runs/%s/metrics.tsv'; evaluation='runs/%s/evaluation.tsv'; timing='runs/%s/timing.tsv'; weights='runs/%s/weights.tsv'\n" "$1" "$1" "$1" "$1"
        printf 'update=%d; ess=%d; norm=%d; evaluated=%d; distance=%d; weight=%d\n' "$(column_of "$of/metrics.tsv" update)" \
            "$(column_of "$of/metrics.tsv" effective_sample_size)" "$(column_of "$of/metrics.tsv" gradient_norm)" \
            "$(column_or_none "$of/evaluation.tsv" update)" "$(column_or_none "$of/evaluation.tsv" distance)" "${weights:-0}"
        printf "phases=%s\nload here.'/health.gp'\n" "$(phases_of "$of/timing.tsv")"
    } > "$data/runs/$1/health.gp"
    mkdir -p "$figures/health"
    gnuplot_to "health/$1" "runs/$1/health.gp" svg svg || return 0
    about "health/$1" "Health of $1" "Effective sample size, weights of the last round that was kept, gradient norm, distance, seconds by phase" "" \
        "$results/runs/$1/run.h5"
}
column_or_none() { local number=''; [ ! -f "$1" ] || number=$(column_of "$1" "$2"); printf '%s' "${number:-0}"; }
last_value_of() { awk -v c="$(column_of "$1" "$2")" '!/^#/ && NF && c { v = $c } END { print v }' "$1"; }

# Seconds by phase, "'NAME SECONDS ...'". The table counts since a process began: a number that falls is a new process.
phases_of() {
    [ -f "$1" ] || { printf "''"; return 0; }
    awk '/^#/ { sub(/^# */, ""); n = split($0, name, "\t"); next }
        NF == n { for (i = 1; i <= n; i++) { if ($i < last[i]) sum[i] += last[i]; last[i] = $i } }
        END { printf "\047"; for (i = 1; i <= n; i++) if (name[i] !~ /^(round|update|total)$/ && name[i] ~ /^[a-z_]+$/) printf "%s %.6g ", name[i], sum[i] + last[i]; printf "\047" }' "$1"
}

draw_pretraining() {
    local table=$data/base/metrics.tsv
    if [ ! -f "$table" ] || [ -z "$(column_of "$table" loss)" ]; then
        say "skipped pretraining: the base model's run file has no loss"
        return 0
    fi
    draw "$root/analysis/pretraining.gp" pretraining "Pre-training of the base model - $dataset, profile $profile" \
        "The base model of all runs whose group names no other" "" "$results/base/run.h5" \
        "table=base/metrics.tsv" "xcolumn=$(column_of "$table" update)" "ycolumn=$(column_of "$table" loss)"
}

# sheet SAMPLES NAME COUNT COLUMNS: NAME.png, and small/NAME.png, a pixel for each of the samples', for the report; of a published run as they
# were drawn. Prints what went wrong.
sheet() {
    mkdir -p "$figures/small"
    if [ ! -f "$1" ]; then
        cp "${1%/*}/sheet.png" "$figures/$2.png" && cp "$figures/$2.png" "$figures/small/$2.png"
        return
    fi
    { "$ORW" grid "$1" "$figures/$2.png" --count "$3" --columns "$4" --scale 2 \
        && "$ORW" grid "$1" "$figures/small/$2.png" --count "$3" --columns "$4" --scale 1; } 2>&1 > /dev/null
}

# sheet_of METHOD ALPHA: the name of the sheet of a setting's samples.
sheet_of() { if [ "$1" = orw ]; then printf 'grid-alpha%s' "$2"; else printf 'grid-%s-alpha%s' "$1" "$2"; fi; }

# draw_grid NAME SAMPLES TITLE CAPTION CLAIMS [COUNT COLUMNS]: a sheet of samples; drawn for a page as well, which is made of them.
draw_grid() {
    local reason
    is_wanted "$1" || [[ "$wanted" = */page-* ]] || return 0
    if [ ! -f "$2" ] && [ ! -f "${2%/*}/sheet.png" ]; then
        say "skipped $1: ${2#"$out"/} is not there"
    elif reason=$(sheet "$2" "$1" "${6:-64}" "${7:-8}"); then
        about "$1" "$3" "$4" "$5" "$2"
        say "drawn $1"
    else
        reason=$(printf '%s' "$reason" | tail -n 1)
        unread "not drawn: $1: ${reason//"$out/"/}"
    fi
}
