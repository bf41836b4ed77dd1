/* build.c - a table while it is read: which of the file's columns are taken, their numbers, their standardisation. */
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "typed.h"

void orw_draft_clear(orw_table_draft *draft) {
    orw_dataset *set = draft->table ? &draft->table->set : NULL;
    for (int c = 0; draft->names && c < draft->width; c++) free(draft->names[c]);
    for (int c = 0; draft->typed && c < draft->width; c++) {
        json_decref(draft->typed[c].codes);
        json_decref(draft->typed[c].labels);
        json_decref(draft->typed[c].survey.texts);
    }
    json_decref(draft->totals);
    free(draft->typed);
    free(draft->names);
    free(draft->place);
    free(draft->least);
    free(draft->scores);
    orw_dataset_destroy(&set);
}

/* ---------------------------------------------------------------- columns --------------------------------------- */

/* As it looks on the screen: a header's cell may be wrapped. The caller frees. */
static char *plain_name(const char *cell) {
    ORW_LOCAL(orw_free) char *copy = strdup(orw_without_guard(cell));
    char *to = copy;
    if (!copy) return NULL;
    for (const char *at = copy; *at;) {
        const int blank = orw_text_blank(at);
        if (!blank || (to > copy && to[-1] != ' ')) *to++ = blank ? ' ' : *at;
        at += blank ? blank : 1;
    }
    *to = '\0';
    return orw_text_composed(orw_text_trim(copy));
}

static orw_status refuse_name(const orw_table_draft *draft, const char *key, const char *name) {
    const char *nearest = "";
    for (int c = 0; c < draft->width; c++) {
        const char *one = draft->names[c];
        if (*one && orw_text_flaw(one))
            return orw_error(ORW_ERR_INPUT, "%s: the name of column %d %s", draft->path, c + 1, orw_text_flaw(one));
        if (*one && (!*nearest || orw_edit_distance(name, one) < orw_edit_distance(name, nearest))) nearest = one;
    }
    return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected a column of %s; the nearest one is '%.100s'", key, name,
                     draft->path, nearest);
}

/* Where the unit begins in a name like "load (kN)", at the blank; NULL: it has none. */
static char *unit_of(char *name) {
    char *unit = strstr(name, " (");
    return unit ? unit : strstr(name, " [");
}

/* The only column that has this name before its unit, or -1. */
static int find_without_unit(const orw_table_draft *draft, const char *name) {
    const size_t length = strlen(name);
    int column = -1, found = 0;
    for (int c = 0; c < draft->width; c++)
        if (strncasecmp(draft->names[c], name, length) == 0 && unit_of(draft->names[c]) == draft->names[c] + length)
            column = c, found++;
    return found == 1 ? column : -1;
}

orw_status orw_draft_find(const orw_table_draft *draft, const char *key, const char *word, int *column) {
    ORW_LOCAL(orw_free) char *name = plain_name(word);
    if (!name) return orw_error(ORW_ERR_SYSTEM, "no memory for a name");
    for (int exact = 1; exact >= 0; exact--)
        for (*column = 0; *column < draft->width; ++*column)
            if ((exact ? strcmp : strcasecmp)(draft->names[*column], name) == 0) return ORW_OK;
    *column = find_without_unit(draft, name);
    return *column < 0 ? refuse_name(draft, key, name) : ORW_OK;
}

/* Between blanks, "load (kN)" also reads as two words. A key may name the first, or drop the last word of the header.
 * The column is then called "load". */
static orw_status assign_by_word(orw_table_draft *draft, const char *key, const char *word, int place) {
    char *last_unit = draft->width ? unit_of(draft->names[draft->width - 1]) : NULL;
    if (place == ORW_LEFT_OUT && last_unit && strcasecmp(last_unit + 1, word) == 0) {
        *last_unit = '\0';
        return ORW_OK;
    }
    const int c = find_without_unit(draft, word);
    if (c < 0 || (place >= 0 && draft->place[c] >= 0)) return refuse_name(draft, key, word);
    if (place != ORW_LEFT_OUT) draft->names[c][strlen(word)] = '\0';
    if (place == ORW_CLASS) draft->class_at = c;
    draft->place[c] = place;
    return ORW_OK;
}

/* Every column of this name gets the place. Capitals count only where they tell columns apart. */
static orw_status assign(orw_table_draft *draft, const char *key, const char *word, int place) {
    ORW_LOCAL(orw_free) char *name = plain_name(word);
    int found = 0;
    if (!name) return orw_error(ORW_ERR_SYSTEM, "no memory for a name");
    bool exact = false;
    for (int c = 0; c < draft->width; c++) exact = exact || strcmp(draft->names[c], name) == 0;
    for (int c = 0; c < draft->width; c++) {
        if (!*name || (exact ? strcmp : strcasecmp)(draft->names[c], name) != 0) continue;
        if (place != ORW_LEFT_OUT && found++)
            return orw_error(ORW_ERR_INPUT, "%s: found two columns '%s' in %s, expected one", key, name, draft->path);
        if (place >= 0 && draft->place[c] >= 0)
            return orw_error(ORW_ERR_INPUT, "%s: found '%s' twice, expected every column once", key, name);
        found += place == ORW_LEFT_OUT;
        draft->place[c] = place;
        if (place == ORW_CLASS) draft->class_at = c;
    }
    if (!found && strncmp(name, "% ", 2) == 0) return assign(draft, key, name + 2, place); /* as COMSOL's file has it */
    return found ? ORW_OK : assign_by_word(draft, key, name, place);
}

