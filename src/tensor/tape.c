/* tape.c - tensors, their memory, and the list of operators that the backward pass walks. */
#include "tape.h"

#include "recompute.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum { LARGE = 1 << 16 };    /* floats */
enum { RESERVED = 1 << 28 }; /* bytes: at the end of a chunk, neighbours do not become one piece */

/* Working memory that is too large for the arena, whose end it would push out for good. */
struct loan {
    struct loan *before;
    orw_arena_mark mark; /* where the arena was */
    float *memory;
};

struct orw_tape {
    orw_arena *arena; /* records, and small working memory */
    struct heap heap; /* numbers of tensors and gradients */
    struct loan *loans;
    struct storage *made; /* again, for the operator whose backward pass runs: the last one */
    struct node *last;
    bool recording, finished;
    orw_type precision;
    double operations;
    orw_status status;
    char text[400];
};

/* ---- life ---- */

orw_status orw_tape_create(orw_tape **tape) {
    *tape = calloc(1, sizeof **tape);
    if (!*tape) return orw_error(ORW_ERR_SYSTEM, "out of memory for a tape");
    orw_status status = orw_arena_create(&(*tape)->arena);
    if (status == ORW_OK) status = orw_arena_create(&(*tape)->heap.arena);
    if (status != ORW_OK)
        orw_tape_destroy(tape);
    else
        orw_arena_reserve((*tape)->heap.arena, RESERVED);
    return status;
}

void orw_tape_destroy(orw_tape **tape) {
    if (!tape || !*tape) return;
    orw_arena_destroy(&(*tape)->arena);
    orw_arena_destroy(&(*tape)->heap.arena);
    free(*tape);
    *tape = NULL;
}

void orw_tape_begin(orw_tape *tape, bool record) {
    orw_arena_reset(tape->arena);
    orw_heap_reset(&tape->heap);
    tape->loans = NULL;
    tape->made = NULL;
    tape->last = NULL;
    tape->recording = record;
    tape->finished = false;
    tape->operations = 0;
    tape->precision = ORW_F32;
    tape->status = ORW_OK;
}

orw_type orw_tape_precision(orw_tape *tape, orw_type precision) {
    const orw_type before = tape->precision;
    tape->precision = precision;
    return before;
}
const struct orw_kernels *orw_tape_kernels(const orw_tape *tape) {
    return orw_kernels_in(tape->precision);
}

size_t orw_tape_peak(const orw_tape *tape) {
    return orw_arena_peak(tape->arena) + orw_arena_peak(tape->heap.arena);
}
double orw_tape_operations(const orw_tape *tape) {
    return tape->operations;
}
void orw_tape_count(orw_tape *tape, int products, double multiply_adds) {
    tape->operations += 2 * products * multiply_adds;
}
bool orw_tape_failed(const orw_tape *tape) {
    return tape->status != ORW_OK;
}

orw_status orw_tape_status(const orw_tape *tape) {
    return tape->status == ORW_OK ? ORW_OK : orw_error(tape->status, "%s", tape->text);
}

void *orw_tape_fail(orw_tape *tape, orw_status status, const char *format, ...) {
    if (tape->status != ORW_OK) return NULL;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(tape->text, sizeof tape->text, format, arguments);
    va_end(arguments);
    tape->status = orw_error(status, "%s", tape->text);
    return NULL;
}

/* ---- memory ---- */

orw_arena_mark orw_tape_save(const orw_tape *tape) {
    return orw_arena_save(tape->arena);
}
void orw_tape_restore(orw_tape *tape, orw_arena_mark mark) {
    for (const struct loan *l = tape->loans;
         l && (l->mark.chunk > mark.chunk || (l->mark.chunk == mark.chunk && l->mark.used >= mark.used));
         l = l->before) {
        orw_heap_give(&tape->heap, l->memory);
        tape->loans = l->before;
    }
    orw_arena_restore(tape->arena, mark);
}

static void *provided(orw_tape *tape, void *memory, size_t bytes) {
    return memory ? memory : orw_tape_fail(tape, ORW_ERR_SYSTEM, "out of memory: %zu bytes for the tape", bytes);
}

void *orw_tape_scratch(orw_tape *tape, size_t bytes) {
    return provided(tape, orw_arena_alloc(tape->arena, bytes), bytes);
}

