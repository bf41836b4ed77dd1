/* options.c - the keys of training from data. */
#include "sections.h"

#include "fit.h"

const orw_option orw_train_options[] = {
    {"parallel.shards", ORW_INT, "shards", "8", 1, 65536, NULL,
     "equal parts of each batch, whatever the number of ranks; ranks beyond them draw and score pieces "
     "(parallel.piece), but compute no gradients. Optimal coupling and the dual encoder's negatives stay within a "
     "shard",
     NULL},
    {"checkpoint.updates", ORW_INT, "updates", "500", 1, 1e9, NULL,
     "checkpoint interval of pre-training and of classifiers", ORW_INCIDENTAL},
    {"checkpoint.rounds", ORW_INT, "rounds", "10", 1, 1e9, NULL, "checkpoint interval of fine-tuning", ORW_INCIDENTAL},
    {"checkpoint.keep", ORW_BOOL, "", "false", 0, 0, NULL,
     "keep a finished run's last checkpoint as state.h5, so that --extend can add rounds", ORW_INCIDENTAL},
    {"model.precision", ORW_CHOICE, "", "auto", 0, 0, "auto|f32|int16|bf16",
     "what operands of the flow's products are rounded to; weights and results stay float32. int16 also holds for the "
     "reward clip and the metric dino; auto is int16 where the CPU is faster in it, otherwise f32",
     ORW_STAGE_BASE "|" ORW_STAGE_EVALUATE},
    {.key = NULL}};

const orw_option orw_pretrain_options[] = {
    {"pretrain.updates", ORW_INT, "updates", "2000", 1, 1e9, NULL, "length of pre-training", ORW_STAGE_BASE},
    {"pretrain.batch", ORW_INT, "images", "64", 1, 1e6, NULL, "global batch", ORW_STAGE_BASE},
    {"pretrain.seed", ORW_INT, "", "1", 0, 2147483647, NULL, "seed of the initial weights, the data order, t and x0",
     ORW_STAGE_BASE},
    {"pretrain.ema", ORW_REAL, "", "0.999", 0, 0.99999999, NULL,
     "decay of the weights' moving average (EMA), which is kept; after n updates (1 + n) / (10 + n) at most",
     ORW_STAGE_BASE},
    {"pretrain.flip", ORW_BOOL, "", "false", 0, 0, NULL, "mirror half of the images", ORW_STAGE_BASE},
    {"pretrain.coupling", ORW_CHOICE, "", "independent", 0, 0, "independent|optimal",
     "how noise and images are paired; optimal: exact minibatch optimal transport within each shard and condition, for "
     "straighter paths",
     ORW_STAGE_BASE},
    TIME_OPTIONS("pretrain", ORW_STAGE_BASE, "distribution of t"),
    {"pretrain.condition_dropout", ORW_REAL, "", "0", 0, 1, NULL,
     "share of samples trained without their condition, as classifier-free guidance needs", ORW_STAGE_BASE},
    {"pretrain.start", ORW_TEXT, "", "", 0, 0, NULL,
     "a model to continue pre-training from, named as for base.init; its architecture replaces model.*. Empty or none: "
     "start from random weights",
     ORW_INCIDENTAL},
    {"pretrain.teacher", ORW_TEXT, "", "", 0, 0, NULL,
     "a model to distil, named as for base.init: its velocity is the target, and the data only say where it is asked. "
     "Empty or none: the target is x1 - x0",
     ORW_INCIDENTAL},
    {"pretrain.guide", ORW_TEXT, "", "", 0, 0, NULL,
     "with a teacher that takes no classes: a model that does, trained with pretrain.condition_dropout. What a class "
     "changes in its velocity is added to the teacher's. Empty or none: no guide",
     ORW_INCIDENTAL},
    {"pretrain.guidance", ORW_REAL, "", "1", 0, 100, NULL,
     "with a guide: that change counts so many times, as by solver.guidance, but at no cost when samples are drawn",
     ORW_STAGE_BASE},
    {"pretrain.guidance_ramp", ORW_REAL, "", "0", 0, 1, NULL,
     "with a guide: guidance rises evenly from 1 at t = 0 to its value at this t, which keeps samples more varied",
     ORW_STAGE_BASE},
    {"pretrain.passes", ORW_INT, "", "1", 1, 1000, NULL,
     "with a teacher: each block of batches is learnt so often, and the teacher is asked once for it", ORW_STAGE_BASE},
    {"pretrain.block", ORW_INT, "batches", "32", 1, 1e6, NULL,
     "with passes: the length of a block, whose answers stay in memory. A student memorises a short one",
     ORW_STAGE_BASE},
    {"pretrain.mirror", ORW_BOOL, "", "false", 0, 0, NULL,
     "with passes: every second pass has the points and the teacher's answers mirrored, left and right",
     ORW_STAGE_BASE},
    {"pretrain.optimiser", ORW_CHOICE, "", "adamw", 0, 0, "adamw|muon",
     "muon: weight matrices move along their orthogonalised momentum, all else by AdamW, at one learning rate "
     "(docs/models.md)",
     ORW_STAGE_BASE},
    {"pretrain.log", ORW_INT, "updates", "50", 1, 1e9, NULL, "between rows of the metrics", ORW_STAGE_BASE},
    OPTIMISER_OPTIONS("pretrain", ORW_STAGE_BASE, "1e-3", "100", "1", "0", "0.999", "0.05"),
    INIT_OPTION("base.init", "pre-training (orw import makes one of a PyTorch checkpoint)"),
    {.key = NULL}};

#define CLASSIFIER_OPTIONS(section, seed, channels, depth, pool)                                                       \
    STAGES_OPTIONS(section, "1000", seed, "order", channels, "", depth, pool),                                         \
        OPTIMISER_OPTIONS(section, section, "3e-3", "50", "1", "1e-4", "0.999", "0.05")

/* Two that differ in architecture, seed and order of the data: A gives the reward, B judges. */
const orw_option orw_classifier_a_options[] = {
    CLASSIFIER_OPTIONS("classifier_a", "11", "8,16,32", "2", "average"),
    {"classifier_a.parity", ORW_BOOL, "", "false", 0, 0, NULL,
     "learn only whether a label is even or odd, as the paper's classifier does", "classifier_a"},
    {.key = NULL}};
const orw_option orw_classifier_b_options[] = {CLASSIFIER_OPTIONS("classifier_b", "12", "16,32,48", "2", "stride"),
                                               {.key = NULL}};
