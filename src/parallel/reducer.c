/* reducer.c - what a sum under way holds, and what all ways to finish it are made of: additions, and messages that are
 * counted. */
#include <stdlib.h>

#include "reducer.h"

void orw_reducer_destroy(orw_reducer **reducer) {
    if (!reducer || !*reducer) return;
    orw_reducer *r = *reducer;
    for (int i = 0; i < r->depth; i++) free(r->stack[i].data);
    for (int i = 0; i < r->spares; i++) free(r->spare[i]);
    free(r->open);
    free(r->pieces);
    free(r->piece_first);
    free(r->segments);
    free(r->requests);
    free(r->received);
    free(r);
    *reducer = NULL;
}

void orw_reduce_add(float *restrict left, const float *restrict right, size_t count) {
    for (size_t i = 0; i < count; i++) left[i] += right[i];
}

orw_status orw_reduce_send(orw_reducer *reducer, const float *from, size_t count, int to, int tag,
                           MPI_Request *request) {
    ORW_MPI(MPI_Isend(from, (int)count, MPI_FLOAT, to, tag, orw_comm_mpi(reducer->comm), request));
    reducer->sent.bytes += count * sizeof *from;
    reducer->sent.messages++;
    return ORW_OK;
}

orw_traffic orw_reducer_sent(const orw_reducer *reducer) {
    return reducer->sent;
}

double orw_reducer_seconds(const orw_reducer *reducer) {
    return reducer->seconds;
}
