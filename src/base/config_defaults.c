/* config_defaults.c - the defaults of keys, by program and edition. */
#include <stdlib.h>
#include <string.h>

#include "config.h"
#include "local.h"

static const char *preset_in(const setting *of, int edition) {
    for (const orw_option *row = of->former; row && row->key && strcmp(row->key, of->option->key) == 0; row++)
        if (edition < (int)row->minimum) return row->preset;
    return of->preset;
}

int orw_config_edition(const orw_config *config) {
    return config->edition;
}

orw_status orw_config_use_edition(orw_config *config, int edition) {
    config->edition = edition;
    for (const setting *s = config->settings; s < config->settings + config->count; s++)
        if (s->former || s->deferred) ORW_CALL(orw_config_default(config, s->option->key, preset_in(s, edition)));
    return ORW_OK;
}

const char *orw_config_preset(const orw_config *config, const char *key) {
    return preset_in(orw_config_find(config, key), config->edition);
}

char *orw_config_default_in(const orw_config *config, const char *key, int edition) {
    const setting *found = orw_config_find(config, key);
    char *text;
    return orw_config_parse(found->option, "default", preset_in(found, edition), &text) == ORW_OK ? text : NULL;
}

bool orw_config_is_default(const orw_config *config, const char *key) {
    ORW_LOCAL(orw_free) char *text = orw_config_default_in(config, key, config->edition);
    return text && strcmp(text, orw_config_raw(config, key)) == 0;
}

bool orw_config_is_assigned(const orw_config *config, const char *key) {
    return orw_config_find(config, key)->assigned;
}

void orw_config_defer(orw_config *config, const char *key) {
    setting *target = orw_config_find(config, key);
    if (target) target->deferred = true;
}

bool orw_config_is_deferred(const orw_config *config, const char *key) {
    const setting *found = orw_config_find(config, key);
    return found && found->deferred;
}

orw_status orw_config_default(orw_config *config, const char *key, const char *value) {
    setting *target = orw_config_find(config, key);
    if (!target || target->assigned) return ORW_OK;
    const orw_status status = orw_config_assign(config, "default", key, value);
    target->assigned = false;
    return status;
}
