/* test_totals.c - totals of a table's columns: which are found, and that every decoded row keeps them. */
#include <jansson.h>
#include <math.h>
#include <string.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "table/columns.h"

enum { ROWS = 60, DRAWS = 300, WIDEST = 40 };
typedef void row_maker(int i, double *x);

static double uniform(int row, int column) {
    orw_stream stream = orw_stream_open(2, ORW_PURPOSE_EVALUATE, (uint32_t)column, (uint32_t)row);
    return orw_stream_uniform(&stream);
}

/* x[k * stride] for k < count add up to the total, until they are rounded to multiples of `step`. */
static void shares(int i, double *x, int count, int stride, double total, double step) {
    double sum = 0;
    for (int k = 0; k < count; k++) sum += x[k * stride] = 0.2 + uniform(i, 100 * (int)total + k);
    for (int k = 0; k < count; k++) x[k * stride] = step * round(total * x[k * stride] / sum / step);
}

/* Columns that a maker leaves alone are random. */
static void exact(int i, double *x) {
    shares(i, x, 3, 2, 100, 1e-9);
}

static void whole_percent(int i, double *x) {
    shares(i, x, 3, 2, 100, 1);
}

static void trace(int i, double *x) {
    x[4] = uniform(i, 4) / 2;
    shares(i, x, 2, 2, 100 - x[4], 0.01);
}

static void interleaved(int i, double *x) {
    shares(i, x, 3, 2, 100, 1e-9);
    shares(i, x + 1, 3, 2, 1, 0.001);
}

static void one_hot(int i, double *x) {
    for (int k = 0; k < 3; k++) x[2 * k] = i % 7 % 3 == k;
}

static void sparse(int i, double *x) {
    x[2 * (i % 3)] = 0;
    x[2 * ((i + 1) % 3)] = 10 + 80 * uniform(i, 9);
    x[2 * ((i + 2) % 3)] = 100 - x[2 * ((i + 1) % 3)];
}

static void lattice(int i, double *x) {
    x[0] = 25 * (i % 5);
    x[2] = 25 * (i / 5 % (5 - i % 5));
    x[4] = 100 - x[0] - x[2];
}

static void ten_blends(int i, double *x) {
    shares(i % 10, x, 3, 2, 100, 1e-9);
}

static void subtotal(int i, double *x) {
    exact(i, x);
    x[1] = x[0] + x[2];
}

static void last_subtotal(int i, double *x) {
    exact(i, x);
    x[5] = x[0] + x[2];
}

static void wide(int i, double *x) {
    shares(i % 25, x, 30, 1, 100, 0.01);
}

static void two_wide(int i, double *x) {
    shares(i % 13, x, 15, 1, 100, 0.1);
    shares(i % 13, x + 15, 15, 1, 1, 0.001);
}

/* In one row, all parts are rounded up from 5.5 or 14.5. */
static void many_rounded(int i, double *x) {
    shares(i, x, 10, 1, 100, 1);
    for (int k = 0; k < 10 && i == 7; k++) x[k] = k < 5 ? 6 : 15;
}

static void one_typo(int i, double *x) {
    exact(i, x);
    if (i == 7) x[0] += 20;
}

static void narrow_ranges(int i, double *x) {
    for (int c = 0; c < 2; c++) x[c] = 49.5 + uniform(i, c);
}

static void confounded(int i, double *x) {
    x[0] = 60 + 20 * (i % 3);
    x[2] = x[0] - 50;
}

static orw_status open_made(row_maker *make, int width, const char *key, const orw_columns *trained,
                            orw_dataset **set) {
    static char text[(ROWS + 1) * WIDEST * 16];
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    *text = '\0';
    for (int c = 0; c < width; c++) orw_append(text, sizeof text, "c%d%c", c, c + 1 < width ? ',' : '\n');
    for (int i = 0; i < ROWS; i++) {
        double x[WIDEST];
        for (int c = 0; c < width; c++) x[c] = 50 * uniform(i, 50 + c);
        make(i, x);
        for (int c = 0; c < width; c++) orw_append(text, sizeof text, "%.9g%c", x[c], c + 1 < width ? ',' : '\n');
    }
    ORW_CALL(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}));
    ORW_CALL(orw_config_set(config, "data.types=auto"));
    if (*key) ORW_CALL(orw_config_set(config, key));
    return orw_tabular_open_trained(ORW_FORMAT("table:%s", scratch_write("t.csv", text, strlen(text))), config, trained,
                                    set, NULL);
}

