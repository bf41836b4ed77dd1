/* tower_weights.c - a tower's numbers, from transformers' names to one piece of memory.
 *
 * One walk over the tensors serves three ends: without memory it checks and measures, with memory it sets the tower's
 * pointers, and in the process that fills the memory it reads, too. Its first failure stays. */
#include <stdlib.h>
#include <string.h>

#include "base/pages.h"

#include "tower.h"

enum { LINE = 16 /* floats */, NAME = 256 };

typedef struct walk {
    const orw_tower_plan *plan;
    orw_type precision;
    const orw_safetensors *file;
    char prefix[NAME / 2]; /* of the names that follow */
    float *memory;
    size_t used;
    float *passing; /* for numbers on their way to the memory; NULL: nothing is read */
    size_t most_passing;
    uint64_t digest;
    orw_status status;
} walk;

typedef struct shape {
    int rank, extent[4];
} shape;

static size_t count_of(shape s) {
    size_t count = 1;
    for (int i = 0; i < s.rank; i++) count *= (size_t)s.extent[i];
    return count;
}

/* The names that follow are those of the tower's `part`, "head.". */
static void enter(walk *w, const char *part) {
    snprintf(w->prefix, sizeof w->prefix, "%s%s", w->plan->root, part);
}

/* Or those that stand beside the towers. */
static void leave(walk *w) {
    snprintf(w->prefix, sizeof w->prefix, "%s", w->plan->model);
}

static bool reading(const walk *w) {
    return w->passing && w->status == ORW_OK;
}

static float *take(walk *w, size_t count) {
    float *taken = w->memory ? w->memory + w->used : NULL;
    w->used += (count + LINE - 1) / LINE * LINE;
    return taken;
}

/* The tensor PREFIX NAME SUFFIX to numbers[at...]. */
static void fetch(walk *w, const char *name, const char *suffix, shape s, float *numbers, size_t at) {
    char whole[NAME];
    if (w->status != ORW_OK) return;
    snprintf(whole, sizeof whole, "%s%s%s", w->prefix, name, suffix);
    w->status = orw_pretrained_read(w->file, whole, s.rank, s.extent, reading(w) ? numbers + at : NULL);
    if (reading(w)) w->digest = orw_digest(numbers + at, count_of(s) * sizeof *numbers, w->digest);
}

/* Likewise to passing[at...]; without a name, zeros. */
static void pass(walk *w, const char *name, const char *suffix, shape s, size_t at) {
    if (at + count_of(s) > w->most_passing) w->most_passing = at + count_of(s);
    if (name)
        fetch(w, name, suffix, s, w->passing, at);
    else if (reading(w))
        memset(w->passing + at, 0, count_of(s) * sizeof *w->passing);
}

static const float *plain(walk *w, const char *name, shape s) {
    float *numbers = take(w, count_of(s));
    fetch(w, name, "", s, numbers, 0);
    return numbers;
}

static const float *norm(walk *w, const char *name) {
    const shape vector = {1, {w->plan->width}};
    float *affine = take(w, 2 * count_of(vector));
    fetch(w, name, ".weight", vector, affine, 0);
    fetch(w, name, ".bias", vector, affine, count_of(vector));
    return affine;
}

/* ---------------------------------------------------------------- matrices -------------------------------------- */

/* What is passing: weights [N,K], then biases [N]. */
typedef struct matrix {
    size_t N, K;
} matrix;

/* `count` layers of one shape, one below the other. */
static matrix stack(walk *w, int count, const char *const *names, shape s, bool bias) {
    const size_t rows = (size_t)s.extent[0];
    const matrix m = {(size_t)count * rows, count_of(s) / rows};
    for (size_t i = 0; i < (size_t)count; i++) {
        pass(w, names[i], ".weight", s, i * rows * m.K);
        pass(w, bias ? names[i] : NULL, ".bias", (shape){1, {s.extent[0]}}, m.N * m.K + i * rows);
    }
    return m;
}

static orw_frozen freeze(walk *w, matrix m, int first, int rows) {
    const orw_frozen layer = {rows, (int)m.K, take(w, orw_frozen_count(rows, (int)m.K, w->precision)), w->precision};
    if (reading(w)) orw_frozen_fill(&layer, w->passing + (size_t)first * m.K, w->passing + m.N * m.K + first);
    return layer;
}

static orw_frozen linear(walk *w, const char *name, shape s, bool bias) {
    return freeze(w, stack(w, 1, &name, s, bias), 0, s.extent[0]);
}

/* The last layer of a branch. DINOv2's factors behind it, `scale` (NULL: none), become part of it. */
static orw_frozen branch_end(walk *w, const char *name, int inputs, const char *scale) {
    const int D = w->plan->width;
    const matrix m = stack(w, 1, &name, (shape){2, {D, inputs}}, true);
    if (scale) pass(w, scale, "", (shape){1, {D}}, m.N * (m.K + 1));
    for (size_t n = 0; scale && reading(w) && n < m.N; n++) {
        const float factor = w->passing[m.N * (m.K + 1) + n];
        for (size_t k = 0; k < m.K; k++) w->passing[n * m.K + k] *= factor;
        w->passing[m.N * m.K + n] *= factor;
    }
    return freeze(w, m, 0, D);
}

