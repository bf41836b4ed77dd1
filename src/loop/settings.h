/* settings.h - the keys of the loop, read once. Not collective. */
#ifndef ORW_LOOP_SETTINGS_H
#define ORW_LOOP_SETTINGS_H

#include "loop.h"
#include "sampling/settings.h"

/* Members have the names of their keys, which say what they mean. Texts are borrowed from the configuration. */
typedef struct orw_loop_settings {
    orw_sampling_settings sampling;
    orw_sampler sampler; /* of a round's samples */
    orw_solver solver;   /* of an evaluation's */
    orw_time_law time;   /* of the loss; the distance to v_ref is measured at uniform t */
    int rounds, updates_per_round, minibatch, decay_rounds, call_limit, patience;
    double rate, final_share, gain, projection, blend_until, target_distance;
    bool relabel, muon, coupled, integers;
    const char *time_name, *precision;
    struct {
        double target_ess, base_ess, control_variate;
        int best_of, base_samples;
        const char *control_limit;
    } weight;
    struct {
        double ema;
        int refresh;
    } behaviour;
    struct {
        int every, count, trajectory_every;
        uint64_t seed;
        bool trajectory;
    } evaluate;
    int samples_every, policies_every, checkpoint_rounds;
    bool checkpoint_keep;
    /* What a source may say of its runs. */
    int draws;       /* of the policy, for each sample that is scored */
    bool open_ended; /* `rounds` is an estimate */
    bool narrows;    /* the samples are meant to become alike */
    bool replays;    /* the source chooses each minibatch */
} orw_loop_settings;

/* As the keys are, which is all that an evaluation needs. */
orw_status orw_loop_settings_read(const orw_config *config, const orw_method *method, orw_loop_settings *settings);
/* As the setup's source makes them for a run. ORW_ERR_INPUT, saying what to set, where they do not go with the method
 * or the number of conditions. Of the setup it needs only those, and the place's configuration. */
orw_status orw_loop_settings_of_run(const orw_finetune_setup *setup, orw_loop_settings *settings);

/* Which fixed velocities a loss asks for, as far as that is known before it runs. */
static inline bool orw_loss_needs_ref(const orw_method *method) {
    return method->alpha > 0 ||
           (orw_method_is_weighted_flow(method) && method->limit == ORW_LIMIT_CLIP && method->control_variate > 0);
}

static inline bool orw_loss_needs_old(const orw_method *method, const orw_loop_settings *settings) {
    return method->control_variate > 0 || !orw_method_is_weighted_flow(method) || settings->projection > 0;
}

#endif
