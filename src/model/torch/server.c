/* server.c - starts the Python process of a source, and exchanges arrays with it. */
#include "server.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"
#include "model/torch.h"
#include "parallel/child.h"

enum { DESCRIBE, FORWARD, RECORD, BACKWARD, DECODE, SAVE_LORA, USAGE };
enum { SLOTS = 3 }; /* vectors of weights that the server holds: those of v, v_old and v_ref */

typedef struct request {
    int32_t operation, count, slot, changed; /* whether the slot has other weights than at its last request */
    uint64_t pass, bytes;                    /* names a recorded pass; the size of the arrays' memory */
} request;

/* Memory that the server opens by its path. */
typedef struct shared {
    int file;
    char path[64];
    float *data;
    size_t bytes;
} shared;

static struct server {
    char source[ORW_FORMATTED], name[256];
    orw_child *child;
    orw_dictionary *description;
    size_t P;
    orw_parameter *tensor;
    int tensors;
    shared weights; /* [SLOTS + 1, P]; the last is for gradients, and for the source's own values */
    shared arrays;  /* t[count], conditions[count], and then an argument or its result */
    char *prompts;  /* for the next source, as `list` makes them; NULL: none */
    const float *owner[SLOTS];
    uint64_t used[SLOTS], clock;
} self = {.weights.file = -1, .arrays.file = -1};

/* ---------------------------------------------------------------- shared memory --------------------------------- */

static void unmap(shared *memory) {
    if (memory->data) munmap(memory->data, memory->bytes);
    memory->data = NULL;
    memory->bytes = 0;
}

static orw_status create_shared(shared *memory) {
    memory->file = memfd_create("orw", MFD_CLOEXEC);
    if (memory->file < 0) return orw_error(ORW_ERR_SYSTEM, "%s: no shared memory: %s", self.name, strerror(errno));
    snprintf(memory->path, sizeof memory->path, "/proc/%ld/fd/%d", (long)getpid(), memory->file);
    return ORW_OK;
}

/* It only grows, and keeps its content. */
static orw_status reserve(shared *memory, size_t bytes) {
    struct stat about;
    if (bytes <= memory->bytes) return ORW_OK;
    unmap(memory);
    const bool sized = fstat(memory->file, &about) == 0 &&
                       ((size_t)about.st_size >= bytes || ftruncate(memory->file, (off_t)bytes) == 0);
    void *data = sized ? mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, memory->file, 0) : MAP_FAILED;
    if (data == MAP_FAILED)
        return orw_error(ORW_ERR_SYSTEM, "%s: no shared memory of %zu bytes: %s", self.name, bytes, strerror(errno));
    memory->data = data;
    memory->bytes = bytes;
    return ORW_OK;
}

/* Texts, each with its NUL, and then an empty one. The caller frees them. NULL: no memory. */
static char *list(int count, const char *const *texts) {
    size_t bytes = 1;
    for (int i = 0; i < count; i++) bytes += strlen(texts[i]) + 1;
    char *all = calloc(bytes, 1), *at = all;
    for (int i = 0; i < count && all; i++) at = stpcpy(at, texts[i]) + 1;
    return all;
}

static size_t size_of_list(const char *all) {
    const char *at = all;
    while (*at) at += strlen(at) + 1;
    return (size_t)(at - all) + 1;
}

static orw_status put_list(const char *all) {
    ORW_CALL(reserve(&self.arrays, size_of_list(all) + sizeof(float)));
    memcpy(self.arrays.data, all, size_of_list(all));
    return ORW_OK;
}

/* ---------------------------------------------------------------- the process ----------------------------------- */

void orw_torch_close(void) {
    orw_child_end(&self.child);
    orw_dictionary_destroy(&self.description);
    free(self.tensor);
    for (shared *const *memory = (shared *const[]){&self.weights, &self.arrays, NULL}; *memory; memory++) {
        unmap(*memory);
        if ((*memory)->file >= 0) close((*memory)->file);
    }
    self = (struct server){.weights.file = -1, .arrays.file = -1, .prompts = self.prompts};
}

/* A pass may take any time. */
static orw_status ask(request asked) {
    asked.bytes = self.arrays.bytes;
    return orw_child_ask(self.child, &asked, sizeof asked, 0, NULL, INFINITY);
}

