/* test_tokenizers.c - the tokens of a thousand varied texts are transformers' (make.py), by tiny tokenizers in every
 * form of files, and by the real ones where they are among the data. */
#include "../tap.h"
#include "base/named.h"
#include "encoder/tokenizer.h"
#include "store/store.h"

#include <jansson.h>
#include <string.h>
#include <zlib.h>

enum { T = 77 };

static void compare(const json_t *theirs, const char *name, orw_tokenizer_kind kind) {
    const json_t *texts = json_object_get(theirs, "texts");
    const char *checks = json_string_value(json_object_get(theirs, name));
    char folder[ORW_OUTPUT];
    orw_tokenizer *tokenizer = NULL;
    size_t equal = 0;
    snprintf(folder, sizeof folder, "%s/tests/texts/fixtures/%s", getenv("ORW_ROOT"), name);
    const bool absent = strncmp(name, "models/", 7) == 0 && orw_model_by_name(basename(name), folder) != ORW_OK;
    if (absent || orw_tokenizer_open(folder, kind, 0, &tokenizer) != ORW_OK) {
        if (absent || strstr(orw_error_text(), "has no SentencePiece"))
            skip(orw_error_text());
        else
            ok(false, "%s", orw_error_text());
        return;
    }
    for (size_t i = 0; i < json_array_size(texts); i++) {
        int32_t tokens[T + 1];
        char check[8];
        bool cut = false;
        if (orw_tokenizer_encode(tokenizer, json_string_value(json_array_get(texts, i)), T, tokens, &cut)) break;
        tokens[T] = cut;
        snprintf(check, sizeof check, "%04lx", crc32(0, (const Bytef *)tokens, sizeof tokens) & 0xFFFF);
        if (strncmp(check, checks + 4 * i, 4) == 0)
            equal++;
        else if (i - equal < 10)
            diag("%s: text %zu has other tokens", name, i);
    }
    ok(equal == 1000, "%s: %zu of 1000 texts have the tokens of transformers", name, equal);
    orw_tokenizer_destroy(&tokenizer);
}

int main(void) {
    char path[ORW_OUTPUT];
    json_t *theirs;
    snprintf(path, sizeof path, "%s/tests/texts/fixtures/tokens.json", getenv("ORW_ROOT"));
    if (!ok(orw_json_read(path, &theirs) == ORW_OK, "the texts are read")) return done_testing();
    compare(theirs, "sd3/tokenizer", ORW_TOKENIZER_CLIP);
    compare(theirs, "sd3/tokenizer_2", ORW_TOKENIZER_CLIP);
    compare(theirs, "clip", ORW_TOKENIZER_CLIP);
    compare(theirs, "models/clip", ORW_TOKENIZER_CLIP);
    compare(theirs, "sd3/tokenizer_3", ORW_TOKENIZER_T5);
    compare(theirs, "t5", ORW_TOKENIZER_T5);
    compare(theirs, "models/flan-t5-small", ORW_TOKENIZER_T5);
    compare(theirs, "siglip", ORW_TOKENIZER_SIGLIP);
    compare(theirs, "models/siglip-base", ORW_TOKENIZER_SIGLIP);
    json_decref(theirs);
    return done_testing();
}
