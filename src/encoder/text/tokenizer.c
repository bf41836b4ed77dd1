/* tokenizer.c - what all tokenizers have in common: their settings, the marks in a text, its start, end and padding. */
#include "tokenizer.h"

#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

#include "base/local.h"

enum { LONGEST_TEXT = 1 << 15 }; /* bytes that are looked at: far more than any model's tokens hold */
enum { SPARE_ROWS = 128 };       /* tables of tokens are rounded up: T5 has 32,128 rows for 32,100 */

/* What transformers calls a kind, and its marks where no file names them. */
static const struct {
    const char *name, *end, *pad, *unknown;
} kinds[] = {[ORW_TOKENIZER_SIGLIP] = {"SiglipTokenizer", "</s>", "</s>", "<unk>"},
             [ORW_TOKENIZER_CLIP] = {"CLIPTokenizer", "<|endoftext|>", "<|endoftext|>", "<|endoftext|>"},
             [ORW_TOKENIZER_T5] = {"T5Tokenizer", "</s>", "<pad>", "<unk>"}};

/* tokenizer_config.json, special_tokens_map.json, tokenizer.json; NULL where there is none. */
typedef struct files {
    json_t *config, *map, *whole;
} files;

/* ---------------------------------------------------------------- marks ----------------------------------------- */

static const char *content(const json_t *mark) {
    return json_string_value(json_is_object(mark) ? json_object_get(mark, "content") : mark);
}

/* T5's own table of characters is NFKC's but for control characters. Caller frees; NULL: no memory. */
static char *normal_form(const orw_tokenizer *t, const char *text) {
    return t->pieces ? (char *)utf8proc_NFKC((const uint8_t *)text) : orw_byte_pairs_normal(text);
}

/* `mark` has its flags, or is NULL. SigLIP's tokenizer compares the text as it is, whatever they say. */
static orw_status add_mark(orw_tokenizer *t, const char *text, long token, const json_t *mark) {
    const bool normal = t->kind != ORW_TOKENIZER_SIGLIP && json_is_true(json_object_get(mark, "normalized"));
    if (!text || !*text || token < 0 || token >= 1 << 24)
        return orw_error(ORW_ERR_INPUT, "%s: a token that its tokenizer adds has no text or no number", t->folder);
    if (token >= t->count) t->count = (int)token + 1;
    ORW_LOCAL(orw_free) char *key = normal ? normal_form(t, text) : strdup(text);
    int failed = json_object_set_new(normal ? t->normal_marks : t->marks, key, json_integer(token));
    if (json_is_true(json_object_get(mark, "single_word")))
        failed |= json_object_set_new(t->single_words, key, json_true());
    return failed ? orw_error(ORW_ERR_SYSTEM, "%s: no memory for its tokenizer", t->folder) : ORW_OK;
}

/* Older versions list them in a file of their own, without flags. */
static orw_status add_older_marks(orw_tokenizer *t) {
    json_t *added, *number, *flags = json_pack("{s:b}", "normalized", true);
    const char *text;
    orw_status status = orw_tokenizer_json(t, "added_tokens.json", &added);
    json_object_foreach(added, text, number) {
        if (status == ORW_OK) status = add_mark(t, text, orw_token_of(number), flags);
    }
    json_decref(added);
    json_decref(flags);
    return status;
}

static orw_status add_listed_marks(orw_tokenizer *t, const files *f) {
    json_t *numbered = json_object_get(f->config, "added_tokens_decoder"), *mark;
    const bool complete = numbered && t->kind == ORW_TOKENIZER_SIGLIP; /* transformers then reads no other list */
    const json_t *listed = complete ? NULL : json_object_get(f->whole, "added_tokens");
    const char *number;
    size_t i;
    json_object_foreach(numbered, number, mark) ORW_CALL(add_mark(t, content(mark), strtol(number, NULL, 10), mark));
    json_array_foreach(listed, i, mark)
        ORW_CALL(add_mark(t, content(mark), orw_token_of(json_object_get(mark, "id")), mark));
    return numbered || listed ? ORW_OK : add_older_marks(t);
}

