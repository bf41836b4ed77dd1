/* test_screening.c - replay draws by rank, the Gaussian process has its closed form, and screening chooses good
 * candidates that lie apart. */
#include <math.h>

#include "../tap.h"
#include "base/local.h"
#include "search/gaussian_process.h"
#include "search/screen.h"

static orw_columns *line;

/* Design i lies at i. */
static orw_archive on_a_line(int count, const float *reward) {
    orw_archive archive = {.columns = line};
    for (int i = 0; i < count; i++) orw_archive_add(&archive, &(float){(float)i}, reward[i]);
    orw_archive_sort(&archive);
    return archive;
}

static void test_replay(void) {
    enum { DRAWS = 1500 };
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(6, (float[]){2, NAN, 7, -1e12f, 2, INFINITY});
    int chosen[DRAWS], times[6] = {0};
    orw_archive_draw(&archive, 1 / log(2), 0.5, DRAWS, chosen);
    for (int k = 0; k < DRAWS; k++) times[chosen[k]]++;
    ok(times[2] == 800 && times[3] == 100, "weights fall exponentially with the rank");
    ok(times[0] == 300 && times[4] == 300, "ties share their weight");
    ok(times[1] == 0 && times[5] == 0, "failures are never drawn");
}

static void test_prediction(void) {
    enum { COUNT = ORW_GAUSSIAN_PROCESS_BLOCK + 3 };
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(2, (float[]){NAN, -5});
    ORW_LOCAL(orw_gaussian_process_destroy) orw_gaussian_process *process = NULL;
    const double k1 = (1 + sqrt(3)) * exp(-sqrt(3)), k2 = (1 + 2 * sqrt(3)) * exp(-2 * sqrt(3)), quartile = 0.67448975;
    const double mean = quartile * (k1 - k2) / (1.02 - k1);
    const double variance = 1 - (1.02 * (k1 * k1 + k2 * k2) - 2 * k1 * k1 * k2) / (1.02 * 1.02 - k1 * k1);
    double bound[COUNT];
    int chosen[3];
    orw_gaussian_process_fit(&archive, &process);
    orw_gaussian_process_bounds(process, COUNT, (float[COUNT]){0, 1, 100, [COUNT - 1] = 2}, bound);
    ok(fabs(bound[COUNT - 1] - mean - 2 * sqrt(variance)) < 1e-7, "two designs give the closed form");
    ok(bound[0] < 0 && bound[1] > 0, "a failure ranks last");
    ok(fabs(bound[2] - 2) < 1e-9 && bound[2] > bound[1], "what is unknown comes before the best that is known");
    orw_gaussian_process_choose(process, 4, (float[]){2.5f, 2.6f, -9, 1.5f}, 3, chosen);
    ok(chosen[0] < 2 && chosen[1] == 2 && chosen[2] == 3, "a choice makes its neighbour less attractive");
}

/* The first designs are the worst of 400, and the bound far from all is the prior's. */
static void test_prior(void) {
    enum { COUNT = 400 };
    float reward[COUNT];
    for (int i = 0; i < COUNT; i++) reward[i] = (float)i;
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(COUNT, reward);
    ORW_LOCAL(orw_gaussian_process_destroy) orw_gaussian_process *process = NULL;
    double bound[2];
    orw_gaussian_process_fit(&archive, &process);
    orw_gaussian_process_bounds(process, 2, (float[]){1e5f, 250}, bound);
    ok(bound[1] > bound[0], "once the search has left its first designs behind, a good one comes before the unknown");
}

/* The bound at the first of `count` designs, of which only two have a score. */
static double bound_before_failures(int count) {
    float reward[100] = {1, 2};
    for (int i = 2; i < count; i++) reward[i] = NAN;
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(count, reward);
    ORW_LOCAL(orw_gaussian_process_destroy) orw_gaussian_process *process = NULL;
    double bound;
    orw_gaussian_process_fit(&archive, &process);
    orw_gaussian_process_bounds(process, 1, (float[]){0}, &bound);
    return bound;
}

static void test_choice(void) {
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(1, (float[]){0});
    const float x[] = {0, 0.1f, 3, 3, 3.5f, 6};
    const double bound[] = {9, 8, 7, 7, 6, 5};
    int chosen[6], found;
    orw_screen_choose(&archive, 6, x, bound, 1, 6, 6, chosen, &found);
    ok(chosen[0] == 2 && chosen[1] == 5, "the best that lie apart come first");
    ok(found == 4 && chosen[2] == 4 && chosen[3] == 1, "then nearer ones, but no copies");
    orw_screen_choose(&archive, 6, x, bound, 1, 1, 6, chosen, &found);
    ok(found == 2, "and only if they are needed");
}

/* The last 30 of 130 calls fail, and before them all but each `every`th. */
static int outage_after(int every) {
    float reward[130];
    for (int i = 0; i < 130; i++) reward[i] = i < 100 && (i + 1) % every == 0 ? 1 : NAN;
    ORW_LOCAL(orw_archive_clear) orw_archive archive = on_a_line(130, reward);
    return orw_archive_outage(&archive, 110);
}

int main(void) {
    if (orw_columns_parse("{\"names\": [\"x\"], \"mean\": [0], \"scale\": [1]}", &line) != ORW_OK) return 2;
    test_replay();
    test_prediction();
    test_prior();
    ok(bound_before_failures(100) == bound_before_failures(2), "an outage among the first designs changes no bound");
    test_choice();
    ok(outage_after(2) == 30, "a long streak of failures is an outage");
    ok(outage_after(10) == 0, "unless most calls fail anyway");
    orw_columns_destroy(&line);
    return done_testing();
}
