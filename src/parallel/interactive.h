/* interactive.h - a program that is typed into the shell of `srun --pty bash`. */
#ifndef ORW_PARALLEL_INTERACTIVE_H
#define ORW_PARALLEL_INTERACTIVE_H

/* Before MPI_Init: in such a shell, removes what would make this process a task of the shell's job step. */
void orw_leave_interactive_step(void);

#endif
