/* folder.h - a model's folder as diffusers writes it: transformer/, vae/, scheduler/ with weights and a config.json
 * each. Private to src/cli. */
#ifndef ORW_CLI_FOLDER_H
#define ORW_CLI_FOLDER_H

#include "base/base.h"

typedef struct orw_folder_part {
    char weights[ORW_OUTPUT], config[ORW_OUTPUT];
} orw_folder_part;

bool orw_is_folder(const char *path);
/* Weights and config.json of FOLDER/`part`: as orw_weights_find chooses them. *found = false where there is no such
 * part; a part without weights is refused. */
orw_status orw_folder_find(const char *folder, const char *part, orw_folder_part *where, bool *found);
/* The adapters in a folder that PEFT or diffusers has written; false where there are none. */
bool orw_folder_adapters(const char *folder, char path[ORW_OUTPUT]);
/* FOLDER/scheduler/scheduler_config.json; false where there is none. */
bool orw_folder_scheduler(const char *folder, char path[ORW_OUTPUT]);

#endif
