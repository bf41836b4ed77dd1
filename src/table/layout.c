/* layout.c - the separator, the header and the first row of a table in text, from a copy of its first lines.
 *
 * The separator is the sign that leaves most digits in cells that are numbers. The header is the last row above the
 * numbers that has text over most of them; rows above it are titles. Without such a row, it is the last comment
 * that has a name for each column. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "data/folder.h"
#include "table.h"

enum { LINES = 1000, BYTES = 1 << 22 }; /* that are looked at, at most */

typedef struct head {
    const char *text;
    size_t length;
    char *copy; /* which reading cuts up */
    orw_rows row;
} head;

static size_t length_of_head(const char *text) {
    const char *end = text;
    for (int line = 0; line < LINES && *end && end - text < BYTES; line++) {
        end = strchrnul(end, '\n');
        end += *end == '\n';
    }
    return (size_t)(end - text);
}

static void rewind_head(head *h, char separator) {
    memcpy(h->copy, h->text, h->length);
    h->copy[h->length] = '\0';
    orw_rows_begin_with(&h->row, h->copy, separator);
}

bool orw_layout_next(orw_rows *row, int width) {
    memset(row->cells, 0, (size_t)width * sizeof *row->cells);
    if (!orw_rows_next(row)) return false;
    if (row->separator != ' ') {
        const char *first = row->cells[0];
        if (first[0] == '#' && first[1] >= '0' && first[1] <= '9') row->comment = false; /* a name such as #12 */
        return true;
    }
    int kept = 0;
    for (int c = 0; c < row->count; c++)
        if (*row->cells[c] && strcmp(row->cells[c], "#") != 0) row->cells[kept++] = row->cells[c];
    if (row->count < ORW_ROW_CELLS && kept > 0) row->count = kept; /* else it stays too long, or a lone # */
    for (int c = row->count; c < width; c++) row->cells[c] = NULL;
    return true;
}

int orw_layout_cells(const orw_rows *row, int width) {
    int cells = row->count;
    while (cells < width && row->cells[cells]) cells++;
    return cells;
}

/* The quotes in the current row, if it begins with one. */
static int count_quotes(const head *h) {
    const char *at = h->text + (h->row.cells[0] - h->copy);
    int count = 0;
    if (*at != '"') return 0;
    for (; *at && *at != '\n'; at++) count += *at == '"';
    return count;
}

/* ---------------------------------------------------------------- the separator --------------------------------- */

static size_t count_digits(const char *cell) {
    size_t count = 0;
    for (; *cell; cell++) count += *cell >= '0' && *cell <= '9';
    return count;
}

/* The digits in numeric cells, over the rows that this delimiter splits. Units keep a blank from winning by them. */
static size_t merit_of(head *h, char separator) {
    size_t digits = 0;
    orw_quantity quantity;
    for (rewind_head(h, separator); orw_layout_next(&h->row, 0);)
        for (int c = 0; c < h->row.count && h->row.count > 1 && !h->row.comment; c++)
            if (orw_is_number_or_percentage(h->row.cells[c]))
                digits += count_digits(h->row.cells[c]);
            else if (separator != ' ' && orw_quantity_read(h->row.cells[c], &quantity))
                digits += count_digits(quantity.number);
    return digits;
}

static char find_separator(head *h, bool decimal_comma) {
    const char *text = h->text;
    if (strncmp(text, "sep=", 4) == 0 && text[4] && strchr("\t;|,", text[4]) && text[5] == '\n') return text[4];
    char best = ';'; /* of a single column */
    size_t most = 0;
    for (const char *sign = "\t;|, "; *sign; sign++) {
        const bool is_mark = *sign == ',' && decimal_comma && !memchr(text, '"', h->length);
        const size_t merit = !is_mark && memchr(text, *sign, h->length) ? merit_of(h, *sign) : 0;
        /* A blank also finds the digits in names, such as "wing 12". */
        if (merit <= (*sign == ' ' ? 2 * most : most)) continue;
        best = *sign;
        most = merit;
    }
    return best;
}

/* ---------------------------------------------------------------- the header ------------------------------------ */

/* Marks the columns in which more than half as many cells match as in the best one. Returns the matches of that. */
static int mark_columns(head *h, char separator, bool (*matches)(const char *cell), bool *marked) {
    int counts[ORW_ROW_CELLS] = {0}, most = 0;
    for (rewind_head(h, separator); orw_layout_next(&h->row, 0);)
        for (int c = 0; c < h->row.count && !h->row.comment; c++)
            if (matches(h->row.cells[c]) && ++counts[c] > most) most = counts[c];
    for (int c = 0; c < ORW_ROW_CELLS; c++) marked[c] = 2 * counts[c] > most;
    return most;
}

static void find_numeric(head *h, orw_layout_of_text *layout) {
    const int plain = mark_columns(h, layout->separator, orw_is_number, layout->numbers);
    layout->percentages =
        mark_columns(h, layout->separator, orw_is_number_or_percentage, layout->quantities) > 2 * plain;
    if (layout->percentages) memcpy(layout->numbers, layout->quantities, sizeof layout->numbers);
    for (int c = 0; c < ORW_ROW_CELLS; c++) layout->numeric += layout->numbers[c];
}

