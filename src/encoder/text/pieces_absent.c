/* pieces_absent.c - takes the place of pieces.cc on a machine without SentencePiece: whatever needs it is refused. */
#include "pieces.h"

#include "orw_optional.h"

#if !ORW_HAS_SENTENCEPIECE
orw_status orw_pieces_open(const char *path, const void *bytes, size_t count, orw_pieces **pieces) {
    (void)bytes, (void)count;
    *pieces = NULL;
    return orw_error(ORW_ERR_INPUT,
                     "%s: this build has no SentencePiece to read it: install that library and a C++ compiler "
                     "(Debian: libsentencepiece-dev g++), then build again",
                     path);
}

void orw_pieces_destroy(orw_pieces **pieces) {
    *pieces = NULL;
}

int orw_pieces_count(const orw_pieces *pieces) {
    (void)pieces;
    return 0;
}

int32_t orw_pieces_find(const orw_pieces *pieces, const char *piece) {
    (void)pieces, (void)piece;
    return -1;
}

orw_status orw_pieces_encode(const orw_pieces *pieces, const char *text, size_t length,
                             void (*take)(void *context, int32_t token), void *context) {
    (void)pieces, (void)text, (void)length, (void)take, (void)context;
    return orw_error(ORW_ERR_INTERNAL, "this build has no SentencePiece");
}
#endif
