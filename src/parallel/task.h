/* task.h - private: what the environment says of the launcher. */
#ifndef ORW_PARALLEL_TASK_H
#define ORW_PARALLEL_TASK_H

#include "allocation.h"

#define ORW_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* The first of these variables that is set and not empty; NULL: none. */
const char *orw_first_variable(const char *const *names);
/* Its value as a number; 0 if there is none. */
int orw_first_number(const char *const *names);

/* Is there a launcher in front of this process? */
bool orw_task_is_launched(void);
/* Does this process only inherit a step of SLURM, or is it its single task without PMI? Then it must drop the step's
 * variables before MPI begins. */
bool orw_task_is_alone_in_step(void);

#endif
