/* watchdog.h - private: the scratch folder of a reward's program, and a process that cleans up after that program even
 * if this rank is killed. */
#ifndef ORW_CHILD_WATCHDOG_H
#define ORW_CHILD_WATCHDOG_H

#include <limits.h>
#include <sys/types.h>

typedef struct orw_watchdog {
    char scratch[PATH_MAX]; /* an absolute path; "" if no temporary directory can be written */
    pid_t pid;              /* 0: not running */
    int socket;             /* our end of its standard input */
} orw_watchdog;

/* Makes an empty scratch folder and starts the process. Returns an errno, or 0. */
int orw_watchdog_start(orw_watchdog *watchdog);
/* Names the program, the leader of a process group, or 0 if there is none to kill. If this rank ends first, it is
 * killed with its descendants. */
void orw_watchdog_attach(const orw_watchdog *watchdog, pid_t program);
/* Kills the program and its descendants if asked to, and removes the folder. A second call does nothing. */
void orw_watchdog_finish(orw_watchdog *watchdog, bool kill_program);

#endif
