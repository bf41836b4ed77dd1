/* shell.h - users' text in commands that are printed to be pasted. */
#ifndef ORW_BASE_SHELL_H
#define ORW_BASE_SHELL_H

#include "local.h"

/* What a shell reads as this one word, as a text of the enclosing block. It has quotes only where it needs them. */
#define ORW_SHELL_WORD(word) orw_shell_word((char[ORW_FORMATTED]){""}, word)
char *orw_shell_word(char text[ORW_FORMATTED], const char *word);

#endif
