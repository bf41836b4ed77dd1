/* match.c - decides whether a reward of the user's is one that the folder has seen. */
#include <string.h>

#include "inside.h"

/* ---------------------------------------------------------------- looking up ------------------------------------ */

static bool agree(const orw_dictionary *one, const orw_dictionary *other, const char *key) {
    const char *a = orw_dictionary_get(one, key), *b = orw_dictionary_get(other, key);
    return a && b ? strcmp(a, b) == 0 : a == b;
}

static bool is_same(const orw_dictionary *one, const orw_dictionary *other) {
    return agree(one, other, "kind") && !orw_versions_differ(one, other, NULL);
}

static int use_of(const orw_dictionary *version) {
    const char *use = orw_dictionary_get(version, "use");
    return use ? orw_choice_of(ORW_USES, use, strlen(use)) : -1;
}

static const orw_dictionary *latest_like(const orw_versions *versions, const orw_dictionary *now) {
    for (int i = versions->count - 1; i >= 0; i--)
        if (is_same(versions->all[i], now)) return versions->all[i];
    return NULL;
}

/* The latest version in the same position that has come as far as `least`. */
static const orw_dictionary *latest_in_place(const orw_versions *versions, const orw_dictionary *now, int least) {
    for (int i = versions->count - 1; i >= 0; i--)
        if (agree(versions->all[i], now, "reward") && use_of(versions->all[i]) >= least) return versions->all[i];
    return NULL;
}

/* The latest one in the same position that is none of today's: the terms of a sum may have moved. */
static const orw_dictionary *predecessor(const orw_scores *self, const orw_dictionary *now) {
    for (int i = self->seen.count - 1; i >= 0; i--) {
        const orw_dictionary *version = self->seen.all[i];
        if (agree(version, now, "reward") && use_of(version) >= ORW_REWARD_TRIED && !latest_like(&self->found, version))
            return version;
    }
    return NULL;
}

/* ---------------------------------------------------------------- matching -------------------------------------- */

static orw_status take_over(orw_dictionary *version, const orw_dictionary *from) {
    static const char *const keys[] = {"argument", "identity",           "label", "reward.files",
                                       "scores",   "python.interpreter", "kept",  "use"};
    for (size_t k = 0; k < sizeof keys / sizeof *keys; k++)
        if (orw_dictionary_get(from, keys[k]))
            ORW_CALL(orw_dictionary_set(version, keys[k], "%s", orw_dictionary_get(from, keys[k])));
    return ORW_OK;
}

static orw_status keep_scores(orw_scores *self, orw_dictionary *version, const orw_dictionary *before) {
    const char *earlier = orw_dictionary_get(before, "kept");
    char *kept = ORW_FORMAT("%s", earlier ? earlier : "");
    ORW_CALL(orw_parts_add_reads(before, version));
    orw_versions_differ(before, version, kept);
    orw_versions_differ(before, version, self->kept_parts);
    ORW_CALL(take_over(version, before));
    return orw_dictionary_set(version, "kept", "%s", kept);
}

/* The identity that opening gives does not cover modules, so another version may have it already. */
static orw_status make_distinct(const orw_scores *self, const orw_config *config, orw_dictionary *version) {
    for (int i = 0; i < self->seen.count; i++) {
        const orw_dictionary *other = self->seen.all[i];
        if (!agree(other, version, "identity") || !agree(other, version, "argument") ||
            !agree(other, version, "python.interpreter"))
            continue;
        char digest[ORW_SHA256_TEXT] = "";
        for (int k = 0; k < orw_dictionary_size(version); k++) {
            const char *key, *value;
            orw_dictionary_at(version, k, &key, &value);
            const char *line = ORW_FORMAT("%s %s %s", digest, key, value);
            ORW_CALL(orw_sha256_bytes(line, strlen(line), digest));
        }
        ORW_CALL(orw_dictionary_set(version, "identity", "%.32s", digest));
        return orw_version_complete(version, config, orw_scores_columns(self));
    }
    return ORW_OK;
}

static orw_status match_version(orw_scores *self, const orw_config *config, bool keep, orw_dictionary *version) {
    const orw_dictionary *same = latest_like(&self->seen, version), *before = predecessor(self, version);
    const bool settled = use_of(same) == ORW_REWARD_FINISHED || orw_dictionary_get(same, "kept");
    if (keep && before && !settled) return keep_scores(self, version, before);
    if (before && before == latest_in_place(&self->seen, version, ORW_REWARD_TRIED))
        orw_versions_differ(before, version,
                            settled || use_of(same) >= ORW_REWARD_TRIED ? self->restored_parts : self->new_parts);
    return same ? take_over(version, same) : make_distinct(self, config, version);
}

static orw_status find_version(orw_scores *self, const orw_config *config, int t) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *version = NULL;
    ORW_CALL(orw_dictionary_create(&version));
    ORW_CALL(orw_dictionary_set(version, "reward", "%s %d", self->reference, t + 1));
    ORW_CALL(orw_parts_list(self->host, &self->terms[t], version));
    ORW_CALL(orw_version_complete(version, config, orw_scores_columns(self)));
    return orw_versions_add(&self->found, version);
}

