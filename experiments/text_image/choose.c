/* choose.c - which prompts a policy is fine-tuned on. The rule is fixed before fine-tuning: of random triples those
 * that the base model gets wrong most often, by the judge, on samples that are never looked at again. What is evaluated
 * later has other noise, so that a low value by chance is not counted as a gain. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

/* Random seen triples, then held-out ones, as many of each as prompts.candidates asks for and there are. */
static orw_status draw_candidates(experiment *self) {
    const orw_config *config = self->program->config;
    int wanted = orw_config_int(config, "prompts.candidates"), kinds = orw_scene_kinds(self->sprites, &self->scenes);
    const int all = kinds * (kinds - 1);
    const bool cubes = orw_scene_of_cubes(&self->scenes);
    ORW_LOCAL(orw_free) orw_triple *triples = malloc((size_t)all * sizeof *triples);
    if (!triples) return orw_error(ORW_ERR_SYSTEM, "no memory for %d triples", all);
    ORW_CALL(prompts_open(self, 2 * wanted, &self->candidates));
    /* Half of all: random ones. */
    ORW_CALL(orw_held_out_draw(kinds, (uint64_t)orw_config_int(config, "prompts.seed"), all, triples));
    for (int i = 0; i < all && self->candidates.seen < wanted; i++) {
        orw_caption caption = orw_caption_of(&triples[i], cubes);
        if (!orw_is_held_out(&self->scenes, &caption)) prompts_add(&self->candidates, &caption, true);
    }
    for (int i = 0; i < self->scenes.held_out_count && i < wanted; i++) {
        orw_caption caption = orw_caption_of(&self->scenes.held_out[i], cubes);
        prompts_add(&self->candidates, &caption, false);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- the rule -------------------------------------- */

/* Is a lower than b? NaN, a prompt of which no sample has a reward, is above all. */
static bool is_lower(double a, double b) {
    return a < b || (isnan(b) && !isnan(a));
}

static bool contain(const prompts *of, const orw_caption *caption) {
    for (int p = 0; p < of->count; p++)
        if (orw_caption_equivalent(&of->caption[p], caption)) return true;
    return false;
}

/* A list of so many `seen` and `held_out` candidates as the keys of these names say, none of which is `taken`: those of
 * the lowest accuracy, earlier ones first among equals. Without an accuracy all are equal; their order is random. */
static orw_status take_lowest(const experiment *self, const double *accuracy, const char *seen, const char *held_out,
                              const prompts *taken, prompts *made) {
    const prompts *from = &self->candidates;
    ORW_CALL(prompts_open(self, from->count, made));
    for (int turn = 0; turn < 2; turn++)
        for (int n = orw_config_int(self->program->config, turn ? held_out : seen); n > 0; n--) {
            int best = -1;
            for (int p = turn ? from->seen : 0; p < (turn ? from->count : from->seen); p++)
                if (!contain(taken, &from->caption[p]) && !contain(made, &from->caption[p]) &&
                    (best < 0 || (accuracy && is_lower(accuracy[p], accuracy[best]))))
                    best = p;
            if (best >= 0) prompts_add(made, &from->caption[best], turn == 0);
        }
    return ORW_OK;
}

static bool is_by_rule(const experiment *self) {
    return !*orw_config_text(self->program->config, "prompts.file");
}

/* Those that are fine-tuned on, unless a file has named them, and the others. */
static orw_status choose(experiment *self, const double *accuracy) {
    if (is_by_rule(self)) prompts_clear(&self->chosen);
    prompts_clear(&self->others);
    if (is_by_rule(self))
        ORW_CALL(take_lowest(self, accuracy, "prompts.seen", "prompts.held_out", &self->others, &self->chosen));
    return take_lowest(self, NULL, "prompts.others", "prompts.others", &self->chosen, &self->others);
}

static void log_prompts(const experiment *self, const prompts *list, const char *kind, const char *if_unseen) {
    for (int p = 0; p < list->count; p++) {
        char text[160];
        orw_caption_text(self->sprites, &list->caption[p], text, sizeof text);
        orw_log("%s %d: %s%s", kind, p, text, p < list->seen ? "" : if_unseen);
    }
}

orw_status choose_prompts(experiment *self) {
    const orw_config *config = self->program->config;
    ORW_LOCAL(orw_variant_clear) orw_variant base = {0};
    ORW_LOCAL(orw_free) double *row = NULL;
    if (is_by_rule(self)) {
        ORW_CALL(orw_variant_base(self->program, config, &base));
        const policy_look at = {.variant = &base,
                                .sub = "prompts",
                                .stages = PROMPTS_STAGES,
                                .parents = "",
                                .count = self->candidates.count * orw_config_int(config, "prompts.samples"),
                                .seed = orw_config_int(config, "prompts.seed")};
        ORW_CALL(look_at(self, at, &self->base, &self->candidates, &row));
        ORW_CALL(choose(self, row + ORW_EVALUATION_COMMON + FIRST_PROMPT));
    }
    if (orw_is_dry_run(self->program->mode)) return ORW_OK;
    log_prompts(self, &self->chosen, "prompt", " (not in pre-training)");
    log_prompts(self, &self->others, "held-out prompt", "");
    return ORW_OK;
}

/* ---------------------------------------------------------------- before any work ------------------------------- */

/* Samples of so many prompts are cut into shards like every batch. */
static orw_status check_cut(const orw_config *config, const char *key, int count) {
    const int samples = orw_config_int(config, key), shards = orw_config_int(config, "parallel.shards");
    if (count * samples % shards == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found %d of each of %d prompts, %d in all; expected a multiple of parallel.shards, %d", key,
                     samples, count, count * samples, shards);
}

/* Until the base model has been looked at, the first candidates stand in for those that the rule will choose. */
orw_status open_prompts(experiment *self) {
    const orw_config *config = self->program->config;
    const prompts *from = &self->candidates;
    const int seen = orw_config_int(config, "prompts.seen"), held_out = orw_config_int(config, "prompts.held_out");
    const int batch = orw_config_int(config, "finetune.batch");
    const bool by_prompt = strcmp(orw_config_text(config, "weight.normalise"), "prompt") == 0;
    ORW_CALL(draw_candidates(self));
    if (!is_by_rule(self))
        ORW_CALL(read_prompts(self, orw_config_text(config, "prompts.file")));
    else if (seen > from->seen || held_out > from->count - from->seen)
        return orw_error(ORW_ERR_INPUT,
                         "prompts: %d seen and %d held-out ones asked for, expected at most the candidates, %d and %d",
                         seen, held_out, from->seen, from->count - from->seen);
    ORW_CALL(choose(self, NULL));
    if (self->chosen.count == 0) return orw_error(ORW_ERR_INPUT, "prompts: none chosen, expected at least one");
    if (batch < self->chosen.count * (by_prompt ? 2 : 1))
        return orw_error(ORW_ERR_INPUT, "finetune.batch: found %d, expected at least %s for each of %d prompts", batch,
                         by_prompt ? "two images (weight.normalise = prompt)" : "one image", self->chosen.count);
    if (is_by_rule(self)) ORW_CALL(check_cut(config, "prompts.samples", from->count));
    return check_cut(config, "prompts.others_samples", self->others.count);
}
