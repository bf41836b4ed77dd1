/* external.h - private: what the external rewards, python:, command: and plugin:, have in common. */
#ifndef ORW_REWARD_EXTERNAL_H
#define ORW_REWARD_EXTERNAL_H

#include <time.h>

#include "reward.h"

/* Sets `path` to entry i of reward.files. Returns whether there is one. */
bool orw_listed_file(const orw_config *config, int i, char path[ORW_PATH]);
/* The file that an argument of python: names. */
void orw_python_file(const char *argument, char path[ORW_REWARD_ARGUMENT]);
orw_status orw_reward_digest_file(const char *path, char digest[ORW_SHA256_TEXT]);
/* The identity that such a reward begins with: the content of these files (a NULL ends them) and of those that
 * reward.files lists. */
orw_status orw_reward_digest_files(const orw_reward_host *host, const char *const *paths,
                                   char identity[ORW_REWARD_IDENTITY]);
/* What shows that a file was written meanwhile. */
typedef struct orw_trace {
    long long size; /* -1: there is no such file */
    struct timespec written;
} orw_trace;
orw_trace orw_trace_of(const char *path);
/* A reward is known by what was in its files when it was opened. `name`: the reward, as errors call it. */
orw_status orw_trace_check(const char *name, const char *path, orw_trace before);
/* "./tools/Bright-2.py" -> "bright_2". */
void orw_reward_label_file(const char *path, char label[ORW_REWARD_NAME]);
/* The captions of samples, each behind the other with its NUL, in *texts, which the caller frees. NULL: there are none.
 */
orw_status orw_reward_captions(const orw_reward_host *host, const orw_scored *samples, char **texts);
/* The value of $ORW_COLUMNS, which the caller frees: the names of the host's columns with tabs between. NULL without
 * names, and for more than 100 kB of them, with which no program could be started. */
orw_status orw_reward_column_names(const orw_reward_host *host, char **names);
int orw_piece_asked(const orw_config *config);                    /* reward.piece; 0 without such a key */
bool orw_on_nan_is(const orw_config *config, const char *choice); /* finetune.on_nan; false without such a key */
const orw_reward_host *orw_plugin_host(const orw_reward *reward); /* of an open plugin */
bool orw_trial_uses_zeros(const orw_reward_host *host);           /* for lack of real samples */
/* Is a trial made on zeros that may be no valid sample? So it is for points, and for rows without their table. */
bool orw_trial_may_fail(const orw_reward_host *host);
/* Before hours of work: an open reward is to score two made-up images, or two rows of the table. If it will get
 * batches, it scores four, and is refused where one's score depends on the others. */
orw_status orw_reward_try(const orw_reward *kind, const orw_reward_host *host, const char *argument);

#endif
