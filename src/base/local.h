/* local.h - objects and texts that last until the end of their block, so that a function can pass a failure on with
 * ORW_CALL whatever it holds. For C with GNU extensions. */
#ifndef ORW_BASE_LOCAL_H
#define ORW_BASE_LOCAL_H

#include "base.h"

/* Before a variable, which must be initialised: destructor(&variable) is called however the block is left. */
#define ORW_LOCAL(destructor) __attribute__((cleanup(destructor)))
void orw_free(void *address); /* the destructor of a pointer from malloc */

/* What printf would print, as a text of the enclosing block; it has room for a path and as much again. */
#define ORW_FORMAT(...) orw_format((char[ORW_FORMATTED]){""}, __VA_ARGS__)
enum { ORW_FORMATTED = 2 * ORW_OUTPUT };
char *orw_format(char text[ORW_FORMATTED], const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prints behind what text[capacity] has, as far as there is room. */
void orw_append(char *text, size_t capacity, const char *format, ...) __attribute__((format(printf, 3, 4)));

#endif
