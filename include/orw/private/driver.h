/* driver.h - runs experiments from C. */
#ifndef ORW_PRIVATE_DRIVER_H
#define ORW_PRIVATE_DRIVER_H

#include "orw/program.h"

/* orw_program_main, but standard output stays open. If the caller has started MPI, it may be called several times, also
 * from within another experiment. Collective. */
int orw_driver_main(int argc, char **argv, const char *name, const char *title, const orw_option *const *options,
                    const char *const *stages, orw_program_body body);

#endif