/* In a source tree the package need not be installed. -c would search the working directory first. */
static const char start[] =
    "import sys; sys.path[:] = [*filter(None, sys.path), sys.argv.pop(1)]\n"
    "try: from orw.passes import main\n"
    "except ImportError as error: sys.exit(f'{error} in {sys.executable}; expected a Python with PyTorch "
    "and the package orw, which python.interpreter or the variable ORW_PYTHON names')\n"
    "main(*sys.argv[1:])";

void orw_torch_use_interpreter(const char *python) {
    if (python) setenv("ORW_PYTHON", orw_home_expand(python), 1);
}

orw_status orw_torch_use_prompts(int count, const char *const *prompts) {
    char *all = list(count, prompts);
    if (!all) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", count);
    const char *earlier = self.prompts ? self.prompts : "";
    if (size_of_list(all) != size_of_list(earlier) || memcmp(all, earlier, size_of_list(all)) != 0) orw_torch_close();
    free(self.prompts);
    self.prompts = all;
    return ORW_OK;
}

static orw_status start_server(void) {
    char *python = getenv("ORW_PYTHON"), *package = ORW_FORMAT("%s/python", orw_source_directory());
    char *words[] = {"/usr/bin/env",
                     python && *python ? python : "python3",
                     "-c",
                     (char *)start,
                     package,
                     self.source,
                     self.weights.path,
                     self.arrays.path,
                     NULL};
    enum { FIRST_OWN = 5 };
    const char *caller = orw_child_caller(self.source);
    ORW_CALL(create_shared(&self.weights));
    ORW_CALL(create_shared(&self.arrays));
    ORW_CALL(put_list(self.prompts ? self.prompts : ""));
    return orw_child_start(
        &(orw_child_command){.name = self.name, .words = words + (caller ? FIRST_OWN : 0), .caller = caller},
        &self.child);
}

/* Four numbers for each, with blanks between the tensors. */
static orw_status read_tensors(const char *text) {
    size_t count = 1;
    for (const char *at = text; *at; at++) count += *at == ' ';
    if (!(self.tensor = calloc(count, sizeof *self.tensor)))
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for the shapes of %zu parameters", self.name, count);
    for (int length = 0; (size_t)self.tensors < count; self.tensors++, text += length) {
        orw_parameter *one = &self.tensor[self.tensors];
        one->rank = 2;
        if (sscanf(text, "%zu,%zu,%d,%d%n", &one->offset, &one->count, &one->shape[0], &one->shape[1], &length) != 4)
            return orw_error(ORW_ERR_INPUT,
                             "%s: found no shapes of parameters, expected the package orw of this version", self.name);
    }
    return ORW_OK;
}