/* ---------------------------------------------------------------- layers ---------------------------------------- */

typedef struct layer_names {
    const char *layers, *attention_norm, *qkv[3], *out, *attention_scale, *mlp_norm, *mlp_scale;
} layer_names;

static const layer_names clip_names = {.layers = "encoder.layers",
                                       .attention_norm = "layer_norm1",
                                       .qkv = {"self_attn.q_proj", "self_attn.k_proj", "self_attn.v_proj"},
                                       .out = "self_attn.out_proj",
                                       .mlp_norm = "layer_norm2"};
static const layer_names dinov2_names = {
    .layers = "encoder.layer",
    .attention_norm = "norm1",
    .qkv = {"attention.attention.query", "attention.attention.key", "attention.attention.value"},
    .out = "attention.output.dense",
    .attention_scale = "layer_scale1.lambda1",
    .mlp_norm = "norm2",
    .mlp_scale = "layer_scale2.lambda1"};

static void walk_mlp(walk *w, const char *norm_name, const char *scale, orw_tower_layer *layer) {
    const int D = w->plan->width, inner = w->plan->inner;
    layer->mlp_norm = norm(w, norm_name);
    if (w->plan->gated) {
        const matrix both = stack(w, 1, (const char *[]){"mlp.weights_in"}, (shape){2, {2 * inner, D}}, true);
        layer->up = freeze(w, both, 0, inner);
        layer->gate = freeze(w, both, inner, inner);
    } else {
        layer->up = linear(w, "mlp.fc1", (shape){2, {inner, D}}, true);
    }
    layer->down = branch_end(w, w->plan->gated ? "mlp.weights_out" : "mlp.fc2", inner, scale);
}

static void walk_layers(walk *w, const layer_names *names, orw_tower *tower) {
    const char *root = w->plan->root;
    const int D = w->plan->width, layers = w->plan->layers;
    char beyond[NAME];
    for (int i = 0; i < layers; i++) {
        orw_tower_layer *layer = &tower->layer[i];
        snprintf(w->prefix, sizeof w->prefix, "%s%s.%d.", root, names->layers, i);
        layer->attention_norm = norm(w, names->attention_norm);
        layer->qkv = freeze(w, stack(w, 3, names->qkv, (shape){2, {D, D}}, w->plan->qkv_bias), 0, 3 * D);
        layer->out = branch_end(w, names->out, D, names->attention_scale);
        walk_mlp(w, names->mlp_norm, names->mlp_scale, layer);
    }
    enter(w, "");
    snprintf(beyond, sizeof beyond, "%s%s.%d.%s.weight", root, names->layers, layers, names->attention_norm);
    if (w->status == ORW_OK && orw_safetensors_has(w->file, beyond))
        w->status = orw_error(ORW_ERR_INPUT, "%s: found tensor %s, expected no more layers than config.json's %d",
                              orw_safetensors_file(w->file, 0), beyond, layers);
}

/* ---------------------------------------------------------------- towers ---------------------------------------- */

static void walk_texts(walk *w, orw_tower *tower) {
    const orw_tower_plan *plan = w->plan;
    const bool siglip = plan->kind == ORW_ENCODER_SIGLIP;
    const int D = plan->width;
    tower->words = plain(w, "embeddings.token_embedding.weight", (shape){2, {plan->vocabulary, D}});
    tower->positions = plain(w, "embeddings.position_embedding.weight", (shape){2, {plan->tokens, D}});
    walk_layers(w, &clip_names, tower);
    tower->last_norm = norm(w, "final_layer_norm");
    if (!siglip) leave(w);
    tower->projection = linear(w, siglip ? "head" : "text_projection", (shape){2, {plan->outputs, D}}, siglip);
}

static void walk_pooling(walk *w, orw_tower *tower) {
    const int D = w->plan->width;
    const matrix qkv = {3 * (size_t)D, (size_t)D};
    enter(w, "head.");
    tower->probe = plain(w, "probe", (shape){3, {1, 1, D}});
    pass(w, "attention.in_proj", "_weight", (shape){2, {3 * D, D}}, 0);
    pass(w, "attention.in_proj", "_bias", (shape){1, {3 * D}}, qkv.N * qkv.K);
    tower->probe_query = freeze(w, qkv, 0, D);
    tower->pooling.qkv = freeze(w, qkv, D, 2 * D);
    tower->pooling.out = branch_end(w, "attention.out_proj", D, NULL);
    walk_mlp(w, "layernorm", NULL, &tower->pooling);
}

