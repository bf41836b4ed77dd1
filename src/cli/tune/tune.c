/* tune.c - `orw tune`: fine-tunes a model, a folder of pictures or a table for a reward, without any settings. */
#include <errno.h>
#include <math.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/shell.h"
#include "finish_cost.h"
#include "parallel/allocation.h"
#include "program/driver.h"
#include "program/job_table.h"
#include "schema.h"
#include "store/store.h"
#include "tune.h"

static const char usage[] =
    "usage: orw tune MODEL|FOLDER|TABLE REWARD --out DIR [OPTION...]\n"
    "Fine-tunes a model for a reward of any scale. A folder of pictures or a table of designs first gets a model.\n"
    "REWARD is a Python file with a function `reward`, FILE.py:FUNCTION, or any value of the key reward.\n"
    "The same command resumes an interrupted run, and a larger --calls continues a finished one.\n"
    "\n"
    "  --out DIR            gets policy.h5, samples.h5, best.csv or before-after.png, report.html and tune.conf;\n"
    "                       for a diffusion model also pipeline/, a folder for diffusers\n"
    "  --calls N            score at most N samples (default: depends on the model, and is printed)\n"
    "  --minimise           a smaller reward is better\n"
    "  --text TEXT          in place of REWARD: what the pictures should show, as SigLIP judges it\n"
    "  --prompts FILE       a prompt a line: samples are drawn under them in turn, and the reward gets each one's\n"
    "  --best-of N          aim for samples as good as the best of N of the base model; a larger N costs diversity\n"
    "                       and quality (default 16 for most models). 0: no limit, so the samples may collapse\n"
    "  --alpha A            a fixed strength of the regulariser; a larger one stays nearer the base model\n"
    "  --seed S             the seed of fine-tuning (default 1)\n"
    "  --fix CONSTRAINT     fix or bound a column: age=28, cement=200..400, 'water<=180'; may be repeated\n"
    "  --type COLUMN=TYPE   correct a column's type: real, integer, log, levels, category, id, free; may be repeated\n"
    "  --scores COLUMN      this column has the rewards of the table's own rows\n"
    "  --drop COLUMN        leave a column out, such as another measured result; may be repeated\n"
    "  --control            repeat the run without the reward, for as many calls again; the last lines compare the "
    "two\n"
    "  --keep-scores        the reward has changed, but its scores still hold: continue with them\n"
    "  --allow-change       continue an interrupted run although its settings have changed\n"
    "  --jobs N             use N cores (default: all)\n"
    "  --prepare            print the cost and write tune.conf, for `orw submit`; run nothing\n"
    "  --set KEY=VALUE      override any key; may be repeated\n";

enum { SWITCHES = 3 };

/* The options that `orw run` gets as they are. */
static void add_switches(const tune_request *request, const char **words) {
    if (request->control) *words++ = "--control";
    if (request->keep_scores) *words++ = "--keep-scores";
    if (request->allow_change) *words = "--allow-change";
}

static void close_file(FILE **file) {
    if (*file) fclose(*file);
}

/* The output of `orw run --plan --cost`. The keys go on its command line, since nothing is written before they are
 * known to be valid. A file in memory has the driver, which `orw run` looks for there, and any list of many columns
 * that is too long for an argument. */
static int ask_for_plan(const tune_request *request, const tune_settings *settings, const tune_run *run,
                        char **answer) {
    enum { FIXED = 7 };
    const int keys = orw_dictionary_size(settings->keys);
    ORW_LOCAL(orw_free) char *texts = malloc((size_t)keys * ORW_FORMATTED);
    ORW_LOCAL(orw_free) const char **command = calloc((size_t)(FIXED + keys + SWITCHES + 1), sizeof *command);
    ORW_LOCAL(close_file) FILE *lists = fdopen(memfd_create("lists", 0), "w");
    if (!texts || !command || !lists) return orw_cli_status(orw_error(ORW_ERR_SYSTEM, "out of memory"));
    const char *file = ORW_FORMAT("/proc/self/fd/%d", fileno(lists));
    const char *const fixed[FIXED] = {run->orw, "run", file, "--out", request->out, "--plan", "--cost"};
    const char **word = mempcpy(command, fixed, sizeof fixed);
    for (int i = 0; i < keys; i++) {
        const char *key, *value;
        orw_dictionary_at(settings->keys, i, &key, &value);
        if (strcmp(key, "experiment.driver") == 0 ||
            (settings->table && strlen(value) > ORW_OUTPUT && orw_is_choice("data.types|data.fix", key)))
            orw_tune_print_key(lists, key, value);
        else
            *word++ = orw_format(texts + (size_t)i * ORW_FORMATTED, "--set=%s=%s", key, value);
    }
    add_switches(request, word);
    if (fflush(lists) != 0) return orw_cli_status(orw_error(ORW_ERR_SYSTEM, "out of memory"));
    return orw_jobs_capture(command, answer);
}