/* Places in the order of data.columns, else of the file, without gaps. */
static orw_status choose(orw_table_draft *draft) {
    const orw_config *config = draft->config;
    char word[ORW_OUTPUT];
    const int listed = orw_config_words(config, "data.columns", 0, word, sizeof word);
    const int dropped = orw_config_words(config, "data.drop", 0, word, sizeof word);
    for (int c = 0; c < draft->width; c++) draft->place[c] = listed || !*draft->names[c] ? ORW_LEFT_OUT : c;
    for (int i = 0; i < listed + dropped; i++) {
        const char *key = i < listed ? "data.columns" : "data.drop";
        orw_config_words(config, key, i < listed ? i : i - listed, word, sizeof word);
        ORW_CALL(assign(draft, key, word, i < listed ? i : ORW_LEFT_OUT));
    }
    if (draft->score_column) ORW_CALL(assign(draft, "data.scores", draft->score_column, ORW_SCORE));
    if (*orw_config_text(config, "data.class"))
        ORW_CALL(assign(draft, "data.class", orw_config_text(config, "data.class"), ORW_CLASS));
    int holder[ORW_ROW_CELLS] = {0}; /* of each place, from 1 */
    for (int c = 0; c < draft->width; c++)
        if (draft->place[c] >= 0) holder[draft->place[c]] = c + 1;
    for (int place = 0; place < draft->width; place++)
        if (holder[place]) draft->place[holder[place] - 1] = draft->table->set.channels++;
    if (draft->table->set.channels) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: no column is left, expected at least one of numbers", draft->path);
}

static orw_status check_names(const orw_table_draft *draft) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *seen = NULL;
    ORW_CALL(orw_dictionary_create(&seen));
    for (int c = 0; c < draft->width; c++) {
        const char *name = draft->names[c], *before = orw_dictionary_get(seen, name);
        if (draft->place[c] == ORW_LEFT_OUT) continue;
        if (orw_text_flaw(name))
            return orw_error(ORW_ERR_INPUT, "%s: the name of column %d %s", draft->path, c + 1, orw_text_flaw(name));
        if (strlen(name) > ORW_COLUMN_NAME)
            return orw_error(ORW_ERR_INPUT, "%s: the name of column %d has %zu bytes, expected at most %d", draft->path,
                             c + 1, strlen(name), ORW_COLUMN_NAME);
        if (before)
            return orw_error(ORW_ERR_INPUT, "%s: columns %s and %d are both called '%s', expected different names",
                             draft->path, before, c + 1, name);
        ORW_CALL(orw_dictionary_set(seen, name, "%d", c + 1));
    }
    return ORW_OK;
}

orw_status orw_draft_name(orw_table_draft *draft, int width, char *const *names, const bool *filled) {
    if (width > ORW_MOST_COLUMNS)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found more than %d columns, expected at most so many, and a row per sample", draft->path,
                         ORW_MOST_COLUMNS);
    draft->names = calloc((size_t)width + 1, sizeof *draft->names);
    draft->place = calloc((size_t)width + 1, sizeof *draft->place);
    draft->least = calloc(2 * (size_t)width + 1, sizeof *draft->least);
    bool good = draft->names && draft->place && draft->least;
    draft->width = width;
    draft->class_at = -1;
    for (int c = 0, number = 0; c < width && good; c++) {
        draft->most = draft->least + width;
        draft->least[c] = INFINITY;
        draft->most[c] = -INFINITY;
        draft->names[c] = plain_name(names ? names[c] : !filled || filled[c] ? ORW_FORMAT("x%d", number++) : "");
        good = draft->names[c];
    }
    if (!good) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d columns", draft->path, width);
    ORW_CALL(choose(draft));
    return check_names(draft);
}

/* ---------------------------------------------------------------- numbers --------------------------------------- */

