/* probe.c - `orw probe`: a judge learns the names of a data set's classes. */
#include <stdlib.h>
#include <string.h>

#include "judged.h"
#include "metric/judge.h"

static const char usage[] =
    "usage: orw probe DATASET PROBE.json [--count N] [--size N] [--judge MODEL] [--penalty P]\n"
    "Fits a linear probe, for orw judge --probe and the key dino.probe: logistic regression of a data set's labels on\n"
    "a judge's unit vectors. orw judge on other labelled images tells how often it is right.\n"
    "\n"
    "  --count N      images at most, evenly spread (default 1000)\n"
    "  --size N       side that they are brought to first, as by data.size: best that of the samples\n"
    "  --judge MODEL  " ORW_JUDGE_MODEL " (default), or another name or folder of DINOv2, SigLIP or CLIP\n"
    "  --penalty P    times half the squared weights, beside the summed cross-entropy (default 0.01); the larger, the\n"
    "                 less sure the probe\n" ORW_CLI_JUDGE_USAGE;

typedef struct request {
    const char *judge, *penalty, *precision;
    int most, jobs;
    orw_dataset_options options;
} request;

typedef struct lesson {
    orw_dataset *images;
    orw_encoder *encoder;
    int count;
    uint8_t *labels; /* [count] */
    float *vectors;  /* [count, width] */
    orw_linear_probe probe;
} lesson;

static orw_status take_labels(const char *name, lesson *l) {
    const orw_dataset *images = l->images;
    if (!images->labels || images->classes < 2 || images->classes > ORW_PROBE_CLASSES)
        return orw_error(ORW_ERR_INPUT, "%s: found %d classes, expected labels of 2 to %d", name, images->classes,
                         ORW_PROBE_CLASSES);
    l->labels = malloc((size_t)l->count);
    if (!l->labels) return orw_error(ORW_ERR_SYSTEM, "no memory for %d labels", l->count);
    for (int i = 0; i < l->count; i++) l->labels[i] = images->labels[orw_dataset_spread(images, i, l->count)];
    l->probe.classes = images->classes;
    for (int c = 0; c < images->classes; c++) {
        orw_probe_name_of(images, c, l->probe.names[c]);
        if (!memchr(l->labels, c, (size_t)l->count) && memchr(images->labels, c, (size_t)images->count))
            return orw_error(ORW_ERR_INPUT, "--count: none of %d images is of class %s, expected more images", l->count,
                             l->probe.names[c]);
    }
    return ORW_OK;
}

static orw_status learn(const request *asked, const char *name, const char *output, lesson *l) {
    char place[ORW_OUTPUT], about[ORW_OUTPUT], *end;
    const double penalty = strtod(asked->penalty, &end);
    const char *ending = strrchr(output, '.');
    if (*end || !(penalty >= 1e-4 && penalty <= 1e4))
        return orw_error(ORW_ERR_INPUT, "--penalty: '%s', expected a number from 0.0001 to 10000", asked->penalty);
    if (!ending || strcmp(ending, ".json") != 0)
        return orw_error(ORW_ERR_INPUT, "%s: expected a name that ends with .json", output);
    ORW_CALL(orw_cli_images_beside(output, name, place));
    ORW_CALL(orw_cli_judged_read(name, &asked->options, &l->images));
    l->count = orw_cli_judged_count(l->images, asked->most);
    ORW_CALL(take_labels(name, l));
    ORW_CALL(orw_cli_judge_open(asked->judge, asked->precision, &l->encoder));
    l->probe.width = orw_encoder_width(l->encoder);
    strcpy(l->probe.encoder, orw_encoder_digest(l->encoder));
    ORW_CALL(orw_judge_vectors_alone(asked->jobs, l->encoder, l->images, l->count, &l->vectors));
    ORW_CALL(orw_probe_fit(&l->probe, l->count, l->vectors, l->labels, penalty));
    snprintf(about, sizeof about, "orw probe: %s on %d of the %d images of %s (%.16s), penalty %g", asked->judge,
             l->count, l->images->count, l->images->name, l->images->digest, penalty);
    return orw_probe_write(&l->probe, about, place);
}

static orw_status probe(void *asked, const orw_cli_operands *operands) {
    lesson l = {.images = NULL};
    const orw_status status = learn(asked, operands->words[0], operands->words[1], &l);
    orw_probe_clear(&l.probe);
    free(l.vectors);
    free(l.labels);
    orw_encoder_destroy(&l.encoder);
    orw_dataset_destroy(&l.images);
    return status;
}

int orw_cli_probe(int argc, char **argv) {
    request asked = {.judge = ORW_JUDGE_MODEL, .penalty = "0.01", .precision = "auto", .most = 1000};
    const orw_cli_option options[] = {{"--count", ORW_CLI_INT, &asked.most, 2, 1 << 30},
                                      {"--size", ORW_CLI_INT, &asked.options.size, 1, 1024},
                                      {"--judge", ORW_CLI_TEXT, &asked.judge, 0, 0},
                                      {"--penalty", ORW_CLI_TEXT, &asked.penalty, 0, 0},
                                      {"--precision", ORW_CLI_TEXT, &asked.precision, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &asked.jobs, 1, 1 << 16},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 2, 2, probe, &asked);
}
