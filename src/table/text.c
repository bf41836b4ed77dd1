/* text.c - a table in CSV or TSV, row by row.
 *
 * One decimal mark holds for the whole file. The first cell that can be read in one way only decides it; cells like
 * 1,234 wait until then. With types the rows are read twice: first as text alone, to see what each column holds. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "data/folder.h"
#include "typed.h"

typedef struct located_cell {
    const char *cell;
    int line, row, column; /* column: of the file */
} located_cell;

typedef struct reading {
    orw_table_draft *draft;
    char *text;
    orw_layout_of_text layout;
    orw_rows row;
    char *header[ORW_ROW_CELLS + 1]; /* as it stands in the text */
    orw_decimal mark;
    int decided; /* the line that shows the mark; 0: none does */
    located_cell *deferred;
    size_t deferred_count, deferred_capacity;
    orw_texts classes; /* texts and lines, [rows] */
    int class_room;
    int widest; /* cells of the longest row of data */
    int passed; /* lines that look like rows and are none */
    bool percentages;
} reading;

static void clear(reading **self) {
    reading *r = *self;
    if (!r) return;
    for (int i = 0; i < r->classes.found; i++) free(r->classes.texts[i]);
    free(r->classes.texts);
    free(r->classes.lines);
    free(r->deferred);
    free(r->text);
    free(r);
}

/* ---------------------------------------------------------------- cells ----------------------------------------- */

static orw_status refuse_cell(const reading *r, int line, int column, const char *cell, const char *expected) {
    const bool shown = *cell && !orw_text_flaw(cell);
    return orw_error(ORW_ERR_INPUT, "%s: line %d, column '%s': found %s, expected %s", r->draft->path, line,
                     r->draft->names[column],
                     shown   ? ORW_FORMAT("'%.80s'", cell)
                     : *cell ? "text"
                             : "an empty cell",
                     expected);
}

static orw_status refuse_text(const reading *r, int column, const char *cell) {
    const char *hint = "";
    const int line = r->row.line, place = r->draft->place[column];
    const orw_survey *survey = r->draft->typed && place >= 0 ? &r->draft->typed[place].survey : NULL;
    orw_quantity quantity;
    if (orw_is_number_or_percentage(cell))
        return refuse_cell(r, line, column, cell,
                           ORW_FORMAT("a decimal %s, as %s", r->mark == ORW_COMMA ? "comma" : "point",
                                      r->decided ? ORW_FORMAT("in line %d", r->decided) : "data.decimal says"));
    if (survey && survey->has_odd && survey->quantities > survey->numbers && orw_quantity_read(cell, &quantity))
        return refuse_cell(r, line, column, cell,
                           ORW_FORMAT("one unit in all cells of the column, which also has '%s'", survey->odd));
    if (place == ORW_SCORE)
        hint = " or an empty cell (data.scores)";
    else if (!r->layout.quantities[column])
        hint = *cell ? "; data.drop leaves a column out, data.class takes it for classes, data.types for categories"
                     : "; data.drop leaves a column out";
    else if (*cell && r->draft->table->set.count == 1 && r->layout.header == 0)
        hint = "; if this line is the header, name it in data.header";
    else if (*cell && line == r->layout.header + 1 && orw_layout_numbers(&r->layout, &r->row) == 0)
        hint = "; a line of units is passed over if data.header names the line above";
    else if (*cell && r->draft->typed)
        hint = "; data.types can make the column a category or an id";
    return refuse_cell(r, line, column, cell, ORW_FORMAT("a number%s", hint));
}

static orw_status put(reading *r, located_cell at, double value) {
    if (orw_draft_put(r->draft, at.row, r->draft->place[at.column], value)) return ORW_OK;
    return refuse_cell(r, at.line, at.column, at.cell, "a number of float32, within 3.4e38");
}

static orw_status defer(reading *r, located_cell at) {
    if (r->deferred_count == r->deferred_capacity) {
        located_cell *more =
            reallocarray(r->deferred, r->deferred_capacity = 2 * r->deferred_capacity + 64, sizeof *more);
        if (!more) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its numbers", r->draft->path);
        r->deferred = more;
    }
    r->deferred[r->deferred_count++] = at;
    return ORW_OK;
}

