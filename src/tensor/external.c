/* external.c - an operator whose arithmetic is done elsewhere. */
#include "external.h"

#include "base/local.h"
#include "tape.h"

struct external {
    struct node node;
    orw_external_backward backward;
    void *context;
};

static void external_backward(orw_tape *tape, struct node *node) {
    const struct external *record = (struct external *)node;
    const orw_status status = record->backward(record->context, node->output->grad);
    if (status != ORW_OK) orw_tape_fail(tape, status, "%s", ORW_FORMAT("%s", orw_error_text()));
}

bool orw_external_is_recorded(const orw_tape *tape) {
    return orw_tape_records(tape);
}

orw_tensor *orw_external(orw_tape *tape, orw_tensor *output, orw_external_backward backward, void *context) {
    struct external *record = orw_tape_remember(tape, sizeof *record, output, external_backward);
    if (!record) return NULL;
    record->backward = backward;
    record->context = context;
    return output;
}
