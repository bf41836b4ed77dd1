/* test_selection.c - the comparisons in the summary of `orw tune`, on evaluations whose answers are known. */
#include "cli/tune/evaluation.c"
#include "cli/tune/selection.c"

#include <gsl/gsl_rng.h>

#include "../scratch.h"
#include "../tap.h"

enum { ASKED = 16, COUNT = 1000, SIDE = 2, D = SIDE * SIDE };

typedef struct stored {
    float x[COUNT][D], unscored[COUNT];
    double reward[COUNT];
} stored;

static void set_sample(stored *samples, int i, double brightness, double reward) {
    for (int d = 0; d < D; d++) samples->x[i][d] = (float)brightness;
    samples->x[i][0] += 0.02f; /* a picture of one colour would draw a warning */
    samples->reward[i] = reward;
}

static orw_status write_evaluation(const orw_comm *comm, const char *run, const stored *samples) {
    static const orw_plan plan = {.batch = COUNT, .shards = 1, .per_shard = COUNT, .first = 0, .last = 1};
    const orw_samples_list lists[] = {
        {"reward", .scores = samples->reward}, {"unscored", .numbers = samples->unscored}, {0}};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_make_directories(ORW_FORMAT("%s/samples", scratch(run))));
    return orw_samples_write_lists(comm, &plan, ORW_FORMAT("%s/samples/final.h5", scratch(run)), SIDE, SIDE, 1,
                                   *samples->x, lists, about);
}

static orw_status compare(const orw_comm *comm, const stored *base, const stored *tuned, tune_run *run,
                          tune_selection *selection) {
    snprintf(run->folder, sizeof run->folder, "%s", scratch("tuned"));
    ORW_CALL(write_evaluation(comm, "base", base));
    ORW_CALL(write_evaluation(comm, "tuned", tuned));
    return orw_tune_select(run, ASKED, selection);
}

static double mean_brightness(const char *path) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *images = NULL;
    double sum = 0;
    if (orw_dataset_open(ORW_FORMAT("npy:%s", path), NULL, &images) != ORW_OK) return NAN;
    for (int k = 0; k < images->count * D; k++) sum += orw_from_pixel(images->pixels[k]);
    return sum / (images->count * D);
}

/* Each evaluation has put its failures just below its own scores. */
static void test_failures(const orw_comm *comm) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection selection = {0};
    static stored base, tuned;
    tune_run run = {0};
    double wins = NAN;
    for (int i = 0; i < COUNT; i++) {
        base.unscored[i] = tuned.unscored[i] = (float)(i % 2);
        base.reward[i] = i % 2 ? -1 : i;
        tuned.reward[i] = base.reward[i] + 2 * COUNT;
    }
    ok(compare(comm, &base, &tuned, &run, &selection) == ORW_OK &&
           orw_tune_win_rate(scratch("base"), run.folder, &wins) == ORW_OK && wins == 0.5 + 0.5 * 0.25,
       "a failure loses to every score, and ties with a failure: the win rate is %g", wins);
}

static void test_skipped(const orw_comm *comm) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection selection = {0};
    static stored base, tuned;
    tune_run run = {0};
    for (int i = 0; i < COUNT; i++) {
        set_sample(&base, i, i % 2 ? -0.5 : 0.5, i);
        set_sample(&tuned, i, i % 2 ? 0 : 1, i % 2 ? (double)NAN : 0.75 * COUNT);
    }
    ok(compare(comm, &base, &tuned, &run, &selection) == ORW_OK && selection.collapsed,
       "the grey pictures of skipped samples do not hide a collapse");
}

/* The noise decides the brightness in both models. The best of n uniform numbers has the mean n / (n + 1). */
static void test_files(const orw_comm *comm) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection selection = {0};
    static stored base, tuned;
    tune_run run = {0};
    gsl_rng *random = gsl_rng_alloc(gsl_rng_mt19937);
    for (int i = 0; i < COUNT; i++) {
        const double noise = gsl_rng_uniform(random);
        set_sample(&base, i, noise, noise);
        set_sample(&tuned, i, noise, pow(noise, 0.25));
    }
    gsl_rng_free(random);
    ok(compare(comm, &base, &tuned, &run, &selection) == ORW_OK && fabs(selection.best_of - 4) < 0.4,
       "the best of 4 is recognised: %.2f", selection.best_of);
    ok(orw_tune_write_selected(&run, &selection, scratch("selected.npy"), scratch("tuned.npy")) == ORW_OK,
       "the judge's files are written");
    const double selected = mean_brightness(scratch("selected.npy")), others = mean_brightness(scratch("tuned.npy"));
    ok(fabs(selected - 0.8) < 0.05, "the base samples in them are selected: %.2f", selected);
    ok(fabs(others - 0.5) < 0.05, "and the tuned ones are not: %.2f", others);
}

/* The best scores are rare, or with negative levels common. */
static double score_at(double quantile, int levels) {
    return floor(abs(levels) * pow(quantile, levels > 0 ? 8 : 1));
}

/* The summary's lines, if the base model's scores take so many levels and the tuned ones lie at one quantile. */
static bool says(const orw_comm *comm, int levels, double quantile, const char *words) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection selection = {0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *keys = NULL;
    static stored base, tuned;
    tune_run run = {.quality = "judged"};
    char text[2048] = "";
    for (int i = 0; i < COUNT; i++) {
        set_sample(&base, i, i % 2, score_at((double)i / COUNT, levels));
        set_sample(&tuned, i, i % 2, score_at(quantile, levels));
    }
    FILE *to = fmemopen(text, sizeof text, "w");
    if (orw_dictionary_create(&keys) != ORW_OK || orw_dictionary_set(keys, "weight.best_of", "%d", ASKED) != ORW_OK ||
        compare(comm, &base, &tuned, &run, &selection) != ORW_OK ||
        orw_tune_print_selection(to, &(tune_settings){.keys = keys}, &run) != ORW_OK)
        abort();
    fclose(to);
    return strstr(text, words);
}

static void test_remarks(const orw_comm *comm) {
    enum { FINE = 1000000 };
    ok(says(comm, 2, 0.97, "Tied scores"), "a rare pass explains a run beyond its target");
    ok(!says(comm, 2, 0.5, "Tied scores"), "but not one that is below it");
    ok(!says(comm, -2, 0.99, "Tied scores"), "nor one that always gets the best score, as selection nearly does");
    ok(!says(comm, FINE, 0.97, "Tied scores"), "and ties are not blamed where the best scores have none");
    ok(says(comm, FINE, 0.992, "no comparison of quality"), "the best of 120 among 1,000 are too few for a judge");
    ok(!says(comm, FINE, 0.97, "too few"), "the best of 30 are enough");
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    test_failures(comm);
    test_skipped(comm);
    test_files(comm);
    test_remarks(comm);
    const int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
