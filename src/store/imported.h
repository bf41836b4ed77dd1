/* imported.h - the provenance of weights that came as safetensors. Not collective. */
#ifndef ORW_STORE_IMPORTED_H
#define ORW_STORE_IMPORTED_H

#include "store.h"

#define ORW_IMPORTED_METADATA "safetensors."
/* Adds import.file, import.sha256 and import.partN; the file's metadata, behind that prefix, for export to give back;
 * and what they say that the model has learnt: about.data.classes as data.classes. */
orw_status orw_safetensors_provenance(const orw_safetensors *file, orw_dictionary *about);
/* ORW_ERR_INPUT, which names `path`, unless data.classes is absent, or has a name for each class that the network takes
 * or was shown. */
orw_status orw_imported_check_classes(const char *path, const orw_network *network, const orw_dictionary *about);

#endif
