/* test_neighbours.c - distances between rows, and small changes of a row. */
#include <math.h>
#include <string.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "search/screen.h"
#include "table/columns.h"

enum { ROWS = 60, KINDS = 20, WIDTH = 5, FEATURES = KINDS + WIDTH - 1, MUTANTS = 300 };

/* A category, a free number, and three shares. */
static orw_status open_table(orw_dataset **set) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    char text[4000] = "kind,dose,a,b,c\n";
    for (int i = 0; i < ROWS; i++) {
        const double a = i % 3 ? 10.3 + i * 37 % 41 : 0, b = 5.1 + i * 23 % 37;
        orw_append(text, sizeof text, "%c,%.3f,%g,%g,%g\n", 'A' + i % KINDS, 3 + sin(i), a, b, 100 - a - b);
    }
    ORW_CALL(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}));
    ORW_CALL(orw_config_set(config, "data.types=kind=category"));
    return orw_tabular_open(ORW_FORMAT("table:%s", scratch_write("t.csv", text, strlen(text))), config, set);
}

static double squared_distance(const orw_columns *columns, const float *one, const float *other) {
    float a[FEATURES], b[FEATURES];
    double sum = 0;
    orw_columns_features(columns, one, a);
    orw_columns_features(columns, other, b);
    for (int k = 0; k < FEATURES; k++) sum += pow(a[k] - b[k], 2);
    return sum;
}

static void test_features(const orw_columns *columns) {
    const float row[WIDTH] = {0, 3, 0, 20, 80};
    int equally_far = 0;
    for (int k = 1; k < KINDS; k++)
        equally_far += squared_distance(columns, row, (float[]){(float)k, 3, 0, 20, 80}) == 2;
    ok(equally_far == KINDS - 1, "all other categories are equally far");
    const double little = squared_distance(columns, row, (float[]){0, 3, 11, 20, 80});
    ok(fabs(squared_distance(columns, row, (float[]){0, 3, 44, 20, 80}) / little - 16) < 1e-3,
       "an amount is as far from zero as it is large");
}

/* The flow's encoding has a wide gap between 0 and the least amount, 10.3. */
static void test_spacing(const orw_columns *columns) {
    const float designs[3][WIDTH] = {{0, 3, 0, 20, 80}, {0, 3, 10.3f, 20, 80}, {1, 3, 0, 20, 80}};
    ORW_LOCAL(orw_archive_clear) orw_archive archive = {.columns = columns};
    float features[2][FEATURES];
    int chosen[2], found;
    orw_archive_add(&archive, designs[0], 1);
    for (int i = 0; i < 2; i++) orw_columns_features(columns, designs[i + 1], features[i]);
    orw_screen_choose(&archive, 2, features[0], (double[]){2, 1}, 0.35, 1, 2, chosen, &found);
    ok(found == 1 && chosen[0] == 1, "another category lies apart from a scored design, and the least amount does not");
}

static void test_mutants(const orw_tabular *table) {
    const float *row = table->rows + WIDTH, *donor = table->rows + (ptrdiff_t)3 * WIDTH;
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    int valid = 0, new_doses = 0, same_doses = 0, discrete = 0;
    for (int i = 0; i < MUTANTS; i++) {
        float x[WIDTH];
        orw_columns_mutate(table->columns, row, donor, false, &stream, x);
        valid +=
            fabsf(x[2] + x[3] + x[4] - 100) < 1e-3f && (x[0] == row[0] || x[0] == donor[0]) && x[1] >= 2 && x[1] <= 4;
        new_doses += x[1] != row[1] && x[1] != donor[1];
        same_doses += x[1] == row[1];
        orw_columns_mutate(table->columns, row, donor, true, &stream, x);
        discrete += x[0] == donor[0] && x[1] == row[1] && x[2] == row[2] && x[3] == row[3] && x[4] == row[4];
    }
    ok(valid == MUTANTS, "mutants keep bounds and totals");
    ok(new_doses > MUTANTS / 5 && same_doses > MUTANTS / 5, "a number moves in some, and stays in others");
    ok(discrete == MUTANTS, "a discrete one takes the category, and keeps every digit of the numbers");
}

int main(void) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    if (!ok(open_table(&set) == ORW_OK && orw_columns_feature_count(orw_tabular_of(set)->columns) == FEATURES,
            "20 categories are one-hot"))
        return done_testing();
    test_features(orw_tabular_of(set)->columns);
    test_spacing(orw_tabular_of(set)->columns);
    test_mutants(orw_tabular_of(set));
    return done_testing();
}
