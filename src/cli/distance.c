/* distance.c - `orw distance`: are samples still images? How far they are from real ones, and from those real ones that
 * have such rewards. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "judged.h"
#include "metric/features.h"
#include "metric/judge.h"
#include "metric/metric.h"
#include "scenes/networks.h"
#include "scoring.h"

#define ALL_ALIKE "0*brightness"

static const char usage[] =
    "usage: orw distance SAMPLES... --dataset NAME --judge MODEL [--reward REWARD] [--count N] [--model ROLE=FILE]... "
    "[--set "
    "KEY=VALUE]...\n"
    "How far samples are from real images, as a judge sees them. SAMPLES: a samples file or a data set; a line each:\n"
    "\n"
    "  reward    mean reward of the samples\n"
    "  frechet   squared Frechet distance to the data set. It rises with every reward that wants other images than "
    "the\n"
    "            data's, however good the samples are\n"
    "  tilted    the same to the data set tilted, its images weighing exp(lambda r) so that their mean reward is the\n"
    "            samples': what perfect reward weighting of real images has there. This is what fine-tuning has "
    "broken\n"
    "  lambda    of that tilt\n"
    "  images    effective number of images left by it: below some hundred, tilted says little\n"
    "  kernel    squared maximum mean discrepancy to the data set, over its variety. Other real images have about 0\n"
    "\n"
    "Compare Frechet distances of as many samples only. Squared distances do not add up.\n"
    "\n"
    "  --reward REWARD    one that orw info lists, or a sum; images and samples are scored by it now, without "
    "captions\n"
    "                     (default " ALL_ALIKE ": all score alike, and tilted is frechet)\n"
    "  --judge MODEL      " ORW_JUDGE_MODEL
    ", a folder of DINOv2, SigLIP or CLIP, or a classifier of such images that was\n"
    "                     no reward: cifar10-classifier_b\n"
    "  --count N          images at most, of the data set and of all SAMPLES, evenly spread (default: "
    "all)\n"
    "  --jobs N           cores for DINOv2, SigLIP or CLIP as the judge (default: all)\n" ORW_CLI_SCORED_USAGE;

enum { BATCH = 64 };

typedef struct request {
    orw_cli_scored what;
    const char *judge;
    int most, jobs;
} request;

/* The data set as the judge sees it and as the reward scores it. */
typedef struct real_images {
    orw_model judge;
    orw_encoder *encoder; /* in its place */
    orw_tape *tape;
    int jobs, count, width;
    float *features; /* [count, width] */
    double *reward;  /* [count] */
    double *weight;  /* [count], of the last tilt */
    orw_gaussian *all;
} real_images;

static void close_images(real_images *real) {
    orw_gaussian_destroy(&real->all);
    free(real->features);
    free(real->reward);
    free(real->weight);
    orw_tape_destroy(&real->tape);
    orw_encoder_destroy(&real->encoder);
    orw_model_clear(&real->judge);
}

static orw_status load_judge(const char *path, const orw_dataset *data, orw_model *judge) {
    int height, width, channels;
    orw_dictionary *about = NULL;
    ORW_CALL(orw_model_load(path, &judge->network, &judge->values, judge->digest));
    if (orw_classifier_width(judge->network) == 0)
        return orw_error(ORW_ERR_INPUT, "--judge: %s holds a %s, expected a classifier%s", path,
                         orw_network_kind(judge->network),
                         orw_detector_width(judge->network) ? "; orw alike takes a detector" : "");
    orw_network_shape(judge->network, &height, &width, &channels);
    if (height != data->height || width != data->width || channels != data->channels)
        return orw_error(ORW_ERR_INPUT, "--judge: %s is for images of %d x %d x %d, but those of %s are %d x %d x %d",
                         path, height, width, channels, data->name, data->height, data->width, data->channels);
    ORW_CALL(orw_dictionary_create(&about));
    orw_status status = orw_run_file_provenance(path, about);
    const char *learnt = status == ORW_OK ? orw_dictionary_get(about, "data.train") : NULL;
    if (learnt && !orw_cli_learnt_from(learnt, data))
        orw_warn("--judge: %s learnt from %.100s: what it sees in images of %s may tell little", path, learnt,
                 data->name);
    orw_dictionary_destroy(&about);
    return status;
}

