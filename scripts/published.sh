# published.sh - the archives of results/published: PROFILE/EXPERIMENT.tar.gz holds the folder EXPERIMENT with the tables of all its runs.
# shellcheck shell=bash

# unpack_tables PROFILE_FOLDER TO: a folder per experiment in TO.
unpack_tables() {
    local archive
    mkdir -p "$2"
    for archive in "$1"/*.tar.gz; do
        [ ! -f "$archive" ] || tar -xzm --no-same-owner -C "$2" -f - < "$archive" 2> /dev/null || die "$archive: cannot be unpacked, expected it as it was published"
    done
}

# pack_tables FOLDER ARCHIVE: the same tables give the same bytes. An archive that holds them stays, whichever gzip made it.
pack_tables() {
    tar -c --format=gnu --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=a=rX,u+w,a-s -C "${1%/*}" -f - "${1##*/}" > "$2.new"
    gzip -dc "$2" 2> /dev/null | cmp -s - "$2.new" || gzip -9n < "$2.new" > "$2"
    rm "$2.new"
}

# measured_tables FOLDER: what was measured, a file a line. The analysis computes the other tables from these.
measured_tables() {
    local top='[^/]*\.tsv' # the theorems have no runs
    [ ! -f "$1/runs.tsv" ] || top='(runs|checks|figures)\.tsv'
    find "$1" -type f ! -path "$1/*[!A-Za-z0-9_./+-]*" -printf '%P\n' |
        grep -Ex "$top|(skipped|rules)\.txt|(runs/[^/]*|others|base)/[^/]*\.tsv|[^/]*/evaluation\.tsv" || true
}

# rewards_by_block: of a run's table metrics, the mean reward of every round, or of up to 100 equal blocks of rounds.
rewards_by_block() {
    awk -F '\t' '
        /^#/ { for (i = 1; i <= NF; i++) if ($i == "reward_mean") column = i; next }
        column { round[++n] = $1; reward[n] = $column }
        END {
            print "# first_round\tlast_round\treward_mean"
            size = int((n + 99) / 100)
            for (first = 1; first <= n; first += size) {
                sum = count = 0
                for (i = first; i < first + size && i <= n; i++) if (reward[i] ~ /[0-9]/) { sum += reward[i]; count++ }
                print round[first] "\t" round[i - 1] "\t" (count ? sprintf("%.4g", sum / count) : "nan")
            } }'
}
