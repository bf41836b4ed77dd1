/* supervisor.h - waits for running jobs and passes signals on to them. One at a time may be open in a process. */
#ifndef ORW_PROGRAM_SUPERVISOR_H
#define ORW_PROGRAM_SUPERVISOR_H

#include "launcher.h"

typedef struct orw_supervisor orw_supervisor;

/* Handles signals until it is destroyed, which needs all jobs to have ended. */
orw_status orw_supervisor_create(int slots, orw_supervisor **supervisor);
void orw_supervisor_destroy(orw_supervisor **supervisor);

/* The lowest slot that no rank of a running job has; -1: there is none. */
int orw_supervisor_free_slot(const orw_supervisor *supervisor);
/* Starts a job in launch->slot and the following ones. False, with a status: nothing starts after a signal or a
 * failure. `name` is borrowed; `output` becomes the job's standard output. */
bool orw_supervisor_start(orw_supervisor *supervisor, const char *name, const orw_launch *launch, int output);
/* Waits for a moment. Returns how many jobs have succeeded meanwhile. After a failure the others are asked to stop. */
int orw_supervisor_poll(orw_supervisor *supervisor);
int orw_supervisor_running(const orw_supervisor *supervisor);
/* 0, the exit status of the first job that failed, or ORW_EXIT_STOPPED. */
int orw_supervisor_status(const orw_supervisor *supervisor);

#endif