/* Stable Diffusion's second tokenizer pads with "!", which is therefore a mark within texts, too. */
static orw_status name_mark(orw_tokenizer *t, const files *f, const char *key, const char *usual, int32_t *token) {
    const bool newer = json_object_get(f->config, "added_tokens_decoder"); /* then the map is not read */
    const char *text = newer ? NULL : content(json_object_get(f->map, key));
    if (!text) text = content(json_object_get(f->config, key));
    if (!text) text = usual;
    *token = t->pieces ? orw_pieces_find(t->pieces, text) : orw_token_of(json_object_get(t->words, text));
    if (*token < 0) *token = orw_token_of(json_object_get(t->marks, text));
    if (*token < 0) {
        ORW_LOCAL(orw_free) char *normal = normal_form(t, text);
        *token = orw_token_of(json_object_get(t->normal_marks, normal));
    }
    if (*token >= 0) return add_mark(t, text, *token, NULL);
    return orw_error(ORW_ERR_INPUT, "%s: its tokenizer lacks the %s '%.40s'; expected the files of a %s", t->folder,
                     key, text, kinds[t->kind].name);
}

/* ---------------------------------------------------------------- opening --------------------------------------- */

static orw_status check_settings(const orw_tokenizer *t, const json_t *config) {
    const char *found = json_string_value(json_object_get(config, "tokenizer_class")), *name = kinds[t->kind].name;
    if (found && strncmp(found, name, strlen(name)) != 0)
        return orw_error(ORW_ERR_INPUT, "%s/tokenizer_config.json: a %.60s, which is another model's; expected a %s",
                         t->folder, found, name);
    for (const char *const *key = (const char *const[]){"padding_side", "truncation_side", NULL}; *key; key++)
        if ((found = json_string_value(json_object_get(config, *key))) && strcmp(found, "right") != 0)
            return orw_error(ORW_ERR_INPUT, "%s/tokenizer_config.json: %s is '%.20s', expected 'right'", t->folder,
                             *key, found);
    return ORW_OK;
}

static orw_status read_all(orw_tokenizer *t, files *f, int vocabulary) {
    const bool clip = t->kind == ORW_TOKENIZER_CLIP;
    ORW_CALL(orw_tokenizer_json(t, "tokenizer_config.json", &f->config));
    ORW_CALL(check_settings(t, f->config));
    ORW_CALL(orw_tokenizer_json(t, "special_tokens_map.json", &f->map));
    ORW_CALL(orw_tokenizer_json(t, "tokenizer.json", &f->whole));
    ORW_CALL(clip ? orw_byte_pairs_open(t, f->whole) : orw_unigram_open(t, f->whole));
    t->lower = !json_is_false(json_object_get(f->config, "do_lower_case"));
    ORW_CALL(add_listed_marks(t, f));
    if (clip) ORW_CALL(name_mark(t, f, "bos_token", "<|startoftext|>", &t->start));
    ORW_CALL(name_mark(t, f, "eos_token", kinds[t->kind].end, &t->end));
    ORW_CALL(name_mark(t, f, "pad_token", kinds[t->kind].pad, &t->pad));
    ORW_CALL(name_mark(t, f, "unk_token", kinds[t->kind].unknown, &t->unknown));
    if (!vocabulary || (t->count <= vocabulary && t->count + SPARE_ROWS >= vocabulary)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: a tokenizer of %d tokens, which is another model's; expected one of %d",
                     t->folder, t->count, vocabulary);
}

orw_status orw_tokenizer_open(const char *folder, orw_tokenizer_kind kind, int vocabulary, orw_tokenizer **tokenizer) {
    orw_tokenizer *t = *tokenizer = malloc(sizeof *t);
    files f = {.config = NULL};
    if (!t) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its tokenizer", folder);
    *t = (orw_tokenizer){.kind = kind, .start = -1};
    t->marks = json_object(), t->normal_marks = json_object(), t->single_words = json_object();
    snprintf(t->folder, sizeof t->folder, "%s", folder);
    const orw_status status = read_all(t, &f, vocabulary);
    json_decref(f.config);
    json_decref(f.map);
    json_decref(f.whole);
    if (status != ORW_OK) orw_tokenizer_destroy(tokenizer);
    return status;
}

orw_status orw_tokenizer_of(const orw_encoder *encoder, orw_tokenizer **tokenizer) {
    const bool clip = orw_encoder_kind_of(encoder) == ORW_ENCODER_CLIP;
    return orw_tokenizer_open(orw_encoder_folder(encoder), clip ? ORW_TOKENIZER_CLIP : ORW_TOKENIZER_SIGLIP,
                              orw_encoder_vocabulary(encoder), tokenizer);
}

void orw_tokenizer_destroy(orw_tokenizer **tokenizer) {
    if (!tokenizer || !*tokenizer) return;
    orw_pieces_destroy(&(*tokenizer)->pieces);
    json_decref((*tokenizer)->words);
    json_decref((*tokenizer)->ranks);
    json_decref((*tokenizer)->marks);
    json_decref((*tokenizer)->normal_marks);
    json_decref((*tokenizer)->single_words);
    free(*tokenizer);
    *tokenizer = NULL;
}