static orw_status score_images(orw_cli_scorer *scorer, real_images *real) {
    for (int done = 0; done < real->count; done += BATCH) {
        const int batch = real->count - done < BATCH ? real->count - done : BATCH;
        int which[BATCH];
        double each[BATCH * ORW_MOST_REWARDS];
        for (int i = 0; i < batch; i++) which[i] = orw_dataset_spread(scorer->data, done + i, real->count);
        ORW_CALL(orw_cli_scorer_score(scorer, which, batch, done, each));
        for (int i = 0; i < batch; i++)
            real->reward[done + i] = orw_rewards_sum(&scorer->rewards, each + i * scorer->rewards.count);
    }
    return ORW_OK;
}

static orw_status open_judge(const char *path, const orw_cli_scorer *scorer, real_images *real) {
    struct stat about;
    if (stat(path, &about) == 0 && S_ISDIR(about.st_mode)) {
        ORW_CALL(orw_cli_judge_open(path, orw_config_text(scorer->config, "model.precision"), &real->encoder));
        real->width = orw_encoder_width(real->encoder);
        return ORW_OK;
    }
    ORW_CALL(load_judge(path, scorer->data, &real->judge));
    real->width = orw_classifier_width(real->judge.network);
    return orw_tape_create(&real->tape);
}

/* (*features)[count, width] of `count` images, evenly spread; the caller frees them. */
static orw_status find_features(const real_images *real, const orw_dataset *images, int count, float **features) {
    if (real->encoder) return orw_judge_vectors_alone(real->jobs, real->encoder, images, count, features);
    int *which = calloc((size_t)count, sizeof *which);
    *features = malloc((size_t)count * (size_t)real->width * sizeof **features);
    for (int i = 0; which && i < count; i++) which[i] = orw_dataset_spread(images, i, count);
    const orw_status status = which && *features
                                  ? orw_features_find(&real->judge, real->tape, images, which, count, *features)
                                  : orw_error(ORW_ERR_SYSTEM, "no memory for the features of %d images", count);
    free(which);
    return status;
}

static orw_status look_at_images(orw_cli_scorer *scorer, int most, real_images *real) {
    real->count = orw_cli_judged_count(scorer->data, most);
    real->reward = malloc((size_t)real->count * sizeof *real->reward);
    real->weight = malloc((size_t)real->count * sizeof *real->weight);
    if (!real->reward || !real->weight)
        return orw_error(ORW_ERR_SYSTEM, "no memory for the rewards of %d images", real->count);
    ORW_CALL(score_images(scorer, real));
    ORW_CALL(find_features(real, scorer->data, real->count, &real->features));
    return orw_gaussian_fit(real->features, NULL, real->count, real->width, &real->all);
}

/* The caller destroys them, after a failure too. */
static orw_status read_samples(const orw_cli_scorer *scorer, const char *path, orw_dataset **samples) {
    orw_dataset_options options;
    orw_dataset_configure(scorer->config, &options);
    ORW_CALL(orw_cli_judged_read(path, &options, samples));
    const orw_dataset *found = *samples, *data = scorer->data;
    if (found->height == data->height && found->width == data->width && found->channels == data->channels)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: images of %d x %d x %d, but those of %s are %d x %d x %d", path, found->height,
                     found->width, found->channels, data->name, data->height, data->width, data->channels);
}

/* Scores `count` samples, evenly spread. `scored` borrows their pixels, in which those that get a reward move to the
 * front; *mean is theirs. */
static orw_status score_samples(const orw_cli_scorer *scorer, orw_dataset *samples, int count, orw_dataset *scored,
                                double *mean) {
    const orw_rewards *rewards = &scorer->rewards;
    const size_t D = (size_t)samples->height * (size_t)samples->width * (size_t)samples->channels;
    float *x = malloc(BATCH * D * sizeof *x);
    double each[BATCH * ORW_MOST_REWARDS];
    orw_status status = x ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", BATCH);
    double sum = 0;
    *scored = *samples;
    scored->count = 0;
    for (int done = 0; done < count && status == ORW_OK; done += BATCH) {
        const orw_scored batch = {.count = count - done < BATCH ? count - done : BATCH, .first = done, .x = x};
        for (int i = 0; i < batch.count; i++)
            orw_dataset_image(samples, orw_dataset_spread(samples, done + i, count), false, x + (size_t)i * D);
        status = orw_rewards_score(rewards, rewards->count, scorer->tape, &batch, each);
        for (int i = 0; i < batch.count && status == ORW_OK; i++) {
            const double reward = orw_rewards_sum(rewards, each + i * rewards->count);
            if (!isfinite(reward)) continue;
            memmove(scored->pixels + (size_t)scored->count++ * D,
                    samples->pixels + (size_t)orw_dataset_spread(samples, done + i, count) * D, D);
            sum += reward;
        }
    }
    *mean = sum / scored->count;
    free(x);
    return status;
}

