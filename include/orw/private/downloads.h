/* downloads.h - which models come from data/fetch. Not collective. */
#ifndef ORW_PRIVATE_DOWNLOADS_H
#define ORW_PRIVATE_DOWNLOADS_H

#include "orw/named.h"

/* Is it a name that data/fetch gets or has got, rather than a path or a model that comes with the source? */
bool orw_model_is_download(const char *text);

#endif
