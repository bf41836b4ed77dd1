/* prompt_files.c - a file of prompts, and where the encoders lie that read them. */
#include "encoder/prompts.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/named.h"
#include "base/textfile.h"
#include "store/store.h"

enum { MOST_BYTES = 64 << 20 };

static size_t stem_length(const char *path) {
    const char *dot = strrchr(path, '.');
    return dot && strcmp(dot, ".h5") == 0 ? (size_t)(dot - path) : strlen(path);
}

bool orw_is_prompt_table(const char *path) {
    char kind[ORW_STORE_KIND];
    return path[stem_length(path)] || orw_store_kind(path, kind) == ORW_OK;
}

orw_status orw_prompt_list_read(const char *path, orw_prompt_list *list) {
    size_t lines = 1;
    *list = (orw_prompt_list){.count = 0};
    ORW_CALL(orw_text_read(path, MOST_BYTES, &list->memory));
    for (const char *c = list->memory; *c; c++) lines += *c == '\n';
    list->text = malloc(lines * sizeof *list->text);
    if (!list->text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu lines", path, lines);
    char *rest = list->memory;
    for (int line = 1; rest; line++) {
        const char *text = orw_text_trim(strsep(&rest, "\n"));
        if (!*text) continue;
        const char *flaw = strchr(text, '\t') ? "has a tab, expected one column" : orw_text_flaw(text);
        if (flaw) return orw_error(ORW_ERR_INPUT, "%s:%d: the prompt %s", path, line, flaw);
        list->text[list->count++] = text;
    }
    return list->count ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: empty, expected a prompt a line", path);
}

void orw_prompt_list_clear(orw_prompt_list *list) {
    free(list->text);
    free(list->memory);
    *list = (orw_prompt_list){.count = 0};
}

char *orw_prompt_list_json(const orw_prompt_list *list) {
    json_t *all = json_array();
    int i = 0;
    while (i < list->count && json_array_append_new(all, json_string(list->text[i])) == 0) i++;
    char *text = i == list->count ? json_dumps(all, JSON_COMPACT) : NULL;
    json_decref(all);
    return text;
}

/* ---------------------------------------------------------------- the encoders' folder -------------------------- */

void orw_text_encoders_beside(const char *model, char folder[ORW_OUTPUT]) {
    snprintf(folder, ORW_OUTPUT, "%.*s.text", (int)stem_length(model), model);
}

static bool has(const char *folder, const char *part) {
    char path[ORW_OUTPUT + 32];
    snprintf(path, sizeof path, "%s/%s", folder, part);
    return orw_file_exists(path);
}

/* Adapters name their base, which lies there or beside them. */
static orw_status follow_adapters(const char *model, char folder[ORW_OUTPUT]) {
    char moved[ORW_OUTPUT];
    orw_dictionary *contents = NULL;
    ORW_CALL(orw_dictionary_create(&contents));
    const orw_status status = orw_store_contents(model, contents);
    const char *base = orw_dictionary_get(contents, "parameters@base.file");
    if (base) orw_text_encoders_beside(base, folder);
    if (base && !orw_file_exists(folder) && orw_json_beside(model, basename(base), moved) == ORW_OK)
        orw_text_encoders_beside(moved, folder);
    orw_dictionary_destroy(&contents);
    return status;
}

orw_status orw_text_encoders_find(const char *folder, const char *model, const char *option,
                                  orw_text_encoders *encoders) {
    *encoders = (orw_text_encoders){.t5_tokens = ORW_T5_TOKENS};
    if (folder)
        ORW_CALL(orw_model_folder(folder, encoders->folder));
    else
        orw_text_encoders_beside(model, encoders->folder);
    if (!folder && !orw_file_exists(encoders->folder)) ORW_CALL(follow_adapters(model, encoders->folder));
    encoders->t5 = has(encoders->folder, "text_encoder_3");
    if (has(encoders->folder, "text_encoder")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: no text encoders there, which prompts in words need: expected %s to name a folder of "
                     "diffusers with text_encoder/, or the model imported from one",
                     encoders->folder, option);
}