orw_status orw_draft_add_row(orw_table_draft *draft) {
    orw_tabular *table = draft->table;
    const size_t row = (size_t)table->set.channels * sizeof *table->rows;
    if (table->set.count == ORW_MOST_IMAGES || ((size_t)table->set.count + 1) * row > ORW_MOST_BYTES)
        return orw_error(ORW_ERR_INPUT, "%s: found more than %d rows, expected at most %d, and 2 GiB of float32",
                         draft->path, table->set.count, ORW_MOST_IMAGES);
    if (table->set.count == draft->capacity) {
        draft->capacity += draft->capacity / 2 + 16;
        float *rows = reallocarray(table->rows, (size_t)draft->capacity, row);
        if (!rows) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d rows", draft->path, draft->capacity);
        table->rows = rows;
        double *scores = reallocarray(draft->scores, (size_t)draft->capacity, sizeof *scores);
        if (!scores) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d rows", draft->path, draft->capacity);
        draft->scores = scores;
    }
    draft->scores[table->set.count++] = NAN;
    return ORW_OK;
}

bool orw_draft_put(orw_table_draft *draft, int row, int place, double value) {
    if (!(fabs(value) <= (place == ORW_SCORE ? DBL_MAX : FLT_MAX))) return false;
    if (place == ORW_SCORE) {
        draft->scores[row] = value;
        return true;
    }
    draft->table->rows[(size_t)row * (size_t)draft->table->set.channels + (size_t)place] = (float)value + 0.0f; /* -0 */
    if (value < draft->least[place]) draft->least[place] = value;
    if (value > draft->most[place]) draft->most[place] = value;
    return true;
}

/* ---------------------------------------------------------------- the end --------------------------------------- */

/* mean and scale come as zeros. */
static void find_moments(const orw_table_draft *draft, double *mean, double *scale) {
    const size_t N = (size_t)draft->table->set.count, D = (size_t)draft->table->set.channels;
    const float *x = draft->table->rows;
    for (size_t i = 0; i < N; i++)
        for (size_t c = 0; c < D; c++) mean[c] += (double)x[i * D + c];
    for (size_t c = 0; c < D; c++) mean[c] /= (double)N;
    for (size_t i = 0; i < N; i++)
        for (size_t c = 0; c < D; c++) scale[c] += ((double)x[i * D + c] - mean[c]) * ((double)x[i * D + c] - mean[c]);
    for (size_t c = 0; c < D; c++) {
        const bool constant = (float)draft->least[c] == (float)draft->most[c];
        scale[c] = constant ? 0 : sqrt(scale[c] / (double)N);
        if (constant) mean[c] = draft->least[c] + 0.0;
    }
}

static bool counts_rows(const orw_tabular *table, int c) {
    const size_t D = (size_t)table->set.channels;
    for (size_t i = 1; i < (size_t)table->set.count; i++)
        if (table->rows[i * D + (size_t)c] != table->rows[(i - 1) * D + (size_t)c] + 1) return false;
    return true;
}

void orw_draft_warn(const orw_table_draft *draft) {
    enum { ENOUGH = 10 };
    const orw_tabular *table = draft->table;
    const orw_columns *columns = table->columns;
    for (int c = 0; c < columns->count; c++) {
        const double range = draft->most[c] - draft->least[c];
        if (draft->typed && draft->typed[c].type.kind != ORW_COLUMN_REAL) continue;
        if (!draft->typed && table->set.count >= ENOUGH && counts_rows(table, c))
            orw_warn("%s: column '%s' only counts the rows; data.drop leaves it out", draft->path, columns->names[c]);
        else if (range > 0 && range < 100 * FLT_EPSILON * fmax(fabs(columns->mean[c]), FLT_MIN))
            orw_warn("%s: column '%s' varies by %.3g around %.9g, which float32 hardly resolves; subtract an offset",
                     draft->path, columns->names[c], range, columns->mean[c]);
    }
}

orw_status orw_draft_finish(orw_table_draft *draft) {
    orw_tabular *table = draft->table;
    const size_t D = (size_t)table->set.channels;
    if (table->set.count == 0) return orw_error(ORW_ERR_INPUT, "%s: found no row of data, expected some", draft->path);
    ORW_LOCAL(orw_free) double *mean = calloc(2 * D, sizeof *mean);
    ORW_LOCAL(orw_free) const char **names = calloc(D, sizeof *names);
    if (!mean || !names) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu columns", draft->path, D);
    for (int c = 0; c < draft->width; c++)
        if (draft->place[c] >= 0) names[draft->place[c]] = draft->names[c];
    find_moments(draft, mean, mean + D);
    ORW_CALL(orw_columns_make(&table->set, names, mean, mean + D,
                              draft->class_at >= 0 ? draft->names[draft->class_at] : NULL, &table->columns));
    ORW_CALL(orw_summary_check(draft));
    return orw_dataset_seal(&table->set);
}

void orw_draft_warn_of_guess(const orw_table_draft *draft, const orw_typed_column *column, const char *matter,
                             const char *type, const char *effect) {
    const char *quote = strpbrk(column->name, ",=") ? "\"" : "";
    const char *warning = ORW_FORMAT("%s: column '%s' %s; %s%s%s=%s in data.types (--type) %s", draft->path,
                                     column->name, matter, quote, column->name, quote, type, effect);
    if (json_array_append_new(draft->guesses, json_string_nocheck(warning)) != 0) orw_warn("%s", warning);
}
