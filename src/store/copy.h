/* copy.h - copies of stored files that may be shared. */
#ifndef ORW_STORE_COPY_H
#define ORW_STORE_COPY_H

#include "base/base.h"

/* Copies a model or samples file of any release as this one writes it: redacted (redact.h). Not collective. */
orw_status orw_store_copy(const char *from, const char *to);
/* The same as a hard link, which takes no room, where the file is redacted already and the file system has links. */
orw_status orw_store_link(const char *from, const char *to);

#endif