static int count_totals(const orw_dataset *set) {
    return set ? (int)json_array_size(json_object_get(orw_tabular_of(set)->columns->json, "totals")) : -1;
}

/* Within the column's bounds, on its levels, whole, and either zero or at least its smallest amount. */
static bool is_valid(const orw_columns *columns, int c, float value) {
    const json_t *type = json_array_get(json_object_get(columns->json, "types"), (size_t)c);
    const json_t *levels = json_object_get(type, "values");
#define NUMBER(key) json_number_value(json_object_get(type, key))
    for (size_t k = 0; k < json_array_size(levels); k++)
        if (value == json_number_value(json_array_get(levels, k))) return true;
    return !levels && value >= NUMBER("min") && value <= NUMBER("max") &&
           (!json_is_true(json_object_get(type, "whole")) || value == floorf(value)) &&
           (NUMBER("gap") == 0 || value == 0 || value >= NUMBER("smallest"));
}

typedef struct example {
    const char *name;
    row_maker *make;
    const char *key;
    int width, totals;
    int first, stride, count; /* the columns of one total */
    double sum;
    int distinct; /* rows of these columns among the draws, at least */
} example;

static double sum_of(const example *e, const float *row) {
    double sum = 0;
    for (int k = 0; k < e->count; k++) sum += row[e->first + k * e->stride];
    return sum;
}

static void test_example(const example *e) {
    static float rows[DRAWS][WIDEST];
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    if (open_made(e->make, e->width, e->key, NULL, &set) != ORW_OK) diag("%s", orw_error_text());
    if (!ok(count_totals(set) == e->totals, "%s: %d totals", e->name, count_totals(set)) || !e->totals) return;
    const orw_tabular *table = orw_tabular_of(set);
    int off = 0, invalid = 0, distinct = 0, moved = 0, unlike = 0;
    for (int i = 0; i < DRAWS; i++) {
        float z[WIDEST], again[WIDEST], quantised[WIDEST], *row = rows[i];
        orw_stream stream = orw_stream_open(1, ORW_PURPOSE_EVALUATE, 0, (uint32_t)i);
        orw_stream_normals(&stream, z, WIDEST);
        for (int k = 0; k < WIDEST; k++) z[k] *= i % 10 ? 1.5f : 1e30f;
        orw_columns_restore(table->columns, 1, z, row);
        off += !(fabs(sum_of(e, row) - e->sum) <= 1e-6 * e->sum);
        for (int c = 0; c < e->width; c++) invalid += !is_valid(table->columns, c, row[c]);
        int same = 0;
        while (rows[same][e->first] != row[e->first] || rows[same][e->first + e->stride] != row[e->first + e->stride])
            same++;
        distinct += same == i;
        orw_columns_standardise(table->columns, 1, row, again);
        orw_columns_quantise(table->columns, z, 0, (size_t)table->columns->varying, quantised);
        unlike += memcmp(again, quantised, (size_t)table->columns->varying * sizeof *again) != 0;
    }
    for (const float *x = table->rows; x < table->rows + set->count * e->width; x += e->width) {
        float z[WIDEST], row[WIDEST];
        const double deviation = fabs(sum_of(e, x) - e->sum);
        off += deviation > fmax(0.02, 0.005 * e->count) * e->sum;
        orw_columns_standardise(table->columns, 1, x, z);
        orw_columns_restore(table->columns, 1, z, row);
        for (int c = 0; c < e->width; c++) moved += fabsf(row[c] - x[c]) > deviation + 1e-3 * fmax(e->sum, 50);
    }
    ok(!off && !invalid && !moved && !unlike && distinct >= e->distinct,
       "%s: %d rows miss the total, %d values are invalid, %d of the table's move, metrics see %d others; %d differ",
       e->name, off, invalid, moved, unlike, distinct);
}

