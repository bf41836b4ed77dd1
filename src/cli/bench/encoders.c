/* encoders.c - the image towers of public encoders, with their own weights, from 32 x 32 pixels to the vector. */
#include <stdlib.h>

#include "bench.h"
#include "encoder/encoder.h"

enum { SIDE = 32, CHANNELS = 3 };

typedef struct subject {
    orw_encoder *encoder;
    orw_tape *tape;
    float *image, *vector;
} subject;

static orw_status encode(void *context) {
    const subject *s = context;
    return orw_encoder_images(s->encoder, s->tape, 1, SIDE, SIDE, CHANNELS, s->image, s->vector);
}

/* s.vector has been made. */
static orw_status measure_error(const orw_bench *bench, const orw_bench_item *item, subject s) {
    const float *found = s.vector;
    const size_t width = (size_t)orw_encoder_width(s.encoder);
    ORW_CALL(orw_encoder_open(NULL, item->name, ORW_ENCODER_IMAGES, &s.encoder));
    s.vector = malloc(width * sizeof *s.vector);
    const orw_status status = s.vector ? encode(&s) : orw_error(ORW_ERR_SYSTEM, "no memory for a vector");
    if (status == ORW_OK) orw_bench_error(bench, item, found, s.vector, width);
    free(s.vector);
    orw_encoder_destroy(&s.encoder);
    return status;
}

static orw_status measure(const orw_bench *bench, const orw_bench_item *item) {
    subject s = {.encoder = NULL};
    orw_bench_timing timing;
    orw_bench_memory_begin();
    const unsigned towers = orw_towers_in(ORW_ENCODER_IMAGES, bench->precision);
    if (bench->precision == ORW_BF16 || orw_encoder_open(NULL, item->name, towers, &s.encoder) != ORW_OK) {
        orw_bench_skip(bench, item, "%s",
                       bench->precision == ORW_BF16 ? "encoders compute in f32 or int16" : orw_error_text());
        return ORW_OK;
    }
    s.image = orw_bench_normals(SIDE * SIDE * CHANNELS, 0);
    s.vector = malloc((size_t)orw_encoder_width(s.encoder) * sizeof *s.vector);
    orw_status status =
        s.image && s.vector ? orw_tape_create(&s.tape) : orw_error(ORW_ERR_SYSTEM, "no memory for an image");
    if (status == ORW_OK) status = orw_bench_time(bench, encode, &s, &timing);
    if (status == ORW_OK) {
        orw_bench_rate(bench, item, timing, 1, "images/s");
        orw_bench_row(bench, item, "_share",
                      100 * 1e-9 * orw_tape_operations(s.tape) / timing.median / orw_bench_peak(), "%");
        orw_bench_row(bench, item, "_memory", orw_bench_memory_peak(), "MiB");
    }
    if (status == ORW_OK && bench->errors) status = measure_error(bench, item, s);
    free(s.vector);
    free(s.image);
    orw_tape_destroy(&s.tape);
    orw_encoder_destroy(&s.encoder);
    return status;
}

const orw_bench_item orw_bench_encoders[] = {
    {"siglip-base", "forward", "image tower of the reward clip, with resizing; needs data/fetch", measure, {0}, NULL},
    {"dinov2-small", "forward", "image tower of the metric dino, likewise", measure, {0}, NULL},
    {.name = NULL}};