static float *memory_take(orw_tape *tape, size_t count) {
    return provided(tape, orw_heap_take(&tape->heap, count * sizeof(float)), count * sizeof(float));
}

/* *own: the memory is the tape's, and not yet given back. */
static void memory_give(orw_tape *tape, float **memory, bool *own) {
    if (*memory && *own) {
        orw_heap_give(&tape->heap, *memory);
        *memory = NULL;
    }
    *own = false;
}

float *orw_tape_floats(orw_tape *tape, size_t count) {
    if (count < LARGE) return orw_tape_scratch(tape, count * sizeof(float));
    const orw_arena_mark mark = orw_arena_save(tape->arena);
    struct loan *loan = orw_tape_scratch(tape, sizeof *loan);
    float *memory = loan ? memory_take(tape, count) : NULL;
    if (!memory) return NULL;
    *loan = (struct loan){tape->loans, mark, memory};
    tape->loans = loan;
    return memory;
}

/* ---- tensors ---- */

size_t orw_tensor_count(const orw_tensor *x) {
    size_t count = 1;
    for (int i = 0; i < x->rank; i++) count *= (size_t)x->shape[i];
    return count;
}

bool orw_same_shape(const orw_tensor *x, const orw_tensor *y) {
    return x->rank == y->rank && memcmp(x->shape, y->shape, (size_t)x->rank * sizeof x->shape[0]) == 0;
}

struct shape_text orw_shape_text(const orw_tensor *x) {
    struct shape_text s = {"["};
    size_t used = 1;
    for (int i = 0; i < x->rank; i++)
        used += (size_t)snprintf(s.text + used, sizeof s.text - used, i ? ",%d" : "%d", x->shape[i]);
    snprintf(s.text + used, sizeof s.text - used, "]");
    return s;
}

/* A tensor with that shape and `storage` (one more reference). */
static orw_tensor *tensor_of(orw_tape *tape, struct storage *storage, int rank, const int *shape) {
    struct tensor *x = orw_tape_scratch(tape, sizeof *x);
    if (!x) return NULL;
    *x = (struct tensor){.face = {.data = storage->data, .grad = storage->grad, .rank = rank}, .storage = storage};
    for (int i = 0; i < rank; i++) x->face.shape[i] = shape[i];
    storage->references++;
    return &x->face;
}

static bool shape_is_sane(orw_tape *tape, int rank, const int *shape) {
    if (orw_tape_failed(tape)) return false;
    if (rank < 0 || rank > 4) {
        orw_tape_fail(tape, ORW_ERR_INTERNAL, "tensor of rank %d, expected 0 to 4", rank);
        return false;
    }
    for (int i = 0; i < rank; i++)
        if (shape[i] < 1) {
            orw_tape_fail(tape, ORW_ERR_INTERNAL, "tensor with extent %d at index %d, expected at least 1", shape[i],
                          i);
            return false;
        }
    return true;
}

orw_tensor *orw_tape_tensor(orw_tape *tape, int rank, const int *shape) {
    if (!shape_is_sane(tape, rank, shape)) return NULL;
    size_t count = 1;
    for (int i = 0; i < rank; i++) count *= (size_t)shape[i];
    struct storage *storage = orw_tape_scratch(tape, sizeof *storage);
    if (!storage) return NULL;
    *storage = (struct storage){.tape = tape, .own_data = true};
    storage->data = memory_take(tape, count);
    return storage->data ? tensor_of(tape, storage, rank, shape) : NULL;
}

orw_tensor *orw_tape_like(orw_tape *tape, const orw_tensor *x) {
    return orw_tape_tensor(tape, x->rank, x->shape);
}

orw_tensor *orw_tape_view(orw_tape *tape, float *data, float *grad, int rank, const int *shape) {
    if (!shape_is_sane(tape, rank, shape)) return NULL;
    if (!data) return orw_tape_fail(tape, ORW_ERR_INTERNAL, "view of no memory");
    struct storage *storage = orw_tape_scratch(tape, sizeof *storage);
    if (!storage) return NULL;
    *storage = (struct storage){.tape = tape, .data = data, .grad = grad, .follows = grad != NULL, .reached = true};
    return tensor_of(tape, storage, rank, shape);
}

