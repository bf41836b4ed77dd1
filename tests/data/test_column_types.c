/* test_column_types.c - types of a table's columns: inference, corrections, constraints, and that decoding is valid. */
#include <math.h>
#include <string.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "table/columns.h"

enum { ROWS = 180, DRAWS = 500, ROOM = 32 };
enum { LENGTH, TEETH, BORE, DOSE, ASH, METAL, COATED, SHIFT, COLUMNS };

static orw_status open_text(const char *text, const char *types, const char *fix, orw_dataset **set) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_CALL(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}));
    ORW_CALL(orw_config_set(config, ORW_FORMAT("data.types=%s", types)));
    ORW_CALL(orw_config_set(config, ORW_FORMAT("data.fix=%s", fix)));
    return orw_tabular_open(ORW_FORMAT("table:%s", scratch_write("t.csv", text, strlen(text))), config, set);
}

static orw_status open_parts(const char *types, const char *fix, orw_dataset **set) {
    char text[ROWS * 100] = "Part no.,name,length (mm),teeth,bore,dose,ash,metal,coated,shift\n";
    for (int i = 0; i < ROWS; i++)
        orw_append(text, sizeof text, "%d,p-%d,%g,%d,%g,%g,%g,%s,%s,%g\n", 7 * i, i, 0.5 + i * 37 % ROWS, 10 + i % 31,
                   (const double[]){2.5, 4, 6, 16}[i % 4], pow(10, -(i % 61) / 10.0), i % 5 < 2 ? 0 : 20.5 + i,
                   (const char *const[]){"steel", "Zinc", "\"brass, cast\""}[i % 3],
                   (const char *const[]){"TRUE", "FALSE", "True"}[i / 7 % 3], i % 2 ? i - 90.5 : 0);
    return open_text(text, types, fix, set);
}

/* Row i from a vector far wider than a flow's. */
static void draw(const orw_dataset *set, int i, float *z, float *row) {
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_EVALUATE, 0, (uint32_t)i);
    orw_stream_normals(&stream, z, ROOM);
    for (int k = 0; k < ROOM; k++) z[k] *= i % 10 ? 2 : 1e30f;
    orw_columns_restore(orw_tabular_of(set)->columns, 1, z, row);
}

static void test_encoding(const char *types) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    float z[ROOM], row[ROOM], again[ROOM], slice[3];
    if (!ok(open_parts(types, "", &set) == ORW_OK && set->channels == COLUMNS, "identifiers are left out")) return;
    const orw_tabular *table = orw_tabular_of(set);
    ok(table->rows[METAL] == 1 && table->rows[COLUMNS + METAL] == 2 && table->rows[COATED] == 1,
       "texts are numbered alphabetically");
    int changed = 0, invalid = 0, zeros = 0, different = 0;
    for (const float *x = table->rows; x < table->rows + (size_t)ROWS * COLUMNS; x += COLUMNS) {
        orw_columns_standardise(table->columns, 1, x, z);
        orw_columns_restore(table->columns, 1, z, row);
        for (int c = 0; c < COLUMNS; c++) changed += !(fabsf(row[c] - x[c]) <= 1e-4f * fabsf(x[c]));
    }
    ok(changed == 0, "every row survives encoding");
    for (int i = 0; i < DRAWS; i++) {
        draw(set, i, z, row);
        invalid += !(row[LENGTH] >= 0.5f && row[LENGTH] <= 179.5f) || row[TEETH] != floorf(row[TEETH]) ||
                   !orw_is_choice("2.5|4|6|16", ORW_FORMAT("%g", (double)row[BORE])) || !(row[DOSE] >= 1e-6f) ||
                   !(row[ASH] == 0 || row[ASH] >= 22.5f) || (row[COATED] != 0 && row[COATED] != 1);
        zeros += row[SHIFT] == 0;
        orw_columns_standardise(table->columns, 1, row, again);
        orw_columns_quantise(table->columns, z, METAL + 1, 3, slice);
        for (int k = 0; k < 3; k++) different += slice[k] != again[METAL + 1 + k];
    }
    ok(invalid == 0, "any vector decodes to a valid row");
    ok(zeros > DRAWS / 20, "zeros are exact between negative and positive numbers too");
    ok(different == 0, "metrics see the decoded row");
    memset(z, 0, sizeof z);
    z[table->columns->varying - (COLUMNS - METAL)] = NAN;
    orw_columns_restore(table->columns, 1, z, row);
    ok(row[DOSE] > 5e-4f && row[DOSE] < 2e-3f && fabsf(row[LENGTH] - 90) < 1, "only the dose has a log scale");
    ok(isnan(row[METAL]), "a diverged sample does not pass for a valid one");
}

