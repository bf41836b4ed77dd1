/* test_embeddings.c - text_image's column embedding_distance, against its definition on the samples that it stored. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../tap.h"
#include "base/local.h"
#include "scenes/networks.h"
#include "store/store.h"

enum { PROMPTS = 2, COUNT = 12 };
#define BASE "out/text_image/runs/base"

typedef struct evaluation {
    int columns;
    char **names;
    int64_t rows;
    double *values;
} evaluation;

/* The model must follow its prompts: otherwise samples are as far apart within a prompt as across them. */
static evaluation look_at_base(const char *embeddings) {
    evaluation read = {0};
    if (system(ORW_FORMAT("\"$BUILD/bin/text_image\" \"$ORW_ROOT/experiments/text_image/quick.conf\" --quiet --out out "
                          "--stage rewards --set prompts.file=prompts.txt --set prompts.others=0 --set solver.steps=3 "
                          "--set evaluate.count=%d --set evaluate.embeddings=%s",
                          COUNT, embeddings)) == 0)
        if (orw_run_file_read(BASE "/run.h5", "evaluation", &read.columns, &read.names, &read.rows, &read.values))
            diag("%s", orw_error_text());
    return read;
}

static void clear(evaluation *read) {
    for (int c = 0; c < read->columns; c++) free(read->names[c]);
    free(read->names);
    free(read->values);
}

/* Of unit vectors, |a - b|^2 = 2 - 2 a.b. Samples of one prompt stand PROMPTS apart. */
static double mean_distance(const float *embeddings, int D) {
    double sum = 0;
    int pairs = 0;
    for (int i = 0; i < COUNT; i++)
        for (int j = i + PROMPTS; j < COUNT; j += PROMPTS, pairs++) {
            double cosine = 0;
            for (int k = 0; k < D; k++) cosine += (double)embeddings[i * D + k] * embeddings[j * D + k];
            sum += sqrt(fmax(0, 2 - 2 * cosine));
        }
    return sum / pairs;
}

static double by_definition(const char *path) {
    ORW_LOCAL(orw_network_destroy) orw_network *encoder = NULL;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    ORW_LOCAL(orw_samples_free) orw_samples samples = {0};
    const char *model = ORW_FORMAT("%s/data/models/scenes-dual_encoder.h5", getenv("ORW_ROOT"));
    if (orw_samples_read(path, &samples) || orw_model_load(model, &encoder, &values, NULL) || orw_tape_create(&tape))
        return NAN;
    orw_tape_begin(tape, false);
    orw_tensor *x = orw_tape_tensor(tape, 4, (const int[]){COUNT, samples.height, samples.width, samples.channels});
    for (size_t k = 0; k < orw_tensor_count(x); k++) x->data[k] = orw_from_pixel(samples.pixels[k]);
    const orw_tensor *embeddings = orw_dual_encoder_images(encoder, tape, values, NULL, x);
    return mean_distance(embeddings->data, embeddings->shape[1]);
}

int main(void) {
    FILE *prompts = fopen("prompts.txt", "w");
    fputs("a cat on the left of a dog\na cat on top of a banana\n", prompts);
    fclose(prompts);
    evaluation without = look_at_base("false"), with = look_at_base("true");
    if (ok(without.columns > 0 && with.columns == without.columns + 1, "evaluate.embeddings adds one column")) {
        const double found = with.values[without.columns];
        const double expected = by_definition(BASE "/samples/final.h5");
        ok(strcmp(with.names[without.columns], "embedding_distance") == 0, "embedding_distance, at the end");
        ok(memcmp(with.values, without.values, (size_t)without.columns * sizeof *with.values) == 0,
           "and changes no other");
        /* Stored samples are rounded to eight bits. */
        ok(fabs(found / expected - 1) < 0.01, "it is the mean distance within a prompt: %.4f, expected %.4f", found,
           expected);
    }
    clear(&with);
    clear(&without);
    return done_testing();
}
