/* images.h - images in and out of the commands. */
#ifndef ORW_CLI_IMAGES_H
#define ORW_CLI_IMAGES_H

#include "data/data.h"
#include "store/store.h"

#include "cli.h"

/* Is it a data set's name, and not that of a file? */
bool orw_cli_is_dataset(const char *name);
/* The images of a data set, or (not `dataset`, and no data set's name) of a samples file. */
orw_status orw_cli_images_read(const char *name, bool dataset, const orw_dataset_options *options,
                               orw_dataset **images);
/* Is it the name of pictures that are made here, "sprites:.." or "scenes:.."? Those alone have keys that say how:
 * ORW_ERR_INPUT where one is set for others. */
bool orw_cli_is_made_here(const char *name);
orw_status orw_cli_check_made_here(const char *name, const orw_cli_texts *settings);
/* As orw_cli_output, where `name` is a samples file or a data set. */
orw_status orw_cli_images_beside(const char *to, const char *name, char place[ORW_OUTPUT]);
/* The same where images are written: NAME.npy; NAME/, a folder of PNG files; NAME.h5 or a name without
 * an ending: a samples file. */
orw_status orw_cli_images_place(const char *to, const char *name, char place[ORW_OUTPUT]);
/* Does the name end with one of these, or with none? `other` may be NULL. */
bool orw_cli_ending_fits(const char *to, const char *one, const char *other);
/* `to`: such a place. `about` goes into a samples file; NULL: nothing. */
orw_status orw_cli_images_write(const char *to, const orw_dataset *images, const orw_dictionary *about);

#endif