static bool is_number(const orw_layout_of_text *layout, const char *cell) {
    return layout->percentages ? orw_is_number_or_percentage(cell) : orw_is_number(cell);
}

int orw_layout_numbers(const orw_layout_of_text *layout, const orw_rows *row) {
    int count = 0;
    for (int c = 0; c < row->count; c++) count += layout->numbers[c] && is_number(layout, row->cells[c]);
    return count;
}

static bool is_data(const orw_layout_of_text *layout, const orw_rows *row) {
    return !row->comment && 2 * orw_layout_numbers(layout, row) > layout->numeric;
}

static void find_widest(head *h, orw_layout_of_text *layout) {
    for (rewind_head(h, layout->separator); orw_layout_next(&h->row, ORW_ROW_CELLS);) {
        const int cells = orw_layout_cells(&h->row, ORW_ROW_CELLS);
        if (h->row.line > layout->header && is_data(layout, &h->row) && cells > layout->widest) layout->widest = cells;
    }
}

/* Text over most numbers. The column in which pandas and R count rows has no name. */
static bool may_be_header(const orw_layout_of_text *layout, const orw_rows *row) {
    int texts = 0, unnamed = 0;
    for (int c = 0; c < row->count; c++) {
        texts += layout->numbers[c] && *row->cells[c] && !is_number(layout, row->cells[c]);
        unnamed += layout->numbers[c] && !*row->cells[c] && !texts && !unnamed;
    }
    return 2 * texts > layout->numeric - unnamed;
}

/* What pandas calls the columns of an array: 0, 1, 2. */
static bool counts_columns(const orw_rows *row) {
    const int skipped = !*row->cells[0];
    for (int c = skipped; c < row->count; c++)
        if (strcmp(row->cells[c], ORW_FORMAT("%d", c - skipped)) != 0) return false;
    return skipped || row->count >= 3;
}

/* A line above the numbers that may be the header. */
typedef struct candidate {
    int line, cells;
    bool comment;
    int rival;      /* an earlier line that may be the header too; 0: none */
    bool ambiguous; /* that line is at least as likely */
} candidate;

/* Names have units and descriptions below them, and titles above them. */
static candidate follow(const orw_layout_of_text *layout, candidate above, const orw_rows *row) {
    candidate next = {.line = row->line, .cells = row->count, .comment = row->comment};
    if (!above.line) return next;
    const bool adjacent = above.line == row->line - 1 && above.comment == row->comment;
    const bool covers = above.cells >= row->count;
    const bool units = above.cells >= layout->numeric && orw_header_is_units(row); /* or names like rpm and kW */
    next.ambiguous = (units && above.cells == row->count && above.comment == row->comment) ||
                     (adjacent && covers && layout->numeric > 1 && !row->comment);
    if (next.ambiguous || units || (above.comment && above.cells == row->count && layout->numeric > 1))
        next.rival = adjacent && above.ambiguous ? above.rival : above.line;
    return next;
}

static orw_status check_rival(const char *path, candidate chosen) {
    if (chosen.ambiguous)
        return orw_error(ORW_ERR_INPUT,
                         "%s: lines %d and %d may both name the columns; expected data.header = %d (line %d is then "
                         "taken for units) or %d",
                         path, chosen.rival, chosen.line, chosen.rival, chosen.line, chosen.line);
    if (chosen.rival)
        orw_warn("%s: the names are taken from line %d, not from line %d; data.header says which is the header", path,
                 chosen.line, chosen.rival);
    return ORW_OK;
}

static orw_status find_header(const char *path, head *h, orw_layout_of_text *layout) {
    orw_rows *row = &h->row;
    candidate last = {0}, chosen = {0};
    int title = 0, above_row_names = 0;
    for (rewind_head(h, layout->separator); orw_layout_next(row, 0);) {
        const bool found = chosen.line && !chosen.comment;
        if (!found && !row->comment && counts_columns(row)) return layout->header = row->line, ORW_OK;
        if (is_data(layout, row)) break;
        if (row->comment && (found || row->count < layout->numeric)) continue;
        if (!title && !row->comment && orw_layout_numbers(layout, row) == 0) title = row->line;
        if (row->count == layout->widest - 1 && count_quotes(h) == 2 * row->count) above_row_names = row->line;
        const bool fits = orw_header_fit(row, layout->widest);
        if (!may_be_header(layout, row)) continue;
        last = follow(layout, last, row);
        if (fits || !row->comment || layout->separator != ' ')
            chosen = last;
        else if (chosen.line && !chosen.rival) /* a remark in words, or names with blanks in them */
            chosen.rival = last.line;
    }
    ORW_CALL(check_rival(path, chosen));
    layout->header = chosen.line ? chosen.line : title == above_row_names ? title : 0;
    if (layout->header || !title) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: line %d does not name the %d columns of numbers below it; expected a header, data.header = "
                     "none, or for one column with decimal commas data.decimal = comma",
                     path, title, layout->numeric);
}

