/* test_context.c - two experiments in one process, one of them only estimated, do not affect each other. */
#include <string.h>

#include "../tap.h"
#include "base/config_defaults.h"
#include "program/driver.h"
#include "program/experiment.h"
#include "scenes/scenes.h"

static const char settings[] =
    "[pretrain]\nupdates = 2\nbatch = 4\n"
    "[finetune]\nrounds = 1\nupdates_per_round = 1\nbatch = 4\n"
    "[evaluate]\ncount = 4\n[solver]\nsteps = 2\n[parallel]\nshards = 1\n"
    "[model]\nchannels = 8\nmultipliers = 1,2\nblocks = 1\ngroups = 4\nattention_resolutions = 8\n"
    "[data]\nsize = 16\n[sprites]\ncount = 100\n"
    "[run.own]\nmethod = orw\nseed = 1\npretrain.updates = 3\n";

static int run(const char *out, const char *flag, orw_program_body body) {
    static const orw_option keys[] = {ORW_DEFAULT("data.set", "sprites"), ORW_REWARD_KEY("brightness"), {.key = NULL}};
    const orw_option *const options[] = {keys,
                                         orw_images_options,
                                         orw_sprite_options,
                                         orw_train_options,
                                         orw_model_options,
                                         orw_pretrain_options,
                                         orw_solver_options,
                                         orw_finetune_options,
                                         ORW_GROUP_TABLES,
                                         ORW_METRIC_TABLES,
                                         ORW_REWARD_TABLES,
                                         NULL};
    const char *const stages[] = {ORW_STAGE_DATA, ORW_STAGE_BASE, ORW_STAGE_EVALUATE, ORW_STAGES_OF_RUN, NULL};
    char *words[] = {"tiny", "tiny.conf", "--out", (char *)out, (char *)flag, NULL};
    return orw_driver_main(5, words, "tiny", "a test", options, stages, body);
}

static orw_status load(orw_experiment *self) {
    return orw_images_load(self->program->config, self->program->about, &self->images);
}

static orw_status experiment(orw_program *program) {
    return orw_experiment_run(&(orw_experiment){.program = program, .load = load});
}

static orw_status with_run_inside(orw_program *program) {
    if (run("inner", "--quiet", experiment) != 0) return ORW_ERR_INTERNAL;
    return experiment(program);
}

static orw_status with_estimate_inside(orw_program *program) {
    if (orw_program_stage(program, "finetune") && run("estimated", "--cost", experiment) != 0) return ORW_ERR_INTERNAL;
    return experiment(program);
}

/* The group has a base model of its own, whose folder is named by comparison with the common configuration. */
static bool load_policy(const char *out, orw_model *model) {
    const char *path = ORW_FORMAT("%s/tiny/runs/orw-pretrain.updates3-alpha0-seed1/policy.h5", out);
    return orw_file_exists(ORW_FORMAT("%s/tiny/base-pretrain.updates3/model.h5", out)) &&
           orw_model_load(path, &model->network, &model->values, model->digest) == ORW_OK;
}

static bool same_as_alone(const char *out) {
    ORW_LOCAL(orw_model_clear) orw_model alone = {0}, found = {0};
    return load_policy("alone", &alone) && load_policy(out, &found) && strcmp(alone.digest, found.digest) == 0;
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    if (orw_cpu_prepare(argc, argv) != ORW_OK || orw_comm_begin(&argc, &argv, &comm) != ORW_OK ||
        orw_replace_file("tiny.conf", settings, strlen(settings)) != ORW_OK)
        return ORW_EXIT_ERROR;
    ok(run("alone", "--quiet", experiment) == 0, "an experiment by itself");
    ok(run("estimated", "--cost", with_run_inside) == 0 && same_as_alone("inner"),
       "the same result within an estimate");
    ok(run("outer", "--quiet", with_estimate_inside) == 0 && same_as_alone("outer"), "and around one");
    ok(!orw_file_exists("estimated"), "neither estimate has written anything");
    const int status = done_testing();
    orw_comm_end(&comm, ORW_OK);
    return status;
}
