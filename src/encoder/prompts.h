/* prompts.h - prompts in words become what Stable Diffusion 3 is conditioned on, as by diffusers' encode_prompt: the
 * tokens of two CLIP text towers side by side, and behind them T5's. Not collective unless it says so. */
#ifndef ORW_ENCODER_PROMPTS_H
#define ORW_ENCODER_PROMPTS_H

#include "model/model.h"
#include "parallel/parallel.h"

/* ---------------------------------------------------------------- prompts in words ------------------------------ */

typedef struct orw_prompt_list {
    int count;
    const char **text;
    char *memory; /* of the texts */
} orw_prompt_list;
/* Is the file meant as a table of orw import-prompts, and not as a list? By its name, or its first bytes. */
bool orw_is_prompt_table(const char *path);
/* A prompt a line; empty lines are passed over. Clear the list whatever the status. */
orw_status orw_prompt_list_read(const char *path, orw_prompt_list *list);
void orw_prompt_list_clear(orw_prompt_list *list);
char *orw_prompt_list_json(const orw_prompt_list *list); /* as a table keeps them; caller frees; NULL: no memory */

/* ---------------------------------------------------------------- the text encoders ----------------------------- */

enum { ORW_T5_TOKENS = 256, ORW_T5_MOST_TOKENS = 512 }; /* diffusers' max_sequence_length: its default, its limit */
typedef struct orw_text_encoders {
    char folder[ORW_OUTPUT]; /* has text_encoder/, text_encoder_2/, tokenizer/, tokenizer_2/; for T5 both with _3 */
    bool t5;                 /* false: zeros stand for its tokens */
    int t5_tokens;
} orw_text_encoders;
/* Where orw import puts those of a model file: sd3.text for sd3.h5. */
void orw_text_encoders_beside(const char *model, char folder[ORW_OUTPUT]);
/* Those in `folder`, or with NULL those of the model file, or of the model that its adapters belong to. With T5 where
 * there is text_encoder_3/, and ORW_T5_TOKENS. ORW_ERR_INPUT: there are none; it names `option`, which takes a folder.
 */
orw_status orw_text_encoders_find(const char *folder, const char *model, const char *option,
                                  orw_text_encoders *encoders);

/* A network of kind prompt_table (orw_prompts_of) with the list's prompts and the empty one, whose numbers are still
 * zero. Refuses all that can be told without computing. `digest` (may be NULL) is of texts, tokenizers and weights, so
 * that it is the same on every CPU. The caller destroys *table and frees *values, whatever the status. Rank 0 reads the
 * encoders; collective. */
orw_status orw_prompts_prepare(const orw_comm *comm, const orw_text_encoders *encoders, const orw_prompt_list *list,
                               orw_network **table, float **values, char digest[17]);
/* Computes its numbers, the same bits on any number of ranks: CLIP's on rank 0, T5's shared out by prompts. One warning
 * tells of prompts that are cut. Collective. */
orw_status orw_prompts_encode(const orw_comm *comm, const orw_text_encoders *encoders, const orw_prompt_list *list,
                              const orw_network *table, float *values);

/* ---------------------------------------------------------------- T5's encoder ---------------------------------- */

/* From a folder of transformers. Weights stay in their files; half a layer is in memory at a time. */
typedef struct orw_t5 orw_t5;
orw_status orw_t5_open(const char *folder, orw_t5 **t5);
void orw_t5_destroy(orw_t5 **t5);
int orw_t5_width(const orw_t5 *t5); /* D */
int orw_t5_vocabulary(const orw_t5 *t5);
orw_status orw_t5_digest(const orw_t5 *t5, uint64_t *digest); /* continues *digest; reads all weights */
/* The last hidden state [T, D] of each of tokens[count, T], that of text i at x + i * stride. Padding is attended to,
 * as Stable Diffusion 3 does. */
orw_status orw_t5_encode(const orw_t5 *t5, int count, int T, const int32_t *tokens, float *x, size_t stride);

#endif
