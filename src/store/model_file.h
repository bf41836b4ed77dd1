/* model_file.h - the inside of a model file: which of a network's parameters it holds, and how they are read. Private
 * to src/store. */
#ifndef ORW_STORE_MODEL_FILE_H
#define ORW_STORE_MODEL_FILE_H

#include "h5.h"

/* Adapters are trained, and what they are added to is not. */
typedef enum orw_part { ORW_PART_WHOLE, ORW_PART_BASE, ORW_PART_ADAPTERS } orw_part;
bool orw_part_has(orw_part part, const orw_parameter *parameter);

/* A model file that is open, and what it says of itself. */
typedef struct orw_source {
    const char *path;
    hid_t file, group;
    orw_dictionary *description;
    uint64_t described; /* digest of the description, with which that of the file begins */
    char said[17];      /* the file's digest, in its own words */
    orw_origin origin;  /* of a file of adapters: what they are added to */
    char fetched[128];  /* of a file without parameters: the model of data/fetch that has them; else "" */
} orw_source;
#define ORW_SOURCE_FETCHED "fetched" /* that attribute of /parameters */

/* Whatever it returns, orw_source_close is to follow. */
orw_status orw_source_open(const char *path, orw_source *s);
orw_status orw_source_close(orw_source *s, orw_status status);
/* The file's numbers, which are this part of the network's, and whether they are those that its digest was made of.
 * *rounded (may be NULL): the network's matrices are stored as what has not kept all of them. */
orw_status orw_source_read(const orw_source *s, const orw_network *network, orw_part part, float *values,
                           bool *rounded);
/* `path` before the text of a failure that does not know it. */
orw_status orw_source_named(const char *path, orw_status status);

/* The digest of a model's parameters goes over texts, then over parameters. */
uint64_t orw_model_digest_texts(const orw_dictionary *description);
uint64_t orw_model_digest_origin(const orw_origin *origin, uint64_t digest);
uint64_t orw_model_digest_parameter(const orw_parameter *parameter, const float *torch, uint64_t digest);
orw_status orw_model_digest(const orw_network *network, const float *values, char text[17]); /* as its file has it */
/* Room for the largest parameter in PyTorch's layout. */
float *orw_model_scratch(const orw_network *network);

/* orw_model_save, but if the model is the one that data/fetch knows by `name` (may be NULL), the file has that name in
 * place of the parameters. */
orw_status orw_model_save_or_name(const char *path, const orw_network *network, const float *values,
                                  const orw_dictionary *about, const char *name);

/* Values of the network, allocated. */
orw_status orw_model_take_values(const char *path, const orw_network *network, float **values);
/* Frees both where there was a failure. */
orw_status orw_model_finish(orw_status status, orw_network **network, float **values);

#endif
