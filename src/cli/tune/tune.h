/* tune.h - the parts of `orw tune`, which writes a configuration, has `orw run` run it, and collects the results. */
#ifndef ORW_CLI_TUNE_H
#define ORW_CLI_TUNE_H

#include "../cli.h"
#include "base/local.h"
#include "fit/cost.h"
#include "loop/loop.h"

#define TUNE_HEADING  "# `orw tune` writes this file"    /* begins tune.conf */
#define TUNE_LOCK     ".tune.lock"                       /* in --out; orw.tune takes it too */
#define TUNE_PIPELINE "pipeline"                         /* in --out: the folder for diffusers */
#define TUNE_LORA     "pytorch_lora_weights.safetensors" /* in --out; load_lora_weights looks for this name */
#define TUNE_TARGET   " tune-target"                     /* ends the kind of a latent flow, unless options replace it */
#define TUNE_SUMMARY  "../../summary.txt"                /* from a run's folder */

/* The command line. Texts that were not given are NULL. */
typedef struct tune_request {
    const char *source, *reward, *out;
    const char *text, *prompts, *alpha, *seed, *scores;
    orw_cli_texts set, fix, types, drop;
    int calls;   /* 0: the default */
    int best_of; /* -1: the default */
    int jobs;
    bool minimise, control, prepare, keep_scores, allow_change;
} tune_request;

/* The keys of a configuration, by their full names. */
typedef struct tune_settings {
    orw_dictionary *keys;
    const char *kind;           /* the files of their defaults in examples/, in order; tune.conf stores this */
    char record[ORW_FORMATTED]; /* the lines of tune.conf that keep the defaults */
    bool table;                 /* the samples are designs */
    bool diffusion;             /* the base model is one of diffusers */
    bool lora;                  /* adapters are trained, and go into TUNE_LORA */
    const char *length_key;     /* the one key that a larger budget changes */
    long calls;                 /* of the reward, at most, in a run that is not interrupted */
    orw_call_schedule schedule; /* of pictures */
    double earlier_alpha;       /* in the folder's tune.conf; NaN: it has none, or an option names alpha */
} tune_settings;

/* What tune.conf in --out says; all is empty where there is none. */
typedef struct tune_folder {
    orw_dictionary *keys, *defaults;
    char kind[ORW_FORMATTED]; /* empty: an earlier version wrote the file */
    bool of_0_4;
} tune_folder;

/* The run that the settings describe. */
typedef struct tune_run {
    const char *orw;              /* this program */
    const char *jobs, *precision; /* the values of those options, for its commands that judge and export */
    char folder[ORW_OUTPUT];      /* its results */
    char control[ORW_OUTPUT];     /* those of its control; empty: it has none */
    bool complete;
    bool control_left;                    /* the control was not complete when this command began */
    bool resumed;                         /* it starts from a checkpoint, or from the end of a shorter run */
    bool reported;                        /* report.html is up to date */
    bool exported;                        /* so is the folder for diffusers */
    char quality[ORW_FORMATTED];          /* lines of the summary; may be empty */
    char selected_quality[ORW_FORMATTED]; /* the line that compares it with selection; likewise */
    orw_cost cost;                        /* of the jobs that are not complete; 0 seconds: unknown */
} tune_run;

/* settings.c: defaults for the kind of source, overridden by the request. The caller destroys settings->keys. */
orw_status orw_tune_choose_settings(const tune_request *request, tune_settings *settings);

/* defaults.c. `now` has the keys of source, reward and options. */
orw_status orw_tune_read_folder(const char *out, tune_folder *folder);
void orw_tune_folder_clear(tune_folder *folder);
/* Does the folder have a run of this source and reward? */
bool orw_tune_is_begun(const tune_request *request, const orw_dictionary *now, const tune_folder *folder);
/* Puts the defaults of settings->kind under settings->keys: the folder's own if it was begun so, or else today's. */
orw_status orw_tune_take_defaults(const tune_request *request, const orw_dictionary *now, tune_folder *folder,
                                  tune_settings *settings);

/* migrate_folder.c: for a tune.conf without defaults. The second is called if its run goes on. */
orw_status orw_tune_migrate_folder(const char *text, tune_folder *folder);
orw_status orw_tune_migrate_defaults(const orw_dictionary *todays, tune_folder *folder);

/* photographs.c: gives a folder of photographs the defaults of diffusion models, with `text` those for one. */
void orw_tune_choose_for_folder(const tune_request *request, const orw_dictionary *now, const tune_folder *folder,
                                bool text, tune_settings *settings);
orw_status orw_tune_check_start(const tune_request *request, const tune_settings *settings); /* is its model at hand? */

/* sd3.c: the files of that driver, for the model file `path`. */
orw_status orw_tune_start_from_sd3(const tune_request *request, const char *path, tune_settings *settings);

/* target.c: whether a latent flow gets tune-target.conf, and what the `given` keys mean for the target of any defaults.
 */
const char *orw_tune_kind_with_target(const char *kind, const orw_dictionary *given);
orw_status orw_tune_set_target(const tune_request *request, const orw_dictionary *given, tune_settings *settings);

/* rate.c: for finetune.rate, from a few passes of the network. */
orw_status orw_tune_choose_rate(const orw_network *network, float *values, double share, double *rate);

/* keys.c: configuration files as dictionaries. `orw run` checks names and values. */
orw_status orw_tune_read_keys(const char *path, orw_dictionary *keys);
orw_status orw_tune_assign_keys(const orw_cli_texts *assignments, orw_dictionary *keys);
orw_status orw_tune_write_keys(const char *path, const tune_settings *settings);
void orw_tune_print_key(FILE *out, const char *name, const char *value);

/* out.c: ORW_ERR_INPUT where the results would replace an input or a file of the user's, or count as data. */
orw_status orw_tune_check_out(const tune_request *request, const tune_settings *settings);
/* Sets *lock, which begins as -1. Without `create` nothing is written, and a new folder stays unlocked. */
orw_status orw_tune_lock(const char *out, bool create, int *lock);
void orw_tune_unlock(int *lock);

/* sheet.c: before-after.png. */
orw_status orw_tune_write_sheet(const char *path, const tune_run *run);

/* outputs.c: the files at the top of --out. Returns an exit status, and has printed any error. */
int orw_tune_write_outputs(const tune_request *request, const tune_settings *settings, tune_run *run);
/* pipeline.c and quality.c: likewise. They set run->exported and run->quality. */
int orw_tune_write_pipeline(const char *out, const tune_settings *settings, tune_run *run);
int orw_tune_judge_quality(const tune_settings *settings, tune_run *run);

/* summary.c: what the run has achieved, on standard output. */
orw_status orw_tune_print_summary(const tune_request *request, const tune_settings *settings, const tune_run *run);
/* The same comparison into TUNE_SUMMARY, for report.html and the model card. */
orw_status orw_tune_save_summary(const tune_request *request, const tune_settings *settings, const tune_run *run);

#endif
