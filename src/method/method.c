/* method.c - the register of methods, the options they share. */
#include "method.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/config_defaults.h"
#include "store/store.h"

const orw_option orw_method_options[] = {
    {"weight.tau", ORW_REAL, "1/reward", "1", 0, 1e6, NULL, "inverse temperature: w = exp(tau r)", ORW_STAGE_FINETUNE},
    {"weight.normalise", ORW_CHOICE, "", "none", 0, 0, "none|mean|prompt",
     "none: raw weights, as in the paper; mean: divide by the batch's mean; prompt: divide by each prompt's mean "
     "(needs two samples per prompt), so that hard prompts count as much as easy ones",
     ORW_STAGE_FINETUNE},
    {"weight.control_variate", ORW_REAL, "", "0", 0, 4, NULL,
     "strength of the control variate, for one more forward pass: w |v - u|^2 becomes (w - b) |v - u|^2 + b |v - "
     "v_old|^2, with b this multiple of the mean weight. 0: the paper's loss; 1 removes the drift of self-training, "
     "and "
     "more reverses it (docs/methods.md)",
     ORW_STAGE_FINETUNE},
    {"weight.control_limit", ORW_CHOICE, "", "none", 0, 0, "none|stable|local|clip",
     "keeps the control variate from diverging in long runs. clip: an error with a negative weight is clipped a little "
     "above the base model's. stable: b is at most the smallest weight plus alpha; for normalised weights. local: b is "
     "the expected weight at x_t; scores every sample again in every update, and can drift in long runs "
     "(docs/methods.md)",
     ORW_STAGE_FINETUNE},
    {"advantage.of", ORW_CHOICE, "", "prompt", 0, 0, "prompt|batch|exponential",
     "how rewards become advantages. prompt: standardised per prompt (over the batch if there are none); batch: over "
     "the batch; exponential: exp(tau r), as in orw. dgpo standardises within its groups",
     ORW_STAGE_FINETUNE},
    {.key = NULL}};

#define ENTRY(name) &orw_method_##name,
static const orw_method *const methods[] = {ORW_METHODS(ENTRY)};
static const orw_option *const own[] = {ORW_METHODS(ORW_METHOD_TABLE)};
enum { METHODS = sizeof methods / sizeof methods[0] };

const char *orw_method_name(int i) {
    return i >= 0 && i < METHODS ? methods[i]->name : NULL;
}

const char *orw_method_help(int i) {
    return i >= 0 && i < METHODS ? methods[i]->help : NULL;
}

static orw_normalise normalise_from(const char *word) {
    if (strcmp(word, "mean") == 0) return ORW_NORMALISE_MEAN;
    return strcmp(word, "prompt") == 0 ? ORW_NORMALISE_PROMPT : ORW_NORMALISE_NONE;
}

static orw_control_limit limit_from(const char *word) {
    if (strcmp(word, "local") == 0) return ORW_LIMIT_LOCAL;
    if (strcmp(word, "clip") == 0) return ORW_LIMIT_CLIP;
    return strcmp(word, "stable") == 0 ? ORW_LIMIT_STABLE : ORW_LIMIT_NONE;
}

static orw_advantage advantage_from(const char *word) {
    if (strcmp(word, "exponential") == 0) return ORW_ADVANTAGE_EXPONENTIAL;
    return strcmp(word, "batch") == 0 ? ORW_ADVANTAGE_BATCH : ORW_ADVANTAGE_PROMPT;
}

static orw_status keep_reals(orw_method *self, const orw_config *config, const orw_option *option) {
    int count = 0;
    for (const orw_option *o = option; o->key; o++) count += o->type == ORW_REAL;
    if (!count) return ORW_OK;
    double *kept = self->own = malloc((size_t)count * sizeof *kept);
    if (!kept) return orw_error(ORW_ERR_SYSTEM, "no memory for a method");
    for (; option->key; option++)
        if (option->type == ORW_REAL) *kept++ = orw_config_real(config, option->key);
    return ORW_OK;
}

