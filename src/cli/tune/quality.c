/* quality.c - the pictures' quality before and after, by a judge that the reward has no part in. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/home.h"
#include "base/named.h"
#include "evaluation.h"
#include "finish_cost.h"
#include "metric/judge.h"
#include "metric/metric.h"
#include "program/driver.h"
#include "selection.h"

enum { FEWEST = 48, FEWEST_FOR_DISTANCE = 128 }; /* samples that say something */
enum { MOST_FOR_DISTANCE = 64 };

/* Judges that come with the source, by the data that a base model was tested on. */
typedef struct own_judge {
    const char *data, *real, *judge, *noun;
    int side, channels;
} own_judge;
static const own_judge own_judges[] = {{"mnist-test ", "mnist:test", "mnist-classifier_b", "digits", 28, 1},
                                       {"sprites:", "sprites:2:2000", "sprites-classifier_b", "sprites", 32, 3}};

static const own_judge *find_own_judge(const char *model, const orw_samples *samples) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    char path[ORW_OUTPUT];
    if (orw_model_locate(orw_home_expand(model), path) != ORW_OK || orw_dictionary_create(&about) != ORW_OK ||
        orw_run_file_provenance(path, about) != ORW_OK)
        return NULL;
    const char *data = orw_dictionary_get(about, "data.test");
    for (const own_judge *own = own_judges; data && own < own_judges + sizeof own_judges / sizeof *own; own++)
        if (strncmp(data, own->data, strlen(own->data)) == 0 && samples->height == own->side &&
            samples->width == own->side && samples->channels == own->channels)
            return own;
    return NULL;
}

/* One command judges all files, so that the judge and the real pictures are read once. Its table has a row for each. */
enum { BEFORE, AFTER, SELECTED, TUNED, FILES }; /* SELECTED are of the base model, and TUNED are equally few */

typedef struct judging {
    tune_run *run;
    const char *files[FILES]; /* the last two are NULL if too few samples are selected */
    char *table;
} judging;

#define ASK(self, ...)                                                                                                 \
    orw_jobs_capture((const char *const[]){(self)->run->orw, __VA_ARGS__, (self)->files[BEFORE], (self)->files[AFTER], \
                                           (self)->files[SELECTED], (self)->files[TUNED], NULL},                       \
                     &(self)->table)

/* NaN for what the table lacks. */
static void read_column(const char *table, const char *name, double values[FILES]) {
    const char *found = strstr(table, ORW_FORMAT("\t%s", name)), *at = strchr(table, '\n');
    int column = 0;
    if (!found || !at || found > at) at = NULL;
    for (const char *letter = table; at && letter <= found; letter++) column += *letter == '\t';
    for (int row = 0; row < FILES; row++) {
        for (int c = 0; at && c < column; c++) at = strchr(at + 1, '\t');
        values[row] = at ? strtod(at + 1, NULL) : NAN;
        if (at) at = strchr(at, '\n');
    }
}

/* Returns the base model's distance, or NaN if nothing is told. */
static double tell_distance(const judging *self, const char *column, const char *to) {
    double distance[FILES];
    read_column(self->table, column, distance);
    if (!isfinite(distance[BEFORE] + distance[AFTER])) return NAN;
    orw_format(self->run->quality,
               "the distance to %s is %.3f before, %.3f after\nit grows when samples get worse, and also when they "
               "become alike",
               to, distance[BEFORE], distance[AFTER]);
    if (isfinite(distance[SELECTED] + distance[TUNED]))
        orw_format(self->run->selected_quality,
                   "on that many samples of each, the distance to %s is roughly %.2f selected, %.2f tuned", to,
                   distance[SELECTED], distance[TUNED]);
    return distance[BEFORE];
}

static double error_of_share(double share, int count) {
    return sqrt(share * (1 - share) / count);
}

