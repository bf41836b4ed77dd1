/* parts.h - private: what a reward of the user's consists of (scores/README.md). */
#ifndef ORW_REWARD_PARTS_H
#define ORW_REWARD_PARTS_H

#include "expression.h"

/* A version of a reward is a dictionary. Its parts are the keys "part ROLE", with the values "DIGEST NAME". Role and
 * digest are compared; the name is for messages. */
#define ORW_PART "part "
/* Parts with these roles become known later than a version does, so they are compared only where both versions have
 * them. */
#define ORW_ROLE_READ     "read "     /* and a path: a file that the reward has read (python/orw/worker/reads.py) */
#define ORW_ROLE_VARIABLE "variable " /* of a module, for a function of orw.tune */
#define ORW_WRITTEN       "-"         /* in place of a digest: the reward writes this file, so it does not count */

enum { ORW_PART_DIGEST = 16 };                             /* characters */
bool orw_part_has_role(const char *key, const char *role); /* or one that begins so */
bool orw_part_is_written(const char *value);

/* Opens the reward, which runs nothing, and sets its parts and the keys kind, argument, identity and label. */
orw_status orw_parts_list(const orw_reward_host *host, const orw_reward_term *term, orw_dictionary *version);
/* Appends the names of the parts that differ to text[ORW_FORMATTED], if it is not NULL. Returns whether there are any.
 */
bool orw_parts_differ(const orw_dictionary *before, const orw_dictionary *now, char *text);
/* Gives `now`, which orw_parts_list has set, the files that `before` has read, with the digests that they have now. */
orw_status orw_parts_add_reads(const orw_dictionary *before, orw_dictionary *now);
/* Copies the parts that `version` lacks. */
orw_status orw_parts_complete(orw_dictionary *version, const orw_dictionary *from);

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
