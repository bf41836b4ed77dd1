/* settings.c - reads the keys of sampling, and sizes pieces by them. */
#include "settings.h"

#include <string.h>

#include "parallel/schedule.h"
#include "reward/reward.h"

orw_sampling_settings orw_sampling_settings_read(const orw_config *config) {
    const char *on_nan = orw_config_text(config, "finetune.on_nan");
    const int batch = orw_config_int(config, "finetune.batch");
    return (orw_sampling_settings){.shards = orw_config_int(config, "parallel.shards"),
                                   .piece = orw_config_int(config, "parallel.piece"),
                                   .batch = batch,
                                   .solver_steps = orw_config_int(config, "finetune.solver_steps"),
                                   .clamp = orw_config_bool(config, "finetune.clamp"),
                                   .on_nan = orw_choice_of("stop|skip|worst", on_nan, strlen(on_nan)),
                                   .run_samples = (double)orw_config_int(config, "finetune.rounds") * batch,
                                   .guidance = orw_config_real(config, "solver.guidance"),
                                   .time_from = orw_config_real(config, "evaluate.time_from"),
                                   .checkpoint_seconds = orw_config_real(config, "checkpoint.seconds"),
                                   .cache = orw_config_text(config, "samples.cache"),
                                   .reward =
                                       orw_config_has(config, "reward") ? orw_config_raw(config, "reward") : NULL};
}

int orw_piece_size(const orw_sampling_settings *settings, size_t D) {
    enum { NUMBERS = 1 << 15 }; /* 8 images of 32 x 32 x 3, enough for the kernels' full speed */
    if (settings->piece) return settings->piece;
    int piece = 1;
    while (2 * (size_t)piece * D <= NUMBERS) piece *= 2;
    return piece;
}

int orw_useful_ranks(const orw_config *config, size_t D) {
    const orw_sampling_settings settings = orw_sampling_settings_read(config);
    const orw_plan plan = {.shards = settings.shards, .per_shard = settings.batch / settings.shards};
    if (plan.per_shard < 1) return settings.shards;
    int size = D > 0 || settings.piece ? orw_piece_size(&settings, D) : plan.per_shard;
    if (orw_rewards_are_dealt(config)) {
        const int scored = orw_reward_piece(&orw_reward_python, config);
        if (scored < size) size = scored;
    }
    return orw_piece_count(&plan, size);
}