static void test_refusals(void) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    ok(open_made(exact, 6, "data.fix=c0=99", NULL, &set) == ORW_ERR_INPUT &&
           strstr(orw_error_text(), "c0 + c2 + c4 = 100") && strstr(orw_error_text(), "data.fix"),
       "refused: %s", orw_error_text());
    ok(open_made(lattice, 6, "data.fix=c4=30", NULL, &set) == ORW_ERR_INPUT && strstr(orw_error_text(), "c2=real"),
       "where levels are in the way: %s", orw_error_text());
    if (!ok(open_made(exact, 6, "", NULL, &set) == ORW_OK, "without bounds")) return;
    char *text = ORW_FORMAT("%s", orw_tabular_of(set)->columns->text);
    memcpy(strstr(strstr(text, "totals"), "c2"), "c9", 2);
    ok(orw_columns_parse(text, &columns) == ORW_ERR_INPUT, "a stored total needs its columns");
}

/* Release 0.4.0 stored the same columns without their totals. */
static void test_trained(void) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *now = NULL, *same = NULL, *other = NULL;
    ORW_LOCAL(orw_columns_destroy) orw_columns *trained = NULL;
    if (!ok(open_made(exact, 6, "", NULL, &now) == ORW_OK, "a mixture")) return;
    json_auto_t *json = json_deep_copy(orw_tabular_of(now)->columns->json);
    json_object_del(json, "totals");
    ORW_LOCAL(orw_free) char *text = json_dumps(json, JSON_COMPACT);
    ok(orw_columns_parse(text, &trained) == ORW_OK && open_made(exact, 6, "", trained, &same) == ORW_OK &&
           strcmp(orw_tabular_of(same)->columns->text, text) == 0,
       "keeps the schema that a model has learnt it with");
    ok(open_made(trace, 6, "", trained, &other) == ORW_OK && count_totals(other) == 1, "unlike another table");
}

int main(void) {
    static const example examples[] = {
        {"exact", exact, "", 6, 1, 0, 2, 3, 100, 200},
        {"rounded to whole numbers", whole_percent, "", 6, 1, 0, 2, 3, 100, 150},
        {"with a trace", trace, "", 6, 1, 0, 2, 3, 100, 200},
        {"two, interleaved", interleaved, "", 6, 2, 1, 2, 3, 1, 200},
        {"one-hot", one_hot, "", 6, 1, 0, 2, 3, 1, 3},
        {"one-hot, with one excluded", one_hot, "data.fix=c0=0", 6, 1, 0, 2, 3, 1, 2},
        {"with zeros", sparse, "", 6, 1, 0, 2, 3, 100, 100},
        {"a lattice", lattice, "", 6, 1, 0, 2, 3, 100, 15},
        {"few blends", ten_blends, "", 6, 1, 0, 2, 3, 100, 150},
        {"few blends as levels", ten_blends, "data.types=c0=levels, c2=levels, c4=levels", 6, 1, 0, 2, 3, 100, 8},
        {"a fixed part", exact, "data.fix=c4=30", 6, 1, 0, 2, 3, 100, 150},
        {"a part on a log scale", exact, "data.types=c0=log", 6, 1, 0, 2, 3, 100, 200},
        {"a part that is made whole", exact, "data.types=c0=integer", 6, 1, 0, 2, 3, 100, 200},
        {"a subtotal", subtotal, "", 6, 2, 0, 2, 3, 100, 150},
        {"a fixed subtotal", last_subtotal, "data.fix=c5=65", 6, 2, 0, 2, 3, 100, 150},
        {"a fixed part beside a subtotal", subtotal, "data.fix=c4=35", 6, 2, 0, 2, 3, 100, 150},
        {"more columns than different rows", wide, "", 32, 1, 0, 1, 30, 100, 150},
        {"two such, both rounded", two_wide, "", 32, 2, 0, 1, 15, 100, 150},
        {"many rounded parts", many_rounded, "", 12, 1, 0, 1, 10, 100, 80},
        {"lifted", exact, "data.types=c2=free", 6, 0, 0, 0, 0, 0, 0},
        {"not in every row", one_typo, "", 6, 0, 0, 0, 0, 0, 0},
        {"columns that vary little", narrow_ranges, "", 6, 0, 0, 0, 0, 0, 0},
        {"two columns that rise together", confounded, "", 6, 0, 0, 0, 0, 0, 0}};
    orw_log_enable(false);
    for (size_t k = 0; k < sizeof examples / sizeof *examples; k++) test_example(&examples[k]);
    test_refusals();
    test_trained();
    return done_testing();
}
