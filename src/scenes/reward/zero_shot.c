/* zero_shot.c - how likely a dual encoder finds a caption against its denial, the softmax over "an image of a dog" and
 * "not an image of a dog": the reward of the authors' code for C6, there by a large pre-trained encoder. */
#include <math.h>
#include <string.h>

#include "data/data.h"
#include "reward/reward.h"
#include "scenes/networks.h"

const orw_option orw_zero_shot_options[] = {{.key = NULL}}; /* no key of its own */

static orw_status check(const orw_reward_host *host, const char *argument) {
    static const char *const key = "class_encoder.denials";
    (void)argument;
    if (host->condition_width != ORW_CLASS_TOKENS)
        return orw_error(ORW_ERR_INPUT,
                         "zero_shot needs captions of classes, \"an image of a dog\", and those here are "
                         "others");
    if (orw_config_has(host->config, key) && !orw_config_bool(host->config, key))
        return orw_error(ORW_ERR_INPUT, "zero_shot: %s = false, expected true: the encoder has to know negated prompts",
                         key);
    return ORW_OK;
}

static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    (void)host, (void)argument;
    if (orw_dual_encoder_denies(self->with->network)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "zero_shot: found a dual encoder that knows no negated prompts, expected one trained with "
                     "class_encoder.denials = true");
}

/* Captions, and behind them their denials. */
static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    const orw_model *model = self->with;
    const int count = samples->count;
    const size_t tokens = (size_t)count * ORW_CLASS_TOKENS;
    int shape[4] = {count, 0, 0, 0};
    orw_network_shape(model->network, &shape[1], &shape[2], &shape[3]);
    orw_tape_begin(tape, false);
    int *said = orw_tape_scratch(tape, 2 * tokens * sizeof *said);
    if (!said) return orw_tape_status(tape);
    memcpy(said, samples->conditions, tokens * sizeof *said);
    memcpy(said + tokens, samples->conditions, tokens * sizeof *said);
    for (int i = count; i < 2 * count; i++)
        orw_class_deny(orw_network_condition_values(model->network), said + (size_t)i * ORW_CLASS_TOKENS);
    orw_tensor *images =
        orw_dual_encoder_images(model->network, tape, model->values, NULL, orw_tape_copy(tape, samples->x, 4, shape));
    orw_tensor *texts = orw_dual_encoder_texts(model->network, tape, model->values, NULL, said, 2 * count);
    const orw_tensor *found = orw_dual_encoder_similarity(model->network, tape, model->values, NULL, images, texts);
    ORW_CALL(orw_tape_status(tape));
    for (int i = 0; i < count; i++) {
        const float *mine = found->data + (size_t)i * 2 * (size_t)count;
        reward[i] = (float)(1 / (1 + exp((double)mine[count + i] - (double)mine[i])));
    }
    return ORW_OK;
}

const orw_reward orw_reward_zero_shot = {.name = "zero_shot",
                                         .help = "probability, by a dual encoder, of a class's caption against its "
                                                 "negated prompt",
                                         .model = "dual_encoder",
                                         .captions = true,
                                         .check = check,
                                         .open = open,
                                         .score = score};
