/* config_lines.h - lines of a configuration in sections that the user names, such as [run.collapse]. They are no
 * declared keys: an alias (orw_config_set_alias) is asked about them and may keep them. It is asked about the head of
 * such a section, too, as the key "run.collapse." with an empty value. Kept lines are printed with the configuration,
 * belong to no identity and are not passed on by orw_config_derive. Nothing here is collective. */
#ifndef ORW_BASE_CONFIG_LINES_H
#define ORW_BASE_CONFIG_LINES_H

#include "base.h"

typedef struct orw_config_line {
    const char *section, *name, *value; /* name "": the section's head */
    const char *origin;                 /* for messages: "file:line" or "--set" */
    bool in_file;
} orw_config_line;

/* Copies the line, in place of one with this section and name. A section without a head gets one. */
orw_status orw_config_keep(orw_config *config, orw_config_line line);
/* Removes a line; name NULL: the whole section. */
void orw_config_forget(orw_config *config, const char *section, const char *name);
/* Line i in order of arrival, or by its name; NULL: there is none. Valid until it is replaced or removed. */
const orw_config_line *orw_config_line_at(const orw_config *config, int i);
const orw_config_line *orw_config_line_find(const orw_config *config, const char *section, const char *name);

/* For an alias, which gets a file's value without the quotes around it: that value with them; NULL where it had none.
 */
const char *orw_config_quoted(const orw_config *config);

bool orw_option_is_list(const orw_option *option);
/* The declaration of key i; NULL: there is none. */
const orw_option *orw_config_option_at(const orw_config *config, int i);
const char *orw_config_nearest(const orw_config *config, const char *key); /* the declared key most like it */
/* Parses and stores a value; `origin` goes into error messages. */
orw_status orw_config_assign(orw_config *config, const char *origin, const char *key, const char *value);

#endif
