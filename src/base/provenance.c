/* provenance.c - what was built, from what, and what it runs on. */
#include "base.h"
#include "home.h"
#include "orw_build.h"

#include <gsl/gsl_version.h>
#include <hdf5.h>
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifdef __clang__
#define COMPILER __VERSION__
#else
#define COMPILER "gcc " __VERSION__
#endif

/* Weak: the BLAS may be another. */
extern char *openblas_get_config(void) __attribute__((weak));
extern char *openblas_get_corename(void) __attribute__((weak));

/* The directory `up` levels above the program, and `below` it, if the file `probe` is there; else false. */
static bool find_beside(int up, const char *below, const char *probe, char *directory, size_t capacity) {
    ssize_t length = readlink("/proc/self/exe", directory, capacity);
    if (length < 0 || (size_t)length + strlen(below) + strlen(probe) + 1 > capacity) return false;
    directory[length] = '\0';
    for (; up > 0; up--) {
        char *slash = strrchr(directory, '/');
        if (!slash) return false;
        *slash = '\0';
    }
    const size_t end = strlen(directory) + strlen(below);
    strcat(strcat(directory, below), probe);
    const bool found = access(directory, R_OK) == 0;
    directory[end] = '\0';
    return found;
}

/* Data of PREFIX/bin/NAME are in PREFIX/share/orw; of TREE/build/bin/NAME in TREE, wherever that was copied to. */
const char *orw_source_directory(void) {
    static char beside[4096];
    static enum { UNKNOWN, BESIDE, AS_BUILT } where = UNKNOWN;
    if (where == UNKNOWN)
        where = find_beside(2, "/share/orw", "/data", beside, sizeof beside) ||
                        find_beside(3, "", "/data/models/mnist.h5", beside, sizeof beside)
                    ? BESIDE
                    : AS_BUILT;
    return where == BESIDE ? beside : ORW_SOURCE;
}

/* Where `orw fetch` of an installation puts its downloads. A source tree keeps them in its own data/. */
static bool place_of_user(const char *name, char *path, size_t capacity) {
    const char *shared = getenv("XDG_DATA_HOME"), *home = getenv("HOME");
    char installation[4096];
    if (!find_beside(2, "/share/orw", "/data", installation, sizeof installation)) return false;
    if (shared && *shared) return snprintf(path, capacity, "%s/orw/%s", shared, name) > 0;
    return home && *home && snprintf(path, capacity, "%s/.local/share/orw/%s", home, name) > 0;
}

bool orw_data_place(int i, const char *name, char *path, size_t capacity) {
    const char *data = getenv("ORW_DATA");
    if (!data || !*data) i++;
    if (i == 0) snprintf(path, capacity, "%s/%s", orw_home_expand(data), name);
    if (i == 1) snprintf(path, capacity, "%s/data/%s", orw_source_directory(), name);
    if (i == 2) snprintf(path, capacity, "data/%s", name);
    return i <= 2 || (i == 3 && place_of_user(name, path, capacity));
}

void orw_data_places(const char *name, char *text, size_t capacity) {
    char path[4096];
    size_t used = 0;
    for (int i = 0; orw_data_place(i, name, path, sizeof path) && used < capacity; i++)
        used += (size_t)snprintf(text + used, capacity - used, "%s%s", i ? ", " : "", path);
}

const char *orw_version(void) {
    return ORW_VERSION " (" ORW_COMMIT ")";
}

const char *orw_sources(const char *program) {
    static const char *const known[][2] = {ORW_PROGRAMS{"", ORW_LIBRARY}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (strcmp(program, known[i][0]) == 0) return known[i][1];
    return ORW_LIBRARY;
}

static void read_cpu_model(char *model, size_t capacity) {
    snprintf(model, capacity, "unknown");
    FILE *file = fopen("/proc/cpuinfo", "r");
    if (!file) return;
    char line[512];
    while (fgets(line, sizeof line, file)) {
        char *colon = strchr(line, ':');
        if (strncmp(line, "model name", 10) != 0 || !colon) continue;
        colon[strcspn(colon, "\n")] = '\0';
        snprintf(model, capacity, "%s", colon + 1 + strspn(colon + 1, " "));
        break;
    }
    fclose(file);
}

orw_status orw_describe_build(orw_dictionary *provenance) {
    char host[256] = "unknown", cpu[256], mpi[MPI_MAX_LIBRARY_VERSION_STRING];
    gethostname(host, sizeof host - 1);
    read_cpu_model(cpu, sizeof cpu);
    int length;
    if (MPI_Get_library_version(mpi, &length) != MPI_SUCCESS) {
        return orw_error(ORW_ERR_SYSTEM, "MPI_Get_library_version failed");
    }
    mpi[strcspn(mpi, "\n")] = '\0';
    unsigned major, minor, release;
    if (H5get_libversion(&major, &minor, &release) < 0) {
        return orw_error(ORW_ERR_SYSTEM, "H5get_libversion failed");
    }

    ORW_CALL(orw_dictionary_set(provenance, "host", "%s", host));
    ORW_CALL(orw_dictionary_set(provenance, "cpu", "%s", cpu));
    ORW_CALL(orw_dictionary_set(provenance, "isa", "%s", orw_cpu_isa_name(orw_cpu_isa())));
    ORW_CALL(orw_dictionary_set(provenance, "auto precision", "%s", orw_cpu_precision()));
    ORW_CALL(orw_dictionary_set(provenance, "version", "%s", orw_version()));
    ORW_CALL(orw_dictionary_set(provenance, "commit", "%s", ORW_COMMIT));
    ORW_CALL(orw_dictionary_set(provenance, "sources", "%s", orw_sources("")));
    ORW_CALL(orw_dictionary_set(provenance, "compiler", "%s", COMPILER));
    ORW_CALL(orw_dictionary_set(provenance, "flags", "%s", ORW_FLAGS));
    ORW_CALL(orw_dictionary_set(provenance, "mpi", "%s", mpi));
    ORW_CALL(orw_dictionary_set(provenance, "hdf5", "%u.%u.%u", major, minor, release));
    ORW_CALL(orw_dictionary_set(provenance, "blas", "%s", openblas_get_config ? openblas_get_config() : "unknown"));
    ORW_CALL(
        orw_dictionary_set(provenance, "blas core", "%s", openblas_get_corename ? openblas_get_corename() : "unknown"));
    return orw_dictionary_set(provenance, "gsl", "%s", gsl_version);
}
