/* test_judge.c - variety, classes and the probe's fit, where the answer has a closed form. */
#include <math.h>

#include "../tap.h"
#include "metric/judge.h"

static bool near(double found, double expected) {
    return fabs(found - expected) < 1e-6;
}

/* Class 0 lies east, 1 west; 2 is never named. Unit vectors: (1, 0), (0.6, 0.8), (0.6, -0.8); (-1, 0), (-0.8, 0.6). */
static void check_judgement(void) {
    const float vectors[] = {2, 0, -7, 0, 3, 4, 6, -8, -4, 3};
    double weights[] = {1.5, 0, 0, -1.5, 0, 0, 0, 0, -100};
    const orw_linear_probe probe = {.classes = 3, .width = 2, .weights = weights}, none = {.classes = 0};
    const double east = 0.4 + 0.4 + 1.28, west = 0.2, between = 2 + 1.6 + 1.6 + 1.8 + 1 + 1.96;
    orw_judgement j;
    ok(orw_judge(&probe, -1, 5, 2, vectors, &j) == ORW_OK && near(j.variety, (east + west + between) / 10),
       "variety over ten pairs");
    ok(near(j.class_variety, (east + west) / 4) && isnan(j.share), "and over the four of equal class");
    ok(near(j.classes, pow(0.6, -0.6) * pow(0.4, -0.4)), "classes of shares 0.6 and 0.4");
    ok(near(j.sure, 0.6), "sure: sigmoid(3 * 0.8) is, sigmoid(3 * 0.6) is not");
    ok(orw_judge(&probe, 0, 5, 2, vectors, &j) == ORW_OK && near(j.class_variety, east / 3) && near(j.share, 0.6),
       "a wanted class: its pairs, its share");
    ok(orw_judge(&probe, 2, 5, 2, vectors, &j) == ORW_OK && isnan(j.class_variety) && j.share == 0,
       "one that nothing shows has no variety");
    ok(orw_judge(&none, -1, 5, 2, vectors, &j) == ORW_OK && j.variety > 0 && isnan(j.sure),
       "without a probe, variety alone");
}

static void check_fit(void) {
    orw_linear_probe probe = {.classes = 2, .width = 1};
    double p, q;
    ok(orw_probe_fit(&probe, 9, (float[]){1, 2, 3, 4, -1, -2, -3, -4, -5}, (uint8_t[]){0, 0, 0, 1, 1, 1, 1, 0, 0},
                     1e-4) == ORW_OK &&
           orw_probe_classify(&probe, (float[]){9}, &p) == 0 && orw_probe_classify(&probe, (float[]){-9}, &q) == 1 &&
           fabs(p - 0.75) < 1e-3 && fabs(q - 0.6) < 1e-3,
       "with hardly a penalty, probabilities are the labels' frequencies");
    orw_probe_clear(&probe);
    /* Weights +w and -w are best where penalty w = 2 (1 - p), p = sigmoid(2 w). */
    probe = (orw_linear_probe){.classes = 2, .width = 1};
    ok(orw_probe_fit(&probe, 2, (float[]){1, -1}, (uint8_t[]){0, 1}, 0.2 / log(3)) == ORW_OK &&
           orw_probe_classify(&probe, (float[]){1}, &p) == 0 && fabs(p - 0.9) < 2e-3,
       "a penalty of 0.2 / ln 3 leaves two points 0.9 sure");
    orw_probe_clear(&probe);
}

int main(void) {
    check_judgement();
    check_fit();
    return done_testing();
}
