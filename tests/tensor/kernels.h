/* kernels.h - runs a test's checks once with every instruction set of this CPU, each in a process of its own, since the
 * choice is made once per process. The children's TAP lines are repeated under the parent's numbers. */
#ifndef ORW_TESTS_TENSOR_KERNELS_H
#define ORW_TESTS_TENSOR_KERNELS_H

#include "../tap.h"
#include "base/base.h"

#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* The library's own word for it, from a process that has chosen nothing yet. */
static inline bool library_offers(const char *isa) {
    int status = 0;
    const pid_t child = fork();
    if (child == 0) {
        setenv("ORW_KERNEL", isa, 1);
        _exit(orw_cpu_prepare(0, NULL) == ORW_OK ? 0 : 1);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

static inline bool cpu_offers(const char *isa) {
#if defined(__x86_64__)
    if (strcmp(isa, "avx2") == 0) return __builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma");
    if (strcmp(isa, "avx512") == 0)
        return __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512dq") &&
               __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512vl");
#endif
    if (strcmp(isa, "amx") == 0) return library_offers(isa);
    return strcmp(isa, "portable") == 0;
}

static inline void repeat_lines(FILE *lines, const char *isa) {
    char line[600];
    while (fgets(line, sizeof line, lines)) {
        line[strcspn(line, "\n")] = 0;
        const char *name = strstr(line, " - ");
        if (strncmp(line, "ok ", 3) == 0 || strncmp(line, "not ok ", 7) == 0)
            ok(line[0] == 'o', "%s: %s", isa, name ? name + 3 : line);
        else if (line[0] == '#')
            printf("%s\n", line);
    }
}

/* `checks` makes its checks with ok(); returns done_testing() of the whole. ORW_KERNEL=NAME: with that one only. */
static inline int with_each_kernel(void (*checks)(void)) {
    static const char *const isas[] = {"portable", "avx2", "avx512", "amx"};
    const char *only = getenv("ORW_KERNEL");
    if (only && !*only) only = NULL;
    for (int i = 0; i < 4; i++) {
        if (only && strcmp(only, isas[i]) != 0) continue;
        int ends[2], status = 0;
        if (!cpu_offers(isas[i])) {
            if (only)
                ok(false, "this CPU has %s", only);
            else
                skip("this CPU lacks the instruction set");
            continue;
        }
        if (pipe(ends) != 0) return 1;
        fflush(stdout);
        const pid_t child = fork();
        if (child == 0) {
            dup2(ends[1], STDOUT_FILENO);
            close(ends[0]);
            close(ends[1]);
            setenv("ORW_KERNEL", isas[i], 1);
            checks();
            exit(done_testing());
        }
        close(ends[1]);
        FILE *lines = fdopen(ends[0], "r");
        repeat_lines(lines, isas[i]);
        fclose(lines);
        ok(child > 0 && waitpid(child, &status, 0) == child && status == 0, "%s: the program ended well", isas[i]);
    }
    return done_testing();
}

#endif
