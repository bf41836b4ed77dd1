/* gsl.h - the suite's random streams as a generator for GSL's distributions. */
#ifndef ORW_BASE_GSL_H
#define ORW_BASE_GSL_H

#include <gsl/gsl_rng.h>

#include "base.h"

extern const gsl_rng_type *const orw_gsl_philox;    /* gsl_rng_set keys (seed, ORW_PURPOSE_TEST) */
void orw_gsl_bind(gsl_rng *rng, orw_stream stream); /* rng of type orw_gsl_philox continues `stream` */

#endif