static orw_status read_plan(char *text, const char *out, tune_run *run) {
    ORW_LOCAL(orw_job_table_clear) orw_job_table table = {0};
    FILE *file = fmemopen(text, strlen(text), "r");
    if (!file) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    const orw_status status = orw_job_table_read(file, &table);
    fclose(file);
    ORW_CALL(status);
    const orw_job *last = table.jobs + table.count - 1;
    const bool has_control = table.count > 2 && strncmp(last->name, "no-reward/", 10) == 0;
    if (table.count != 2 + has_control)
        return orw_error(ORW_ERR_INPUT,
                         "orw tune: expected one run, with one --alpha and one --seed; `orw run` makes several");
    snprintf(run->folder, sizeof run->folder, "%s/%s/runs/%s", out, table.experiment, table.jobs[1].folder);
    if (has_control) snprintf(run->control, sizeof run->control, "%s/%s/runs/%s", out, table.experiment, last->folder);
    run->control_left = has_control && last->state != ORW_JOB_COMPLETE;
    run->complete = table.jobs[1].state == ORW_JOB_COMPLETE;
    run->resumed = table.jobs[1].state == ORW_JOB_INTERRUPTED;
    for (const orw_job *job = table.jobs; job < table.jobs + 2; job++) {
        if (job->state == ORW_JOB_COMPLETE) continue;
        run->cost.divided += job->cost.divided;
        run->cost.repeated += job->cost.repeated;
        run->cost.uncounted += job->cost.uncounted;
        run->cost.update = job->cost.update;
    }
    return ORW_OK;
}

static int find_run(const tune_request *request, const tune_settings *settings, tune_run *run) {
    ORW_LOCAL(orw_free) char *plan = NULL;
    const int status = ask_for_plan(request, settings, run, &plan);
    return status != 0 ? status : orw_cli_status(read_plan(plan, request->out, run));
}

/* A run's folder is named after its alpha, so `orw run` sees another run here, and no change of settings. */
static void tell_other_alpha(const char *out, const tune_settings *settings) {
    const char *alpha = orw_dictionary_get(settings->keys, "run.main.alpha");
    if (alpha && islessgreater(settings->earlier_alpha, atof(alpha)) &&
        orw_file_exists(ORW_FORMAT("%s/tune/runs", out)))
        orw_warn("%s: had alpha = %g, and these options give %s, which is another run; the earlier one stays in "
                 "tune/runs",
                 out, settings->earlier_alpha, alpha);
}

static void print_cost(const tune_request *request, const tune_settings *settings, const tune_run *run) {
    const double overhead = 6; /* core-seconds that the plan lacks: starting programs, and drawing the report */
    const double planned = run->cost.divided + run->cost.repeated;
    const double seconds =
        planned + orw_tune_judging_seconds(settings, run) + orw_tune_exporting_seconds(settings, run) + overhead;
    if (planned == 0) return;
    orw_log("cost: at most %ld reward calls, and about %s%s%s%s",
            run->resumed && request->calls ? request->calls : settings->calls,
            seconds < 120 ? ORW_FORMAT("%.0f core-seconds", seconds + 0.5)
                          : ORW_FORMAT("%.0f core-minutes", seconds / 60),
            run->cost.uncounted > 0 ? " besides the reward's own time" : "",
            run->resumed ? ", including what the run has spent already" : "",
            *run->control ? "; the control costs as much again" : "");
}

/* The length of the finished run in the folder; 0: there is none. */
static int finished_length(const tune_settings *settings, const tune_run *run) {
    const char *path = ORW_FORMAT("%s/state.h5", run->folder), *line = ORW_FORMAT("\n%s = ", settings->length_key);
    ORW_LOCAL(orw_free) char *identity = NULL;
    if (!orw_file_exists(path) || orw_checkpoint_identity(path, &identity) != ORW_OK) return 0;
    const char *found = strstr(identity, line);
    return found ? atoi(found + strlen(line)) : 0;
}

/* The keys at which the folder's run would be complete: its own length, and the time limit that some designs exceeded.
 */
