/* options.c - the keys of the text-image experiment. */
#include "text_image.h"

const char *const reward_names[REWARDS] = {"alignment", "detection", "preference"};

const orw_option text_image_options[] = {
    {"data.directory", ORW_TEXT, "", "", 0, 0, NULL,
     "where the sprites lie; empty: $ORW_DATA/sprites, then data/sprites", ORW_INCIDENTAL},
    {"prompts.file", ORW_TEXT, "", "", 0, 0, NULL,
     "prompts to fine-tune on, one a line; empty: chosen among random triples by the base model's judged accuracy",
     "prompts"},
    {"prompts.seen", ORW_INT, "prompts", "4", 0, 64, NULL, "number of fine-tuning prompts that occur in pre-training",
     "prompts"},
    {"prompts.held_out", ORW_INT, "prompts", "2", 0, 64, NULL,
     "number of fine-tuning prompts that are held out from pre-training", "prompts"},
    {"prompts.candidates", ORW_INT, "prompts", "16", 1, 1024, NULL,
     "random candidates of each kind, seen and held out; those that the base model gets right least often are chosen",
     "prompts"},
    {"prompts.samples", ORW_INT, "samples", "12", 1, 1e6, NULL, "samples of the base model per candidate prompt",
     "prompts"},
    {"prompts.seed", ORW_INT, "", "70001", 0, 2147483647, NULL,
     "seed of the candidate prompts and their samples, used nowhere else", "prompts"},
    {"prompts.others", ORW_INT, "prompts", "4", 0, 64, NULL,
     "further prompts of each kind, evaluated but not trained on, to measure generalisation", "others"},
    {"prompts.others_samples", ORW_INT, "samples", "16", 2, 1e6, NULL,
     "samples of each final policy per prompt of prompts.others", "others"},
    {"evaluate.embeddings", ORW_BOOL, "", "false", 0, 0, NULL,
     "also measure variety as the paper does, in the dual encoder's image embeddings: the column embedding_distance",
     ORW_STAGE_EVALUATE},
    ORW_REWARD_KEY("alignment"),
    {"run.adapters", ORW_BOOL, "", "false", 0, 0, NULL,
     "train low-rank adapters, not all weights; set by `adapters` in a group", ORW_STAGE_FINETUNE},
    {"lora.rank", ORW_INT, "", "8", 1, 16384, NULL, "rank of the adapters", "lora"},
    {"lora.alpha", ORW_REAL, "", "8", 1e-6, 1e6, NULL, "adapters are scaled by alpha / rank", "lora"},
    {"lora.rate", ORW_REAL, "", "3e-3", 0, 1, NULL, "learning rate of adapters, in place of finetune.rate", "lora"},
    {.key = NULL}};
