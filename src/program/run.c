/* run.c - what one run is: a name and what it overrides of the program's configuration; what its files say of it. */
#include "frame.h"

#define METHOD_CHOICE(name) "|" #name
const orw_option orw_run_options[] = {
    {"run.method", ORW_CHOICE, "", "none", 0, 0, "none" ORW_METHODS(METHOD_CHOICE),
     "the method of a run; set by `method` in its group, [run.NAME]", ORW_STAGE_FINETUNE},
    {"run.alpha", ORW_REAL, "", "0", 0, 1e9, NULL, "its weight of |v - v_ref|^2; set by `alpha` in its group",
     ORW_STAGE_FINETUNE},
    {"run.seed", ORW_INT, "", "0", 0, 2147483647, NULL,
     "its seed, which evaluation does not use; set by `seed` in its group", ORW_STAGE_FINETUNE},
    {.key = NULL}};

static const orw_option *const finetune_tables[] = {orw_train_options,
                                                    orw_pretrain_options,
                                                    orw_solver_options,
                                                    orw_method_options,
                                                    orw_run_options,
                                                    ORW_METHODS(ORW_METHOD_TABLE) orw_finetune_options,
                                                    NULL};
const orw_option_group orw_finetune_tables = {{.help = "the keys of fine-tuning"}, finetune_tables};

bool orw_is_method(const char *name) {
    return orw_is_choice(&ORW_METHODS(METHOD_CHOICE)[1], name);
}

static orw_status override(orw_variant *variant, const char *assignment) {
    const char *key = ORW_FORMAT("%.*s", (int)strcspn(assignment, "="), assignment);
    ORW_CALL(orw_config_set(variant->config, assignment));
    return orw_dictionary_set(variant->override, key, "%s", orw_config_raw(variant->config, key));
}

/* Nothing is overridden yet. */
static orw_status begin(const orw_config *from, orw_variant *variant) {
    *variant = (orw_variant){.config = NULL};
    orw_status status = orw_config_derive(from, (const char *const[]){NULL}, &variant->config);
    if (status == ORW_OK) status = orw_dictionary_create(&variant->override);
    if (status != ORW_OK) orw_variant_clear(variant);
    return status;
}

static orw_status fill(const char *label, const char *method, double alpha, int seed, const char *const *more,
                       orw_variant *variant) {
    char text[ORW_REAL_CHARACTERS];
    orw_real_text(alpha, text);
    ORW_CALL(override(variant, ORW_FORMAT("run.method=%s", method)));
    ORW_CALL(override(variant, ORW_FORMAT("run.alpha=%s", text)));
    ORW_CALL(override(variant, ORW_FORMAT("run.seed=%d", seed)));
    for (; more && *more; more++) ORW_CALL(override(variant, *more));
    const int setting = snprintf(variant->setting, sizeof variant->setting, "%s%s", method, label);
    const int name = snprintf(variant->name, sizeof variant->name, "%s%s-alpha%s-seed%d", method, label, text, seed);
    if (setting >= (int)sizeof variant->setting || name >= (int)sizeof variant->name)
        return orw_error(ORW_ERR_INPUT, "the name of a run is too long: %s", variant->name);
    return orw_method_settle(method, variant->config);
}

orw_status orw_variant_make(const orw_config *from, const char *label, const char *method, double alpha, int seed,
                            const char *const *more, orw_variant *variant) {
    ORW_CALL(begin(from, variant));
    const orw_status status = fill(label, method, alpha, seed, more, variant);
    if (status != ORW_OK) orw_variant_clear(variant);
    return status;
}

orw_status orw_variant_base(const orw_program *program, const orw_config *from, orw_variant *variant) {
    ORW_CALL(begin(from, variant));
    orw_basis_name(program->common, from, "base", ORW_STAGE_EVALUATE, variant->name);
    snprintf(variant->setting, sizeof variant->setting, "base");
    return ORW_OK;
}

