/* python.c - python:FILE.py[:FUNCTION], a plain function from a NumPy batch to a number for each sample. The
 * interpreter is sent python/orw/adapter.py, which this file holds as text, so nothing needs to be installed or found.
 */
#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orw/home.h"
#include "orw/local.h"
#include "orw/private/context.h"
#include "worker.h"

const orw_option orw_python_options[] = {
    {"python.interpreter", ORW_TEXT, "", "python3", 0, 0, NULL,
     "what runs a python: reward, such as venv/bin/python or uv run python; it needs NumPy. If the default "
     "has none, /usr/bin/python3 is tried",
     ORW_STAGE_LATER ORW_STAGE_EVALUATE},
    {.key = NULL}};

static const unsigned char adapter[] = {
#include "orw_adapter.h"
    0};

enum { MOST_LISTED = 96 };
_Static_assert(5 + MOST_LISTED < ORW_WORKER_MORE, "room for the adapter's arguments");

/* The texts of the words behind the interpreter's. */
typedef struct arguments {
    char start[768], file[ORW_REWARD_ARGUMENT], function[ORW_REWARD_ARGUMENT], flags[48];
    char listed[][ORW_PATH]; /* the preamble follows them */
} arguments;

static bool is_identifier(const char *text) {
    if (!*text || isdigit((unsigned char)*text)) return false;
    while (isalnum((unsigned char)*text) || *text == '_' || (unsigned char)*text > 0x7f) text++;
    return !*text;
}

/* FILE, "FILE", FILE:FUNCTION or "FILE":FUNCTION. Returns whether it names the function. */
static bool split(const char *argument, arguments *into) {
    char *file = into->file;
    snprintf(file, sizeof into->file, "%s", argument);
    char *colon = strrchr(file, ':');
    const bool named = colon && is_identifier(colon + 1);
    snprintf(into->function, sizeof into->function, "%s", named ? colon + 1 : "reward");
    if (named) *colon = '\0';
    const size_t length = strlen(file);
    if (length > 1 && (*file == '"' || *file == '\'') && file[length - 1] == *file) {
        memmove(file, file + 1, length - 2);
        file[length - 2] = '\0';
    }
    return named;
}

/* `reproduce.sh setup` and Debian's package give NumPy to the system's Python, which another one on PATH may hide. */
static const char fallback[] =
    "import importlib.util, os\n"
    "_other = '/usr/bin/python3'\n"
    "if not importlib.util.find_spec('numpy') and os.system(_other + ' -I -c \"import numpy\" 2> /dev/null') == 0:\n"
    "    if 'trial' in sys.argv[3]: print('python3 has no NumPy, so', _other, 'runs the reward', file=sys.stderr)\n"
    "    os.execv(_other, [_other, '-c', _start] + sys.argv[1:])\n";

static const char *interpreter_of(const orw_config *config) {
    const char *key = orw_python_options[0].key;
    return orw_config_has(config, key) ? orw_config_text(config, key) : orw_python_options[0].preset;
}

/* -c puts the working directory into the search path, where a file could hide a module of Python's own. */
static void write_start(const orw_config *config, arguments *into) {
    const char *prepare = "import sys; sys.path[:] = filter(None, sys.path)";
    const char *serve =
        ORW_FORMAT("exec(compile(sys.stdin.buffer.read(%zu), 'orw.adapter', 'exec'))", sizeof adapter - 1);
    orw_append(into->start, sizeof into->start, "%s; ", prepare);
    if (strcmp(interpreter_of(config), orw_python_options[0].preset) == 0)
        orw_append(into->start, sizeof into->start, "_start = \"%s; %s\"\n%s", prepare, serve, fallback);
    orw_append(into->start, sizeof into->start, "%s", serve);
}

static orw_status find_interpreter(orw_worker *me) {
    const char *key = orw_python_options[0].key, *line = interpreter_of(me->host->config);
    const bool one_word = strchr(line, ' ') && access(orw_home_expand(line), X_OK) == 0;
    return orw_worker_take_words(me, key, one_word ? ORW_FORMAT("\"%s\"", line) : line);
}

