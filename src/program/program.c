/* program.c - the frame of an experiment's driver. */
#include <stdlib.h>

#include "base/arguments.h"
#include "driver.h"
#include "frame.h"
#include "reward/scores.h"

/* What the command line says; much of it stands in the program. */
typedef struct arguments {
    orw_program program;
    const char *config_path, *output, *run, *jobs;
    orw_cli_texts sets;
    const char **command; /* the words but for --jobs, NULL behind the last */
    bool help, markdown, print_config, runs, plan, list, cost, complete, control, identities, quiet, verbose;
} arguments;

static const char usage[] =
    "  --set KEY=VALUE   override a key; may be repeated (--set=KEY=VALUE and --out=DIR mean the same)\n"
    "  --out DIR         results go to DIR/NAME, by the experiment's name (default: results)\n"
    "  --jobs N          use N cores of this machine, without mpirun in front\n"
    "  --run WHICH       only this group, GROUP, or run, GROUP/NAME; several with commas between\n"
    "  --control         add each run's control without a reward, as the group no-reward (run.controls = true)\n"
    "  --plan            print the jobs with their state, dependencies, ranks and downloads, and stop; takes --cost\n"
    "  --list            print a table of the runs and their state in DIR, and stop\n"
    "  --cost            time a few samples, print the seconds and memory that models and runs will take, and stop\n"
    "  --stage STAGE     autoencoder | base | rewards | finetune | all: go no further than that (default: all)\n"
    "  --resume          refuse to start unless there is an earlier run in DIR to go on with\n"
    "  --allow-change    what was interrupted may go on with other settings; the files' provenance says which\n"
    "  --keep-scores     a reward that has changed still gives the same scores: stored scores and runs stay in use\n"
    "  --extend          complete runs go on for more rounds (finetune.rounds) from the state.h5 that checkpoint.keep "
    "has\n"
    "                    left, or to more finetune.calls; the shorter ones stay beside them\n"
    "  --redo GROUP      make this group's runs again if other code has made them, as before an edit of its method;\n"
    "                    several with commas between. The earlier ones stay beside them\n"
    "  --strict          refuse to keep, or to go on with, what was made by other code\n"
    "  --shared          others that say so too may work in DIR at the same time, each on runs of its own\n"
    "  --complete        do nothing; exit status 3 where something of what is asked for is not complete in DIR\n"
    "  --runs            print --run GROUP/NAME for each run, a line each, and stop\n"
    "  --identities      print the keys that each kind of result depends on, and those that none does, and stop\n"
    "  --quiet, -q       warnings and errors alone\n"
    "  --verbose, -v     a line of progress every five seconds, where it is no terminal that shows it\n"
    "  --print-config    print the whole configuration and stop\n"
    "  --markdown        print the table of keys and stop\n"
    "  --help, -h        this text\n";

static orw_status read_arguments(int argc, char **argv, arguments *found) {
    const orw_cli_option options[] = {{"--set", ORW_CLI_TEXTS, &found->sets, 0, 0},
                                      {"--out", ORW_CLI_TEXT, &found->output, 0, 0},
                                      {"--jobs", ORW_CLI_TEXT, &found->jobs, 0, 0},
                                      {"--run", ORW_CLI_TEXT, &found->run, 0, 0},
                                      {"--control", ORW_CLI_SWITCH, &found->control, 0, 0},
                                      {"--plan", ORW_CLI_SWITCH, &found->plan, 0, 0},
                                      {"--list", ORW_CLI_SWITCH, &found->list, 0, 0},
                                      {"--cost", ORW_CLI_SWITCH, &found->cost, 0, 0},
                                      {"--stage", ORW_CLI_TEXT, &found->program.stage, 0, 0},
                                      {"--resume", ORW_CLI_SWITCH, &found->program.must_resume, 0, 0},
                                      {"--allow-change", ORW_CLI_SWITCH, &found->program.allow_change, 0, 0},
                                      {"--keep-scores", ORW_CLI_SWITCH, &found->program.keep_scores, 0, 0},
                                      {"--extend", ORW_CLI_SWITCH, &found->program.extend, 0, 0},
                                      {"--redo", ORW_CLI_TEXT, &found->program.redo, 0, 0},
                                      {"--strict", ORW_CLI_SWITCH, &found->program.strict, 0, 0},
                                      {"--shared", ORW_CLI_SWITCH, &found->program.shared, 0, 0},
                                      {"--complete", ORW_CLI_SWITCH, &found->complete, 0, 0},
                                      {"--runs", ORW_CLI_SWITCH, &found->runs, 0, 0},
                                      {"--identities", ORW_CLI_SWITCH, &found->identities, 0, 0},
                                      {"--quiet", ORW_CLI_SWITCH, &found->quiet, 0, 0},
                                      {"-q", ORW_CLI_SWITCH, &found->quiet, 0, 0},
                                      {"--verbose", ORW_CLI_SWITCH, &found->verbose, 0, 0},
                                      {"-v", ORW_CLI_SWITCH, &found->verbose, 0, 0},
                                      {"--print-config", ORW_CLI_SWITCH, &found->print_config, 0, 0},
                                      {"--markdown", ORW_CLI_SWITCH, &found->markdown, 0, 0},
                                      {"--help", ORW_CLI_SWITCH, &found->help, 0, 0},
                                      {"-h", ORW_CLI_SWITCH, &found->help, 0, 0},
                                      {.name = NULL}};
    ORW_LOCAL(orw_free) char **files = calloc((size_t)argc + 1, sizeof *files);
    const char **word = found->command = calloc((size_t)argc + 1, sizeof *found->command);
    if (!files || !word) return orw_error(ORW_ERR_SYSTEM, "no memory for %d arguments", argc);
    const orw_status status = orw_cli_parse(argc, argv, options, &(orw_cli_operands){.words = files});
    for (int i = 0; i < argc; i++)
        if (strcmp(argv[i], "--jobs") == 0)
            i++;
        else if (!begins_with(argv[i], "--jobs="))
            *word++ = argv[i];
    if (found->quiet || found->verbose) orw_log_set(found->verbose ? ORW_VERBOSE : ORW_QUIET);
    found->config_path = files[0];
    if (status != ORW_OK || !files[0] || !files[1]) return status;
    return orw_error(ORW_ERR_INPUT, "two configuration files, %s and %s; expected one", files[0], files[1]);
}

