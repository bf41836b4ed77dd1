/* pipeline_config.h - between the description of a unet2d and diffusers' JSON files. Private to src/store. */
#ifndef ORW_STORE_PIPELINE_CONFIG_H
#define ORW_STORE_PIPELINE_CONFIG_H

#include "pipeline.h"

#include <jansson.h>

static inline void json_destroy(json_t **value) {
    json_decref(*value);
}

/* orw_json_read of a file's content. */
orw_status orw_json_parse(const char *path, const char *bytes, size_t size, json_t **object);

/* These add to a description. `path` is where `config` was read from. */
orw_status orw_pipeline_take_unet(const char *path, json_t *config, orw_dictionary *description);
orw_status orw_pipeline_take_scheduler(const char *path, json_t *config, orw_dictionary *description);
/* The scheduler that the network came with; NULL: none, or somebody has since given it another schedule. */
json_t *orw_pipeline_own_scheduler(const orw_dictionary *description);
/* Does this key of a description come from the scheduler? */
bool orw_is_schedule_key(const char *key);
/* The scheduler's file, or the U-Net's, of the description alone; NULL: no memory. */
json_t *orw_pipeline_config(const orw_network *network, bool scheduler);

#endif
