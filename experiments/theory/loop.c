/* loop.c - pre-trained fields for known distributions, and fine-tuning runs of the real loop on them. */
#include "theory.h"

const char *const problem_names[PROBLEMS] = {"points", "gaussian", "mixture"};

orw_status theory_load(theory *self, const char *file, const char *key, orw_model *model) {
    const char *path = ORW_FORMAT("%s/%s", self->program->output, file);
    ORW_CALL(orw_comm_agree(self->program->comm, orw_model_load(path, &model->network, &model->values, model->digest)));
    return key ? orw_dictionary_set(self->about, key, "%s", model->digest) : ORW_OK;
}

/* ---------------------------------------------------------------- mixtures and their bases ---------------------- */

orw_status mixture_read(theory *self, int problem) {
    const orw_config *config = self->config;
    mixture *q = &self->q[problem];
    if (problem == GAUSSIAN) {
        *q = (mixture){
            config, 1, 1, {1}, {orw_config_real(config, "theory.mu")}, orw_config_real(config, "theory.sigma")};
        return ORW_OK;
    }
    const char *at = ORW_FORMAT("%s.at", problem_names[problem]),
               *shares = ORW_FORMAT("%s.shares", problem_names[problem]);
    *q = (mixture){config, .D = PLANE,
                   .deviation = problem == POINTS ? 0 : orw_config_real(config, "mixture.deviation")};
    int numbers = orw_config_reals(config, at, POINTS_MOST * PLANE, q->at);
    q->components = orw_config_reals(config, shares, POINTS_MOST, q->share);
    if (q->components < 2 || q->components > POINTS_MOST || numbers != q->components * PLANE)
        return orw_error(ORW_ERR_INPUT, "%s, %s: found %d numbers and %d shares, expected x and y of 2 to %d points",
                         at, shares, numbers, q->components, POINTS_MOST);
    if (mean_of(q->share, q->components) <= 0)
        return orw_error(ORW_ERR_INPUT, "%s: found only zeros, expected a positive sum", shares);
    normalise(q->components, q->share);
    for (int i = 0; i < numbers && problem == POINTS; i++) self->points[i] = (float)q->at[i];
    return ORW_OK;
}

void mixture_draw(const mixture *q, orw_stream *stream, float *x) {
    double left = orw_stream_uniform(stream);
    int k = 0;
    while (k < q->components - 1 && (left -= q->share[k]) > 0) k++;
    orw_stream_normals(stream, x, q->D);
    for (size_t j = 0; j < q->D; j++) x[j] = (float)(q->at[(size_t)k * q->D + j] + q->deviation * x[j]);
}

static void draw_one(const void *context, orw_stream *stream, float *x1, int *condition) {
    (void)condition;
    mixture_draw(context, stream, x1);
}

static orw_status describe(const void *context, orw_dictionary *description) {
    const mixture *q = context;
    ORW_CALL(orw_dictionary_set(description, "kind", "mlp"));
    ORW_CALL(orw_dictionary_set(description, "dimension", "%zu", q->D));
    ORW_CALL(orw_dictionary_set(description, "hidden", "%s", orw_config_raw(q->config, "theory.hidden")));
    return orw_dictionary_set(description, "time_features", "%d", orw_config_int(q->config, "theory.time_features"));
}

orw_status theory_base(theory *self, const char *name, const mixture *q, const orw_config *config, orw_model *base) {
    const orw_generator generator = {
        .context = q, .height = 1, .width = 1, .channels = (int)q->D, .draw = draw_one, .describe = describe};
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    char parents[PARENTS] = "";
    orw_append(parents, PARENTS, "deviation = %.17g\n", q->deviation);
    for (int k = 0; k < q->components; k++) {
        orw_append(parents, PARENTS, "component = %.9g", q->share[k]);
        for (size_t j = 0; j < q->D; j++) orw_append(parents, PARENTS, " %.9g", q->at[(size_t)k * q->D + j]);
        orw_append(parents, PARENTS, "\n");
    }
    ORW_CALL(orw_program_place_of(self->program, ORW_FORMAT("bases/%s", name), ORW_STAGE_BASE, parents, config,
                                  self->program->about, &place));
    ORW_CALL(orw_pretrain_generator(&place, &generator, base));
    return orw_dictionary_set(self->about, ORW_FORMAT("base.%s", name), "%s", base->digest);
}

/* ---------------------------------------------------------------- settings and their runs ----------------------- */

orw_status setting_open(theory *self, int problem, setting *plan) {
    const orw_config *config = self->config;
    *plan = (setting){.problem = problem,
                      .method = "orw",
                      .rounds = 1,
                      .draws = orw_config_int(config, "theory.draws"),
                      .updates_per_draw = orw_config_int(config, "theory.updates_per_draw"),
                      .batch = orw_config_int(config, "theory.batch"),
                      .ema = orw_config_real(config, "theory.ema"),
                      .final_share = 1,
                      .normalise = "mean"};
    ORW_CALL(mixture_read(self, problem));
    if (self->checking || self->base[problem].network) return ORW_OK;
    return theory_base(self, problem_names[problem], &self->q[problem], config, &self->base[problem]);
}

orw_status setting_read_rewards(const theory *self, const char *key, setting *plan) {
    if (orw_config_reals(self->config, key, POINTS_MOST, plan->reward) == self->q[POINTS].components) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected one for each of the %d points", key,
                     orw_config_raw(self->config, key), self->q[POINTS].components);
}