static orw_status take_number(reading *r, int column, const char *cell) {
    const located_cell at = {cell, r->row.line, r->draft->table->set.count - 1, column};
    double value;
    r->percentages = r->percentages || strchr(cell, '%');
    if (r->mark == ORW_EITHER && strpbrk(cell, ".,")) {
        const bool point = orw_cell_read(cell, ORW_POINT, NULL), comma = orw_cell_read(cell, ORW_COMMA, NULL);
        if (point && comma) return defer(r, at);
        if (point || comma) r->mark = point ? ORW_POINT : ORW_COMMA, r->decided = at.line;
    }
    return orw_cell_read(cell, r->mark, &value) ? put(r, at, value) : refuse_text(r, column, cell);
}

/* Between commas or blanks, 1.234 is what programs write. */
static orw_status read_deferred(reading *r) {
    const bool plain = strchr(", ", r->layout.separator);
    for (size_t i = 0; i < r->deferred_count; i++) {
        const located_cell at = r->deferred[i];
        double value = 0;
        if (r->mark == ORW_EITHER && (!plain || strchr(at.cell, ',')))
            return refuse_cell(r, at.line, at.column, at.cell,
                               "data.decimal = point or comma: no cell shows whether this is a fraction or thousands");
        orw_cell_read(at.cell, r->mark, &value);
        ORW_CALL(put(r, at, value));
    }
    return ORW_OK;
}

/* The number takes the place of the cell, where it stays in case it is deferred. */
static const char *without_unit(const reading *r, int column, char *cell) {
    const orw_table_draft *draft = r->draft;
    orw_quantity quantity;
    const bool has_unit = draft->typed && draft->place[column] >= 0 && draft->typed[draft->place[column]].has_unit;
    return has_unit && orw_quantity_read(cell, &quantity) ? strcpy(cell, quantity.number) : cell;
}

static orw_status take_class(reading *r, int column, char *cell) {
    orw_texts *t = &r->classes;
    if (!*cell || orw_text_flaw(cell))
        return refuse_cell(r, r->row.line, column, cell, "the name of a class, in one line of UTF-8");
    if (t->found == r->class_room) {
        const size_t room = (size_t)(r->class_room = r->draft->capacity);
        char **texts = reallocarray(t->texts, room, sizeof *texts);
        if (texts) t->texts = texts;
        int *lines = reallocarray(t->lines, room, sizeof *lines);
        if (lines) t->lines = lines;
        if (!texts || !lines) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its classes", t->path);
    }
    t->lines[t->found] = r->row.line;
    t->texts[t->found] = orw_text_composed(orw_without_guard(cell));
    return t->texts[t->found++] ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for a class", t->path);
}

/* ---------------------------------------------------------------- rows ------------------------------------------ */

/* Not #N/A, ####, or a row whose first cell happens to begin with #. */
static bool is_remark(const reading *r) {
    const char *first = r->row.cells[0];
    if (!r->row.comment) return false;
    const bool fault = *first == '#' && (isupper((unsigned char)first[1]) || first[1] == '#') && !strchr(first, ' ');
    const int numbers = orw_layout_numbers(&r->layout, &r->row);
    if (fault && r->layout.numbers[0] && r->row.count >= r->layout.numeric) return false;
    return r->layout.separator == ' ' || first[1] == ' ' || 2 * numbers <= r->layout.numeric;
}

/* Of files that were joined. */
static bool is_header_again(const reading *r) {
    if (!r->layout.header || r->row.count != r->draft->width) return false;
    for (int c = 0; c < r->row.count; c++)
        if (strcmp(r->row.cells[c], r->header[c]) != 0) return false;
    return orw_layout_numbers(&r->layout, &r->row) == 0;
}

/* Is the only name beyond so many cells that of a column of notes? Between blanks, text in the last cell may be those.
 */
static bool has_empty_notes(const reading *r, int cells) {
    return r->draft->width == cells + 1 && orw_header_is_note(r->draft->names[cells]) &&
           (r->layout.separator != ' ' || r->layout.numbers[cells - 1]);
}

static orw_status refuse_long_header(const reading *r, int cells) {
    const char *const hint =
        r->layout.separator == ' '
            ? "put names with blanks in quotes; data.header names another line, or none"
            : "put names with the separator in quotes; if the last columns are empty, set data.header and data.drop";
    const char *last = r->draft->names[r->draft->width - 1];
    return orw_error(ORW_ERR_INPUT, "%s: line %d: found %d names, expected %d, as many as the rows have cells: %s",
                     r->draft->path, r->layout.header, r->draft->width, cells,
                     has_empty_notes(r, cells) ? ORW_FORMAT("data.drop = %s leaves out an empty column", last) : hint);
}

