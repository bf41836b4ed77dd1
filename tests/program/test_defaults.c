/* test_defaults.c - results stay valid in a later version of their program, which has a new key and other defaults. */
#include <string.h>

#include "../tap.h"
#include "base/config_defaults.h"
#include "program/driver.h"
#include "program/experiment.h"
#include "scenes/scenes.h"

static const char settings[] =
    "[pretrain]\nupdates = 2\nbatch = 4\n"
    "[finetune]\nrounds = 1\nupdates_per_round = 1\nbatch = 4\n[checkpoint]\nkeep = true\n"
    "[evaluate]\ncount = 4\n[solver]\nsteps = 2\n[parallel]\nshards = 1\n"
    "[model]\nchannels = 8\nmultipliers = 1,2\nblocks = 1\ngroups = 4\nattention_resolutions = 8\n"
    "[data]\nset = sprites\nsize = 16\n[sprites]\ncount = 100\n"
    "[run.own]\nmethod = orw\nseed = 1\n";

static const orw_option earlier[] = {ORW_REWARD_KEY("brightness"),         ORW_DEFAULT("finetune.rate", "1e-3"),
                                     ORW_DEFAULT("pretrain.rate", "1e-3"), ORW_DEFAULT("sprites.flip", "0.5"),
                                     ORW_DEFAULT("raft.keep", "0.5"),      {.key = NULL}};
/* Its editions come after all of the library's. */
static const orw_option later[] = {
    ORW_REWARD_KEY("brightness"),
    {"finetune.added", ORW_INT, "", "5", 0, 9, NULL, "does what was done before", ORW_STAGE_FINETUNE},
    {"finetune.novel", ORW_BOOL, "", "true", 0, 0, NULL, "does something else", ORW_STAGE_FINETUNE},
    ORW_FORMER_DEFAULT("finetune.novel", "false", 1001),
    ORW_DEFAULT("finetune.rate", "4e-3"),
    ORW_FORMER_DEFAULT("finetune.rate", "1e-3", 1001),
    ORW_FORMER_DEFAULT("finetune.rate", "2e-3", 1002),
    ORW_DEFAULT("pretrain.rate", "4e-3"),
    ORW_FORMER_DEFAULT("pretrain.rate", "1e-3", 1002),
    ORW_DEFAULT("sprites.flip", "0"),
    ORW_FORMER_DEFAULT("sprites.flip", "0.5", 1001),
    ORW_DEFAULT("raft.keep", "0.25"),
    ORW_FORMER_DEFAULT("raft.keep", "0.5", 1001),
    {.key = NULL}};

static orw_status load(orw_experiment *self) {
    return orw_images_load(self->program->config, self->program->about, &self->images);
}

static orw_status experiment(orw_program *program) {
    return orw_experiment_run(&(orw_experiment){.program = program, .load = load});
}

#define TABLES(keys)                                                                                                   \
    (const orw_option *const[]) {                                                                                      \
        keys, orw_images_options, orw_sprite_options, orw_train_options, orw_model_options, orw_pretrain_options,      \
            orw_solver_options, orw_finetune_options, ORW_GROUP_TABLES, ORW_METRIC_TABLES, ORW_REWARD_TABLES, NULL     \
    }

/* `assignment`: of --set. */
static int run(const orw_option *keys, const char *out, const char *flag, const char *assignment) {
    const char *const stages[] = {ORW_STAGE_DATA, ORW_STAGE_BASE, ORW_STAGE_EVALUATE, ORW_STAGES_OF_RUN, NULL};
    const char *words[] = {"tiny", "tiny.conf", "--quiet", "--out", out, flag, "--set", assignment, NULL};
    return orw_driver_main(assignment ? 8 : 6, (char **)words, "tiny", "a test", TABLES(keys), stages, experiment);
}

static bool was_made_with(const char *out, int seed, const char *key, const char *line) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    const char *path = ORW_FORMAT("%s/tiny/runs/orw-alpha0-seed%d/policy.h5", out, seed);
    if (orw_dictionary_create(&about) != ORW_OK || orw_run_file_provenance(path, about) != ORW_OK) return false;
    return orw_dictionary_get(about, key) && strstr(orw_dictionary_get(about, key), line);
}

