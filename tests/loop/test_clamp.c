/* test_clamp.c - finetune.clamp: what the reward and the loss are given, and where it is refused. */
/* ranks: 1 2 */
#include "../fixture.h"
#include "method/terms.h"
#include "sampling/samples.h"

enum { SIDE = 4, D = SIDE * SIDE, SHARD = 4 };

static const char *const settings[] = {"parallel.shards=2", "finetune.batch=8", "finetune.rounds=1",
                                       "solver.kind=euler", "solver.steps=2",   "finetune.updates_per_round=1",
                                       "evaluate.count=2",  "samples.every=0",  NULL};

/* Of this rank's last training shard: the samples as they were scored, and as they were learnt. */
typedef struct seen {
    float scored[SHARD * D], learnt[SHARD * D];
    float evaluated; /* the largest magnitude in an evaluation */
} seen;
static seen last;

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)self, (void)tape;
    if (samples->count == SHARD) memcpy(last.scored, samples->x, sizeof last.scored);
    for (int k = 0; k < samples->count * D && samples->count != SHARD; k++)
        last.evaluated = fmaxf(last.evaluated, fabsf(samples->x[k]));
    for (int i = 0; i < samples->count; i++) reward[i] = samples->x[i * D];
    return ORW_OK;
}

static orw_tensor *watch(const orw_method *method, orw_terms *terms) {
    for (int k = 0; k < SHARD * D; k++) last.learnt[k] = terms->xt[k] + (1 - terms->t[k / D]) * terms->u[k];
    return orw_method_orw.loss(method, terms);
}

static orw_status finetune(fixture *self, const char *name) {
    orw_reward reward = {.name = "first_pixel", .score = score};
    orw_method method;
    ORW_CALL(orw_method_make("orw", 0, self->config, &method));
    method.loss = watch;
    last = (seen){0};
    const orw_place place = fixture_place(self, name, name);
    return fixture_finetune(self, &place, &reward, &method, 7);
}

/* An untrained U-Net leaves its noise as it is, a third of it beyond -1 and 1. */
static bool take_images(fixture *self) {
    static const char *const pairs[][2] = {{"kind", "unet"}, {"in_channels", "1"},    {"height", "4"},
                                           {"width", "4"},   {"num_res_blocks", "1"}, {"channel_mult", "1"},
                                           {"groups", "4"},  {"num_channels", "8"}};
    orw_dictionary *description = NULL;
    bool good = orw_dictionary_create(&description) == ORW_OK;
    for (size_t i = 0; good && i < sizeof pairs / sizeof *pairs; i++)
        good = orw_dictionary_set(description, pairs[i][0], "%s", pairs[i][1]) == ORW_OK;
    free(self->reference);
    orw_network_destroy(&self->network);
    good = good && orw_network_create(description, &self->network) == ORW_OK;
    orw_dictionary_destroy(&description);
    self->reference = good ? orw_network_values(self->network) : NULL;
    if (self->reference) orw_network_initialise(self->network, 3, self->reference);
    return self->reference;
}

static void test_images(fixture *self) {
    if (!ok(fixture_set(self, "finetune.clamp=false") && finetune(self, "whole") == ORW_OK, "a run without it")) return;
    const seen whole = last;
    if (!ok(fixture_set(self, "finetune.clamp=true") && finetune(self, "cut") == ORW_OK, "a run with it")) return;
    int below = 0, above = 0, wrong = 0;
    float apart = 0;
    for (int k = 0; k < SHARD * D; k++) {
        const float x = whole.scored[k];
        below += x<-1, above += x> 1;
        wrong += last.scored[k] != (x < -1 ? -1 : x > 1 ? 1 : x);
        apart = fmaxf(apart, fabsf(last.learnt[k] - last.scored[k]));
    }
    ok(below > 0 && above > 0, "without it %d pixels lie below -1 and %d above 1", below, above);
    ok(wrong == 0, "with it the reward sees these at -1 and 1, and all others as they were");
    ok(apart < 1e-5f, "the loss learns what the reward has seen (off by %.1e)", (double)apart);
    ok(whole.evaluated > 1 && last.evaluated == 1, "evaluations score what is trained on");
}

static void tests(fixture *self) {
    float x[] = {NAN, INFINITY, -INFINITY};
    orw_clamp_samples(3, x);
    ok(isnan(x[0]) && isinf(x[1]) && isinf(x[2]), "what is not finite does not pass for black or white");
    ok(fixture_set(self, "finetune.clamp=true") && finetune(self, "points") == ORW_ERR_INPUT &&
           strstr(orw_error_text(), "finetune.clamp"),
       "points have no range: refused by the key's name");
    if (ok(take_images(self), "a network of images")) test_images(self);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "clamp", settings, "8", tests);
}
