/* source.h - where the samples of a run come from. The loop calls these functions in their order, and knows nothing
 * else of a source. Only `configure` and `draw` are required. Those that take the state are collective. */
#ifndef ORW_LOOP_SOURCE_H
#define ORW_LOOP_SOURCE_H

#include "state.h"

struct orw_source {
    /* Adjusts the settings, or refuses them. The setup may lack its network and rewards. */
    orw_status (*configure)(const orw_finetune_setup *setup, orw_loop_settings *settings);
    /* Makes state->source_data. It adds its arrays to the checkpoint, and may set state->source_table. */
    orw_status (*open)(orw_finetune_state *state);
    orw_status (*restore)(orw_finetune_state *state); /* when the checkpoint is loaded, or there is none */

    orw_status (*draw)(orw_finetune_state *state);    /* state->samples and state->distinct */
    orw_status (*observe)(orw_finetune_state *state); /* when they are scored */
    /* Where the settings say `replays`: chosen[count] are the rows to learn from, of the array [*, D] that it returns.
     * `offset` is uniform in (0, 1). */
    const float *(*replay)(const void *data, double offset, int count, int *chosen);
    orw_status (*plan)(orw_finetune_state *state); /* after a round: it may change state->rounds */
    /* Gives an evaluation samples in place of drawn ones. For that of the reference, `data` may be NULL. */
    orw_status (*select)(const void *data, orw_evaluation *evaluation);

    orw_status (*finish)(orw_finetune_state *state, bool complete); /* at the end, or at a signal */
    void (*close)(void *data);
    orw_status (*add_cost)(const orw_finetune_setup *setup); /* of its own work, in ORW_MODE_ESTIMATE */
};
#define ORW_SOURCE_CALL(state, step) ((state)->source->step ? (state)->source->step(state) : ORW_OK)

extern const orw_source orw_policy_source, orw_best_of_n_source;
const orw_source *orw_source_of(const orw_finetune_setup *setup); /* its own, or else one of these two */
bool orw_is_best_of_n(const orw_method *method);

#endif
