/* judged.h - the images that a command judges. */
#ifndef ORW_CLI_JUDGED_H
#define ORW_CLI_JUDGED_H

#include "images.h"

/* A data set, taken as `options` say, or a samples file as it is, without the samples that had no reward in their run:
 * they were left out there, and are grey. */
orw_status orw_cli_judged_read(const char *name, const orw_dataset_options *options, orw_dataset **images);
/* How many of them are looked at under --count `most`; 0: all. */
int orw_cli_judged_count(const orw_dataset *images, int most);

#endif
