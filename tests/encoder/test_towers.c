/* test_towers.c - towers against what transformers computes (towers/make.py, others.py), and who has their memory. */
/* ranks: 1 2 */
#include <math.h>
#include <string.h>
#include <unistd.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "data/data.h"
#include "encoder/encoder.h"
#include "store/store.h"

enum { IMAGES = 4, TEXTS = 3, T = 18, WIDEST = 24, BOTH = ORW_ENCODER_IMAGES | ORW_ENCODER_TEXTS };

static orw_comm *comm;
static orw_tape *tape;
static orw_safetensors *inputs;

static void must(orw_status status) {
    if (status == ORW_OK) return;
    printf("Bail out! %s\n", orw_error_text());
    exit(1);
}

static const char *fixture(const char *folder, const char *file) {
    static char path[ORW_OUTPUT];
    snprintf(path, sizeof path, "%s/tests/encoder/towers/%s/%s", getenv("ORW_ROOT"), folder, file);
    return path;
}

static const float *tensor(const orw_safetensors *file, const char *name, int64_t shape[8]) {
    const float *numbers;
    int rank;
    shape[1] = shape[2] = 1;
    must(orw_safetensors_get(file, name, &rank, shape, &numbers));
    return numbers;
}

static void compare(const char *model, const char *what, const float *found, int count) {
    orw_safetensors *file;
    int64_t shape[8];
    double error = 0, size = 0;
    const bool other = strcmp(model, "others") == 0;
    must(orw_safetensors_open(other ? fixture(".", "others.safetensors") : fixture(model, "expected.safetensors"),
                              &file));
    const float *expected = tensor(file, what, shape);
    for (int i = 0; i < count && count == shape[0] * shape[1] * shape[2]; i++) {
        error += pow(found[i] - expected[i], 2);
        size += pow(expected[i], 2);
    }
    ok(sqrt(error / size) < 5e-6, "%s: %s as transformers', to %.1e", model, what, sqrt(error / size));
    orw_safetensors_close(&file);
}

static void check_images(const char *model, const char *what, const orw_encoder *encoder) {
    const int D = orw_encoder_width(encoder);
    float vectors[IMAGES * WIDEST], pair[2 * WIDEST];
    for (int i = 0; i < IMAGES; i++) { /* each behind a grey one */
        char name[32];
        int64_t shape[8];
        snprintf(name, sizeof name, "image%d", i);
        const float *bytes = tensor(inputs, name, shape);
        const size_t count = (size_t)(shape[0] * shape[1] * shape[2]);
        float *x = calloc(2 * count, sizeof *x);
        for (size_t k = 0; k < count; k++) x[count + k] = orw_from_pixel((uint8_t)bytes[k]);
        must(orw_encoder_images(encoder, tape, 2, (int)shape[0], (int)shape[1], (int)shape[2], x, pair));
        memcpy(vectors + i * D, pair + D, (size_t)D * sizeof *pair);
        free(x);
    }
    compare(model, what, vectors, IMAGES * D);
}

static void check_texts(const char *model, const orw_encoder *encoder) {
    float vectors[TEXTS * WIDEST], hidden[TEXTS * T * WIDEST];
    int32_t tokens[TEXTS * T];
    int64_t shape[8];
    for (int i = 0; i < TEXTS * T; i++) tokens[i] = (int32_t)tensor(inputs, "tokens", shape)[i];
    must(orw_encoder_texts(encoder, tape, TEXTS, tokens, vectors));
    compare(model, "texts", vectors, TEXTS * orw_encoder_width(encoder));
    memset(vectors, 0, sizeof vectors);
    must(orw_encoder_text_states(encoder, tape, TEXTS, tokens, vectors, hidden));
    compare(model, "texts", vectors, TEXTS * orw_encoder_width(encoder));
    compare(model, "hidden", hidden, TEXTS * orw_encoder_text_tokens(encoder) * orw_encoder_text_width(encoder));
}

static void check_parity(const char *model, unsigned towers) {
    orw_encoder *encoder;
    float similarity[2];
    must(orw_encoder_open(comm, fixture(model, ""), towers, &encoder));
    if (towers & ORW_ENCODER_IMAGES) check_images(model, "images", encoder);
    if (towers & ORW_ENCODER_TEXTS) check_texts(model, encoder);
    orw_encoder_similarity(encoder, &similarity[0], &similarity[1]);
    if (towers == BOTH) compare(model, "similarity", similarity, 2);
    orw_encoder_destroy(&encoder);
}

static bool refused(orw_status status, const char *words) {
    return status == ORW_ERR_INPUT && strstr(orw_error_text(), words);
}

