/* shell.c - quotes a word for a shell. */
#include "shell.h"

#include <string.h>

char *orw_shell_word(char text[ORW_FORMATTED], const char *word) {
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./:,@";
    if (*word && !word[strspn(word, plain)]) return orw_format(text, "%s", word);
    orw_format(text, "'");
    for (; *word; word++) orw_append(text, ORW_FORMATTED, *word == '\'' ? "'\\'%c" : "%c", *word);
    orw_append(text, ORW_FORMATTED, "'");
    return text;
}
