/* finish_cost.h - the core-seconds that `orw tune` spends after its run, as far as they are known before it. */
#ifndef ORW_CLI_TUNE_FINISH_COST_H
#define ORW_CLI_TUNE_FINISH_COST_H

#include "tune.h"

double orw_tune_judging_seconds(const tune_settings *settings, const tune_run *run);   /* quality.c */
double orw_tune_exporting_seconds(const tune_settings *settings, const tune_run *run); /* pipeline.c */

#endif
