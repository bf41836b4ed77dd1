/* canvas.c - rectangles, lines and numbers on an RGB picture. */
#include "canvas.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

void orw_canvas_fill(const orw_canvas *on, orw_box box, uint32_t colour) {
    const uint8_t rgb[3] = {(uint8_t)(colour >> 16), (uint8_t)(colour >> 8), (uint8_t)colour};
    for (int y = MAX(box.top, 0); y < MIN(box.top + box.height, on->height); y++)
        for (int x = MAX(box.left, 0); x < MIN(box.left + box.width, on->width); x++)
            memcpy(on->pixels + 3 * ((size_t)y * (size_t)on->width + (size_t)x), rgb, 3);
}

/* The coordinate after `step` of `steps` from one to the other, rounded. */
static int between(int from, int to, int step, int steps) {
    return (int)((2 * ((int64_t)from * (steps - step) + (int64_t)to * step) + steps) / (2 * steps));
}

void orw_canvas_line(const orw_canvas *on, int x0, int y0, int x1, int y1, uint32_t colour) {
    const int longest = MAX(abs(x1 - x0), abs(y1 - y0)), steps = MAX(longest, 1);
    for (int s = 0; s <= steps; s++)
        orw_canvas_fill(on, (orw_box){between(x0, x1, s, steps), between(y0, y1, s, steps), 1, 1}, colour);
}

void orw_canvas_text(const orw_canvas *on, int left, int top, int dot, const char *text, uint32_t colour) {
    static const char characters[] = "0123456789.-+e";
    /* Five rows from the top, each an octal digit whose bits are three dots. */
    static const unsigned glyphs[] = {075557, 026227, 071747, 071717, 055711, 074717, 074757,
                                      071111, 075757, 075717, 000002, 000700, 002720, 002743};
    for (; *text; text++, left += ORW_GLYPH_WIDTH * dot) {
        const char *found = strchr(characters, *text);
        for (int k = 0; found && k < 15; k++)
            if (glyphs[found - characters] >> (14 - k) & 1)
                orw_canvas_fill(on, (orw_box){left + k % 3 * dot, top + k / 3 * dot, dot, dot}, colour);
    }
}
