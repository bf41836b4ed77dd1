/* downloads.h - which models come from data/fetch. Not collective. */
#ifndef ORW_BASE_DOWNLOADS_H
#define ORW_BASE_DOWNLOADS_H

#include "named.h"

/* Is it a name that data/fetch gets or has got, rather than a path or a model that comes with the source? */
bool orw_model_is_download(const char *text);

/* Where a download comes from on the Hugging Face Hub. What is not known is empty. */
typedef struct orw_download {
    char repository[256], licence[64];
} orw_download;
orw_download orw_model_origin(const char *text);

#endif