static void test_constraints(void) {
    static const struct {
        const char *types, *fix;
        int rows, column;
        float least, most;
    } cases[] = {{"", "teeth=12", ROWS, TEETH, 12, 12},
                 {"", "Length = 20 .. 120", 100, LENGTH, 20, 120},
                 {"", "length=500..600", ROWS, LENGTH, 500, 600},
                 {"", "length>=-5", ROWS, LENGTH, -5, 179.5f},
                 {"", "teeth>=10.5, teeth<=13.9", ROWS, TEETH, 11, 13},
                 {"", "teeth=30|12", ROWS, TEETH, 12, 30},
                 {"", "bore=3..10", 90, BORE, 4, 6},
                 {"", "ash>=1", 108, ASH, 1, 199.5f},
                 {"", "dose=5%", ROWS, DOSE, 0.05f, 0.05f},
                 {"", "metal=zinc|steel", 120, METAL, 1, 2},
                 {"", "metal=\"brass, cast\"", 60, METAL, 0, 0},
                 {"", "coated=false", 61, COATED, 0, 0},
                 {"", "bore=5.0", ROWS, BORE, 5, 5},
                 {"auto, bore=category", "", ROWS, BORE, 2.5f, 16},
                 {"length=integer log", "", ROWS, LENGTH, 1, 180},
                 {"length=id", "", ROWS, 0, 10, 40},
                 {"Part no.=real", "", ROWS, 0, 0, 1253}};
    for (size_t k = 0; k < sizeof cases / sizeof *cases; k++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
        float z[ROOM], row[ROOM], least = INFINITY, most = -INFINITY;
        if (open_parts(cases[k].types, cases[k].fix, &set) != ORW_OK) diag("%s", orw_error_text());
        for (int i = 0; set && i < DRAWS; i++) {
            draw(set, i, z, row);
            least = fminf(least, row[cases[k].column]);
            most = fmaxf(most, row[cases[k].column]);
        }
        ok(set && set->count == cases[k].rows && least == cases[k].least && most == cases[k].most,
           "%s; %s: from %g to %g", cases[k].types, cases[k].fix, (double)least, (double)most);
    }
}

static void test_refusals(void) {
    static const char *const cases[][3] = {{"", "teeth=12.5", "whole"},
                                           {"", "teeth=many", "a number"},
                                           {"", "teeth=", "a number"},
                                           {"", "teeth=-1", "negative"},
                                           {"", "teeth", "COLUMN=VALUE"},
                                           {"", "teth=12", "'teeth'"},
                                           {"", "teeth=30..20", "30..20"},
                                           {"", "teeth=12.1..12.9", "12.1..12.9"},
                                           {"", "teeth=12, teeth>=20", "fixed value"},
                                           {"", "teeth=12, teeth=13", "twice"},
                                           {"bore=levels", "bore=5", "2.5|4|6|16"},
                                           {"", "metal=gold", "steel"},
                                           {"", "metal<=1", "no bound"},
                                           {"", "name=p-1", "identifier"},
                                           {"teeth=whole", "", "integer"},
                                           {"metal=category log", "", "metal"},
                                           {"metal=real", "", "steel"},
                                           {"shift=log", "", "negative"},
                                           {"metal=boolean", "", "2 values"}};
    for (size_t k = 0; k < sizeof cases / sizeof *cases; k++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
        const bool refused = open_parts(cases[k][0], cases[k][1], &set) == ORW_ERR_INPUT;
        ok(refused && strstr(orw_error_text(), cases[k][2]) &&
               strstr(orw_error_text(), *cases[k][0] ? "data.types" : "data.fix"),
           "refused: %s", orw_error_text());
    }
}

static void test_files(void) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    ok(open_text("a,b\n1,\n2,\n3,4.5\n4,\n5,\n6,2.5\n", "auto", "", &set) == ORW_ERR_INPUT,
       "numbers with gaps are no category");
    ok(open_text("base;solvent\nKOH;water\nNaOH;water\nKOH;THF\n", "auto", "", &set) == ORW_OK && set->count == 3 &&
           set->channels == 2,
       "a table may be all text");
    ok(orw_columns_parse("{\"names\":[\"a\"],\"mean\":[0],\"scale\":[1],\"types\":[{\"kind\":\"category\",\"values\":["
                         "0,1],\"labels\":[\"x\"]}]}",
                         &columns) == ORW_ERR_INPUT,
       "a stored category needs its label");
}

static void test_identifiers(void) {
    static const struct {
        const char *before, *after;
        int first, distinct, columns; /* columns 0: refused */
    } cases[] = {{"", "", 1, 24, 1},    {"", "", 1001, 24, 1},  {"", "", 17, 24, 2},     {"L", "", 1, 13, 2},
                 {"L", "", 1, 22, 1},   {"", ".png", 1, 24, 1}, {"", ".5 mm", 1, 24, 2}, {"$", ".50", 1, 24, 2},
                 {"", " zz", 1, 24, 0}, {"", " mm", 1, 3, 2}};
    for (size_t k = 0; k < sizeof cases / sizeof *cases; k++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
        char text[1000] = "a,b\n";
        for (int i = 0; i < 24; i++)
            orw_append(text, sizeof text, "%s%d%s,%d.125\n", cases[k].before, cases[k].first + i % cases[k].distinct,
                       cases[k].after, i * 7 % 24);
        const bool read = open_text(text, "auto", "", &set) == ORW_OK;
        ok(read ? set->channels == cases[k].columns : !cases[k].columns && strstr(orw_error_text(), "unit"),
           "%d values from %s%d%s: %d columns", cases[k].distinct, cases[k].before, cases[k].first, cases[k].after,
           cases[k].columns);
    }
}

int main(void) {
    orw_log_enable(false);
    test_encoding("auto");
    test_encoding("teeth=category"); /* too many values for a one-hot code */
    test_constraints();
    test_refusals();
    test_files();
    test_identifiers();
    return done_testing();
}
