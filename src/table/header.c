/* header.c - the cells of a header: which words make one name, and whether they are units rather than names. */
#include "data/folder.h"
#include "table.h"

/* ---------------------------------------------------------------- names ----------------------------------------- */

/* Does a word belong to the name before it? Both point into the same line. */
typedef bool continues_name(const char *before, const char *word);

static bool is_one_blank_apart(const char *before, const char *word) {
    return word == before + strlen(before) + 1;
}

static bool is_in_brackets(const char *before, const char *word) {
    (void)before;
    return *word == '(' || *word == '[' || (strpbrk(word, ")]") && !strpbrk(word, "(["));
}

/* Joins words by this rule if that gives a name for each column. */
static bool join_words(orw_rows *row, int columns, continues_name *continues) {
    int names = 1;
    for (int c = 1; c < row->count; c++) names += !continues(row->cells[c - 1], row->cells[c]);
    if (names != columns) return false;
    char *before = row->cells[0];
    for (int c = names = 1; c < row->count; c++) {
        char *word = row->cells[c], *end = strchr(before, '\0');
        if (continues(before, word))
            memset(end, ' ', (size_t)(word - end));
        else
            row->cells[names++] = word;
        before = word;
    }
    row->count = names;
    return true;
}

bool orw_header_is_note(const char *name) {
    return orw_word_among(name, "comment|comments|note|notes|remark|remarks");
}

static bool is_comment_sign(const char *cell) {
    return *cell && !cell[strspn(cell, "#%!/;*")];
}

bool orw_header_fit(orw_rows *row, int columns) {
    if (row->count <= columns || columns == 0) return true;
    const bool ends_in_note = row->count == columns + 1 && orw_header_is_note(row->cells[columns]);
    if (row->separator != ' ') return ends_in_note;
    if (is_comment_sign(row->cells[0])) memmove(row->cells, row->cells + 1, (size_t)--row->count * sizeof *row->cells);
    return row->count == columns || join_words(row, columns, is_in_brackets) ||
           join_words(row, columns, is_one_blank_apart) || ends_in_note;
}

/* ---------------------------------------------------------------- units ----------------------------------------- */

static const char known_units[] = "mm|cm|km|nm|um|µm|μm|ft|inch|kg|mg|lb|lbf|ms|sec|kN|MN|Nm|kNm|Pa|kPa|MPa|GPa|bar|"
                                  "psi|ksi|Hz|kHz|MHz|GHz|rpm|deg|rad|°|°C|degC|kW|kJ|kWh|eV|mV|kV|mA|Ohm|mol|ml|dB";

bool orw_header_is_unit(const char *word) {
    return orw_is_choice(known_units, word);
}

bool orw_header_is_units(const orw_rows *row) {
    static const char also_names[] = "m|s|g|h|t|l|N|K|V|A|W|J|in|min|%|1|-";
    int filled = 0, units = 0;
    bool sure = false;
    for (int c = 0; c < row->count; c++) {
        const char *cell = row->cells[c] + strspn(row->cells[c], "# ");
        if (!*cell) continue;
        const bool bracket = *cell == '(' || *cell == '[';
        char unit[16]; /* the first of a product or quotient */
        snprintf(unit, sizeof unit, "%.*s", (int)strcspn(cell + bracket, ")]/*^"), cell + bracket);
        const bool known = orw_is_choice(known_units, unit), possible = orw_is_choice(also_names, unit);
        filled++;
        units += known || possible;
        sure = sure || known || (possible && (bracket || strstr(cell, "/s")));
    }
    return sure && 2 * units > filled;
}

/* ---------------------------------------------------------------- split names ----------------------------------- */

bool orw_header_looks_split(char *const *cells, int count) {
    int spaced = 0;
    for (int c = 1; c < count; c++) {
        if (is_in_brackets(cells[c - 1], cells[c]) || orw_is_choice(known_units, cells[c])) return true;
        spaced += cells[c][-1] == ' ';
    }
    return is_comment_sign(cells[0]) || (spaced > 0 && spaced < count - 1);
}