/* Distances of samples whose rewards have this mean; NaN, and no images, where real ones have none such. */
static orw_status compare(real_images *real, const char *path, const orw_dataset *samples, double mean) {
    orw_gaussian *tilted = NULL, *drawn = NULL;
    float *features = NULL;
    double lambda = NAN, to_all = NAN, to_tilted = NAN;
    orw_status status = ORW_OK;
    if (samples->count < 2)
        return orw_error(ORW_ERR_INPUT, "%s: %d samples with a reward, expected 2 or more", path, samples->count);
    if (orw_tilt(real->reward, real->count, mean, real->weight, &lambda))
        status = orw_gaussian_fit(real->features, real->weight, real->count, real->width, &tilted);
    if (status == ORW_ERR_INPUT) status = ORW_OK; /* one image is all that is left */
    if (status == ORW_OK) status = find_features(real, samples, samples->count, &features);
    if (status == ORW_OK) status = orw_gaussian_fit(features, NULL, samples->count, real->width, &drawn);
    if (status == ORW_OK) status = orw_frechet_squared(drawn, real->all, &to_all);
    if (status == ORW_OK && tilted) status = orw_frechet_squared(drawn, tilted, &to_tilted);
    if (status == ORW_OK)
        printf("%s\t%d\t%.9g\t%.9g\t%.9g\t%.9g\t%d\t%.9g\n", path, samples->count, mean, to_all, to_tilted, lambda,
               tilted ? tilted->count : 0,
               orw_kernel_distance(features, samples->count, real->features, real->count, (size_t)real->width));
    free(features);
    orw_gaussian_destroy(&drawn);
    orw_gaussian_destroy(&tilted);
    return status;
}

static orw_status measure(const orw_cli_scorer *scorer, real_images *real, const char *path, int most) {
    orw_dataset *samples, scored;
    double mean = 0;
    orw_status status = read_samples(scorer, path, &samples);
    if (status == ORW_OK) status = score_samples(scorer, samples, orw_cli_judged_count(samples, most), &scored, &mean);
    if (status == ORW_OK) status = compare(real, path, &scored, mean);
    orw_dataset_destroy(&samples);
    return status;
}

static orw_status measure_all(const request *asked, const orw_cli_operands *files, orw_cli_scorer *scorer,
                              real_images *real) {
    if (scorer->data->count < 2)
        return orw_error(ORW_ERR_INPUT, "--dataset: %s has %d image, expected 2 or more", scorer->data->name, 1);
    ORW_CALL(open_judge(asked->judge, scorer, real));
    /* An encoder takes minutes over the real images: a wrong name is told before. */
    for (int i = 0; real->encoder && i < files->count; i++) {
        orw_dataset *samples;
        const orw_status status = read_samples(scorer, files->words[i], &samples);
        orw_dataset_destroy(&samples);
        ORW_CALL(status);
    }
    ORW_CALL(look_at_images(scorer, asked->most, real));
    printf("# samples\tcount\treward\tfrechet\ttilted\tlambda\timages\tkernel\n");
    for (int i = 0; i < files->count; i++) ORW_CALL(measure(scorer, real, files->words[i], asked->most));
    return ORW_OK;
}

static orw_status distance(void *context, const orw_cli_operands *files) {
    const request *asked = context;
    orw_cli_scorer scorer;
    real_images real = {.jobs = asked->jobs};
    if (!asked->what.dataset || !asked->judge)
        return orw_error(ORW_ERR_INPUT, "orw distance: %s is missing; %.*s",
                         asked->what.dataset ? "--judge" : "--dataset", (int)strcspn(usage, "\n"), usage);
    ORW_CALL(orw_cli_scorer_open("--reward", &asked->what, &scorer));
    const orw_status status = measure_all(asked, files, &scorer, &real);
    close_images(&real);
    orw_cli_scorer_close(&scorer);
    return status;
}

int orw_cli_distance(int argc, char **argv) {
    request asked = {.what = {.expression = ALL_ALIKE, .without_captions = true}};
    const orw_cli_option options[] = {{"--reward", ORW_CLI_TEXT, &asked.what.expression, 0, 0},
                                      {"--dataset", ORW_CLI_TEXT, &asked.what.dataset, 0, 0},
                                      {"--judge", ORW_CLI_MODEL, &asked.judge, 0, 0},
                                      {"--count", ORW_CLI_INT, &asked.most, 2, 1 << 30},
                                      {"--model", ORW_CLI_TEXTS, &asked.what.models, 0, 0},
                                      {"--set", ORW_CLI_TEXTS, &asked.what.settings, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &asked.jobs, 1, 1 << 16},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 1, 1 << 20, distance, &asked);
}
