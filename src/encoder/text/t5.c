/* t5.c - the encoder of T5 (Raffel et al. 2020), forward only. Stable Diffusion 3's has 4.8 billion numbers and runs
 * once, so all texts pass half a layer before the next half is read: 0.5 GB in memory instead of 19. */
#include "encoder/prompts.h"
#include "store/pretrained.h"

#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

typedef struct sizes {
    int vocabulary, width, heads, head, hidden, layers;
    int buckets, distance; /* relative positions fall into so many buckets, the last from this distance on */
    int gated;             /* GELU times a second projection (version 1.1), or ReLU */
    float epsilon;
} sizes;

struct orw_t5 {
    sizes n;
    orw_safetensors *file;
};

/* ---------------------------------------------------------------- stages and their weights ---------------------- */

typedef enum stage_kind { EMBED, ATTEND, FEED, FINISH } stage_kind;
enum { NORM, OUT, IN, GATE, QUERY = IN, KEY, VALUE, POSITIONS, MOST_WEIGHTS }; /* places among a stage's weights */

typedef struct weight {
    char name[96];
    int rank, shape[2];
    size_t at; /* in the stage's numbers */
} weight;

/* What is in memory at a time. */
typedef struct stage {
    stage_kind kind;
    int count;
    weight weight[MOST_WEIGHTS];
    size_t size;
} stage;

static int stages(const orw_t5 *t5) {
    return 2 * t5->n.layers + 2;
}

static void add(stage *s, const char *prefix, const char *name, int rows, int columns) {
    weight *w = &s->weight[s->count++];
    *w = (weight){.rank = columns ? 2 : 1, .shape = {rows, columns}, .at = s->size};
    snprintf(w->name, sizeof w->name, "%s%s.weight", prefix, name);
    s->size += (size_t)rows * (size_t)(columns ? columns : 1);
}

static stage stage_of(const orw_t5 *t5, int number) {
    const sizes *n = &t5->n;
    const int inner = n->heads * n->head;
    stage s = {.kind = number == 0 ? EMBED : number == stages(t5) - 1 ? FINISH : number % 2 ? ATTEND : FEED};
    char half[40];
    snprintf(half, sizeof half, "encoder.block.%d.layer.%d.", (number - 1) / 2, s.kind == FEED);
    if (s.kind == EMBED) /* two names of one table, of which a file may have either */
        add(&s, "", orw_safetensors_has(t5->file, "encoder.embed_tokens.weight") ? "encoder.embed_tokens" : "shared",
            n->vocabulary, n->width);
    else
        add(&s, s.kind == FINISH ? "encoder.final_" : half, "layer_norm", n->width, 0);
    if (s.kind == ATTEND) {
        add(&s, half, "SelfAttention.o", n->width, inner);
        add(&s, half, "SelfAttention.q", inner, n->width);
        add(&s, half, "SelfAttention.k", inner, n->width);
        add(&s, half, "SelfAttention.v", inner, n->width);
        add(&s, "encoder.block.0.layer.0.", "SelfAttention.relative_attention_bias", n->buckets, n->heads);
    } else if (s.kind == FEED) {
        add(&s, half, "DenseReluDense.wo", n->width, n->hidden);
        add(&s, half, n->gated ? "DenseReluDense.wi_0" : "DenseReluDense.wi", n->hidden, n->width);
        if (n->gated) add(&s, half, "DenseReluDense.wi_1", n->hidden, n->width);
    }
    return s;
}

/* With `numbers` NULL they are only looked for. */
static orw_status read_stage(const orw_t5 *t5, const stage *s, float *numbers) {
    for (const weight *w = s->weight; w < s->weight + s->count; w++)
        ORW_CALL(orw_pretrained_read(t5->file, w->name, w->rank, w->shape, numbers ? numbers + w->at : NULL));
    return ORW_OK;
}

/* Room for any stage, if there is also some for the activations of T tokens. */
static orw_status make_room(const orw_t5 *t5, int T, float **numbers) {
    const sizes *n = &t5->n;
    const size_t token = 4 * ((size_t)n->hidden + (size_t)n->width + (size_t)(n->heads * n->head) + (size_t)T);
    size_t most = 1;
    for (int i = 0; i < stages(t5); i++)
        if (stage_of(t5, i).size > most) most = stage_of(t5, i).size;
    ORW_CALL(orw_memory_check((most + (size_t)T * token) * sizeof **numbers, "a layer of T5"));
    *numbers = malloc(most * sizeof **numbers);
    return *numbers ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a layer of T5");
}

/* ---------------------------------------------------------------- opening --------------------------------------- */

