/* sd3.c - `orw bench`: Stable Diffusion 3 at its real size, with random weights: 24 blocks of width 1536, 2 billion
 * numbers. Gigabytes, so only where the filter asks for it. */
#include "bench.h"

#include "flow/flow.h"
#include "loop/loop.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { CHANNELS = 16, TOKENS = 154, JOINT = 4096, POOLED = 2048, RANK = 32, BLOCKS = 24 };

typedef struct subject {
    int size, blocks; /* of the latents; of the transformer */
    orw_type type;    /* of its frozen matrices */
    orw_network *network;
    void *base;         /* its frozen numbers */
    size_t expected;    /* bytes of activations */
    bool learns, again; /* a backward pass follows; with blocks run again */
    orw_optimiser *optimiser;
    orw_tape *tape;
    float *values, *reference, *gradient; /* of the adapters: the base is the network's */
    float *x, *u, *prompt, *pooled, *image;
    float *v;            /* of the last forward pass, on the tape */
    orw_prompts prompts; /* one, and the empty one */
    double operations;   /* of v_ref, which the tape has forgotten after an update */
} subject;

static const float middle = 0.4f;
static const int condition = 0;

static orw_status describe(const subject *s, orw_dictionary *description) {
    static const char *const texts[] = {"kind",
                                        "mmdit",
                                        "in_channels",
                                        "16",
                                        "sample_size",
                                        "128",
                                        "num_attention_heads",
                                        "24",
                                        "attention_head_dim",
                                        "64",
                                        "joint_attention_dim",
                                        "4096",
                                        "pooled_projection_dim",
                                        "2048",
                                        "pos_embed_max_size",
                                        "192",
                                        "zero_init",
                                        "false",
                                        NULL};
    for (const char *const *text = texts; *text; text += 2)
        ORW_CALL(orw_dictionary_set(description, text[0], "%s", text[1]));
    ORW_CALL(orw_dictionary_set(description, "height", "%d", s->size));
    ORW_CALL(orw_dictionary_set(description, "width", "%d", s->size));
    ORW_CALL(orw_dictionary_set(description, "num_layers", "%d", s->blocks));
    return orw_dictionary_set(description, "lora_rank", "%d", RANK);
}

/* Random numbers of a weight's size, the same million again and again: two billion of their own would take minutes. */
static orw_status fill_base(const subject *s) {
    enum { MILLION = 1 << 20 };
    size_t most = 0;
    for (int i = 0; i < orw_network_parameter_count(s->network); i++)
        if (orw_network_parameter(s->network, i)->count > most) most = orw_network_parameter(s->network, i)->count;
    float *table = orw_bench_normals(MILLION, 4), *numbers = malloc(most * sizeof *numbers);
    for (int i = 0; table && numbers && i < orw_network_parameter_count(s->network); i++) {
        const orw_parameter *p = orw_network_parameter(s->network, i);
        const float size = 0.5f / sqrtf((float)p->fan_in);
        for (size_t j = 0; p->frozen && j < p->count; j++) numbers[j] = size * table[(j + 977 * (size_t)i) % MILLION];
        if (p->frozen) orw_parameter_import(p, numbers, NULL);
    }
    const bool good = table && numbers;
    free(table);
    free(numbers);
    return good ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %zu random numbers", most);
}

static orw_status hold_base(subject *s) {
    char what[64];
    const size_t bytes = orw_network_held(s->network);
    snprintf(what, sizeof what, "mmdit with %zu frozen numbers", orw_network_numel(s->network));
    s->expected = s->learns ? orw_network_activations(s->network, 1, TOKENS) : 0;
    ORW_CALL(orw_memory_check(bytes + s->expected, what));
    s->base = aligned_alloc(64, bytes);
    if (!s->base) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu bytes", bytes);
    orw_network_hold(s->network, s->base);
    return fill_base(s);
}

static orw_status make_network(subject *s, bool decoder) {
    orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    orw_status status = decoder ? orw_dictionary_set(description, "kind", "vae_decoder") : describe(s, description);
    if (status == ORW_OK && decoder) status = orw_network_create(description, &s->network);
    if (status == ORW_OK && !decoder) status = orw_network_create_stored(description, s->type, &s->network);
    orw_dictionary_destroy(&description);
    if (status != ORW_OK || decoder) return status;
    orw_network_recompute(s->network, s->again);
    return hold_base(s);
}

