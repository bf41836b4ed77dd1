/* test_temperature.c - weights for a target effective sample size, under rewards of awkward shapes. */
#include <float.h>
#include <math.h>

#include "../tap.h"
#include "method/methods.h"
#include "metric/metric.h"

enum { N = 64 };
static double reward[N];
static float weight[N];
static uint8_t left_out[N];

static double weigh(int groups) {
    orw_batch batch = {.plan.batch = N, .reward = reward, .weight = weight, .left_out = left_out};
    return orw_weigh_to_ess(&batch, reward, groups, 0.5) == ORW_OK ? batch.tau : NAN;
}

static bool agree(double found, double expected) {
    return fabs(found - expected) <= 1e-4 * fabs(expected);
}

static double ess(void) {
    return orw_effective_sample_size(weight, N);
}

static void ramp(float scale, float offset) {
    for (int i = 0; i < N; i++) reward[i] = offset + scale * (float)i;
}

static void test_smooth(void) {
    ramp(1, 0);
    const double tau = weigh(1), middle = weight[30];
    ok(agree(ess(), N / 2) && agree(weight[31], middle * exp(tau)), "weights exp(tau r) meet the target");
    ramp(1e-30f, 0);
    ok(agree(weigh(1), 1e30 * tau) && agree(weight[30], middle), "the scale changes tau alone");
    ramp(1, -1e7f);
    ok(weigh(1) == tau && weight[30] == middle, "an offset changes nothing");
    reward[N - 1] = FLT_MAX;
    ok(weigh(1) == tau && weight[30] == middle, "nor does an outlier at the top");
    ramp(1, 0);
    for (int i = 0; i < 40; i++) reward[i] = i ? -1e12f : -FLT_MAX;
    ok(weigh(1) > tau && weight[39] == 0 && agree(ess(), 12), "among many penalties the others are still told apart");
}

static void test_ties(void) {
    ramp(0, 7);
    ok(weigh(1) == 0 && weight[0] == 1 && agree(ess(), N), "equal rewards have equal weights");
    reward[5] = 8;
    ok(weigh(1) > 0 && weight[5] > 5 && agree(ess(), N / 2), "a single success counts");
    for (int i = 0; i < N; i++) reward[i] = i >= 16;
    ok(isfinite(weigh(1)) && weight[0] == 0 && agree(weight[16], 4.0 / 3), "where most pass, they share the weight");
}

static void test_groups(void) {
    for (int i = 0; i < N; i++) reward[i] = (float)(i / 2 + i % 2 * 1000);
    ok(weigh(2) > 0 && weight[40] == weight[41] && agree(ess(), N / 2), "a hard prompt counts as much as an easy one");
    for (int i = 0; i < N; i += 2) reward[i] = NAN, left_out[i] = 1;
    for (int groups = 1; groups <= 2; groups++)
        ok(weigh(groups) > 0 && weight[40] == 0 && agree(ess(), N / 4), "samples are left out, of %d prompts", groups);
}

int main(void) {
    test_smooth();
    test_ties();
    test_groups();
    return done_testing();
}
