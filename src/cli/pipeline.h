/* pipeline.h - what `orw import` and `orw info` do with the folder of a UNet2DModel. Private to src/cli. */
#ifndef ORW_CLI_PIPELINE_H
#define ORW_CLI_PIPELINE_H

#include "store/pipeline.h"

orw_status orw_cli_pipeline_import(const char *folder, const char *prefix, const char *out);
orw_status orw_cli_pipeline_info(const char *folder);

#endif
