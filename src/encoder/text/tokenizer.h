/* tokenizer.h - private: the parts of a tokenizer. */
#ifndef ORW_ENCODER_TEXT_TOKENIZER_H
#define ORW_ENCODER_TEXT_TOKENIZER_H

#include <jansson.h>

#include "encoder/tokenizer.h"
#include "pieces.h"

struct orw_tokenizer {
    orw_tokenizer_kind kind;
    char folder[ORW_OUTPUT];
    uint64_t digest;
    orw_pieces *pieces;    /* SigLIP, T5 */
    json_t *words, *ranks; /* CLIP: "dog</w>" -> token, "do g</w>" -> place among the merges */
    json_t *marks;         /* "</s>" -> token: what is a token wherever it stands in a text */
    json_t *normal_marks;  /* the same of those that are looked for, and stand here, in normal form */
    json_t *single_words;  /* texts of both that count only as whole words */
    int count;             /* all tokens are below it */
    int32_t start, end, pad, unknown;
    bool lower; /* SigLIP's do_lower_case */
};

/* Where tokens go: the first `skip` are dropped, those beyond `room` only counted. */
typedef struct orw_tokens {
    int32_t *token;
    int room, count, skip;
} orw_tokens;
static inline void orw_tokens_add(void *tokens, int32_t token) {
    orw_tokens *to = tokens;
    if (to->skip > 0)
        to->skip--;
    else if (to->count++ < to->room)
        to->token[to->count - 1] = token;
}

/* tokenizer_files.c: a file of the folder, which joins the digest. NULL, and no error: there is none. */
enum { ORW_TOKENIZER_PATH = ORW_OUTPUT + 32 };
orw_status orw_tokenizer_file(orw_tokenizer *t, const char *name, char **bytes, size_t *count);
orw_status orw_tokenizer_json(orw_tokenizer *t, const char *name, json_t **object);
int32_t orw_token_of(const json_t *number); /* -1: it is none, or NULL */

/* letters.c; all texts are valid UTF-8. */
typedef enum orw_letter { ORW_BLANK, ORW_LETTER, ORW_NUMBER, ORW_OTHER } orw_letter;
int32_t orw_letter_next(const char **text); /* passes a character, but not the end */
orw_letter orw_letter_class(int32_t character);
/* Caller frees; NULL: no memory. `final_sigma`: a word's last capital sigma gets its own form, as in Python. */
char *orw_letters_lower(const char *text, bool final_sigma);

/* byte_pairs.c, unigram.c. `whole` is tokenizer.json, or NULL. `text` is what stands between marks. */
orw_status orw_byte_pairs_open(orw_tokenizer *t, const json_t *whole);
char *orw_byte_pairs_normal(const char *text); /* composed, lower case, single blanks. Caller frees; NULL: no memory */
orw_status orw_byte_pairs_encode(const orw_tokenizer *t, const char *text, orw_tokens *to);
orw_status orw_unigram_open(orw_tokenizer *t, const json_t *whole);
orw_status orw_unigram_encode(const orw_tokenizer *t, const char *text, bool first, orw_tokens *to);

#endif
