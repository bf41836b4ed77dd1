/* prompts.c - from the options of a command to the prompts of a Stable Diffusion 3. */
#include "prompts.h"

#include <jansson.h>
#include <string.h>

#include "encoder/tokenizer.h"
#include "store/store.h"

orw_status orw_cli_words_unused(const orw_cli_words *words) {
    const char *given = words->folder ? "--text" : words->without_t5 ? "--no-t5" : "--t5-tokens";
    if (!words->folder && !words->without_t5 && !words->t5_tokens) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: only for prompts in words that a Stable Diffusion 3 is to encode", given);
}

orw_status orw_cli_words_find(const orw_cli_words *words, const char *model, orw_text_encoders *encoders) {
    ORW_CALL(orw_text_encoders_find(words->folder, model, "--text", encoders));
    if (words->without_t5) encoders->t5 = false;
    if (words->t5_tokens) encoders->t5_tokens = words->t5_tokens;
    return ORW_OK;
}

static orw_status find_row(const orw_cli_prompted *asked, const orw_prompts *prompts, int *row) {
    json_t *list = prompts->texts ? json_loads(prompts->texts, 0, NULL) : NULL;
    for (*row = 0; *row < prompts->count; ++*row) {
        const char *text = json_string_value(json_array_get(list, (size_t)*row));
        if (text && strcmp(text, asked->prompt) == 0) break;
    }
    json_decref(list);
    if (*row < prompts->count) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--prompt: '%s' is not in %s; expected one of its texts, or no --prompts",
                     asked->prompt, asked->table);
}

orw_status orw_cli_prompts_give(const orw_comm *comm, const orw_cli_prompted *asked, orw_network *flow,
                                orw_network **table, float **values, int *row) {
    const orw_prompt_list one = {.count = 1, .text = (const char *[]){asked->prompt}};
    orw_text_encoders encoders = {.t5 = false};
    orw_prompts prompts;
    const char *source = asked->table ? asked->table : encoders.folder;
    if (asked->prompt) ORW_CALL(orw_tokenizer_check("--prompt", asked->prompt));
    if (asked->table) {
        ORW_CALL(orw_cli_words_unused(&asked->words));
        if (orw_file_exists(source) && !orw_is_prompt_table(source))
            return orw_error(ORW_ERR_INPUT, "--prompts: %s is no table, expected what orw import-prompts makes",
                             source);
        ORW_CALL(orw_model_load(source, table, values, NULL));
    } else {
        ORW_CALL(orw_cli_words_find(&asked->words, asked->model, &encoders));
        ORW_CALL(orw_prompts_prepare(comm, &encoders, &one, table, values, NULL));
    }
    ORW_CALL(orw_cli_named(orw_prompts_of(*table, *values, &prompts), source));
    ORW_CALL(orw_cli_named(orw_cli_named(orw_network_give_prompts(flow, &prompts), asked->model), source));
    if (asked->prompt) ORW_CALL(find_row(asked, &prompts, row));
    if (*row >= prompts.count)
        return orw_error(ORW_ERR_INPUT, "--label: %d found, but %s has prompts 0 .. %d", *row, source,
                         prompts.count - 1);
    return asked->table ? ORW_OK : orw_prompts_encode(comm, &encoders, &one, *table, *values);
}
