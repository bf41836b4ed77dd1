/* rows.c - rows of a table, and arrays, out of the commands: a samples file, or a table as it is read. */
#include "rows.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/local.h"
#include "table/columns.h"
#include "table/tabular.h"

static bool is_array(const char *to) {
    return orw_sheet_takes(to) && strcasecmp(strrchr(to, '.'), ".npy") == 0;
}

static orw_status check_output(const char *to, bool decimal_comma) {
    if (!orw_sheet_takes(to))
        return orw_error(ORW_ERR_INPUT, "%s: expected NAME.csv, NAME.tsv or NAME.npy for rows of a table", to);
    if (!decimal_comma || !is_array(to)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--decimal-comma: found with %s, expected NAME.csv or NAME.tsv", to);
}

static orw_status write_rows(const char *to, const orw_sheet *sheet, bool decimal_comma) {
    const double *unscored = is_array(to) ? orw_sheet_extra(sheet, "unscored") : NULL;
    int count = 0;
    for (int i = 0; unscored && i < sheet->count; i++) count += unscored[i] != 0;
    if (count) orw_warn("%s: %d of its rows got no score; NAME.csv marks them as unscored", to, count);
    if (is_array(to) && sheet->classes) orw_warn("%s: classes are not written; NAME.csv has them", to);
    return orw_sheet_write(sheet, to, decimal_comma);
}

static orw_status put(const char *place, const orw_sheet *sheet, bool decimal_comma) {
    if (place) return write_rows(place, sheet, decimal_comma);
    orw_sheet_print(sheet, '\t', decimal_comma ? ',' : '.', stdout);
    return ORW_OK;
}

static orw_status export_table(const char *name, const char *place, const orw_cli_texts *settings, bool decimal_comma) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    ORW_CALL(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}));
    for (int i = 0; i < settings->count; i++) ORW_CALL(orw_config_set(config, settings->texts[i]));
    ORW_CALL(orw_tabular_open(name, config, &set));
    ORW_LOCAL(orw_free) float *classes = set->labels ? malloc((size_t)set->count * sizeof *classes) : NULL;
    if (set->labels && !classes) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its classes", name);
    for (int i = 0; i < set->count && classes; i++) classes[i] = set->labels[i];
    const orw_tabular *table = orw_tabular_of(set);
    orw_dataset_tell(set);
    return put(place,
               &(orw_sheet){.columns = table->columns, .count = set->count, .rows = table->rows, .classes = classes},
               decimal_comma);
}

/* Copies the rows of `from`, of so many bytes, whose reward is finite to *to, which moves on. Returns the copy. */
static const void *copy_scored(const void *from, int count, size_t bytes, const double *reward, void **to) {
    const void *copy = *to;
    for (int i = 0; i < count; i++)
        if (isfinite(reward[i])) *to = mempcpy(*to, (const char *)from + (size_t)i * bytes, bytes);
    return copy;
}

/* A samples file has zeros in place of a design whose reward is not finite. */
static orw_status put_scored(const char *from, const char *place, const orw_sheet *all, bool decimal_comma) {
    const double *reward = orw_sheet_extra(all, "reward");
    orw_sheet kept = *all;
    for (int i = 0; reward && i < all->count; i++) kept.count -= !isfinite(reward[i]);
    if (kept.count == all->count) return put(place, all, decimal_comma);
    const size_t D = orw_columns_width(all->columns), extras = (size_t)all->extras;
    ORW_LOCAL(orw_free) void *numbers = calloc((size_t)all->count, extras * sizeof(double) + (D + 1) * sizeof(float));
    ORW_LOCAL(orw_free) const double **lists = calloc(extras, sizeof *lists);
    if (!numbers || !lists) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its rows", from);
    void *next = numbers;
    for (size_t e = 0; e < extras; e++)
        lists[e] = copy_scored(all->extra[e], all->count, sizeof(double), reward, &next);
    kept.rows = copy_scored(all->rows, all->count, D * sizeof(float), reward, &next);
    if (all->classes) kept.classes = copy_scored(all->classes, all->count, sizeof(float), reward, &next);
    kept.extra = lists;
    orw_warn("%s: %d of %d samples were skipped for lack of a score (finetune.on_nan), and are left out", from,
             all->count - kept.count, all->count);
    return put(place, &kept, decimal_comma);
}

orw_status orw_cli_rows_export(const char *from, const char *to, const orw_cli_texts *settings, bool decimal_comma) {
    ORW_LOCAL(orw_samples_free_rows) orw_sheet *sheet = NULL;
    char file[ORW_OUTPUT];
    const char *place = strcmp(to, "-") == 0 ? NULL : file;
    if (place) ORW_CALL(orw_cli_images_beside(to, from, file));
    if (place) ORW_CALL(check_output(place, decimal_comma));
    if (orw_tabular_is_named(from) && orw_cli_is_dataset(from))
        return export_table(from, place, settings, decimal_comma);
    if (orw_sheet_takes(from)) return orw_error(ORW_ERR_INPUT, "%s: expected a samples file, or table:%s", from, from);
    if (settings->count) return orw_error(ORW_ERR_INPUT, "--set: found with %s, expected it with table:FILE", from);
    ORW_CALL(orw_samples_read_rows(from, &sheet));
    if (!sheet) return orw_error(ORW_ERR_INPUT, "%s: holds images, expected rows of a table; see --images", from);
    return put_scored(from, place, sheet, decimal_comma);
}