/* If no row reaches the last name, a name may have been split, and those behind it stand over the wrong numbers. */
static orw_status check_header_width(const reading *r) {
    const orw_table_draft *draft = r->draft;
    if (!r->layout.header || r->widest == 0 || r->widest == draft->width || has_empty_notes(r, r->widest))
        return ORW_OK;
    const bool told = strcmp(orw_config_text(draft->config, "data.header"), "auto") != 0;
    if (r->layout.separator == ' ' || (!told && orw_header_looks_split(r->header, draft->width)))
        return refuse_long_header(r, r->widest);
    orw_warn("%s: line %d has %d names for %d columns, and the first %d are used", draft->path, r->layout.header,
             draft->width, r->widest, r->widest);
    return ORW_OK;
}

static bool holds_text(const orw_table_draft *draft, int column) {
    return draft->typed && draft->place[column] >= 0 && draft->typed[draft->place[column]].codes;
}

static orw_status check_width(reading *r) {
    const orw_table_draft *draft = r->draft;
    const int cells = orw_layout_cells(&r->row, draft->width);
    if (cells > r->widest) r->widest = cells;
    bool ragged = cells > draft->width;
    for (int c = cells; c < draft->width; c++)
        ragged = ragged || r->layout.numbers[c] ||
                 (draft->place[c] != ORW_LEFT_OUT && !(holds_text(draft, c) && orw_header_is_note(draft->names[c])));
    if (!ragged) return ORW_OK;
    const bool below_header = r->layout.header && draft->table->set.count == 0 && cells == r->layout.widest;
    if (below_header && cells < draft->width) return refuse_long_header(r, cells);
    return orw_error(ORW_ERR_INPUT, "%s: line %d: found %d cell%s, expected %d, as in line %d%s", draft->path,
                     r->row.line, cells, cells == 1 ? "" : "s", draft->width,
                     r->layout.header ? r->layout.header : r->layout.first,
                     below_header ? "; give every column a name, also one of row names, or set data.header" : "");
}

/* `index`: no column to its left has a name. */
static orw_status check_left_out(reading *r, int column, const char *cell, bool index) {
    index = index && (r->layout.row_names || !(orw_is_number(cell) && strpbrk(cell, ".,")));
    if (!*cell || *r->draft->names[column] || index || *orw_config_raw(r->draft->config, "data.columns")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: line %d: found a value in column %d, expected a name for it in the header",
                     r->draft->path, r->row.line, column + 1);
}

/* A line that is no data, though it fills every column of numbers, may be a row that its user misses. */
static void pass_over(reading *r) {
    int filled = 0;
    for (int c = 0; c < r->row.count; c++) filled += r->layout.numbers[c] && *r->row.cells[c];
    if (filled == r->layout.numeric && !(r->row.comment && orw_layout_numbers(&r->layout, &r->row) == 0) &&
        r->passed++ < 3)
        orw_warn("%s: line %d is passed over, as a title, units or a comment (data.header)", r->draft->path,
                 r->row.line);
}

static orw_status take_row(reading *r) {
    orw_table_draft *draft = r->draft;
    char none[] = "";
    bool index = r->layout.header > 0;
    ORW_CALL(check_width(r));
    ORW_CALL(orw_draft_add_row(draft));
    for (int c = 0; c < draft->width; c++) {
        char *cell = c < r->row.count ? r->row.cells[c] : none;
        index = index && !*draft->names[c];
        if (draft->place[c] == ORW_SCORE && (!*cell || orw_is_choice("NA|N/A|n/a|#N/A|NaN|nan|-", cell))) continue;
        if (draft->place[c] < 0) orw_summary_note(draft, cell, r->row.line, draft->place[c] == ORW_CLASS);
        ORW_CALL(draft->place[c] == ORW_CLASS      ? take_class(r, c, cell)
                 : draft->place[c] == ORW_LEFT_OUT ? check_left_out(r, c, cell, index)
                 : holds_text(draft, c)            ? orw_draft_put_text(draft, draft->place[c], cell, r->row.line)
                                                   : take_number(r, c, without_unit(r, c, cell)));
    }
    return ORW_OK;
}

