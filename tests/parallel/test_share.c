/* ranks: 1 2 3 */
/* test_share.c - memory that a node's processes have in common: one fills it, all read it, and it is there once. */
#include "../tap.h"
#include "parallel/parallel.h"

#include <stdlib.h>
#include <string.h>

enum { COUNT = 6 << 20 }; /* 48 MiB */

/* This process's share of its writable memory, in KiB: what three have in common counts a third.
 * Its share of the libraries' code is left out, because that changes whenever another program starts or ends. */
static double proportional(void) {
    char line[256], rights[5] = "";
    long kib = 0, more;
    FILE *file = fopen("/proc/self/smaps", "r");
    while (file && fgets(line, sizeof line, file)) {
        if (sscanf(line, "%*x-%*x %4s", rights) == 1) continue;
        if (rights[1] == 'w' && sscanf(line, "Pss: %ld kB", &more) == 1) kib += more;
    }
    if (file) fclose(file);
    return (double)kib;
}

static double sum_of(const orw_comm *comm, double mine) {
    double all = mine;
    if (orw_comm_size(comm) > 1) MPI_Allreduce(&mine, &all, 1, MPI_DOUBLE, MPI_SUM, orw_comm_mpi(comm));
    return all;
}

static bool holds(const double *numbers, double from) {
    int right = 0;
    for (int i = 0; i < COUNT; i++) right += numbers[i] == from + i;
    return right == COUNT;
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    void *memory = NULL, *second = NULL;
    bool fill = false, fill_second = false;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    tap_speak(orw_comm_rank(comm) == 0);
    const double before = sum_of(comm, proportional());
    ok(orw_comm_share(comm, COUNT * sizeof(double), 0, "numbers", &memory, &fill) == ORW_OK && memory,
       "memory is shared: %s", orw_error_text());
    ok((size_t)memory % 64 == 0, "from a multiple of 64 on");
    ok(sum_of(comm, fill) == 1, "one process is told to fill it");
    double *numbers = memory;
    for (int i = 0; fill && i < COUNT; i++) numbers[i] = 3 + i;
    ok(orw_comm_filled(comm, ORW_OK) == ORW_OK && holds(numbers, 3), "every process reads what it wrote");
    sum_of(comm, 0); /* all have read */
    const double grown = (sum_of(comm, proportional()) - before) / 1024, size = COUNT * sizeof(double) / 1048576.0;
    ok(grown > 0.9 * size && grown < 1.3 * size, "%.0f MiB are there once: together the processes have grown by %.0f",
       size, grown);
    ok(orw_comm_share(comm, 100, 0, "more", &second, &fill_second) == ORW_OK && second != memory, "a second piece");
    if (fill_second) memset(second, 7, 100);
    ok(orw_comm_filled(comm, ORW_OK) == ORW_OK && ((char *)second)[99] == 7 && holds(numbers, 3), "beside the first");
    const bool last = orw_comm_rank(comm) == orw_comm_size(comm) - 1;
    ok(orw_comm_filled(comm, last ? orw_error(ORW_ERR_INPUT, "not written") : ORW_OK) == ORW_ERR_INPUT &&
           strcmp(orw_error_text(), "not written") == 0,
       "a failure to fill it is everybody's");
    ok(orw_comm_share(comm, 100, (size_t)1 << 50, "a petabyte", &second, &fill) == ORW_ERR_SYSTEM &&
           strstr(orw_error_text(), "a petabyte: takes "),
       "too much is refused: %s", orw_error_text());
    const int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