static void tell_confidence(const judging *self, int count) {
    double sure[FILES], variety[FILES];
    read_column(self->table, "sure", sure);
    read_column(self->table, "variety", variety);
    if (!isfinite(sure[BEFORE] + sure[AFTER] + variety[BEFORE] + variety[AFTER])) return;
    orw_format(self->run->quality,
               "DINOv2 confidently names a class of CIFAR-10 in %.0f%% of the pictures before, %.0f%% after\n"
               "standard errors %.0f and %.0f points; their diversity in its features is %.3f before, %.3f after",
               100 * sure[BEFORE], 100 * sure[AFTER], 100 * error_of_share(sure[BEFORE], count),
               100 * error_of_share(sure[AFTER], count), variety[BEFORE], variety[AFTER]);
    if (isfinite(sure[SELECTED]))
        orw_format(self->run->selected_quality,
                   "DINOv2 confidently names a class of CIFAR-10 in %.0f%% of the selected ones", 100 * sure[SELECTED]);
}

/* The Frechet distance between so few pictures is mostly chance. */
static int judge_folder(judging *self, const tune_settings *settings, const orw_samples *samples) {
    const double poor = 0.15; /* for photographs; docs/judges.md has models on both sides */
    const char *data = orw_dictionary_get(settings->keys, "data.set");
    const int status = ASK(self, "distance", "--dataset", data, "--judge", ORW_JUDGE_MODEL, "--count",
                           ORW_FORMAT("%d", MIN(samples->count, MOST_FOR_DISTANCE)), "--jobs", self->run->jobs, "--set",
                           ORW_FORMAT("model.precision=%s", self->run->precision), "--set",
                           ORW_FORMAT("data.size=%d", samples->height), "--set",
                           samples->channels == 1 ? "data.colour=grey" : "data.colour=rgb");
    if (status != 0) return status;
    if (tell_distance(self, "kernel", "your pictures in DINOv2's features") > poor && settings->diffusion)
        orw_append(self->run->quality, ORW_FORMATTED,
                   "\nabove %g, the base model draws your pictures poorly; a larger pretrain.updates trains it longer",
                   poor);
    return 0;
}

/* Returns an exit status. */
static int judge(judging *self, const tune_settings *settings, const orw_samples *samples) {
    const char *data = orw_dictionary_get(settings->keys, "data.set");
    const own_judge *own = find_own_judge(orw_dictionary_get(settings->keys, "base.init"), samples);
    char path[ORW_OUTPUT];
    const bool has_dino = orw_model_by_name(ORW_JUDGE_MODEL, path) == ORW_OK;
    const bool many = samples->count >= FEWEST_FOR_DISTANCE;
    int status = 0;
    if (own) {
        if (many && (status = ASK(self, "alike", "--dataset", own->real, "--judge", own->judge)) == 0)
            tell_distance(self, "alike", ORW_FORMAT("real %s of the same classes", own->noun));
    } else if (has_dino && strncmp(data, "folder:", 7) == 0) {
        if (samples->count >= FEWEST) status = judge_folder(self, settings, samples);
    } else if (samples->count >= FEWEST && samples->height == 32 && samples->width == 32 && samples->channels == 3) {
        self->files[TUNED] = NULL; /* a share does not depend on the number of samples */
        if (!has_dino) orw_log("after `orw fetch " ORW_JUDGE_MODEL "`, the same command also judges the pictures");
        if (has_dino && (status = ASK(self, "judge", "--probe", "cifar10", "--jobs", self->run->jobs, "--precision",
                                      self->run->precision)) == 0)
            tell_confidence(self, samples->count);
    }
    return status;
}

