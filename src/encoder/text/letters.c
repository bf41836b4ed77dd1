/* letters.c - what tokenizers ask of Unicode. */
#include "tokenizer.h"

#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

enum { DOTTED_I = 0x130, DOT_ABOVE = 0x307, SIGMA = 0x3A3, FINAL_SIGMA = 0x3C2, NEXT_LINE = 0x85 };

int32_t orw_letter_next(const char **text) {
    int32_t character = 0;
    if (**text) *text += utf8proc_iterate((const uint8_t *)*text, -1, &character);
    return character;
}

orw_letter orw_letter_class(int32_t character) {
    const char group = *utf8proc_category_string(character);
    if (group == 'Z' || (character >= '\t' && character <= '\r') || character == NEXT_LINE) return ORW_BLANK;
    return group == 'L' ? ORW_LETTER : group == 'N' ? ORW_NUMBER : ORW_OTHER;
}

static bool is_cased(int32_t character) {
    return strstr("Lu Ll Lt", utf8proc_category_string(character));
}

/* Accents, apostrophes and dots do not end a word where its case is changed. */
static bool is_passed_over(int32_t character) {
    return strstr("Mn Me Cf Lm Sk", utf8proc_category_string(character)) || character == '\'' || character == '.' ||
           character == ':' || character == 0xB7 || character == 0x2018 || character == 0x2019;
}

static bool word_goes_on(const char *text) {
    int32_t character = orw_letter_next(&text);
    while (is_passed_over(character)) character = orw_letter_next(&text);
    return is_cased(character);
}

char *orw_letters_lower(const char *text, bool final_sigma) {
    uint8_t *lower = malloc(2 * strlen(text) + 1), *at = lower; /* two bytes become three at most */
    bool in_word = false;
    if (!lower) return NULL;
    while (*text) {
        const int32_t character = orw_letter_next(&text);
        const bool last = final_sigma && character == SIGMA && in_word && !word_goes_on(text);
        at += utf8proc_encode_char(last ? FINAL_SIGMA : utf8proc_tolower(character), at);
        if (character == DOTTED_I) at += utf8proc_encode_char(DOT_ABOVE, at);
        if (!is_passed_over(character)) in_word = is_cased(character);
    }
    *at = '\0';
    return (char *)lower;
}