/* What a config.json leaves out is t5-small's. */
static orw_status read_sizes(const char *path, const json_t *config, sizes *n) {
    const struct {
        const char *key;
        int *value, usual, least, most;
    } keys[] = {{"vocab_size", &n->vocabulary, 32128, 1, 1 << 24},
                {"d_model", &n->width, 512, 1, 1 << 16},
                {"num_heads", &n->heads, 8, 1, 1 << 10},
                {"d_kv", &n->head, 64, 1, 1 << 10},
                {"d_ff", &n->hidden, 2048, 1, 1 << 18},
                {"num_layers", &n->layers, 6, 1, 1 << 10},
                {"relative_attention_num_buckets", &n->buckets, 32, 4, 1 << 10},
                {"relative_attention_max_distance", &n->distance, 128, 2, 1 << 20}};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const json_t *given = json_object_get(config, keys[i].key);
        const json_int_t value = given ? json_integer_value(given) : keys[i].usual;
        const int least = keys[i].value == &n->distance ? n->buckets / 4 + 1 : keys[i].least;
        if (value < least || value > keys[i].most)
            return orw_error(ORW_ERR_INPUT, "%s: %s: expected an integer from %d to %d", path, keys[i].key, least,
                             keys[i].most);
        *keys[i].value = (int)value;
    }
    const json_t *given = json_object_get(config, "layer_norm_epsilon");
    const double epsilon = given ? json_number_value(given) : 1e-6;
    if (!(epsilon > 0 && epsilon < 1))
        return orw_error(ORW_ERR_INPUT, "%s: layer_norm_epsilon: expected a number between 0 and 1", path);
    n->epsilon = (float)epsilon;
    return ORW_OK;
}

static orw_status read_config(const char *path, const json_t *config, sizes *n) {
    const char *kind = json_string_value(json_object_get(config, "model_type"));
    const char *feed = json_string_value(json_object_get(config, "feed_forward_proj"));
    if (!kind || strcmp(kind, "t5") != 0)
        return orw_error(ORW_ERR_INPUT, "%s: model_type: found '%.40s', expected t5", path, kind ? kind : "");
    n->gated = feed && strcmp(feed, "gated-gelu") == 0;
    if (feed && !n->gated && strcmp(feed, "relu") != 0)
        return orw_error(ORW_ERR_INPUT, "%s: feed_forward_proj: found '%.40s', expected gated-gelu or relu", path,
                         feed);
    return read_sizes(path, config, n);
}

orw_status orw_t5_open(const char *folder, orw_t5 **t5) {
    char path[ORW_OUTPUT + 64];
    json_t *config = NULL;
    orw_t5 *made = *t5 = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to open it", folder);
    snprintf(path, sizeof path, "%s/config.json", folder);
    orw_status status = orw_json_read(path, &config);
    if (status == ORW_OK) status = read_config(path, config, &made->n);
    json_decref(config);
    if (status == ORW_OK) status = orw_pretrained_open(folder, &made->file);
    for (int i = 0; status == ORW_OK && i < stages(made); i++) {
        const stage s = stage_of(made, i);
        status = read_stage(made, &s, NULL);
    }
    if (status != ORW_OK) orw_t5_destroy(t5);
    return status;
}

void orw_t5_destroy(orw_t5 **t5) {
    if (!t5 || !*t5) return;
    orw_safetensors_close(&(*t5)->file);
    free(*t5);
    *t5 = NULL;
}

int orw_t5_width(const orw_t5 *t5) {
    return t5->n.width;
}

int orw_t5_vocabulary(const orw_t5 *t5) {
    return t5->n.vocabulary;
}

orw_status orw_t5_digest(const orw_t5 *t5, uint64_t *digest) {
    float *numbers = NULL;
    orw_status status = make_room(t5, 0, &numbers);
    *digest = orw_digest(&t5->n, sizeof t5->n, *digest);
    for (int i = 0; i < stages(t5) && status == ORW_OK; i++) {
        const stage s = stage_of(t5, i);
        status = read_stage(t5, &s, numbers);
        if (status == ORW_OK) *digest = orw_digest(numbers, s.size * sizeof *numbers, *digest);
    }
    free(numbers);
    return status;
}

/* ---------------------------------------------------------------- forward --------------------------------------- */

/* Half of the buckets look ahead, half back. Of each, half are for one distance and the others widen geometrically. */
static int bucket(const sizes *n, int ahead) {
    const int side = n->buckets / 2, exact = side / 2, distance = abs(ahead), first = ahead > 0 ? side : 0;
    if (distance < exact) return first + distance;
    const int far = exact + (int)(log2((double)distance / exact) * (side - exact) / log2((double)n->distance / exact));
    return first + (far < side ? far : side - 1);
}

