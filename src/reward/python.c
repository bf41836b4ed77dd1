/* python.c - python:FILE.py[:FUNCTION], a plain function from a NumPy batch to a number for each sample. The
 * interpreter is sent python/orw/worker, which this file holds as text, so nothing needs to be installed or found.
 */
#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"
#include "imports.h"
#include "model/torch.h"
#include "scores.h"
#include "table/tabular.h"
#include "worker.h"

const orw_option orw_python_options[] = {
    {"python.interpreter", ORW_TEXT, "", "python3", 0, 0, NULL,
     "what runs a python: reward, such as venv/bin/python or uv run python; it needs NumPy. If the default "
     "has none, /usr/bin/python3 is tried",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

/* The programs carry the worker's modules, so building them needs no Python. A form feed precedes each. */
/* clang-format off */
static const unsigned char adapter[] = {
#embed "../../python/orw/worker/errors.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/loading.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/reads.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/signature.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/samples.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/scores.py" prefix('\f',) suffix(,)
#embed "../../python/orw/worker/serve.py" prefix('\f',) suffix(,)
    0};
/* clang-format on */
#define MODULES "errors loading reads signature samples scores serve"

enum { MOST_LISTED = 112 };
static_assert(8 + MOST_LISTED < ORW_WORKER_MORE, "room for the adapter's arguments");

/* The texts of the words behind the interpreter's. */
typedef struct arguments {
    char start[2048], file[ORW_REWARD_ARGUMENT], function[ORW_REWARD_ARGUMENT], flags[48];
    char packages[ORW_FORMATTED], record[ORW_FORMATTED], key[ORW_REWARD_IDENTITY];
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

void orw_python_file(const char *argument, char path[ORW_REWARD_ARGUMENT]) {
    arguments own = {.file = ""};
    split(argument, &own);
    snprintf(path, ORW_REWARD_ARGUMENT, "%s", orw_home_expand(own.file));
}

/* `reproduce.sh setup` and Debian's package give NumPy to the system's Python, which another one on PATH may hide. */
static const char fallback[] =
    "import importlib.util, os\n"
    "_other = '/usr/bin/python3'\n"
    "if not importlib.util.find_spec('numpy') and os.system(_other + ' -I -c \"import numpy\" 2> /dev/null') == 0:\n"
    "    if 'trial' in sys.argv[4]: print('python3 has no NumPy, so', _other, 'runs the reward', file=sys.stderr)\n"
    "    os.execv(_other, [_other, '-c', _start] + sys.argv[1:])\n";

/* A flow's file may be its own reward, so by default both run in the same Python. */
static const char *interpreter_of(const orw_config *config) {
    const char *given = orw_config_text(config, orw_python_options[0].key), *of_flows = getenv("ORW_PYTHON");
    const bool flow = orw_config_has(config, "base.init") && orw_is_torch_source(orw_config_text(config, "base.init"));
    return flow && of_flows && *of_flows && strcmp(given, orw_python_options[0].preset) == 0 ? of_flows : given;
}

/* -c puts the working directory into the search path, where a file could hide a module of Python's own. The
 * package orw, which the file of a flow imports, need not be installed. */
static void write_start(const orw_config *config, arguments *into) {
    const char *prepare = "import sys; sys.path[:] = filter(None, sys.path)";
    const char *serve =
        ORW_FORMAT("sys.path.append(sys.argv.pop(1))\n"
                   "_, *_texts = sys.stdin.buffer.read(%zu).decode().split(chr(12))\n"
                   "sys.modules['orw_worker'] = type(sys)('orw_worker')\n"
                   "for _name, _source in zip('" MODULES "'.split(), _texts):\n"
                   "    _module = sys.modules['orw_worker.' + _name] = type(sys)('orw_worker.' + _name)\n"
                   "    _module.__package__ = 'orw_worker'\n"
                   "    exec(compile(_source, _module.__name__, 'exec'), vars(_module))\n"
                   "_module.main(*sys.argv[1:])",
                   sizeof adapter - 1);
    orw_append(into->start, sizeof into->start, "%s; ", prepare);
    if (strcmp(interpreter_of(config), orw_python_options[0].preset) == 0)
        orw_append(into->start, sizeof into->start, "_start = \"\"\"%s; %s\"\"\"\n%s", prepare, serve, fallback);
    orw_append(into->start, sizeof into->start, "%s", serve);
}

static orw_status find_interpreter(orw_worker *me) {
    const char *key = orw_python_options[0].key, *line = interpreter_of(me->host->config);
    const bool one_word = strchr(line, ' ') && access(orw_home_expand(line), X_OK) == 0;
    return orw_worker_take_words(me, key, one_word ? ORW_FORMAT("\"%s\"", line) : line);
}

/* The keys of `files`: the reward's file, the modules that it imports, and reward.files. The worker notes any other
 * file that the reward reads. */
static orw_status list_files(const orw_config *config, const char *argument, orw_dictionary *files, int *sources) {
    char path[ORW_PATH];
    orw_python_file(argument, path);
    ORW_CALL(orw_imports_add(files, path, false));
    *sources = orw_dictionary_size(files);
    for (int i = 0; orw_listed_file(config, i, path); i++) ORW_CALL(orw_dictionary_set(files, path, "%s", path));
    return ORW_OK;
}

/* A process that is started later must not read an edited module. */
static void take_files(orw_worker *me, const orw_dictionary *files, int listed, int sources, char **words) {
    arguments *own = me->own;
    for (int i = 0; i < listed; i++) {
        const char *path, *name;
        orw_dictionary_at(files, i, &path, &name);
        snprintf(own->listed[i], ORW_PATH, "%s", path);
        words[i] = own->listed[i];
        if (i > 0 && i < sources && me->watched < ORW_WORKER_WORDS) orw_worker_watch(me, own->listed[i]);
    }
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

/* What is written from now on is no input of the reward, even for a process that is started again. Files get their
 * times from this clock. */
static void append_time(char key[ORW_REWARD_IDENTITY]) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME_COARSE, &now);
    orw_append(key, ORW_REWARD_IDENTITY, " %lld", now.tv_sec * 1000000000LL + now.tv_nsec);
}

/* INTERPRETER -c START PACKAGES FILE FUNCTION FLAGS RECORD KEY LISTED...; python/orw/worker/serve.py gets FILE on. */
static orw_status open_as(orw_reward *self, const orw_reward_host *host, const char *argument, bool trial) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *files = NULL;
    struct stat about;
    int sources;
    ORW_CALL(orw_dictionary_create(&files));
    ORW_CALL(list_files(host->config, argument, files, &sources));
    const int listed = orw_dictionary_size(files) < MOST_LISTED ? orw_dictionary_size(files) : MOST_LISTED;
    ORW_CALL(orw_worker_open(self, host, argument));
    orw_worker *me = self->state;
    const char *columns = host->columns ? host->columns->text : "{}";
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
    me->command.caller = orw_child_caller(file);
    snprintf(preamble, preamble_size, "%s%s\n", me->command.caller ? "" : (const char *)adapter, columns);
    me->preamble = preamble;
    me->piece = orw_reward_piece(self, host->config);
    me->tolerant |= orw_on_nan_is(host->config, "skip");
    const bool quiet = trial && prepare_trial(me);
    write_start(host->config, own);
    snprintf(own->flags, sizeof own->flags, "%s,%s,%s,%s", host->caption ? "captions" : "", trial ? "trial" : "",
             quiet ? "quiet" : "", orw_scores_budget(host->scores) ? "budget" : "");
    orw_scores_locate(host->scores, self->name, argument, own->record, own->key);
    append_time(own->key);
    orw_format(own->packages, "%s/python", orw_source_directory());
    char **word = me->words,
         *more[] = {"-c", own->start, own->packages, (char *)file, own->function, own->flags, own->record, own->key};
    while (*word) word++;
    if (me->command.caller) me->command.words = word + 3;
    for (size_t w = 0; w < sizeof more / sizeof *more; w++) *word++ = more[w];
    orw_worker_watch(me, file);
    take_files(me, files, listed, sources, word);
    orw_reward_label_file(named ? own->function : file, self->label);
    return orw_worker_identify(self, (const char *const[]){file, NULL});
}

static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    return open_as(self, host, argument, false);
}

