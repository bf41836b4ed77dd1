/* config_defaults.h - a key's default in one program, and the defaults that it had before. Every change of defaults
 * begins a new edition of them, numbered from 1. Stored results say which edition they were made with, so that a change
 * leaves them valid. Nothing here is collective. */
#ifndef ORW_BASE_CONFIG_DEFAULTS_H
#define ORW_BASE_CONFIG_DEFAULTS_H

#include "base.h"

/* Rows of an option table that speak of a key which another row declares. The first gives it this program's own
 * default. The second says what its default was before an edition; a key's rows stand together, the oldest first. */
#define ORW_DEFAULT(name, value)                                                                                       \
    { .key = name, .preset = value, .stage = orw_default_mark }
#define ORW_FORMER_DEFAULT(name, value, edition)                                                                       \
    { .key = name, .preset = value, .minimum = edition, .stage = orw_default_mark }
extern const char orw_default_mark[];
extern const orw_option orw_former_defaults[]; /* of the library's keys, in migrate_defaults.c */

#define ORW_KEY_EDITION "defaults.edition"        /* in a result's provenance; absent: 0 */
int orw_config_edition(const orw_config *config); /* at first the newest */
/* Gives the keys that nobody has assigned their defaults of that edition. */
orw_status orw_config_use_edition(orw_config *config, int edition);

/* These take declared keys. The default as its row spells it, in the configuration's edition: */
const char *orw_config_preset(const orw_config *config, const char *key);
bool orw_config_is_default(const orw_config *config, const char *key);
bool orw_config_is_assigned(const orw_config *config, const char *key); /* by any file or call */
/* The default of an edition, as an identity spells it. Caller frees; NULL: no memory. */
char *orw_config_default_in(const orw_config *config, const char *key, int edition);

/* These pass over a key that is not declared. The default of a deferred key is chosen once the parents of a result are
 * known, so it is not compared before that. */
void orw_config_defer(orw_config *config, const char *key);
bool orw_config_is_deferred(const orw_config *config, const char *key);
/* Sets a key that nobody has assigned, which it stays. */
orw_status orw_config_default(orw_config *config, const char *key, const char *value);

#endif
