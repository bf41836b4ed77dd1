/* words.c - colours by bounds on hue, saturation and value. They are those of analysis/finetune/judge-prompts.pl, and
 * were not calibrated. */
#include "words.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

bool orw_has_word(const char *text, const char *word) {
    for (const char *at = text; *word && (at = strcasestr(at, word)); at++)
        if ((at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[strlen(word)])) return true;
    return false;
}

typedef struct hsv {
    double hue, saturation, value; /* degrees; 0 to 1 */
} hsv;

static hsv hsv_of(const uint8_t *rgb) {
    const double r = rgb[0] / 255.0, g = rgb[1] / 255.0, b = rgb[2] / 255.0;
    const double value = fmax(r, fmax(g, b)), range = value - fmin(r, fmin(g, b));
    if (range == 0) return (hsv){0, 0, value};
    const double sixths = value == r ? (g - b) / range : value == g ? 2 + (b - r) / range : 4 + (r - g) / range;
    return (hsv){60 * (sixths < 0 ? sixths + 6 : sixths), range / value, value};
}

/* Its sides as shares of the picture's, and the share of its pixels that must have the colour. */
typedef struct region {
    double top, bottom, left, right, share;
} region;
static const region middle = {0.25, 0.75, 0.25, 0.75, 0.2}, ground = {0.75, 1, 0, 1, 0.4};

/* Bounds are exclusive. Hues from `above` to a smaller `below` pass through 0. */
static const struct colour {
    const char *word;
    hsv above, below;
    const region *where;
} colours[] = {{"red", {335, 0.5, 0.25}, {20, 2, 2}, &middle},     {"blue", {190, 0.35, 0.15}, {260, 2, 2}, &middle},
               {"brown", {-1, 0.3, 0.15}, {45, 2, 0.85}, &middle}, {"white", {-1, -1, 0.65}, {361, 0.25, 2}, &middle},
               {"black", {-1, -1, -1}, {361, 2, 0.22}, &middle},   {"grass", {50, 0.2, 0.15}, {160, 2, 2}, &ground}};

static bool is_colour(const struct colour *c, hsv pixel) {
    const bool over = pixel.hue > c->above.hue, under = pixel.hue < c->below.hue;
    return (c->above.hue < c->below.hue ? over && under : over || under) && pixel.saturation > c->above.saturation &&
           pixel.saturation < c->below.saturation && pixel.value > c->above.value && pixel.value < c->below.value;
}

static bool shows(const struct colour *c, const uint8_t *rgb, int height, int width) {
    const region *r = c->where;
    int all = 0, found = 0;
    for (int y = (int)(r->top * height); y < (int)(r->bottom * height); y++)
        for (int x = (int)(r->left * width); x < (int)(r->right * width); x++, all++)
            found += is_colour(c, hsv_of(rgb + 3 * ((size_t)y * (size_t)width + (size_t)x)));
    return all > 0 && (double)found / all >= r->share;
}

bool orw_shows_colours(const char *prompt, const uint8_t *rgb, int height, int width) {
    for (size_t i = 0; i < sizeof colours / sizeof *colours; i++)
        if (orw_has_word(prompt, colours[i].word) && !shows(&colours[i], rgb, height, width)) return false;
    return true;
}