static orw_status declare(orw_program *program, const orw_option *const *options) {
    size_t count = 0;
    while (options[count]) count++;
    ORW_LOCAL(orw_free) const orw_option **all = calloc(count + 2, sizeof *all);
    if (!all) return orw_error(ORW_ERR_SYSTEM, "no memory for a configuration");
    all[0] = orw_own_options;
    memcpy(all + 1, options, count * sizeof *all);
    return orw_config_create(&program->config, all);
}

static bool is_dry_run(const arguments *found) {
    return found->plan || found->list || found->cost || found->complete;
}

static orw_status configure(orw_program *program, arguments *found, const orw_option *const *options) {
    if (!*found->output) return orw_error(ORW_ERR_INPUT, "--out: found '', expected a directory");
    if (found->run && !*found->run) return orw_error(ORW_ERR_INPUT, "--run: found '', expected a group or a run");
    ORW_CALL(declare(program, options));
    orw_config *config = program->config;
    program->common = config;
    program->mode = is_dry_run(found) ? ORW_MODE_INSPECT : ORW_MODE_RUN;
    orw_config_set_alias(config, orw_groups_alias, NULL);
    ORW_CALL(orw_program_check_stages(program));
    if (found->config_path) ORW_CALL(orw_config_read(config, found->config_path));
    ORW_CALL(orw_migrate_sweep(config));
    ORW_CALL(orw_groups_of_one_run(config));
    for (int i = 0; i < found->sets.count; i++) ORW_CALL(orw_config_set(config, found->sets.texts[i]));
    if (found->control)
        ORW_CALL(orw_config_keep(config, (orw_config_line){"run", "controls", "true", "--control", false}));
    if (found->run) ORW_CALL(orw_config_keep(config, (orw_config_line){"run", "only", found->run, "--run", false}));
    ORW_CALL(orw_own_settle(program));
    orw_groups_request_changed(config);
    return orw_program_choose_stage(program, program->stage);
}

static void print_help(const orw_program *program, const char *title) {
    printf("%s - %s\n\nusage: [mpirun -n N] %s CONFIG [options]\n\n", program->name, title, program->name);
    fputs(usage, stdout);
    printf("  --version         print version and commit and stop\n\n"
           "A section [run.GROUP] makes a run for each combination of its lists: method, alpha, seed (default:\n"
           "run.seeds, 1,2,3) and any other key by its full name. --set run.GROUP.KEY=VALUES changes one.\n"
           "What is complete in DIR is kept, what was interrupted goes on from its last checkpoint, on any number of "
           "ranks.\n"
           "SIGTERM, SIGUSR1 and Ctrl-C: finish the piece of samples or the update, write a checkpoint, exit with "
           "status 75; a "
           "second SIGTERM or Ctrl-C: leave at once.\n"
           "Exit status: 0; 1 where a check of the experiment fails; 2 after one line that says what is wrong; 3 "
           "not complete;\n75 stopped by a signal, 76 a node was lost: start it again to go on. --complete, --runs and "
           "what else prints and "
           "stops need no MPI.\n\nKeys:\n");
    orw_config_print_help(program->config, stdout);
}

