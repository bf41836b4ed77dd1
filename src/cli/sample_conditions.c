/* sample_conditions.c - the condition of each sample of `orw sample`, from --label or --prompt. */
#include <stdlib.h>
#include <string.h>

#include "fit/fit.h"
#include "model/torch.h"
#include "sample.h"
#include "scenes/scenes.h"

/* The number of the class, or of the caption, that the model's file calls so. */
static orw_status find_class(const request *asked, const orw_dictionary *about, int *number) {
    const char **names;
    int count;
    ORW_CALL(orw_classes_names(about, &names, &count));
    for (*number = 0; *number < count && strcmp(names[*number], asked->prompt) != 0;) ++*number;
    free(names);
    if (*number < count) return ORW_OK;
    if (count)
        return orw_error(ORW_ERR_INPUT, "--prompt: '%s', expected one of what %s knows: %.300s", asked->prompt,
                         asked->model, orw_dictionary_get(about, "data.classes"));
    return orw_error(ORW_ERR_INPUT, "--prompt: '%s', but %s knows its classes by number; expected --label",
                     asked->prompt, asked->model);
}

/* The prompt's tokens in the vocabulary of the model's first nouns. */
static orw_status read_prompt(const request *asked, const models *m, int *tokens) {
    const orw_network *network = m->flow.network;
    const char *vocabulary = orw_dictionary_get(orw_network_description(network), "vocabulary");
    const int nouns = vocabulary ? atoi(vocabulary) - orw_vocabulary_size(0) : 0;
    orw_sprites *sprites = NULL;
    orw_caption caption;
    if (m->prompts.network) {
        *tokens = m->row;
        return ORW_OK;
    }
    if (orw_network_is_torch(network)) { /* it has no other */
        *tokens = 0;
        return ORW_OK;
    }
    if (orw_network_condition_width(network) == 1) return find_class(asked, m->about, tokens);
    if (orw_network_condition_width(network) != ORW_CAPTION_TOKENS || nouns < 1)
        return orw_error(ORW_ERR_INPUT, "--prompt: %s holds a %s that takes no captions of the suite", asked->model,
                         orw_network_kind(network));
    ORW_CALL(orw_sprites_load(NULL, &sprites));
    orw_status status = nouns <= sprites->nouns
                            ? orw_caption_parse(sprites, nouns, asked->prompt, &caption)
                            : orw_error(ORW_ERR_INPUT, "--prompt: %s knows %d nouns, but the sprites are %d",
                                        asked->model, nouns, sprites->nouns);
    if (status == ORW_OK) orw_caption_tokens(&caption, tokens);
    orw_sprites_destroy(&sprites);
    return status;
}

/* Class after class in conditions[count], of those that the model has learnt. */
static orw_status take_turns(const orw_dictionary *about, int classes, size_t count, int *conditions) {
    int *learnt = malloc((size_t)classes * sizeof *learnt);
    if (!learnt) return orw_error(ORW_ERR_SYSTEM, "no memory for %d classes", classes);
    const int shown = orw_classes_learnt(about, classes, learnt);
    for (size_t i = 0; i < count; i++) conditions[i] = learnt[i % (size_t)shown];
    free(learnt);
    return ORW_OK;
}

orw_status orw_sample_make_conditions(const request *asked, const models *m, int **conditions) {
    const orw_network *network = m->flow.network;
    const int width = orw_network_condition_width(network);
    *conditions = NULL;
    if (asked->label >= 0 && width != 1)
        return orw_error(ORW_ERR_INPUT, "--label: %s holds a %s that takes no label", asked->model,
                         orw_network_kind(network));
    if (asked->label >= 0 && asked->label >= orw_network_condition_values(network))
        return orw_error(ORW_ERR_INPUT, "--label: found %d, but %s has the classes 0 to %d", asked->label, asked->model,
                         orw_network_condition_values(network) - 1);
    if (asked->prompt && !width)
        return orw_error(ORW_ERR_INPUT, "--prompt: %s holds a %s that takes no captions", asked->model,
                         orw_network_kind(network));
    if (!width && strcmp(orw_network_kind(network), "mmdit") == 0)
        return orw_error(
            ORW_ERR_INPUT,
            "%s: holds a mmdit without a text encoder (key vocabulary): no --prompts given, and no --prompt",
            asked->model);
    if (!width) return ORW_OK;
    const size_t count = (size_t)(asked->count + BATCH) * (size_t)width;
    const bool in_turn = asked->label == EACH_LABEL && width == 1 && !asked->prompts && !asked->prompt;
    *conditions = malloc(count * sizeof **conditions);
    if (!*conditions) return orw_error(ORW_ERR_SYSTEM, "no memory for %d conditions", asked->count);
    if (in_turn) return take_turns(m->about, orw_network_condition_values(network), count, *conditions);
    for (int i = 0; i < width; i++) (*conditions)[i] = asked->label == EACH_LABEL ? -1 : asked->label;
    if (asked->prompt) ORW_CALL(read_prompt(asked, m, *conditions));
    for (size_t i = (size_t)width; i < count; i++) (*conditions)[i] = (*conditions)[i - (size_t)width];
    return ORW_OK;
}

orw_status orw_sample_check_learnt(const request *asked, const models *m, const int *conditions,
                                   const orw_solver *solver) {
    const orw_network *network = m->flow.network;
    const int classes = orw_network_condition_width(network) == 1 ? orw_network_condition_values(network) : 0;
    if (solver->guidance != 1 && orw_always_conditioned(m->about))
        return orw_error(ORW_ERR_INPUT,
                         "--guidance: %s never saw a sample without its condition; expected a model trained with "
                         "pretrain.condition_dropout above 0",
                         asked->model);
    if (conditions && !asked->prompts && conditions[0] < 0 && orw_always_conditioned(m->about))
        return orw_error(ORW_ERR_INPUT, "%s: never saw a sample without its condition; expected %s", asked->model,
                         classes ? "--label or --prompt with one" : "--prompt");
    if (classes == 0 || m->prompts.network || conditions[0] < 0) return ORW_OK;
    int *learnt = malloc(((size_t)classes + 1) * sizeof *learnt), c = 0;
    if (!learnt) return orw_error(ORW_ERR_SYSTEM, "no memory for %d classes", classes);
    const int count = orw_classes_learnt(m->about, classes, learnt);
    while (c < count && learnt[c] != conditions[0]) c++;
    free(learnt);
    if (c < count) return ORW_OK;
    const char *shown = orw_dictionary_get(m->about, "data.shown");
    char all[32];
    snprintf(all, sizeof all, "0 to %d", classes - 1);
    return orw_error(ORW_ERR_INPUT, "%s: found class %d, of which %s was shown no image; expected one of %s",
                     asked->prompt ? "--prompt" : "--label", conditions[0], asked->model, shown ? shown : all);
}
