/* plugin.c - plugin:FILE.so, a shared library of the user's that scores samples (orw/reward_plugin.h). It is loaded,
 * which runs its code, when it is first asked. */
#include <dlfcn.h>
#include <link.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"
#include "external.h"
#include "orw/reward_plugin.h"
#include "parallel/allocation.h"
#include "scores.h"

const orw_option orw_plugin_options[] = {{.key = NULL}}; /* no key of its own */

typedef struct plugin {
    const orw_reward_host *host;
    char path[ORW_PATH];
    void *library, *made; /* library NULL: not loaded yet; made: the plugin's state */
    const orw_plugin_reward *offers;
    orw_trace trace;
} plugin;

/* The plugin whose code is running. It may call exit, which would end this program as if all were done. */
static const char *at_work;

static void tell_who_left(void) {
    if (!at_work) return;
    fprintf(stderr, "orw: error: plugin:%s: it called exit; expected its functions to return\n", at_work);
    _exit(2);
}

static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    plugin *me = self->state = calloc(1, sizeof *me);
    if (!me) return orw_error(ORW_ERR_SYSTEM, "no memory for a plugin");
    me->host = host;
    /* A name without a slash would be looked for among the system's libraries. */
    snprintf(me->path, sizeof me->path, "%s%s", strchr(argument, '/') ? "" : "./", orw_home_expand(argument));
    orw_reward_label_file(me->path, self->label);
    me->trace = orw_trace_of(me->path);
    return orw_reward_digest_files(host, (const char *const[]){me->path, NULL}, self->identity);
}

orw_status orw_plugin_parts(const orw_reward *reward, orw_parts *parts) {
    return orw_parts_add_file(parts, "file", ((const plugin *)reward->state)->path);
}

static orw_status unload(plugin *me, orw_status status) {
    dlclose(me->library);
    me->library = NULL;
    return status;
}

/* The loader maps what the headers promise: the first look at a page that a file which was cut off has not got would
 * end this process without a word. What is no library at all the loader says itself. */
static orw_status check_whole(const char *path) {
    struct stat about;
    ElfW(Ehdr) head;
    ElfW(Phdr) part;
    unsigned long long needed = 0;
    FILE *file = fopen(path, "rb");
    const bool library = file && fstat(fileno(file), &about) == 0 && fread(&head, sizeof head, 1, file) == 1 &&
                         memcmp(head.e_ident, ELFMAG, SELFMAG) == 0 && head.e_phentsize == sizeof part &&
                         fseek(file, (long)head.e_phoff, SEEK_SET) == 0;
    for (int i = 0; library && i < head.e_phnum && fread(&part, sizeof part, 1, file) == 1; i++)
        if (part.p_type == PT_LOAD && part.p_offset + part.p_filesz > needed) needed = part.p_offset + part.p_filesz;
    if (file) fclose(file);
    if (!library || needed <= (unsigned long long)about.st_size) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "plugin:%s: %lld bytes, expected at least the %llu that its headers promise", path,
                     (long long)about.st_size, needed);
}

/* A library that sets the process's locale to the user's must not change how this thread reads and writes numbers. */
static void keep_own_locale(void) {
    const locale_t own = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    if (own) uselocale(own);
}

static orw_status export_columns(const orw_reward_host *host) {
    ORW_LOCAL(orw_free) char *names = NULL;
    ORW_CALL(orw_reward_column_names(host, &names));
    if ((names ? setenv("ORW_COLUMNS", names, 1) : unsetenv("ORW_COLUMNS")) == 0) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "no memory for the names of columns");
}

static orw_status load(plugin *me) {
    static bool watched;
    char name[ORW_PATH + 8];
    snprintf(name, sizeof name, "plugin:%s", me->path);
    ORW_CALL(check_whole(me->path));
    ORW_CALL(orw_trace_check(name, me->path, me->trace));
    ORW_CALL(export_columns(me->host));
    keep_own_locale();
    if (!watched && atexit(tell_who_left) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to load it", name);
    watched = true;
    me->library = dlopen(me->path, RTLD_NOW | RTLD_LOCAL);
    if (!me->library) {
        const char *why = dlerror();
        return orw_error(ORW_ERR_INPUT, "plugin:%s: cannot be loaded: %s", me->path, why ? why : "");
    }
    me->offers = dlsym(me->library, "orw_plugin");
    if (!me->offers)
        return unload(me, orw_error(ORW_ERR_INPUT, "plugin:%s: has no 'orw_plugin', expected one (orw/reward_plugin.h)",
                                    me->path));
    if (me->offers->version != ORW_REWARD_PLUGIN_VERSION || !me->offers->score)
        return unload(me, orw_error(ORW_ERR_INPUT, "plugin:%s: of version %d%s, expected %d and a function score",
                                    me->path, me->offers->version, me->offers->score ? "" : " without a function score",
                                    ORW_REWARD_PLUGIN_VERSION));
    if (me->offers->open && !(me->made = me->offers->open()))
        return unload(me, orw_error(ORW_ERR_INPUT, "plugin:%s: its open failed", me->path));
    return ORW_OK;
}

static void close_plugin(orw_reward *self) {
    plugin *me = self->state;
    if (me && me->library) {
        at_work = me->path;
        if (me->offers->close) me->offers->close(me->made);
        unload(me, ORW_OK);
        at_work = NULL;
    }
    free(me);
    self->state = NULL;
}

static orw_status ask(const plugin *me, const orw_scored *samples, const char *const *captions, const int64_t *index,
                      float *reward) {
    const orw_reward_host *host = me->host;
    const orw_plugin_images images = {.count = samples->count,
                                      .height = host->height,
                                      .width = host->width,
                                      .channels = host->channels,
                                      .pixels = samples->x,
                                      .captions = captions,
                                      .index = index};
    const int failed = me->offers->score(me->made, &images, reward);
    return failed ? orw_error(ORW_ERR_SYSTEM, "plugin:%s: its score returned %d, expected 0", me->path, failed)
                  : ORW_OK;
}

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    plugin *me = self->state;
    const size_t count = (size_t)samples->count;
    char *texts = NULL;
    (void)tape;
    at_work = me->path;
    const orw_binding binding = orw_binding_loosen(); /* for the threads that it starts */
    orw_status status = me->library ? ORW_OK : load(me);
    if (status == ORW_OK) status = orw_reward_captions(me->host, samples, &texts);
    const char **captions = malloc((count + 1) * sizeof *captions), *at = texts;
    int64_t *index = malloc((count + 1) * sizeof *index);
    if (status == ORW_OK && (!captions || !index))
        status = orw_error(ORW_ERR_SYSTEM, "no memory to score %zu samples", count);
    for (size_t i = 0; i < count && status == ORW_OK; i++) {
        index[i] = samples->first + (int64_t)i;
        captions[i] = at;
        if (at) at += strlen(at) + 1;
    }
    if (status == ORW_OK) status = ask(me, samples, texts ? captions : NULL, index, reward);
    orw_binding_restore(&binding);
    at_work = NULL;
    free(index);
    free(captions);
    free(texts);
    return status;
}

const orw_reward_host *orw_plugin_host(const orw_reward *reward) {
    return ((const plugin *)reward->state)->host;
}

static orw_status check(const orw_reward_host *host, const char *argument) {
    return orw_reward_try(&orw_reward_plugin, host, argument);
}

const orw_reward orw_reward_plugin = {.name = "plugin",
                                      .help = "a shared library of yours (orw/reward_plugin.h)",
                                      .argument = "FILE.so",
                                      .check = check,
                                      .open = open,
                                      .score = score,
                                      .close = close_plugin};
