/* metrics.c - the register of metrics, and the observer that an experiment's own columns and those make together. */
#include "metrics.h"

#include <stdlib.h>
#include <string.h>

#include "dino.h"

const orw_option orw_metrics_options[] = {
    {"evaluate.metrics", ORW_WORDS, "", "", 0, 0, NULL,
     "further metrics, added as columns to the table evaluation; orw info lists them", ORW_STAGE_EVALUATE},
    {.key = NULL}};

#define ENTRY(name) &orw_metric_##name,
static const orw_metric *const entries[] = {ORW_METRICS(ENTRY)};
enum { ENTRIES = sizeof entries / sizeof *entries };

const char *orw_metric_name(int i) {
    return i >= 0 && i < ENTRIES ? entries[i]->name : NULL;
}

const char *orw_metric_help(int i) {
    return i >= 0 && i < ENTRIES ? entries[i]->help : NULL;
}

/* ---------------------------------------------------------------- asked for ------------------------------------- */

static int find(const char *name) {
    int i = 0;
    while (i < ENTRIES && strcmp(entries[i]->name, name) != 0) i++;
    return i;
}

static orw_status refuse(const char *word) {
    char names[256] = "";
    for (int k = 0; k < ENTRIES; k++)
        snprintf(names + strlen(names), sizeof names - strlen(names), "%s%s", k ? ", " : "", entries[k]->name);
    return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found '%s', expected some of %s", word, names);
}

/* The one that experiment.metric names; ENTRIES: none. */
static int first_of(const orw_config *config) {
    return orw_config_has(config, "experiment.metric") ? find(orw_config_raw(config, "experiment.metric")) : ENTRIES;
}

/* Which of the register are asked for, each once. */
static orw_status read_names(const orw_config *config, bool asked[ENTRIES]) {
    char word[64];
    const int count = orw_config_words(config, "evaluate.metrics", 0, word, sizeof word);
    memset(asked, 0, ENTRIES * sizeof *asked);
    for (int i = 0; i < count; i++) {
        orw_config_words(config, "evaluate.metrics", i, word, sizeof word);
        const int which = find(word);
        if (which == ENTRIES) return refuse(word);
        if (asked[which])
            return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found %s twice, expected every one once", word);
        asked[which] = true;
    }
    if (first_of(config) < ENTRIES) asked[first_of(config)] = true;
    return ORW_OK;
}

bool orw_metrics_has(const orw_config *config, const char *name) {
    bool asked[ENTRIES];
    return find(name) < ENTRIES && read_names(config, asked) == ORW_OK && asked[find(name)];
}

/* One's own digits that have names are numbered by the alphabet, where "one" is even. */
orw_status orw_metrics_check_classes(const orw_config *config, const orw_dataset *train) {
    for (int i = 0; i < ENTRIES; i++)
        if (entries[i]->check && orw_metrics_has(config, entries[i]->name)) ORW_CALL(entries[i]->check(config, train));
    if (!orw_metrics_has(config, "digits")) return ORW_OK;
    if (train->classes != 10)
        return orw_error(ORW_ERR_INPUT, "data.set: %s has %d classes, expected ten, as digits have", train->name,
                         train->classes);
    if (!train->nouns || strncmp(train->name, "folder:", 7) != 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "data.set: %s has classes named '%s', '%s', ..; expected 0 to 9, which tell even",
                     train->name, train->nouns[0], train->nouns[1]);
}

orw_status orw_metrics_check(const orw_config *config) {
    static const orw_option *const own[] = {ORW_METRICS(ORW_METRIC_TABLE)};
    bool asked[ENTRIES];
    if (!orw_config_has(config, "evaluate.metrics")) return ORW_OK;
    ORW_CALL(read_names(config, asked));
    asked[find("sliced")] |= asked[find("file_sizes")] || asked[find("digits")]; /* they read its keys */
    asked[find("dino")] |= asked[find("prompts")];
    for (int i = 0; i < ENTRIES; i++)
        for (const orw_option *option = own[i]; option->key; option++)
            if (!asked[i] && orw_config_is_set(config, option->key))
                return orw_error(ORW_ERR_INPUT, "%s: found %s, but %s is not measured; expected it in evaluate.metrics",
                                 option->key, orw_config_raw(config, option->key), entries[i]->name);
    return ORW_OK;
}

static orw_status refuse_missing(const orw_metric *metric, bool judge, bool images) {
    const char *what = metric->needs_judge && !judge     ? "a judging classifier"
                       : metric->needs_images && !images ? "real images"
                                                         : NULL;
    if (!what) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "evaluate.metrics: %s needs %s, which this experiment has not", metric->name, what);
}

orw_status orw_metrics_check_needs(const orw_config *config, bool judge, bool images) {
    bool asked[ENTRIES];
    ORW_CALL(read_names(config, asked));
    for (int i = 0; i < ENTRIES; i++)
        if (asked[i]) ORW_CALL(refuse_missing(entries[i], judge, images));
    return ORW_OK;
}

