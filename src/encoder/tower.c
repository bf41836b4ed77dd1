/* tower.c - the way through a tower, of one image or text: tokens x[1,T,D] pass layers that normalise first, and one
 * token becomes the vector. A function here uses up the tensors that it is given. */
#include "tower.h"

#include <string.h>

enum { ALL = -1 };

/* y, of which x is no longer needed. */
static orw_tensor *replace(orw_tape *tape, orw_tensor *x, orw_tensor *y) {
    orw_tape_release(tape, x);
    return y;
}

static orw_tensor *linear(orw_tape *tape, orw_tensor *x, const orw_frozen *layer) {
    return replace(tape, x, orw_frozen_linear(tape, x, layer, ORW_ACTIVATION_NONE));
}

static orw_tensor *norm(const orw_tower_plan *plan, orw_tape *tape, orw_tensor *x, const float *affine) {
    return replace(tape, x, orw_frozen_norm(tape, x, affine, plan->eps));
}

static orw_tensor *add(orw_tape *tape, orw_tensor *x, orw_tensor *h) {
    return replace(tape, x, replace(tape, h, orw_add(tape, x, h)));
}

static orw_tensor *add_mlp(const orw_tower_plan *plan, const orw_tower_layer *layer, orw_tape *tape, orw_tensor *x) {
    orw_tensor *z = orw_frozen_norm(tape, x, layer->mlp_norm, plan->eps);
    orw_tensor *h = orw_frozen_linear(tape, z, &layer->up, plan->activation);
    if (plan->gated) {
        orw_tensor *gate = orw_frozen_linear(tape, z, &layer->gate, ORW_ACTIVATION_NONE);
        h = replace(tape, h, replace(tape, gate, orw_multiply(tape, h, gate)));
    }
    orw_tape_release(tape, z);
    return add(tape, x, linear(tape, h, &layer->down));
}

/* What a layer makes of the token `wanted`, or of ALL. */
static orw_tensor *pass_layer(const orw_tower_plan *plan, const orw_tower_layer *layer, orw_tape *tape, orw_tensor *x,
                              int wanted) {
    const bool causal = plan->reads && plan->kind == ORW_ENCODER_CLIP;
    if (causal && wanted != ALL) x = replace(tape, x, orw_slice_tokens(tape, x, 0, wanted + 1));
    orw_tensor *qkv = linear(tape, orw_frozen_norm(tape, x, layer->attention_norm, plan->eps), &layer->qkv), *h;
    if (wanted != ALL) {
        x = replace(tape, x, orw_slice_tokens(tape, x, wanted, 1));
        h = orw_frozen_attention(tape, orw_slice_tokens(tape, qkv, wanted, 1), qkv, plan->width, plan->heads, false);
    } else if (causal) {
        h = orw_frozen_attention(tape, qkv, qkv, plan->width, plan->heads, true);
    } else {
        h = orw_attention(tape, qkv, plan->heads, true);
    }
    orw_tape_release(tape, qkv);
    return add_mlp(plan, layer, tape, add(tape, x, linear(tape, h, &layer->out)));
}

static orw_tensor *pool_by_probe(const orw_tower *tower, orw_tape *tape, orw_tensor *x) {
    const orw_tower_plan *plan = &tower->plan;
    orw_tensor *q = linear(tape, orw_tape_copy(tape, tower->probe, 3, (int[]){1, 1, plan->width}), &tower->probe_query);
    orw_tensor *h =
        orw_frozen_attention(tape, q, linear(tape, x, &tower->pooling.qkv), plan->width, plan->heads, false);
    return add_mlp(plan, &tower->pooling, tape, linear(tape, h, &tower->pooling.out));
}

