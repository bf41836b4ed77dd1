/* judged.h - the images that a command judges. */
#ifndef ORW_CLI_JUDGED_H
#define ORW_CLI_JUDGED_H

#include "encoder/encoder.h"
#include "images.h"

/* A data set, taken as `options` say, or a samples file as it is, without the samples that had no reward in their run:
 * they were left out there, and are grey. */
orw_status orw_cli_judged_read(const char *name, const orw_dataset_options *options, orw_dataset **images);
/* How many of them are looked at under --count `most`; 0: all. */
int orw_cli_judged_count(const orw_dataset *images, int most);
/* The images' tower of a judge, in the precision that --precision names. */
orw_status orw_cli_judge_open(const char *judge, const char *precision, orw_encoder **encoder);
#define ORW_CLI_JUDGE_USAGE                                                                                            \
    "  --precision P  of the judge's products: auto, f32 or int16 (default auto)\n"                                    \
    "  --jobs N       use N cores (default: all)\n"

#endif