orw_status orw_method_make(const char *name, double alpha, const orw_config *config, orw_method *method) {
    *method = (orw_method){.name = name};
    for (int i = 0; i < METHODS; i++)
        if (strcmp(methods[i]->name, name) == 0) {
            *method = *methods[i];
            method->alpha = alpha;
            method->tau = orw_config_real(config, "weight.tau");
            method->normalise = normalise_from(orw_config_text(config, "weight.normalise"));
            method->control_variate = orw_config_real(config, "weight.control_variate");
            method->limit = limit_from(orw_config_text(config, "weight.control_limit"));
            method->advantage = advantage_from(orw_config_text(config, "advantage.of"));
            orw_status status = keep_reals(method, config, own[i]);
            if (status == ORW_OK && method->open) status = method->open(method, config);
            if (status != ORW_OK) orw_method_clear(method);
            return status;
        }
    return orw_error(ORW_ERR_INPUT, "method: found '%s', expected one of those that orw info lists", name);
}

const char *orw_method_of_key(const char *key) {
    const size_t length = strcspn(key, "=");
    for (int i = 0; i < METHODS; i++)
        for (const orw_option *o = own[i]; o->key; o++)
            if (strlen(o->key) == length && strncmp(o->key, key, length) == 0) return methods[i]->name;
    return NULL;
}

orw_status orw_method_settle(const char *name, orw_config *config) {
    for (int i = 0; i < METHODS; i++)
        for (const orw_option *o = own[i]; o->key && strcmp(methods[i]->name, name) != 0; o++) {
            char assignment[160];
            snprintf(assignment, sizeof assignment, "%s=%s", o->key, orw_config_preset(config, o->key));
            ORW_CALL(orw_config_set(config, assignment));
        }
    return ORW_OK;
}

static orw_status need_samples(const char *what, const orw_plan *plan, int groups) {
    if (plan->batch >= 2 * groups) return ORW_OK;
    if (groups == 1)
        return orw_error(ORW_ERR_INPUT, "finetune.batch: found %d, expected at least 2 samples for %s", plan->batch,
                         what);
    return orw_error(ORW_ERR_INPUT,
                     "finetune.batch: found %d, expected at least %d, two samples of each of %d prompts, for %s",
                     plan->batch, 2 * groups, groups, what);
}

orw_status orw_method_fits(const orw_method *method, const orw_plan *plan, int groups) {
    const bool exponential = !method->compares || method->advantage == ORW_ADVANTAGE_EXPONENTIAL;
    if (method->chooses) ORW_CALL(need_samples(method->name, plan, groups));
    if (exponential && method->normalise == ORW_NORMALISE_PROMPT)
        ORW_CALL(need_samples("weight.normalise = prompt", plan, groups));
    if (exponential && method->normalise == ORW_NORMALISE_MEAN)
        ORW_CALL(need_samples("weight.normalise = mean", plan, 1));
    if (method->control_variate > 0) ORW_CALL(need_samples("weight.control_variate", plan, 1));
    if (!exponential && !method->group) {
        const bool by_prompt = method->advantage == ORW_ADVANTAGE_PROMPT && groups > 1;
        ORW_CALL(need_samples(by_prompt ? "advantage.of = prompt (or batch there)" : "advantages", plan,
                              by_prompt ? groups : 1));
    }
    if (method->group && plan->per_shard % (groups * method->group))
        return orw_error(
            ORW_ERR_INPUT,
            "finetune.batch / parallel.shards, the samples of a shard: found %d / %d = %d, expected a multiple "
            "of %d, since %s compares %d samples of each of %d prompts in a shard (%s.group)",
            plan->batch, plan->shards, plan->per_shard, groups * method->group, method->name, method->group, groups,
            method->name);
    return ORW_OK;
}

int orw_method_column_count(const orw_method *method) {
    int count = 0;
    while (method->columns && method->columns[count].name) count++;
    return count;
}

void orw_method_clear(orw_method *method) {
    free(method->own);
    method->own = NULL;
}