/* The server writes keys and values, each with its NUL, and an empty key. */
static orw_status read_description(void) {
    struct stat about;
    int parameters = 0;
    ORW_CALL(ask((request){.operation = DESCRIBE}));
    ORW_CALL(orw_dictionary_create(&self.description));
    if (fstat(self.arrays.file, &about) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: %s", self.name, strerror(errno));
    ORW_CALL(reserve(&self.arrays, (size_t)about.st_size + 2));
    for (const char *key = (const char *)self.arrays.data, *value; *key; key = value + strlen(value) + 1) {
        value = key + strlen(key) + 1;
        ORW_CALL(orw_dictionary_set(self.description, key, "%s", value));
    }
    ORW_CALL(orw_dictionary_int(self.description, "parameters", 0, &parameters));
    ORW_CALL(read_tensors(orw_dictionary_get(self.description, "tensors") ?: ""));
    self.P = (size_t)parameters;
    return reserve(&self.weights, (SLOTS + 1) * self.P * sizeof(float));
}

orw_status orw_torch_open(const char *source) {
    static bool ends_at_exit;
    source = orw_home_expand(source);
    if (self.description && strcmp(self.source, source) == 0) return ORW_OK;
    orw_torch_close();
    if (!ends_at_exit) ends_at_exit = atexit(orw_torch_close) == 0;
    orw_format(self.source, "%s", source);
    snprintf(self.name, sizeof self.name, "%s", source);
    orw_status status = start_server();
    if (status == ORW_OK) status = read_description();
    if (status != ORW_OK) orw_torch_close();
    return status;
}

const orw_parameter *orw_torch_tensors(int *count) {
    *count = self.tensors;
    return self.tensor;
}

const orw_dictionary *orw_server_description(void) {
    return self.description;
}

/* ---------------------------------------------------------------- requests -------------------------------------- */

orw_status orw_server_base_values(float *values) {
    ORW_CALL(ask((request){.operation = DESCRIBE}));
    memcpy(values, self.weights.data + SLOTS * self.P, self.P * sizeof *values);
    return ORW_OK;
}

orw_status orw_torch_save_lora(const char *source, const char *policy, const char *file) {
    ORW_LOCAL(orw_free) char *paths = list(2, (const char *const[]){policy, file});
    if (!paths) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", file);
    ORW_CALL(orw_torch_open(source));
    ORW_CALL(put_list(paths));
    return ask((request){.operation = SAVE_LORA});
}

/* A server that has failed says so at its next pass. */
orw_usage orw_torch_usage(void) {
    orw_usage usage = {0};
    if (self.description && ask((request){.operation = USAGE}) == ORW_OK)
        memcpy(&usage, self.arrays.data, sizeof usage);
    return usage;
}

/* A vector keeps its slot, and a new one takes the slot that has rested longest. Comparing costs a small part of any
 * pass, and needs no word from whatever changes weights. */
static request with_weights(request asked, const float *values) {
    for (int s = 0; s < SLOTS && self.owner[asked.slot] != values; s++)
        if (self.owner[s] == values || self.used[s] < self.used[asked.slot]) asked.slot = s;
    float *slot = self.weights.data + (size_t)asked.slot * self.P;
    asked.changed = !self.owner[asked.slot] || memcmp(slot, values, self.P * sizeof *values) != 0;
    if (asked.changed) memcpy(slot, values, self.P * sizeof *values);
    self.owner[asked.slot] = values;
    self.used[asked.slot] = ++self.clock;
    return asked;
}

/* Fills the arrays' memory, with room for a result of `size` numbers a sample at *result. */
static orw_status put(const orw_server_batch *batch, size_t size, const float **result) {
    const size_t count = (size_t)batch->count;
    ORW_CALL(reserve(&self.arrays, count * (2 + (size > batch->D ? size : batch->D)) * sizeof(float)));
    if (batch->t) memcpy(self.arrays.data, batch->t, count * sizeof(float));
    if (batch->conditions) memcpy(self.arrays.data + count, batch->conditions, count * sizeof(int));
    *result = memcpy(self.arrays.data + 2 * count, batch->x, count * batch->D * sizeof(float));
    return ORW_OK;
}

orw_status orw_server_forward(const orw_server_batch *batch, const float *values, bool record, float *out) {
    const float *result;
    ORW_CALL(put(batch, batch->D, &result));
    ORW_CALL(ask(with_weights(
        (request){.operation = record ? RECORD : FORWARD, .count = batch->count, .pass = (uintptr_t)out}, values)));
    memcpy(out, result, (size_t)batch->count * batch->D * sizeof *out);
    return ORW_OK;
}

orw_status orw_server_backward(int count, size_t D, const float *values, const float *out, const float *gradient,
                               float *grads) {
    const float *unused, *found = self.weights.data + SLOTS * self.P;
    request asked = {.operation = BACKWARD, .count = count, .pass = (uintptr_t)out};
    while (asked.slot < SLOTS - 1 && self.owner[asked.slot] != values) asked.slot++;
    ORW_CALL(put(&(orw_server_batch){.count = count, .D = D, .x = gradient}, D, &unused));
    ORW_CALL(ask(asked));
    for (size_t k = 0; k < self.P; k++) grads[k] += found[k];
    return ORW_OK;
}

orw_status orw_server_decode(const orw_server_batch *batch, size_t size, float *samples) {
    const float *result;
    ORW_CALL(put(batch, size, &result));
    ORW_CALL(ask((request){.operation = DECODE, .count = batch->count}));
    memcpy(samples, result, (size_t)batch->count * size * sizeof *samples);
    return ORW_OK;
}
