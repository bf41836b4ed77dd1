/* frame.h - what the files of this room share. */
#ifndef ORW_PROGRAM_FRAME_H
#define ORW_PROGRAM_FRAME_H

#include <string.h>

#include "base/config_defaults.h"
#include "base/config_lines.h"
#include "base/text.h"
#include "experiment.h"
#include "job_table.h"

/* ---- groups.c */

/* A run as a member of its group. */
typedef struct orw_member {
    const char *group, *origin; /* "collapse", and where that begins */
    char name[256];             /* in the group: "alpha0.3-seed2" */
    char path[320];             /* "collapse/alpha0.3-seed2" */
    char keys[2048];            /* what the group sets besides: "orw weight.tau=1000000" */
    bool chosen;                /* by --run */
    bool by_request;            /* its group runs only where --run names it */
    bool seed_by_request;       /* --run has to name the run itself, not its group */
    orw_variant variant;
} orw_member;
typedef orw_status (*orw_member_body)(void *context, const orw_member *run);
/* true or false, in any case; no line is false. `key` is for the message. */
orw_status orw_line_to_bool(const orw_config_line *line, const char *key, bool *value);
/* What --run asks for; "": all. And its next word; false: there is none. */
const char *orw_groups_wanted(const orw_config *config);
enum { ORW_WANTED = 320 };
bool orw_groups_next_wanted(const char **rest, char word[ORW_WANTED]);
bool orw_groups_names(const orw_config *config, const char *name); /* is it one of those words? */
/* orw_config_alias of [run.GROUP], run.seeds_by_request, run.only and run.controls. */
orw_status orw_groups_alias(const void *unused, orw_config *config, const char *origin, const char *key,
                            const char *value, bool *taken);
bool orw_has_groups(const orw_config *config); /* does its driver take any? */
/* Where the file that was read is the configuration of one run, as run files hold it: makes that the only run. */
orw_status orw_groups_of_one_run(orw_config *config);
/* After all --set: a group with by_request that they have changed counts as requested, and loses that line. */
void orw_groups_request_changed(orw_config *config);
/* body(context, run) for every run of every group. ORW_ERR_INPUT for a group that is wrong in itself. */
orw_status orw_groups_declared(const orw_config *config, orw_member_body body, void *context);

/* ---- controls.c */

/* The same, with the controls that --control or run.controls adds. */
orw_status orw_groups_each(const orw_config *config, orw_member_body body, void *context);
/* The same for those that --run names. */
orw_status orw_groups_chosen(const orw_config *config, orw_member_body body, void *context);

/* ---- defaults.c */

/* Before any work: the program takes the edition of the defaults that the results in its folder were made with.
 * Collective. */
orw_status orw_program_keep_defaults(orw_program *program);
/* Defers the keys whose defaults depend on the base model. */
void orw_program_defer_defaults(orw_program *program);
/* Gives them their defaults, once the frame has its network and parents. Collective. */
orw_status orw_run_choose_defaults(const orw_run_frame *frame);
#define ORW_KEY_MODEL_DEFAULTS "defaults" /* in the provenance of what is made with those */

/* ---- migrate_presets.c */

/* Was the experiment begun before defaults depended on the base model? Not collective. */
orw_status orw_migrate_presets(const orw_run_frame *frame, bool *began);

/* ---- basis.c */

/* Does the key decide how a run is made, and nothing that it is made from or measured by? */
bool orw_is_axis(const orw_option *option);
/* Does the key, with this value, concern what a run is made from or measured by? */
bool orw_is_basis_key(const orw_config *config, const char *key, const char *value);
/* The common configuration with the keys of a run's basis. Caller destroys, after a failure too. */
orw_status orw_basis_config(const orw_config *common, const orw_variant *variant, orw_config **config);
/* Appends "-NAMEVALUE" to the label of a folder. A text or a list is made a word; one that loses much, its end and a
 * digest. */
void orw_label_append(char *label, size_t capacity, const char *name, const char *value);
/* The same for a key that a run sets. Keys of the basis, which come from many sections, have their full name there. */
void orw_label_key(const orw_config *config, const char *key, const char *value, char label[256]);
#define NAME_SIGNS "abcdefghijklmnopqrstuvwxyz0123456789_-"
enum { ORW_WORD = 64, ORW_BASIS_NAME = sizeof((orw_variant *)0)->name };
/* `name`: `sub` and the label of those keys that are not the common ones in `config` and reach what lies there. The
 * macros keep it until the end of the block; the second is that of the base model's evaluation, which all keys reach.
 */
char *orw_basis_name(const orw_config *common, const orw_config *config, const char *sub, const char *stages,
                     char name[ORW_BASIS_NAME]);
