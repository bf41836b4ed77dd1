/* basis.c - the basis of a run: its data, models, rewards and measures. Where groups set keys of these, the driver
 * works once for each basis, on a configuration that has its values. What such a key reaches lies in a place of its
 * own, base-pretrain.updates100 beside base; all else is shared. Names only keep results apart: whether one is fresh,
 * its identity says. */
#include <ctype.h>

#include "base/redact.h"
#include "frame.h"

bool orw_is_axis(const orw_option *option) {
    /* Groups of samples are compared within a shard: a run may need another cut than the models it is made from. */
    if (strcmp(option->key, "parallel.shards") == 0) return true;
    /* Adapters are laid around the base model once, for all runs on a basis. */
    if (begins_with(option->key, "lora.") || begins_with(option->key, "run.")) return false;
    return option->stage && orw_option_decides(option, ORW_STAGE_FINETUNE);
}

bool orw_is_basis_key(const orw_config *config, const char *key, const char *value) {
    if (begins_with(key, "run.") || begins_with(key, "solver.") || orw_is_axis(orw_config_option(config, key)))
        return false;
    /* Scenes are measured by all their readers, so a run may take any of them for its reward. */
    const bool scenes = orw_config_has(config, "run.adapters");
    return !(scenes && strcmp(key, "reward") == 0 && orw_is_choice("alignment|detection|preference", value));
}

/* Can the key change what lies in `sub` and depends on `stages`? Everything is made from the data, and an evaluation
 * from all models. Keys that name files decide no stage: what is in the files counts. */
static bool reaches(const orw_option *option, const char *sub, const char *stages) {
    if (strstr(stages, ORW_STAGE_EVALUATE) || orw_option_decides(option, ORW_STAGE_DATA)) return true;
    if (orw_option_decides(option, NULL)) return orw_option_decides(option, stages);
    if (strcmp(option->key, "autoencoder.init") == 0 && strcmp(sub, "base") == 0) return true;
    if (ends_with(option->key, ".init")) return strcmp(option->key, ORW_FORMAT("%s.init", sub)) == 0;
    return begins_with(option->key, "pretrain.") ? strcmp(sub, "base") == 0 : option->type == ORW_TEXT;
}

void orw_label_append(char *label, size_t capacity, const char *name, const char *value) {
    char word[ORW_FORMATTED];
    orw_label_word(word, value);
    orw_append(label, capacity, "-%s%s", strcmp(name, "reward") == 0 && isalpha((unsigned char)*word) ? "" : name,
               word);
}

void orw_label_key(const orw_config *config, const char *key, const char *value, char label[256]) {
    const char *dot = strchr(key, '.');
    if (strcmp(key, "run.adapters") != 0)
        orw_label_append(label, 256, dot && !orw_is_basis_key(config, key, value) ? dot + 1 : key, value);
    else if (strcmp(value, "true") == 0)
        orw_append(label, 256, "-lora");
}

static bool departs(const orw_config *common, const orw_config *config, const char *key) {
    const char *value = orw_config_raw(config, key);
    return strcmp(value, orw_config_raw(common, key)) != 0 && orw_is_basis_key(config, key, value);
}

char *orw_basis_name(const orw_config *common, const orw_config *config, const char *sub, const char *stages,
                     char name[ORW_BASIS_NAME]) {
    const orw_option *option;
    snprintf(name, ORW_BASIS_NAME, "%s", sub);
    for (int i = 0; (option = orw_config_option_at(config, i)); i++)
        if (departs(common, config, option->key) && reaches(option, sub, stages))
            orw_label_append(name, ORW_BASIS_NAME, option->key, orw_config_raw(config, option->key));
    return name;
}

/* `labels` has for each one the digest of what it stands for, and behind that where it was first found. */
static orw_status claim_label(orw_dictionary *labels, const char *label, uint64_t meaning, const char *origin) {
    const char *digest = ORW_FORMAT("%016llx", (unsigned long long)meaning), *known = orw_dictionary_get(labels, label);
    if (!known) return orw_dictionary_set(labels, label, "%s%s", digest, origin);
    if (begins_with(known, digest)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found other values than at %s, which are written alike in the names of folders, %s; "
                     "expected values that differ in letters or digits, or one of them in another --out",
                     origin, known + strlen(digest), label + 1);
}

orw_status orw_basis_check(const orw_config *common, const orw_config *config, const char *origin,
                           orw_dictionary *labels) {
    char whole[ORW_BASIS_NAME] = "";
    uint64_t all = 0;
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        if (!departs(common, config, option->key)) continue;
        const char *key = option->key, *value = orw_config_raw(config, key);
        const uint64_t one = orw_digest(value, strlen(value), orw_digest(key, strlen(key), 0));
        char part[ORW_BASIS_NAME] = "";
        orw_label_append(part, sizeof part, key, value);
        orw_label_append(whole, sizeof whole, key, value);
        all += one;
        /* A model's folder is named by some of the keys alone. */
        if (!orw_option_decides(option, ORW_STAGE_EVALUATE)) ORW_CALL(claim_label(labels, part, one, origin));
    }
    return *whole ? claim_label(labels, whole, all, origin) : ORW_OK;
}

/* Is it a key of the basis that the run's group sets? */
static bool is_own(const orw_variant *variant, const orw_option *option) {
    const char *value = orw_dictionary_get(variant->override, option->key);
    return value && orw_is_basis_key(variant->config, option->key, value);
}

orw_status orw_basis_describe(const orw_program *program, const orw_variant *variant, orw_dictionary *about) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(variant->config, i)); i++) {
        /* The base model's evaluation is named after such a value too, and has no overrides that say so. */
        const char *value = orw_config_raw(variant->config, option->key);
        if (departs(program->common, variant->config, option->key) && strchr(value, '/'))
            ORW_CALL(orw_dictionary_set(about, ORW_FORMAT("run.%s", option->key), "%s", value));
        if (!is_own(variant, option)) continue;
        ORW_CALL(orw_dictionary_set(about, "run.reference", "%s", REFERENCE_OF(program, variant->config)));
        if (reaches(option, "base", ORW_STAGE_BASE))
            ORW_CALL(orw_dictionary_set(about, "run.pretrained", "%s",
                                        BASIS_NAME(program->common, variant->config, "base", ORW_STAGE_BASE)));
    }
    return ORW_OK;
}

orw_status orw_basis_config(const orw_config *common, const orw_variant *variant, orw_config **config) {
    const orw_option *option;
    ORW_CALL(orw_config_derive(common, (const char *const[]){NULL}, config));
    for (int i = 0; (option = orw_config_option_at(*config, i)); i++)
        if (is_own(variant, option))
            ORW_CALL(orw_config_set(*config,
                                    ORW_FORMAT("%s=%s", option->key, orw_config_raw(variant->config, option->key))));
    return ORW_OK;
}
