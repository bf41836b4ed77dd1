/* home.c - ~/ is the home folder. */
#include "home.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base.h"

static const char *home_folder(void) {
    const char *home = getenv("HOME");
    if (home && *home) return home;
    const struct passwd *user = getpwuid(getuid());
    return user ? user->pw_dir : NULL;
}

const char *orw_home_expand(const char *path) {
    static orw_dictionary *expanded; /* asked again, a path is the same */
    if (strncmp(path, "~/", 2) != 0 && strcmp(path, "~") != 0) return path;
    if (orw_dictionary_get(expanded, path)) return orw_dictionary_get(expanded, path);
    const char *home = home_folder();
    if (!home || access(path, F_OK) == 0 || (!expanded && orw_dictionary_create(&expanded) != ORW_OK)) return path;
    return orw_dictionary_set(expanded, path, "%s%s", home, path + 1) == ORW_OK ? orw_dictionary_get(expanded, path)
                                                                                : path;
}
