/* reward.h - rewards r(x1): any function of finished samples; its gradient is never asked for. One file per reward in
 * src/reward, each a line of the register below. A configuration names one, or a weighted sum of several:
 * reward = 0.7*even_digit + 0.3*brightness. */
#ifndef ORW_REWARD_REWARD_H
#define ORW_REWARD_REWARD_H

#include "data/data.h"
#include "store/place.h"

/* ---------------------------------------------------------------- one reward ------------------------------------ */

/* Samples to try a reward on before any training. */
typedef struct orw_trial {
    const float *samples; /* [count], at least two; borrowed. NULL: zeros */
    int count;
    bool must_score; /* a reward that scores none of them is refused */
} orw_trial;

/* What whoever opens rewards can give them. Borrowed, also by the rewards that are opened. */
struct orw_reward_host {
    const orw_config *config;    /* with the rewards' keys */
    int height, width, channels; /* of a sample */
    const char *const *models;   /* roles of the models that there are, "classifier_a"; ends with NULL; NULL: none */
    /* The model of one of these roles, trained now if it has to be; borrowed. May be collective. */
    orw_status (*model)(void *context, const char *role, const orw_model **model);
    const char *option;  /* "--model": what takes ROLE=FILE for one that there is not; NULL: nothing does */
    bool captions;       /* are conditions captions, in tokens that models of the suite know? */
    int condition_width; /* integers of one */
    /* The text of one. NULL: there are none in words. Not collective. */
    orw_status (*caption)(void *context, const int *condition, char *text, size_t capacity);
    const int
        *example; /* a condition like those of the samples to come, for a first try; needed where there are captions */
    void *context;
    const char *reads; /* rewards whose keys the host itself reads, asked for or not: "jpeg_size clip"; NULL: none */
    struct orw_columns *columns; /* what the numbers of a sample are called, or their shape; NULL: they are an image */
    orw_trial trial;
    orw_scores *scores; /* of the results folder (scores.h); NULL: there is none */
};

enum { ORW_REWARD_ARGUMENT = 1024 }; /* characters, with their end */

/* The register: a line for each reward NAME, which is a file in src/reward with orw_reward_NAME and the table of its
 * own keys, orw_NAME_options. The keys of the drivers and of `orw score`, and orw info, follow from it. */
#define ORW_REWARDS(REWARD)                                                                                            \
    REWARD(even_digit)                                                                                                 \
    REWARD(jpeg_size)                                                                                                  \
    REWARD(detection)                                                                                                  \
    REWARD(alignment)                                                                                                  \
    REWARD(preference)                                                                                                 \
    REWARD(zero_shot)                                                                                                  \
    REWARD(brightness)                                                                                                 \
    REWARD(clip)                                                                                                       \
    REWARD(command)                                                                                                    \
    REWARD(plugin)                                                                                                     \
    REWARD(python)
#define ORW_REWARD_DECLARED(name)                                                                                      \
    extern const orw_reward orw_reward_##name;                                                                         \
    extern const orw_option orw_##name##_options[];
ORW_REWARDS(ORW_REWARD_DECLARED)

const orw_reward *orw_reward_kind(int i); /* the entries of the register; NULL after the last */
/* The host has what the reward needs. `name` is one of the register's; its argument "" where it takes none. */
orw_status orw_reward_open(const char *name, const char *argument, const orw_reward_host *host, orw_reward **reward);
/* One that needs a model and nothing else. */
orw_status orw_reward_open_model(const char *name, const orw_model *model, orw_reward **reward);
/* values[count]; NaN where the reward writes none. */
orw_status orw_reward_score(const orw_reward *reward, orw_tape *tape, const orw_scored *samples, double *values);
/* The most samples that it is to score at a time, on any rank (reward.piece); 0: a shard, on the rank that owns it. */
int orw_reward_piece(const orw_reward *reward, const orw_config *config);
void orw_reward_destroy(orw_reward **reward);

/* ---------------------------------------------------------------- a configuration's rewards --------------------- */

