/* policy.c - the paper's source of samples: x1 ~ q_old. */
#include "source.h"

/* The keys of a search would do nothing here. */
static orw_status configure(const orw_finetune_setup *setup, orw_loop_settings *settings) {
    const orw_config *config = setup->place->config;
    (void)settings;
    if (orw_config_int(config, "finetune.calls"))
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected 0 unless the whole experiment has a budget",
                         orw_config_int(config, "finetune.calls"));
    const char *key = orw_config_int(config, "finetune.replay") > 0   ? "finetune.replay"
                      : orw_config_int(config, "finetune.screen") > 1 ? "finetune.screen"
                                                                      : NULL;
    if (!key) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found %d, expected it only with a budget in finetune.calls", key,
                     orw_config_int(config, key));
}

static orw_status draw_batch(void *context) {
    orw_finetune_state *state = context;
    return orw_draw_samples(&state->samples, &state->settings.sampler, state->setup->seed);
}

static orw_status draw(orw_finetune_state *state) {
    state->distinct = state->batch->plan.batch;
    ORW_CALL(orw_finetune_resume_samples(state, &state->samples));
    return orw_through_cache(&state->samples, ORW_CACHE_SAMPLES, draw_batch, state);
}

const orw_source orw_policy_source = {.configure = configure, .draw = draw};