static void walk_images(walk *w, orw_tower *tower) {
    const orw_tower_plan *plan = w->plan;
    const bool siglip = plan->kind == ORW_ENCODER_SIGLIP;
    const int D = plan->width, P = plan->patch;
    tower->patches = linear(w, "embeddings.patch_embedding", (shape){4, {D, 3, P, P}}, siglip);
    tower->positions = plain(w, "embeddings.position_embedding.weight", (shape){2, {plan->tokens, D}});
    walk_layers(w, &clip_names, tower);
    tower->last_norm = norm(w, "post_layernorm");
    if (siglip) {
        walk_pooling(w, tower);
        return;
    }
    tower->class_token = plain(w, "embeddings.class_embedding", (shape){1, {D}});
    tower->first_norm = norm(w, "pre_layrnorm"); /* so spelt in every file */
    leave(w);
    if (plan->projects) tower->projection = linear(w, "visual_projection", (shape){2, {plan->outputs, D}}, false);
}

static void walk_dinov2(walk *w, orw_tower *tower) {
    const orw_tower_plan *plan = w->plan;
    const int D = plan->width, P = plan->patch, R = plan->registers;
    float *positions = take(w, (size_t)plan->tokens * (size_t)D);
    pass(w, "embeddings.position_embeddings", "", (shape){3, {1, 1 + plan->grid * plan->grid, D}}, 0);
    if (reading(w)) {
        memcpy(positions, w->passing, (size_t)D * sizeof *positions);
        memset(positions + D, 0, (size_t)(R * D) * sizeof *positions);
        orw_tower_fit_positions(plan, w->passing + D, positions + (1 + R) * D);
    }
    tower->positions = positions;
    float *leading = take(w, (size_t)((1 + R) * D));
    fetch(w, "embeddings.cls_token", "", (shape){3, {1, 1, D}}, leading, 0);
    if (R) fetch(w, "embeddings.register_tokens", "", (shape){3, {1, R, D}}, leading, (size_t)D);
    tower->class_token = leading;
    tower->patches = linear(w, "embeddings.patch_embeddings.projection", (shape){4, {D, 3, P, P}}, true);
    walk_layers(w, &dinov2_names, tower);
    tower->last_norm = norm(w, "layernorm");
}

/* What decides a vector beside the weights. */
static uint64_t digest_of_plan(const orw_tower_plan *plan) {
    const orw_processor *p = &plan->processor;
    const double all[] = {plan->kind,      plan->heads,     plan->activation,  plan->eps,        plan->end,
                          p->filter,       p->shortest,     p->resized_height, p->resized_width, p->height,
                          p->width,        p->rescale,      p->mean[0],        p->mean[1],       p->mean[2],
                          p->deviation[0], p->deviation[1], p->deviation[2]};
    return orw_digest(all, sizeof all, plan->antialiases);
}

static orw_status walk_tower(walk *w, orw_tower *tower) {
    const orw_tower_plan *plan = w->plan = &tower->plan;
    const bool siglip = plan->kind == ORW_ENCODER_SIGLIP;
    orw_tower_facts facts = {0}, *kept = (void *)take(w, sizeof facts / sizeof(float));
    w->digest = digest_of_plan(plan);
    enter(w, "");
    if (plan->reads)
        walk_texts(w, tower);
    else if (plan->kind == ORW_ENCODER_DINOV2)
        walk_dinov2(w, tower);
    else
        walk_images(w, tower);
    leave(w);
    if (plan->paired) fetch(w, "logit_scale", "", (shape){siglip ? 1 : 0, {1}}, &facts.scale, 0);
    if (plan->paired && siglip) fetch(w, "logit_bias", "", (shape){1, {1}}, &facts.bias, 0);
    facts.digest = w->digest;
    if (reading(w)) *kept = facts;
    tower->facts = kept;
    return w->status;
}

orw_status orw_tower_measure(orw_tower *tower, const orw_safetensors *file, orw_tower_size *size) {
    const orw_tower_plan *plan = &tower->plan;
    walk w = {.precision = tower->precision, .file = file};
    ORW_CALL(walk_tower(&w, tower));
    /* No more than this is alive at a time on the way through a layer. */
    const size_t computing = (size_t)plan->tokens * (size_t)(8 * plan->width + 4 * plan->inner);
    *size = (orw_tower_size){w.used * sizeof(float),
                             (computing > w.most_passing ? computing : w.most_passing) * sizeof(float)};
    return ORW_OK;
}

orw_status orw_tower_place(orw_tower *tower, const orw_safetensors *file, void *memory, bool fill) {
    orw_tower_size size;
    ORW_CALL(orw_tower_measure(tower, file, &size));
    orw_advise_huge_pages(memory, size.kept);
    walk w = {
        .precision = tower->precision, .file = file, .memory = memory, .passing = fill ? malloc(size.passing) : NULL};
    if (fill && !w.passing) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", orw_safetensors_file(file, 0));
    const orw_status status = walk_tower(&w, tower);
    free(w.passing);
    return status;
}
