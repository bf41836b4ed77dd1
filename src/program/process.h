/* process.h - a running job, whose standard error is passed on line by line. It has its own process group, since mpirun
 * answers a terminal's Ctrl-C by killing its ranks. */
#ifndef ORW_PROGRAM_PROCESS_H
#define ORW_PROGRAM_PROCESS_H

#include <sys/types.h>

#include "launcher.h"

typedef struct orw_process {
    orw_launch launch;
    pid_t pid;
    int errors;         /* the pipe of its standard error; -1: closed */
    int status;         /* as a shell gives it; -1: it is running */
    double exited;      /* when, by orw_seconds */
    bool lost;          /* a rank has reported a lost node */
    bool skipping;      /* within a notice of Open MPI that is left out */
    char rule[128];     /* a line of dashes that may begin such a notice */
    char buffer[16384]; /* an unfinished line */
    size_t length;
} orw_process;

/* `output`: the descriptor that becomes its standard output. The job is ended if this process dies. */
orw_status orw_process_start(orw_process *process, const orw_launch *launch, int output);
/* Passes on what it has written, without waiting. True: it has ended, and `status` is set. */
bool orw_process_poll(orw_process *process);
void orw_process_request_checkpoint(const orw_process *process);
void orw_process_signal_group(const orw_process *process, int number);

#endif
