/* tokenizer.h - texts as the tokens of SigLIP, CLIP and T5, as transformers makes them from the same files. Not
 * collective. */
#ifndef ORW_ENCODER_TOKENIZER_H
#define ORW_ENCODER_TOKENIZER_H

#include "encoder.h"

typedef struct orw_tokenizer orw_tokenizer;
typedef enum orw_tokenizer_kind { ORW_TOKENIZER_SIGLIP, ORW_TOKENIZER_CLIP, ORW_TOKENIZER_T5 } orw_tokenizer_kind;

/* `folder` has spiece.model (CLIP: vocab.json and merges.txt); for CLIP and T5 tokenizer.json will do. `vocabulary`:
 * rows of the model's table of tokens; 0: unknown. ORW_ERR_INPUT: files that are missing, damaged, or of another model.
 */
orw_status orw_tokenizer_open(const char *folder, orw_tokenizer_kind kind, int vocabulary, orw_tokenizer **tokenizer);
/* The one in an encoder's folder. */
orw_status orw_tokenizer_of(const orw_encoder *encoder, orw_tokenizer **tokenizer);
void orw_tokenizer_destroy(orw_tokenizer **tokenizer);
uint64_t orw_tokenizer_digest(const orw_tokenizer *tokenizer); /* of the files that were read */

/* tokens[T], T >= 2: the text with the marks of its start and end, cut or padded to T. *cut is set where it was too
 * long, and else left alone. The empty text is a text. ORW_ERR_INPUT: it is no UTF-8. */
orw_status orw_tokenizer_encode(const orw_tokenizer *tokenizer, const char *text, int T, int32_t *tokens, bool *cut);

/* For a text that a user gives: ORW_ERR_INPUT, naming `what`, where it is no UTF-8 or has nothing but blanks. */
orw_status orw_tokenizer_check(const char *what, const char *text);

#endif
