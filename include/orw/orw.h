/* orw.h - the C interface of liborw, which docs/library.md explains. The shared library exports what is declared here
 * and nothing else. A reward plugin includes reward_plugin.h instead.
 *
 * A collective function is called by all ranks. Destructors take the handle's address and accept NULL. Fill structures
 * with designated initialisers, so that the other members are zero. */
#ifndef ORW_ORW_H
#define ORW_ORW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

/* ---------------------------------------------------------------- errors ------------------------------------------ */

/* What a fallible function returns. The text of the last error of this process is in orw_error_text(). */
typedef enum orw_status {
    ORW_OK = 0,
    ORW_STOPPED,     /* no failure: a signal asked to stop, and what had been done is saved; nothing is left to do */
    ORW_ERR_INPUT,   /* the user's file, key or argument is wrong */
    ORW_ERR_SYSTEM,  /* the operating system or a library refused: I/O, memory, MPI, HDF5 */
    ORW_ERR_NUMERIC, /* a value that must be finite is not */
    ORW_ERR_INTERNAL /* a bug of ours: please report */
} orw_status;

/* Formats one line (no newline) as this process's error text and returns `status`. */
orw_status orw_error(orw_status status, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The last error's line; "" if there was none. Owned by the library. */
const char *orw_error_text(void);
/* Passes a failure on. */
#define ORW_CALL(expression)                                                                                           \
    do {                                                                                                               \
        orw_status orw_call_ = (expression);                                                                           \
        if (orw_call_ != ORW_OK) return orw_call_;                                                                     \
    } while (0)

/* ---------------------------------------------------------------- process ----------------------------------------- */

/* Version and commit, as in "0.1.0 (54893197db00)". Static storage. */
const char *orw_version(void);
/* Call first in main. Puts right what must be in the environment before libraries load (OpenBLAS's CPU type where
 * it would fall back to a slow one, one BLAS thread per rank) and starts the program again where needed. */
orw_status orw_cpu_prepare(int argc, char **argv);

typedef struct orw_comm orw_comm;
/* MPI_Init, unless the caller has called it, and a private duplicate of MPI_COMM_WORLD, on which MPI's errors are
 * returned from then on; silences the log of all ranks but 0. ORW_ERR_INPUT where a launcher has started several
 * processes of which each is alone. Where it has called MPI_Init, a node that cannot be reached for ORW_NODE_TIMEOUT
 * seconds ends the process with status 76. After a failure, too, *comm goes to orw_comm_end. Collective. */
orw_status orw_comm_begin(int *argc, char ***argv, orw_comm **comm);
/* Prints the error text of a failure once, finalises MPI if orw_comm_begin has initialised it, returns the exit status:
 * 0, 2 for an error, or 75 for ORW_STOPPED, which is no failure.
 * `status` may differ between ranks; a rank that fails while the others are inside a collective ends the job.
 * Collective. */
int orw_comm_end(orw_comm **comm, orw_status status);
int orw_comm_rank(const orw_comm *comm);

/* ---------------------------------------------------------------- dictionaries ------------------------------------ */

/* Ordered string-to-string map: safetensors metadata, a network's description, provenance. */
typedef struct orw_dictionary orw_dictionary;
orw_status orw_dictionary_create(orw_dictionary **dictionary);
void orw_dictionary_destroy(orw_dictionary **dictionary);
orw_status orw_dictionary_set(orw_dictionary *dictionary, const char *key, const char *format, ...)
    __attribute__((format(printf, 3, 4))); /* copies; replaces */

/* ---------------------------------------------------------------- configuration ----------------------------------- */

typedef enum orw_option_type {
    ORW_BOOL,   /* true | false */
    ORW_INT,    /* decimal integer in [minimum, maximum] */
    ORW_REAL,   /* finite real in [minimum, maximum] */
    ORW_TEXT,   /* any line */
    ORW_CHOICE, /* one of `choices`, separated by | */
    ORW_REALS,  /* comma-separated reals, each in [minimum, maximum]; may be empty */
    ORW_INTS,   /* comma-separated integers, likewise */
    ORW_WORDS   /* comma-separated words */
} orw_option_type;

/* A key is declared once, in the table of the module that reads it. A table ends with a NULL key. */
typedef struct orw_option {
    const char *key; /* "section.name", or "name": given before the first section of a file */
    orw_option_type type;
    const char *unit;   /* "" where there is none */
    const char *preset; /* default, as text */
    double minimum, maximum;
    const char *choices; /* ORW_CHOICE only: "none|mean" */
    const char *help;    /* one sentence */
    const char *stage;   /* what it decides: that stage's results, or those of several, "base|evaluate"; NULL: every
                          * result; ORW_INCIDENTAL: none */
} orw_option;

/* Several tables in the place of one. */
typedef struct orw_option_group {
    orw_option head;                 /* {.help = "what they are"}: the end of a plain table has no help */
    const orw_option *const *tables; /* ends with NULL */
} orw_option_group;
/* The keys that orw_finetune reads, for the list that orw_config_create takes. */
extern const orw_option_group orw_finetune_tables;
#define ORW_FINETUNE_TABLES (&orw_finetune_tables.head)

/* Stages that modules agree on; an experiment may have more. A key that names no stage counts everywhere, so that one
 * which somebody forgets to think about makes too much again, never too little. */
#define ORW_INCIDENTAL     "incidental" /* log intervals, names of outputs, which runs there are: changes no result */
#define ORW_STAGE_DATA     "data"       /* seen through the data's digest, on which every result depends */
#define ORW_STAGE_BASE     "base"
#define ORW_STAGE_FINETUNE "finetune"
#define ORW_STAGE_EVALUATE "evaluate" /* how any policy is sampled and measured: before, in and after fine-tuning */

typedef struct orw_config orw_config;
/* `tables`: NULL-terminated list of option tables; they must outlive the configuration. */
orw_status orw_config_create(orw_config **config, const orw_option *const *tables);
void orw_config_destroy(orw_config **config);
/* INI file: [section] and name = value, ; or # comments. Unknown keys are refused with the nearest declared one.
 * A first key `inherit = FILE` reads that file's keys before this one's. */
orw_status orw_config_read(orw_config *config, const char *path);
orw_status orw_config_set(orw_config *config, const char *assignment); /* "section.name=value" */
/* Readers: the key must be declared with that type (otherwise a bug: the program stops). */
int orw_config_int(const orw_config *config, const char *key);
double orw_config_real(const orw_config *config, const char *key);

/* ---------------------------------------------------------------- networks ---------------------------------------- */

/* An architecture with named parameters, whose numbers are in a flat vector of P floats outside it. */
typedef struct orw_network orw_network;
/* docs/architectures.md lists the keys of a description. Unknown or contradictory values: ORW_ERR_INPUT. */
orw_status orw_network_create(const orw_dictionary *description, orw_network **network);
void orw_network_destroy(orw_network **network);
/* A zeroed vector of P floats, 64-byte aligned; the caller frees. NULL: no memory. */
float *orw_network_values(const orw_network *network);
void orw_network_initialise(const orw_network *network, uint64_t seed, float *values); /* frozen numbers, too */
/* Builds the network from the file; *values is allocated, caller frees. Missing, extra, mis-shaped parameters and a
 * wrong digest are named. `digest` (may be NULL) receives the file's digest as text for provenance. */
orw_status orw_model_load(const char *path, orw_network **network, float **values, char digest[17]);

/* ---------------------------------------------------------------- rewards ----------------------------------------- */

typedef struct orw_tape orw_tape; /* scratch memory for the operators of networks */
typedef struct orw_model orw_model;
typedef struct orw_reward_host orw_reward_host;
typedef struct orw_scores orw_scores;

/* Samples that are scored together, one shard or a piece of it, whatever the number of ranks. */
typedef struct orw_scored {
    int count;
    int64_t first;         /* global index of the first of them; the others follow */
    const float *x;        /* [count, H*W*C], in [-1, 1] */
    const int *conditions; /* [count, condition width], what each was drawn under; NULL: nothing */
} orw_scored;

enum { ORW_REWARD_NAME = 32, ORW_REWARD_IDENTITY = 40 }; /* characters, with their end */

typedef struct orw_reward orw_reward;
struct orw_reward {
    /* What the reward is. */
    const char *name, *help;
    const char *argument; /* what has to stand behind "NAME:", in words of a message; NULL: nothing may */
    /* What it needs of its host. */
    const char *model; /* the role of a model; NULL: none */
    bool captions;     /* a caption of each sample */
    unsigned channels; /* bit C: takes images of C channels; 0: of any number */
    /* Before hours of work: ORW_ERR_INPUT for what would be refused later. NULL: nothing would. Not collective. */
    orw_status (*check)(const orw_reward_host *host, const char *argument);
    /* Makes a `state` from the argument and its keys, orw_NAME_options. NULL: it has none. Nothing may be executed
     * before the first score. Not collective. */
    orw_status (*open)(orw_reward *self, const orw_reward_host *host, const char *argument);
    /* reward[count]: each a function of its own sample and caption alone, and always the same. The tape is free for use
     * (not recording). Not collective. */
    orw_status (*score)(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward);
    /* The same in double precision, in place of `score`. */
    orw_status (*score_double)(const orw_reward *self, orw_tape *tape, const orw_scored *samples, double *reward);
    void (*close)(orw_reward *self); /* NULL: the state is one of malloc, or NULL */
    /* What an open one holds. */
    const orw_model *with; /* the model that it needs; borrowed */
    void *state;
    char label[ORW_REWARD_NAME];        /* names its columns: lower-case letters, digits, _; `open` may change it */
    char identity[ORW_REWARD_IDENTITY]; /* what its numbers depend on beside keys: a digest; "": nothing */
};

/* One part of a sum. */
typedef struct orw_reward_part {
    double weight;
    char column[ORW_REWARD_NAME + 16];    /* "part_LABEL", "watched_LABEL", each label once */
    char deviation[ORW_REWARD_NAME + 24]; /* "watched_LABEL_sd" */
    orw_reward *reward;
    uint64_t key; /* that its scores are stored under */
} orw_reward_part;
/* The reward that is trained on, sum over its parts of weight times score, and behind them those that evaluations also
 * score (evaluate.rewards). */
enum { ORW_MOST_REWARDS = 8 };
typedef struct orw_rewards {
    int count, trained; /* parts in all; the first `trained` make the reward */
    bool owned;         /* are they destroyed with this? */
    orw_reward_part part[ORW_MOST_REWARDS];
    orw_scores *scores; /* what a results folder knows of them; borrowed. NULL in a program of your own */
} orw_rewards;
orw_rewards orw_rewards_only(orw_reward *reward); /* of weight 1; borrowed */

/* ---------------------------------------------------------------- methods ----------------------------------------- */

typedef struct orw_batch orw_batch;
typedef struct orw_terms orw_terms;
typedef struct orw_tensor orw_tensor;

/* Where a method's loss looks at a sample: at a fresh point of the path, x_t = (1-t) x0 + t x1 with its own t and x0,
 * or at a step, drawn evenly, of the rollout that led to it, of the steps left to chance where there are any; or at
 * the first, with a time of the rollout beside it (orw_terms_own). */
typedef enum orw_point { ORW_POINT_PATH, ORW_POINT_STEP, ORW_POINT_BOTH } orw_point;

/* What weights are divided by: nothing, their mean over the global batch, or that over the samples of their prompt
 * (their group), of which there have to be two or more. A mean over n samples contains the weight that it divides,
 * which becomes n at most: with few samples and a large tau that is nearly the best of n. Without conditions it is
 * MEAN. */
typedef enum { ORW_NORMALISE_NONE, ORW_NORMALISE_MEAN, ORW_NORMALISE_PROMPT } orw_normalise;
/* What a sample counts in methods that take an advantage: (r - mean) / standard deviation over its prompt's samples, or
 * over the global batch; or exp(tau r), orw's weight, to tell what a loss does from what a weight does. */
typedef enum orw_advantage { ORW_ADVANTAGE_PROMPT, ORW_ADVANTAGE_BATCH, ORW_ADVANTAGE_EXPONENTIAL } orw_advantage;
/* What the control variate takes out: the mean weight; no more of it than leaves every refresh stable; the mean weight
 * at each point of the path; the mean weight, with errors of a negative weight clipped. */
typedef enum orw_control_limit { ORW_LIMIT_NONE, ORW_LIMIT_STABLE, ORW_LIMIT_LOCAL, ORW_LIMIT_CLIP } orw_control_limit;
typedef struct orw_method orw_method;
struct orw_method {
    /* What the method is. */
    const char *name, *help;
    bool online;     /* false: the behaviour policy stays the reference for ever */
    bool compares;   /* its numbers are advantages */
    bool chooses;    /* among a prompt's samples, of which there have to be two or more */
    bool shares;     /* one weight among the batch's samples (orw_share_weight), whatever weight.normalise says */
    bool scale_free; /* its weights have no tau, and no scale or offset of the reward changes them; so are advantages */
    const struct orw_column *columns; /* its own in the table "metrics", ended by a NULL name; NULL: none */
    orw_point point;                  /* where the loss looks at a sample */
    /* Sets `group` and what follows it, or says why it cannot go by the settings (ORW_ERR_INPUT). NULL: nothing to do.
     */
    orw_status (*open)(orw_method *self, const orw_config *config);
    /* batch->reward -> batch->weight. Every rank computes the same numbers. Rewards are finite: a sample that is left
     * out shows the lowest of the others, and its weight becomes 0 afterwards. */
    orw_status (*weigh)(const orw_method *self, orw_batch *batch);
    /* Sum over the shard's samples of their loss: a scalar; the loop divides by the global batch. */
    orw_tensor *(*loss)(const orw_method *self, orw_terms *terms);
    /* What a run of it is. */
    double tau;        /* inverse temperature of the weights */
    double target_ess; /* above 0: orw_weigh_scores chooses tau itself, for this share of effective samples */
    double alpha;      /* of alpha |v - v_ref|^2, at uniform t the bound on W2^2 (paper, Theorem 3) */
    orw_normalise normalise;
    double control_variate;  /* share of it in losses of the form w e: less noise, one minimiser (orw_weighted_flow) */
    orw_control_limit limit; /* of what it takes out */
    orw_advantage advantage;
    int group;          /* samples of one prompt whose losses are one, at one t and one x0; 0: each by itself */
    int ratio_points;   /* points of the path per sample that batch->log_ratio is estimated from; 0: not wanted */
    double ratio_until; /* the largest t of them */
    double *own;        /* its own keys that are reals, as they stand in orw_NAME_options */
};
/* The method of the keys run.method and run.alpha; orw_method_clear it. */
orw_status orw_method_of_run(const orw_config *config, orw_method *method);
void orw_method_clear(orw_method *method);

/* ---------------------------------------------------------------- fine-tuning ------------------------------------- */

/* What a pass through an experiment does. Only the first one writes results. */
typedef enum orw_mode {
    ORW_MODE_RUN,
    ORW_MODE_VALIDATE, /* refuses the settings that training would refuse later */
    ORW_MODE_INSPECT,  /* a dry run that finds out which results are complete */
    ORW_MODE_ESTIMATE  /* a dry run that times each step; models that would be trained keep their initial values */
} orw_mode;

/* Where a result goes, what it is, what is written beside it. Borrowed by all that take a place. */
typedef struct orw_place {
    const orw_comm *comm;
    const orw_config *config;
    char *directory;    /* of this result; made if missing */
    char *identity;     /* lines "key = value" of everything that the result depends on: settings, parents' digests */
    bool settings_only; /* the parents are not known yet: identities are compared without them */
    const orw_dictionary *about; /* provenance; NULL: none */
    orw_mode mode;
    struct orw_estimator *estimator; /* receives the costs in ORW_MODE_ESTIMATE */
    const char *extend; /* a complete result that differs in this key alone, a number, goes on from its state.h5; NULL:
                         * none does */
    const char *const *columns; /* keys that the tables' columns come from, NULL behind the last; NULL: none */
    bool allow_change; /* an interrupted result may go on with other settings; what changed is then in its provenance */
    bool redo;         /* a result that other sources than `about` names have made, or begun, counts as another's */
    /* Asked by orw_place_inspect before anything is changed in a directory whose result is not complete; may refuse.
     * `moves`, on rank 0: a result of other settings lies there and has to make room. Collective. NULL: nobody to ask.
     */
    orw_status (*claim)(void *context, const struct orw_place *place, bool moves);
    /* Told of what is kept, or gone on with, and was made by other sources than `about` names; may refuse. Collective.
     * NULL: nobody to tell. */
    orw_status (*other_code)(void *context, const struct orw_place *place, const char *sources);
    void *context;
} orw_place;
/* What a run of fine-tuning depends on. */
#define ORW_STAGES_OF_RUN ORW_STAGE_EVALUATE "|" ORW_STAGE_FINETUNE
/* The keys that decide these stages (orw_config_identity) and then the lines of `parents`. Caller frees; NULL: no
 * memory. */
char *orw_place_identity(const orw_config *config, const char *stages, const char *parents);

/* What samples are drawn under, in turn by their global index: an evaluation from the first condition on, a round from
 * where the last one ended. Borrowed. */
typedef struct orw_conditions {
    int count, width;  /* count 0: none */
    const int *values; /* [count, width] */
} orw_conditions;

typedef struct orw_source orw_source;
typedef struct orw_finetune_setup {
    const orw_place *place;
    const orw_network *network;
    float *reference; /* v_ref, P floats; borrowed */
    const orw_rewards *rewards;
    /* What the samples are scored and kept as: the images that this vae_decoder makes of them; fine-tuning stays in
     * latents, and so do the observer and all distances. Borrowed. NULL: they are images, or the network carries its
     * autoencoder (model/latent.h), whose images the observer gets too. */
    const orw_model *decoder;
    const struct orw_observer *observer; /* NULL: none */
    const orw_method *method;
    uint64_t seed;
    /* Samples are drawn, scored and trained under these in turn. Of the network's condition width; a network without
     * one leaves them to the reward. */
    orw_conditions conditions;
    /* Evaluation of the reference, known already: [orw_evaluation_width(rewards, observer)]; NULL: not known. */
    const double *reference_row;
    const orw_source *source; /* of the samples that are scored; NULL: the policy draws them */
} orw_finetune_setup;
/* Algorithm 1 of the paper: writes run.h5, samples/, policy.h5, checkpoints into the place. Collective. */
orw_status orw_finetune(const orw_finetune_setup *setup);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