static bool take_memory(subject *s, bool decoder) {
    const size_t numbers = (size_t)s->size * (size_t)s->size * CHANNELS, row = (size_t)TOKENS * JOINT;
    s->values = orw_network_values(s->network);
    s->x = orw_bench_normals(numbers, 0);
    if (decoder) return s->values && s->x && (s->image = malloc(numbers * 64 * 3 / CHANNELS * sizeof(float)));
    s->reference = orw_network_values(s->network);
    s->gradient = orw_network_values(s->network);
    s->u = orw_bench_normals(numbers, 1);
    s->prompt = orw_bench_normals(2 * row, 2);
    s->pooled = orw_bench_normals(2 * (size_t)POOLED, 3);
    s->prompts = (orw_prompts){1, TOKENS, JOINT, POOLED, s->prompt, s->pooled, NULL};
    return s->values && s->x && s->reference && s->gradient && s->u && s->prompt && s->pooled;
}

static orw_status open_subject(const orw_bench *bench, const orw_bench_item *item, subject *s) {
    const bool decoder = strcmp(item->metric, "decode") == 0;
    *s = (subject){.size = item->extent[0],
                   .blocks = item->extent[1],
                   .type = (orw_type)item->extent[2],
                   .again = strcmp(item->metric, "recomputed") == 0};
    s->learns = s->again || strcmp(item->metric, "update") == 0;
    ORW_CALL(make_network(s, decoder));
    if (!decoder) orw_network_round(s->network, bench->precision);
    if (!take_memory(s, decoder)) return orw_error(ORW_ERR_SYSTEM, "no memory for %s", item->name);
    if (decoder) {
        orw_network_initialise(s->network, 1, s->values);
    } else {
        orw_network_adapt_values(s->network, 1, s->values);
        ORW_CALL(orw_network_give_prompts(s->network, &s->prompts));
        memcpy(s->reference, s->values, orw_network_size(s->network) * sizeof *s->values);
        ORW_CALL(orw_optimiser_create(orw_network_size(s->network), &s->optimiser));
        s->optimiser->rate = 1e-4;
    }
    return orw_tape_create(&s->tape);
}

static void close_subject(subject *s) {
    orw_tape_destroy(&s->tape);
    orw_optimiser_destroy(&s->optimiser);
    orw_network_destroy(&s->network);
    void *const all[] = {s->values, s->reference, s->gradient, s->x, s->u, s->prompt, s->pooled, s->image, s->base};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) free(all[i]);
}

static orw_status forward(void *context) {
    subject *s = context;
    const orw_field field = {s->network, s->values};
    orw_tape_begin(s->tape, false);
    const orw_tensor *v = orw_field_velocity(&field, s->tape, NULL, 1, &middle, s->x, &condition);
    s->v = v ? v->data : NULL;
    return orw_tape_status(s->tape);
}

/* The adapters' gradient of the paper's loss on one image: w |v - u|^2 + alpha |v - v_ref|^2. */
static orw_status gradient(void *context) {
    subject *s = context;
    const orw_field field = {s->network, s->values}, reference = {s->network, s->reference};
    const int shape[4] = {1, s->size, s->size, CHANNELS};
    const size_t numbers = (size_t)s->size * (size_t)s->size * CHANNELS;
    memset(s->gradient, 0, orw_network_size(s->network) * sizeof *s->gradient);
    orw_tape_begin(s->tape, false);
    const orw_tensor *seen = orw_field_velocity(&reference, s->tape, NULL, 1, &middle, s->x, &condition);
    ORW_CALL(orw_tape_status(s->tape));
    float *v_ref = malloc(numbers * sizeof *v_ref);
    if (!v_ref) return orw_error(ORW_ERR_SYSTEM, "no memory for a velocity");
    memcpy(v_ref, seen->data, numbers * sizeof *v_ref);
    s->operations = orw_tape_operations(s->tape);
    orw_tape_begin(s->tape, true);
    orw_tensor *v = orw_field_velocity(&field, s->tape, s->gradient, 1, &middle, s->x, &condition);
    orw_tensor *e = orw_squared_error(s->tape, v, orw_tape_view(s->tape, s->u, NULL, 4, shape));
    orw_tensor *d = orw_squared_error(s->tape, v, orw_tape_view(s->tape, v_ref, NULL, 4, shape));
    orw_tensor *loss =
        orw_weighted_sum(s->tape, orw_add(s->tape, orw_scale(s->tape, e, 1.5f), orw_scale(s->tape, d, 0.3f)), NULL);
    orw_status status = orw_tape_status(s->tape);
    if (status == ORW_OK) status = orw_tape_backward(s->tape, loss, 1);
    free(v_ref);
    return status;
}

