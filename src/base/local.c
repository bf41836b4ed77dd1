/* local.c - what lasts until the end of a block. */
#include "local.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

void orw_free(void *address) {
    free(*(void **)address);
}

char *orw_format(char text[ORW_FORMATTED], const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, ORW_FORMATTED, format, arguments);
    va_end(arguments);
    return text;
}

void orw_append(char *text, size_t capacity, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text + strlen(text), capacity - strlen(text), format, arguments);
    va_end(arguments);
}
