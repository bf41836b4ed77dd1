/* scores.h - what a results folder knows of its rewards: which ones it has seen, and which scores it has paid for.
 * scores/README.md has the model. Functions are not collective unless they say so. */
#ifndef ORW_REWARD_SCORES_H
#define ORW_REWARD_SCORES_H

#include "base/local.h"
#include "reward.h"

/* ---------------------------------------------------------------- for the program, in this order ---------------- */

/* Becomes host->scores, and borrows the host. `reference` names the base model's evaluation in `folder`/runs, which
 * tells groups with different rewards apart. With `read_only` no score is read, and nothing is written or warned of. */
orw_status orw_scores_create(orw_reward_host *host, const char *folder, const char *reference, bool read_only,
                             orw_scores **scores);
void orw_scores_destroy(orw_scores **scores);
/* From now on every score is stored. The data are a table, whose `scored` rows are taken over. The host's trial gets
 * at most `trial_calls` designs. */
orw_status orw_scores_open_budget(orw_scores *scores, orw_images *data, int trial_calls);
/* Rank 0 looks up the configuration's rewards without running them. With `keep`, a changed reward takes over the
 * version before it, unless it has finished runs of its own. *changed names the parts by which a reward that has never
 * been tried differs from the last one, or is "". */
orw_status orw_scores_match(orw_scores *scores, bool keep, const char **changed);
/* Rank 0 warns of changes, tries the rewards and records them. */
orw_status orw_scores_try(orw_scores *scores);
/* All ranks learn what rank 0 has found, and `about` gets the changes that scores were kept through. Collective. */
orw_status orw_scores_share(orw_scores *scores, const orw_comm *comm, orw_dictionary *about);
/* Once the rewards are open, the budget's designs get their rewards on all ranks. Collective. */
orw_status orw_scores_begin(const orw_rewards *rewards, const orw_comm *comm);
orw_status orw_scores_verify(const orw_scores *scores); /* ORW_ERR_INPUT if a part has changed since the match */
orw_status orw_scores_finish(orw_scores *scores);       /* when the runs are complete */
/* orw_place_identity, with the rewards in the spelling that they are stored under. `scores` may be NULL. */
char *orw_scores_identity(const orw_scores *scores, const orw_config *config, const char *stages, const char *parents);

/* ---------------------------------------------------------------- for the loop and the search ------------------- */

/* The designs that an experiment on a budget of reward calls has before any run. */
typedef struct orw_budget {
    size_t size;          /* numbers in a design */
    orw_score_list given; /* the table's distinct rows that came with a score, and their rewards */
    orw_score_list tried; /* those that the rewards were tried on, and their rewards */
    orw_score_list rows;  /* all rows of the table, without scores */
} orw_budget;
/* NULL without `scores` or without a budget. The functions below need one. */
const orw_budget *orw_scores_budget(const orw_scores *scores);

/* each[i, parts] of designs[i]: the stored scores of the first `parts` rewards, or new ones, which are stored. They are
 * NaN for a design that is not finite or equals an earlier one, since two ranks do not see each other's new scores. */
orw_status orw_scores_get(const orw_rewards *rewards, int parts, orw_tape *tape, const float *designs, int i,
                          double *each);
/* When each[count, parts] is gathered from all ranks: fills in the repeated designs, and keeps all in memory. */
orw_status orw_scores_put(const orw_rewards *rewards, int parts, const float *designs, int count, double *each);
orw_status orw_scores_reload(orw_scores *scores); /* adds what other ranks have stored */
/* Of a design without a reward: the longest reward.timeout that a call on it has exceeded, as far as the loaded files
 * say. 0: none has, or one has failed for another reason. */
double orw_scores_exceeded(const orw_rewards *rewards, const float *design);
/* Calls `found` with each design that release 0.4.0 has paid for in this run, with some perhaps twice. */
orw_status orw_scores_migrate_calls(const orw_rewards *rewards, const orw_place *run,
                                    orw_status (*found)(void *context, const float *design), void *context);

/* ---------------------------------------------------------------- for what opens and tries a reward ------------- */

/* Gives an opened reward the identity and label of its first use, and the key of its scores. Without `scores`, or if
 * they do not know it, a reward is known as it is spelt. */
uint64_t orw_scores_adopt(const orw_scores *scores, const char *argument, orw_reward *reward);
/* Where the reward's processes note the files that they read: rewards.txt, and the version's key there. Both may be "".
 */
void orw_scores_locate(const orw_scores *scores, const char *kind, const char *argument, char file[ORW_FORMATTED],
                       char key[ORW_REWARD_IDENTITY]);
/* orw_reward_score for a trial, whose calls are stored and counted on a budget. `scores` may be NULL. */
orw_status orw_scores_get_trial(orw_scores *scores, const orw_reward *reward, const char *argument,
                                const orw_scored *samples, double *values);

/* ---------------------------------------------------------------- for each kind of reward to list its parts ----- */

/* A part's role and content are compared; its name is for messages. */
typedef struct orw_parts orw_parts;
#define ORW_ROLE_VARIABLE "variable " /* of a module, for a function of orw.tune */
orw_status orw_parts_add_text(orw_parts *parts, const char *role, const char *text, const char *name);
/* Of a file whose content the reward's identity covers, the role begins with "file". */
orw_status orw_parts_add_file(orw_parts *parts, const char *role, const char *path);
/* The modules that a Python file imports. Only a `script` runs as __main__. */
orw_status orw_parts_add_imports(orw_parts *parts, const char *path, bool script);
bool orw_is_python_source(const char *path);

orw_status orw_python_parts(const orw_reward *reward, orw_parts *parts);
orw_status orw_command_parts(const orw_reward *reward, orw_parts *parts);
orw_status orw_plugin_parts(const orw_reward *reward, orw_parts *parts);

#endif
