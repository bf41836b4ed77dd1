/* samples.h - private: the sample space of an experiment. Not collective. */
#ifndef ORW_PROGRAM_SAMPLES_H
#define ORW_PROGRAM_SAMPLES_H

#include "experiment.h"
#include "space/space.h"

/* By the data and the base model, as far as they are there. */
orw_space orw_experiment_space(const orw_experiment *self);
/* Checks the settings against the space of data.set or, without data, of the given model. Loads data that have a reader
 * of their own, and sets `observe` where the space has metrics. */
orw_status orw_experiment_open_space(orw_experiment *self);

#endif
