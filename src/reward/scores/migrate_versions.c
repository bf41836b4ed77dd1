/* migrate_versions.c - results of release 0.4.0 have no rewards.txt. The base model's evaluation says how its rewards
 * were spelt, and has a digest of their files. If these still have that digest, their parts are those of today. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/textfile.h"
#include "inside.h"
#include "model/latent.h"
#include "reward/external.h"
#include "reward/imports.h"

/* "KEY=VALUE" into text[ORW_FORMATTED], with the value that a stored configuration has, or else `preset`. */
static const char *assign_stored(char *text, const char *configuration, const char *key, const char *preset) {
    const char *dot = strchr(key, '.'), *start = dot ? ORW_FORMAT("\n%s =", dot + 1) : "reward =";
    const char *section = dot ? strstr(configuration, ORW_FORMAT("\n[%.*s]\n", (int)(dot - key), key)) : configuration;
    const char *found = section ? strstr(section, start) : NULL, *end = section ? strstr(section + 1, "\n[") : NULL;
    const char *value = found && (!end || found < end) ? found + strlen(start) : preset;
    return orw_format(text, "%s=%s", key, orw_text_item(ORW_FORMAT("%.*s", (int)strcspn(value, "\n"), value)));
}

#define STORED(key, preset) assign_stored((char[ORW_FORMATTED]){""}, configuration, key, preset)

static orw_status derive_stored(const orw_config *config, const char *configuration, orw_config **stored) {
    const char *const keys[] = {STORED("reward", ""),
                                STORED("evaluate.rewards", ""),
                                STORED("reward.files", ""),
                                STORED("python.interpreter", orw_python_options[0].preset),
                                STORED("reward.timeout", orw_command_options[0].preset),
                                NULL};
    return orw_config_derive(config, keys, stored);
}

/* One of the files has changed, and the digest does not say which. */
static orw_status forget_files(orw_dictionary *version) {
    for (int i = 0; i < orw_dictionary_size(version); i++) {
        const char *key, *value;
        orw_dictionary_at(version, i, &key, &value);
        if (begins_with(key, ORW_PART "file"))
            ORW_CALL(orw_dictionary_set(version, key, "%s", ORW_FORMAT("unknown%s", strchr(value, ' '))));
    }
    return ORW_OK;
}

static orw_status infer_version(const orw_reward_host *stored, const orw_reward_term *term, const char *identity,
                                const char *columns, orw_dictionary *version) {
    if (orw_parts_list(stored, term, version) != ORW_OK) orw_dictionary_clear(version); /* its files may have moved */
    const char *today = orw_dictionary_get(version, "identity");
    if (today && strcmp(today, identity) != 0) ORW_CALL(forget_files(version));
    ORW_CALL(orw_dictionary_set(version, "kind", "%s", term->name));
    ORW_CALL(orw_dictionary_set(version, "argument", "%s", term->argument));
    ORW_CALL(orw_dictionary_set(version, "identity", "%s", identity));
    ORW_CALL(orw_dictionary_set(version, "use", "finished"));
    return orw_version_complete(version, stored->config, columns);
}

/* The digest never covered modules. Their times are no proof of a change, since a copy has new ones. */
static orw_status warn_of_newer_modules(const orw_reward_term *term, const char *result) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *files = NULL;
    char path[ORW_REWARD_ARGUMENT];
    struct stat made, module;
    orw_python_file(term->argument, path);
    ORW_CALL(orw_dictionary_create(&files));
    ORW_CALL(orw_imports_add(files, path, false));
    for (int i = 1; i < orw_dictionary_size(files); i++) {
        const char *file, *name;
        orw_dictionary_at(files, i, &file, &name);
        if (stat(result, &made) == 0 && stat(file, &module) == 0 && module.st_mtime > made.st_mtime)
            orw_warn("reward: %s is newer than %s, which has no record of it; if it gives other scores now, take "
                     "another --out",
                     name, result);
    }
    return ORW_OK;
}

/* `parents` is "reward = python DIGEST + brightness\nevaluate.rewards = ..", among other lines. */
static orw_status infer_versions(orw_scores *self, const char *result, const orw_config *stored, const char *parents) {
    const orw_reward_host host = {.config = stored, .scores = self};
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    orw_reward_term terms[2 * ORW_MOST_REWARDS];
    int count, trained;
    if (orw_external_terms(stored, terms, &count, &trained) != ORW_OK || count == 0) return ORW_OK;
    if (orw_scores_budget(self)) ORW_CALL(orw_model_load(result, &network, &values, NULL));
    const orw_columns *columns = network ? orw_network_columns(network) : NULL;
    for (int t = 0; t < count && (parents = strstr(parents, ORW_FORMAT(" %s ", terms[t].name))); t++) {
        ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *version = NULL;
        parents += strlen(terms[t].name) + 2;
        const char *identity = ORW_FORMAT("%.*s", (int)strcspn(parents, " \n"), parents);
        ORW_CALL(orw_dictionary_create(&version));
        ORW_CALL(infer_version(&host, &terms[t], identity, columns ? columns->text : NULL, version));
        ORW_CALL(orw_dictionary_set(version, "reward", "%s %d", self->reference, t + 1));
        ORW_CALL(orw_versions_add(&self->seen, version));
        if (strcmp(terms[t].name, "python") == 0 && !self->read_only)
            ORW_CALL(warn_of_newer_modules(&terms[t], result));
    }
    return ORW_OK;
}

/* Damaged files are reported where the results are inspected. */
orw_status orw_scores_migrate_versions(orw_scores *self) {
    const char *result = ORW_FORMAT("%s/runs/%s/policy.h5", self->folder, self->reference);
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL, *run = NULL;
    ORW_LOCAL(orw_config_destroy) orw_config *stored = NULL;
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_dictionary_create(&run));
    if (!orw_file_exists(result) || orw_run_file_provenance(result, about) != ORW_OK ||
        orw_run_file_provenance(ORW_FORMAT("%s/runs/%s/run.h5", self->folder, self->reference), run) != ORW_OK)
        return ORW_OK;
    const char *configuration = orw_dictionary_get(run, "configuration");
    const char *parents = orw_dictionary_get(about, "run.from");
    if (!configuration || !*configuration || !parents ||
        derive_stored(self->host->config, configuration, &stored) != ORW_OK)
        return ORW_OK;
    return infer_versions(self, result, stored, parents);
}