static orw_status open_trial(orw_reward *self, const orw_reward_host *host, const char *argument) {
    return open_as(self, host, argument, true);
}

/* The program, by the folder that it is called in and the file that it leads to: that folder chooses the packages. */
static orw_status add_interpreter(const orw_worker *me, orw_parts *parts) {
    const arguments *own = me->own;
    const char *name = basename(me->program);
    ORW_LOCAL(orw_free) char *folder = realpath(ORW_FORMAT("%.*s.", (int)(name - me->program), me->program), NULL);
    ORW_LOCAL(orw_free) char *file = realpath(me->program, NULL);
    char *text = ORW_FORMAT("%s/%s", folder ? folder : "", file ? basename(file) : name);
    for (char *const *word = me->words + 1; word[1] != own->start; word++)
        orw_append(text, ORW_FORMATTED, " %s", *word);
    return orw_parts_add_text(parts, "python.interpreter", text,
                              ORW_FORMAT("python.interpreter = %s", interpreter_of(me->host->config)));
}

/* orw.tune lists what its function consists of: "# part DIGEST NAME", and "# variable DIGEST NAME" for those of
 * modules. */
static orw_status add_described(const char *path, orw_parts *parts, int *count) {
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    char kind[16], digest[ORW_SHA256_TEXT], name[256];
    orw_status status = ORW_OK;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    const bool described = orw_is_callers(file);
    while (described && status == ORW_OK && getline(&line, &capacity, file) > 0 &&
           sscanf(line, "# %15s %64s %255[^\r\n]", kind, digest, name) == 3) {
        const char *role = strcmp(kind, "part") == 0 ? "pickled " : ORW_ROLE_VARIABLE; /* as rewards.txt has them */
        status = orw_parts_add_text(parts, ORW_FORMAT("%s%s", role, name), digest, name);
        ++*count;
    }
    fclose(file);
    return status;
}

orw_status orw_python_parts(const orw_reward *reward, orw_parts *parts) {
    const orw_worker *me = reward->state;
    const arguments *own = me->own;
    const char *file = orw_home_expand(own->file);
    int described = 0;
    ORW_CALL(add_described(file, parts, &described));
    if (described == 0) ORW_CALL(orw_parts_add_file(parts, "file", file));
    ORW_CALL(orw_parts_add_text(parts, "function", own->function, ORW_FORMAT("the function %s", own->function)));
    ORW_CALL(add_interpreter(me, parts));
    return orw_parts_add_imports(parts, file, false);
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
                                      .close = orw_worker_close};
