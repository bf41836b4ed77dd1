/* unigram.c - the tokens of SigLIP and T5: what is done to a model and a text before SentencePiece gets them. */
#include "tokenizer.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#define WORD_START "\xE2\x96\x81" /* U+2581, SentencePiece's blank */

/* ---------------------------------------------------------------- a model from tokenizer.json ------------------- */

/* transformers 5 saves T5 without spiece.model. That file is a protocol buffer: these are its fields, with their wire
 * types. */
enum { PIECE = 1 << 3 | 2, NORMALISER = 3 << 3 | 2 };
enum { PIECE_TEXT = 1 << 3 | 2, PIECE_SCORE = 2 << 3 | 5, PIECE_TYPE = 3 << 3, NORMALISER_MAP = 2 << 3 | 2 };
enum { NORMAL = 1, UNKNOWN = 2 };

/* The head of a field of `length` bytes, and how long it is. Without `out` only that. */
static size_t put_head(FILE *out, int field, size_t length) {
    uint8_t head[12] = {(uint8_t)field};
    size_t used = 1;
    for (; length > 0x7F; length >>= 7) head[used++] = (uint8_t)(length | 0x80);
    head[used++] = (uint8_t)length;
    if (out) fwrite(head, 1, used, out);
    return used;
}

static bool put_piece(FILE *out, const json_t *entry, int type) {
    const char *text = json_string_value(json_array_get(entry, 0));
    const float score = (float)json_number_value(json_array_get(entry, 1));
    uint32_t bits;
    if (!text || !json_is_number(json_array_get(entry, 1))) return false;
    memcpy(&bits, &score, sizeof bits);
    const uint8_t rest[] = {PIECE_SCORE, bits, bits >> 8, bits >> 16, bits >> 24, PIECE_TYPE, type};
    put_head(out, PIECE, put_head(NULL, PIECE_TEXT, strlen(text)) + strlen(text) + sizeof rest);
    put_head(out, PIECE_TEXT, strlen(text));
    return fputs(text, out) >= 0 && fwrite(rest, sizeof rest, 1, out) == 1;
}

/* The table of characters that stand for others, in base 64: the normaliser's own, or that of one of its steps. */
static bool put_normaliser(FILE *out, const json_t *normaliser) {
    const json_t *steps = json_object_get(normaliser, "normalizers");
    const json_t *map = json_object_get(normaliser, "precompiled_charsmap");
    for (size_t i = 0; !map && i < json_array_size(steps); i++)
        map = json_object_get(json_array_get(steps, i), "precompiled_charsmap");
    const char *text = json_string_value(map);
    if (!text || !*text) return true;
    const size_t letters = strlen(text);
    uint8_t *bytes = malloc(letters);
    const int decoded = bytes ? EVP_DecodeBlock(bytes, (const uint8_t *)text, (int)letters) : -1;
    if (decoded >= 3) {
        const size_t count = (size_t)decoded - (text[letters - 1] == '=') - (text[letters - 2] == '=');
        put_head(out, NORMALISER, put_head(NULL, NORMALISER_MAP, count) + count);
        put_head(out, NORMALISER_MAP, count);
        fwrite(bytes, 1, count, out);
    }
    free(bytes);
    return decoded >= 3;
}

static orw_status convert(const char *path, const json_t *whole, char **bytes, size_t *count) {
    const json_t *model = json_object_get(whole, "model"), *pieces = json_object_get(model, "vocab");
    const int32_t unknown = orw_token_of(json_object_get(model, "unk_id"));
    FILE *out = open_memstream(bytes, count);
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", path);
    bool good = json_is_array(pieces) && unknown >= 0 && !json_is_true(json_object_get(model, "byte_fallback"));
    for (size_t i = 0; good && i < json_array_size(pieces); i++)
        good = put_piece(out, json_array_get(pieces, i), i == (size_t)unknown ? UNKNOWN : NORMAL);
    good = good && put_normaliser(out, json_object_get(whole, "normalizer"));
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", path);
    return good ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: of another model, expected SentencePiece's unigrams", path);
}

