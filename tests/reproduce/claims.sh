# claims.sh - the report on tables that a test made, and what it says of a claim.
tab=$(printf '\t')
judge() { # judge NAME [RULES]
    "$ORW_ROOT/analysis/report.pl" --out "$1" --profile quick --published none --rules "${2:-1}" > "$1/out" 2>&1
    is "$? $(cat "$1/out")" "0 " "$1: the report is written without a word"
}
verdict() { # verdict NAME CLAIM QUANTITY SETTING: of the first words of both
    awk -F "$tab" -v claim="$2" -v quantity="$3" -v setting="$4" '$1 == claim && index($2, quantity) == 1 && index($3, setting) == 1 {
        print $9 }' "$1/claims.tsv"
}
cell() { # cell NAME CLAIM QUANTITY SETTING FIELD: of the first words of a quantity
    awk -F "$tab" -v claim="$2" -v quantity="$3" -v setting="$4" -v field="$5" '$1 == claim && index($2, quantity) == 1 && $3 == setting {
        print $field }' "$1/claims.tsv"
}