static orw_status keys_of_finished(const tune_settings *settings, const tune_run *run, int length,
                                   orw_dictionary *keys) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    const char *policy = ORW_FORMAT("%s/policy.h5", run->folder);
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_dictionary_add(keys, settings->keys));
    if (orw_file_exists(policy)) ORW_CALL(orw_run_file_provenance(policy, about));
    const char *bound = orw_dictionary_get(about, "continues_above"), *value = bound ? strrchr(bound, ' ') : NULL;
    if (value) ORW_CALL(orw_dictionary_set(keys, "reward.timeout", "%s", value + 1));
    return orw_dictionary_set(keys, settings->length_key, "%d", length);
}

/* A finished run is continued if it would be complete at its own length. After any other change it starts again. */
static int find_shorter_run(const tune_request *request, const tune_settings *settings, tune_run *run) {
    const char *key = settings->length_key;
    const int finished = finished_length(settings, run), asked = atoi(orw_dictionary_get(settings->keys, key));
    if (finished == 0 || finished == asked) return 0;
    tune_run earlier = *run;
    tune_settings shorter = *settings;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *keys = NULL;
    int status = orw_cli_status(orw_dictionary_create(&keys));
    if (status == 0) status = orw_cli_status(keys_of_finished(settings, run, finished, keys));
    shorter.keys = keys;
    if (status == 0) status = find_run(request, &shorter, &earlier);
    if (status != 0 || !earlier.complete) return status;
    if (asked < finished)
        return orw_cli_status(orw_error(
            ORW_ERR_INPUT, "%s: has a run with a larger budget; expected --calls %ld or more, or another --out",
            request->out, settings->table ? finished : orw_calls_planned(&settings->schedule, finished)));
    const long least = settings->table ? 0 : orw_calls_to_continue(&settings->schedule, run->folder, finished);
    if (request->calls && request->calls < least)
        return orw_cli_status(orw_error(
            ORW_ERR_INPUT, "--calls: found %d, expected at least %ld to continue %s by a round and an evaluation",
            request->calls, least, request->out));
    run->resumed = true;
    return 0;
}

static int start_run(const tune_request *request, const tune_run *run, const char *path) {
    enum { FIXED = 5 };
    const char *command[FIXED + SWITCHES + 2] = {run->orw, "run", path, "--out", request->out};
    if (run->resumed) command[FIXED] = "--extend";
    add_switches(request, command + FIXED + run->resumed);
    if (!request->prepare) return orw_jobs_run(&(orw_jobs){command, request->jobs, request->out, false});
    printf("orw submit %s --out %s", ORW_SHELL_WORD(path), ORW_SHELL_WORD(request->out));
    for (const char **option = command + FIXED; *option; option++) printf(" %s", *option);
    putchar('\n');
    return 0;
}

/* After an error, tune.conf still describes the files beside it. */
static int configure_and_run(const tune_request *request, const tune_settings *settings, const tune_run *run) {
    const char *path = ORW_FORMAT("%s/tune.conf", request->out);
    const bool had_file = orw_file_exists(path);
    ORW_LOCAL(orw_free) void *previous = NULL;
    size_t size = 0;
    orw_status status = had_file ? orw_read_file(path, &previous, &size) : ORW_OK;
    if (status == ORW_OK) status = orw_tune_write_keys(path, settings);
    if (status != ORW_OK) return orw_cli_status(status);
    const int exit_status = start_run(request, run, path);
    if (exit_status != ORW_EXIT_ERROR) return exit_status;
    if (had_file)
        orw_replace_file(path, previous, size);
    else
        unlink(path);
    return exit_status;
}

