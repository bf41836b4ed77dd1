/* preamble.c - what COMSOL, Fluent and LabVIEW write above their tables becomes comments or empty lines. Every line
 * keeps its number. */
#include "base/text.h"
#include "table.h"

static char *next_line(char *line) {
    line = strchrnul(line, '\n');
    return line + (*line == '\n');
}

static void erase(char *from, const char *to) {
    for (; from < to; from++)
        if (*from != '\n') *from = ' ';
}

/* MATLAB begins comments with %. One such line alone may be a header that begins with "% carbon", and so may
 * a line that has further cells like it. */
static void convert_percent_comments(char *text) {
    if (!begins_with(text, "% ") || !begins_with(next_line(text), "% ")) return;
    for (char *line = text; *line == '%' && strchr(" \n", line[1]); line = next_line(line)) {
        const char *other = memchr(line + 1, '%', strcspn(line + 1, "\n"));
        if (!other || !strchr(",;\t", other[-1])) *line = '#';
    }
}

/* "% Model:", "% Version:" and the like stand above the header. */
static void erase_comsol_settings(char *text) {
    char *header = text;
    if (!begins_with(text, "% Model:") && !begins_with(text, "% Model,")) return;
    while (*next_line(header) == '%') header = next_line(header);
    erase(text, header);
    if (header > text) *header = '#';
}

/* A report file has two titles in quotes, and then ("Iteration" "drag"). */
static void erase_fluent_titles(char *text) {
    char *header = next_line(next_line(text)), *end = strchrnul(header, '\n');
    if (*text != '"' || !begins_with(header, "(\"") || !begins_with(end - 2, "\")")) return;
    erase(text, header + 1);
    end[-1] = ' ';
}

/* Settings of the file and of its channels stand above the names, and many of them are numbers. */
static void erase_labview_settings(char *text) {
    const char *header = begins_with(text, "LabVIEW Measurement") ? strstr(text, "\nX_Value") : NULL;
    if (header) erase(text, header);
}

void orw_preamble_simplify(char *text) {
    erase_comsol_settings(text);
    convert_percent_comments(text);
    erase_fluent_titles(text);
    erase_labview_settings(text);
}