static orw_status note_group(void *groups, const orw_member *run) {
    return orw_dictionary_set(groups, run->group, "%s", "");
}

static orw_status check_redo(const orw_config *config, const char *wanted) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *groups = NULL;
    char word[ORW_WANTED];
    if (!wanted) return ORW_OK;
    if (!*wanted) return orw_error(ORW_ERR_INPUT, "--redo: found '', expected a group");
    ORW_CALL(orw_dictionary_create(&groups));
    ORW_CALL(orw_groups_each(config, note_group, groups));
    while (orw_groups_next_wanted(&wanted, word))
        if (!orw_dictionary_get(groups, word))
            return orw_error(ORW_ERR_INPUT, "--redo: found '%s', expected a group that --list shows", word);
    return ORW_OK;
}

/* What a later stage would refuse is refused now: hours may lie between. */
static orw_status check_early(const orw_program *program) {
    const orw_config *config = program->config;
    ORW_CALL(orw_program_check_batches(config, NULL));
    ORW_CALL(orw_selection_check(config, orw_program_stage(program, "finetune")));
    ORW_CALL(check_redo(config, program->redo));
    return orw_metrics_check(config);
}

/* Nodes of several types in one job: results would have the bits of none. Collective. */
static orw_status compare_cpus(const orw_program *program) {
    static const char *const keys[] = {"isa", "cpu", "blas core"};
    uint64_t own = 0, ends[2];
    if (orw_comm_size(program->comm) == 1) return ORW_OK; /* a question is answered without MPI */
    for (int i = 0; i < 3; i++) {
        const char *value = orw_dictionary_get(program->about, keys[i]);
        own = orw_digest(value, strlen(value), own);
    }
    const uint64_t both[2] = {own, ~own};
    ORW_MPI(MPI_Allreduce(both, ends, 2, MPI_UINT64_T, MPI_MIN, orw_comm_mpi(program->comm)));
    if (ends[0] == ~ends[1]) return ORW_OK;
    orw_warn("the ranks have CPUs of several types, the first %s, %s: the same command may give other last digits "
             "elsewhere; expected one type (sbatch --constraint)",
             orw_dictionary_get(program->about, "cpu"), orw_dictionary_get(program->about, "isa"));
    return orw_dictionary_set(program->about, "cpu", "%s and others", orw_dictionary_get(program->about, "cpu"));
}

static orw_status describe(orw_program *program) {
    ORW_CALL(orw_dictionary_create(&program->about));
    ORW_CALL(orw_describe_build(program->about));
    ORW_CALL(compare_cpus(program));
    ORW_CALL(orw_dictionary_set(program->about, "sources", "%s", orw_sources(program->name)));
    ORW_CALL(orw_dictionary_set(program->about, "program", "%s", program->name));
    ORW_CALL(orw_dictionary_set(program->about, "ranks", "%d", orw_comm_size(program->comm)));
    if (orw_config_edition(program->config) > 0)
        ORW_CALL(orw_dictionary_set(program->about, ORW_KEY_EDITION, "%d", orw_config_edition(program->config)));
    /* Collective writes need the same text everywhere; it is rank 0's host that is named. */
    return orw_dictionary_broadcast(program->comm, program->about);
}

static bool only_prints(const arguments *found) {
    return found->help || found->markdown || found->print_config || found->runs || found->identities;
}

static orw_status print(const orw_program *program, const arguments *found, const char *title) {
    if (found->identities) return orw_program_print_identities(program);
    if (found->runs) ORW_CALL(orw_selection_check(program->config, true));
    if (found->runs) return orw_print_runs(program->config);
    if (found->help) print_help(program, title);
    if (found->markdown) orw_config_print_markdown(program->config, stdout);
    if (found->print_config) orw_config_print_ini(program->config, stdout);
    return ORW_OK;
}

static orw_status print_table(orw_program *program, const arguments *found, orw_program_body body) {
    orw_log_set(ORW_QUIET);
    if (found->plan) return orw_print_plan(program, body, found->config_path, found->cost);
    return found->cost ? orw_print_cost(program, body) : orw_print_list(program, body);
}

