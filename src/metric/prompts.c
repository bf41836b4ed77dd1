/* prompts.c - do samples show what their prompts say, and do those of one prompt differ? The judge of the metric dino
 * names the class; colour and ground are read from the pixels. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "dino.h"
#include "words.h"

const orw_option orw_prompts_options[] = {{.key = NULL}};

enum { CLASS, RIGHT, LEAST_RIGHT, VARIETY, LEAST_VARIETY, COLUMNS };
#define PROMPTS(_)                                                                                                     \
    _(CLASS, prompts_class, "", "share of samples classified as the class that their prompt names")                    \
    _(RIGHT, prompts_right, "", "share that have its colour and ground as well")                                       \
    _(LEAST_RIGHT, prompts_least_right, "", "that share for the worst prompt")                                         \
    _(VARIETY, prompts_variety, "",                                                                                    \
      "mean of 1 - cosine over pairs of a prompt's right samples; mean over the prompts that have two")                \
    _(LEAST_VARIETY, prompts_least_variety, "", "the least of these prompts'")
static const orw_column columns[COLUMNS + 1] = {PROMPTS(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(PROMPTS, COLUMNS);

typedef struct prompts {
    orw_dino judge;
    int count;
    const char **text; /* [count] */
    int *wanted;       /* [count], classes of the probe */
} prompts;

static orw_status find_class(const orw_linear_probe *probe, const char *prompt, int *wanted) {
    int found = 0;
    for (int c = 0; c < probe->classes; c++) {
        const bool is_car = strcmp(probe->names[c], "automobile") == 0 && orw_has_word(prompt, "car");
        if (!is_car && !orw_has_word(prompt, probe->names[c])) continue;
        *wanted = c;
        found++;
    }
    if (found == 1) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "evaluate.metrics: the prompt '%.200s' names %d classes of dino.probe, expected one", prompt,
                     found);
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_dictionary *about = orw_metric_sources_of(offer)->about;
    prompts *p = self->state = calloc(1, sizeof *p);
    if (!p) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric prompts");
    if (about) ORW_CALL(orw_classes_names(about, &p->text, &p->count));
    if (p->count == 0 || offer->channels != 3)
        return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found prompts, expected a model with prompts, in colour");
    ORW_CALL(orw_dino_open(offer, &p->judge));
    p->wanted = calloc((size_t)p->count, sizeof *p->wanted);
    if (!p->wanted) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", p->count);
    for (int k = 0; k < p->count; k++) ORW_CALL(find_class(&p->judge.probe, p->text[k], &p->wanted[k]));
    return ORW_OK;
}

static void close(orw_metric *self) {
    prompts *p = self->state;
    if (!p) return;
    orw_dino_clear(&p->judge);
    free(p->wanted);
    free(p->text);
    free(p);
}

static orw_status find_prompts(const void *context, orw_tape *tape, const orw_batch *batch, int first, int count,
                               float *out) {
    (void)context, (void)tape;
    for (int i = 0; i < count; i++) out[i] = (float)batch->conditions[first + i];
    return ORW_OK;
}

typedef struct samples {
    int count;
    const float *prompt;   /* [count] */
    const uint8_t *pixels; /* [count, height, width, 3] */
    const float *vectors;  /* [count, the probe's width] */
} samples;

typedef struct tally {
    int drawn, classified, right;
} tally;

/* Of one prompt. The vectors of its right samples go into members[right, width]. */
static tally judge_prompt(const prompts *p, int k, const samples *s, float *members) {
    const orw_dino *judge = &p->judge;
    const size_t width = (size_t)judge->probe.width, D = 3 * (size_t)judge->height * (size_t)judge->width;
    tally t = {0, 0, 0};
    for (size_t i = 0; i < (size_t)s->count; i++) {
        double probability;
        if ((int)s->prompt[i] != k) continue;
        t.drawn++;
        if (orw_probe_classify(&judge->probe, s->vectors + i * width, &probability) != p->wanted[k]) continue;
        t.classified++;
        if (orw_shows_colours(p->text[k], s->pixels + i * D, judge->height, judge->width))
            memcpy(members + (size_t)t.right++ * width, s->vectors + i * width, width * sizeof *members);
    }
    return t;
}

static orw_status fill_row(const prompts *p, const samples *s, double *row) {
    const size_t width = (size_t)p->judge.probe.width;
    ORW_LOCAL(orw_free) float *members = malloc(((size_t)s->count * width + 1) * sizeof *members);
    if (!members) return orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", s->count);
    double classified = 0, right = 0, varieties = 0;
    int with_pairs = 0;
    row[LEAST_RIGHT] = row[LEAST_VARIETY] = NAN;
    for (int k = 0; k < p->count; k++) {
        const tally t = judge_prompt(p, k, s, members);
        classified += t.classified;
        right += t.right;
        if (t.drawn > 0) row[LEAST_RIGHT] = fmin(row[LEAST_RIGHT], (double)t.right / t.drawn);
        if (t.right < 2) continue;
        const double variety = orw_pairwise_cosine(members, t.right, width, width);
        row[LEAST_VARIETY] = fmin(row[LEAST_VARIETY], variety);
        varieties += variety;
        with_pairs++;
    }
    row[CLASS] = classified / s->count;
    row[RIGHT] = right / s->count;
    row[VARIETY] = with_pairs ? varieties / with_pairs : NAN;
    return ORW_OK;
}

static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    ORW_LOCAL(orw_free) float *prompt = NULL, *vectors = NULL;
    ORW_LOCAL(orw_free) uint8_t *pixels = NULL;
    if (batch->condition_width != 1)
        return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found prompts, but the model takes none");
    ORW_CALL(orw_batch_look(comm, tape, batch, 1, find_prompts, NULL, &prompt));
    ORW_CALL(orw_dino_look(self, comm, batch, all, &pixels, &vectors));
    const samples s = {orw_batch_keep_present(batch, 1, prompt), prompt, pixels, vectors};
    return fill_row(self->state, &s, row);
}

const orw_metric orw_metric_prompts = {
    .name = "prompts",
    .help = "by DINOv2 and the pixels: how often samples show what their prompts say, and their variety",
    .columns = columns,
    .open = open,
    .measure = measure,
    .close = close};
