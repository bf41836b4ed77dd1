/* home.h - paths that no shell has seen: in a configuration, behind a colon or an equals sign. Not collective. */
#ifndef ORW_BASE_HOME_H
#define ORW_BASE_HOME_H

/* The path with the home folder for "~" or a leading "~/", valid until the process ends. Any other is returned as it
 * is, as is one that exists under a folder called "~". */
const char *orw_home_expand(const char *path);

#endif
