/* schema.c - typed columns and their totals in a file in which they can be corrected. */
#include <stdlib.h>
#include <strings.h>

#include "totals.h"
#include "typed.h"

enum { COLUMN, TYPE, FOUND, CELLS };
static const char *const cell_names[CELLS] = {"column", "type", "found"};

/* ---------------------------------------------------------------- data.types ------------------------------------ */

/* Copies the column's name in the next item COLUMN=TYPE, and moves *types behind that item. False: there is none. */
static bool next_word(const char **types, char word[ORW_FORMATTED]) {
    while (**types) {
        const char *end = orw_text_find_unquoted(*types, ',');
        char *item = orw_text_item(ORW_FORMAT("%.*s", (int)(end - *types), *types));
        const size_t equals = (size_t)(orw_text_find_unquoted(item, '=') - item);
        *types = end + (*end == ',');
        if (!item[equals]) continue;
        item[equals] = '\0';
        orw_format(word, "%s", orw_text_item(item));
        return true;
    }
    return false;
}

/* With or without its unit. */
static bool may_mean(const char *word, const char *name) {
    const size_t length = strlen(word);
    return strncasecmp(word, name, length) == 0 &&
           (!name[length] || strncmp(name + length, " (", 2) == 0 || strncmp(name + length, " [", 2) == 0);
}

static bool is_named(const char *types, const char *name) {
    for (char word[ORW_FORMATTED]; next_word(&types, word);)
        if (may_mean(word, name)) return true;
    return false;
}

/* The types of the columns that a word may mean, and their totals; empty: there is none. */
static char *describe_meant(const orw_columns *columns, const char *word, char text[ORW_FORMATTED]) {
    const orw_totals *totals = orw_columns_totals(columns);
    json_t *omitted = json_object_get(columns->json, "omitted");
    for (int c = 0; c < columns->count; c++) {
        if (!may_mean(word, columns->names[c])) continue;
        orw_column_describe_kind(&orw_columns_types(columns)[c], text, ORW_FORMATTED);
        orw_append(text, ORW_FORMATTED, " of %d;", orw_columns_types(columns)[c].count);
        for (int k = 0; k < totals->part_count; k++)
            if (totals->parts[k].column == c) orw_append(text, ORW_FORMATTED, "part;");
    }
    for (void *at = json_object_iter(omitted); at; at = json_object_iter_next(omitted, at))
        if (may_mean(word, json_object_iter_key(at))) orw_append(text, ORW_FORMATTED, "id;");
    return text;
}

const char *orw_columns_confirmed_types(const orw_columns *columns, const orw_columns *other) {
    const char *lists[2] = {NULL, NULL};
    json_unpack(columns->json, "{s{ss}}", "settings", "data.types", &lists[0]);
    json_unpack(other->json, "{s{ss}}", "settings", "data.types", &lists[1]);
    if (!lists[0] || !lists[1] || !orw_columns_are_typed(columns) || !orw_columns_are_typed(other)) return NULL;
    for (int k = 0; k < 2; k++) {
        const char *rest = lists[k];
        for (char word[ORW_FORMATTED]; next_word(&rest, word);) {
            char one[ORW_FORMATTED] = "", two[ORW_FORMATTED] = "";
            if (strcmp(describe_meant(columns, word, one), describe_meant(other, word, two)) != 0 || !*one) return NULL;
        }
    }
    return lists[1];
}

/* ---------------------------------------------------------------- writing --------------------------------------- */

static void print_row(const char *name, const char *type, const char *found, const orw_schema_corrections *corrections,
                      FILE *out) {
    const char *cells[CELLS] = {name, type, found};
    json_unpack(json_object_get(corrections->rows, name), "[ss]", &cells[TYPE], &cells[FOUND]);
    for (int k = 0; k < CELLS; k++) {
        orw_cell_print(cells[k], ',', out);
        fputc(k + 1 < CELLS ? ',' : '\n', out);
    }
}

static void print_column(const orw_columns *columns, int c, const orw_schema_corrections *corrections, FILE *out) {
    const orw_totals *totals = orw_columns_totals(columns);
    const orw_column_type type = orw_column_shown_type(columns, c);
    char kind[32] = "", found[ORW_FORMATTED];
    orw_column_describe_kind(&type, kind, sizeof kind);
    orw_column_describe_values(&type, orw_format(found, "%s: ", kind), sizeof found);
    for (const orw_total *total = totals->total; total < totals->total + totals->count; total++)
        for (int k = 0; k < total->count; k++)
            if (total->parts[k].column == c) orw_append(found, sizeof found, " in %s", ORW_TOTAL_TEXT(total));
    print_row(columns->names[c], kind, found, corrections, out);
}

