/* named.c - from a model's name to its file or folder. */
#include "named.h"
#include "home.h"

#include <ctype.h>
#include <string.h>
#include <sys/stat.h>

#include "downloads.h"
#include "local.h"

bool orw_model_is_bare_name(const char *text) {
    for (const char *c = text; *c; c++)
        if (!isalnum((unsigned char)*c) && *c != '-' && *c != '_') return false;
    return *text;
}

/* OWNER/NAME, as the Hugging Face Hub names a repository. */
static bool is_repository(const char *text) {
    const char *slash = strchr(text, '/');
    return slash && isalnum((unsigned char)*text) && isalnum((unsigned char)slash[1]) && !strchr(slash + 1, '/');
}

static bool is_folder(const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

static bool find(const char *name, const char *ending, bool (*is)(const char *), char path[ORW_OUTPUT]) {
    char below[ORW_OUTPUT];
    if (snprintf(below, sizeof below, "models/%s%s", name, ending) >= (int)sizeof below) return false;
    for (int i = 0; orw_data_place(i, below, path, ORW_OUTPUT); i++)
        if (is(path)) return true;
    return false;
}

static bool find_model(const char *name, char path[ORW_OUTPUT]) {
    return find(name, ".h5", orw_file_exists, path) || find(name, "", is_folder, path);
}

/* data/fetch knows a name by its list of files. */
static bool can_be_fetched(const char *name) {
    char list[ORW_OUTPUT];
    return find(name, ".files", orw_file_exists, list);
}

static orw_status refuse_unfetched(const char *name) {
    return orw_error(ORW_ERR_INPUT,
                     "%s: this model is not there yet: `data/fetch %s` gets it (installed: `orw fetch %s`)", name, name,
                     name);
}

orw_status orw_model_by_name(const char *name, char path[ORW_OUTPUT]) {
    char places[3 * ORW_OUTPUT];
    if (find_model(name, path)) return ORW_OK;
    if (can_be_fetched(name)) return refuse_unfetched(name);
    orw_data_places("models", places, sizeof places);
    return orw_error(ORW_ERR_INPUT, "%s.h5: not found: expected it in one of %s", name, places);
}

/* A folder of pictures may be called like a model; a model's own has one of these. */
static bool holds_model(const char *folder) {
    static const char *const signs[] = {
        "config.json", "model_index.json", "adapter_config.json", "pytorch_lora_weights.safetensors",
        "unet",        "transformer"};
    char path[ORW_OUTPUT];
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (snprintf(path, sizeof path, "%s/%s", folder, signs[i]) < (int)sizeof path && orw_file_exists(path))
            return true;
    return false;
}

/* models--OWNER--NAME in the cache of Hugging Face holds a folder for each revision; refs/main names the newest. */
static orw_status find_snapshot(const char *folder, char path[ORW_OUTPUT]) {
    char revision[65] = "";
    FILE *file = fopen(ORW_FORMAT("%s/refs/main", folder), "r");
    const bool named = file && fscanf(file, "%64[0-9a-zA-Z]", revision) == 1;
    if (file) fclose(file);
    if (named && snprintf(path, ORW_OUTPUT, "%s/snapshots/%s", folder, revision) < ORW_OUTPUT && is_folder(path))
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: a cache of Hugging Face without a main revision, expected a folder in its snapshots/",
                     folder);
}

static bool is_cache(const char *folder) {
    return is_folder(ORW_FORMAT("%s/snapshots", folder)) &&
           (is_folder(ORW_FORMAT("%s/blobs", folder)) || is_folder(ORW_FORMAT("%s/refs", folder)));
}

/* Rather than a mistyped path: OWNER is nothing here, and NAME has no ending of a file. */
static bool means_repository(const char *text) {
    static const char *const endings[] = {".h5", ".hdf5", ".safetensors", ".json", ".npy", ".npz", ".txt",
                                          ".pt", ".pth",  ".ckpt",        ".bin",  ".png", ".tsv", ".conf"};
    const char *ending = strrchr(text, '.');
    for (size_t i = 0; ending && i < sizeof endings / sizeof *endings; i++)
        if (strcmp(ending, endings[i]) == 0) return false;
    return is_repository(text) && !orw_file_exists(ORW_FORMAT("%.*s", (int)strcspn(text, "/"), text));
}

bool orw_model_is_download(const char *text) {
    return orw_model_is_bare_name(text) ? can_be_fetched(text) : means_repository(text);
}

/* The Hub allows no -- within an owner or a name. */
static void name_cached_repository(const char *path, orw_download *origin) {
    for (const char *owner = path; (owner = strstr(owner, "models--"));) {
        owner += strlen("models--");
        const char *dashes = strstr(owner, "--"), *end = owner + strcspn(owner, "/");
        if (dashes && dashes < end && is_cache(ORW_FORMAT("%.*s", (int)(end - path), path)))
            snprintf(origin->repository, sizeof origin->repository, "%.*s/%.*s", (int)(dashes - owner), owner,
                     (int)(end - dashes - 2), dashes + 2);
    }
}

orw_download orw_model_origin(const char *text) {
    orw_download origin = {"", ""};
    char list[ORW_OUTPUT], line[512];
    if (means_repository(text)) snprintf(origin.repository, sizeof origin.repository, "%s", text);
    name_cached_repository(orw_home_expand(text), &origin);
    FILE *file = orw_model_is_bare_name(text) && find(text, ".files", orw_file_exists, list) ? fopen(list, "r") : NULL;
    while (file && fgets(line, sizeof line, file))
        if (sscanf(line, "repository %255s", origin.repository) != 1) sscanf(line, "licence %63s", origin.licence);
    if (file) fclose(file);
    return origin;
}

orw_status orw_model_locate(const char *text, char path[ORW_OUTPUT]) {
    text = orw_home_expand(text);
    const bool here = is_folder(text) ? holds_model(text) : orw_file_exists(text);
    if (!here && (orw_model_is_bare_name(text) || is_repository(text))) {
        if (find_model(text, path)) return ORW_OK;
        if (can_be_fetched(text)) return refuse_unfetched(text);
    }
    if (!here && is_cache(text)) return find_snapshot(text, path);
    if (!here && means_repository(text))
        return orw_error(ORW_ERR_INPUT,
                         "%s: no such folder, and no model of that name: `data/fetch %s` gets it (installed: `orw "
                         "fetch %s`)",
                         text, text, text);
    if (snprintf(path, ORW_OUTPUT, "%s", text) < ORW_OUTPUT) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "found a path of %zu characters, expected fewer than %d", strlen(text), ORW_OUTPUT);
}

orw_status orw_model_folder(const char *text, char path[ORW_OUTPUT]) {
    ORW_CALL(orw_model_locate(text, path));
    if (is_folder(path)) return ORW_OK;
    if (orw_file_exists(path)) return orw_error(ORW_ERR_INPUT, "%s: a file, expected a model's folder", path);
    return orw_error(ORW_ERR_INPUT, "%s: no such folder, and no model of that name (`data/fetch %s` %s)", text,
                     is_repository(text) ? text : "--help", is_repository(text) ? "gets it" : "lists the names");
}
