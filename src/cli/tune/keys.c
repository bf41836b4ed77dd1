/* keys.c - reads and writes configuration files without knowing their keys. */
#include <stdlib.h>
#include <string.h>

#include "tune.h"

static orw_status collect_key(const void *keys, orw_config *config, const char *origin, const char *key,
                              const char *value, bool *taken) {
    (void)config, (void)origin;
    *taken = *key != '\0';
    const bool section = !*taken || key[strlen(key) - 1] == '.';
    return section ? ORW_OK : orw_dictionary_set((orw_dictionary *)keys, key, "%s", value + strspn(value, " \t"));
}

static orw_status create_collector(orw_dictionary *keys, orw_config **config) {
    static const orw_option *const no_tables[] = {NULL};
    ORW_CALL(orw_config_create(config, no_tables));
    orw_config_set_alias(*config, collect_key, keys);
    return ORW_OK;
}

orw_status orw_tune_read_keys(const char *path, orw_dictionary *keys) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_CALL(create_collector(keys, &config));
    return orw_config_read(config, path);
}

orw_status orw_tune_assign_keys(const orw_cli_texts *assignments, orw_dictionary *keys) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_CALL(create_collector(keys, &config));
    for (int i = 0; i < assignments->count; i++) ORW_CALL(orw_config_set(config, assignments->texts[i]));
    return ORW_OK;
}

void orw_tune_print_key(FILE *out, const char *name, const char *value) {
    const char *quote = strpbrk(value, "#;\"'") ? "\"" : "";
    fprintf(out, "%s = %s", name, quote);
    for (; *value; value++) {
        if (*value == '"') fputc('"', out);
        fputc(*value, out);
    }
    fprintf(out, "%s\n", quote);
}

static void print_keys(FILE *out, const orw_dictionary *keys, bool of_group) {
    static const char group[] = "run.main.";
    for (int i = 0; i < orw_dictionary_size(keys); i++) {
        const char *key, *value;
        orw_dictionary_at(keys, i, &key, &value);
        if ((strncmp(key, group, strlen(group)) == 0) == of_group)
            orw_tune_print_key(out, of_group ? key + strlen(group) : key, value);
    }
}

orw_status orw_tune_write_keys(const char *path, const tune_settings *settings) {
    ORW_LOCAL(orw_free) char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    fputs(TUNE_HEADING " on every call. To change it, give a copy to `orw run`.\n", out);
    print_keys(out, settings->keys, false);
    fputs("\n[run.main]\n", out);
    print_keys(out, settings->keys, true);
    fprintf(out, "\n%s", settings->record);
    if (fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    return orw_replace_file(path, text, size);
}
