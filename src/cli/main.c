/* main.c - `orw`: one program, a command per job. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "cli.h"
#include "parallel/allocation.h"

typedef enum group { COMMON, EXPERIMENTS, SAMPLES, MODELS, INSTALLATION, GROUPS } group;
static const char *const headings[GROUPS] = {
    [COMMON] = "Start here",
    [EXPERIMENTS] = "Run experiments",
    [SAMPLES] = "Inspect samples",
    [MODELS] = "Get and convert models",
    [INSTALLATION] = "Check files and the installation",
};

typedef struct command {
    group group;
    const char *name;
    int (*run)(int argc, char **argv);
    const char *help;
} command;

static const command commands[] = {
    {COMMON, "tune", orw_cli_tune, "fine-tune a model, a folder of pictures or a table for a reward"},
    {COMMON, "run", orw_cli_experiment, "run the experiment that a configuration file describes"},
    {COMMON, "reward", orw_cli_reward, "try a reward: its range, repeatability, speed and weights by tau"},
    {COMMON, "report", orw_cli_script, "write report.html, with the figures, for a folder of results"},
    {COMMON, "sample", orw_cli_sample, "draw samples from a saved model"},
    {EXPERIMENTS, "export", orw_cli_export, "write a run's logs as text, or its samples as images or rows"},
    {EXPERIMENTS, "reproduce", orw_cli_script, "run the experiments of a profile, draw the figures, write the report"},
    {EXPERIMENTS, "submit", orw_cli_script, "submit a profile or a configuration as SLURM jobs"},
    {EXPERIMENTS, "watch", orw_cli_watch, "show the progress and curves of runs in a terminal"},
    {SAMPLES, "grid", orw_cli_grid, "make a contact sheet (PNG) of a samples file or a data set"},
    {SAMPLES, "score", orw_cli_score, "print the reward of each sample of a data set"},
    {SAMPLES, "judge", orw_cli_judge, "classify images and measure their variety with DINOv2"},
    {SAMPLES, "probe", orw_cli_probe, "train a linear probe on a judge's features"},
    {SAMPLES, "distance", orw_cli_distance, "compare samples with real images of similar reward"},
    {SAMPLES, "alike", orw_cli_alike, "compare samples with real images of the same classes"},
    {SAMPLES, "reconstruct", orw_cli_reconstruct, "encode and decode images with an autoencoder"},
    {MODELS, "fetch", orw_cli_script, "download CIFAR-10 or a pretrained model"},
    {MODELS, "import", orw_cli_import, "convert a PyTorch checkpoint (safetensors) to a model file"},
    {MODELS, "import-prompts", orw_cli_import_prompts, "make a table of encoded prompts for Stable Diffusion 3"},
    {MODELS, "export-weights", orw_cli_export_weights, "convert a model file to safetensors, under PyTorch's names"},
    {MODELS, "condition", orw_cli_condition, "give an unconditional model an input for prompts"},
    {MODELS, "round", orw_cli_round, "halve the size of a model file by rounding to bfloat16"},
    {INSTALLATION, "info", orw_cli_info, "describe a file, or else the build, the machine and the data"},
    {INSTALLATION, "home", orw_cli_script, "print the folder of the manual, the profiles and the examples"},
    {INSTALLATION, "bench", orw_cli_bench, "time the kernels, the models, the reduction and the online loop"},
    {INSTALLATION, "parity", orw_cli_parity, "compare the networks with reference data from another implementation"},
};
enum { COMMANDS = sizeof commands / sizeof *commands };

/* Manual pages and completion (scripts/make) take every indented line for a command. */
static void print_help(void) {
    printf("usage: orw COMMAND [ARGUMENT...]\n");
    for (group g = COMMON; g < GROUPS; g++) {
        printf("\n%s:\n", headings[g]);
        for (int i = 0; i < COMMANDS; i++)
            if (commands[i].group == g) printf("  %-14s %s\n", commands[i].name, commands[i].help);
    }
    printf("\n`orw COMMAND --help` tells more, `orw --version` which build this is. Options: --NAME VALUE or\n"
           "--NAME=VALUE. Exit status: 0, 1 where a check failed, 2 for an error.\n");
}

static int unknown(const char *word) {
    const char *names[COMMANDS];
    for (int i = 0; i < COMMANDS; i++) names[i] = commands[i].name;
    return orw_cli_status(orw_error(ORW_ERR_INPUT,
                                    "unknown command '%s', the nearest one is '%s' (orw --help lists them all)", word,
                                    orw_cli_nearest(word, names, COMMANDS)));
}

static const command *find_command(const char *name) {
    for (int i = 0; i < COMMANDS; i++)
        if (strcmp(name, commands[i].name) == 0) return &commands[i];
    return NULL;
}

static bool starts_ranks(const command *chosen, int argc, char **argv) {
    for (int i = 2; i < argc; i++)
        if (orw_is_choice("--help|-h", argv[i])) return false;
    return orw_is_choice("tune|reproduce", chosen->name);
}

static int run(int argc, char **argv) {
    const command *chosen = argc < 2 ? NULL : find_command(argv[1]);
    /* A script or driver must not inherit this CPU's choice of BLAS kernels: its jobs may run on other machines. */
    orw_status status =
        chosen && (chosen->run == orw_cli_script || chosen->run == orw_cli_experiment || chosen->run == orw_cli_tune)
            ? ORW_OK
            : orw_cpu_prepare(argc, argv);
    if (status != ORW_OK) return orw_cli_status(status);
    if (argc < 2)
        return orw_cli_status(
            orw_error(ORW_ERR_INPUT, "no command given, expected one of those that orw --help lists"));
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0 || strcmp(argv[1], "help") == 0) {
        print_help();
        return 0;
    }
    if (strcmp(argv[chosen && argc > 2 ? 2 : 1], "--version") == 0) return orw_cli_status(orw_cli_version());
    if (!chosen) return unknown(argv[1]);
    if (starts_ranks(chosen, argc, argv)) status = orw_task_check_single(ORW_FORMAT("orw %s", chosen->name));
    return status == ORW_OK ? chosen->run(argc - 1, argv + 1) : orw_cli_status(status);
}

int main(int argc, char **argv) {
    return orw_output_close(run(argc, argv));
}
