/* decides.c - which keys decide how a run ends and how it is judged. Runs that differ in one are not compared. */
#include <string.h>

#include "steps.h"

/* Keys that only add files or columns, or only keep a run from failing. */
static bool only_adds(const orw_option *option) {
    static const char *const starts[] = {"samples.",         "policies.",           "evaluate.metrics",
                                         "evaluate.rewards", "evaluate.trajectory", "evaluate.embeddings",
                                         "finetune.on_nan"};
    static const orw_option *const metrics[] = {ORW_METRICS(ORW_METRIC_TABLE)};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (strncmp(option->key, starts[i], strlen(starts[i])) == 0) return true;
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++)
        for (const orw_option *own = metrics[i]; own->key; own++)
            if (own == option) return true;
    return false;
}

bool orw_key_decides_run(const orw_config *config, const char *key) {
    const orw_option *option = orw_config_option(config, key);
    const char *owner = orw_method_of_key(key);
    const bool adapters = orw_config_has(config, "run.adapters") && orw_config_bool(config, "run.adapters");
    if (owner && orw_config_has(config, "run.method") && strcmp(owner, orw_config_text(config, "run.method")) != 0)
        return false;
    return option && orw_option_decides(option, adapters ? ORW_STAGES_OF_RUN "|lora" : ORW_STAGES_OF_RUN) &&
           (!only_adds(option) ||
            (strcmp(key, "finetune.on_nan") == 0 && strcmp(orw_config_raw(config, key), "worst") == 0));
}

/* Is the change "KEY = 1, now 2" one of the run's length that leaves earlier rounds as they were? */
static bool only_extends(const orw_loop_settings *settings, const char *key, const char *change) {
    const double decay = settings->decay_rounds;
    double before = 0, now = 0;
    if (!orw_is_choice("finetune.rounds|finetune.calls", key)) return false;
    if (settings->final_share >= 1 && settings->weight.base_ess == 0) return true;
    sscanf(change, " finetune.rounds = %lf, now %lf", &before, &now);
    return decay > 0 && before >= decay && now >= decay;
}

/* Of a run's changes, "at round 12: KEY = 1, now 2; KEY = ..", the first that decides how it ends; NULL: none does. */
static const char *deciding_change(const orw_config *config, const orw_loop_settings *settings, const char *changes) {
    for (const char *at = changes; *at; at += strcspn(at, ";\n"), at += *at != 0) {
        char key[64] = "";
        if (strncmp(at, "at round ", 9) == 0) at += strcspn(at, ":") + 1;
        sscanf(at, " %63[^ =;\n]", key);
        if (orw_key_decides_run(config, key) && !only_extends(settings, key, at)) return at;
    }
    return NULL;
}

void orw_warn_of_changes(const orw_place *place, const orw_loop_settings *settings) {
    orw_dictionary *about = NULL;
    char path[ORW_PATH];
    if (orw_comm_rank(place->comm) != 0 || place->extend || place->allow_change) return;
    if (orw_place_path(place, "policy.h5", path, sizeof path) != ORW_OK || orw_dictionary_create(&about) != ORW_OK)
        return;
    const char *changes = orw_run_file_provenance(path, about) == ORW_OK ? orw_dictionary_get(about, "changes") : NULL;
    const char *found = changes ? deciding_change(place->config, settings, changes) : NULL;
    if (found)
        orw_warn(
            "%s: complete, but a setting changed while it ran,%.*s; a run that has this setting from the start can "
            "differ, and is made if you move this one out of the results",
            place->directory, (int)strcspn(found, ";\n"), found);
    orw_dictionary_destroy(&about);
}
