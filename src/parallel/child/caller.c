/* caller.c - a child that the caller of orw.tune provides. It is sent its three pipes and a list of texts, each
 * with its NUL: the variables ORW_* of its environment, an empty text, and its words. It answers with an int, the id of
 * its fork or 0, and with another when that has ended, the status of waitpid. */
#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/local.h"
#include "process.h"

bool orw_is_callers(FILE *file) {
    static const char heading[] = "\"\"\"Written by orw.tune";
    char line[256];
    return fgets(line, sizeof line, file) && strncmp(line, heading, strlen(heading)) == 0;
}

const char *orw_child_caller(const char *path) {
    FILE *file = getenv("ORW_CALLER") ? orw_open_plain(path) : NULL;
    const bool is_callers = file && orw_is_callers(file);
    if (file) fclose(file);
    return is_callers ? getenv("ORW_CALLER") : NULL;
}

static char *list_texts(char *const *environment, char *const *words, size_t *size) {
    char *texts = NULL;
    FILE *out = open_memstream(&texts, size);
    if (!out) return NULL;
    for (; *environment; environment++)
        if (strncmp(*environment, "ORW_", 4) == 0) fprintf(out, "%s%c", *environment, '\0');
    if (orw_signals_asked()) fprintf(out, "ORW_STOPPING=1%c", '\0');
    for (; *words; words++) fprintf(out, "%c%s", '\0', *words);
    if (fclose(out) == 0) return texts;
    free(texts);
    return NULL;
}

static bool send_with_pipes(int connection, char *texts, size_t size, const int theirs[PIPES]) {
    union {
        char bytes[CMSG_SPACE(PIPES * sizeof(int))];
        struct cmsghdr header;
    } control = {{0}};
    const struct msghdr message = {.msg_iov = &(struct iovec){texts, size},
                                   .msg_iovlen = 1,
                                   .msg_control = control.bytes,
                                   .msg_controllen = sizeof control.bytes};
    control.header =
        (struct cmsghdr){.cmsg_len = CMSG_LEN(PIPES * sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(control.bytes + CMSG_LEN(0), theirs, PIPES * sizeof(int));
    return TEMP_FAILURE_RETRY(sendmsg(connection, &message, MSG_NOSIGNAL)) == (ssize_t)size;
}

/* Anybody can take an abstract name once its owner has gone. */
static bool is_our_user(int connection) {
    struct ucred peer;
    socklen_t size = sizeof peer;
    return getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid();
}

int orw_caller_connect(orw_child *child, const orw_child_command *command, char *const *environment,
                       const int theirs[PIPES]) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "%s", command->caller);
    const socklen_t length = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + strlen(address.sun_path + 1));
    size_t size = 0;
    int pid = 0;
    ORW_LOCAL(orw_free) char *texts = list_texts(environment, command->words, &size);
    if (!texts) return ENOMEM;
    child->caller = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    errno = child->caller < 0 ? errno : ECONNRESET;
    if (child->caller >= 0 && TEMP_FAILURE_RETRY(connect(child->caller, (struct sockaddr *)&address, length)) == 0 &&
        is_our_user(child->caller) && send_with_pipes(child->caller, texts, size, theirs) &&
        TEMP_FAILURE_RETRY(recv(child->caller, &pid, sizeof pid, 0)) == sizeof pid) {
        child->pid = pid;
        return 0;
    }
    const int failed = errno;
    orw_child_close(&child->caller);
    return failed;
}

orw_caller_news orw_caller_poll(orw_child *child) {
    const ssize_t got = recv(child->caller, &child->status, sizeof child->status, MSG_DONTWAIT);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return ORW_CALLER_SILENT;
    return got == sizeof child->status ? ORW_CALLER_TOLD_END : ORW_CALLER_LOST;
}
