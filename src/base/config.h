/* config.h - what the parts of the configuration share; private to base. */
#ifndef ORW_BASE_CONFIG_H
#define ORW_BASE_CONFIG_H

#include "config_defaults.h"
#include "config_lines.h"

enum { ORW_CONFIG_LINE = 4096 }; /* bytes that hold a name and a value, unless its key declares a maximum */

typedef struct setting {
    const orw_option *option;
    const char *preset;       /* its newest default in this program */
    const orw_option *former; /* its first row of ORW_FORMER_DEFAULT; NULL: none */
    char *text;               /* the value in canonical form */
    int line;                 /* where the file being read gave it; 0: not yet */
    bool set;                 /* by orw_config_set */
    bool deferred;            /* by orw_config_defer */
    bool assigned;            /* by any file or call, also in the configuration that this one was derived from */
} setting;

struct orw_config {
    setting *settings; /* in order of declaration */
    int count;
    int edition;            /* of the defaults */
    orw_config_alias alias; /* NULL: none */
    const void *alias_context;
    orw_config_line **lines;
    int line_count;
    const char *quoted; /* see orw_config_quoted */
};

/* Checks `value` against the option and makes its canonical text (caller frees): equal values have equal texts.
 * `origin` is where the value comes from: "file:line" or "--set". */
orw_status orw_config_parse(const orw_option *option, const char *origin, const char *value, char **canonical);
/* What the option accepts: "a real in [0, 1]". */
void orw_config_expectation(const orw_option *option, char *text, size_t capacity);
setting *orw_config_find(const orw_config *config, const char *key); /* NULL: not declared */
void orw_config_remove_line(orw_config *config, int i);              /* of config->lines */

/* Where the comment of a line begins, or else the line's end. */
char *orw_config_comment(char *line);
/* Refuses, or warns of, a comment that may be meant as a part of the value; `comment` points into `value`. */
orw_status orw_config_check_comment(const orw_option *option, const char *origin, const char *value,
                                    const char *comment);
/* Would the value come back changed from a file in which it stands without quotes? */
bool orw_config_needs_quotes(const char *value);
/* quoted[capacity]: the value between double quotes, its own doubled. False: it is cut. */
bool orw_config_quote(const char *value, char *quoted, size_t capacity);

#endif