orw_status orw_metrics_take_rows(const orw_config *config) {
    bool asked[ENTRIES];
    ORW_CALL(read_names(config, asked));
    for (int i = 0; i < ENTRIES; i++)
        if (asked[i] && entries[i] != &orw_metric_sliced && entries[i] != &orw_metric_difference)
            return orw_error(
                ORW_ERR_INPUT,
                "%s: %s measures images, but the samples are rows of a table or arrays; expected sliced or difference",
                i == first_of(config) ? "experiment.metric" : "evaluate.metrics", entries[i]->name);
    return ORW_OK;
}

orw_status orw_metrics_prepare(orw_comm *comm, const orw_metric_offer *offer) {
    bool asked[ENTRIES];
    ORW_CALL(read_names(offer->config, asked));
    return asked[find("dino")] || asked[find("prompts")] ? orw_dino_prepare(comm, offer) : ORW_OK;
}

/* ---------------------------------------------------------------- at work --------------------------------------- */

struct orw_metrics {
    orw_observer own, all;
    int count;
    orw_metric metric[ENTRIES];
    orw_column *columns;
    orw_metric_sources sources;
    double *values; /* of one metric */
};

static int width_of(const orw_metric *metric) {
    int count = 0;
    while (metric->columns[count].name) count++;
    return count;
}

static orw_status measure(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const orw_metrics *self = context;
    if (self->own.count)
        ORW_CALL(orw_comm_agree(comm, self->own.measure(self->own.context, comm, tape, batch, all, row)));
    for (int i = 0, at = self->own.count; i < self->count; i++) {
        const orw_metric *metric = &self->metric[i];
        ORW_CALL(orw_comm_agree(comm, metric->measure(metric, comm, tape, batch, all, self->values)));
        for (int c = 0; metric->columns[c].name && at < self->all.count; c++)
            if (strcmp(metric->columns[c].name, self->columns[at].name) == 0) row[at++] = self->values[c];
    }
    return ORW_OK;
}

static bool needs_sources(const orw_metric *metric) {
    return find(metric->name) <= find("sliced");
}

static orw_status add_column(orw_metrics *self, const orw_metric *metric, const orw_column *column) {
    for (int c = 0; c < self->all.count; c++)
        if (strcmp(self->columns[c].name, column->name) == 0)
            return needs_sources(metric) ? ORW_OK
                                         : orw_error(ORW_ERR_INTERNAL, "metric %s: column %s is there already",
                                                     metric->name, column->name);
    self->columns[self->all.count++] = *column;
    return ORW_OK;
}

static orw_status open_all(orw_metrics *self, const orw_metric_offer *offer) {
    bool asked[ENTRIES];
    int most = self->own.count;
    ORW_CALL(read_names(offer->config, asked));
    for (int i = 0; i < ENTRIES; i++) most += width_of(entries[i]);
    self->columns = calloc((size_t)most + 1, sizeof *self->columns);
    self->values = calloc((size_t)most, sizeof *self->values);
    if (!self->columns || !self->values) return orw_error(ORW_ERR_SYSTEM, "no memory for %d columns", most);
    for (; self->all.count < self->own.count; self->all.count++)
        self->columns[self->all.count] = self->own.columns[self->all.count];
    for (int turn = -1; turn < ENTRIES; turn++) {
        const int i = turn < 0 ? first_of(offer->config) : turn;
        if (i == ENTRIES || !asked[i]) continue;
        asked[i] = false;
        if (needs_sources(entries[i]) && !self->sources.about)
            return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found %s, which this program cannot measure",
                             entries[i]->name);
        orw_metric *metric = &self->metric[self->count++];
        *metric = *entries[i];
        metric->offer = *offer;
        for (const orw_column *column = metric->columns; column->name; column++)
            ORW_CALL(add_column(self, metric, column));
        ORW_CALL(refuse_missing(metric, offer->judge, offer->test));
        if (metric->open) ORW_CALL(metric->open(metric, offer));
    }
    return ORW_OK;
}

orw_status orw_metrics_open(const orw_observer *own, const orw_metric_sources *sources, orw_metrics **metrics) {
    orw_metrics *self = *metrics = calloc(1, sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for metrics");
    if (own) self->own = *own;
    self->sources = *sources;
    orw_status status = open_all(self, &self->sources.offer);
    self->all = (orw_observer){self->columns, self->all.count, measure, self};
    if (status != ORW_OK) orw_metrics_destroy(metrics);
    return status;
}

void orw_metrics_complete(orw_metrics *metrics, int height, int width, char identity[ORW_METRICS_IDENTITY]) {
    *identity = '\0';
    for (int i = 0; i < metrics->count; i++)
        if (metrics->metric[i].name == orw_metric_dino.name || metrics->metric[i].name == orw_metric_prompts.name)
            orw_dino_complete(&metrics->metric[i], height, width, identity);
}

const orw_observer *orw_metrics_observer(const orw_metrics *metrics) {
    return &metrics->all;
}

void orw_metrics_destroy(orw_metrics **metrics) {
    if (!metrics || !*metrics) return;
    for (int i = 0; i < (*metrics)->count; i++)
        if ((*metrics)->metric[i].close) (*metrics)->metric[i].close(&(*metrics)->metric[i]);
    free((*metrics)->values);
    free((*metrics)->columns);
    free(*metrics);
    *metrics = NULL;
}
