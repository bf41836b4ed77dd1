/* downloads.c - the data sets and models that a configuration needs from data/fetch. */
#include "base/downloads.h"

#include "fit/prompted.h"
#include "frame.h"

static const char *text_of(const orw_config *config, const char *key) {
    return orw_config_has(config, key) ? orw_config_raw(config, key) : "";
}

static void add_name(orw_job *job, const char *name, bool present) {
    if (strstr(ORW_FORMAT(" %s ", job->downloads), ORW_FORMAT(" %s ", name))) return;
    orw_append(job->downloads, sizeof job->downloads, "%s%s", *job->downloads ? " " : "", name);
    if (!present) orw_append(job->missing, sizeof job->missing, "%s%s", *job->missing ? " " : "", name);
}

static bool has_metric(const orw_config *config, const char *name) {
    return orw_config_has(config, "evaluate.metrics") && orw_metrics_has(config, name);
}

/* In a sum or list of rewards, and not as part of a file's name. */
static bool names_clip(const char *rewards) {
    for (const char *at = rewards; (at = strstr(at, "clip")); at++)
        if ((at == rewards || strchr(" *+-,", at[-1])) && strchr(" +-,", at[strlen("clip")])) return true;
    return false;
}

static bool opens_model(const orw_config *config, const char *key) {
    if (strcmp(key, "dino.model") == 0) return has_metric(config, "dino") || has_metric(config, "prompts");
    if (strcmp(key, "clip.model") == 0)
        return names_clip(text_of(config, "reward")) || names_clip(text_of(config, "evaluate.rewards")) ||
               orw_prompted_is_asked(config);
    if (orw_is_choice("pretrain.start|pretrain.teacher|pretrain.guide", key))
        return !orw_model_is_given(config, "base.init");
    return ends_with(key, ".init");
}

void orw_downloads_add(const orw_config *config, orw_job *job) {
    const orw_option *option;
    char path[ORW_OUTPUT];
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        const char *value = orw_config_raw(config, option->key);
        if (opens_model(config, option->key) && orw_model_is_download(value))
            add_name(job, value, orw_model_locate(value, path) == ORW_OK);
        if (orw_is_choice("data.set|data.test", option->key) && !*text_of(config, "data.directory") &&
            orw_is_choice("cifar10|cifar10:train|cifar10:test", value))
            add_name(job, "cifar10", orw_cifar10_present(NULL));
    }
}