#define BASIS_NAME(common, config, sub, stages) orw_basis_name(common, config, sub, stages, (char[ORW_BASIS_NAME]){""})
#define REFERENCE_OF(program, config)           BASIS_NAME((program)->common, config, "base", ORW_STAGE_EVALUATE)
/* Refuses a run's `config` where other values have given the same name to a basis or a model. `labels`, empty at
 * first, remembers those of the runs before. */
orw_status orw_basis_check(const orw_config *common, const orw_config *config, const char *origin,
                           orw_dictionary *labels);
/* Where its group sets keys of the basis: run.reference, the folder in runs/ with the evaluation that it starts from,
 * and, where they reach the base model, run.pretrained, its folder. */
orw_status orw_basis_describe(const orw_program *program, const orw_variant *variant, orw_dictionary *about);

/* ---- selection.c */

/* Before any work: ORW_ERR_INPUT where groups collide, --run names no run, or a key is set that no run reads. */
orw_status orw_selection_check(const orw_config *config, bool needs_runs);
/* `body` for each basis of the chosen runs, or for the common one where there are none. Collective. */
orw_status orw_selection_work(orw_program *program, orw_program_body body);

/* ---- planner.c, downloads.c */

/* --plan, and the parts of it that --list, --cost and --runs print. `path` is the configuration's file. */
orw_status orw_print_plan(orw_program *program, orw_program_body body, const char *path, bool with_cost);
orw_status orw_print_list(orw_program *program, orw_program_body body);
orw_status orw_print_cost(orw_program *program, orw_program_body body);
orw_status orw_print_runs(const orw_config *config);
void orw_downloads_add(const orw_config *config, orw_job *job); /* to its lists `downloads` and `missing` */

/* ---- migrate_sweep.c */

/* The part of the alias that takes sweep.*, also.* and variants.*. Those of a file wait for orw_migrate_sweep. */
orw_status orw_migrate_sweep_key(orw_config *config, const char *origin, const char *key, const char *value,
                                 bool *taken);
orw_status orw_migrate_sweep(orw_config *config);

/* ---- own.c */

extern const orw_option orw_own_options[];       /* "experiment.*", which every program has */
orw_status orw_own_settle(orw_program *program); /* checks them, and fills in name and driver */
const char *orw_own_name(const orw_program *program);
/* Of an experiment with a name of its own: experiment.tsv and page.md, the README.md beside its file. Rank 0. */
orw_status orw_own_write(const orw_program *program, const char *config_path);
/* Do the user's tables of checks and figures differ from the copies that orw_own_write has made? */
bool orw_own_tables_changed(const orw_program *program, const char *config_path);

/* ---- run.c */

bool orw_is_method(const char *name);
/* Of what a run overrides, however the values are spelt and in whichever order. */
unsigned long long orw_variant_digest(const orw_variant *variant);
#define VARIANT_DIGEST(variant) ORW_FORMAT("%016llx", orw_variant_digest(variant))

/* ---- locks.c */

/* Makes the output directory and locks it. Rank 0. */
orw_status orw_program_take_output(orw_program *program);
/* The claim of every place; the context is the program. With --complete: refused, and noted. With --shared: locked
 * until the program ends, refused where another one has the lock. What an interrupted run was made from is not moved.
 * Collective. */
orw_status orw_program_claim(void *program, const orw_place *place, bool moves);
void orw_program_release(orw_program *program); /* ends all locks */
/* Is it a run, a look at one, or the results of all: what nothing else is made from? */
bool orw_program_is_run(const orw_program *program, const orw_place *place);

/* ---- stage.c, results.c */

/* --stage; NULL, "all": the last. ORW_ERR_INPUT for what is none. */
orw_status orw_program_choose_stage(orw_program *program, const char *stage);
/* Does --stage ask for rewards? Their checks are due even while no stage is on. */
bool orw_program_wants_rewards(const orw_program *program);
/* ORW_ERR_INPUT where a batch cannot be cut into the shards; of those that decide `stages`, NULL: of all. */
orw_status orw_program_check_batches(const orw_config *config, const char *stages);
/* ORW_ERR_INTERNAL where a key would count nowhere. */
orw_status orw_program_check_stages(const orw_program *program);
/* "STAGES TAB key = value" of every key, under all kinds of results that it decides, or as incidental. */
orw_status orw_program_print_identities(const orw_program *program);
/* Is there such a file in the folder of this run? */
bool orw_run_has(const orw_program *program, const char *run, const char *file);
bool orw_run_is_interrupted(const orw_program *program, const char *run);

/* ---- latent.c ---- */

bool orw_has_autoencoder_stage(const orw_config *config);
/* That stage, by itself. Collective. */
orw_status orw_experiment_autoencoder(orw_experiment *self, orw_model *autoencoder);
/* self->base, by flow matching on the images, or on their latents after that stage. Collective. */
orw_status orw_experiment_pretrain(orw_experiment *self, const orw_place *place);

#endif