/* A folder of others/, completed by the tower that its name begins with. */
static const char *other_form(const char *name) {
    static const char *const files[] = {"config.json", "model.safetensors", "preprocessor_config.json",
                                        "processor_config.json"};
    const char *folder = scratch(ORW_FORMAT("%s%d", name, orw_comm_rank(comm)));
    must(orw_make_directories(folder));
    for (int i = 0; i < 4; i++) {
        const char *file = fixture(ORW_FORMAT("others/%s", name), files[i]);
        if (!orw_file_exists(file)) file = fixture(ORW_FORMAT("%.*s", (int)strcspn(name, "-"), name), files[i]);
        if (orw_file_exists(file) && symlink(file, ORW_FORMAT("%s/%s", folder, files[i])) != 0) abort();
    }
    return folder;
}

static void check_other_forms(void) {
    static const char unknown[] = "{\"image_processor\": {\"image_processor_type\": \"DPTImageProcessor\"}}";
    orw_safetensors *file;
    orw_encoder *encoder;
    must(orw_safetensors_open(fixture(".", "others.safetensors"), &file));
    for (int i = 0; i < orw_safetensors_count(file); i++) {
        must(orw_encoder_open(NULL, other_form(orw_safetensors_name(file, i)), ORW_ENCODER_IMAGES, &encoder));
        check_images("others", orw_safetensors_name(file, i), encoder);
        orw_encoder_destroy(&encoder);
    }
    orw_safetensors_close(&file);
    const char *folder = other_form("dinov2-unknown");
    must(orw_replace_file(ORW_FORMAT("%s/processor_config.json", folder), unknown, strlen(unknown)));
    ok(refused(orw_encoder_open(NULL, folder, ORW_ENCODER_IMAGES, &encoder),
               "processor_config.json: image_processor_type"),
       "a processor of an unknown class is refused");
}

static void check_refusals(void) {
    orw_encoder *encoder;
    float x[4] = {0}, vector[WIDEST];
    ok(refused(orw_encoder_open(comm, fixture("dinov2", ""), BOTH, &encoder), "text tower") && !encoder,
       "DINOv2 reads no texts");
    must(orw_encoder_open(NULL, fixture("clip", ""), BOTH, &encoder));
    ok(refused(orw_encoder_texts(encoder, tape, 1, (int32_t[T]){1, 40, 38}, vector), "token 40"),
       "a token beyond the vocabulary is refused");
    ok(refused(orw_encoder_texts(encoder, tape, 1, (int32_t[T]){1, 5}, vector), "without its end"),
       "so is a text without an end");
    ok(refused(orw_encoder_images(encoder, tape, 1, 1, 1, 4, x, vector), "1 or 3 channels"),
       "and an image of 4 channels");
    orw_encoder_destroy(&encoder);
}

/* Whether `folder` opens once more, after it was opened and closed and its files are gone. */
static bool is_kept(orw_comm *first, const char *folder) {
    static const char *const files[] = {"config.json", "model.safetensors"};
    orw_encoder *encoder;
    must(orw_make_directories(folder));
    if (chdir(folder) != 0) abort();
    for (int i = 0; i < 2; i++)
        if (symlink(fixture("clip", files[i]), files[i]) != 0) abort();
    must(orw_encoder_open(first, folder, ORW_ENCODER_TEXTS, &encoder));
    orw_encoder_destroy(&encoder);
    for (int i = 0; i < 2; i++) unlink(files[i]);
    if (orw_encoder_open(NULL, folder, ORW_ENCODER_TEXTS, &encoder) != ORW_OK) return false;
    check_texts("clip", encoder);
    orw_encoder_destroy(&encoder);
    return true;
}

int main(int argc, char **argv) {
    orw_encoder *encoder;
    must(orw_comm_begin(&argc, &argv, &comm));
    tap_speak(orw_comm_rank(comm) == 0);
    must(orw_tape_create(&tape));
    must(orw_safetensors_open(fixture(".", "inputs.safetensors"), &inputs));
    check_parity("siglip", BOTH);
    check_parity("clip", BOTH);
    check_parity("clip-old", BOTH);
    check_parity("clip-text", ORW_ENCODER_TEXTS);
    check_parity("clip-vision", ORW_ENCODER_IMAGES);
    check_parity("dinov2", ORW_ENCODER_IMAGES);
    check_parity("dinov2-swiglu", ORW_ENCODER_IMAGES);
    check_other_forms();
    check_refusals();
    const char *folder = scratch(orw_comm_rank(comm) ? "second" : "first");
    ok(!is_kept(NULL, folder), "a tower of one's own goes with its last encoder");
    ok(is_kept(comm, folder), "a communicator's stays, and is not read again");
    orw_comm_end(&comm, ORW_OK);
    ok(refused(orw_encoder_open(NULL, folder, ORW_ENCODER_TEXTS, &encoder), "config.json"), "until its end");
    orw_safetensors_close(&inputs);
    orw_tape_destroy(&tape);
    return done_testing();
}
