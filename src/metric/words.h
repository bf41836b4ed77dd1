/* words.h - what a prompt says, and whether a picture's pixels agree. Private to src/metric. */
#ifndef ORW_METRIC_WORDS_H
#define ORW_METRIC_WORDS_H

#include <stdint.h>

/* Is `word` in the text, as a whole word, in capitals or not? */
bool orw_has_word(const char *text, const char *word);
/* Does rgb[height, width, 3] have every colour and ground that the prompt names? Other words ask for nothing. */
bool orw_shows_colours(const char *prompt, const uint8_t *rgb, int height, int width);

#endif
