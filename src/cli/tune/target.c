/* target.c - the keys that --best-of stands for. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/home.h"
#include "tune.h"

static bool has_any(const orw_dictionary *given, const char *keys) {
    for (int i = 0; i < orw_dictionary_size(given); i++) {
        const char *key, *value;
        orw_dictionary_at(given, i, &key, &value);
        if (orw_is_choice(keys, key)) return true;
    }
    return false;
}

/* Does the user choose the weights in another way? */
static bool has_other_weights(const orw_dictionary *given) {
    const char *method = orw_dictionary_get(given, "run.main.method");
    const char *limit = orw_dictionary_get(given, "weight.control_limit");
    return (method && strcmp(method, "orw") != 0) || (limit && strcmp(limit, "local") == 0) ||
           has_any(given, "weight.tau|finetune.calls");
}

/* Or what holds the run back, or the loss? Rounds on the base model's samples would ignore that. */
static bool has_other_loss(const tune_request *request, const orw_dictionary *given) {
    return request->alpha || has_any(given, "run.main.alpha|weight.target_ess|finetune.target_distance|"
                                            "weight.control_variate|weight.control_limit|weight.normalise");
}

/* In place of those of tune-latent.conf, or of an earlier version. */
static orw_status read_target_defaults(tune_settings *settings) {
    ORW_LOCAL(orw_free) char *base = strdup(orw_dictionary_get(settings->keys, "base.init"));
    if (!base) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    settings->begun_by_0_4 = false;
    orw_dictionary_clear(settings->keys);
    orw_format(settings->defaults, "%s/examples/tune-target.conf", orw_source_directory());
    ORW_CALL(orw_tune_read_keys(settings->defaults, settings->keys));
    return orw_dictionary_set(settings->keys, "base.init", "%s", base);
}

static orw_status set_for_latents(const tune_request *request, const orw_dictionary *given, tune_settings *settings) {
    if (!orw_dictionary_get(given, "weight.best_of")) {
        if (settings->begun_without_target && !settings->begun_by_0_4)
            orw_log("this run keeps the defaults of version 0.5.0; another --out gets those that keep more diversity");
        if (settings->begun_without_target) return ORW_OK;
        if (has_other_weights(given) || has_other_loss(request, given))
            return orw_dictionary_set(settings->keys, "weight.best_of", "0");
    }
    ORW_CALL(read_target_defaults(settings));
    return has_other_loss(request, given) ? orw_dictionary_set(settings->keys, "weight.base_ess", "0") : ORW_OK;
}

/* For defaults that have no target. It takes the place of their distance, and F gets an eighth of their samples. */
static orw_status add_target(orw_dictionary *keys) {
    int rounds = 0, batch = 0;
    ORW_CALL(orw_dictionary_int(keys, "finetune.rounds", 0, &rounds));
    ORW_CALL(orw_dictionary_int(keys, "finetune.batch", 0, &batch));
    ORW_CALL(orw_dictionary_set(keys, "weight.base_samples", "%d", MIN(1024, rounds * batch / 8)));
    ORW_CALL(orw_dictionary_set(keys, "weight.target_ess", "0.5"));
    ORW_CALL(orw_dictionary_set(keys, "weight.control_limit", "clip"));
    return orw_dictionary_set(keys, "finetune.target_distance", "0");
}

orw_status orw_tune_set_target(const tune_request *request, orw_dictionary *given, tune_settings *settings) {
    orw_dictionary *keys = settings->keys;
    if (request->best_of >= 0) ORW_CALL(orw_dictionary_set(given, "weight.best_of", "%d", request->best_of));
    const char *asked = orw_dictionary_get(given, "weight.best_of");
    const bool wanted = asked && strcmp(asked, "0") != 0;
    if (settings->table && wanted)
        return orw_error(ORW_ERR_INPUT,
                         "--best-of: found the table %s, whose search looks for the best designs; expected a model or "
                         "pictures",
                         request->source);
    if (settings->latent)
        ORW_CALL(set_for_latents(request, given, settings));
    else if (!orw_dictionary_get(keys, "weight.best_of"))
        ORW_CALL(wanted ? add_target(keys) : ORW_OK);
    else if (!asked && has_other_weights(given))
        ORW_CALL(orw_dictionary_set(keys, "weight.best_of", "0"));
    /* A length that the user has chosen is spent. */
    const bool spends = request->calls || orw_dictionary_get(given, "finetune.rounds");
    if (!spends || !orw_dictionary_get(keys, "finetune.patience")) return ORW_OK;
    return orw_dictionary_set(keys, "finetune.patience", "0");
}
