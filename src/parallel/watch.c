/* watch.c - ends a job of which a node cannot be reached, where MPI and srun would wait for ever.
 *
 * The first ranks of the nodes form a ring of TCP connections that carry no data. The kernels keep them alive, so a
 * rank that computes, sleeps or is suspended is never missed, and any split of the nodes cuts the ring. */
#include "watch.h"
#include "base/relay.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PREVIOUS, NEXT, SIDES };
enum { WAITING = 4 }; /* connections that may have come before they are answered */
/* Seconds. The default is below the 25 of mpirun in program/launcher.c, so that all launchers end alike. */
enum { TIMEOUT = 20, SHORTEST = 2, LONGEST = 30000, TO_CONNECT = 5 };

/* How a node is called. The token tells its neighbour from whoever else finds the port. */
typedef struct address {
    char host[256];
    int port; /* 0: it cannot listen */
    uint64_t token;
} address;

struct orw_watch {
    address self, neighbour[SIDES];
    struct pollfd polled[SIDES + 1]; /* the connections, -1 for none; and the event that ends the thread */
    int seconds;
    pthread_t thread;
};

static int open_socket(void) {
    const struct timeval limit = {.tv_sec = TO_CONNECT};
    const int made = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(made, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit); /* also of connect */
    setsockopt(made, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit); /* also of accept */
    return made;
}

static int kept_if(bool good, int descriptor) {
    if (!good && descriptor >= 0) close(descriptor);
    return good ? descriptor : -1;
}

static int listen_as(address *self) {
    struct sockaddr_in at = {.sin_family = AF_INET};
    socklen_t size = sizeof at;
    const int listener = open_socket();
    const bool good = gethostname(self->host, sizeof self->host - 1) == 0 &&
                      getrandom(&self->token, sizeof self->token, 0) == sizeof self->token &&
                      listen(listener, WAITING) == 0 && getsockname(listener, (struct sockaddr *)&at, &size) == 0;
    self->port = good ? ntohs(at.sin_port) : 0;
    return kept_if(good, listener);
}

static int call(const address *other) {
    const struct addrinfo wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    char port[16];
    int link = -1;
    snprintf(port, sizeof port, "%d", other->port);
    if (!other->port || getaddrinfo(other->host, port, &wanted, &found) != 0) return -1;
    for (const struct addrinfo *at = found; at && link < 0; at = at->ai_next) {
        link = open_socket();
        link = kept_if(connect(link, at->ai_addr, at->ai_addrlen) == 0 &&
                           send(link, &other->token, sizeof other->token, MSG_NOSIGNAL) == sizeof other->token,
                       link);
    }
    freeaddrinfo(found);
    return link;
}

static int answer(int listener, const address *self) {
    int link = -1;
    for (int tries = 0; tries <= WAITING && link < 0; tries++) {
        uint64_t token = 0;
        if ((link = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) < 0) break;
        link = kept_if(recv(link, &token, sizeof token, MSG_WAITALL) == sizeof token && token == self->token, link);
    }
    return link;
}

