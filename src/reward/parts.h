/* parts.h - private: what a reward of the user's consists of (orw/private/reward_history.h). */
#ifndef ORW_REWARD_PARTS_H
#define ORW_REWARD_PARTS_H

#include "expression.h"

/* A version of a reward is a dictionary. Its parts are the keys "part ROLE", with the values "DIGEST NAME". Role and
 * digest are compared; the name is for messages. */
#define ORW_PART "part "

/* Opens the reward, which runs nothing, and sets its parts and the keys kind, argument, identity and label. */
orw_status orw_parts_list(const orw_config *config, const orw_reward_term *term, orw_dictionary *version);
/* Appends the names of the parts that differ to text[ORW_FORMATTED], if it is not NULL. Returns whether there are any.
 */
bool orw_parts_differ(const orw_dictionary *before, const orw_dictionary *now, char *text);

/* ---- for each kind of reward to list its own */

typedef struct orw_parts {
    orw_dictionary *version;
    orw_dictionary *files; /* that are parts already, as orw_imports_add has them */
} orw_parts;

orw_status orw_parts_add_text(orw_parts *parts, const char *role, const char *text, const char *name);
/* Of a file whose content the identity of release 0.4.0 covers, the role begins with "file". */
orw_status orw_parts_add_file(orw_parts *parts, const char *role, const char *path);
orw_status orw_parts_add_imports(orw_parts *parts, const char *path, bool script); /* but not the file itself */
bool orw_is_python_source(const char *path);

orw_status orw_python_parts(const orw_reward *reward, orw_parts *parts);
orw_status orw_command_parts(const orw_reward *reward, orw_parts *parts);
orw_status orw_plugin_parts(const orw_reward *reward, orw_parts *parts);
/* The file that an argument of python: names. */
void orw_python_file(const char *argument, char path[ORW_REWARD_ARGUMENT]);

#endif
