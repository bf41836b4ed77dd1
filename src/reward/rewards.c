/* rewards.c - the rewards that a configuration names: which there can be, opened, scored, added up. */
#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"
#include "clip.h"
#include "even_digit.h"
#include "expression.h"
#include "scores.h"
#include "worker.h"

const orw_option orw_rewards_options[] = {
    {"evaluate.rewards", ORW_TEXT, "", "", 0, 0, NULL,
     "rewards that are evaluated but not trained on, to detect over-optimisation; for example jpeg_size, brightness",
     ORW_STAGE_EVALUATE},
    {"reward.files", ORW_WORDS, "", "", 0, 0, NULL,
     "files that a reward of yours depends on, such as weights or modules; a change in them makes stored runs out of "
     "date",
     ORW_STAGE_EVALUATE},
    {"reward.piece", ORW_INT, "samples", "0", 0, 1e6, NULL,
     "most samples in one call of a reward; these pieces go to whichever rank is free. 0: python: gets single samples, "
     "other rewards get parallel.piece samples on a fixed rank",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

/* ---------------------------------------------------------------- which there can be ---------------------------- */

static bool has_model(const orw_reward_host *host, const char *role) {
    for (const char *const *have = host->models; have && *have; have++)
        if (strcmp(*have, role) == 0) return true;
    return false;
}

/* What the host lacks for a reward, in words; NULL: nothing, or the host is not known. */
static const char *lacking(const orw_reward_host *host, const orw_reward *kind, char words[128]) {
    if (!host) return NULL;
    if (kind->channels && (host->channels >= 32 || !(kind->channels & 1U << host->channels)))
        snprintf(words, 128, "images of 1 or 3 channels, found %d", host->channels);
    else if (kind->captions && !host->captions)
        snprintf(words, 128, "captions%s, and there are none here",
                 host->caption ? " in words that its model knows" : "");
    else if (kind->model && !has_model(host, kind->model) && host->option)
        snprintf(words, 128, "a model: %s %s=FILE", host->option, kind->model);
    else if (kind->model && !has_model(host, kind->model))
        snprintf(words, 128, "a model '%s', and there is none here", kind->model);
    else
        return NULL;
    return words;
}

/* "brightness, jpeg_size, command:CMD": what this host can have. */
static void list_kinds(const orw_reward_host *host, char *text, size_t capacity) {
    char words[128];
    size_t used = 0;
    *text = '\0';
    for (int i = 0; orw_reward_kind(i) && used < capacity; i++) {
        const orw_reward *kind = orw_reward_kind(i);
        if (!lacking(host, kind, words))
            used += (size_t)snprintf(text + used, capacity - used, "%s%s%s%s", used ? ", " : "", kind->name,
                                     kind->argument ? ":" : "", kind->argument ? kind->argument : "");
    }
}

static orw_status find_kind(const char *key, const orw_reward_term *term, const orw_reward_host *host,
                            const orw_reward **found) {
    const orw_reward *nearest = orw_reward_kind(0), *kind;
    char all[256], words[128];
    list_kinds(host, all, sizeof all);
    for (int i = 0; (kind = orw_reward_kind(i)); i++) {
        if (orw_edit_distance(term->name, kind->name) < orw_edit_distance(term->name, nearest->name)) nearest = kind;
        if (strcmp(kind->name, term->name) != 0) continue;
        if (kind->argument && !*term->argument)
            return orw_error(ORW_ERR_INPUT, "%s: found '%s' alone, expected %s:%s", key, term->name, kind->name,
                             kind->argument);
        if (!kind->argument && *term->argument)
            return orw_error(ORW_ERR_INPUT, "%s: found '%s:%s', expected %s without a colon", key, term->name,
                             term->argument, kind->name);
        if (lacking(host, kind, words))
            return orw_error(ORW_ERR_INPUT, "%s: %s needs %s; expected one of %s", key, kind->name, words, all);
        *found = kind;
        return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT, "%s: unknown reward '%s', the nearest one is '%s'; expected one of %s", key,
                     term->name, nearest->name, all);
}

static orw_status check_terms(const char *key, const char *text, bool list, const orw_reward_host *host,
                              orw_reward_term terms[ORW_MOST_REWARDS], int *count) {
    const orw_reward *kind = NULL;
    ORW_CALL(orw_reward_cut(key, text, list, terms, count));
    for (int i = 0; i < *count; i++) ORW_CALL(find_kind(key, &terms[i], host, &kind));
    return ORW_OK;
}

static const orw_option *const own_keys[] = {ORW_REWARDS(ORW_REWARD_TABLE)};

static bool is_asked_for(const char *name, const orw_reward_term *terms, int count) {
    for (int i = 0; i < count; i++)
        if (strcmp(terms[i].name, name) == 0) return true;
    return false;
}

static bool is_read_by(const orw_reward_host *host, const char *name) {
    return host->reads && strstr(ORW_FORMAT(" %s ", host->reads), ORW_FORMAT(" %s ", name));
}

/* A key of a reward that nobody asks for, and that is not just a profile's: it was set for nothing. */
static orw_status refuse_unused(const orw_reward_host *host, const orw_reward_term *terms, int count) {
    if (host->config && orw_config_is_set(host->config, "reward.files") &&
        *orw_config_raw(host->config, "reward.files") && !is_asked_for("command", terms, count) &&
        !is_asked_for("plugin", terms, count) && !is_asked_for("python", terms, count))
        return orw_error(ORW_ERR_INPUT,
                         "reward.files: found %s, but no reward is command or plugin, nor python, which read files",
                         orw_config_raw(host->config, "reward.files"));
    for (int i = 0; orw_reward_kind(i); i++) {
        const char *name = orw_reward_kind(i)->name;
        const bool used = is_asked_for(name, terms, count) || is_read_by(host, name) ||
                          (own_keys[i] == orw_command_options && is_asked_for("python", terms, count));
        for (const orw_option *option = own_keys[i]; option->key && !used; option++)
            if (host->config && orw_config_is_set(host->config, option->key) && !is_read_by(host, option->key))
                return orw_error(ORW_ERR_INPUT,
                                 "%s: found %s, but no reward is %s; expected one that reads it, or nothing",
                                 option->key, orw_config_raw(host->config, option->key), name);
    }
    return ORW_OK;
}

static orw_status try_out(const char *key, const orw_reward_host *host, const orw_reward_term *terms, int count) {
    const orw_reward *kind = NULL;
    for (int i = 0; i < count; i++) {
        ORW_CALL(find_kind(key, &terms[i], host, &kind));
        const orw_status status = kind->check ? kind->check(host, terms[i].argument) : ORW_OK;
        if (status != ORW_OK) return orw_error(status, "%s: %s", key, orw_error_text());
    }
    return ORW_OK;
}

orw_status orw_rewards_check(const orw_reward_host *host, bool tries) {
    static const char *const keys[] = {"reward", "evaluate.rewards"};
    orw_reward_term terms[2 * ORW_MOST_REWARDS], *of[2] = {terms, NULL};
    int count[2] = {0};
    for (int k = 0; k < 2; k++) {
        of[k] = k ? terms + count[0] : terms;
        ORW_CALL(check_terms(keys[k], orw_config_text(host->config, keys[k]), k == 1, host, of[k], &count[k]));
    }
    if (count[0] + count[1] > ORW_MOST_REWARDS)
        return orw_error(ORW_ERR_INPUT, "reward and evaluate.rewards: found %d rewards, expected at most %d",
                         count[0] + count[1], ORW_MOST_REWARDS);
    ORW_CALL(refuse_unused(host, terms, count[0] + count[1]));
    for (int k = 0; k < 2 && tries; k++) ORW_CALL(try_out(keys[k], host, of[k], count[k]));
    return ORW_OK;
}

/* A program on PATH may be missing here, and yet be there for a job. */
static orw_status check_file(const char *key, const orw_reward_term *term) {
    char text[ORW_REWARD_ARGUMENT], *words[ORW_WORKER_WORDS + 1] = {text};
    snprintf(text, sizeof text, "%s", term->argument);
    if (strcmp(term->name, "python") == 0) orw_python_file(term->argument, text);
    if (strcmp(term->name, "command") == 0 && (orw_cut_words(text, words) < 1 || !strchr(*words, '/'))) return ORW_OK;
    if (!*text || access(orw_home_expand(*words), F_OK) == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s:%s: '%s': %s; expected a file", key, term->name, term->argument,
                     orw_home_expand(*words), strerror(errno));
}

orw_status orw_rewards_check_names(const orw_config *config) {
    if (!orw_config_has(config, "reward") || !orw_config_has(config, "evaluate.rewards")) return ORW_OK;
    for (int list = 0; list < 2; list++) {
        const char *key = list ? "evaluate.rewards" : "reward";
        orw_reward_term terms[ORW_MOST_REWARDS];
        int count;
        ORW_CALL(check_terms(key, orw_config_text(config, key), list, NULL, terms, &count));
        for (int i = 0; i < count; i++) ORW_CALL(check_file(key, &terms[i]));
    }
    return ORW_OK;
}

orw_status orw_rewards_take_rows(const char *key, const char *text, bool list) {
    orw_reward_term terms[ORW_MOST_REWARDS];
    const orw_reward *kind;
    int count;
    ORW_CALL(orw_reward_cut(key, text, list, terms, &count));
    for (int i = 0; (kind = orw_reward_kind(i)); i++)
        if (!kind->argument && is_asked_for(kind->name, terms, count))
            return orw_error(
                ORW_ERR_INPUT,
                "%s: %s scores images, but the samples are rows of a table or arrays; expected a reward of your "
                "own, such as python:FILE.py",
                key, kind->name);
    return ORW_OK;
}

static bool asks_for(const orw_reward_host *host, const orw_reward *wanted) {
    static const char *const keys[] = {"reward", "evaluate.rewards"};
    for (int k = 0; k < 2; k++) {
        orw_reward_term terms[ORW_MOST_REWARDS];
        const orw_reward *kind;
        int count = 0;
        if (orw_reward_cut(keys[k], orw_config_text(host->config, keys[k]), k == 1, terms, &count) != ORW_OK) continue;
        for (int i = 0; i < count; i++)
            if (find_kind(keys[k], &terms[i], host, &kind) == ORW_OK && kind == wanted) return true;
    }
    return false;
}

bool orw_rewards_need(const orw_reward_host *host, const char *role) {
    const orw_reward *kind;
    for (int i = 0; (kind = orw_reward_kind(i)); i++)
        if (kind->model && strcmp(kind->model, role) == 0 && asks_for(host, kind)) return true;
    return false;
}

bool orw_rewards_are_dealt(const orw_config *config) {
    orw_reward_term terms[ORW_MOST_REWARDS];
    int count = 0;
    if (orw_piece_asked(config) > 0) return true;
    return orw_config_has(config, "reward") &&
           orw_reward_cut("reward", orw_config_text(config, "reward"), false, terms, &count) == ORW_OK &&
           is_asked_for("python", terms, count);
}

orw_status orw_rewards_share(orw_comm *comm, const orw_reward_host *host) {
    return asks_for(host, &orw_reward_clip) ? orw_clip_share(comm, host) : ORW_OK;
}

/* ---------------------------------------------------------------- opened ---------------------------------------- */

/* Does a part have a column, of its mean or its deviation, that is called part_NAME or watch_NAME like this one? */
static bool has_column(const orw_reward_part *part, const char *column) {
    const char *name = strchr(column, '_');
    return strcmp(strchr(part->column, '_'), name) == 0 || strcmp(strchr(part->deviation, '_'), name) == 0;
}

/* The column of the last part, whose label is made another one where it stands before. */
static void name_column(orw_rewards *rewards, const char *what) {
    orw_reward_part *part = &rewards->part[rewards->count - 1];
    for (int turn = 1; turn <= rewards->count; turn++) {
        char column[sizeof part->column], number[16] = "";
        bool taken = false;
        if (turn > 1) snprintf(number, sizeof number, "_%d", turn);
        snprintf(column, sizeof column, "%s_%s%s", what, part->reward->label, number);
        memcpy(part->column, column, sizeof column);
        snprintf(part->deviation, sizeof part->deviation, "%s_sd", column);
        for (const orw_reward_part *other = rewards->part; other < part; other++)
            taken = taken || has_column(other, part->column) || has_column(other, part->deviation);
        if (!taken) return;
    }
}

static orw_status open_terms(const orw_reward_host *host, const orw_reward_term *terms, int count, const char *what,
                             orw_rewards *rewards) {
    for (int i = 0; i < count; i++) {
        orw_reward_part *part = &rewards->part[rewards->count];
        ORW_CALL(orw_reward_open(terms[i].name, terms[i].argument, host, &part->reward));
        part->key = orw_scores_adopt(host->scores, terms[i].argument, part->reward);
        part->weight = terms[i].weight;
        rewards->count++;
        name_column(rewards, what);
    }
    return ORW_OK;
}

static orw_status open_all(const orw_reward_host *host, const char *key, const char *expression, const char *watched,
                           orw_rewards *rewards) {
    orw_reward_term terms[ORW_MOST_REWARDS];
    int count;
    *rewards = (orw_rewards){.owned = true, .scores = host->scores};
    ORW_CALL(check_terms(key, expression, false, host, terms, &count));
    orw_status status = open_terms(host, terms, count, "part", rewards);
    rewards->trained = rewards->count;
    if (status == ORW_OK) status = check_terms("evaluate.rewards", watched, true, host, terms, &count);
    if (status == ORW_OK && rewards->count + count > ORW_MOST_REWARDS)
        status = orw_error(ORW_ERR_INPUT, "%s and evaluate.rewards: found %d rewards, expected at most %d", key,
                           rewards->count + count, ORW_MOST_REWARDS);
    if (status == ORW_OK) status = open_terms(host, terms, count, "watched", rewards);
    if (status != ORW_OK) orw_rewards_clear(rewards);
    return status;
}

/* Runs that are trained on different scores of even_digit are compared by one. */
static orw_status watch_probability(orw_rewards *rewards) {
    for (int p = 0; p < rewards->trained && rewards->count < ORW_MOST_REWARDS; p++) {
        orw_reward_part *part = &rewards->part[rewards->count];
        const orw_reward *trained = rewards->part[p].reward;
        if (!orw_even_digit_has_other_score(trained)) continue;
        ORW_CALL(orw_reward_open_model(trained->name, trained->with, &part->reward));
        snprintf(part->reward->label, sizeof part->reward->label, "p_even");
        part->weight = rewards->part[p].weight; /* negative: it is meant to fall */
        rewards->count++;
        name_column(rewards, "watched");
        break;
    }
    return ORW_OK;
}

orw_status orw_rewards_open(const orw_reward_host *host, orw_rewards *rewards) {
    ORW_CALL(open_all(host, "reward", orw_config_text(host->config, "reward"),
                      orw_config_text(host->config, "evaluate.rewards"), rewards));
    const orw_status status = watch_probability(rewards);
    if (status != ORW_OK) orw_rewards_clear(rewards);
    return status;
}

orw_status orw_rewards_parse(const char *key, const char *expression, const orw_reward_host *host,
                             orw_rewards *rewards) {
    orw_reward_term terms[ORW_MOST_REWARDS];
    int count;
    *rewards = (orw_rewards){.count = 0};
    ORW_CALL(check_terms(key, expression, false, host, terms, &count));
    ORW_CALL(refuse_unused(host, terms, count));
    ORW_CALL(try_out(key, host, terms, count));
    return open_all(host, key, expression, "", rewards);
}

orw_rewards orw_rewards_only(orw_reward *reward) {
    return (orw_rewards){.count = 1, .trained = 1, .part = {{.weight = 1, .reward = reward}}};
}

void orw_rewards_clear(orw_rewards *rewards) {
    for (int p = 0; p < rewards->count && rewards->owned; p++) orw_reward_destroy(&rewards->part[p].reward);
    *rewards = (orw_rewards){.count = 0};
}

/* ---------------------------------------------------------------- at work --------------------------------------- */

orw_status orw_rewards_score(const orw_rewards *rewards, int parts, orw_tape *tape, const orw_scored *samples,
                             double *each) {
    double *one = malloc(((size_t)samples->count + 1) * sizeof *one);
    orw_status status = one ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to score %d samples", samples->count);
    for (int p = 0; p < parts && status == ORW_OK; p++) {
        status = orw_reward_score(rewards->part[p].reward, tape, samples, one);
        for (int i = 0; i < samples->count && status == ORW_OK; i++) each[i * parts + p] = one[i];
    }
    free(one);
    return status;
}

double orw_rewards_sum(const orw_rewards *rewards, const double *each) {
    double sum = 0;
    if (!orw_rewards_is_sum(rewards)) return each[0];
    for (int p = 0; p < rewards->trained; p++) sum += rewards->part[p].weight * each[p];
    return sum;
}

bool orw_rewards_is_sum(const orw_rewards *rewards) {
    return rewards->trained > 1 || rewards->part[0].weight != 1;
}

bool orw_rewards_count_unscored(const orw_rewards *rewards) {
    for (int p = 0; p < rewards->trained; p++) {
        const orw_reward *reward = rewards->part[p].reward;
        if (!reward) continue; /* only its column is asked for */
        const orw_worker *worker = orw_worker_of(reward);
        if (worker && (worker->preamble || worker->tolerant)) return true;
        if (reward->score == orw_reward_plugin.score && orw_on_nan_is(orw_plugin_host(reward)->config, "worst"))
            return true;
    }
    return false;
}

void orw_rewards_identity(const orw_rewards *rewards, char text[ORW_REWARDS_IDENTITY]) {
    size_t used = 0;
    for (int p = 0; p < rewards->count; p++) {
        const orw_reward *reward = rewards->part[p].reward;
        used += (size_t)snprintf(text + used, ORW_REWARDS_IDENTITY - used, "%s%s%s%s",
                                 p == 0                  ? "reward = "
                                 : p == rewards->trained ? "\nevaluate.rewards = "
                                                         : " + ",
                                 reward->name, *reward->identity ? " " : "", reward->identity);
    }
    snprintf(text + used, ORW_REWARDS_IDENTITY - used, "\n");
}
