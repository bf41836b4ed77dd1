/* process.c - starts a job, passes its messages on and collects its exit status. */
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/relay.h"
#include "frame.h"

static void become_job(const orw_launch *launch, pid_t parent, int output, int errors) {
    const char *terminal = ttyname(STDERR_FILENO);
    setpgid(0, 0);
    signal(SIGTERM, SIG_DFL);
    signal(SIGTTOU, SIG_IGN); /* it may write to the terminal from the background */
    prctl(PR_SET_PDEATHSIG, orw_launcher_is_needed(launch) ? SIGTERM : SIGKILL); /* a launcher must end its ranks */
    if (getppid() != parent) _exit(ORW_EXIT_STOPPED);
    if (terminal) setenv("ORW_TERMINAL", terminal, 1);
    dup2(output, STDOUT_FILENO);
    dup2(errors, STDERR_FILENO);
    close(STDIN_FILENO);
    if (open("/dev/null", O_RDONLY) != STDIN_FILENO) _exit(ORW_EXIT_ERROR);
    orw_launcher_exec(launch);
}

orw_status orw_process_start(orw_process *process, const orw_launch *launch, int output) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return orw_error(ORW_ERR_SYSTEM, "cannot start a job: %s", strerror(errno));
    fflush(NULL);
    const pid_t parent = getpid(), pid = fork();
    const int reason = errno;
    if (pid == 0) become_job(launch, parent, output, ends[1]);
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return orw_error(ORW_ERR_SYSTEM, "cannot start a job: %s", strerror(reason));
    }
    setpgid(pid, pid); /* whichever of the two comes first */
    fcntl(ends[0], F_SETFL, O_NONBLOCK);
    *process = (orw_process){.launch = *launch, .pid = pid, .errors = ends[0], .status = -1};
    return ORW_OK;
}

void orw_process_signal_group(const orw_process *process, int number) {
    kill(-process->pid, number);
}

/* The signal would kill a launcher's helpers, such as ssh, so the group gets it only once the launcher is gone. */
void orw_process_request_checkpoint(const orw_process *process) {
    kill(process->status < 0 ? process->pid : -process->pid, SIGUSR1);
}

/* ---------------------------------------------------------------- standard error -------------------------------- */

/* The job for the models describes data and prompts, and repeats the warnings of --plan. */
static bool is_repeated(const orw_launch *launch, const char *line) {
    if (launch->ranks == 0) return begins_with(line, "warning: ");
    return launch->concurrent && (begins_with(line, "data: ") || begins_with(line, "prompt "));
}

/* Open MPI's notices on a non-zero status add nothing to the program's own message. Those on a crash stay. */
static bool begins_notice(const char *line) {
    return begins_with(line, "Primary job ") || strstr(line, " detected that one or more processes exited with non-");
}

static void relay_line(orw_process *process, const char *line) {
    const size_t dashes = strspn(line, "-");
    const bool is_rule = dashes >= 70 && dashes < sizeof process->rule && !line[dashes];
    if (strstr(line,
               ORW_NODE_LOST)) { /* srun would wait for the ranks there, and then cancel the requeued job's step */
        process->lost = true;
        orw_process_signal_group(process, SIGKILL);
    }
    if (*process->rule) {
        process->skipping = begins_notice(line);
        if (!process->skipping) orw_log_relay(process->rule);
        *process->rule = '\0';
    }
    if (process->skipping && !begins_with(line, "orw: "))
        process->skipping = !is_rule;
    else if (is_rule)
        memcpy(process->rule, line, dashes + 1);
    else if (!is_repeated(&process->launch, line) && !strstr(line, ": Forwarding signal "))
        orw_log_relay(line);
}

static void relay_buffer(orw_process *process) {
    process->buffer[process->length] = '\0';
    process->length = 0;
    relay_line(process, process->buffer);
}

static void close_errors(orw_process *process) {
    if (process->errors < 0) return;
    if (process->length) relay_buffer(process);
    if (*process->rule) orw_log_relay(process->rule);
    close(process->errors);
    process->errors = -1;
}

static void read_errors(orw_process *process) {
    char bytes[1 << 16]; /* all that a pipe holds */
    const ssize_t count = read(process->errors, bytes, sizeof bytes);
    for (ssize_t i = 0; i < count; i++) {
        if (bytes[i] != '\n') process->buffer[process->length++] = bytes[i];
        if (bytes[i] == '\n' || process->length + 1 == sizeof process->buffer) relay_buffer(process);
    }
    if (count == 0) close_errors(process);
}

/* A wrapper around mpirun dies of SIGUSR1, while the job goes on to its checkpoint. Whatever else outlives a job and
 * keeps the pipe open gets a second for its last lines. */
static bool lingers(const orw_process *process) {
    if (process->errors < 0) return false;
    return orw_seconds() - process->exited < 1 || (process->status == 128 + SIGUSR1 && kill(-process->pid, 0) == 0);
}

bool orw_process_poll(orw_process *process) {
    int status;
    if (process->status < 0 && waitpid(process->pid, &status, WNOHANG) == process->pid) {
        process->status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
        process->exited = orw_seconds();
    }
    if (process->errors >= 0) read_errors(process);
    if (process->status < 0 || lingers(process)) return false;
    close_errors(process);
    if (process->lost) process->status = ORW_EXIT_LOST;
    return true;
}
