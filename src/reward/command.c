/* command.c - command:CMD, a program of the user's that scores samples: bright.py, or anything that reads images on its
 * standard input and writes a number for each on its standard output. It is started once on every rank, without a
 * shell, when it is first asked. docs/rewards.md has the protocol. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/local.h"
#include "scores.h"
#include "worker.h"

const orw_option orw_command_options[] = {
    {"reward.timeout", ORW_REAL, "s", "300", 0.01, 1e6, NULL,
     "time limit of one call of a python: or command: reward, on one piece (reward.piece)", ORW_INCIDENTAL},
    {.key = NULL}};

static bool is_a(mode_t kind, const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && (about.st_mode & S_IFMT) == kind;
}

/* What is named: the word or, where there is no such thing, what stands behind its "=". */
static const char *value_of(const char *word) {
    const char *sign = strchr(word, '=');
    return sign && access(word, F_OK) != 0 ? sign + 1 : word;
}

/* It is known by its program, and every word that names a file, or does so behind "=": a script, --weights=FILE. */
static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    ORW_CALL(orw_worker_open(self, host, argument));
    orw_worker *me = self->state;
    ORW_CALL(orw_worker_take_words(me, me->name, argument));
    const char *files[ORW_WORKER_WORDS + 1] = {me->program};
    int count = 1;
    orw_worker_watch(me, me->program);
    for (int w = 1; me->words[w]; w++) {
        const char *word = value_of(me->words[w]);
        orw_worker_watch(me, word);
        if (is_a(S_IFREG, word)) files[count++] = word;
    }
    orw_reward_label_file(files[count - 1], self->label);
    return orw_worker_identify(self, files);
}

orw_status orw_command_parts(const orw_reward *reward, orw_parts *parts) {
    const orw_worker *me = reward->state;
    for (int w = 0; me->words[w]; w++) {
        const char *word = me->words[w], *value = value_of(word);
        const bool file = is_a(S_IFREG, value);
        if (!file || value > word)
            ORW_CALL(orw_parts_add_text(parts, ORW_FORMAT("word %d", w),
                                        file ? ORW_FORMAT("%.*s", (int)(value - word), word) : word, word));
        if (file) ORW_CALL(orw_parts_add_file(parts, ORW_FORMAT("file in word %d", w), value));
        if (file && orw_is_python_source(value)) ORW_CALL(orw_parts_add_imports(parts, value, true));
    }
    return ORW_OK;
}

/* A folder may hold a module or all of somebody's pictures: what of it counts, its user says. */
static void tell_of_folder(const orw_config *config, const char *argument, const char *path) {
    char listed[ORW_PATH];
    for (int i = 0; orw_listed_file(config, i, listed); i++)
        if (strncmp(listed, path, strlen(path)) == 0) return;
    orw_warn(
        "command:%s: '%s' is a folder: a change to what is in it would go unnoticed; expected the files that count "
        "in reward.files",
        argument, path);
}

static orw_status check(const orw_reward_host *host, const char *argument) {
    char text[ORW_REWARD_ARGUMENT], *words[ORW_WORKER_WORDS + 1];
    ORW_CALL(orw_reward_try(&orw_reward_command, host, argument));
    snprintf(text, sizeof text, "%s", argument);
    const int count = orw_cut_words(text, words);
    for (int w = 1; w < count; w++)
        if (is_a(S_IFDIR, value_of(words[w]))) tell_of_folder(host->config, argument, value_of(words[w]));
    return ORW_OK;
}

const orw_reward orw_reward_command = {.name = "command",
                                       .help = "a program of yours, which reads images and writes a number for each",
                                       .argument = "CMD",
                                       .check = check,
                                       .open = open,
                                       .close = orw_worker_close};
