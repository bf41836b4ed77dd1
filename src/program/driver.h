/* driver.h - runs experiments from C. */
#ifndef ORW_PROGRAM_DRIVER_H
#define ORW_PROGRAM_DRIVER_H

#include "program.h"

/* orw_program_main, but standard output stays open. If the caller has started MPI, it may be called several times, also
 * from within another experiment. Collective. */
int orw_driver_main(int argc, char **argv, const char *name, const char *title, const orw_option *const *options,
                    const char *const *stages, orw_program_body body);

typedef struct orw_jobs {
    const char *const *command; /* a driver or `orw run`, and its arguments without --jobs; ends with NULL */
    int cores;
    const char *output; /* the command's --out, for the last message */
    bool verbose;       /* prints the command of each job */
} orw_jobs;
/* --jobs: runs the experiment in child processes, and passes signals on to them until it returns. Returns the exit
 * status of a driver, and has printed any error. The caller must not have started MPI. */
int orw_jobs_run(const orw_jobs *request);
/* The same for one command without a launcher. On success *output is its standard output, which the caller frees. With
 * `output` NULL it is discarded. */
int orw_jobs_capture(const char *const *command, char **output);

#endif
