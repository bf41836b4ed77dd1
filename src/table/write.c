/* write.c - rows as CSV, TSV or an array of NumPy. */
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "base/local.h"
#include "base/text.h"
#include "data/dataset.h"
#include "table.h"

void orw_cell_print(const char *text, char separator, FILE *out) {
    const bool quoted = strchr(text, separator) || strchr(text, '"') || *text == '#';
    if (quoted) fputc('"', out);
    if (*text && strchr(ORW_FORMULA_SIGNS, *text) && !orw_number_read(text, ORW_POINT, NULL)) fputc('\'', out);
    for (; *text; text++) {
        if (*text == '"') fputc('"', out);
        fputc(*text, out);
    }
    if (quoted) fputc('"', out);
}

static void print_number(double value, char decimal, FILE *out) {
    char *text = ORW_NUMBER_TEXT(value), *point = strchr(text, '.');
    if (point) *point = decimal;
    fputs(text, out);
}

/* A spelling is kept with a decimal point. */
static void print_label(const orw_column_type *type, const char *label, char separator, char decimal, FILE *out) {
    const bool converted = type->spellings && decimal == ',';
    orw_cell_print(converted ? orw_number_swap_marks(ORW_FORMAT("%s", label)) : label, separator, out);
}

/* Ours gives way to a column of the user's. */
static void print_own_name(const orw_columns *columns, const char *name, char separator, FILE *out) {
    char *unique = ORW_FORMAT("%s", name);
    for (int c = 0; c <= columns->count; c++) {
        const char *taken = c < columns->count ? columns->names[c] : columns->class_column;
        if (!taken || strcmp(taken, unique) != 0) continue;
        strcat(unique, "_"); /* no name is longer than ORW_COLUMN_NAME */
        c = -1;
    }
    orw_cell_print(unique, separator, out);
}

/* x0, x1, .. or x0_0, x0_1, .. by the index along each axis. */
static void print_indices(const orw_columns *columns, char separator, FILE *out) {
    const orw_array_shape *shape = orw_columns_shape(columns);
    const size_t width = orw_columns_width(columns);
    for (size_t k = 0; k < width; k++) {
        if (k) fputc(separator, out);
        size_t stride = width;
        for (int d = 0; d < shape->rank; d++) {
            stride /= (size_t)shape->size[d];
            fprintf(out, "%c%zu", d ? '_' : 'x', k / stride % (size_t)shape->size[d]);
        }
    }
}

static void print_header(const orw_sheet *sheet, char separator, FILE *out) {
    const orw_columns *columns = sheet->columns;
    if (orw_columns_shape(columns)) print_indices(columns, separator, out);
    for (int c = 0; c < columns->count; c++) {
        if (c) fputc(separator, out);
        orw_cell_print(columns->names[c], separator, out);
    }
    if (sheet->classes) fputc(separator, out);
    if (sheet->classes && columns->class_column) orw_cell_print(columns->class_column, separator, out);
    if (sheet->classes && !columns->class_column) print_own_name(columns, "class", separator, out);
    for (int e = 0; e < sheet->extras; e++) {
        fputc(separator, out);
        print_own_name(columns, sheet->extra_names[e], separator, out);
    }
    fputc('\n', out);
}

/* Below 0 a sample was drawn under none. */
static void print_class(const orw_columns *columns, float number, char separator, FILE *out) {
    fputc(separator, out);
    if (number >= 0 && number < (float)columns->classes)
        orw_cell_print(columns->class_names[(int)number], separator, out);
    else if (number >= 0)
        fprintf(out, "%.0f", (double)number);
}

void orw_sheet_print(const orw_sheet *sheet, char separator, char decimal, FILE *out) {
    const orw_columns *columns = sheet->columns;
    const orw_column_type *types = columns->types;
    const size_t width = orw_columns_width(columns);
    print_header(sheet, separator, out);
    for (int i = 0; i < sheet->count; i++) {
        const float *row = sheet->rows + (size_t)i * width;
        for (size_t c = 0; c < width; c++) {
            const bool constant = columns->scale && columns->scale[c] == 0 && row[c] == (float)columns->mean[c];
            if (c) fputc(separator, out);
            const char *label = types ? orw_column_label(&types[c], row[c]) : NULL;
            if (label)
                print_label(&types[c], label, separator, decimal, out);
            else
                print_number(constant ? columns->mean[c] : (double)row[c], decimal, out);
        }
        if (sheet->classes) print_class(columns, sheet->classes[i], separator, out);
        for (int e = 0; e < sheet->extras; e++) {
            fputc(separator, out);
            print_number(sheet->extra[e][i], decimal, out);
        }
        fputc('\n', out);
    }
}

const double *orw_sheet_extra(const orw_sheet *sheet, const char *name) {
    for (int e = 0; e < sheet->extras; e++)
        if (strcmp(sheet->extra_names[e], name) == 0) return sheet->extra[e];
    return NULL;
}

bool orw_sheet_takes(const char *path) {
    return has_extension(path, ".csv") || has_extension(path, ".tsv") || has_extension(path, ".npy");
}

/* Excel takes a file for UTF-8 only by its byte order mark; other readers are spared it where nothing needs it. */
void orw_sheet_print_mark(const orw_columns *columns, FILE *out) {
    const char *text = columns->text;
    while (*text && (unsigned char)*text < 0x80) text++;
    if (*text) fputs("\xef\xbb\xbf", out);
}

static orw_status write_npy(const orw_sheet *sheet, const char *path) {
    const orw_array_shape row = {1, {sheet->columns->count}}, *shape = orw_columns_shape(sheet->columns);
    char *sizes = ORW_FORMAT("%d", sheet->count);
    if (!shape) shape = &row;
    for (int d = 0; d < shape->rank; d++) orw_append(sizes, ORW_FORMATTED, ", %d", shape->size[d]);
    return orw_npy_write_array(path, "<f4", sizes, sheet->rows,
                               (size_t)sheet->count * orw_columns_width(sheet->columns) * sizeof *sheet->rows);
}

orw_status orw_sheet_write(const orw_sheet *sheet, const char *path, bool decimal_comma) {
    if (has_extension(path, ".npy")) return write_npy(sheet, path);
    ORW_LOCAL(orw_free) char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    if (out) orw_sheet_print_mark(sheet->columns, out);
    if (out)
        orw_sheet_print(sheet,
                        has_extension(path, ".tsv") ? '\t'
                        : decimal_comma             ? ';'
                                                    : ',',
                        decimal_comma ? ',' : '.', out);
    const bool failed = !out || ferror(out);
    if ((out && fclose(out) != 0) || failed)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d rows", path, sheet->count);
    return orw_replace_file(path, text, length);
}