orw_status setting_reward(const theory *self, const setting *plan, orw_reward **reward) {
    const mixture *q = &self->q[plan->problem];
    float table[POINTS_MOST];
    if (plan->problem != POINTS) return orw_reward_quadratic(q->D, plan->reward, plan->reward[q->D], reward);
    for (int k = 0; k < q->components; k++) table[k] = (float)plan->reward[k];
    return orw_reward_table(q->components, PLANE, self->points, table, reward);
}

void setting_parents(const theory *self, const setting *plan, char text[PARENTS]) {
    const mixture *q = &self->q[plan->problem];
    const bool table = plan->problem == POINTS;
    orw_append(text, PARENTS, "base = %s\nreward = %s", self->base[plan->problem].digest,
               table ? "table" : "quadratic");
    for (int k = 0; table && k < q->components; k++) orw_append(text, PARENTS, " %.9g", (float)plan->reward[k]);
    for (size_t j = 0; !table && j <= q->D; j++) orw_append(text, PARENTS, " %.17g", plan->reward[j]);
    orw_append(text, PARENTS, "\n");
}

/* What theory_variant overrides. */
static const char *const own_keys[] = {"finetune.rounds",      "finetune.updates_per_round", "finetune.batch",
                                       "finetune.final_share", "behaviour.refresh",          "behaviour.ema",
                                       "weight.tau",           "weight.normalise",           "policies.every",
                                       "evaluate.every"};

orw_status theory_check_own(const orw_config *config) {
    for (size_t i = 0; i < sizeof own_keys / sizeof *own_keys; i++)
        if (orw_config_is_given(config, own_keys[i]))
            return orw_error(ORW_ERR_INPUT,
                             "%s: found %s, which each test of the theory sets for its runs; expected nothing",
                             own_keys[i], orw_config_raw(config, own_keys[i]));
    return ORW_OK;
}

orw_status theory_variant(const theory *self, const setting *plan, int seed, orw_variant *variant) {
    const char *const assignments[] = {
        ORW_FORMAT("finetune.rounds=%d", plan->rounds * plan->draws),
        ORW_FORMAT("finetune.updates_per_round=%d", plan->updates_per_draw),
        ORW_FORMAT("finetune.batch=%d", plan->batch),
        ORW_FORMAT("finetune.final_share=%.17g", plan->final_share),
        ORW_FORMAT("behaviour.refresh=%d", plan->refresh ? plan->refresh : plan->draws * plan->updates_per_draw),
        ORW_FORMAT("behaviour.ema=%.17g", plan->ema),
        ORW_FORMAT("weight.tau=%.17g", plan->tau),
        ORW_FORMAT("weight.normalise=%s", plan->normalise),
        ORW_FORMAT("policies.every=%d", plan->draws),
        ORW_FORMAT("evaluate.every=%d", plan->draws),
        NULL};
    return orw_variant_make(self->config, ORW_FORMAT("-%s", plan->name), plan->method, plan->alpha, seed, assignments,
                            variant);
}

orw_status theory_run(theory *self, const setting *plan, int seed) {
    ORW_LOCAL(orw_variant_clear) orw_variant variant = {0};
    ORW_LOCAL(orw_reward_destroy) orw_reward *reward = NULL;
    ORW_LOCAL(orw_model_clear) orw_model policy = {0};
    const orw_model *base = &self->base[plan->problem];
    ORW_CALL(theory_variant(self, plan, seed, &variant));
    ORW_CALL(orw_dictionary_set(variant.override, "run.base", "%s", base->digest));
    ORW_CALL(setting_reward(self, plan, &reward));
    const orw_rewards rewards = orw_rewards_only(reward);
    orw_run_frame frame = {self->program,
                           .setup = {.network = base->network, .reference = base->values, .rewards = &rewards}};
    setting_parents(self, plan, frame.parents);
    ORW_CALL(orw_run_one(&frame, &variant, ORW_STAGES_OF_RUN));
    return theory_load(self, ORW_FORMAT("runs/%s/policy.h5", variant.name), ORW_FORMAT("policy.%s", variant.name),
                       &policy);
}

orw_status theory_run_all(theory *self, const setting *plan, int settings) {
    for (int s = 0; s < settings; s++)
        for (int i = 0; i < self->seed_count; i++) ORW_CALL(theory_run(self, &plan[s], self->seeds[i]));
    return ORW_OK;
}

orw_status theory_policy(theory *self, const setting *plan, int seed, int round, orw_model *policy) {
    ORW_LOCAL(orw_variant_clear) orw_variant variant = {0};
    ORW_CALL(theory_variant(self, plan, seed, &variant));
    return theory_load(self, ORW_FORMAT("runs/%s/policies/round-%06d.h5", variant.name, round * plan->draws), NULL,
                       policy);
}

orw_status theory_sample(theory *self, const setting *plan, int seed, int round, int count) {
    ORW_LOCAL(orw_model_clear) orw_model policy = {0};
    if (round > 0) ORW_CALL(theory_policy(self, plan, seed, round, &policy));
    return theory_draw(self, round > 0 ? &policy : &self->base[plan->problem], measuring(seed), ORW_PURPOSE_EVALUATE,
                       count, self->x);
}
