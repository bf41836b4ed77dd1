/* named.h - models by name. Those that come with the source are files models/NAME.h5, those that data/fetch gets are
 * folders models/NAME or models/OWNER/NAME, each in one of the places of orw_data_place. Not collective. */
#ifndef ORW_BASE_NAMED_H
#define ORW_BASE_NAMED_H

#include "base.h"

/* Letters, digits, - and _ alone. */
bool orw_model_is_bare_name(const char *text);
/* The file or folder of a name, whatever lies in the working directory. ORW_ERR_INPUT: there is none; for a model that
 * can be fetched the message has the command. */
orw_status orw_model_by_name(const char *name, char path[ORW_OUTPUT]);
/* `text` itself where a file or a model's folder is so called, else the model of that name. What is neither stays as it
 * is, for its reader to refuse, unless it can be fetched: then ORW_ERR_INPUT, with the command. A repository's folder
 * in the cache of Hugging Face stands for its main revision. */
orw_status orw_model_locate(const char *text, char path[ORW_OUTPUT]);
/* The same for what has to be a folder. */
orw_status orw_model_folder(const char *text, char path[ORW_OUTPUT]);

#endif