orw_tensor *orw_tape_view_stored(orw_tape *tape, orw_type type, const void *numbers, int rank, const int *shape) {
    if (type == ORW_F32) return orw_tape_view(tape, (float *)(uintptr_t)numbers, NULL, rank, shape);
    if (!shape_is_sane(tape, rank, shape)) return NULL;
    struct storage *storage = orw_tape_scratch(tape, sizeof *storage);
    if (!storage) return NULL;
    *storage = (struct storage){.tape = tape, .stored = numbers, .type = type};
    return tensor_of(tape, storage, rank, shape);
}

orw_tensor *orw_tape_copy(orw_tape *tape, const float *data, int rank, const int *shape) {
    orw_tensor *x = orw_tape_tensor(tape, rank, shape);
    if (x) memcpy(x->data, data, orw_tensor_count(x) * sizeof *data);
    return x;
}

orw_tensor *orw_reshape(orw_tape *tape, orw_tensor *x, int rank, const int *shape) {
    if (!x || !shape_is_sane(tape, rank, shape)) return NULL;
    size_t count = 1;
    for (int i = 0; i < rank; i++) count *= (size_t)shape[i];
    if (count != orw_tensor_count(x))
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "reshape: %s has %zu elements, the new shape %zu", SHAPE(x),
                             orw_tensor_count(x), count);
    return tensor_of(tape, ((struct tensor *)x)->storage, rank, shape);
}

/* x's share in its storage is given up; true when it was the last. */
static bool let_go(orw_tensor *x) {
    struct tensor *tensor = (struct tensor *)x;
    if (!x || tensor->released) return false;
    tensor->released = true;
    return --tensor->storage->references == 0;
}

void orw_tape_release(orw_tape *tape, orw_tensor *x) {
    if (!let_go(x) || tape->recording) return; /* the backward pass may read it */
    struct storage *storage = ((struct tensor *)x)->storage;
    float *data = storage->data;
    memory_give(tape, &data, &storage->own_data);
}

void orw_tape_discard(orw_tape *tape, orw_tensor *x) {
    if (!let_go(x)) return;
    struct storage *storage = ((struct tensor *)x)->storage;
    if (!storage->own_data) return;
    memory_give(tape, &storage->data, &storage->own_data);
    x->data = NULL; /* whoever reads it after all is found out */
}

/* ---- results that are made again ---- */

/* To make a normalised tensor again takes a few operations per number, the product that reads it 2 x 9 x channels in
 * each of three passes. With fewer channels it would be felt. */
enum { MANY_CHANNELS = 128 };

bool orw_tape_forgets(const orw_tensor *x) {
    const struct node *maker = x ? ((const struct tensor *)x)->storage->maker : NULL;
    return maker && maker->again && orw_last(x) >= MANY_CHANNELS;
}

void orw_tape_forget(orw_tape *tape, orw_tensor *x) {
    (orw_tape_forgets(x) ? orw_tape_discard : orw_tape_release)(tape, x);
}

static void forget_made(orw_tape *tape, const struct storage *until) {
    for (; tape->made != until; tape->made = tape->made->made_before)
        if (!tape->made->maker->lasts) memory_give(tape, &tape->made->data, &tape->made->own_data);
}

void orw_tape_had(orw_tape *tape) {
    forget_made(tape, NULL);
}

const float *orw_tape_read(orw_tensor *x) {
    struct storage *storage = ((struct tensor *)x)->storage;
    struct node *maker = storage->maker;
    if (!storage->data && maker && maker->again) {
        orw_tape *tape = storage->tape;
        const orw_type precision = orw_tape_precision(tape, maker->precision);
        maker->output->data = storage->data = memory_take(tape, orw_tensor_count(x));
        storage->own_data = true;
        storage->made_before = tape->made;
        tape->made = storage;
        if (storage->data) maker->again(tape, maker);
        forget_made(tape, storage);
        orw_tape_precision(tape, precision);
    }
    if (!storage->data)
        orw_tape_fail(storage->tape, ORW_ERR_INTERNAL, "backward: reads a tensor %s that was discarded", SHAPE(x));
    return x->data = storage->data;
}

/* ---- gradients ---- */

bool orw_tape_follows(const orw_tape *tape, const orw_tensor *x) {
    return tape->recording && x && ((const struct tensor *)x)->storage->follows;
}

