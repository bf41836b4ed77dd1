/* exported.c - tables and provenance of a run: from its run file, or from a folder with what `orw export` has printed
 * of one, TABLE.tsv and provenance.tsv, as published results have them. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/redact.h"
#include "base/textfile.h"
#include "store/store.h"
#include "table.h"

bool orw_cli_is_folder(const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

/* FOLDER/NAME.tsv, or else NAME.csv, as text; caller frees. */
static orw_status read_text(const char *folder, const char *name, char *file, size_t capacity, char **text) {
    enum { most_bytes = 1 << 30 };
    if (strchr(name, '/') || (size_t)snprintf(file, capacity, "%s/%s.tsv", folder, name) >= capacity)
        return orw_error(ORW_ERR_INPUT, "%s: has no table '%s'", folder, name);
    if (!orw_file_exists(file)) snprintf(file, capacity, "%s/%s.csv", folder, name);
    if (!orw_file_exists(file))
        return orw_error(ORW_ERR_INPUT, "%s: has no table '%s', expected it in %s.tsv, as `orw export` prints it",
                         folder, name, name);
    return orw_text_read(file, most_bytes, text);
}

static bool is_number(const char *cell, double *value) {
    char *end;
    *value = strtod(cell, &end);
    return end > cell && !*end;
}

static orw_status parse_row(const char *file, const orw_rows *row, cli_table *table) {
    if (row->count != table->columns)
        return orw_error(ORW_ERR_INPUT, "%s: row %lld has %d numbers, expected %d, one for each name in the first line",
                         file, (long long)table->rows + 1, row->count, table->columns);
    for (int c = 0; c < table->columns; c++) {
        double value;
        if (!is_number(row->cells[c], &value))
            return orw_error(ORW_ERR_INPUT, "%s: row %lld: found '%.40s', expected a number%s", file,
                             (long long)table->rows + 1, row->cells[c],
                             strchr(row->cells[c], ',') ? " with a decimal point and without commas" : "");
        table->values[table->rows * table->columns + c] = value;
    }
    table->rows++;
    return ORW_OK;
}

static orw_status parse_table(const char *file, char *text, cli_table *table) {
    const size_t most = strlen(text) / 2 + 1; /* numbers: each takes a digit and a separator */
    double number;
    orw_rows row;
    orw_rows_begin(&row, text);
    if (!orw_rows_next(&row) || !*row.cells[0] || is_number(row.cells[0], &number) || row.count == ORW_ROW_CELLS)
        return orw_error(ORW_ERR_INPUT, "%s: expected names of columns in its first line, fewer than %d", file,
                         ORW_ROW_CELLS);
    table->names = calloc((size_t)row.count, sizeof *table->names);
    table->values = calloc(most, sizeof *table->values);
    if (!table->names || !table->values) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", file);
    for (; table->columns < row.count; table->columns++) {
        const char *name = row.cells[table->columns];
        table->names[table->columns] = strdup(name + strspn(name, "# "));
        if (!table->names[table->columns]) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", file);
    }
    while (orw_rows_next(&row)) ORW_CALL(parse_row(file, &row, table));
    return ORW_OK;
}

orw_status orw_cli_exported_table(const char *folder, const char *name, cli_table *table) {
    char file[4096], *text = NULL;
    ORW_CALL(read_text(folder, name, file, sizeof file, &text));
    orw_status status = parse_table(file, text, table);
    free(text);
    return status;
}

/* What print_value of export.c has written, as it was. */
static void plain(char *text) {
    char *to = text;
    for (const char *from = text; *from; from++) {
        if (*from != '\\' || !from[1]) {
            *to++ = *from;
            continue;
        }
        from++;
        if (*from == 'x' && from[1] && from[2]) {
            const char code[] = {from[1], from[2], '\0'};
            *to++ = (char)strtol(code, NULL, 16);
            from += 2;
        } else {
            *to++ = (char)(*from == 'n' ? '\n' : *from == 't' ? '\t' : *from);
        }
    }
    *to = '\0';
}

static orw_status read_provenance(const char *path, orw_dictionary *into) {
    char file[4096], *text = NULL, *line;
    if (!orw_cli_is_folder(path)) return orw_run_file_provenance(path, into);
    ORW_CALL(read_text(path, "provenance", file, sizeof file, &text));
    orw_status status = ORW_OK;
    for (char *at = text; status == ORW_OK && (line = strsep(&at, "\n"));) {
        if (!line[strspn(line, " \t")]) continue;
        const char *key = strsep(&line, "\t");
        if (!line) {
            status = orw_error(ORW_ERR_INPUT, "%s: found '%.40s', expected a key, a tab and a value", file, key);
            break;
        }
        plain(line);
        status = orw_dictionary_set(into, key, "%s", line);
    }
    free(text);
    return status;
}

/* Redacted, since it goes into reports and published tables. */
orw_status orw_cli_provenance(const char *path, orw_dictionary *into) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *stored = NULL, *redacted = NULL;
    ORW_CALL(orw_dictionary_create(&stored));
    ORW_CALL(read_provenance(path, stored));
    ORW_CALL(orw_redact_all(stored, &redacted));
    return orw_dictionary_add(into, redacted);
}
