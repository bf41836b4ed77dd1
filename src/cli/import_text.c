/* import_text.c - the text encoders and tokenizers of a Stable Diffusion 3 go beside its model file, in diffusers'
 * layout. Weights are hard links where the file system allows: no room is taken, and the download may be removed. */
#include "prompts.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/pretrained.h"

enum { PATH = ORW_OUTPUT + 512 };
static const char MARK[] = "made-by-orw-import"; /* only a folder with this file is ever replaced */

static const char *join(char path[PATH], const char *folder, const char *name) {
    snprintf(path, PATH, "%.*s/%.256s", ORW_OUTPUT + 128, folder, name);
    return path;
}

/* ---------------------------------------------------------------- what is taken --------------------------------- */

static orw_status check_encoders(const orw_text_encoders *encoders) {
    const orw_prompt_list any = {.count = 1, .text = (const char *[]){"a"}};
    orw_comm *alone = NULL;
    orw_network *table;
    float *values;
    ORW_CALL(orw_comm_alone(&alone));
    const orw_status status = orw_prompts_prepare(alone, encoders, &any, &table, &values, NULL);
    free(values);
    orw_network_destroy(&table);
    orw_comm_end(&alone, ORW_OK);
    return status;
}

static orw_status choose(const char *folder, const char *which, const char *out, orw_text_encoders *taken) {
    char place[ORW_OUTPUT], path[PATH];
    orw_text_encoders_beside(out, place);
    if (orw_file_exists(place) && !orw_file_exists(join(path, place, MARK)))
        return orw_error(ORW_ERR_INPUT, "%s: is there, and not from orw import; expected another name for %s", place,
                         out);
    snprintf(taken->folder, sizeof taken->folder, "%s", folder);
    taken->t5 = which ? strcmp(which, "all") == 0 : orw_file_exists(join(path, folder, "text_encoder_3"));
    return check_encoders(taken);
}

orw_status orw_cli_text_choose(const char *folder, const char *which, const char *out, orw_text_encoders *taken) {
    char path[PATH];
    *taken = (orw_text_encoders){.t5_tokens = ORW_T5_TOKENS};
    if (which ? strcmp(which, "none") == 0 : !orw_file_exists(join(path, folder, "text_encoder"))) return ORW_OK;
    if (which && strcmp(which, "all") != 0 && strcmp(which, "clip") != 0)
        return orw_error(ORW_ERR_INPUT, "--encoders: '%s', expected all, clip or none", which);
    const orw_status status = choose(folder, which, out, taken);
    if (status == ORW_OK || which) return status;
    orw_warn("no text encoders are taken%s: %s", taken->t5 ? " (--encoders clip does without T5)" : "",
             orw_error_text());
    *taken->folder = '\0';
    return ORW_OK;
}

/* ---------------------------------------------------------------- files ----------------------------------------- */

static orw_status copy(const char *from, const char *to) {
    char block[1 << 16];
    FILE *in = orw_open_plain(from);
    if (!in) return ORW_ERR_INPUT;
    FILE *out = fopen(to, "wbx");
    bool good = out;
    for (size_t count; good && (count = fread(block, 1, sizeof block, in));) good = fwrite(block, count, 1, out) == 1;
    good = good && !ferror(in) && fflush(out) == 0 && fsync(fileno(out)) == 0;
    if (out && fclose(out) != 0) good = false;
    const int reason = errno;
    fclose(in);
    if (good) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot be copied to %s: %s (--encoders none does without)", from, to,
                     strerror(reason));
}

/* Only the variant that is read: a download may have several. */
static orw_status take_weights(const char *from, const char *to) {
    orw_safetensors *file = NULL;
    orw_status status = orw_pretrained_open(from, &file);
    for (int i = 0; status == ORW_OK && i < orw_safetensors_files(file); i++) {
        const char *source = orw_safetensors_file(file, i);
        char target[PATH];
        if (linkat(AT_FDCWD, source, AT_FDCWD, join(target, to, basename(source)), AT_SYMLINK_FOLLOW) != 0)
            status = copy(source, target);
    }
    orw_safetensors_close(&file);
    return status;
}

static bool is_setting(const char *name) {
    const char *dot = strrchr(name, '.');
    return *name != '.' && dot && (strcmp(dot, ".json") == 0 || strcmp(dot, ".txt") == 0 || strcmp(dot, ".model") == 0);
}

static orw_status take_part(const char *folder, const char *aside, const char *part) {
    char from[PATH], to[PATH], source[PATH], target[PATH];
    ORW_CALL(orw_make_directories(join(to, aside, part)));
    DIR *list = opendir(join(from, folder, part));
    if (!list) return orw_error(ORW_ERR_INPUT, "%s: cannot be listed: %s", from, strerror(errno));
    orw_status status = ORW_OK;
    for (const struct dirent *entry; status == ORW_OK && (entry = readdir(list));)
        if (is_setting(entry->d_name))
            status = copy(join(source, from, entry->d_name), join(target, to, entry->d_name));
    closedir(list);
    return status == ORW_OK && strstr(part, "text_encoder") ? take_weights(from, to) : status;
}

static int remove_one(const char *path, const struct stat *about, int kind, struct FTW *where) {
    (void)about, (void)kind, (void)where;
    return remove(path);
}

/* work/new becomes `place`, and what was there work/old. */
static orw_status fill_and_swap(const orw_text_encoders *taken, const char *work, const char *place) {
    static const char *const parts[] = {"transformer", "text_encoder",   "tokenizer",   "text_encoder_2",
                                        "tokenizer_2", "text_encoder_3", "tokenizer_3", NULL};
    char fresh[PATH], old[PATH], path[PATH];
    join(fresh, work, "new");
    join(old, work, "old");
    for (const char *const *part = parts; *part; part++)
        if (taken->t5 || !strstr(*part, "_3")) ORW_CALL(take_part(taken->folder, fresh, *part));
    ORW_CALL(orw_replace_file(join(path, fresh, MARK), "\n", 1));
    if ((rename(place, old) == 0 || errno == ENOENT) && rename(fresh, place) == 0) return ORW_OK;
    const int reason = errno;
    rename(old, place);
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot be replaced: %s", place, strerror(reason));
}

orw_status orw_cli_text_take(const orw_text_encoders *taken, const char *out) {
    char place[ORW_OUTPUT], work[PATH];
    orw_text_encoders_beside(out, place);
    if (!*taken->folder) {
        if (orw_file_exists(join(work, place, MARK)))
            orw_warn("%s is from an earlier import, and will read the prompts of %s", place, out);
        return ORW_OK;
    }
    snprintf(work, sizeof work, "%s.partial-XXXXXX", place);
    if (!mkdtemp(work)) return orw_error(ORW_ERR_SYSTEM, "%s: cannot be made: %s", place, strerror(errno));
    const orw_status status = fill_and_swap(taken, work, place);
    nftw(work, remove_one, 8, FTW_DEPTH | FTW_PHYS);
    if (status == ORW_OK) printf("%s: text encoders, two CLIPs %s\n", place, taken->t5 ? "and T5" : "without T5");
    return status;
}
