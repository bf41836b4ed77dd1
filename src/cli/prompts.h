/* prompts.h - Stable Diffusion 3's text encoders, for the commands that bring them in and that take prompts in words.
 */
#ifndef ORW_CLI_PROMPTS_H
#define ORW_CLI_PROMPTS_H

#include "encoder/prompts.h"

#include "cli.h"

typedef struct orw_cli_words {
    const char *folder;
    bool without_t5;
    int t5_tokens; /* 0: not given */
} orw_cli_words;
// clang-format off
#define ORW_CLI_WORDS_OPTIONS(words)                          \
    {"--text", ORW_CLI_TEXT, &(words).folder, 0, 0},          \
    {"--no-t5", ORW_CLI_SWITCH, &(words).without_t5, 0, 0},   \
    {"--t5-tokens", ORW_CLI_INT, &(words).t5_tokens, 2, ORW_T5_MOST_TOKENS}
// clang-format on
#define ORW_CLI_WORDS_USAGE                                                                                            \
    "  --text DIR      the text encoders: a folder of diffusers (default: MODEL.text, which orw import makes)\n"       \
    "  --no-t5         zeros stand for T5's tokens, as where the folder has no T5\n"                                   \
    "  --t5-tokens N   diffusers' max_sequence_length (default 256)\n"

/* ORW_ERR_INPUT where one of these options is given: for when no prompt is to be encoded. */
orw_status orw_cli_words_unused(const orw_cli_words *words);
/* The encoders that they mean. `model` may be NULL where they name a folder. */
orw_status orw_cli_words_find(const orw_cli_words *words, const char *model, orw_text_encoders *encoders);

typedef struct orw_cli_prompted {
    const char *model, *table, *prompt; /* two files and a text; one of the last two may be NULL */
    orw_cli_words words;
} orw_cli_prompted;
/* Gives `flow` the table, or one that is made of the prompt; the caller frees it, whatever the status. *row becomes the
 * prompt's, or is checked. */
orw_status orw_cli_prompts_give(const orw_comm *comm, const orw_cli_prompted *asked, orw_network *flow,
                                orw_network **table, float **values, int *row);

/* import_text.c, for orw import FOLDER OUT --encoders `which`. Before anything is written: what is to be taken; its
 * folder is "" for nothing. With `which` NULL encoders that cannot be used are a warning, else an error. */
orw_status orw_cli_text_choose(const char *folder, const char *which, const char *out, orw_text_encoders *taken);
/* Lays them beside OUT, whole or not at all. */
orw_status orw_cli_text_take(const orw_text_encoders *taken, const char *out);

#endif
