/* pieces.h - private: the library SentencePiece, whose interface is C++, for C. */
#ifndef ORW_ENCODER_PIECES_H
#define ORW_ENCODER_PIECES_H

#include "base/base.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct orw_pieces orw_pieces;

/* From the content of a spiece.model, which errors call `path`. ORW_ERR_INPUT also in a build without the library. */
orw_status orw_pieces_open(const char *path, const void *bytes, size_t count, orw_pieces **pieces);
void orw_pieces_destroy(orw_pieces **pieces);
int orw_pieces_count(const orw_pieces *pieces);
int32_t orw_pieces_find(const orw_pieces *pieces, const char *piece); /* -1: it has no such piece */
/* Calls take(context, token) for each token of text[length], in order. */
orw_status orw_pieces_encode(const orw_pieces *pieces, const char *text, size_t length,
                             void (*take)(void *context, int32_t token), void *context);

#ifdef __cplusplus
}
#endif

#endif
