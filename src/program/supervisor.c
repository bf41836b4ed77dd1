/* supervisor.c - running jobs, and the signals that stop or suspend them. */
#include "supervisor.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "base/relay.h"
#include "process.h"

/* SIGPIPE comes when Ctrl-C has ended a `tee` behind us, and must not cost the checkpoints. */
static const int handled[] = {SIGUSR1, SIGPIPE, SIGHUP, SIGTERM, SIGINT, SIGQUIT, SIGTSTP, SIGCHLD};
enum { HANDLED = sizeof handled / sizeof *handled };

typedef struct slot {
    orw_process process;
    const char *name; /* of the job whose first rank is here; NULL: none */
    bool taken;
} slot;

struct orw_supervisor {
    int count, running, status;
    double requested, aborted; /* when a checkpoint was last asked for; when SIGTERM was sent, or 0 */
    struct sigaction previous[HANDLED];
    struct pollfd *polled;
    slot slots[];
};

/* ---------------------------------------------------------------- signals --------------------------------------- */

static volatile struct {
    sig_atomic_t stop, abort, suspend;
    double terminated; /* when the first SIGTERM or SIGINT came; 0: none has */
} received;

static void handle(int number) {
    const double together = 0.25; /* seconds within which two signals are one that came by two ways */
    if (number == SIGTSTP) received.suspend = 1;
    if (number == SIGTSTP || number == SIGCHLD) return; /* the latter only ends the waiting */
    received.stop = 1;
    if (number == SIGUSR1 || number == SIGPIPE || number == SIGHUP) return;
    if (received.terminated == 0) received.terminated = orw_seconds();
    if (number == SIGQUIT || orw_seconds() - received.terminated > together) received.abort = 1;
}

static void catch_signals(orw_supervisor *self) {
    struct sigaction action = {.sa_handler = handle, .sa_flags = SA_RESTART};
    sigfillset(&action.sa_mask);
    received.stop = received.abort = received.suspend = 0;
    received.terminated = 0;
    for (int i = 0; i < HANDLED; i++) {
        sigaction(handled[i], NULL, &self->previous[i]);
        /* What a script starts in the background ignores Ctrl-C, and what nohup starts a hangup. */
        const bool by_terminal = handled[i] == SIGINT || handled[i] == SIGTSTP || handled[i] == SIGHUP;
        if (!by_terminal || self->previous[i].sa_handler != SIG_IGN) sigaction(handled[i], &action, NULL);
    }
    if (orw_signals_asked()) received.stop = 1;
}

static void signal_groups(const orw_supervisor *self, int number) {
    for (int i = 0; i < self->count; i++)
        if (self->slots[i].name) orw_process_signal_group(&self->slots[i].process, number);
}

/* A launcher that is still starting loses a signal, so the request is repeated. mpirun needs two seconds to end its
 * ranks; a job without one would take SIGTERM for another request, and gets it twice. */
static void forward_signals(orw_supervisor *self) {
    const double now = orw_seconds(), repeat = 0.3, grace = 5;
    if (received.suspend) {
        received.suspend = 0;
        signal_groups(self, SIGTSTP);
        raise(SIGSTOP);
        signal_groups(self, SIGCONT);
    }
    if ((!received.stop && !self->status) || now - self->requested < repeat) return;
    self->requested = now;
    for (int i = 0; i < self->count; i++) {
        const orw_process *process = &self->slots[i].process;
        if (!self->slots[i].name) continue;
        if (!received.abort)
            orw_process_request_checkpoint(process);
        else if (self->aborted == 0 || !orw_launcher_is_needed(&process->launch))
            orw_process_signal_group(process, SIGTERM);
    }
    if (received.abort && self->aborted == 0) self->aborted = now;
    if (received.abort && now - self->aborted > grace) signal_groups(self, SIGKILL);
}

/* ---------------------------------------------------------------- jobs ------------------------------------------ */

orw_status orw_supervisor_create(int slots, orw_supervisor **supervisor) {
    orw_supervisor *self = calloc(1, sizeof *self + (size_t)slots * sizeof *self->slots);
    if (!self || !(self->polled = calloc((size_t)slots, sizeof *self->polled))) {
        free(self);
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d jobs", slots);
    }
    self->count = slots;
    catch_signals(self);
    *supervisor = self;
    return ORW_OK;
}

void orw_supervisor_destroy(orw_supervisor **supervisor) {
    if (!*supervisor) return;
    for (int i = 0; i < HANDLED; i++) sigaction(handled[i], &(*supervisor)->previous[i], NULL);
    free((*supervisor)->polled);
    free(*supervisor);
    *supervisor = NULL;
}

int orw_supervisor_free_slot(const orw_supervisor *self) {
    for (int i = 0; i < self->count; i++)
        if (!self->slots[i].taken) return i;
    return -1;
}

static void mark_slots(orw_supervisor *self, const orw_launch *launch, bool taken) {
    for (int i = launch->slot; i < launch->slot + launch->ranks && i < self->count; i++) self->slots[i].taken = taken;
    self->running += taken ? 1 : -1;
}

bool orw_supervisor_start(orw_supervisor *self, const char *name, const orw_launch *launch, int output) {
    if (received.stop && !self->status) self->status = ORW_EXIT_STOPPED;
    if (self->status) return false;
    if (orw_process_start(&self->slots[launch->slot].process, launch, output) != ORW_OK) {
        orw_log_relay(ORW_FORMAT("orw: error: %s", orw_error_text()));
        self->status = ORW_EXIT_ERROR;
        return false;
    }
    self->slots[launch->slot].name = name;
    mark_slots(self, launch, true);
    return true;
}

/* Returns whether the job has succeeded. After our own signal, a launcher's status may be anything. */
static bool collect(orw_supervisor *self, slot *ended) {
    int status = ended->process.status;
    const bool has_message = status == ORW_EXIT_ERROR || status == ORW_EXIT_LOST;
    if (!has_message && (self->aborted != 0 || (status && (received.stop || self->status)))) status = ORW_EXIT_STOPPED;
    if (status > 128 && status < 128 + 32)
        orw_log_relay(
            ORW_FORMAT("orw: error: %s: ended by signal %d (%s)", ended->name, status - 128, strsignal(status - 128)));
    if (status && (!self->status || self->status == ORW_EXIT_STOPPED)) self->status = status;
    ended->name = NULL;
    mark_slots(self, &ended->process.launch, false);
    return status == 0;
}

int orw_supervisor_poll(orw_supervisor *self) {
    enum { MILLISECONDS = 100 };
    int succeeded = 0;
    nfds_t pipes = 0;
    for (int i = 0; i < self->count; i++)
        if (self->slots[i].name) self->polled[pipes++] = (struct pollfd){self->slots[i].process.errors, POLLIN, 0};
    poll(self->polled, pipes, MILLISECONDS);
    for (int i = 0; i < self->count; i++)
        if (self->slots[i].name && orw_process_poll(&self->slots[i].process))
            succeeded += collect(self, &self->slots[i]);
    forward_signals(self);
    return succeeded;
}

int orw_supervisor_running(const orw_supervisor *self) {
    return self->running;
}

int orw_supervisor_status(const orw_supervisor *self) {
    return self->status;
}
