/* controls.c - all runs of an experiment: those of its groups and, with --control, their controls. The control of a
 * run is the same fine-tuning without a reward. Runs share one where they can, and a group may have it already. */
#include <stdlib.h>

#include "frame.h"

static orw_status are_wanted(const orw_config *config, bool *wanted) {
    return orw_line_to_bool(orw_config_line_find(config, "run", "controls"), "run.controls", wanted);
}

/* These methods weigh all samples alike at tau = 0. The others are held against the paper's loss. */
static const char *control_method(const char *method) {
    return orw_is_choice("offline|trajectory", method) ? method : "orw";
}

/* A control needs none, nor does a run that trains nothing. */
static bool needs_no_control(const orw_member *run) {
    const char *method = orw_config_text(run->variant.config, "run.method");
    if (orw_is_choice("control|best_of_n", method)) return true;
    return strcmp(method, control_method(method)) == 0 && orw_config_real(run->variant.config, "weight.tau") == 0;
}

/* Equal weights would leave the control variate no gradient. With a target for the effective sample size, a control
 * gives unequal weights to random samples instead (loop/adapt.c), so it gets one if its run has a fixed tau. */
static bool needs_random_weights(const orw_config *run) {
    return orw_config_real(run, "weight.target_ess") == 0 && orw_config_real(run, "weight.control_variate") >= 1 &&
           strcmp(orw_config_text(run, "weight.control_limit"), "local") != 0;
}

/* The caller clears its variant, after a failure too. */
static orw_status make_control(const orw_config *config, const orw_member *run, orw_member *control) {
    const orw_config *own = run->variant.config;
    const char *method = control_method(orw_config_text(own, "run.method"));
    const int count = orw_dictionary_size(run->variant.override);
    char label[256] = "-tau0";
    *control = (orw_member){.group = "no-reward", .origin = run->origin};
    ORW_LOCAL(orw_free) char(*texts)[ORW_FORMATTED] = calloc((size_t)count, sizeof *texts);
    ORW_LOCAL(orw_free) const char **overrides = calloc((size_t)count + 3, sizeof *overrides);
    if (!texts || !overrides) return orw_error(ORW_ERR_SYSTEM, "no memory for the control of %s", run->path);
    overrides[0] = "weight.tau=0";
    orw_append(control->keys, sizeof control->keys, "%s %s", method, overrides[0]);
    int kept = 1;
    for (int i = 0; i < count; i++) {
        const char *key, *value;
        orw_dictionary_at(run->variant.override, i, &key, &value);
        if (orw_is_choice("run.method|run.alpha|run.seed|run.group|weight.tau", key) || orw_method_of_key(key))
            continue;
        orw_append(texts[i], sizeof *texts, "%s=%s", key, value);
        orw_append(control->keys, sizeof control->keys, " %s", texts[i]);
        orw_label_key(config, key, value, label);
        overrides[kept++] = texts[i];
    }
    if (needs_random_weights(own)) {
        overrides[kept] = "weight.target_ess=0.25";
        orw_append(control->keys, sizeof control->keys, " %s", overrides[kept]);
    }
    ORW_CALL(orw_variant_make(config, label, method, orw_config_real(own, "run.alpha"), orw_config_int(own, "run.seed"),
                              overrides, &control->variant));
    orw_append(control->name, sizeof control->name, "%s", control->variant.name);
    orw_append(control->path, sizeof control->path, "%s/%s", control->group, control->name);
    return orw_dictionary_set(control->variant.override, "run.group", "%s", control->group);
}

typedef struct walk {
    const orw_config *config;
    bool all; /* also the runs that are not chosen */
    orw_member_body body;
    void *context;
    orw_dictionary *needed; /* the digests of the controls that are chosen and not yet visited */
} walk;

/* A group brings its controls. A single run does not, since a line of --runs must select one run. */
static bool is_needed(const orw_config *config, const orw_member *run, const orw_member *control) {
    const bool named = orw_groups_names(config, control->path) || orw_groups_names(config, control->name);
    if (named || run->seed_by_request) return named;
    if (!run->by_request && (!*orw_groups_wanted(config) || orw_groups_names(config, control->group))) return true;
    return orw_groups_names(config, run->group);
}

static void clear_member(orw_member *run) {
    orw_variant_clear(&run->variant);
}

static orw_status note_control(void *context, const orw_member *run) {
    const walk *self = context;
    ORW_LOCAL(clear_member) orw_member control = {0};
    if (needs_no_control(run)) return ORW_OK;
    ORW_CALL(make_control(self->config, run, &control));
    if (!is_needed(self->config, run, &control)) return ORW_OK;
    return orw_dictionary_set(self->needed, VARIANT_DIGEST(&control.variant), "yes");
}

static orw_status visit_run(void *context, const orw_member *found) {
    const walk *self = context;
    const char *digest = VARIANT_DIGEST(&found->variant);
    orw_member run = *found;
    run.chosen |= orw_dictionary_get(self->needed, digest) != NULL;
    orw_dictionary_remove(self->needed, digest);
    return self->all || run.chosen ? self->body(self->context, &run) : ORW_OK;
}

static orw_status visit_control(void *context, const orw_member *run) {
    const walk *self = context;
    ORW_LOCAL(clear_member) orw_member control = {0};
    if (needs_no_control(run)) return ORW_OK;
    ORW_CALL(make_control(self->config, run, &control));
    control.by_request = true; /* so that it is only a name unless it is chosen, which happens once */
    return visit_run(context, &control);
}

static orw_status each(const orw_config *config, bool all, orw_member_body body, void *context) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *needed = NULL;
    bool controls;
    ORW_CALL(are_wanted(config, &controls));
    ORW_CALL(orw_dictionary_create(&needed));
    walk self = {config, all, body, context, needed};
    if (controls) ORW_CALL(orw_groups_declared(config, note_control, &self));
    ORW_CALL(orw_groups_declared(config, visit_run, &self));
    return controls ? orw_groups_declared(config, visit_control, &self) : ORW_OK;
}

orw_status orw_groups_each(const orw_config *config, orw_member_body body, void *context) {
    return each(config, true, body, context);
}

orw_status orw_groups_chosen(const orw_config *config, orw_member_body body, void *context) {
    return each(config, false, body, context);
}