/* The corrections of columns that this run does not read, such as dropped ones. */
static void print_unused(const orw_columns *columns, const orw_schema_corrections *corrections, FILE *out) {
    for (void *at = json_object_iter(corrections->rows); at; at = json_object_iter_next(corrections->rows, at)) {
        const char *name = json_object_iter_key(at);
        bool printed = json_object_get(json_object_get(columns->json, "omitted"), name) != NULL;
        for (int c = 0; c < columns->count; c++) printed |= strcmp(columns->names[c], name) == 0;
        if (!printed) print_row(name, "", "", corrections, out);
    }
}

orw_status orw_schema_write(const char *path, const orw_columns *columns, const orw_schema_corrections *corrections) {
    json_t *omitted = json_object_get(columns->json, "omitted");
    ORW_LOCAL(orw_free) char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    orw_sheet_print_mark(columns, out);
    fprintf(out, "%s,%s,%s\n", cell_names[COLUMN], cell_names[TYPE], cell_names[FOUND]);
    for (int c = 0; c < columns->count; c++) print_column(columns, c, corrections, out);
    for (void *at = json_object_iter(omitted); at; at = json_object_iter_next(omitted, at))
        print_row(json_object_iter_key(at), "id", "id: left out", corrections, out);
    print_unused(columns, corrections, out);
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    return orw_replace_file(path, text, size);
}

/* ---------------------------------------------------------------- reading --------------------------------------- */

static void print_item(const char *name, const char *type, FILE *out) {
    const char *quote = strpbrk(name, ",=\"'") ? "\"" : "";
    fprintf(out, "%s%s", ftell(out) > 0 ? ", " : "", quote);
    for (; *name; name++) fprintf(out, *name == '"' ? "\"%c" : "%c", *name);
    fprintf(out, "%s=%s", quote, type);
}

static orw_status take_row(const char *path, const orw_rows *row, const char *types, json_t *rows, FILE *out) {
    const char *name = orw_without_guard(row->cells[COLUMN]), *found = row->count > FOUND ? row->cells[FOUND] : "";
    if (row->count <= TYPE || !*name || orw_text_flaw(name) || orw_text_flaw(found))
        return orw_error(ORW_ERR_INPUT, "%s: line %d: expected the name of a column and its type", path, row->line);
    char *type = row->cells[TYPE];
    const size_t length = strcspn(found, ":");
    if (strlen(type) == length && strncasecmp(type, found, length) == 0) return ORW_OK;
    ORW_CALL(orw_blame(ORW_FORMAT("%s: line %d", path, row->line), orw_types_check_word(type)));
    if (is_named(types, name)) {
        orw_warn("%s: line %d is replaced, since data.types (--type) names the column '%s'", path, row->line, name);
        return ORW_OK;
    }
    orw_log("%s corrects the type of '%s' to %s", path, name, type);
    print_item(name, type, out);
    if (json_object_set_new(rows, name, json_pack("[ss]", type, found)) == 0) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
}

static orw_status take_rows(const char *path, char *text, const char *types, json_t *rows, FILE *out) {
    orw_rows row;
    orw_rows_begin(&row, text);
    bool has_header = orw_rows_next(&row) && row.count == CELLS;
    for (int k = 0; k < CELLS && has_header; k++) has_header = strcmp(row.cells[k], cell_names[k]) == 0;
    if (!has_header)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found another file, expected a schema with the header column,type,found; move it away",
                         path);
    if (strcmp(types, "auto") != 0) fputs(types, out);
    while (orw_rows_next(&row))
        if (!row.comment) ORW_CALL(take_row(path, &row, types, rows, out));
    return ORW_OK;
}

orw_status orw_schema_read(const char *path, const char *types, orw_schema_corrections *corrections) {
    enum { MOST_BYTES = 1 << 26 };
    ORW_LOCAL(orw_free) char *text = NULL, *merged = NULL;
    size_t size = 0;
    if (!orw_file_exists(path)) return ORW_OK;
    ORW_CALL(orw_text_read(path, MOST_BYTES, &text));
    ORW_CALL(orw_text_from_windows1252(path, &text));
    FILE *out = (corrections->rows = json_object()) ? open_memstream(&merged, &size) : NULL;
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    const orw_status status = take_rows(path, text, types, corrections->rows, out);
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    if (status != ORW_OK || json_object_size(corrections->rows) == 0) return status;
    corrections->types = merged;
    merged = NULL;
    return ORW_OK;
}

void orw_schema_corrections_clear(orw_schema_corrections *corrections) {
    free(corrections->types);
    json_decref(corrections->rows);
    *corrections = (orw_schema_corrections){0};
}
