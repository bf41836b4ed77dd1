/* control.c - no reward: every sample counts as much as any other. What training on one's own samples does by itself.
 */
#include "methods.h"

const orw_option orw_control_options[] = {{.key = NULL}};

static orw_status weigh(const orw_method *self, orw_batch *batch) {
    (void)self;
    for (int i = 0; i < batch->plan.batch; i++) batch->weight[i] = 1;
    return ORW_OK;
}

/* A control variate would leave nothing of what this method is to show. */
static orw_status open(orw_method *self, const orw_config *config) {
    (void)config;
    self->control_variate = 0;
    return ORW_OK;
}

const orw_method orw_method_control = {.name = "control",
                                       .help = "no reward: a model trained on its own samples",
                                       .online = true,
                                       .scale_free = true,
                                       .open = open,
                                       .weigh = weigh,
                                       .loss = orw_loss_weighted_flow};
