/* prompts.c - `orw tune --prompts`, and the model whose driver reads that file itself. */
#include <stdlib.h>
#include <string.h>

#include "orw/home.h"
#include "orw/prompts.h"
#include "tune.h"

static void print_prompt(FILE *out, const char *text) {
    const char *quote = strchr(text, '|') || strchr("\"'", *text) ? "\"" : "";
    fputs(quote, out);
    for (; *text; text++) {
        if (*text == '"') fputs(quote, out);
        fputc(*text, out);
    }
    fputs(quote, out);
}

orw_status orw_tune_read_prompts(const char *path, orw_dictionary *keys) {
    enum { MOST_BYTES = 60000 }; /* of the names of a model's classes */
    ORW_LOCAL(orw_prompt_list_clear) orw_prompt_list list = {.count = 0};
    ORW_LOCAL(orw_free) char *all = NULL;
    size_t size = 0, bytes = 0;
    if (orw_dictionary_get(keys, "base.prompts"))
        return orw_error(ORW_ERR_INPUT, "--prompts: found with base.prompts, expected one of them");
    ORW_CALL(orw_prompt_list_read(orw_home_expand(path), &list));
    FILE *out = open_memstream(&all, &size);
    for (int i = 0; i < list.count && out && bytes <= MOST_BYTES; i++) {
        int first = 0;
        while (strcmp(list.text[first], list.text[i]) != 0) first++;
        if (first < i) continue;
        fputs(i ? " | " : "", out);
        print_prompt(out, list.text[i]);
        bytes += (i > 0) + strlen(list.text[i]);
    }
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    if (bytes > MOST_BYTES)
        return orw_error(ORW_ERR_INPUT, "%s: found too much text, expected at most %d bytes in all", path, MOST_BYTES);
    return orw_dictionary_set(keys, "base.prompts", "%s", all);
}

/* The names are those that `orw import` gives. */
orw_status orw_tune_start_from_sd3(const tune_request *request, const char *path, tune_settings *settings) {
    const char *end = strrchr(path, '.');
    const int stem = end && strcmp(end, ".h5") == 0 ? (int)(end - path) : (int)strlen(path);
    if (!request->prompts)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found a Stable Diffusion 3 without prompts, expected --prompts with those to draw from",
                         request->source);
    settings->lora = true;
    orw_format(settings->defaults, "%s/examples/sd3.conf", orw_source_directory());
    ORW_CALL(orw_tune_read_keys(settings->defaults, settings->keys));
    ORW_CALL(orw_dictionary_set(settings->keys, "sd3.model", "%s", path));
    ORW_CALL(orw_dictionary_set(settings->keys, "sd3.decoder", "%.*s.decoder.h5", stem, path));
    return orw_dictionary_set(settings->keys, "sd3.prompts", "%s", request->prompts);
}