/* A row that has no number, but for the unit 1. Behind the first such line, missing values show a design that failed.
 */
static bool describes_columns(const orw_layout_of_text *layout, const orw_rows *row) {
    enum { MOST_LINES = 3 };
    if (row->line > layout->header + MOST_LINES || is_data(layout, row)) return false;
    bool words = row->line == layout->header + 1;
    for (int c = 0; c < row->count; c++)
        words |= layout->numbers[c] && *row->cells[c] && *row->cells[c] != '#' &&
                 !orw_word_among(row->cells[c], "na|n/a|nan|inf|null|none|error|failed|-|--|?");
    return words && (orw_layout_numbers(layout, row) == 0 || orw_header_is_units(row));
}

/* Units and descriptions stand right below a header that was named; titles above a table that has none. */
static void find_first(head *h, bool told, orw_layout_of_text *layout) {
    const orw_rows *row = &h->row;
    bool begun = false;
    layout->first = layout->header + 1;
    for (rewind_head(h, layout->separator); orw_layout_next(&h->row, 0);) {
        if (row->line < layout->first || row->comment) continue;
        const bool passed =
            layout->header ? told && describes_columns(layout, row) : orw_layout_numbers(layout, row) == 0;
        if (!begun && passed) {
            layout->first = row->line + 1;
            continue;
        }
        if (!begun) layout->width = row->count;
        begun = true;
        for (int c = 0; c < row->count; c++) layout->filled[c] |= *row->cells[c] != '\0';
    }
}

/* R's write.table gives the header one cell less than the rows. A header that lacks its last name looks the same, so
 * the first cells have to be quoted unlike the numbers, or count the rows. */
static void find_row_names(const char *path, head *h, orw_layout_of_text *layout) {
    const orw_rows *row = &h->row;
    const int width = layout->widest;
    bool quoted = true, counted = layout->separator != ','; /* where a decimal comma makes a further cell */
    long rows = 0, start = 0;
    for (rewind_head(h, layout->separator); orw_layout_next(&h->row, width);) {
        const bool header = row->line == layout->header;
        if (!header && (row->line < layout->first || row->comment)) continue;
        if (orw_layout_cells(row, width) != width - header || (!header && row->count != width)) return;
        quoted = quoted && count_quotes(h) > 0 && (header || count_quotes(h) < 2 * width);
        if (header) continue;
        if (rows == 0) start = strcmp(row->cells[0], "0") != 0;
        counted = counted && strcmp(row->cells[0], ORW_FORMAT("%ld", start + rows)) == 0;
        rows++;
    }
    layout->row_names = rows > 1 && (quoted || counted);
    if (layout->row_names && !quoted)
        orw_warn("%s: line %d has one name less than there are columns, so the first column is left out as row names",
                 path, layout->header);
}

static orw_status read_line_number(const char *told, int *line) {
    char *end;
    const long number = strtol(told, &end, 10);
    *line = (int)number;
    if (strcmp(told, "none") == 0 || (!*end && number >= 1 && number < LINES)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "data.header: found '%s', expected auto, none or the number of a line, below %d",
                     told, LINES);
}

/* Without numbers to go by, the header is the first row, unless it is `told`. */
static void find_text_layout(head *h, bool told, orw_layout_of_text *layout) {
    rewind_head(h, ',');
    orw_rows_begin(&h->row, h->copy);
    layout->separator = h->row.separator;
    for (rewind_head(h, layout->separator); !layout->width && orw_layout_next(&h->row, 0);) {
        if (h->row.comment || h->row.line < layout->header || strncmp(h->row.cells[0], "sep=", 4) == 0) continue;
        if (!told) layout->header = h->row.line;
        layout->width = layout->widest = h->row.count;
    }
    layout->first = layout->header + 1;
    for (int c = 0; c < layout->width; c++) layout->filled[c] = true;
}

orw_status orw_layout_find(const char *path, char *text, const orw_config *config, bool typed,
                           orw_layout_of_text *layout) {
    const char *header = orw_config_text(config, "data.header");
    const bool told = strcmp(header, "auto") != 0;
    const size_t length = length_of_head(text);
    ORW_LOCAL(orw_free) char *copy = malloc(length + 1);
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its first lines", path);
    head h = {.text = text, .length = length, .copy = copy};
    *layout = (orw_layout_of_text){0};
    layout->separator = find_separator(&h, strcmp(orw_config_text(config, "data.decimal"), "comma") == 0);
    for (char *tab = text; layout->separator == ' ' && (tab = strchr(tab, '\t'));) *tab = ' ';
    find_numeric(&h, layout);
    if (layout->numeric == 0 && !typed)
        return orw_error(ORW_ERR_INPUT, "%s: found no row of numbers, expected a table in CSV or TSV", path);
    if (told) ORW_CALL(read_line_number(header, &layout->header));
    if (layout->numeric == 0) {
        find_text_layout(&h, told, layout);
        return ORW_OK;
    }
    find_widest(&h, layout);
    if (!told) ORW_CALL(find_header(path, &h, layout));
    find_first(&h, told, layout);
    if (layout->header) find_row_names(path, &h, layout);
    return ORW_OK;
}