/* The key `reward` of a driver, with its default there; and in a list of option tables those of all rewards. */
#define ORW_REWARD_KEY(preset)                                                                                         \
    {                                                                                                                  \
        "reward", ORW_TEXT, "", preset, 0, 0, NULL,                                                                    \
            "what samples are scored by: a reward that `orw info` lists, or a sum, 0.7*even_digit + 0.3*brightness",   \
            ORW_STAGE_EVALUATE                                                                                         \
    }
#define ORW_REWARD_TABLE(name) orw_##name##_options,
#define ORW_REWARD_TABLES      ORW_REWARDS(ORW_REWARD_TABLE) orw_rewards_options
extern const orw_option orw_rewards_options[]; /* "evaluate.rewards" */

/* Before any work: ORW_ERR_INPUT, naming the key, where `reward` or evaluate.rewards of the host's configuration is not
 * one that the host has what it takes for; with `tries` also where a command or a plugin gives no number for a grey
 * image. Asks for no model. Not collective. */
orw_status orw_rewards_check(const orw_reward_host *host, bool tries);
/* ORW_ERR_INPUT if `reward` or evaluate.rewards names a reward or a file that does not exist. It needs no host. */
orw_status orw_rewards_check_names(const orw_config *config);
/* Reads the large models of rewards that were checked into memory once per node, where opening finds them; without this
 * each process reads its own. Collective. */
orw_status orw_rewards_share(orw_comm *comm, const orw_reward_host *host);
/* Rows of a table are samples of 1 x 1 x columns, in the user's units. ORW_ERR_INPUT where a sum, or with `list` a
 * list, names a reward of images. */
orw_status orw_rewards_take_rows(const char *key, const char *text, bool list);
/* Does one of them need the host's model of this role? Of rewards that were checked. */
bool orw_rewards_need(const orw_reward_host *host, const char *role);
/* Is a part of `reward` scored in pieces, so that ranks without a shard have work? */
bool orw_rewards_are_dealt(const orw_config *config);
/* Opens them, and asks the host for the models they need. Collective where the host's `model` is. */
orw_status orw_rewards_open(const orw_reward_host *host, orw_rewards *rewards);
/* The same of an expression alone; `key` is what errors call it. */
orw_status orw_rewards_parse(const char *key, const char *expression, const orw_reward_host *host,
                             orw_rewards *rewards);
void orw_rewards_clear(orw_rewards *rewards);
/* each[count, parts], the scores of the first `parts`. Not collective. */
orw_status orw_rewards_score(const orw_rewards *rewards, int parts, orw_tape *tape, const orw_scored *samples,
                             double *each);
double orw_rewards_sum(const orw_rewards *rewards, const double *each); /* the reward, of a sample's scores */
/* Is it more than one reward as it is? Then tables and samples have columns of its parts. */
bool orw_rewards_is_sum(const orw_rewards *rewards);
/* Do tables have the column unscored_share? With python:, and under finetune.on_nan = worst with a command or plugin.
 */
bool orw_rewards_count_unscored(const orw_rewards *rewards);
/* "reward = even_digit 0123456789abcdef\n": what results depend on beside keys, for the parents of a place. */
enum { ORW_REWARDS_IDENTITY = 1024 };
void orw_rewards_identity(const orw_rewards *rewards, char text[ORW_REWARDS_IDENTITY]);

/* ---------------------------------------------------------------- what rewards are made of ---------------------- */

/* Class probabilities [count, classes] of a classifier network. */
orw_status orw_classify(const orw_network *classifier, float *values, orw_tape *tape, int count, const float *x,
                        float *probability);

/* ---------------------------------------------------------------- rewards of points ----------------------------- */

/* table: rewards[k] of the point nearest to x among at[points, D] (the first of equally near ones). Copies both. */
orw_status orw_reward_table(int points, size_t D, const float *at, const float *rewards, orw_reward **reward);
int orw_nearest(int points, size_t D, const float *at, const float *x);
/* quadratic: r(x) = <a, x> - c |x|^2 / 2, sums over the D coordinates. Copies a[D]. */
orw_status orw_reward_quadratic(size_t D, const double *a, double c, orw_reward **reward);

#endif
