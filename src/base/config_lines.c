/* config_lines.c - the lines of sections that the user names. */
#include <stdlib.h>
#include <string.h>

#include "config.h"

enum { MOST_LINES = 4096 };

static int index_of(const orw_config *config, const char *section, const char *name) {
    int i = 0;
    for (; i < config->line_count; i++)
        if (strcmp(config->lines[i]->name, name) == 0 && strcmp(config->lines[i]->section, section) == 0) break;
    return i;
}

const orw_config_line *orw_config_line_at(const orw_config *config, int i) {
    return i < config->line_count ? config->lines[i] : NULL;
}

const orw_config_line *orw_config_line_find(const orw_config *config, const char *section, const char *name) {
    return orw_config_line_at(config, index_of(config, section, name));
}

/* One allocation: the texts stand behind the line. */
static orw_config_line *copy_of(orw_config_line line) {
    const char **texts[] = {&line.section, &line.name, &line.value, &line.origin};
    size_t size = sizeof line;
    for (int i = 0; i < 4; i++) size += strlen(*texts[i]) + 1;
    orw_config_line *copy = malloc(size);
    if (!copy) return NULL;
    char *at = (char *)(copy + 1);
    for (int i = 0; i < 4; i++, at += strlen(at) + 1) *texts[i] = strcpy(at, *texts[i]);
    *copy = line;
    return copy;
}

orw_status orw_config_keep(orw_config *config, orw_config_line line) {
    const orw_option any_line = {.key = line.name, .type = ORW_TEXT};
    char *value;
    if (*line.name && !orw_config_line_find(config, line.section, ""))
        ORW_CALL(orw_config_keep(config, (orw_config_line){line.section, "", "", line.origin, line.in_file}));
    const int i = index_of(config, line.section, line.name);
    if (i == MOST_LINES)
        return orw_error(ORW_ERR_INPUT, "%s: found more than %d lines in sections like [%s], expected fewer",
                         line.origin, MOST_LINES, line.section);
    ORW_CALL(orw_config_parse(&any_line, line.origin, line.value, &value));
    line.value = value;
    if (!config->lines) config->lines = calloc(MOST_LINES, sizeof *config->lines);
    orw_config_line *copy = config->lines ? copy_of(line) : NULL;
    free(value);
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for the line", line.origin);
    if (i < config->line_count) free(config->lines[i]);
    config->line_count += i == config->line_count;
    config->lines[i] = copy;
    return ORW_OK;
}

void orw_config_remove_line(orw_config *config, int i) {
    orw_config_line **at = &config->lines[i];
    free(*at);
    memmove(at, at + 1, (size_t)(--config->line_count - i) * sizeof *at);
}

/* From the end: `section` may be the text of the head, which comes first. */
void orw_config_forget(orw_config *config, const char *section, const char *name) {
    const int head = index_of(config, section, "");
    for (int i = config->line_count - 1; i >= head; i--) {
        const orw_config_line *line = config->lines[i];
        if (strcmp(line->section, section) == 0 && (!name || strcmp(line->name, name) == 0))
            orw_config_remove_line(config, i);
    }
}