void *orw_tape_remember(orw_tape *tape, size_t size, orw_tensor *output, void (*backward)(orw_tape *, struct node *)) {
    struct node *node = orw_tape_scratch(tape, size);
    if (!node) return NULL;
    memset(node, 0, size);
    *node = (struct node){.previous = tape->last, .backward = backward, .output = output, .precision = tape->precision};
    struct storage *storage = ((struct tensor *)output)->storage;
    storage->follows = true;
    storage->maker = node;
    tape->last = node;
    return node;
}

float *orw_gradient(orw_tensor *x, bool *add) {
    if (!x) return NULL;
    struct storage *storage = ((struct tensor *)x)->storage;
    if (!storage->follows) return NULL;
    if (!storage->grad) {
        storage->grad = memory_take(storage->tape, orw_tensor_count(x));
        storage->own_grad = true;
    }
    *add = storage->reached;
    storage->reached = true;
    return x->grad = storage->grad;
}

float *orw_gradient_cleared(orw_tensor *x) {
    bool add;
    float *grad = orw_gradient(x, &add);
    if (grad && !add) memset(grad, 0, orw_tensor_count(x) * sizeof *grad);
    return grad;
}

float *orw_gradient_in_place(struct node *node, orw_tensor *x, bool *add) {
    struct storage *from = ((struct tensor *)node->output)->storage, *to = x ? ((struct tensor *)x)->storage : NULL;
    if (to && to->follows && !to->reached && from->own_grad) {
        to->grad = from->grad; /* and orw_gradient finds it */
        to->own_grad = true;
        from->grad = NULL;
        from->own_grad = false;
    }
    return orw_gradient(x, add);
}

void orw_gradient_pass_on(struct node *node, orw_tensor *x) {
    const float *from = node->output->grad;
    bool add;
    float *grad = orw_gradient_in_place(node, x, &add);
    if (grad && grad != from) orw_kernels()->scale(from, 1, grad, orw_tensor_count(x), add);
}

/* One operator's backward pass; nothing that comes after it reads its result or the result's gradient. */
static void step_back(orw_tape *tape, struct node *node) {
    struct storage *storage = ((struct tensor *)node->output)->storage;
    if (!storage->reached) return;
    node->output->grad = storage->grad;
    tape->precision = node->precision;
    node->backward(tape, node);
    orw_tape_had(tape);
    node->output->grad = NULL;
    memory_give(tape, &storage->grad, &storage->own_grad);
    if (storage->references == 0) memory_give(tape, &storage->data, &storage->own_data);
}

struct tape_place orw_tape_enter(orw_tape *tape, bool record) {
    const struct tape_place place = {tape->last, tape->recording};
    tape->last = NULL;
    tape->recording = record;
    return place;
}

void orw_tape_walk(orw_tape *tape) {
    for (struct node *node = tape->last; node && tape->status == ORW_OK; node = node->previous) step_back(tape, node);
}

void orw_tape_leave(orw_tape *tape, const struct tape_place *place) {
    tape->last = place->last;
    tape->recording = place->recording;
}

bool orw_tape_records(const orw_tape *tape) {
    return tape->recording;
}

orw_status orw_tape_backward(orw_tape *tape, orw_tensor *loss, float seed) {
    if (tape->status != ORW_OK) return orw_tape_status(tape);
    if (!loss || !tape->recording || tape->finished)
        orw_tape_fail(tape, ORW_ERR_INTERNAL, "backward: %s",
                      !loss             ? "no loss"
                      : tape->recording ? "the tape has been walked already"
                                        : "the tape is not recording");
    else if (orw_tensor_count(loss) != 1)
        orw_tape_fail(tape, ORW_ERR_INTERNAL, "backward: loss of shape %s, expected a scalar", SHAPE(loss));
    else if (!orw_tape_follows(tape, loss))
        orw_tape_fail(tape, ORW_ERR_INTERNAL, "backward: the loss depends on nothing that has a gradient");
    if (tape->status != ORW_OK) return tape->status;
    tape->finished = true;
    float *grad = orw_gradient_cleared(loss);
    if (!grad) return orw_tape_status(tape);
    *grad += seed;
    orw_tape_walk(tape);
    return orw_tape_status(tape);
}