bool orw_variant_starts_alike(const orw_variant *variant) {
    for (int i = 0; i < orw_dictionary_size(variant->override); i++) {
        const char *key, *value;
        orw_dictionary_at(variant->override, i, &key, &value);
        if (begins_with(key, "solver.") || strcmp(key, "reward") == 0) return false;
    }
    return true;
}

unsigned long long orw_variant_digest(const orw_variant *variant) {
    const orw_dictionary *override = variant->override;
    uint64_t sum = 0;
    for (int i = 0; i < orw_dictionary_size(override); i++) {
        const char *key, *value;
        orw_dictionary_at(override, i, &key, &value);
        if (strcmp(key, "run.group") != 0) sum += orw_digest(value, strlen(value), orw_digest(key, strlen(key), 0));
    }
    return sum;
}

void orw_variant_clear(orw_variant *variant) {
    orw_dictionary_destroy(&variant->override);
    orw_config_destroy(&variant->config);
}

/* run.decides, keys with blanks between. Before a key, ! says that the run's group sets it; * that it decides data or a
 * model, which runs on bases of their own cannot be compared by. */
static orw_status tell_deciding(const orw_variant *variant, orw_dictionary *about) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(variant->config, i)); i++) {
        const bool of_basis = orw_dictionary_get(about, "run.reference") &&
                              !orw_option_decides(option, ORW_STAGES_OF_RUN) &&
                              (orw_option_decides(option, NULL) || ends_with(option->key, ".init"));
        if (begins_with(option->key, "run.") || !(of_basis || orw_key_decides_run(variant->config, option->key)))
            continue;
        const char *mark = orw_dictionary_get(variant->override, option->key) ? "!" : of_basis ? "*" : "";
        const char *before = orw_dictionary_get(about, "run.decides");
        ORW_CALL(orw_dictionary_set(about, "run.decides", "%s%s%s%s", before ? before : "", before ? " " : "", mark,
                                    option->key));
    }
    return ORW_OK;
}

/* `orw sample` draws from a policy as it was evaluated. */
static orw_status describe_solver(const orw_config *config, orw_dictionary *about) {
    static const char *const keys[] = {"solver.kind",  "solver.steps", "solver.tolerance",
                                       "solver.shift", "solver.clip",  "solver.threshold"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        ORW_CALL(orw_dictionary_set(about, keys[i], "%s", orw_config_raw(config, keys[i])));
    return ORW_OK;
}

static orw_status describe_variant(const orw_program *program, const orw_variant *variant, orw_dictionary *about) {
    ORW_CALL(orw_basis_describe(program, variant, about));
    ORW_CALL(tell_deciding(variant, about));
    ORW_CALL(describe_solver(variant->config, about));
    ORW_CALL(orw_dictionary_set(about, "run.name", "%s", variant->name));
    ORW_CALL(orw_dictionary_set(about, "run.setting", "%s", variant->setting));
    for (const orw_option *option = orw_run_options; option->key; option++)
        ORW_CALL(orw_dictionary_set(about, option->key, "%s", orw_config_raw(variant->config, option->key)));
    ORW_CALL(orw_dictionary_set(about, "run.tau", "%s", orw_config_raw(variant->config, "weight.tau")));
    for (int i = 0; i < orw_dictionary_size(variant->override); i++) {
        const char *key, *value;
        orw_dictionary_at(variant->override, i, &key, &value);
        ORW_CALL(orw_dictionary_set(about, begins_with(key, "run.") ? key : ORW_FORMAT("run.%s", key), "%s", value));
    }
    return ORW_OK;
}

orw_status orw_program_about_run(const orw_program *program, const orw_variant *variant, orw_dictionary **about) {
    ORW_CALL(orw_dictionary_create(about));
    orw_status status = orw_dictionary_add(*about, program->about);
    if (status == ORW_OK) status = describe_variant(program, variant, *about);
    if (status != ORW_OK) orw_dictionary_destroy(about);
    return status;
}

orw_status orw_method_of_run(const orw_config *config, orw_method *method) {
    return orw_method_make(orw_config_text(config, "run.method"), orw_config_real(config, "run.alpha"), config, method);
}
