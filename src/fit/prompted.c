/* prompted.c - a model that takes prompts, of one that takes none. */
#include "prompted.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/home.h"
#include "base/local.h"
#include "base/textfile.h"
#include "encoder/tokenizer.h"
#include "model/labels.h"
#include "model/torch.h"
#include "store/model_text.h"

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

static void digest_of_parts(const orw_prompting *how, const char *model, const char *encoder, char digest[17]) {
    const char *head = ORW_FORMAT("%s %s %d", model, encoder, how->pace);
    uint64_t sum = orw_digest(head, strlen(head), 0);
    for (int i = 0; i < how->list->count; i++)
        sum = orw_digest(how->list->text[i], strlen(how->list->text[i]) + 1, sum);
    snprintf(digest, 17, "%016" PRIx64, sum);
}

orw_status orw_prompted_make(const orw_prompting *how, const orw_model *model, orw_model *made) {
    const orw_prompt_list *list = how->list;
    ORW_CALL(orw_blame(how->of_model, orw_network_takes_texts(model->network)));
    ORW_LOCAL(orw_encoder_destroy) orw_encoder *encoder = NULL;
    ORW_CALL(orw_encoder_open(NULL, how->encoder, ORW_ENCODER_TEXTS, &encoder));
    const int D = orw_encoder_width(encoder);
    ORW_LOCAL(orw_free) float *unit = malloc((size_t)list->count * (size_t)D * sizeof *unit);
    if (!unit) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", list->count);
    ORW_CALL(encode(encoder, list, unit));
    digest_of_parts(how, model->digest, orw_encoder_digest(encoder), made->digest);
    const orw_text_vectors texts = {list->count, D, unit, orw_encoder_digest(encoder), how->pace};
    return orw_blame(orw_network_has_texts(model->network) ? how->of_model : how->of_list,
                     orw_network_give_texts(model->network, model->values, &texts, &made->network, &made->values));
}

/* ---------------------------------------------------------------- by keys --------------------------------------- */

const orw_option orw_prompted_options[] = {
    {"base.prompts", ORW_TEXT, "", "", 0, 0, NULL,
     "prompts with a vertical bar between them, or file:PATH with a prompt a line. A text-to-image pipeline or a model "
     "of scenes reads them, and an orw.Flow keeps the conditions of these names. A U-Net gets an input for texts, as "
     "by orw condition, and clip.model reads them. Needs data.set = none",
     ORW_STAGE_BASE},
    {"base.pace", ORW_INT, "", "4", 1, 1000, NULL,
     "with base.prompts: the length of a prompt's vector, which sets how fast a new input learns", ORW_STAGE_BASE},
    {.key = NULL}};

const char *orw_prompted_text(const orw_config *config) {
    return orw_config_has(config, "base.prompts") ? orw_config_text(config, "base.prompts") : "";
}

bool orw_prompted_is_asked(const orw_config *config) {
    if (!*orw_prompted_text(config)) return false;
    const char *model = orw_config_text(config, "base.init");
    return !orw_is_torch_source(model) && orw_model_text_input(model) != ORW_READS_CAPTIONS;
}

/* A repeated line counts once. */
static orw_status read_file(const char *path, orw_prompt_list *list) {
    enum { MOST_BYTES = 60000 }; /* of the names of a model's classes */
    size_t bytes = 0;
    int kept = 0;
    ORW_CALL(orw_prompt_list_read(orw_home_expand(path), list));
    for (int i = 0; i < list->count && bytes <= MOST_BYTES; i++) {
        int first = 0;
        while (first < kept && strcmp(list->text[first], list->text[i]) != 0) first++;
        if (first < kept) continue;
        bytes += (kept > 0) + strlen(list->text[i]);
        list->text[kept++] = list->text[i];
    }
    list->count = kept;
    if (bytes <= MOST_BYTES) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found too much text, expected at most %d bytes of prompts", path, MOST_BYTES);
}

orw_status orw_prompted_split(const char *all, orw_prompt_list *list) {
    if (strncmp(all, "file:", strlen("file:")) == 0) return read_file(all + strlen("file:"), list);
    list->memory = strdup(all);
    list->text = malloc((strlen(all) + 1) * sizeof *list->text);
    if (!list->memory || !list->text) return orw_error(ORW_ERR_SYSTEM, "base.prompts: no memory");
    for (char *rest = *all ? list->memory : NULL; rest; list->count++) {
        list->text[list->count] = orw_text_item(strsep(&rest, "|"));
        if (!*list->text[list->count])
            return orw_error(ORW_ERR_INPUT, "base.prompts: prompt %d is empty, expected a text", list->count + 1);
    }
    return ORW_OK;
}

orw_status orw_prompted_tell_torch(const char *all) {
    ORW_LOCAL(orw_prompt_list_clear) orw_prompt_list list = {.count = 0};
    ORW_CALL(orw_prompted_split(all, &list));
    return orw_torch_use_prompts(list.count, list.text);
}

/* Clear the list whatever the status. */
static orw_status read_keys(const orw_config *config, orw_prompt_list *list, orw_prompting *how) {
    *how = (orw_prompting){list, orw_config_text(config, "clip.model"), orw_config_int(config, "base.pace"),
                           "base.prompts", "base.init"};
    return orw_prompted_split(orw_prompted_text(config), list);
}

orw_status orw_prompted_tell_base(const orw_config *config, orw_dictionary *about) {
    ORW_LOCAL(orw_prompt_list_clear) orw_prompt_list list = {.count = 0};
    orw_prompting how;
    ORW_CALL(read_keys(config, &list, &how));
    orw_dictionary_remove(about, "data.shown");
    return orw_prompted_tell(&how, about);
}

orw_status orw_prompted_make_base(const orw_config *config, orw_model *model) {
    ORW_LOCAL(orw_prompt_list_clear) orw_prompt_list list = {.count = 0};
    ORW_LOCAL(orw_model_clear) orw_model plain = *model;
    orw_prompting how;
    *model = (orw_model){.network = NULL};
    ORW_CALL(read_keys(config, &list, &how));
    if (how.pace != ORW_PROMPTED_PACE && orw_network_has_texts(plain.network))
        orw_warn("base.pace has no effect: base.init has its input for texts already");
    const orw_status status = orw_prompted_make(&how, &plain, model);
    if (status != ORW_OK) orw_model_clear(model);
    return status;
}
