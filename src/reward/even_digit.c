/* even_digit.c - how even a digit is, by a classifier (paper, section 5.1). */
#include "even_digit.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SCORES "probability|difference|logit"
typedef enum score_kind { PROBABILITY, DIFFERENCE, LOGIT } score_kind;

const orw_option orw_even_digit_options[] = {
    {"even_digit.score", ORW_CHOICE, "", "probability", 0, 0, SCORES,
     "p(even); the paper's p(even) - p(odd); or log p(even) - log p(odd). With the last two, evaluations also have "
     "p(even), as watched_p_even",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

static orw_tensor *logits_of(const orw_network *classifier, float *values, orw_tape *tape, int count, const float *x) {
    int shape[4] = {count, 0, 0, 0};
    orw_network_shape(classifier, &shape[1], &shape[2], &shape[3]);
    orw_tape_begin(tape, false);
    const orw_input in = {.x = orw_tape_copy(tape, x, 4, shape)};
    return orw_network_forward(classifier, tape, values, NULL, &in);
}

orw_status orw_classify(const orw_network *classifier, float *values, orw_tape *tape, int count, const float *x,
                        float *probability) {
    const orw_tensor *p = orw_softmax(tape, logits_of(classifier, values, tape, count, x));
    ORW_CALL(orw_tape_status(tape));
    memcpy(probability, p->data, orw_tensor_count(p) * sizeof *probability);
    return ORW_OK;
}

/* log of the sum of exp(logit[c]) over c = first, first + 2, ..: finite where the probabilities have become 0 and 1. */
static double log_mass(const float *logit, int classes, int first) {
    double top = -INFINITY, sum = 0;
    for (int c = first; c < classes; c += 2) top = fmax(top, logit[c]);
    for (int c = first; c < classes; c += 2) sum += exp(logit[c] - top);
    /* cppcheck-suppress invalidFunctionArg ; the sums are positive */
    return top + log(sum);
}

static score_kind kind_of(const orw_reward *self) {
    return self->state ? *(const score_kind *)self->state : PROBABILITY;
}

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    const orw_model *classifier = self->with;
    const int classes = orw_network_outputs(classifier->network);
    orw_tensor *logits = logits_of(classifier->network, classifier->values, tape, samples->count, samples->x);
    const orw_tensor *p = kind_of(self) == PROBABILITY ? orw_softmax(tape, logits) : NULL;
    ORW_CALL(orw_tape_status(tape));
    for (int i = 0; i < samples->count; i++) {
        if (p) {
            reward[i] = 0;
            for (int c = 0; c < classes; c += 2) reward[i] += p->data[i * classes + c];
            continue;
        }
        const float *own = logits->data + i * classes;
        const double logit = log_mass(own, classes, 0) - log_mass(own, classes, 1);
        reward[i] = (float)(kind_of(self) == LOGIT ? logit : tanh(logit / 2));
    }
    return ORW_OK;
}

static orw_status open_even_digit(orw_reward *self, const orw_reward_host *host, const char *argument) {
    (void)argument;
    if (!host->config || !orw_config_has(host->config, "even_digit.score")) return ORW_OK;
    const char *asked = orw_config_raw(host->config, "even_digit.score");
    score_kind *kind = self->state = malloc(sizeof *kind);
    if (!kind) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward");
    *kind = (score_kind)orw_choice_of(SCORES, asked, strlen(asked));
    return ORW_OK;
}

const orw_reward orw_reward_even_digit = {.name = "even_digit",
                                          .help = "probability, by a classifier of digits, that the digit is even",
                                          .model = "classifier_a",
                                          .open = open_even_digit,
                                          .score = score};

bool orw_even_digit_has_other_score(const orw_reward *reward) {
    return reward->score == score && kind_of(reward) != PROBABILITY;
}