/* DINOv2 is not timed for this, since it is a small part of any run that it judges; the other judges are fast. */
double orw_tune_judging_seconds(const tune_settings *settings, const tune_run *run) {
    const char *data = orw_dictionary_get(settings->keys, "data.set");
    const char *evaluated = orw_dictionary_get(settings->keys, "evaluate.count");
    const int count = evaluated ? atoi(evaluated) : 0;
    char path[ORW_OUTPUT];
    orw_type precision;
    if (orw_model_by_name(ORW_JUDGE_MODEL, path) != ORW_OK || orw_precision_find(run->precision, &precision) != ORW_OK)
        return 0;
    const double each = precision == ORW_INT16 ? 0.07 : 0.14; /* on a Zen 3 */
    if (data && strncmp(data, "folder:", 7) == 0) return count >= FEWEST ? 3 * MIN(count, MOST_FOR_DISTANCE) * each : 0;
    return settings->diffusion && count >= FEWEST ? 2 * count * each : 0;
}

/* With selection, if the run has a target and enough samples are selected. Returns an exit status. */
static int judge_with_selection(judging self, const tune_settings *settings, const orw_samples *samples) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection selection = {0};
    const char *folder = self.run->folder;
    const char *selected = ORW_FORMAT("%s/selected.npy", folder), *tuned = ORW_FORMAT("%s/tuned.npy", folder);
    const char *as_data[] = {ORW_FORMAT("npy:%s", selected), ORW_FORMAT("npy:%s", tuned)};
    const int asked = orw_tune_best_of(settings);
    int status = asked ? orw_cli_status(orw_tune_select(self.run, asked, &selection)) : 0;
    if (status == 0 && selection.effective >= TUNE_FEWEST_JUDGED) {
        status = orw_cli_status(orw_tune_write_selected(self.run, &selection, selected, tuned));
        self.files[SELECTED] = as_data[0];
        self.files[TUNED] = as_data[1];
    }
    if (status == 0) status = judge(&self, settings, samples);
    free(self.table);
    unlink(selected);
    unlink(tuned);
    return status;
}

/* As the metric `blank` counts them by default. */
static orw_status read_blank_share(const char *folder, double *share) {
    const double below = 0.1;
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation from = {0};
    ORW_CALL(orw_tune_read_evaluation(folder, &from));
    const size_t size = (size_t)from.count * from.D, channels = (size_t)from.pictures.channels;
    ORW_LOCAL(orw_free) float *x = calloc(size + 1, sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    for (size_t k = 0; k < size; k++) x[k] = orw_from_pixel(orw_tune_picture(&from, (int)(k / from.D))[k % from.D]);
    *share = orw_blank_share(x, from.count, from.D / channels, channels, below);
    return ORW_OK;
}

/* A judge's mean can hide them, if the other pictures get clearer. */
static orw_status tell_blanks(const char *folder, char text[ORW_FORMATTED]) {
    double before = 0, after = 0;
    ORW_CALL(read_blank_share(ORW_FORMAT("%s/../base", folder), &before));
    ORW_CALL(read_blank_share(folder, &after));
    if (rint(100 * after) > rint(100 * before))
        orw_append(text, ORW_FORMATTED, "%s%.0f%% of the pictures are nearly blank before, %.0f%% after",
                   *text ? "\n" : "", 100 * before, 100 * after);
    return ORW_OK;
}

int orw_tune_judge_quality(const tune_settings *settings, tune_run *run) {
    const judging self = {.run = run,
                          .files = {[BEFORE] = ORW_FORMAT("%s/../base/samples/final.h5", run->folder),
                                    [AFTER] = ORW_FORMAT("%s/samples/final.h5", run->folder)}};
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation tuned = {0};
    int status = orw_cli_status(orw_tune_read_evaluation(run->folder, &tuned));
    if (status != 0 || tuned.arrays) return status; /* no judge knows them */
    status = judge_with_selection(self, settings, &tuned.pictures);
    if (status == ORW_EXIT_STOPPED) return status;
    if (status != 0) orw_warn("the pictures' quality could not be judged; the results do not depend on it");
    return orw_cli_status(tell_blanks(run->folder, run->quality));
}
