/* heap.c - the smallest free piece that is large enough serves a request, of equal ones the lowest, so that those above
 * become one (given back last, it took `unet-cifar` 8 MiB more). A pass of a large network has some hundred pieces, of
 * which few are free at a time. */
#include "heap.h"

#include <stdint.h>

/* Under the address sanitizer whoever uses a piece after it was given back is found, as in an arena. */
#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/asan_interface.h>
#else
#define ASAN_POISON_MEMORY_REGION(address, size)   ((void)(address), (void)(size))
#define ASAN_UNPOISON_MEMORY_REGION(address, size) ((void)(address), (void)(size))
#endif

enum { HEADER = 64, LEAST = 4 * HEADER };

/* Before the memory of each piece. */
struct piece {
    size_t size;                   /* with this header */
    struct piece *below, *above;   /* neighbours in memory; NULL at the ends of a chunk */
    struct piece *next, *previous; /* in the list of free pieces */
    bool free;
};
static_assert(sizeof(struct piece) <= HEADER, "a piece's memory is aligned like an arena's");

void orw_heap_reset(struct heap *heap) {
    orw_arena_reset(heap->arena);
    heap->last = heap->free = NULL;
}

static void list(struct heap *heap, struct piece *p) {
    p->free = true;
    p->previous = NULL;
    p->next = heap->free;
    if (p->next) p->next->previous = p;
    heap->free = p;
    ASAN_POISON_MEMORY_REGION((char *)p + HEADER, p->size - HEADER);
}

static void unlist(struct heap *heap, struct piece *p) {
    ASAN_UNPOISON_MEMORY_REGION((char *)p + HEADER, p->size - HEADER);
    p->free = false;
    if (p->next) p->next->previous = p->previous;
    *(p->previous ? &p->previous->next : &heap->free) = p->next;
}

/* `above` becomes part of `p`. */
static void join(struct heap *heap, struct piece *p, const struct piece *above) {
    p->size += above->size;
    p->above = above->above;
    if (p->above) p->above->below = p;
    if (heap->last == above) heap->last = p;
}

static void split(struct heap *heap, struct piece *p, size_t size) {
    struct piece *rest = (struct piece *)((char *)p + size);
    *rest = (struct piece){.size = p->size - size, .below = p, .above = p->above};
    if (rest->above) rest->above->below = rest;
    if (heap->last == p) heap->last = rest;
    p->above = rest;
    p->size = size;
    list(heap, rest);
}

/* A new piece at the end; it has grown out of the last one if that is free and has room behind it. */
static struct piece *grow(struct heap *heap, size_t size) {
    struct piece *last = heap->last;
    size_t there = last && last->free ? last->size : 0;
    const orw_arena_mark end = orw_arena_save(heap->arena);
    struct piece *p = orw_arena_alloc(heap->arena, size - there);
    const bool follows = last && (char *)last + last->size == (char *)p;
    if (there && !follows) { /* a new chunk: it needs the whole size there */
        orw_arena_restore(heap->arena, end);
        p = orw_arena_alloc(heap->arena, size);
        there = 0;
    }
    if (!p) return NULL;
    *p = (struct piece){.size = size - there, .below = follows ? last : NULL};
    if (follows) last->above = p;
    heap->last = p;
    if (!there) return p;
    unlist(heap, last);
    join(heap, last, p);
    return last;
}

void *orw_heap_take(struct heap *heap, size_t bytes) {
    if (bytes > SIZE_MAX / 2) return NULL;
    const size_t size = (bytes + 2 * HEADER - 1) / HEADER * HEADER;
    struct piece *best = NULL;
    for (struct piece *p = heap->free; p; p = p->next)
        if (p->size >= size && (!best || p->size < best->size || (p->size == best->size && p < best))) best = p;
    if (best)
        unlist(heap, best);
    else if (!(best = grow(heap, size)))
        return NULL;
    if (best->size >= size + LEAST) split(heap, best, size);
    return (char *)best + HEADER;
}

void orw_heap_give(struct heap *heap, void *memory) {
    struct piece *p = (struct piece *)((char *)memory - HEADER);
    if (p->above && p->above->free) {
        unlist(heap, p->above);
        join(heap, p, p->above);
    }
    if (p->below && p->below->free) {
        unlist(heap, p->below);
        join(heap, p->below, p);
        p = p->below;
    }
    list(heap, p);
}