/* softmax(q k^T + bias of the distance) v for each head; T5 does not scale the scores. h[T, D]. */
static orw_tensor *attend(const sizes *n, orw_tape *tape, orw_tensor *const *w, orw_tensor *h, int T) {
    enum { TERMS = 16 }; /* summed at a time: padding makes hundreds of equal ones, whose rounding errors add up */
    const int inner = n->heads * n->head;
    const orw_tensor *q = orw_linear(tape, h, w[QUERY], NULL), *k = orw_linear(tape, h, w[KEY], NULL),
                     *v = orw_linear(tape, h, w[VALUE], NULL);
    orw_tensor *scores = orw_tape_tensor(tape, 2, (int[]){T, T}), *y = orw_tape_tensor(tape, 2, (int[]){T, inner});
    float *bias = orw_tape_scratch(tape, 2 * (size_t)T * sizeof *bias);
    if (orw_tape_status(tape) != ORW_OK) return NULL;
    for (int head = 0, at = 0; head < n->heads; head++, at += n->head) {
        for (int d = -T; d < T; d++) bias[T + d] = w[POSITIONS]->data[bucket(n, d) * n->heads + head];
        for (int i = 0; i < T; i++)
            memcpy(scores->data + (size_t)i * (size_t)T, bias + T - i, (size_t)T * sizeof *bias);
        orw_gemm(false, true, T, T, n->head, 1, q->data + at, inner, k->data + at, inner, 1, scores->data, T);
        orw_tensor *p = orw_softmax(tape, scores);
        if (!p) return NULL;
        for (int j = 0; j < T; j += TERMS)
            orw_gemm(false, false, T, n->head, T - j < TERMS ? T - j : TERMS, 1, p->data + j, T,
                     v->data + (size_t)j * (size_t)inner + at, inner, j > 0, y->data + at, inner);
        orw_tape_release(tape, p);
    }
    return y;
}

static orw_tensor *feed(const sizes *n, orw_tape *tape, orw_tensor *const *w, orw_tensor *h) {
    orw_tensor *wide = orw_linear(tape, h, w[IN], NULL);
    if (!n->gated) return orw_clip(tape, wide, 0, INFINITY);
    return orw_multiply(tape, orw_gelu(tape, wide), orw_linear(tape, h, w[GATE], NULL));
}

/* One text through one stage: state[T, D] is replaced. */
static orw_status pass(const sizes *n, orw_tape *tape, const stage *s, float *numbers, int T, const int32_t *tokens,
                       float *state) {
    orw_tensor *w[MOST_WEIGHTS] = {NULL};
    orw_tape_begin(tape, false);
    for (int i = 0; i < s->count; i++)
        w[i] = orw_tape_view(tape, numbers + s->weight[i].at, NULL, s->weight[i].rank, s->weight[i].shape);
    orw_tensor *x = orw_tape_view(tape, state, NULL, 2, (int[]){T, n->width});
    orw_tensor *h = s->kind == EMBED ? orw_embedding(tape, *w, tokens, T) : orw_rms_norm(tape, x, w[NORM], n->epsilon);
    if (s->kind == ATTEND || s->kind == FEED) {
        h = s->kind == ATTEND ? attend(n, tape, w, h, T) : feed(n, tape, w, h);
        h = orw_add(tape, x, orw_linear(tape, h, w[OUT], NULL));
    }
    ORW_CALL(orw_tape_status(tape));
    memcpy(state, h->data, orw_tensor_count(h) * sizeof *state);
    return ORW_OK;
}

orw_status orw_t5_encode(const orw_t5 *t5, int count, int T, const int32_t *tokens, float *x, size_t stride) {
    float *numbers = NULL;
    orw_tape *tape = NULL;
    orw_progress progress;
    if (count == 0) return ORW_OK;
    ORW_CALL(make_room(t5, T, &numbers));
    orw_status status = orw_tape_create(&tape);
    orw_progress_begin(&progress, "T5", 0, stages(t5));
    for (int number = 0; number < stages(t5) && status == ORW_OK; number++) {
        const stage s = stage_of(t5, number);
        status = read_stage(t5, &s, numbers);
        for (size_t i = 0; i < (size_t)count && status == ORW_OK; i++)
            status = pass(&t5->n, tape, &s, numbers, T, tokens + i * (size_t)T, x + i * stride);
        orw_progress_update(&progress, number + 1, "");
    }
    orw_progress_end(&progress);
    orw_tape_destroy(&tape);
    free(numbers);
    return status;
}
