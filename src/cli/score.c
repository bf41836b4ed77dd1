/* score.c - `orw score`: rewards of a data set's images, one line each. */
#include "scoring.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "parallel/workers.h"

static const char usage[] =
    "usage: orw score --reward REWARD --dataset NAME [--model ROLE=FILE]... [--set KEY=VALUE]... [--count N] [--first "
    "I]\n"
    "Scores the images of a data set; prints index and reward, separated by a tab, and each part of a sum behind it.\n"
    "\n"
    "  --reward REWARD    one that orw info lists, or a sum: 0.5*jpeg_size + "
    "2*command:./bright.py\n" ORW_CLI_SCORED_USAGE "  --count N          images (default all)\n"
    "  --first I          number of the first image (default 0)\n"
    "  --jobs N           cores for rewards that are built in (default: all)\n";

enum { BATCH = 64, SLOW_BATCH = 4 };

typedef struct request {
    orw_cli_scored what;
    int count, first, jobs;
} request;

static void print_header(const orw_rewards *rewards) {
    printf("# index\treward");
    for (int p = 0; p < rewards->count && orw_rewards_is_sum(rewards); p++) printf("\t%s", rewards->part[p].column);
    printf("\n");
}

static void print_line(const orw_rewards *rewards, int index, const double *each) {
    printf("%d\t%s", index, ORW_SCORE_TEXT(orw_rewards_sum(rewards, each)));
    for (int p = 0; p < rewards->count && orw_rewards_is_sum(rewards); p++) printf("\t%s", ORW_SCORE_TEXT(each[p]));
    printf("\n");
}

typedef struct scoring {
    orw_cli_scorer *scorer;
    int first, count, batch;
} scoring;

static int count_in(const scoring *self, int item) {
    return self->count - item * self->batch < self->batch ? self->count - item * self->batch : self->batch;
}

static orw_status score_batch(void *context, int item, void *each) {
    const scoring *self = context;
    const int first = self->first + item * self->batch;
    int which[BATCH];
    for (int i = 0; i < BATCH; i++) which[i] = first + i;
    return orw_cli_scorer_score(self->scorer, which, count_in(self, item), first, each);
}

static orw_status print_batch(void *context, int item, const void *each) {
    const scoring *self = context;
    const orw_rewards *rewards = &self->scorer->rewards;
    if (item == 0) print_header(rewards);
    for (int i = 0; i < count_in(self, item); i++)
        print_line(rewards, self->first + item * self->batch + i, (const double *)each + i * rewards->count);
    return ORW_OK;
}

static bool has_part(const orw_rewards *rewards, const char *names) {
    for (int p = 0; p < rewards->count; p++)
        if (orw_is_choice(names, rewards->part[p].reward->name)) return true;
    return false;
}

/* A user's own reward runs once, as it may hold a GPU or count its calls. */
static orw_status print_scores(orw_cli_scorer *scorer, const request *asked) {
    const orw_rewards *rewards = &scorer->rewards;
    const orw_dataset *data = scorer->data;
    if (asked->first >= data->count)
        return orw_error(ORW_ERR_INPUT, "--first: %d, but %s has %d %ss", asked->first, data->name, data->count,
                         scorer->space.kind->noun);
    const bool foreign = has_part(rewards, "command|python|plugin");
    const int left = data->count - asked->first, count = asked->count && asked->count < left ? asked->count : left;
    scoring self = {scorer, asked->first, count, !foreign && has_part(rewards, "clip") ? SLOW_BATCH : BATCH};
    const size_t bytes = (size_t)(self.batch * rewards->count) * sizeof(double), working = 64 << 20;
    return orw_workers_run(foreign ? 1 : asked->jobs,
                           &(orw_items){(count - 1) / self.batch + 1, bytes, working, score_batch, print_batch, &self});
}

static orw_status score(void *context, const orw_cli_operands *none) {
    const request *asked = context;
    (void)none;
    orw_cli_scorer scorer;
    if (!asked->what.expression || !asked->what.dataset)
        return orw_error(ORW_ERR_INPUT, "orw score: %s is missing; %.*s",
                         asked->what.expression ? "--dataset" : "--reward", (int)strcspn(usage, "\n"), usage);
    ORW_CALL(orw_cli_scorer_open("--reward", &asked->what, &scorer));
    orw_status status = print_scores(&scorer, asked);
    orw_cli_scorer_close(&scorer);
    return status;
}

int orw_cli_score(int argc, char **argv) {
    request asked = {.count = 0};
    const orw_cli_option options[] = {{"--reward", ORW_CLI_TEXT, &asked.what.expression, 0, 0},
                                      {"--dataset", ORW_CLI_TEXT, &asked.what.dataset, 0, 0},
                                      {"--model", ORW_CLI_TEXTS, &asked.what.models, 0, 0},
                                      {"--set", ORW_CLI_TEXTS, &asked.what.settings, 0, 0},
                                      {"--count", ORW_CLI_INT, &asked.count, 1, INT_MAX},
                                      {"--first", ORW_CLI_INT, &asked.first, 0, INT_MAX},
                                      {"--jobs", ORW_CLI_INT, &asked.jobs, 1, 1 << 16},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 0, 0, score, &asked);
}
