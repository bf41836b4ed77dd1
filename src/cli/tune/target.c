/* target.c - the keys that --best-of stands for. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "tune.h"

/* Is one of `keys` given? With `defaults`, only another value than theirs counts. */
static bool has_any(const orw_dictionary *given, const orw_dictionary *defaults, const char *keys) {
    for (int i = 0; i < orw_dictionary_size(given); i++) {
        const char *key, *value;
        orw_dictionary_at(given, i, &key, &value);
        const char *usual = defaults ? orw_dictionary_get(defaults, key) : NULL;
        if (orw_is_choice(keys, key) && !(usual && strcmp(usual, value) == 0)) return true;
    }
    return false;
}

static bool is_positive(const orw_dictionary *keys, const char *key) {
    const char *value = orw_dictionary_get(keys, key);
    return value && atof(value) > 0;
}

/* Does the user choose the weights in another way? */
static bool has_other_weights(const orw_dictionary *given) {
    const char *method = orw_dictionary_get(given, "run.main.method");
    const char *limit = orw_dictionary_get(given, "weight.control_limit");
    return (method && strcmp(method, "orw") != 0) || (limit && strcmp(limit, "local") == 0) ||
           has_any(given, NULL, "weight.tau|finetune.calls");
}

/* Or what holds the run back, or the loss? Rounds on the base model's samples would ignore that. */
static bool has_other_loss(const orw_dictionary *given, const orw_dictionary *defaults) {
    return has_any(given, defaults,
                   "run.main.alpha|weight.target_ess|finetune.target_distance|weight.control_variate|"
                   "weight.control_limit|weight.normalise");
}

const char *orw_tune_kind_with_target(const char *kind, const orw_dictionary *given) {
    if (!orw_dictionary_get(given, "weight.best_of") && (has_other_weights(given) || has_other_loss(given, NULL)))
        return kind;
    if (strcmp(kind, "tune-latent") == 0) return "tune-latent" TUNE_TARGET;
    return strcmp(kind, "tune-folder") == 0 ? "tune-folder" TUNE_TARGET : kind;
}

/* For defaults that have no target. F gets an eighth of their samples. */
static orw_status add_target(orw_dictionary *keys) {
    int rounds = 0, batch = 0;
    ORW_CALL(orw_dictionary_int(keys, "finetune.rounds", 0, &rounds));
    ORW_CALL(orw_dictionary_int(keys, "finetune.batch", 0, &batch));
    ORW_CALL(orw_dictionary_set(keys, "weight.base_samples", "%d", MIN(1024, rounds * batch / 8)));
    ORW_CALL(orw_dictionary_set(keys, "weight.target_ess", "0.5"));
    return orw_dictionary_set(keys, "weight.control_limit", "clip");
}

/* Without a target, the weights still must not depend on the reward's scale. */
static orw_status lift_target(const orw_dictionary *given, orw_dictionary *keys) {
    ORW_CALL(orw_dictionary_set(keys, "weight.best_of", "0"));
    if (has_other_weights(given) || is_positive(keys, "weight.target_ess")) return ORW_OK;
    return orw_dictionary_set(keys, "weight.target_ess", "0.5");
}

/* Smaller batches give F fewer samples, since the whole run might otherwise go by in drawing them. */
static orw_status keep_base_rounds(const orw_dictionary *given, orw_dictionary *keys) {
    int usual = 0, batch = 0, samples = 0;
    ORW_CALL(orw_dictionary_int(keys, "finetune.batch", 0, &usual));
    ORW_CALL(orw_dictionary_int(given, "finetune.batch", usual, &batch));
    ORW_CALL(orw_dictionary_int(keys, "weight.base_samples", 0, &samples));
    if (samples == 0 || batch < 1 || batch >= usual) return ORW_OK;
    return orw_dictionary_set(keys, "weight.base_samples", "%d", MAX(samples / usual, 1) * batch);
}

/* About the share alpha of the samples stays the base model's, and the best of N loses only 1 / (N + 1) of its
 * comparisons. So the defaults' alpha would stop a run short of a higher target, and of the highest reward. */
static orw_status limit_alpha(const orw_dictionary *given, orw_dictionary *keys) {
    const double most = 2.4; /* alpha times N, as in tune-diffusion.conf; a third of it only costs digits variance */
    double usual = 0, asked = 0, alpha = 0;
    ORW_CALL(orw_dictionary_real(keys, "weight.best_of", 0, &usual));
    ORW_CALL(orw_dictionary_real(given, "weight.best_of", usual, &asked));
    ORW_CALL(orw_dictionary_real(keys, "run.main.alpha", 0, &alpha));
    if (asked > 0 && (asked <= usual || alpha * asked <= most)) return ORW_OK;
    return orw_dictionary_set(keys, "run.main.alpha", "%.2g", asked > 0 ? most / asked : 0);
}

orw_status orw_tune_set_target(const tune_request *request, const orw_dictionary *given, tune_settings *settings) {
    orw_dictionary *keys = settings->keys;
    const bool wanted = is_positive(given, "weight.best_of"), usual = is_positive(keys, "weight.best_of");
    if (settings->table && wanted)
        return orw_error(ORW_ERR_INPUT,
                         "--best-of: found the table %s, whose search looks for the best designs; expected a model or "
                         "pictures",
                         request->source);
    if (request->best_of == 1)
        return orw_error(ORW_ERR_INPUT,
                         "--best-of: found 1, which is the base model; expected 2 or more, or 0 for no limit");
    if (wanted && is_positive(given, "weight.tau"))
        return orw_error(ORW_ERR_INPUT, "weight.tau: found with --best-of, which chooses tau; expected one of them");
    if (orw_dictionary_get(keys, "weight.base_ess") && has_other_loss(given, keys))
        ORW_CALL(orw_dictionary_set(keys, "weight.base_ess", "0"));
    if (wanted && !usual && !orw_dictionary_get(keys, "weight.base_samples")) ORW_CALL(add_target(keys));
    const bool asked = orw_dictionary_get(given, "weight.best_of") && !settings->table;
    /* N takes the place of the defaults' distance. */
    if (asked) ORW_CALL(orw_dictionary_set(keys, "finetune.target_distance", "0"));
    if (asked && !has_other_weights(given) && !is_positive(given, "finetune.target_distance"))
        ORW_CALL(limit_alpha(given, keys));
    if (!wanted && usual && (orw_dictionary_get(given, "weight.best_of") || has_other_weights(given)))
        ORW_CALL(lift_target(given, keys));
    if (!wanted && orw_dictionary_get(given, "weight.tau") && orw_dictionary_get(keys, "weight.target_ess"))
        ORW_CALL(orw_dictionary_set(keys, "weight.target_ess", "0")); /* it would choose tau itself */
    ORW_CALL(keep_base_rounds(given, keys));
    /* A length that the user has chosen is spent. */
    const bool spends = request->calls || orw_dictionary_get(given, "finetune.rounds");
    if (!spends || !orw_dictionary_get(keys, "finetune.patience")) return ORW_OK;
    return orw_dictionary_set(keys, "finetune.patience", "0");
}
