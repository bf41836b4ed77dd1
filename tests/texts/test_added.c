/* test_added.c - tokens that were added to a tokenizer are found where transformers finds them (added.py). */
#include <jansson.h>
#include <string.h>
#include <unistd.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "encoder/tokenizer.h"
#include "store/store.h"

enum { T = 77 };

static void lay_out(const char *fixtures, const json_t *one, const char *folder) {
    static const char *const files[] = {
        "vocab.json", "merges.txt", "tokenizer.json", "spiece.model", "tokenizer_config.json", "added_tokens.json"};
    orw_make_directories(folder);
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        const json_t *own = json_object_get(json_object_get(one, "files"), files[i]);
        const char *from =
            ORW_FORMAT("%s/%s/%s", fixtures, json_string_value(json_object_get(one, "folder")), files[i]);
        const char *to = ORW_FORMAT("%s/%s", folder, files[i]);
        if (own ? json_dump_file(own, to, 0) != 0 : orw_file_exists(from) && symlink(from, to) != 0) abort();
    }
}

static bool is_theirs(const orw_tokenizer *tokenizer, const char *text, const json_t *theirs) {
    int32_t tokens[T];
    bool cut = false, same = orw_tokenizer_encode(tokenizer, text, T, tokens, &cut) == ORW_OK;
    for (size_t i = 0; same && i < json_array_size(theirs); i++)
        same = tokens[i] == json_integer_value(json_array_get(theirs, i));
    if (!same) diag("other tokens: %s", text);
    return same;
}

static void check(const json_t *texts, const json_t *one, const char *folder) {
    const char *name = json_string_value(json_object_get(one, "folder"));
    const orw_tokenizer_kind kind = strcmp(name, "t5") == 0       ? ORW_TOKENIZER_T5
                                    : strcmp(name, "siglip") == 0 ? ORW_TOKENIZER_SIGLIP
                                                                  : ORW_TOKENIZER_CLIP;
    ORW_LOCAL(orw_tokenizer_destroy) orw_tokenizer *tokenizer = NULL;
    size_t equal = 0;
    if (orw_tokenizer_open(folder, kind, 0, &tokenizer) != ORW_OK && strstr(orw_error_text(), "has no SentencePiece")) {
        skip(orw_error_text());
        return;
    }
    for (size_t i = 0; tokenizer && i < json_array_size(texts); i++)
        equal += is_theirs(tokenizer, json_string_value(json_array_get(texts, i)),
                           json_array_get(json_object_get(one, "tokens"), i));
    ok(equal == json_array_size(texts), "%s: %zu texts have the tokens of transformers", name, equal);
}

int main(void) {
    const char *fixtures = ORW_FORMAT("%s/tests/texts/fixtures", getenv("ORW_ROOT"));
    json_t *theirs, *one;
    size_t i;
    if (!ok(orw_json_read(ORW_FORMAT("%s/added.json", fixtures), &theirs) == ORW_OK, "the cases are read"))
        return done_testing();
    json_array_foreach(json_object_get(theirs, "cases"), i, one) {
        const char *folder = scratch(ORW_FORMAT("case%zu", i));
        lay_out(fixtures, one, folder);
        check(json_object_get(theirs, "texts"), one, folder);
    }
    json_decref(theirs);
    return done_testing();
}
