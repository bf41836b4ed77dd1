/* frame.h - what the files of this room share. */
#ifndef ORW_PROGRAM_FRAME_H
#define ORW_PROGRAM_FRAME_H

#include <string.h>

#include "orw/config_lines.h"
#include "orw/program.h"

static inline bool begins_with(const char *text, const char *start) {
    return strncmp(text, start, strlen(start)) == 0;
}

static inline bool ends_with(const char *text, const char *end) {
    size_t length = strlen(text), tail = strlen(end);
    return length >= tail && strcmp(text + length - tail, end) == 0;
}

/* ---- groups.c */

/* A run as a member of its group. */
typedef struct orw_member {
    const char *group, *origin; /* "collapse", and where that begins */
    char name[256];             /* in the group: "alpha0.3-seed2" */
    char keys[2048];            /* what the group sets besides: "orw weight.tau=1000000" */
    bool translated;            /* its group stands for sweep.* or also.* */
    orw_variant variant;
} orw_member;
typedef orw_status (*orw_member_body)(void *context, const orw_member *run);
/* orw_config_alias of [run.GROUP], run.seeds, run.only and sweep.KEY. */
orw_status orw_groups_alias(const void *unused, orw_config *config, const char *origin, const char *key,
                            const char *value, bool *taken);
/* body(context, run) for every run of every group. ORW_ERR_INPUT for a group that is wrong in itself. */
orw_status orw_groups_each(const orw_config *config, orw_member_body body, void *context);

/* ---- selection.c */

/* Before any work: ORW_ERR_INPUT where groups collide, --run names no run, or a key is set that no run reads. */
orw_status orw_selection_check(const orw_config *config, bool needs_runs);
orw_status orw_selection_print(const orw_config *config, const char *path); /* --runs */
orw_status orw_selection_list(orw_program *program, orw_program_body body); /* --list */

/* ---- sweep_keys.c */

/* The part of the alias that takes sweep.KEY. */
orw_status orw_sweep_axis(orw_config *config, const char *origin, const char *key, const char *value, bool *taken);
/* Where the file that was read is the configuration of one run, as run files hold it: that is the only run. */
orw_status orw_sweep_of_one_run(orw_config *config);
/* After all --set: removes the groups of the file that --set sweep.* and also.* take the place of. */
orw_status orw_sweep_override(orw_config *config);
/* May --set sweep.* have taken the method's runs away, to select one run of many? */
bool orw_sweep_may_hide(const orw_config *config, const char *method);
/* Lines of `groups`: the groups of `config` and those that its sweep.* and also.* stand for. */
orw_status orw_sweep_translate(const orw_config *config, orw_config *groups);

/* ---- own.c */

extern const orw_option orw_own_options[];       /* "experiment.*", which every program has */
orw_status orw_own_settle(orw_program *program); /* checks them, and fills in name and driver */
const char *orw_own_name(const orw_program *program);
/* Of an experiment with a name of its own: experiment.tsv and page.md, the README.md beside its file. Rank 0. */
orw_status orw_own_write(const orw_program *program, const char *config_path);

/* ---- run.c */

bool orw_is_method(const char *name);
/* Does the key decide how a run is made, and nothing that it is made from or measured by? */
bool orw_is_axis(const orw_option *option);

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
/* ORW_ERR_INPUT where a batch cannot be cut into the shards; of those that decide `stages`, NULL: of all. */
orw_status orw_program_check_batches(const orw_config *config, const char *stages);
/* ORW_ERR_INTERNAL where a key would count nowhere. */
orw_status orw_program_check_stages(const orw_program *program);
/* "STAGES TAB key = value" of every key, under all kinds of results that it decides, or as incidental. */
orw_status orw_program_print_identities(const orw_program *program);
/* Is there such a file in the folder of this run? */
bool orw_run_has(const orw_program *program, const char *run, const char *file);
bool orw_run_is_interrupted(const orw_program *program, const char *run);

#endif