static orw_status work(orw_program *program, const arguments *found, orw_program_body body) {
    if (!found->config_path)
        return orw_error(ORW_ERR_INPUT, "no configuration file; expected one, for instance experiments/%s/smoke.conf",
                         program->name);
    if (found->list) ORW_CALL(orw_program_choose_stage(program, NULL));
    if (snprintf(program->output, ORW_PATH, "%s/%s", found->output, orw_own_name(program)) >= ORW_PATH)
        return orw_error(ORW_ERR_INPUT, "--out: the path is too long");
    orw_program_defer_defaults(program);
    ORW_CALL(orw_program_keep_defaults(program));
    ORW_CALL(check_early(program));
    const bool writes = orw_comm_rank(program->comm) == 0 && !orw_is_dry_run(program->mode);
    ORW_CALL(orw_comm_agree(program->comm, writes ? orw_program_take_output(program) : ORW_OK));
    ORW_CALL(orw_comm_agree(program->comm, writes ? orw_own_write(program, found->config_path) : ORW_OK));
    ORW_CALL(describe(program));
    if (found->plan || found->cost || found->list) return print_table(program, found, body);
    ORW_CALL(orw_selection_work(program, body));
    const bool one_of_many = program->shared && !program->stage; /* whoever called them all says so */
    const char *part = program->stage ? program->stage : found->run;
    if (!orw_is_dry_run(program->mode) && !one_of_many)
        orw_log("%s: complete%s%s; the results are there", program->output,
                program->stage ? " as far as --stage "
                : part         ? " as far as --run "
                               : "",
                part ? part : "");
    return ORW_OK;
}

/* A question is answered even where MPI cannot start, and of several processes by the first one. */
static orw_status begin(orw_program *program, bool question, int argc, char **argv) {
    ORW_CALL(orw_cpu_prepare(argc, argv));
    ORW_CALL(orw_signals_catch());
    if (!question) return orw_comm_begin(&argc, &argv, &program->comm);
    if (!orw_comm_is_first() && (!freopen("/dev/null", "w", stdout) || !freopen("/dev/null", "w", stderr)))
        return orw_error(ORW_ERR_SYSTEM, "/dev/null: cannot be opened");
    return orw_comm_alone(&program->comm);
}

static int end(orw_program *program, orw_status status) {
    if (program->incomplete) printf("%s\n", orw_error_text());
    if (program->by_other_code > 1)
        orw_warn("%s: %d of the results there were made by other code", program->output, program->by_other_code);
    orw_program_release(program);
    orw_scores_destroy(&program->scores);
    orw_dictionary_destroy(&program->about);
    orw_config_destroy(&program->config);
    const int exit_status = orw_comm_end(&program->comm, program->incomplete ? ORW_OK : status);
    if (exit_status != 0) return exit_status;
    if (orw_is_dry_run(program->mode)) return program->incomplete ? ORW_EXIT_INCOMPLETE : 0;
    return program->checks_failed ? ORW_EXIT_CHECK : 0;
}

static int run_jobs(const arguments *found, orw_status status) {
    enum { MOST = 65536 };
    char *rest;
    const long cores = strtol(found->jobs, &rest, 10);
    if (status == ORW_OK && (*rest || cores < 1 || cores > MOST))
        status =
            orw_error(ORW_ERR_INPUT, "--jobs: found '%s', expected a whole number from 1 to %d", found->jobs, MOST);
    if (status == ORW_OK) status = orw_signals_catch();
    if (status != ORW_OK) return orw_comm_end(NULL, status);
    return orw_jobs_run(&(orw_jobs){found->command, (int)cores, found->output, found->verbose});
}

static void clear_arguments(arguments *found) {
    free(found->command);
}

int orw_driver_main(int argc, char **argv, const char *name, const char *title, const orw_option *const *options,
                    const char *const *stages, orw_program_body body) {
    ORW_LOCAL(clear_arguments)
    arguments found = {.program = {.name = name, .stages = stages, .lock = -1}, .output = "results"};
    orw_program *program = &found.program;
    if (argc > 1 && strcmp(argv[1], "--version") == 0) {
        if (orw_comm_is_first()) printf("%s %s\n", name, orw_version());
        return 0;
    }
    orw_status status = read_arguments(argc, argv, &found);
    const bool question = only_prints(&found) || is_dry_run(&found);
    if (found.jobs && !question) return run_jobs(&found, status);
    const orw_status begun = begin(program, question, argc, argv);
    if (begun != ORW_OK) return orw_comm_end(&program->comm, begun);
    if (status == ORW_OK) status = configure(program, &found, options);
    if (status == ORW_OK) status = only_prints(&found) ? print(program, &found, title) : work(program, &found, body);
    return end(program, status);
}

int orw_program_main(int argc, char **argv, const char *name, const char *title, const orw_option *const *options,
                     const char *const *stages, orw_program_body body) {
    return orw_output_close(orw_driver_main(argc, argv, name, title, options, stages, body));
}