static void test_earlier_folder(void) {
    ok(run(earlier, "old", "--quiet", NULL) == 0, "an earlier version makes a run");
    ok(run(later, "old", "--complete", NULL) == 0, "which is complete for the later one");
    ok(run(later, "old", "--complete", "finetune.added=5") == 0 &&
           run(later, "old", "--complete", "finetune.novel=false") == 0,
       "also with new keys set to what it was made with");
    const char *const others[] = {"finetune.added=6", "finetune.novel=true", "finetune.rate=4e-3",
                                  "pretrain.rate=4e-3"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        ok(run(later, "old", "--complete", others[i]) == ORW_EXIT_INCOMPLETE, "but not with %s", others[i]);
    ok(run(later, "old", "--extend", "finetune.rounds=2") == 0 &&
           was_made_with("old", 1, "changes", ": finetune.rounds = 1, now 2") &&
           !was_made_with("old", 1, "changes", ";"),
       "its checkpoint goes on with no other change than the length");
    ok(run(later, "old", "--quiet", "run.own.seed=2") == 0 &&
           was_made_with("old", 2, "identity", "finetune.rate = 0.001\n") &&
           was_made_with("old", 2, "identity", "finetune.novel = false\n"),
       "a seed that is added gets the same settings");
    ok(run(later, "old", "--complete", "finetune.rounds=2") == 0, "and leaves the folder's defaults as they were");
}

static void test_new_folder(void) {
    ok(run(later, "new", "--quiet", NULL) == 0 && was_made_with("new", 1, "identity", "finetune.rate = 0.004\n") &&
           run(later, "new", "--complete", NULL) == 0,
       "a new folder gets the new defaults");
    ok(run(later, "set", "--quiet", "finetune.rate=1e-3") == 0 &&
           run(later, "set", "--complete", NULL) == ORW_EXIT_INCOMPLETE,
       "where an old default that the user had set is a setting like any other");
}

/* As by a program of the library's user, whose configuration has the newest defaults. */
static orw_place_state inspect(orw_comm *comm, const orw_option *keys, const char *assignment) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_LOCAL(orw_model_clear) orw_model model = {0};
    orw_place_state state = ORW_PLACE_INTERRUPTED;
    if (orw_config_create(&config, TABLES(keys)) != ORW_OK ||
        (assignment && orw_config_set(config, assignment) != ORW_OK))
        return state;
    ORW_LOCAL(orw_free) char *identity = orw_place_identity(config, ORW_STAGES_OF_RUN, "network = 1\n");
    const orw_place place = {.comm = comm,
                             .config = config,
                             .directory = "own",
                             .identity = identity,
                             .mode = keys == earlier ? ORW_MODE_RUN : ORW_MODE_INSPECT};
    if (orw_place_inspect(&place, "policy.h5", &state) != ORW_OK || keys != earlier) return state;
    const bool made = orw_model_load("new/tiny/base/model.h5", &model.network, &model.values, NULL) == ORW_OK &&
                      orw_place_finish(&place, "policy.h5", model.network, model.values) == ORW_OK;
    return made ? state : ORW_PLACE_INTERRUPTED;
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    if (orw_cpu_prepare(argc, argv) != ORW_OK || orw_comm_begin(&argc, &argv, &comm) != ORW_OK ||
        orw_replace_file("tiny.conf", settings, strlen(settings)) != ORW_OK)
        return ORW_EXIT_ERROR;
    test_earlier_folder();
    test_new_folder();
    ok(inspect(comm, earlier, NULL) == ORW_PLACE_EMPTY && inspect(comm, later, NULL) == ORW_PLACE_COMPLETE,
       "the finished result of a library's user stays complete, too");
    ok(inspect(comm, later, "finetune.rate=4e-3") == ORW_PLACE_EMPTY, "unless the new default is asked for");
    const int status = done_testing();
    orw_comm_end(&comm, ORW_OK);
    return status;
}