/* ---------------------------------------------------------------- opening --------------------------------------- */

/* SigLIP's and T5's have 32,000 pieces each: only tokenizer.json can tell that one was put in the other's place. */
static orw_status compare(const orw_tokenizer *t, const json_t *whole) {
    const json_t *pieces = json_object_get(json_object_get(whole, "model"), "vocab");
    for (int i = 0; i < t->count; i++) {
        const char *piece = json_string_value(json_array_get(json_array_get(pieces, (size_t)i), 0));
        if (!piece || orw_pieces_find(t->pieces, piece) != i)
            return orw_error(ORW_ERR_INPUT,
                             "%s: spiece.model and tokenizer.json differ in token %d; expected the files of one model",
                             t->folder, i);
    }
    return ORW_OK;
}

orw_status orw_unigram_open(orw_tokenizer *t, const json_t *whole) {
    char path[ORW_TOKENIZER_PATH], *bytes;
    size_t count;
    ORW_CALL(orw_tokenizer_file(t, "spiece.model", &bytes, &count));
    if (!bytes && (!whole || t->kind == ORW_TOKENIZER_SIGLIP))
        return orw_error(ORW_ERR_INPUT, "%s: no tokenizer found, expected spiece.model", t->folder);
    const bool both = bytes && whole;
    snprintf(path, sizeof path, "%s/%s", t->folder, bytes ? "spiece.model" : "tokenizer.json");
    orw_status status = bytes ? ORW_OK : convert(path, whole, &bytes, &count);
    if (status == ORW_OK) status = orw_pieces_open(path, bytes, count, &t->pieces);
    free(bytes);
    ORW_CALL(status);
    t->count = orw_pieces_count(t->pieces);
    return both ? compare(t, whole) : ORW_OK;
}

/* ---------------------------------------------------------------- a text ---------------------------------------- */

/* SigLIP learnt from texts without ASCII's punctuation and with single blanks between words. Returns the end. */
static char *put_plainly(const char *text, char *out) {
    const char *const start = out;
    bool blank = false;
    while (*text) {
        const char *from = text;
        const int32_t c = orw_letter_next(&text);
        if (orw_letter_class(c) == ORW_BLANK || (c >= 0x1C && c <= 0x1F) || strncmp(from, WORD_START, 3) == 0)
            blank = out > start;
        else if (c > 0x7F || !ispunct(c)) {
            if (blank) *out++ = ' ';
            out = mempcpy(out, from, (size_t)(text - from));
            blank = false;
        }
    }
    return out;
}

/* transformers lets only a text's first part begin a word: it encodes each behind a word whose tokens it drops. */
static orw_status encode_siglip(const orw_tokenizer *t, const char *text, bool first, orw_tokens *to) {
    static const char before[] = "<unk>";
    orw_tokens dropped = {.room = 0};
    ORW_CALL(orw_pieces_encode(t->pieces, before, strlen(before), orw_tokens_add, &dropped));
    char *lower = t->lower ? orw_letters_lower(text, true) : strdup(text);
    char *plain = lower ? malloc(sizeof before + strlen(lower) + 1) : NULL;
    orw_status status = plain ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a text");
    if (plain) {
        const char *end = put_plainly(lower, stpcpy(stpcpy(plain, before), first ? " " : ""));
        to->skip = dropped.count;
        status = orw_pieces_encode(t->pieces, plain, (size_t)(end - plain), orw_tokens_add, to);
        to->skip = 0;
    }
    free(plain);
    free(lower);
    return status;
}

orw_status orw_unigram_encode(const orw_tokenizer *t, const char *text, bool first, orw_tokens *to) {
    if (t->kind == ORW_TOKENIZER_SIGLIP) return encode_siglip(t, text, first, to);
    return orw_pieces_encode(t->pieces, text, strlen(text), orw_tokens_add, to);
}
