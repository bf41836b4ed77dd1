/* imports.h - private: the user's own modules that a Python file imports. */
#ifndef ORW_REWARD_IMPORTS_H
#define ORW_REWARD_IMPORTS_H

#include "base/base.h"

/* Adds the file and the modules that it imports, directly or not, to `files`: real path -> name, such as
 * "lib/physics.py". Those that are there already are not read again. Only a `script` runs as __main__. */
orw_status orw_imports_add(orw_dictionary *files, const char *path, bool script);

#endif
