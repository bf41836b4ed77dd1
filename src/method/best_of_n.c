/* best_of_n.c - the baseline without training: the best of the base model's samples, at equally many reward calls. The
 * loop keeps them in place of making updates (src/loop/best_of_n.c), so weights and loss are only there to be logged.
 */
#include "methods.h"

const orw_option orw_best_of_n_options[] = {{.key = NULL}};

static orw_status weigh(const orw_method *self, orw_batch *batch) {
    return orw_method_control.weigh(self, batch);
}

static orw_status open(orw_method *self, const orw_config *config) {
    return orw_method_control.open(self, config);
}

const orw_method orw_method_best_of_n = {.name = "best_of_n",
                                         .help = "no training: the best of the pretrained model's samples so far",
                                         .online = false,
                                         .scale_free = true,
                                         .open = open,
                                         .weigh = weigh,
                                         .loss = orw_loss_weighted_flow};
