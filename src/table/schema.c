/* schema.c - typed columns and their totals in a file in which they can be corrected. */
#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "totals.h"
#include "typed.h"

enum { COLUMN, TYPE, FOUND, CELLS };
static const char *const cell_names[CELLS] = {"column", "type", "found"};

/* A hidden copy of the file as it was written. "Replace all" changes the word under `found` too, but not there. */
#define COPY_OF(path) ORW_FORMAT("%.*s.%s", (int)(basename(path) - (path)), path, basename(path))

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
    const orw_totals *totals = columns->totals;
    json_t *omitted = json_object_get(columns->json, "omitted");
    for (int c = 0; c < columns->count; c++) {
        if (!may_mean(word, columns->names[c])) continue;
        orw_column_describe_kind(&columns->types[c], text, ORW_FORMATTED);
        orw_append(text, ORW_FORMATTED, " of %d;", columns->types[c].count);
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

/* The user's own cells follow ours. Those of the header are kept under the empty name. */
static void print_cells(const char *const cells[CELLS], const json_t *notes, FILE *out) {
    for (size_t k = 0; k < CELLS + json_array_size(notes); k++) {
        if (k) fputc(',', out);
        orw_cell_print(k < CELLS ? cells[k] : json_string_value(json_array_get(notes, k - CELLS)), ',', out);
    }
    fputc('\n', out);
}

static void print_row(const char *name, const char *type, const char *found, const orw_schema_corrections *corrections,
                      FILE *out) {
    const char *cells[CELLS] = {name, type, found};
    json_unpack(json_object_get(corrections->rows, name), "[ss]", &cells[TYPE], &cells[FOUND]);
    print_cells(cells, json_object_get(corrections->notes, name), out);
}

static void print_column(const orw_columns *columns, int c, const orw_schema_corrections *corrections, FILE *out) {
    const orw_totals *totals = columns->totals;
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
    print_cells(cell_names, json_object_get(corrections->notes, ""), out);
    for (int c = 0; c < columns->count; c++) print_column(columns, c, corrections, out);
    for (void *at = json_object_iter(omitted); at; at = json_object_iter_next(omitted, at))
        print_row(json_object_iter_key(at), "id", "id: left out", corrections, out);
    print_unused(columns, corrections, out);
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    /* In this order, a kill leaves no copy that is older than the file. */
    remove(COPY_OF(path));
    ORW_CALL(orw_replace_file(path, text, size));
    return orw_replace_file(COPY_OF(path), text, size);
}

/* ---------------------------------------------------------------- reading --------------------------------------- */

static void print_item(const char *name, const char *type, FILE *out) {
    const char *quote = strpbrk(name, ",=\"'") ? "\"" : "";
    fprintf(out, "%s%s", ftell(out) > 0 ? ", " : "", quote);
    for (; *name; name++) fprintf(out, *name == '"' ? "\"%c" : "%c", *name);
    fprintf(out, "%s=%s", quote, type);
}

typedef struct reading {
    const char *path, *types;
    int place[CELLS], width; /* of our cells in a row, or -1; cells of the header */
    json_t *written;         /* what the copy has under `found`, by the column's name */
    orw_schema_corrections *into;
    FILE *out; /* the value of data.types */
} reading;

static char *cell_of(const reading *self, const orw_rows *row, int k) {
    return self->place[k] >= 0 && self->place[k] < row->count ? row->cells[self->place[k]] : (char *)"";
}

/* A row that is ours but for its first word gets that word back. */
static const char *found_of(const reading *self, const char *name, const char *found) {
    const char *written = json_string_value(json_object_get(self->written, name));
    if (!written || !*found) return written ? written : found;
    return strcasecmp(found + strcspn(found, ":"), written + strcspn(written, ":")) == 0 ? written : found;
}

static orw_status keep_notes(const reading *self, const char *name, const orw_rows *row) {
    json_t *notes = json_array();
    bool good = json_object_set_new(self->into->notes, name, notes) == 0;
    for (int c = 0; good && (c < row->count || c < self->width); c++)
        if (c != self->place[COLUMN] && c != self->place[TYPE] && c != self->place[FOUND])
            good =
                json_array_append_new(notes, json_string(c < row->count ? orw_without_guard(row->cells[c]) : "")) == 0;
    return good ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: out of memory", self->path);
}

static orw_status take_row(const reading *self, const orw_rows *row) {
    const char *path = self->path, *name = orw_without_guard(cell_of(self, row, COLUMN));
    char *type = cell_of(self, row, TYPE);
    if (!*type || !*name || orw_text_flaw(name) || orw_text_flaw(cell_of(self, row, FOUND)))
        return orw_error(ORW_ERR_INPUT, "%s: line %d: expected the name of a column and its type", path, row->line);
    ORW_CALL(keep_notes(self, name, row));
    const char *found = found_of(self, name, cell_of(self, row, FOUND));
    const size_t length = strcspn(found, ":");
    if (strlen(type) == length && strncasecmp(type, found, length) == 0) return ORW_OK;
    for (char *c = type; *c; c++) *c = (char)tolower((unsigned char)*c);
    ORW_CALL(orw_blame(ORW_FORMAT("%s: line %d", path, row->line), orw_types_check_word(type)));
    if (is_named(self->types, name)) {
        orw_warn("%s: line %d is replaced, since data.types (--type) names the column '%s'", path, row->line, name);
        return ORW_OK;
    }
    orw_log("%s corrects the type of '%s' to %s", path, name, type);
    print_item(name, type, self->out);
    if (json_object_set_new(self->into->rows, name, json_pack("[ss]", type, found)) == 0) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
}

static orw_status take_rows(reading *self, char *text) {
    orw_rows row;
    orw_rows_begin(&row, text);
    self->width = orw_rows_next(&row) ? row.count : 0;
    for (int k = 0; k < CELLS; k++) {
        self->place[k] = self->width - 1;
        while (self->place[k] >= 0 && strcasecmp(row.cells[self->place[k]], cell_names[k]) != 0) self->place[k]--;
    }
    if (self->place[COLUMN] < 0 || self->place[TYPE] < 0 ||
        (self->place[FOUND] < 0 && !json_object_size(self->written)))
        return orw_error(
            ORW_ERR_INPUT,
            "%s: found another file, expected a schema whose header has column, type and found; move it away",
            self->path);
    ORW_CALL(keep_notes(self, "", &row));
    if (strcmp(self->types, "auto") != 0) fputs(self->types, self->out);
    while (orw_rows_next(&row))
        if (!row.comment) ORW_CALL(take_row(self, &row));
    return ORW_OK;
}

enum { MOST_BYTES = 1 << 26 };

static orw_status read_copy(const char *path, json_t *written) {
    ORW_LOCAL(orw_free) char *text = NULL;
    orw_rows row;
    if (!orw_file_exists(path)) return ORW_OK;
    ORW_CALL(orw_text_read(path, MOST_BYTES, &text));
    for (orw_rows_begin_with(&row, text, ','); orw_rows_next(&row);)
        if (row.count > FOUND)
            json_object_set_new(written, orw_without_guard(row.cells[COLUMN]), json_string(row.cells[FOUND]));
    return ORW_OK;
}

orw_status orw_schema_read(const char *path, const char *encoding, const char *types,
                           orw_schema_corrections *corrections) {
    ORW_LOCAL(orw_free) char *text = NULL, *merged = NULL;
    json_auto_t *written = json_object();
    size_t size = 0;
    if (!orw_file_exists(path)) return ORW_OK;
    ORW_CALL(orw_text_read_encoded(path, MOST_BYTES, &(orw_encoding){"data.encoding", encoding}, &text));
    ORW_CALL(read_copy(COPY_OF(path), written));
    *corrections = (orw_schema_corrections){.rows = json_object(), .notes = json_object()};
    FILE *out = open_memstream(&merged, &size);
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    const orw_status status =
        take_rows(&(reading){.path = path, .types = types, .written = written, .into = corrections, .out = out}, text);
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    if (status != ORW_OK || json_object_size(corrections->rows) == 0) return status;
    corrections->types = merged;
    merged = NULL;
    return ORW_OK;
}

void orw_schema_corrections_clear(orw_schema_corrections *corrections) {
    free(corrections->types);
    json_decref(corrections->rows);
    json_decref(corrections->notes);
    *corrections = (orw_schema_corrections){0};
}