static orw_status update(void *context) {
    const subject *s = context;
    ORW_CALL(gradient(context));
    return orw_optimiser_step(s->optimiser, s->values, s->gradient);
}

static orw_status decode(void *context) {
    const subject *s = context;
    return orw_decoder_image(s->network, s->values, s->size, s->size, s->x, s->image);
}

/* Calls of minutes are made once. */
static orw_status time_body(const orw_bench *bench, orw_bench_body body, void *context, orw_bench_timing *timing) {
    const double began = orw_bench_seconds();
    ORW_CALL(body(context));
    *timing = (orw_bench_timing){.median = orw_bench_seconds() - began};
    return timing->median > bench->seconds ? ORW_OK : orw_bench_time(bench, body, context, timing);
}

static orw_status measure(const orw_bench *bench, const orw_bench_item *item) {
    const orw_bench_body body = strcmp(item->metric, "decode") == 0    ? decode
                                : strcmp(item->metric, "forward") == 0 ? forward
                                                                       : update;
    subject s;
    orw_bench_timing timing;
    if (!bench->filtered) {
        orw_bench_skip(bench, item, "takes gigabytes: only where --filter asks for it");
        return ORW_OK;
    }
    orw_bench_memory_begin();
    orw_status status = open_subject(bench, item, &s);
    if (status == ORW_OK && body == update)
        status =
            orw_bench_network_error(bench, item, s.network, gradient, &s, &s.gradient, orw_network_size(s.network));
    if (status == ORW_OK && body == forward)
        status =
            orw_bench_network_error(bench, item, s.network, forward, &s, &s.v, (size_t)(s.size * s.size * CHANNELS));
    if (status == ORW_OK) status = time_body(bench, body, &s, &timing);
    if (status == ORW_OK) {
        orw_bench_row(bench, item, "", timing.median, "s");
        orw_bench_row(bench, item, "_memory", orw_bench_memory_peak(), "MiB");
        orw_bench_row(bench, item, "_parameters", (double)orw_network_numel(s.network), "numbers");
        if (body != decode) {
            const double operations = s.operations + orw_tape_operations(s.tape);
            orw_bench_row(bench, item, "_operations", 1e-9 * operations, "GFLOP");
            orw_bench_row(bench, item, "_share", 100 * 1e-9 * operations / timing.median / orw_bench_peak(), "%");
            orw_bench_row(bench, item, "_tape", (double)orw_tape_peak(s.tape) / (1 << 20), "MiB");
            if (s.learns) orw_bench_row(bench, item, "_expected", (double)s.expected / (1 << 20), "MiB");
        }
    }
    close_subject(&s);
    return status;
}

#define ROW(NAME, METRIC, HELP, ...)                                                                                   \
    {                                                                                                                  \
        .name = NAME, .metric = METRIC, .help = HELP, .measure = measure, .extent = { __VA_ARGS__ }                    \
    }
#define PASSES(NAME, WHAT, ...)                                                                                        \
    ROW(NAME, "forward", WHAT ", one image: seconds", __VA_ARGS__),                                                    \
        ROW(NAME, "update", "one update with W2, adapters of rank 32, one image: seconds", __VA_ARGS__),               \
        ROW(NAME, "recomputed", "the same with blocks run again in the backward pass", __VA_ARGS__)
#define SIZE(NAME, LATENTS)                                                                                            \
    PASSES(NAME, "Stable Diffusion 3, 2 billion parameters", LATENTS, BLOCKS, ORW_F32),                                \
        PASSES(NAME "-bf16", "the same, stored as bfloat16", LATENTS, BLOCKS, ORW_BF16),                               \
        PASSES(NAME "-short", "4 of its 24 blocks, stored as bfloat16", LATENTS, 4, ORW_BF16),                         \
        ROW(NAME, "decode", "its decoder, one image: seconds", LATENTS)

const orw_bench_item orw_bench_sd3[] = {SIZE("sd3-256", 32), SIZE("sd3-512", 64), {.name = NULL}};
