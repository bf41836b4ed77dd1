/* heap.h - memory of a tape's numbers: pieces of any size, given back in any order. Neighbours that are free are one
 * piece, so what one level of a network has left serves another one's larger or smaller tensors. */
#ifndef ORW_TENSOR_HEAP_H
#define ORW_TENSOR_HEAP_H

#include "base/base.h"

struct piece;

struct heap {
    orw_arena *arena; /* pieces stand there one after the other; nothing else does */
    struct piece *last, *free;
};

/* Everything is free again. The arena keeps its chunks: the same requests allocate nothing. */
void orw_heap_reset(struct heap *heap);
void *orw_heap_take(struct heap *heap, size_t bytes); /* uninitialised; NULL when memory is exhausted */
void orw_heap_give(struct heap *heap, void *memory);

#endif
