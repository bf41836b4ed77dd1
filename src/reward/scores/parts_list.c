/* parts_list.c - the version of a reward as it is now: its kind, its spelling and all its parts. */
#include <stdlib.h>
#include <string.h>

#include "inside.h"
#include "reward/external.h"

orw_status orw_external_terms(const orw_config *config, orw_reward_term terms[2 * ORW_MOST_REWARDS], int *count,
                              int *trained) {
    *count = 0;
    for (int list = 0; list < 2; list++) {
        const char *key = list ? "evaluate.rewards" : "reward";
        orw_reward_term all[ORW_MOST_REWARDS];
        int found;
        *trained = *count;
        ORW_CALL(orw_reward_cut(key, orw_config_text(config, key), list, all, &found));
        for (int i = 0; i < found; i++)
            if (orw_is_choice("python|command|plugin", all[i].name)) terms[(*count)++] = all[i];
    }
    return ORW_OK;
}

/* To list a module that is a part already changes nothing. */
static orw_status add_listed(orw_parts *parts, const orw_config *config) {
    char path[ORW_PATH];
    for (int i = 0; orw_listed_file(config, i, path); i++) {
        ORW_LOCAL(orw_free) char *real = realpath(path, NULL);
        if (real && orw_dictionary_get(parts->files, real)) continue;
        ORW_CALL(orw_parts_add_file(parts, ORW_FORMAT("file %s", basename(path)), path));
        if (orw_is_python_source(path)) ORW_CALL(orw_parts_add_imports(parts, path, false));
    }
    return ORW_OK;
}

/* Where scores are stored, they hold under any time limit. Elsewhere a limit that costs samples decides the result. */
static orw_status add_time_limit(orw_parts *parts, const orw_reward_host *host) {
    const orw_config *config = host->config;
    if (orw_scores_budget(host->scores) || !orw_on_nan_is(config, "worst")) return ORW_OK;
    return orw_parts_add_text(parts, "reward.timeout", orw_config_raw(config, "reward.timeout"), "reward.timeout");
}

orw_status orw_parts_list(const orw_reward_host *host, const orw_reward_term *term, orw_dictionary *version) {
    ORW_LOCAL(orw_reward_destroy) orw_reward *reward = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *files = NULL;
    ORW_CALL(orw_reward_open(term->name, term->argument, host, &reward));
    ORW_CALL(orw_dictionary_create(&files));
    ORW_CALL(orw_dictionary_set(version, "kind", "%s", term->name));
    ORW_CALL(orw_dictionary_set(version, "argument", "%s", term->argument));
    ORW_CALL(orw_dictionary_set(version, "identity", "%s", reward->identity));
    ORW_CALL(orw_dictionary_set(version, "label", "%s", reward->label));
    orw_parts parts = {version, files};
    if (strcmp(term->name, "plugin") == 0) {
        ORW_CALL(orw_plugin_parts(reward, &parts));
    } else {
        ORW_CALL((strcmp(term->name, "python") == 0 ? orw_python_parts : orw_command_parts)(reward, &parts));
        ORW_CALL(add_time_limit(&parts, host));
    }
    return add_listed(&parts, host->config);
}

/* A path that begins with neither "/" nor "./" starts from the folder of the reward's file. */
static const char *digest_now(const orw_dictionary *now, const char *path, char digest[ORW_SHA256_TEXT]) {
    char file[ORW_REWARD_ARGUMENT];
    orw_python_file(orw_dictionary_get(now, "argument"), file);
    ORW_LOCAL(orw_free) char *real = realpath(file, NULL);
    const int folder = real && *path != '/' && strncmp(path, "./", 2) != 0 ? (int)(basename(real) - real) : 0;
    return orw_reward_digest_file(ORW_FORMAT("%.*s%s", folder, real ? real : "", path), digest) == ORW_OK ? digest
                                                                                                          : "missing";
}

orw_status orw_parts_add_reads(const orw_dictionary *before, orw_dictionary *now) {
    for (int i = 0; i < orw_dictionary_size(before); i++) {
        const char *key, *value;
        char digest[ORW_SHA256_TEXT];
        orw_dictionary_at(before, i, &key, &value);
        if (!begins_with(key, ORW_PART ORW_ROLE_READ) || orw_dictionary_get(now, key)) continue;
        const char *path = key + strlen(ORW_PART ORW_ROLE_READ);
        ORW_CALL(orw_dictionary_set(now, key, "%.*s %s", ORW_PART_DIGEST,
                                    begins_with(value, ORW_WRITTEN " ") ? ORW_WRITTEN : digest_now(now, path, digest),
                                    path));
    }
    return ORW_OK;
}
