/* prompted.c - a model that takes prompts, of one that takes none. */
#include "orw/private/prompted.h"

#include <stdlib.h>
#include <string.h>

#include "orw/labels.h"
#include "orw/local.h"
#include "orw/tokenizer.h"

orw_status orw_prompted_tell(const orw_prompting *how, orw_dictionary *about) {
    const orw_prompt_list *list = how->list;
    const char *path = how->of_list;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *seen = NULL;
    ORW_LOCAL(orw_free) const char **names = NULL;
    int count;
    for (int i = 0; i < list->count; i++)
        if (strchr(list->text[i], '|'))
            return orw_error(ORW_ERR_INPUT, "%s: found '%.200s', expected prompts without |", path, list->text[i]);
    ORW_CALL(orw_classes_tell(list->count, list->text, about));
    ORW_CALL(orw_classes_names(about, &names, &count));
    if (count != list->count)
        return orw_error(ORW_ERR_INPUT, "%s: too much text for a model's file, expected 60,000 bytes at most", path);
    ORW_CALL(orw_dictionary_create(&seen));
    for (int i = 0; i < count; i++) {
        if (orw_dictionary_get(seen, names[i]))
            return orw_error(ORW_ERR_INPUT, "%s: found '%.200s' twice, expected it once", path, names[i]);
        ORW_CALL(orw_dictionary_set(seen, names[i], "yes"));
    }
    return ORW_OK;
}

/* unit[count, D] */
static orw_status encode(const orw_encoder *encoder, const orw_prompt_list *list, float *unit) {
    ORW_LOCAL(orw_tokenizer_destroy) orw_tokenizer *tokenizer = NULL;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    const int T = orw_encoder_text_tokens(encoder), D = orw_encoder_width(encoder);
    ORW_LOCAL(orw_free) int32_t *tokens = malloc((size_t)T * sizeof *tokens);
    bool cut = false;
    if (!tokens) return orw_error(ORW_ERR_SYSTEM, "no memory for %d tokens", T);
    ORW_CALL(orw_tokenizer_of(encoder, &tokenizer));
    ORW_CALL(orw_tape_create(&tape));
    for (int i = 0; i < list->count; i++) {
        ORW_CALL(orw_tokenizer_encode(tokenizer, list->text[i], T, tokens, &cut));
        ORW_CALL(orw_encoder_texts(encoder, tape, 1, tokens, unit + (size_t)i * (size_t)D));
    }
    if (cut) orw_warn("a prompt is longer than the encoder's %d tokens: its end is cut", T);
    orw_encoder_unit(list->count, D, unit);
    return ORW_OK;
}

static orw_status named(orw_status status, const char *name) {
    return status == ORW_OK ? ORW_OK : orw_error(status, "%s: %s", name, ORW_FORMAT("%s", orw_error_text()));
}

orw_status orw_prompted_make(const orw_prompting *how, const orw_model *model, orw_model *made) {
    const orw_prompt_list *list = how->list;
    ORW_CALL(named(orw_network_takes_texts(model->network), how->of_model));
    ORW_LOCAL(orw_encoder_destroy) orw_encoder *encoder = NULL;
    ORW_CALL(orw_encoder_open(NULL, how->encoder, ORW_ENCODER_TEXTS, &encoder));
    const int D = orw_encoder_width(encoder);
    ORW_LOCAL(orw_free) float *unit = malloc((size_t)list->count * (size_t)D * sizeof *unit);
    if (!unit) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", list->count);
    ORW_CALL(encode(encoder, list, unit));
    const orw_text_vectors texts = {list->count, D, unit, orw_encoder_digest(encoder), how->pace};
    return named(orw_network_give_texts(model->network, model->values, &texts, &made->network, &made->values),
                 orw_network_has_texts(model->network) ? how->of_model : how->of_list);
}
