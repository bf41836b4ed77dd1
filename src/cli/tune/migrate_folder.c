/* migrate_folder.c - versions 0.4.0 and 0.5.0 did not record the defaults in tune.conf, so its keys serve as those
 * (tests/cli/tune_begun.t, tests/released). */
#include <string.h>
#include <strings.h>

#include "base/text.h"
#include "tune.h"

/* orw.tune had another name for the file that stands for its function. */
static orw_status rename_function(orw_dictionary *keys) {
    static const char file[] = "pickled_reward.py";
    const char *reward = orw_dictionary_get(keys, "reward"), *name = reward ? strstr(reward, file) : NULL;
    if (!name) return ORW_OK;
    return orw_dictionary_set(keys, "reward", "%.*sfunction.py%s", (int)(name - reward), reward, name + strlen(file));
}

orw_status orw_tune_migrate_folder(const char *text, tune_folder *folder) {
    folder->of_0_4 = !strstr(text, "\n# The defaults are those of version 0.5.");
    ORW_CALL(rename_function(folder->keys));
    return orw_dictionary_add(folder->defaults, folder->keys);
}

static orw_status migrate_0_4(orw_dictionary *defaults) {
    const char *clamp = orw_dictionary_get(defaults, "finetune.clamp"),
               *data = orw_dictionary_get(defaults, "data.set");
    if (clamp && strcasecmp(clamp, "true") == 0)
        orw_warn("version 0.4.0 evaluated pictures with pixels beyond -1 and 1; if those mislead your reward, the "
                 "comparison in this folder is wrong, and another --out gives the right one");
    /* It took a last column `reward` for a design variable. */
    return data && begins_with(data, "table:") ? orw_dictionary_set(defaults, "data.drop", "%s", "") : ORW_OK;
}

orw_status orw_tune_migrate_defaults(const orw_dictionary *todays, tune_folder *folder) {
    /* Only the command line has ever changed these, so they do not outlast their options. */
    static const char *const options[] = {
        "reward",          "reward.text",       "run.main.seed",      "base.prompts", "python.interpreter",
        "data.fix",        "data.types",        "data.drop",          "data.scores",  "experiment.name",
        "checkpoint.keep", "checkpoint.rounds", "finetune.call_limit"};
    for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
        const char *value = orw_dictionary_get(todays, options[i]);
        if (value) ORW_CALL(orw_dictionary_set(folder->defaults, options[i], "%s", value));
        if (!value) orw_dictionary_remove(folder->defaults, options[i]);
    }
    return folder->of_0_4 ? migrate_0_4(folder->defaults) : ORW_OK;
}
