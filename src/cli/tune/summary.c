/* summary.c - the last lines of `orw tune`. They compare the evaluations of the base model and the policy. */
#include <gsl/gsl_sort_double.h>
#include <gsl/gsl_statistics_double.h>
#include <stdlib.h>
#include <string.h>

#include "../table.h"
#include "evaluation.h"
#include "selection.h"

/* The scores of an evaluation, in ascending order. */
typedef struct rewards {
    double *values;
    size_t count;
    int ranked; /* with the samples that rank last for lack of a score */
} rewards;

static void free_rewards(rewards *self) {
    free(self->values);
}

static orw_status read_rewards(const char *folder, rewards *into) {
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation from = {0};
    ORW_CALL(orw_tune_read_evaluation(folder, &from));
    into->ranked = from.count;
    into->values = calloc((size_t)from.count + 1, sizeof(double));
    if (!into->values) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    for (int i = 0; i < from.count; i++)
        if (isfinite(from.samples[i].reward)) into->values[into->count++] = from.samples[i].reward;
    gsl_sort(into->values, 1, into->count);
    return ORW_OK;
}

/* Is a win rate more than two standard errors above a half? */
static bool beats_chance(double wins, const rewards *before, const rewards *after) {
    const double m = before->ranked, n = after->ranked;
    return wins >= 0.5 + 2 * sqrt((m + n + 1) / (12 * m * n));
}

static double standard_error(const rewards *of) {
    return gsl_stats_sd(of->values, 1, of->count) / sqrt((double)of->count);
}

static void print_change(FILE *to, const char *name, double before, double after) {
    const int digits = orw_digits_to_show(before, after - before, 4);
    fprintf(to, "%-15s%.*g before, %.*g after\n", name, digits, before + 0.0, digits, after + 0.0); /* + 0.0: no -0 */
}

static void print_rewards(FILE *to, const rewards *before, const rewards *after, double sign, bool table) {
    const size_t m = before->count, n = after->count;
    if (m == 0 || n == 0) {
        fprintf(to, "%-15s%zu samples got a score before, %zu after\n", "reward", m, n);
        return;
    }
    print_change(to, "mean reward", sign * gsl_stats_mean(before->values, 1, m),
                 sign * gsl_stats_mean(after->values, 1, n));
    if (m > 1 && n > 1 && !table)
        fprintf(to, "%-15sstandard errors %.2g and %.2g, from %zu and %zu samples\n", "", standard_error(before),
                standard_error(after), m, n);
    print_change(to, "median reward", sign * gsl_stats_median_from_sorted_data(before->values, 1, m),
                 sign * gsl_stats_median_from_sorted_data(after->values, 1, n));
}

static orw_status print_win_rate(FILE *to, const tune_run *run, const rewards *before, const rewards *after) {
    double wins;
    ORW_CALL(orw_tune_win_rate(ORW_FORMAT("%s/../base", run->folder), run->folder, &wins));
    if (isnan(wins)) return ORW_OK;
    fprintf(to, "%-15sa tuned sample beats a base sample %.0f%% of the time (%d samples; ties count half)\n",
            "win rate", 100 * wins, after->ranked);
    if (!beats_chance(wins, before, after))
        fprintf(to, "%-15sThe model has learnt nothing beyond chance. Try more --calls, or a smoother reward.\n", "");
    return ORW_OK;
}

static void print_quality(FILE *to, const char *lines) {
    for (const char *name = "quality"; *lines; name = "", lines += strcspn(lines, "\n"), lines += *lines != '\0')
        fprintf(to, "%-15s%.*s\n", name, (int)strcspn(lines, "\n"), lines);
}

/* A search counts its failures. Other runs log each round's share, if their reward can fail at all. */
static orw_status print_failures(FILE *to, const orw_dictionary *about, const tune_run *run) {
    const char *failures = orw_dictionary_get(about, "reward_failures");
    const char *late = orw_dictionary_get(about, "reward_timeouts");
    ORW_LOCAL(orw_cli_table_free) cli_table table = {0};
    int scored = 0, share = 0;
    double failed = 0, before = 0;
    if (failures && atoi(failures) > 0)
        fprintf(to, "%-15s%s%s\n", "failed calls", failures,
                late ? ORW_FORMAT("; %s ran out of time, and a longer reward.timeout tries them again", late) : "");
    if (orw_dictionary_get(about, "reward_calls")) return ORW_OK;
    ORW_CALL(orw_cli_table_read(ORW_FORMAT("%s/run.h5", run->folder), "metrics", &table));
    ORW_CALL(orw_cli_table_column(&table, "samples_scored", &scored));
    if (orw_cli_table_column(&table, "unscored_share", &share) != ORW_OK) return ORW_OK;
    for (const double *row = table.values; row < table.values + table.rows * table.columns; row += table.columns) {
        failed += row[share] * (row[scored] - before);
        before = row[scored];
    }
    if (failed > 0)
        fprintf(to, "%-15s%.0f of the %.0f training samples got no score\n", "failed calls", failed, before);
    return ORW_OK;
}

/* A run that has come to rest ends before its last round. */
static orw_status count_planned(const tune_settings *settings, const tune_run *run, long *calls) {
    ORW_LOCAL(orw_cli_table_free) cli_table table = {0};
    *calls = settings->calls;
    if (orw_tune_best_of(settings) == 0) return ORW_OK;
    ORW_CALL(orw_cli_table_read(ORW_FORMAT("%s/run.h5", run->folder), "metrics", &table));
    *calls = orw_calls_planned(&settings->schedule, (long)table.rows);
    return ORW_OK;
}

