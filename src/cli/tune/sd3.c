/* sd3.c - the keys of `orw tune` for an imported Stable Diffusion 3, which has a driver of its own. */
#include <string.h>

#include "tune.h"

/* The names are those that `orw import` gives. */
orw_status orw_tune_start_from_sd3(const tune_request *request, const char *path, tune_settings *settings) {
    const char *end = strrchr(path, '.');
    const int stem = end && strcmp(end, ".h5") == 0 ? (int)(end - path) : (int)strlen(path);
    if (!request->prompts)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found a Stable Diffusion 3 without prompts, expected --prompts with those to draw from",
                         request->source);
    settings->lora = true;
    settings->kind = "sd3";
    ORW_CALL(orw_dictionary_set(settings->keys, "sd3.model", "%s", path));
    ORW_CALL(orw_dictionary_set(settings->keys, "sd3.decoder", "%.*s.decoder.h5", stem, path));
    return orw_dictionary_set(settings->keys, "sd3.prompts", "%s", request->prompts);
}
