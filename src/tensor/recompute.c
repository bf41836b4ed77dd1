/* recompute.c - a part of a model of which nothing is kept for the backward pass but what it began with: it is run
 * again when its gradients are due (Chen et al. 2016). */
#include "recompute.h"

#include "tape.h"

#include <string.h>

/* What the backward pass needs, at the part's first result; the gradients of the others wait here. */
struct again {
    struct node node;
    orw_part part;
    orw_tensor *in[ORW_PART_TENSORS];
    struct memory {
        float *data;
        bool own;
    } gradient[ORW_PART_TENSORS];
};

struct other {
    struct node node;
    struct again *again;
    int which;
};

static struct storage *storage_of(const orw_tensor *x) {
    return ((const struct tensor *)x)->storage;
}

/* Runs the part on other tensors of the same memory, which lasts whatever the part releases. used[i]: it did. */
static void run_on_copies(orw_tape *tape, const orw_part *part, orw_tensor *const *in, orw_tensor **out, bool *used) {
    orw_tensor *copy[ORW_PART_TENSORS];
    for (int i = 0; i < part->inputs; i++) {
        storage_of(in[i])->references++;
        copy[i] = orw_reshape(tape, in[i], in[i]->rank, in[i]->shape);
    }
    if (!orw_tape_failed(tape)) part->run(tape, part->context, copy, out);
    for (int i = 0; i < part->inputs; i++) {
        struct tensor *tensor = (struct tensor *)copy[i];
        used[i] = tensor && tensor->released;
        storage_of(in[i])->references -= tensor && !used[i] ? 2 : 1; /* the copy's share, and the one above */
    }
}

/* The result's gradient is not given back, but kept for when the part is run again. */
static void keep_gradient(struct again *again, int which, const orw_tensor *result) {
    struct storage *storage = storage_of(result);
    again->gradient[which] = (struct memory){storage->grad, storage->own_grad};
    storage->grad = NULL;
    storage->own_grad = false;
}

static void other_backward(orw_tape *tape, struct node *node) {
    (void)tape;
    struct other *record = (struct other *)node;
    keep_gradient(record->again, record->which, node->output);
    if (!storage_of(record->again->node.output)->reached) orw_gradient_cleared(record->again->node.output);
}

static void again_backward(orw_tape *tape, struct node *node) {
    struct again *record = (struct again *)node;
    orw_tensor *out[ORW_PART_TENSORS] = {NULL};
    bool used[ORW_PART_TENSORS];
    keep_gradient(record, 0, node->output);
    const struct tape_place place = orw_tape_enter(tape, true);
    const double operations = orw_tape_operations(tape);
    run_on_copies(tape, &record->part, record->in, out, used);
    orw_tape_count(tape, 1, (operations - orw_tape_operations(tape)) / 2); /* they have been counted */
    for (int i = 0; i < record->part.outputs && !orw_tape_failed(tape); i++) {
        if (!out[i]) continue;
        struct storage *storage = storage_of(out[i]);
        storage->grad = record->gradient[i].data;
        storage->own_grad = record->gradient[i].own;
        storage->reached = storage->grad != NULL;
        orw_tape_release(tape, out[i]);
    }
    orw_tape_walk(tape);
    orw_tape_leave(tape, &place);
}

/* The part's results, made without a record, get one of their own. */
static void remember(orw_tape *tape, const orw_part *part, orw_tensor *const *in, orw_tensor *const *out) {
    struct again *record = orw_tape_remember(tape, sizeof *record, out[0], again_backward);
    void *context = orw_tape_scratch(tape, part->size);
    if (!record || !context) return;
    memcpy(context, part->context, part->size);
    record->part = *part;
    record->part.context = context;
    memcpy(record->in, in, (size_t)part->inputs * sizeof *in);
    for (int i = 1; i < part->outputs; i++) {
        struct other *other = out[i] ? orw_tape_remember(tape, sizeof *other, out[i], other_backward) : NULL;
        if (!other) continue;
        other->again = record;
        other->which = i;
    }
}

void orw_tape_recompute(orw_tape *tape, const orw_part *part, orw_tensor *const *in, orw_tensor **out) {
    bool used[ORW_PART_TENSORS], follows = part->learns;
    memset(out, 0, (size_t)part->outputs * sizeof *out);
    for (int i = 0; i < part->inputs; i++) {
        if (!in[i]) return; /* an earlier failure */
        follows = follows || orw_tape_follows(tape, in[i]);
    }
    if (!follows || !orw_tape_records(tape)) {
        part->run(tape, part->context, in, out);
        return;
    }
    const struct tape_place place = orw_tape_enter(tape, false);
    run_on_copies(tape, part, in, out, used);
    orw_tape_leave(tape, &place);
    if (orw_tape_failed(tape) || !out[0]) return;
    remember(tape, part, in, out);
    for (int i = 0; i < part->inputs; i++)
        if (used[i]) orw_tape_release(tape, in[i]);
}
