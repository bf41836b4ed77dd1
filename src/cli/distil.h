/* distil.h - a blended policy as one network, for `orw export-weights`. */
#ifndef ORW_CLI_DISTIL_H
#define ORW_CLI_DISTIL_H

#include "model/model.h"

/* Replaces the network and its values. `samples`: a file of the policy's samples; NULL: some are drawn. `jobs`: as for
 * orw_workers_run. */
orw_status orw_cli_distil(orw_network **network, float **values, const char *samples, int jobs);

#endif