uint64_t orw_tokenizer_digest(const orw_tokenizer *tokenizer) {
    return tokenizer->digest;
}

/* ---------------------------------------------------------------- a text ---------------------------------------- */

static orw_status check_encoding(const char *what, const char *text) {
    for (const char *at = text; *at;) {
        int32_t character;
        const utf8proc_ssize_t length = utf8proc_iterate((const uint8_t *)at, (ssize_t)strnlen(at, 4), &character);
        if (length < 1)
            return orw_error(ORW_ERR_INPUT, "%s: byte %td is 0x%02X, expected text in UTF-8", what, at - text + 1,
                             (uint8_t)*at);
        at += length;
    }
    return ORW_OK;
}

orw_status orw_tokenizer_check(const char *what, const char *text) {
    ORW_CALL(check_encoding(what, text));
    while (*text)
        if (orw_letter_class(orw_letter_next(&text)) != ORW_BLANK) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: empty, expected a text", what);
}

static bool is_of_word(const char *text) {
    const int32_t character = orw_letter_next(&text);
    const orw_letter class = orw_letter_class(character);
    return class == ORW_LETTER || class == ORW_NUMBER || character == '_';
}

static char *find_mark(const orw_tokenizer *t, char *text, const char *mark) {
    char *found = strstr(text, mark);
    for (; found && json_object_get(t->single_words, mark); found = strstr(found + 1, mark)) {
        const char *last = found;
        while (last > text && ((uint8_t) * --last & 0xC0) == 0x80) continue;
        if ((found == text || !is_of_word(last)) && !is_of_word(found + strlen(mark))) break;
    }
    return found;
}

/* Ends `text` at the first of these marks, of several there the longest, and returns what follows it. NULL: it has
 * none. */
static char *cut_at_mark(const orw_tokenizer *t, json_t *marks, char *text, int32_t *token) {
    char *from = NULL, *behind = NULL;
    const char *mark;
    json_t *number;
    json_object_foreach(marks, mark, number) {
        char *found = find_mark(t, text, mark);
        if (!found || (from && (found > from || (found == from && found + strlen(mark) < behind)))) continue;
        from = found;
        behind = found + strlen(mark);
        *token = orw_token_of(number);
    }
    if (from) *from = '\0';
    return behind;
}

static orw_status encode_plain(const orw_tokenizer *t, const char *text, bool first, orw_tokens *to) {
    return t->pieces ? orw_unigram_encode(t, text, first, to) : orw_byte_pairs_encode(t, text, to);
}

/* What stands between the marks that are compared as they are. */
static orw_status encode_between(const orw_tokenizer *t, const char *text, bool first, orw_tokens *to) {
    if (json_object_size(t->normal_marks) == 0) return encode_plain(t, text, first, to);
    ORW_LOCAL(orw_free) char *normal = normal_form(t, text);
    if (!normal) return orw_error(ORW_ERR_SYSTEM, "no memory for a text");
    for (char *part = normal, *rest; part && to->count <= to->room; part = rest) {
        int32_t mark = 0;
        rest = cut_at_mark(t, t->normal_marks, part, &mark);
        ORW_CALL(encode_plain(t, part == normal && !rest ? text : part, first, to));
        if (rest) orw_tokens_add(to, mark);
    }
    return ORW_OK;
}

static orw_status encode_parts(const orw_tokenizer *t, char *text, orw_tokens *to) {
    for (char *part = text, *rest; part && to->count <= to->room; part = rest) {
        int32_t mark = 0;
        rest = cut_at_mark(t, t->marks, part, &mark);
        ORW_CALL(encode_between(t, part, part == text, to));
        if (rest) orw_tokens_add(to, mark);
    }
    return ORW_OK;
}

orw_status orw_tokenizer_encode(const orw_tokenizer *tokenizer, const char *text, int T, int32_t *tokens, bool *cut) {
    orw_tokens to = {.token = tokens, .room = T - 1};
    ORW_CALL(check_encoding("a text", text));
    size_t length = strnlen(text, LONGEST_TEXT);
    while (((uint8_t)text[length] & 0xC0) == 0x80) length--; /* not within a character */
    char *copy = strndup(text, length);
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "no memory for a text");
    if (tokenizer->start >= 0) orw_tokens_add(&to, tokenizer->start);
    const orw_status status = encode_parts(tokenizer, copy, &to);
    free(copy);
    if (to.count > to.room || text[length]) *cut = true;
    const int used = to.count < to.room ? to.count : to.room;
    for (int i = used; i < T; i++) tokens[i] = i == used ? tokenizer->end : tokenizer->pad;
    return status;
}
