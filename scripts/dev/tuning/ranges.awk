# The tables of docs/tune.md, with the range over the seeds of measure.py's table. `-v table=rewards` or `texts` chooses one.
BEGIN {
    FS = "\t"
    if (table == "rewards")
        rows = "jpeg_size-control=random|green=green|centre=a bright centre|contrast=contrast|jpeg_size=small files|centre-long=a bright centre, four times the calls|jpeg_size-long=small files, four times the calls"
    else
        rows = "cat=a photo of a cat|deer=a photo of a deer|airplane=a photo of an airplane|cat-long=the cat, four times the calls|cat-control=the cat's control, a random reward"
}

function value(column) { return $at[column] }

function note(measure, x) {
    if (!(($1, measure) in low) || x < low[$1, measure]) low[$1, measure] = x
    if (!(($1, measure) in high) || x > high[$1, measure]) high[$1, measure] = x
}

function range(name, measure, format, scale,    from, to) {
    if (!((name, measure) in low)) return ""
    from = sprintf(format, scale * low[name, measure])
    to = sprintf(format, scale * high[name, measure])
    return (from == to ? from : from "–" to) (scale == 100 ? "%" : "")
}

function percent(name, measure) { return range(name, measure, "%.0f", 100) }
function number(name, measure) { return range(name, measure, "%.2f", 1) }

NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next }
value("count") == 256 {
    seeds[$1]++
    for (column in at) if (value(column) != "nan") note(column, value(column) + 0)
    if (value("pipeline_gain") != "nan") note("kept", value("pipeline_gain") / value("gain"))
    if (value("class_variety") != "nan") note("within", value("class_variety") / value("class_variety_before"))
}

END {
    if (table == "rewards") {
        print "| reward | seeds | win rate | classified with p ≥ 0.9 | diversity of DINOv2's features | pixel variance, relative | nearly blank | gain kept in diffusers |\n|---|---|---|---|---|---|---|---|"
        printf "| base model | | | %s | %s | 1 | | |\n", percent("jpeg_size", "sure_before"), number("jpeg_size", "variety_before")
    } else
        print "| text | seeds | share of the subject in the base model | after tuning | diversity within the subject, relative | gain kept in diffusers |\n|---|---|---|---|---|---|"
    count = split(rows, row, "|")
    for (i = 1; i <= count; i++) {
        split(row[i], part, "=")
        name = part[1]
        if (!(name in seeds)) continue
        if (table == "rewards")
            cells = (name ~ /-control/ ? "" : percent(name, "wins")) " | " percent(name, "sure") " | " number(name, "variety") " | " number(name, "variance") " | " percent(name, "blank")
        else
            cells = percent(name, "share_before") " | " percent(name, "share") " | " number(name, "within")
        print "| " part[2] " | " seeds[name] " | " cells " | " number(name, "kept") " |"
    }
}