static int tune(const tune_request *request, tune_settings *settings) {
    ORW_LOCAL(orw_free) char *orw = realpath("/proc/self/exe", NULL);
    if (!orw) return orw_cli_status(orw_error(ORW_ERR_SYSTEM, "/proc/self/exe: %s", strerror(errno)));
    if (!request->out || !*request->out)
        return orw_cli_status(orw_error(ORW_ERR_INPUT, "orw tune: found no --out, expected a folder for the results"));
    tune_run run = {.orw = orw, .jobs = ORW_FORMAT("%d", request->jobs)};
    ORW_LOCAL(orw_tune_unlock) int lock = -1;
    ORW_LOCAL(orw_schema_corrections_clear) orw_schema_corrections corrections = {0};
    orw_status chosen = orw_tune_lock(request->out, false, &lock);
    if (chosen == ORW_OK) chosen = orw_tune_choose_settings(request, settings);
    if (chosen == ORW_OK) chosen = orw_tune_check_out(request, settings);
    if (chosen == ORW_OK) chosen = orw_tune_read_schema(request, settings, &corrections);
    int status = chosen == ORW_STOPPED ? ORW_EXIT_STOPPED : orw_cli_status(chosen);
    const char *precision = orw_dictionary_get(settings->keys, "model.precision");
    run.precision = precision ? precision : "auto";
    if (status == 0) status = find_run(request, settings, &run);
    if (status == 0 && !run.complete && !run.resumed) status = find_shorter_run(request, settings, &run);
    if (status == 0) status = orw_cli_status(orw_tune_lock(request->out, true, &lock));
    if (status == 0) status = orw_cli_status(orw_tune_write_schema(request, settings, &corrections));
    if (status == 0) tell_other_alpha(request->out, settings);
    if (status == 0 && !run.complete) print_cost(request, settings, &run);
    if (status == 0 && run.complete && run.control_left)
        orw_log("cost: at most %ld reward calls for the control, and as much time as the finished run",
                settings->calls);
    if (status == 0 && !run.complete && !request->prepare)
        orw_log("log: %s/run.h5, which `orw watch %s` follows", run.folder, ORW_SHELL_WORD(request->out));
    if (status == 0) status = configure_and_run(request, settings, &run);
    if (status != 0 || request->prepare) return status;
    status = orw_tune_write_outputs(request, settings, &run);
    return status != 0 ? status : orw_cli_status(orw_tune_print_summary(request, settings, &run));
}

/* orw.tune sets ORW_CALLER, which begins with the id of its process. What we start ends with us (program/process.c). */
static void end_with_caller(void) {
    const char *caller = getenv("ORW_CALLER");
    if (!caller || !*caller) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    /* It may have died already. Then it has no program, even before its own parent has collected it. */
    if (access(ORW_FORMAT("/proc/%ld/exe", atol(caller)), F_OK) != 0 && errno == ENOENT) raise(SIGKILL);
}

int orw_cli_tune(int argc, char **argv) {
    end_with_caller();
    tune_request request = {.best_of = -1, .jobs = orw_allocation_cores()};
    const orw_cli_option options[] = {{"--out", ORW_CLI_TEXT, &request.out, 0, 0},
                                      {"--calls", ORW_CLI_INT, &request.calls, 1, 1000000000},
                                      {"--best-of", ORW_CLI_INT, &request.best_of, 0, 10000},
                                      {"--minimise", ORW_CLI_SWITCH, &request.minimise, 0, 0},
                                      {"--minimize", ORW_CLI_SWITCH, &request.minimise, 0, 0},
                                      {"--text", ORW_CLI_TEXT, &request.text, 0, 0},
                                      {"--prompts", ORW_CLI_TEXT, &request.prompts, 0, 0},
                                      {"--alpha", ORW_CLI_TEXT, &request.alpha, 0, 0},
                                      {"--seed", ORW_CLI_TEXT, &request.seed, 0, 0},
                                      {"--fix", ORW_CLI_TEXTS, &request.fix, 0, 0},
                                      {"--type", ORW_CLI_TEXTS, &request.types, 0, 0},
                                      {"--drop", ORW_CLI_TEXTS, &request.drop, 0, 0},
                                      {"--scores", ORW_CLI_TEXT, &request.scores, 0, 0},
                                      {"--control", ORW_CLI_SWITCH, &request.control, 0, 0},
                                      {"--keep-scores", ORW_CLI_SWITCH, &request.keep_scores, 0, 0},
                                      {"--allow-change", ORW_CLI_SWITCH, &request.allow_change, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &request.jobs, 1, 1 << 16},
                                      {"--prepare", ORW_CLI_SWITCH, &request.prepare, 0, 0},
                                      {"--set", ORW_CLI_TEXTS, &request.set, 0, 0},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    orw_cli_operands operands;
    if (orw_cli_help(argc, argv, usage)) return 0;
    const orw_status status = orw_cli_read(argc, argv, usage, options, 1, 2, &operands);
    if (status != ORW_OK) return orw_cli_status(status);
    request.source = operands.words[0];
    request.reward = operands.count > 1 ? operands.words[1] : NULL;
    tune_settings settings = {.keys = NULL};
    const int exit_status = tune(&request, &settings);
    orw_dictionary_destroy(&settings.keys);
    return exit_status;
}
