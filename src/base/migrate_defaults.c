/* migrate_defaults.c - the defaults that the library's keys had in earlier editions.
 *
 * Whoever changes a default adds ORW_FORMER_DEFAULT(key, its old default, the new edition) here, or beside the
 * ORW_DEFAULT of a driver. So does whoever adds a key whose default is not what the code did without it: a stored
 * identity that lacks a key is taken to have the key's oldest default. */
#include "config_defaults.h"

const char orw_default_mark[] = "default";

const orw_option orw_former_defaults[] = {ORW_FORMER_DEFAULT("model.precision", "f32", 1), {.key = NULL}};
