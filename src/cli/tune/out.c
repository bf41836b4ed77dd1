/* out.c - takes --out for one command, and makes sure that nothing of the user's is overwritten there. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/home.h"
#include "base/textfile.h"
#include "tune.h"

/* ---------------------------------------------------------------- locks ----------------------------------------- */

/* Without locks in the file system, the run warns. Ranks that were just killed may have a second to live. */
static orw_status lock_file(const char *out, const char *path, int flags, int *file) {
    const double patience = 2, began = orw_seconds();
    *file = open(path, flags | O_RDWR | O_CLOEXEC, 0666);
    if (*file < 0 && !(flags & O_CREAT)) return ORW_OK;
    if (*file < 0)
        return orw_error(ORW_ERR_INPUT, "%s: %s; expected a directory that can be written", out, strerror(errno));
    for (; flock(*file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; usleep(50000))
        if (orw_seconds() - began >= patience)
            return orw_error(ORW_ERR_INPUT,
                             "%s: another program is at work there; expected it to end, or another --out", out);
    return ORW_OK;
}

void orw_tune_unlock(int *lock) {
    if (*lock >= 0) close(*lock);
    *lock = -1;
}

orw_status orw_tune_lock(const char *out, bool create, int *lock) {
    ORW_LOCAL(orw_tune_unlock) int experiment = -1;
    if (*lock >= 0) return ORW_OK;
    if (create) ORW_CALL(orw_make_directories(out));
    ORW_CALL(lock_file(out, ORW_FORMAT("%s/" TUNE_LOCK, out), create ? O_CREAT : 0, lock));
    /* Jobs that `orw submit` or `orw run` has started from tune.conf hold only this one. */
    return lock_file(out, ORW_FORMAT("%s/tune/.lock", out), 0, &experiment);
}

/* ---------------------------------------------------------------- the user's files ------------------------------ */

#define REPORT_FILES "report.html|claims.tsv|verdicts.tsv|times.tsv"

static bool begins_with(const char *path, const char *start) {
    char text[256] = "";
    FILE *file = orw_open_plain(path);
    const bool same = file && fread(text, 1, strlen(start), file) == strlen(start) && strcmp(text, start) == 0;
    if (file) fclose(file);
    return same;
}

static const char *files_written(const tune_settings *settings) {
    return settings->table  ? "tune.conf|policy.h5|samples.h5|best.csv|" REPORT_FILES
           : settings->lora ? "tune.conf|policy.h5|samples.h5|before-after.png|" TUNE_LORA "|" REPORT_FILES
                            : "tune.conf|policy.h5|samples.h5|before-after.png|" REPORT_FILES;
}

/* The real path of something whose last components may not exist yet. */
static char *resolve(const char *path, char real[ORW_FORMATTED]) {
    ORW_LOCAL(orw_free) char *found = realpath(*path ? path : ".", NULL);
    if (found || !*path) return orw_format(real, "%s", found ? found : "");
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    resolve(slash == path ? "/" : ORW_FORMAT("%.*s", slash ? (int)(slash - path) : 0, path), real);
    if (strcmp(name, "..") == 0 && strrchr(real, '/'))
        *strrchr(real, '/') = '\0';
    else if (*name && strcmp(name, ".") != 0)
        orw_append(real, ORW_FORMATTED, "/%s", name);
    return real;
}

/* The rest of `path`, if it is the folder or lies in it; else NULL. */
static const char *within(const char *folder, const char *path) {
    const size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
    if (strncmp(path, folder, length) != 0 || (path[length] && path[length] != '/')) return NULL;
    return path + length + (path[length] == '/');
}

#define RESOLVE(path) resolve(orw_home_expand(path), (char[ORW_FORMATTED]){""})

static orw_status check_input(const tune_request *request, const tune_settings *settings, const char *path) {
    const char *name = within(RESOLVE(request->out), RESOLVE(path));
    if (!name || !orw_file_exists(orw_home_expand(path))) return ORW_OK;
    if (!orw_is_choice(files_written(settings), name) && !within("tune/runs", name) && !within("tune/base", name) &&
        !(settings->diffusion && within(TUNE_PIPELINE, name)))
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: is an input, which the results would replace; expected a copy, or another --out", path);
}

static orw_status check_inputs(const tune_request *request, const tune_settings *settings) {
    static const char *const keys[] = {"data.set",     "data.test", "base.init",   "autoencoder.init", "pretrain.start",
                                       "reward.files", "sd3.model", "sd3.decoder", "sd3.prompts"};
    for (size_t k = 0; k < sizeof keys / sizeof *keys; k++) {
        const char *at = orw_dictionary_get(settings->keys, keys[k]);
        if (at && strncmp(at, "table:", 6) == 0) at += 6;
        if (at) ORW_CALL(check_input(request, settings, at));
        for (const char *end; at && *at; at = end + (*end == ',')) {
            end = orw_text_find_unquoted(at, ',');
            char *item = orw_text_item(ORW_FORMAT("%.*s", (int)(end - at), at)), *inside = strstr(item, ":/");
            if (inside) *inside = '\0'; /* FILE.h5:/SET */
            ORW_CALL(check_input(request, settings, item));
        }
    }
    return ORW_OK;
}

/* Hidden folders are not read. */
static orw_status check_pictures(const tune_request *request, const tune_settings *settings) {
    const char *data = orw_dictionary_get(settings->keys, "data.set");
    if (!data || strncmp(data, "folder:", 7) != 0) return ORW_OK;
    const char *name = within(RESOLVE(data + 7), RESOLVE(request->out));
    if (!name || *name == '.' || strstr(name, "/.")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "--out: found %s, where results would count as pictures; expected a folder outside %s",
                     request->out, data + 7);
}

/* `orw report` may have been there for another experiment. */
static orw_status check_foreign_files(const char *out, const tune_settings *settings) {
    if (begins_with(ORW_FORMAT("%s/tune.conf", out), TUNE_HEADING)) return ORW_OK;
    const bool used = orw_file_exists(ORW_FORMAT("%s/tune/experiment.tsv", out));
    const bool reported =
        orw_file_exists(ORW_FORMAT("%s/verdicts.tsv", out)) && orw_file_exists(ORW_FORMAT("%s/claims.tsv", out));
    for (char *rest = ORW_FORMAT("%s", files_written(settings)), *name; !used && (name = strsep(&rest, "|"));)
        if (orw_file_exists(ORW_FORMAT("%s/%s", out, name)) && !(reported && orw_is_choice(REPORT_FILES, name)))
            return orw_error(
                ORW_ERR_INPUT,
                "%s/%s: was not written by orw tune, which would replace it; expected it moved, or another "
                "--out",
                out, name);
    return ORW_OK;
}

orw_status orw_tune_check_out(const tune_request *request, const tune_settings *settings) {
    ORW_CALL(check_inputs(request, settings));
    ORW_CALL(check_pictures(request, settings));
    return check_foreign_files(request->out, settings);
}
