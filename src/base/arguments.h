/* arguments.h - the command line of every program, read by a table of options. */
#ifndef ORW_BASE_ARGUMENTS_H
#define ORW_BASE_ARGUMENTS_H

#include "base.h"

/* The values of an option that may be given several times. */
enum { ORW_CLI_MOST_TEXTS = 8192 }; /* two for each column of a table */
typedef struct orw_cli_texts {
    int count;
    const char *texts[ORW_CLI_MOST_TEXTS];
} orw_cli_texts;

/* One option: --NAME, or --NAME VALUE, or --NAME=VALUE. A list ends with a NULL name. */
typedef struct orw_cli_option {
    const char *name; /* with its dashes */
    enum {
        ORW_CLI_SWITCH,
        ORW_CLI_TEXT,
        ORW_CLI_INT,
        ORW_CLI_TEXTS,
        ORW_CLI_MODEL /* a text, through orw_cli_model */
    } type;
    void *value;          /* bool, const char *, int or orw_cli_texts: set when the option is given */
    int minimum, maximum; /* ORW_CLI_INT */
} orw_cli_option;

/* What is left besides the options. */
typedef struct orw_cli_operands {
    int count;
    char **words;
} orw_cli_operands;

/* Reads the options wherever they stand, up to "--", and appends the other words to `operands`, whose `words` has room
 * for argc of them and may be argv + 1. An unknown option is refused with the nearest known one. It reads on after a
 * mistake and returns the first, since the other options may decide who tells of it. */
orw_status orw_cli_parse(int argc, char **argv, const orw_cli_option *options, orw_cli_operands *operands);
/* Where *word is the name of a model (orw_model_locate), it becomes its path, which lives as long as the arguments. */
orw_status orw_cli_model(const char **word);

#endif