static orw_status print_calls(FILE *to, const tune_settings *settings, const tune_run *run, double spread) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_CALL(orw_dictionary_create(&about));
    if (settings->table) ORW_CALL(orw_cli_provenance(ORW_FORMAT("%s/policy.h5", run->folder), about));
    const char *best = orw_dictionary_get(about, "best_reward"), *calls = orw_dictionary_get(about, "reward_calls");
    const char *in_table = orw_dictionary_get(about, "best_reward_in_table");
    const char *evaluated_on = orw_dictionary_get(about, "evaluated_on");
    const long counted = orw_calls_counted(run->folder);
    long planned;
    ORW_CALL(count_planned(settings, run, &planned));
    if (evaluated_on) fprintf(to, "%-15sthese compare %s\n", "", evaluated_on);
    if (best) {
        const double gain = in_table ? fabs(atof(best) - atof(in_table)) : 0;
        const int digits = orw_digits_to_show(atof(best), gain > 0 ? fmin(gain, spread) : spread, 7);
        fprintf(to, "%-15s%.*g%s\n", "best design", digits, atof(best),
                in_table ? ORW_FORMAT("; the table's own best has %.*g", digits, atof(in_table)) : "");
    }
    if (calls)
        fprintf(to, "%-15s%s\n", "reward calls", calls);
    else if (counted && orw_dictionary_get(settings->keys, "finetune.call_limit"))
        fprintf(to, "%-15sat most %ld\n", "reward calls", counted);
    else
        fprintf(to, "%-15sat most %ld%s\n", "reward calls", planned,
                run->resumed ? ", and some again for each restart" : "");
    return print_failures(to, about, run);
}

static orw_status print_control(FILE *to, const tune_settings *settings, const tune_run *run, const rewards *tuned,
                                double sign) {
    const char *variate = orw_dictionary_get(settings->keys, "weight.control_variate");
    const char *limit = orw_dictionary_get(settings->keys, "weight.control_limit");
    const bool random = variate && atof(variate) >= 1 && !(limit && strcmp(limit, "local") == 0);
    ORW_LOCAL(free_rewards) rewards control = {0};
    ORW_CALL(read_rewards(run->control, &control));
    if (control.count == 0 || tuned->count == 0) {
        fprintf(to, "%-15s%zu samples got a score, on a budget of its own\n", "control", control.count);
        return ORW_OK;
    }
    const double mean = gsl_stats_mean(control.values, 1, control.count);
    fprintf(to, "%-15smean reward %.*g after training %s, on a budget of its own\n", "control",
            orw_digits_to_show(mean, gsl_stats_mean(tuned->values, 1, tuned->count) - mean, 4), sign * mean + 0.0,
            random ? "on a random reward" : "without the reward");
    if (settings->table) return ORW_OK;
    double wins;
    ORW_CALL(orw_tune_win_rate(run->control, run->folder, &wins));
    fprintf(to, "%-15sa tuned sample beats a control sample %.0f%% of the time%s\n", "", 100 * wins,
            beats_chance(wins, &control, tuned) ? "" : ", which shows no gain from the reward");
    return orw_tune_print_diversity(to, "", "the control's", run->control);
}

static orw_status print_comparison(FILE *to, const tune_request *request, const tune_settings *settings,
                                   const tune_run *run) {
    ORW_LOCAL(free_rewards) rewards before = {0}, after = {0};
    ORW_CALL(read_rewards(ORW_FORMAT("%s/../base", run->folder), &before));
    ORW_CALL(read_rewards(run->folder, &after));
    const double sign = request->minimise ? -1 : 1;
    print_rewards(to, &before, &after, sign, settings->table);
    /* A search chooses its designs, so they are no random samples. */
    if (!settings->table) ORW_CALL(print_win_rate(to, run, &before, &after));
    if (!settings->table) ORW_CALL(orw_tune_print_diversity(to, "diversity", "the", run->folder));
    print_quality(to, run->quality);
    if (!settings->table) ORW_CALL(orw_tune_print_selection(to, settings, run));
    ORW_CALL(print_calls(to, settings, run, standard_error(&before)));
    return *run->control ? print_control(to, settings, run, &after, sign) : ORW_OK;
}

orw_status orw_tune_save_summary(const tune_request *request, const tune_settings *settings, const tune_run *run) {
    ORW_LOCAL(orw_free) char *text = NULL;
    size_t length = 0;
    FILE *to = open_memstream(&text, &length);
    if (!to) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    const orw_status status = print_comparison(to, request, settings, run);
    if (fclose(to) != 0) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    return status != ORW_OK ? status : orw_replace_file(ORW_FORMAT("%s/" TUNE_SUMMARY, run->folder), text, length);
}

orw_status orw_tune_print_summary(const tune_request *request, const tune_settings *settings, const tune_run *run) {
    putchar('\n');
    ORW_CALL(print_comparison(stdout, request, settings, run));
    printf("%-15s%s/%s, beside policy.h5%s\n", "results", request->out,
           settings->table ? "best.csv" : "before-after.png",
           run->reported ? ", samples.h5 and report.html" : " and samples.h5");
    if (run->exported)
        printf("%-15s%s/" TUNE_PIPELINE " opens with DiffusionPipeline.from_pretrained\n", "", request->out);
    if (settings->lora) printf("%-15s%s/" TUNE_LORA " opens with load_lora_weights\n", "", request->out);
    return ORW_OK;
}
