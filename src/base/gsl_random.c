/* gsl_random.c - the suite's random streams as a generator for GSL's distributions. */
#include <stdlib.h>

#include "gsl.h"

static void gsl_philox_set(void *state, unsigned long seed) {
    *(orw_stream *)state = orw_stream_open(seed, ORW_PURPOSE_TEST, 0, 0);
}
static unsigned long gsl_philox_get(void *state) {
    return orw_stream_word(state);
}
static double gsl_philox_get_double(void *state) {
    return orw_stream_uniform(state);
}

static const gsl_rng_type philox_type = {.name = "philox4x32-10",
                                         .max = UINT32_MAX,
                                         .min = 0,
                                         .size = sizeof(orw_stream),
                                         .set = gsl_philox_set,
                                         .get = gsl_philox_get,
                                         .get_double = gsl_philox_get_double};
const gsl_rng_type *const orw_gsl_philox = &philox_type;

void orw_gsl_bind(gsl_rng *rng, orw_stream stream) {
    if (rng->type != orw_gsl_philox) abort(); /* a bug: another generator's state has another size */
    *(orw_stream *)rng->state = stream;
}