/* From tokens without positions to the vector, which is made of the token `pooled`, or of ALL. */
static orw_status encode(const orw_tower *tower, orw_tape *tape, orw_tensor *x, int pooled, float *vector,
                         float *hidden) {
    const orw_tower_plan *plan = &tower->plan;
    x = add(tape, x, orw_tape_copy(tape, tower->positions, 3, x->shape));
    if (tower->first_norm) x = norm(plan, tape, x, tower->first_norm);
    for (int i = 0; i < plan->layers - 1; i++) x = pass_layer(plan, &tower->layer[i], tape, x, ALL);
    if (x && hidden) memcpy(hidden, x->data, orw_tensor_count(x) * sizeof *hidden);
    x = norm(plan, tape, pass_layer(plan, &tower->layer[plan->layers - 1], tape, x, pooled), tower->last_norm);
    if (pooled == ALL) x = pool_by_probe(tower, tape, x);
    if (tower->projection.outputs) x = linear(tape, x, &tower->projection);
    if (x) memcpy(vector, x->data, (size_t)plan->outputs * sizeof *vector);
    return orw_tape_status(tape);
}

orw_status orw_tower_see(const orw_tower *tower, orw_tape *tape, int height, int width, int channels, const float *x,
                         float *vector) {
    const orw_tower_plan *plan = &tower->plan;
    const int first = tower->class_token ? 1 + plan->registers : 0, inputs = tower->patches.inputs;
    orw_tape_begin(tape, false);
    orw_tape_precision(tape, tower->precision);
    orw_tensor *tokens = orw_tape_tensor(tape, 3, (int[]){1, plan->tokens, inputs});
    if (!tokens) return orw_tape_status(tape);
    memset(tokens->data, 0, (size_t)(first * inputs) * sizeof(float)); /* keeps those tokens' places */
    ORW_CALL(orw_tower_patches(plan, height, width, channels, x, tokens->data + first * inputs));
    tokens = linear(tape, tokens, &tower->patches);
    if (!tokens) return orw_tape_status(tape);
    if (tower->class_token) memcpy(tokens->data, tower->class_token, (size_t)(first * plan->width) * sizeof(float));
    return encode(tower, tape, tokens, tower->class_token ? 0 : ALL, vector, NULL);
}

/* Where a text is pooled: SigLIP's at the last place, CLIP's at its first end. -1: it has no end. */
static int end_of(const orw_tower_plan *plan, const int32_t *tokens) {
    if (plan->kind == ORW_ENCODER_SIGLIP) return plan->tokens - 1;
    int largest = 0;
    for (int t = 0; t < plan->tokens; t++) {
        if (tokens[t] == plan->end) return t;
        if (tokens[t] > tokens[largest]) largest = t;
    }
    return plan->end == ORW_TOWER_LARGEST_TOKEN ? largest : -1;
}

orw_status orw_tower_read(const orw_tower *tower, orw_tape *tape, const int32_t *tokens, float *vector, float *hidden) {
    const orw_tower_plan *plan = &tower->plan;
    const size_t D = (size_t)plan->width;
    for (int t = 0; t < plan->tokens; t++)
        if (tokens[t] < 0 || tokens[t] >= plan->vocabulary)
            return orw_error(ORW_ERR_INPUT,
                             "found token %d, expected one below vocab_size, %d: is the tokenizer another model's?",
                             tokens[t], plan->vocabulary);
    const int end = end_of(plan, tokens);
    if (end < 0)
        return orw_error(ORW_ERR_INPUT,
                         "found a text without its end, expected eos_token_id, %d: is the tokenizer another model's?",
                         plan->end);
    orw_tape_begin(tape, false);
    orw_tensor *x = orw_tape_tensor(tape, 3, (int[]){1, hidden ? plan->tokens : end + 1, plan->width});
    if (!x) return orw_tape_status(tape);
    for (int t = 0; t < x->shape[1]; t++)
        memcpy(x->data + (size_t)t * D, tower->words + (size_t)tokens[t] * D, D * sizeof(float));
    return encode(tower, tape, x, end, vector, hidden);
}