static int listed_files(const orw_config *config, int i, char path[ORW_PATH]) {
    return orw_config_has(config, "reward.files") ? orw_config_words(config, "reward.files", i, path, ORW_PATH) : 0;
}

/* Returns whether failures are kept quiet: those on made-up samples say little. */
static bool prepare_trial(orw_worker *me) {
    const bool zeros = orw_trial_uses_zeros(me->host), may_fail = orw_trial_may_fail(me->host);
    if (zeros && !may_fail && me->piece == 1) me->timeout *= 3; /* the adapter's check_scalar may score two more */
    me->tolerant |= may_fail;
    const bool quiet = me->tolerant && zeros;
    if (quiet) me->told = ~0U;
    return quiet;
}

/* INTERPRETER -c START FILE FUNCTION FLAGS LISTED..., as the adapter's main expects. */
static orw_status open_as(orw_reward *self, const orw_reward_host *host, const char *argument, bool trial) {
    char first[ORW_PATH];
    struct stat about;
    const int all = trial ? listed_files(host->config, 0, first) : 0, listed = all < MOST_LISTED ? all : MOST_LISTED;
    ORW_CALL(orw_worker_open(self, host, argument));
    orw_worker *me = self->state;
    const orw_context *context = orw_context_of(host->config);
    const char *columns = context && context->columns ? context->columns : "";
    const size_t preamble_size = sizeof adapter + strlen(columns) + 1;
    arguments *own = me->own = calloc(1, sizeof *own + (size_t)listed * ORW_PATH + preamble_size);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward");
    const bool named = split(argument, own);
    const char *file = orw_home_expand(own->file);
    const int why = stat(file, &about) != 0 ? errno : S_ISDIR(about.st_mode) ? EISDIR : 0;
    if (why)
        return orw_error(ORW_ERR_INPUT, "%s: '%s': %s; expected FILE.py or FILE.py:FUNCTION", me->name, file,
                         strerror(why));
    ORW_CALL(find_interpreter(me));
    char *preamble = (char *)(own + 1) + (size_t)listed * ORW_PATH;
    snprintf(preamble, preamble_size, "%s%s%s", (const char *)adapter, columns, *columns ? "\n" : "");
    me->preamble = preamble;
    me->piece = orw_reward_piece(self, host->config);
    me->tolerant |= orw_on_nan_is(host->config, "skip");
    const bool quiet = trial && prepare_trial(me);
    write_start(host->config, own);
    snprintf(own->flags, sizeof own->flags, "%s,%s,%s,%s,%s", host->caption ? "captions" : "", trial ? "trial" : "",
             quiet ? "quiet" : "", *columns ? "columns" : "", context && context->score_cache ? "budget" : "");
    char **word = me->words, *more[] = {"-c", own->start, (char *)file, own->function, own->flags};
    while (*word) word++;
    for (size_t w = 0; w < sizeof more / sizeof *more; w++) *word++ = more[w];
    for (int i = 0; i < listed; i++) listed_files(host->config, i, *word++ = own->listed[i]);
    orw_worker_watch(me, file);
    orw_reward_label_file(named ? own->function : file, self->label);
    return orw_worker_identify(self, (const char *const[]){file, NULL});
}

static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    return open_as(self, host, argument, false);
}

static orw_status open_trial(orw_reward *self, const orw_reward_host *host, const char *argument) {
    return open_as(self, host, argument, true);
}

static orw_status check(const orw_reward_host *host, const char *argument) {
    orw_reward trial = orw_reward_python;
    trial.open = open_trial;
    return orw_reward_try(&trial, host, argument);
}

const orw_reward orw_reward_python = {.name = "python",
                                      .help = "a function of yours, from a NumPy batch to a number for each sample",
                                      .argument = "FILE.py[:FUNCTION]",
                                      .check = check,
                                      .open = open,
                                      .score = orw_worker_score,
                                      .close = orw_worker_close};
