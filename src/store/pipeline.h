/* pipeline.h - folders of diffusers with one UNet2DModel and its scheduler: in unet/ and scheduler/, as a DDPMPipeline
 * is saved, or side by side; a pipeline's unet/ and its checkpoint-N/unet_ema have the scheduler above them.
 * orw_model_load and orw_run_file_provenance take such a folder for a model file. Not collective. */
#ifndef ORW_STORE_PIPELINE_H
#define ORW_STORE_PIPELINE_H

#include "store.h"

/* A folder with unet/, or with the config.json of a U-Net. */
bool orw_is_pipeline(const char *folder);
enum { ORW_JSON_TEXT = 512 };
/* The class of diffusers that a folder's model_index.json names, or else its config.json; "": none. */
const char *orw_pipeline_class(const char *folder, char name[ORW_JSON_TEXT]);
/* `digest` (may be NULL) is what its model file would have. The caller frees *values; with `values` NULL
 * the weights' names and shapes alone are read. ORW_ERR_INPUT: unknown options,
 * further networks, weights that are no safetensors or do not fit. */
orw_status orw_pipeline_load(const char *folder, orw_network **network, float **values, char digest[17]);
/* The same of weights whose names begin with `prefix`, as for orw_safetensors_unwrap. */
orw_status orw_pipeline_load_behind(const char *folder, const char *prefix, orw_network **network, float **values,
                                    char digest[17]);
/* Adds the weights' orw_safetensors_provenance. */
orw_status orw_pipeline_provenance(const char *folder, orw_dictionary *into);
/* A new folder, whole or not at all, that diffusers reads, with the scheduler that the network came with.
 * `metadata` (may be NULL): the weights'. */
orw_status orw_pipeline_save(const char *folder, const orw_network *network, const float *values,
                             const orw_dictionary *metadata);
/* How that scheduler clips the predicted image, as the members of orw_solver say it; 0 and 0: not. */
void orw_pipeline_clipping(const orw_network *network, double *clip, double *threshold);
/* The U-Net's config.json alone. */
orw_status orw_pipeline_save_config(const char *path, const orw_network *network);

/* Is it one of the notes that diffusers' EMAModel leaves in a config.json? */
bool orw_is_trainer_key(const char *key);
/* The value of `key` in the file `path` as descriptions have it: lists with commas, "none" for null and []. */
orw_status orw_json_as_text(const char *path, const char *key, const struct json_t *value, char text[ORW_JSON_TEXT]);

#endif