/* A probe every tenth of the time: single ones may get lost. */
static void keep_alive(int link, int seconds) {
    const int on = 1, pause = (seconds + 9) / 10, probes = (seconds - 1) / pause;
    setsockopt(link, IPPROTO_TCP, TCP_KEEPIDLE, &pause, sizeof pause);
    setsockopt(link, IPPROTO_TCP, TCP_KEEPINTVL, &pause, sizeof pause);
    setsockopt(link, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
    setsockopt(link, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
}

static orw_status join_ring(MPI_Comm nodes, orw_watch *watch) {
    int rank, size, called = 0;
    ORW_MPI(MPI_Comm_rank(nodes, &rank));
    ORW_MPI(MPI_Comm_size(nodes, &size));
    if (size == 1) return ORW_OK;
    const int ranks[SIDES] = {(rank + size - 1) % size, (rank + 1) % size};
    const int listener = listen_as(&watch->self);
    int code = MPI_SUCCESS;
    for (int side = 0; side < SIDES && code == MPI_SUCCESS; side++)
        code = MPI_Sendrecv(&watch->self, sizeof(address), MPI_BYTE, ranks[!side], side, &watch->neighbour[side],
                            sizeof(address), MPI_BYTE, ranks[side], side, nodes, MPI_STATUS_IGNORE);
    if (code == MPI_SUCCESS) {
        const int calls = (watch->polled[NEXT].fd = call(&watch->neighbour[NEXT])) >= 0;
        code = MPI_Sendrecv(&calls, 1, MPI_INT, ranks[NEXT], SIDES, &called, 1, MPI_INT, ranks[PREVIOUS], SIDES, nodes,
                            MPI_STATUS_IGNORE);
    }
    if (called) watch->polled[PREVIOUS].fd = answer(listener, &watch->self);
    kept_if(false, listener);
    if (code != MPI_SUCCESS) return orw_mpi_error(code, "MPI_Sendrecv");
    if (watch->polled[NEXT].fd < 0)
        fprintf(stderr, "warning: %s has no TCP connection to %s: if that node is lost, the job may wait for ever\n",
                watch->self.host, watch->neighbour[NEXT].host);
    return ORW_OK;
}

static void *watch_links(void *context) {
    orw_watch *watch = context;
    while (poll(watch->polled, SIDES + 1, -1) >= 0 || errno == EINTR) {
        if (watch->polled[SIDES].revents) break;
        for (int side = 0; side < SIDES; side++) {
            char byte;
            if (!watch->polled[side].revents) continue;
            if (recv(watch->polled[side].fd, &byte, 1, MSG_DONTWAIT) < 0) {
                /* Not stdio, which the other thread may have locked. */
                dprintf(STDERR_FILENO, ORW_NODE_LOST "%s cannot reach %s (ORW_NODE_TIMEOUT = %d s)\n", watch->self.host,
                        watch->neighbour[side].host, watch->seconds);
                _exit(ORW_EXIT_LOST);
            }
            /* The process there has ended, which its launcher sees. */
            watch->polled[side].fd = kept_if(false, watch->polled[side].fd);
        }
    }
    return NULL;
}

/* Signals stay with the thread that works. */
static orw_status start_thread(orw_watch *watch) {
    sigset_t all, before;
    sigfillset(&all);
    for (int side = 0; side < SIDES; side++) keep_alive(watch->polled[side].fd, watch->seconds);
    if ((watch->polled[SIDES].fd = eventfd(0, EFD_CLOEXEC)) < 0)
        return orw_error(ORW_ERR_SYSTEM, "cannot watch other nodes: %s", strerror(errno));
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const int failed = pthread_create(&watch->thread, NULL, watch_links, watch);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return failed ? orw_error(ORW_ERR_SYSTEM, "cannot watch other nodes: %s", strerror(failed)) : ORW_OK;
}

static void release(orw_watch *watch) {
    for (int p = 0; watch && p <= SIDES; p++) kept_if(false, watch->polled[p].fd);
    free(watch);
}

orw_status orw_watch_timeout(int *seconds) {
    const char *text = getenv("ORW_NODE_TIMEOUT");
    char *end = NULL;
    const long value = text && *text ? strtol(text, &end, 10) : TIMEOUT;
    if ((end && *end) || (value != 0 && (value < SHORTEST || value > LONGEST)))
        return orw_error(ORW_ERR_INPUT, "ORW_NODE_TIMEOUT: found '%s', expected seconds from %d to %d, or 0 for none",
                         text, SHORTEST, LONGEST);
    *seconds = (int)value;
    return ORW_OK;
}

orw_status orw_watch_begin(MPI_Comm nodes, int seconds, orw_watch **watch) {
    *watch = NULL;
    if (!seconds || nodes == MPI_COMM_NULL) return ORW_OK;
    orw_watch *made = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    made->seconds = seconds;
    for (int p = 0; p <= SIDES; p++) made->polled[p] = (struct pollfd){.fd = -1, .events = POLLIN};
    orw_status status = join_ring(nodes, made);
    const bool linked = made->polled[PREVIOUS].fd >= 0 || made->polled[NEXT].fd >= 0;
    if (status == ORW_OK && linked) status = start_thread(made);
    if (status == ORW_OK && linked)
        *watch = made;
    else
        release(made);
    return status;
}

void orw_watch_end(orw_watch **watch) {
    if (!*watch) return;
    eventfd_write((*watch)->polled[SIDES].fd, 1);
    pthread_join((*watch)->thread, NULL);
    release(*watch);
    *watch = NULL;
}
