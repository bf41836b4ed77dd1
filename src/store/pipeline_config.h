/* pipeline_config.h - between the description of a unet2d and diffusers' two JSON files. Private to src/store. */
#ifndef ORW_STORE_PIPELINE_CONFIG_H
#define ORW_STORE_PIPELINE_CONFIG_H

#include "orw/pipeline.h"

#include <jansson.h>

/* `path` is where `config` was read from. */
orw_status orw_pipeline_take_unet(const char *path, json_t *config, orw_dictionary *description);
orw_status orw_pipeline_take_scheduler(const char *path, json_t *config, orw_dictionary *description);
/* The scheduler's file, or the U-Net's; NULL: no memory. */
json_t *orw_pipeline_config(const orw_network *network, bool scheduler);

#endif
