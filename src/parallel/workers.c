/* workers.c - of n forks, fork w makes the items w, w + n, .. and writes each one's outcome into a pipe. */
#include "workers.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "allocation.h"
#include "base/local.h"

typedef struct outcome {
    orw_status status;
    char error[1024];
    max_align_t result[];
} outcome;

typedef struct worker {
    pid_t pid; /* 0: there is no fork, and this process makes its items */
    FILE *pipe;
} worker;

static size_t size_of(const orw_items *items) {
    return sizeof(outcome) + items->result_bytes;
}

static void make(const orw_items *items, int item, outcome *made) {
    memset(made, 0, size_of(items));
    made->status = items->make(items->context, item, made->result);
    if (made->status != ORW_OK) snprintf(made->error, sizeof made->error, "%s", orw_error_text());
}

/* It leaves without the handlers of exit, which would flush and close what belongs to the parent. */
[[noreturn]] static void work(const orw_items *items, int first, int step, outcome *made, FILE *pipe) {
    for (int item = first; pipe && item < items->count; item += step) {
        make(items, item, made);
        if (fwrite(made, size_of(items), 1, pipe) != 1 || fflush(pipe) != 0 || made->status != ORW_OK) break;
    }
    _exit(0);
}

static worker start(const orw_items *items, int first, int step, outcome *made) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return (worker){0};
    FILE *reading = fdopen(ends[0], "r");
    const pid_t parent = getpid(), pid = reading ? fork() : -1;
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        work(items, first, step, made, getppid() == parent ? fdopen(ends[1], "w") : NULL);
    }
    close(ends[1]);
    if (pid > 0) return (worker){pid, reading};
    if (reading)
        fclose(reading);
    else
        close(ends[0]);
    return (worker){0};
}

static void stop(const worker *self) {
    if (!self->pid) return;
    kill(self->pid, SIGKILL);
    waitpid(self->pid, NULL, 0);
    fclose(self->pipe);
}

static orw_status collect(const orw_items *items, int item, const worker *from, outcome *made) {
    if (!from->pid)
        make(items, item, made);
    else if (fread(made, size_of(items), 1, from->pipe) != 1)
        return orw_error(ORW_ERR_SYSTEM, "--jobs: a worker has ended early; if memory is short, fewer need less");
    if (made->status != ORW_OK) return orw_error(made->status, "%s", made->error);
    return items->take(items->context, item, made->result);
}

orw_status orw_workers_run(int jobs, const orw_items *items) {
    int count = jobs > 0 ? jobs : orw_allocation_cores();
    if (count > items->count) count = items->count > 0 ? items->count : 1;
    while (count > 1 && orw_memory_check((size_t)count * (items->working_bytes + size_of(items)), "") != ORW_OK)
        count--;
    ORW_LOCAL(orw_free) worker *workers = calloc((size_t)count, sizeof *workers);
    ORW_LOCAL(orw_free) outcome *made = malloc(size_of(items));
    if (!workers || !made) return orw_error(ORW_ERR_SYSTEM, "no memory for a result of %zu bytes", items->result_bytes);
    orw_status status = ORW_OK;
    if (count > 1) fflush(NULL);
    for (int w = 0; count > 1 && w < count; w++) workers[w] = start(items, w, count, made);
    for (int item = 0; item < items->count && status == ORW_OK; item++)
        status = collect(items, item, &workers[item % count], made);
    for (int w = 0; w < count; w++) stop(&workers[w]);
    return status;
}
