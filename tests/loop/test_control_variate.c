/* test_control_variate.c - what is taken out of a sample's weight must not depend on that sample's own reward: then it
 * leaves what is learnt where it is. Over many batches of random rewards sum (w - b) g has the mean of sum w g, with g,
 * a sample's reward, in the place of its gradient. */
#include <math.h>
#include <stdlib.h>

#include "../tap.h"
#include "method/method.h"
#include "method/methods.h"

enum { BATCHES = 40000, MOST = 12 };

typedef struct example {
    const orw_method *method;
    orw_normalise normalise;
    int batch, prompts;
    double left_out; /* share of the samples */
    double own;      /* the method's first key */
    const char *name;
} example;

static bool draw(const example *e, int k, orw_batch *batch, float *g) {
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, (uint32_t)k);
    orw_stream_normals(&stream, g, MOST);
    batch->left_out_count = 0;
    for (int i = 0; i < e->batch; i++) {
        batch->left_out[i] = orw_stream_uniform(&stream) < e->left_out;
        batch->left_out_count += batch->left_out[i];
        batch->reward[i] = batch->left_out[i] ? NAN : 0.5f * g[i] + (float)(i % e->prompts); /* some are easier */
    }
    return batch->left_out_count < e->batch;
}

/* Of what is learnt without the control variate the share that is learnt with it. */
static double share_learnt(const example *e) {
    const orw_plan plan = {.batch = e->batch, .shards = 1, .per_shard = e->batch, .first = 0, .last = 1};
    orw_method method = *e->method;
    orw_batch *batch = NULL;
    double plain = 0, taken = 0, own[4] = {e->own}; /* its own keys */
    method.own = own;
    method.tau = 2;
    method.control_variate = 1;
    method.normalise = e->normalise;
    if (orw_batch_create(&plan, 1, &batch) != ORW_OK) return NAN;
    batch->groups = e->prompts;
    for (int k = 0; k < BATCHES; k++) {
        float g[MOST];
        if (!draw(e, k, batch, g)) continue;
        if (orw_weigh_samples(&method, batch) != ORW_OK) plain = NAN;
        orw_take_common(&method, batch);
        for (int i = 0; i < e->batch; i++) {
            if (batch->left_out[i]) continue;
            plain += (double)batch->weight[i] * (double)g[i];
            taken += (double)batch->common_weight[i] * (double)g[i];
        }
    }
    orw_batch_destroy(&batch);
    return (plain - taken) / plain;
}

int main(void) {
    static const example examples[] = {
        {&orw_method_orw, ORW_NORMALISE_NONE, 12, 1, 0, 0, "weights as they are"},
        {&orw_method_orw, ORW_NORMALISE_NONE, 12, 3, 0.2, 0, "by prompt, some samples left out"},
        {&orw_method_orw, ORW_NORMALISE_MEAN, 12, 1, 0.2, 0, "weights of mean 1"},
        {&orw_method_orw, ORW_NORMALISE_MEAN, 12, 3, 0, 0, "weights of mean 1 over all prompts"},
        {&orw_method_orw, ORW_NORMALISE_MEAN, 12, 3, 0.2, 0, "the same, some samples left out"},
        {&orw_method_orw, ORW_NORMALISE_MEAN, 4, 2, 0, 0, "the same, two samples of each prompt"},
        {&orw_method_orw, ORW_NORMALISE_PROMPT, 12, 3, 0, 0, "weights of mean 1 for each prompt"},
        {&orw_method_reft, ORW_NORMALISE_NONE, 12, 3, 0, 0, "one weight shared by all prompts' samples"},
        {&orw_method_sft, ORW_NORMALISE_NONE, 12, 3, 0, 1, "advantages over all prompts"},
        {&orw_method_sft, ORW_NORMALISE_NONE, 12, 3, 0.2, 1, "the same, some samples left out"}};
    for (size_t e = 0; e < sizeof examples / sizeof *examples; e++) {
        const double share = share_learnt(&examples[e]);
        ok(fabs(share - 1) < 0.03, "%s: %.3f of what is learnt stays", examples[e].name, share);
    }
    return done_testing();
}
