/* watch.h - ends a job of which a node cannot be reached. Private to src/parallel. */
#ifndef ORW_PARALLEL_WATCH_H
#define ORW_PARALLEL_WATCH_H

#include "parallel.h"

typedef struct orw_watch orw_watch;

/* ORW_NODE_TIMEOUT, or its default. Not collective. */
orw_status orw_watch_timeout(int *seconds);
/* From now on this process exits with ORW_EXIT_LOST if a node that it watches is silent for so many seconds; 0: never.
 * `nodes` has the first rank of each node, and is MPI_COMM_NULL on the others. *watch stays NULL on ranks that watch
 * nothing. Collective. */
orw_status orw_watch_begin(MPI_Comm nodes, int seconds, orw_watch **watch);
/* Not collective. */
void orw_watch_end(orw_watch **watch);

#endif
