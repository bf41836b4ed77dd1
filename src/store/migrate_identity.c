/* migrate_identity.c - stored identities are compared with today's key by key. */
#include "migrate_identity.h"

#include <stdlib.h>
#include <string.h>

#include "base/config_defaults.h"
#include "base/local.h"
#include "base/text.h"

enum { KEY = 64 };

static const char *next_line(const char *line) {
    line = strchrnul(line, '\n');
    return line + (*line != '\0');
}

static bool is_line_of(const char *line, const char *key) {
    return begins_with(line, key) && begins_with(line + strlen(key), " = ");
}

/* A key may stand twice: as a setting, and among the parents as the digest of what it names. */
static int count_lines(const char *from, const char *until, const char *key) {
    int count = 0;
    for (; *from && from != until; from = next_line(from)) count += is_line_of(from, key);
    return count;
}

/* Is this line of `identity` a setting? Its key goes into `key`. */
static bool is_setting(const char *identity, const char *line, const orw_config *config, char key[KEY]) {
    snprintf(key, KEY, "%.*s", (int)strcspn(line, " \n"), line);
    const orw_option *option = config ? orw_config_option(config, key) : NULL;
    return option && orw_option_decides(option, NULL) && is_line_of(line, key) && count_lines(identity, line, key) == 0;
}

static bool has_default(const char *line, const orw_config *config, const char *key, int edition) {
    ORW_LOCAL(orw_free) char *value = is_line_of(line, key) ? orw_config_default_in(config, key, edition) : NULL;
    return value && begins_with(line, ORW_FORMAT("%s = %s\n", key, value));
}

static void copy_line(const char *line, FILE *out) {
    fwrite(line, 1, (size_t)(next_line(line) - line), out);
}

static char *close_text(FILE *out, char **text) {
    if (fclose(out) == 0) return *text;
    free(*text);
    return NULL;
}

/* Both have their settings in the order of the keys, and their parents behind those. */
char *orw_migrate_identity(const char *stored, int edition, const char *ours, const orw_config *config) {
    char *text = NULL, key[KEY];
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out) return NULL;
    const char *theirs = stored;
    for (const char *line = ours; *line; line = next_line(line)) {
        const bool setting = is_setting(ours, line, config, key);
        const bool lacks = setting && count_lines(stored, NULL, key) < count_lines(ours, NULL, key);
        ORW_LOCAL(orw_free) char *oldest = lacks ? orw_config_default_in(config, key, 0) : NULL;
        const char *then = oldest ? ORW_FORMAT("%s = %s\n", key, oldest) : theirs;
        const bool left_alone = setting && edition < orw_config_edition(config) &&
                                !orw_config_is_assigned(config, key) && has_default(then, config, key, edition);
        copy_line(left_alone ? line : then, out);
        if (!oldest) theirs = next_line(theirs);
    }
    fputs(theirs, out);
    return close_text(out, &text);
}

/* That version left out every other setting that had its default. */
static const char always_listed[] =
    "adrpo.clip|advantage.of|awm.clip|behaviour.ema|behaviour.refresh|blank.below|ddpo.clip|dgpo.beta|dgpo.group|"
    "dpo.beta|dpo.group|evaluate.count|evaluate.every|evaluate.metrics|evaluate.rewards|evaluate.seed|"
    "evaluate.trajectory|finetune.batch|finetune.beta2|finetune.clip|finetune.final_share|finetune.on_nan|"
    "finetune.rate|finetune.rounds|finetune.time|finetune.time_mean|finetune.time_scale|finetune.updates_per_round|"
    "finetune.warmup|finetune.weight_decay|flow_grpo.clip|nft.beta|nft.range|parallel.shards|policies.every|"
    "quality.directions|quality.images|raft.keep|ram.scale|real_distance.images|reft.margin|reward|reward.files|"
    "reward.quality|reward.sign|run.alpha|run.method|run.seed|sampler.kind|sampler.noise|sampler.steps|sampler.window|"
    "sampler.window_rounds|samples.every|sft.negative|solver.guidance|solver.kind|solver.shift|solver.steps|"
    "solver.tolerance|tilt.beta|tilt.points|tilt.until|weight.control_variate|weight.normalise|weight.tau";

char *orw_migrate_identity_to_0_4(const orw_place *run) {
    char *text = NULL, key[KEY];
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out) return NULL;
    for (const char *line = run->identity; *line; line = next_line(line))
        if (!is_setting(run->identity, line, run->config, key) || orw_is_choice(always_listed, key) ||
            !has_default(line, run->config, key, 0))
            copy_line(line, out);
    return close_text(out, &text);
}
