/* external.c - what external rewards have in common: files that they depend on, names, captions. */
#include "external.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/local.h"
#include "table/tabular.h"

enum { MOST_FILES = 96, LONGEST_CAPTION = 1 << 16 };

bool orw_listed_file(const orw_config *config, int i, char path[ORW_PATH]) {
    return i < orw_config_words(config, "reward.files", i, path, ORW_PATH);
}

orw_status orw_reward_digest_file(const char *path, char digest[ORW_SHA256_TEXT]) {
    struct stat about;
    if (stat(path, &about) != 0) return orw_error(ORW_ERR_INPUT, "%s: %s, expected a file", path, strerror(errno));
    if (!S_ISREG(about.st_mode)) return orw_error(ORW_ERR_INPUT, "%s: is no regular file, expected one", path);
    return orw_sha256_file(path, digest);
}

static orw_status add_digest(const char *path, char all[MOST_FILES][ORW_SHA256_TEXT], int *count) {
    if (*count == MOST_FILES) return orw_error(ORW_ERR_INPUT, "found more than %d files, expected fewer", MOST_FILES);
    return orw_reward_digest_file(path, all[(*count)++]);
}

orw_status orw_reward_digest_files(const orw_reward_host *host, const char *const *paths,
                                   char identity[ORW_REWARD_IDENTITY]) {
    char all[MOST_FILES][ORW_SHA256_TEXT], path[ORW_PATH], digest[ORW_SHA256_TEXT];
    int count = 0;
    for (; *paths; paths++) ORW_CALL(add_digest(*paths, all, &count));
    for (int i = 0; orw_listed_file(host->config, i, path); i++)
        ORW_CALL(orw_blame("reward.files", add_digest(path, all, &count)));
    ORW_CALL(orw_sha256_bytes(all, (size_t)count * sizeof *all, digest));
    snprintf(identity, ORW_REWARD_IDENTITY, "%.32s", digest);
    return ORW_OK;
}

orw_trace orw_trace_of(const char *path) {
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) return (orw_trace){.size = -1};
    return (orw_trace){about.st_size, about.st_mtim};
}

orw_status orw_trace_check(const char *name, const char *path, orw_trace before) {
    const orw_trace now = orw_trace_of(path);
    if (now.size == before.size && now.written.tv_sec == before.written.tv_sec &&
        now.written.tv_nsec == before.written.tv_nsec)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: '%s' was written after its content was noted, by which results are known: call again; what a "
                     "reward writes itself must not be among its words",
                     name, path);
}

void orw_reward_label_file(const char *path, char label[ORW_REWARD_NAME]) {
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path, *dot = strrchr(name, '.');
    size_t length = dot && dot > name ? (size_t)(dot - name) : strlen(name);
    if (length >= ORW_REWARD_NAME) length = ORW_REWARD_NAME - 1;
    if (length == 0) return; /* the kind's name stays */
    for (size_t i = 0; i < length; i++)
        label[i] = isalnum((unsigned char)name[i]) && isascii((unsigned char)name[i])
                       ? (char)tolower((unsigned char)name[i])
                       : '_';
    label[length] = '\0';
}

orw_status orw_reward_captions(const orw_reward_host *host, const orw_scored *samples, char **texts) {
    *texts = NULL;
    if (!host->caption || !samples->conditions) return ORW_OK;
    if (host->condition_width < 1) return orw_error(ORW_ERR_INTERNAL, "captions of conditions without a width");
    for (size_t i = 0, used = 0; i < (size_t)samples->count; i++, used += strlen(*texts + used) + 1) {
        char *grown = realloc(*texts, used + LONGEST_CAPTION);
        if (!grown) return orw_error(ORW_ERR_SYSTEM, "no memory for %d captions", samples->count);
        char *at = (*texts = grown) + used;
        const int *condition = samples->conditions + i * (size_t)host->condition_width;
        ORW_CALL(host->caption(host->context, condition, at, LONGEST_CAPTION));
        for (char *c = at; *c; c++)
            if ((unsigned char)*c < 0x20) *c = ' ';
    }
    return ORW_OK;
}

orw_status orw_reward_column_names(const orw_reward_host *host, char **names) {
    enum { MOST = 100000 }; /* Linux takes 128 KiB in one variable */
    const int count = host->columns ? host->columns->count : 0;
    size_t bytes = 0;
    *names = NULL;
    for (int c = 0; c < count; c++) bytes += strlen(host->columns->names[c]) + 1;
    if (bytes == 0 || bytes > MOST) return ORW_OK;
    char *end = *names = malloc(bytes);
    if (!end) return orw_error(ORW_ERR_SYSTEM, "no memory for the names of %d columns", count);
    for (int c = 0; c < count; c++) end = stpcpy(stpcpy(end, c ? "\t" : ""), host->columns->names[c]);
    return ORW_OK;
}

int orw_piece_asked(const orw_config *config) {
    return config && orw_config_has(config, "reward.piece") ? orw_config_int(config, "reward.piece") : 0;
}

int orw_reward_piece(const orw_reward *reward, const orw_config *config) {
    const int asked = orw_piece_asked(config);
    return asked > 0 ? asked : reward->name && strcmp(reward->name, "python") == 0;
}

bool orw_on_nan_is(const orw_config *config, const char *choice) {
    return config && orw_config_has(config, "finetune.on_nan") &&
           strcmp(orw_config_raw(config, "finetune.on_nan"), choice) == 0;
}