/* The same code reads the files that it has read before. */
static orw_status add_reads(const orw_versions *seen, orw_dictionary *found) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *listed = NULL;
    ORW_CALL(orw_dictionary_create(&listed));
    ORW_CALL(orw_dictionary_add(listed, found));
    for (int i = seen->count - 1; i >= 0; i--)
        if (is_same(seen->all[i], listed)) ORW_CALL(orw_parts_add_reads(seen->all[i], found));
    return ORW_OK;
}

/* ---------------------------------------------------------------- the outcome ----------------------------------- */

/* The key's value with the stored arguments of the terms from `first` to before `end`. */
static orw_status respell(orw_scores *self, const orw_config *config, const char *key, int first, int end) {
    const char *rest = orw_config_raw(config, key);
    char text[ORW_FORMATTED] = "";
    for (int t = first; t < end; t++) {
        const char *kind = strstr(rest, ORW_FORMAT("%s:", self->terms[t].name));
        const char *at = kind ? strstr(kind + strlen(self->terms[t].name), self->terms[t].argument) : NULL;
        if (!at) break;
        orw_append(text, sizeof text, "%.*s%s", (int)(at - rest), rest,
                   orw_dictionary_get(self->matched.all[t], "argument"));
        rest = at + strlen(self->terms[t].argument);
    }
    return orw_dictionary_set(self->outcome, SPELLING(config, key), "%s%s", text, rest);
}

static orw_status add_outcome(orw_scores *self, const orw_config *config, int t) {
    const orw_dictionary *version = self->matched.all[t];
    const char *kind = self->terms[t].name, *argument = self->terms[t].argument;
    for (const char *const *field = (const char *const[]){"identity", "label", "scores", NULL}; *field; field++)
        ORW_CALL(orw_dictionary_set(self->outcome, FIELD(*field, kind, argument), "%s",
                                    orw_dictionary_get(version, *field)));
    for (int k = 2; k < SPELT_KEYS; k++) { /* all terms share these keys: the first one spells them */
        const char *stored = orw_dictionary_get(version, spelt_keys[k]), *key = SPELLING(config, spelt_keys[k]);
        if (stored && !orw_dictionary_get(self->outcome, key))
            ORW_CALL(orw_dictionary_set(self->outcome, key, "%s", stored));
    }
    const char *kept = orw_dictionary_get(version, "kept"), *others = orw_dictionary_get(self->outcome, "kept");
    if (!kept) return ORW_OK;
    return orw_dictionary_set(self->outcome, "kept", "%s", others ? ORW_FORMAT("%s, %s", others, kept) : kept);
}

orw_status orw_scores_match(orw_scores *self, bool keep, const char **changed) {
    const orw_config *config = self->host->config;
    int count, trained;
    *changed = self->new_parts;
    ORW_CALL(orw_external_terms(config, self->terms, &count, &trained));
    if (count == 0) return ORW_OK;
    for (int t = 0; t < count; t++)
        ORW_CALL(orw_blame(t < trained ? "reward" : "evaluate.rewards", find_version(self, config, t)));
    ORW_CALL(orw_versions_read(self->file, &self->seen));
    self->stored = self->seen.count;
    if (!latest_in_place(&self->seen, self->found.all[0], ORW_REWARD_OPENED))
        ORW_CALL(orw_scores_migrate_versions(self));
    for (int t = 0; t < count; t++) ORW_CALL(add_reads(&self->seen, self->found.all[t]));
    for (int t = 0; t < count; t++) {
        ORW_CALL(orw_versions_add(&self->matched, self->found.all[t]));
        ORW_CALL(match_version(self, config, keep, self->matched.all[t]));
        ORW_CALL(add_outcome(self, config, t));
    }
    self->count = count;
    ORW_CALL(respell(self, config, "reward", 0, trained));
    return respell(self, config, "evaluate.rewards", trained, count);
}

orw_status orw_scores_record(orw_scores *self, orw_reward_use use) {
    static const char *const uses[] = {"opened", "tried", "finished"};
    for (int t = 0; t < self->count; t++) {
        orw_dictionary *version = self->matched.all[t];
        if (use_of(version) < (int)use) ORW_CALL(orw_dictionary_set(version, "use", "%s", uses[use]));
        const orw_dictionary *last = latest_in_place(&self->seen, version, ORW_REWARD_OPENED);
        if (!last || !is_same(last, version) || !agree(last, version, "scores") || !agree(last, version, "use") ||
            orw_dictionary_size(last) < orw_dictionary_size(version))
            ORW_CALL(orw_versions_add(&self->seen, version));
    }
    for (; self->stored < self->seen.count; self->stored++)
        ORW_CALL(orw_versions_append(self->file, self->seen.all[self->stored]));
    return ORW_OK;
}

orw_status orw_scores_verify(const orw_scores *self) {
    char parts[ORW_FORMATTED] = "";
    for (int t = 0; t < self->count; t++) {
        ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *now = NULL;
        ORW_CALL(orw_dictionary_create(&now));
        ORW_CALL(orw_parts_list(self->host, &self->terms[t], now));
        orw_versions_differ(self->found.all[t], now, parts);
    }
    if (!*parts) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "reward: %s was written after its content was noted, by which results are known: call again; what "
                     "a reward writes itself must not be among its files",
                     parts);
}
