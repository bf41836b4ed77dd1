/* launcher.h - how the ranks of a job are started: by $MPIRUN, by mpirun, or directly if there is only one. */
#ifndef ORW_PROGRAM_LAUNCHER_H
#define ORW_PROGRAM_LAUNCHER_H

#include "base/local.h"

typedef struct orw_launch {
    const char *const *command; /* ends with NULL */
    const char *options;        /* further arguments, separated by blanks */
    int ranks;                  /* 0: it does not use MPI */
    bool concurrent;            /* other jobs run at the same time */
    int slot;                   /* then: the number of its first rank among theirs */
    bool verbose;               /* prints the command */
} orw_launch;

bool orw_launcher_is_named(void);     /* by $MPIRUN */
bool orw_launcher_is_installed(void); /* mpirun, on the PATH */
bool orw_launcher_is_needed(const orw_launch *launch);
/* In a child process: sets the environment and executes the job, or exits with status 2 after an error message. */
[[noreturn]] void orw_launcher_exec(const orw_launch *launch);

#endif
