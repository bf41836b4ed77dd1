/* canvas.h - rectangles, lines and numbers on an RGB picture. Private to space. */
#ifndef ORW_SPACE_CANVAS_H
#define ORW_SPACE_CANVAS_H

#include <stdint.h>

/* What is drawn beyond its edges is left out. Colours are 0xRRGGBB. */
typedef struct orw_canvas {
    int height, width;
    uint8_t *pixels; /* [height, width, 3]; borrowed */
} orw_canvas;

typedef struct orw_box {
    int left, top, width, height;
} orw_box;

void orw_canvas_fill(const orw_canvas *on, orw_box box, uint32_t colour);
void orw_canvas_line(const orw_canvas *on, int x0, int y0, int x1, int y1, uint32_t colour);

enum { ORW_GLYPH_WIDTH = 4, ORW_GLYPH_HEIGHT = 6 }; /* in dots, with the gap to the next */
/* Digits and the signs of "-1.5e+07"; any other character is a blank. A dot has this many pixels on a side. */
void orw_canvas_text(const orw_canvas *on, int left, int top, int dot, const char *text, uint32_t colour);

#endif
