/* settings.h - the keys that drawing, scoring and measuring go by. Not collective. */
#ifndef ORW_SAMPLING_SETTINGS_H
#define ORW_SAMPLING_SETTINGS_H

#include "base/base.h"

typedef enum orw_on_nan { ORW_NAN_STOP, ORW_NAN_SKIP, ORW_NAN_WORST } orw_on_nan;

/* Texts are borrowed from the configuration. */
typedef struct orw_sampling_settings {
    int shards, piece;         /* parallel.*; piece 0: by the size of a sample */
    int batch, solver_steps;   /* finetune.* */
    bool clamp;                /* finetune.clamp */
    orw_on_nan on_nan;         /* finetune.on_nan */
    double run_samples;        /* finetune.rounds times finetune.batch */
    double guidance;           /* solver.guidance */
    double time_from;          /* evaluate.time_from */
    double checkpoint_seconds; /* checkpoint.seconds */
    const char *cache;         /* samples.cache; "": there is none */
    const char *reward;        /* as the user wrote it; NULL: a program has made it */
} orw_sampling_settings;
orw_sampling_settings orw_sampling_settings_read(const orw_config *config);

int orw_piece_size(const orw_sampling_settings *settings, size_t D); /* samples of a piece, where each has D numbers */
/* The most ranks that draw or score a piece in a round of the run with this configuration; at least parallel.shards,
 * which is all that pre-training can use. With D = 0, unknown, the default of parallel.piece counts as a whole shard.
 */
int orw_useful_ranks(const orw_config *config, size_t D);

#endif