static orw_status take_header(reading *r) {
    const orw_layout_of_text *layout = &r->layout;
    orw_rows *row = &r->row;
    if (!layout->header) return orw_draft_name(r->draft, layout->width, NULL, layout->filled);
    while (orw_layout_next(row, 0) && row->line < layout->header) pass_over(r);
    if (row->line != layout->header || row->count == 0)
        return orw_error(ORW_ERR_INPUT, "%s: line %d: found an empty line, expected the header (data.header)",
                         r->draft->path, layout->header);
    orw_header_fit(row, layout->widest);
    if (row->comment && row->cells[0][0] == '#' && row->cells[0][1] == ' ') /* of numpy.savetxt */
        row->cells[0] = orw_text_trim(row->cells[0] + 1);
    r->header[0] = strchr(row->cells[0], '\0'); /* row names have an empty name */
    memcpy(r->header + layout->row_names, row->cells, (size_t)row->count * sizeof *r->header);
    return orw_draft_name(r->draft, row->count + layout->row_names, r->header, NULL);
}

/* `copy` is the text as it was before the header was read. */
static orw_status survey_columns(reading *r, char *copy) {
    orw_table_draft *draft = r->draft;
    const orw_rows behind_header = r->row;
    for (orw_rows_begin_with(&r->row, copy, r->layout.separator); orw_layout_next(&r->row, draft->width);) {
        if (r->row.line < r->layout.first || is_remark(r) || is_header_again(r)) continue;
        for (int c = 0; c < draft->width; c++)
            if (draft->place[c] >= 0)
                ORW_CALL(
                    orw_survey_add(&draft->typed[draft->place[c]].survey, c < r->row.count ? r->row.cells[c] : ""));
    }
    r->row = behind_header;
    for (int c = 0; c < draft->width; c++)
        if (draft->place[c] >= 0)
            ORW_CALL(orw_survey_finish(draft, &draft->typed[draft->place[c]], r->layout.quantities[c]));
    return ORW_OK;
}

static orw_status find_columns(reading *r) {
    orw_table_draft *draft = r->draft;
    const bool typed = draft->known || orw_types_are_asked(draft->config);
    ORW_CALL(orw_layout_find(draft->path, r->text, draft->config, typed, &r->layout));
    ORW_LOCAL(orw_free) char *copy = strdup(typed ? r->text : "");
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", draft->path);
    orw_rows_begin_with(&r->row, r->text, r->layout.separator);
    ORW_CALL(take_header(r));
    ORW_CALL(orw_draft_declare_types(draft));
    return typed ? survey_columns(r, copy) : ORW_OK;
}

orw_status orw_draft_read_text(orw_table_draft *draft) {
    ORW_LOCAL(clear) reading *r = calloc(1, sizeof *r);
    if (!r) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", draft->path);
    const char *mark = orw_config_text(draft->config, "data.decimal");
    r->draft = draft;
    r->classes.path = draft->path;
    r->mark = (orw_decimal)orw_choice_of("point|comma|auto", mark, strlen(mark));
    const orw_encoding encoding = {"data.encoding", orw_config_text(draft->config, "data.encoding")};
    ORW_CALL(orw_text_read_encoded(draft->path, ORW_MOST_BYTES, &encoding, &r->text));
    orw_preamble_simplify(r->text);
    ORW_CALL(find_columns(r));
    while (orw_layout_next(&r->row, draft->width)) {
        if (r->row.line < r->layout.first || is_remark(r))
            pass_over(r);
        else if (!is_header_again(r))
            ORW_CALL(take_row(r));
    }
    ORW_CALL(check_header_width(r));
    ORW_CALL(read_deferred(r));
    draft->mark = r->mark;
    if (r->percentages) orw_log("data: %s: percentages are read as fractions, 5%% as 0.05", draft->path);
    if (r->classes.found) ORW_CALL(orw_texts_as_labels(&r->classes, &draft->table->set));
    if (!r->layout.header && strcmp(orw_config_text(draft->config, "data.header"), "auto") == 0)
        orw_warn("%s: found no header, so the first row is data; data.header = none says so, = LINE names a header",
                 draft->path);
    return ORW_OK;
}
