/* picture_rows.c - the memory of a picture that is being decoded. It is held whole where its file justifies that. A
 * scan of a page does not: its rows are made narrow as they come, which is the first half of resizing it. */
#include <stdlib.h>

#include "picture.h"
#include "resize.h"

enum { STRIP = 64, MOST_PIXELS = 1 << 28 };
static const size_t page_bytes = (size_t)192 << 20; /* beside what is believed: A4 at 600 dpi, 45 megapixels */

static int side_of(const orw_picture *p) {
    return p->height < p->width ? p->height : p->width;
}

static size_t stride_of(const orw_picture *p) {
    return (size_t)p->width * (size_t)p->channels;
}

const char *orw_picture_begin(orw_picture *p, FILE *file, int channels, bool in_order) {
    p->channels = channels;
    const size_t whole = (size_t)p->height * stride_of(p);
    const bool believed = orw_is_believed(file, whole), narrows = !believed && p->size && in_order;
    const size_t bytes = narrows ? (size_t)side_of(p) * (size_t)p->size * 3 : whole;
    if ((int64_t)p->height * p->width > MOST_PIXELS) return "more than 268 megapixels";
    if (!believed && !p->size) return "more pixels than so small a file has, unless data.size makes them fewer";
    if (bytes > page_bytes && !orw_is_believed(file, bytes - page_bytes)) return "more pixels than so small a file has";
    p->pixels = malloc(bytes);
    if (narrows) p->strip = malloc(STRIP * stride_of(p));
    return p->pixels && (p->strip || !narrows) ? NULL : "no memory";
}

uint8_t *orw_picture_row(const orw_picture *p, int y) {
    return p->strip ? p->strip + (size_t)(y % STRIP) * stride_of(p) : p->pixels + (size_t)y * stride_of(p);
}

/* Four channels become three: what is transparent lies on white. */
static void lay_on_white(size_t count, uint8_t *pixels, orw_levels *levels) {
    orw_levels seen = *levels;
    if (!seen.count) seen.darkest = 255;
    for (size_t i = 0; i < count; i++) {
        const int alpha = pixels[4 * i + 3];
        int least = 255;
        for (size_t c = 0; c < 3; c++) {
            const int colour = pixels[4 * i + c], shown = (colour * alpha + 255 * (255 - alpha) + 127) / 255;
            pixels[3 * i + c] = (uint8_t)shown;
            if (colour < least) least = colour;
            if (shown < seen.darkest) seen.darkest = shown;
            if (shown > seen.brightest) seen.brightest = shown;
        }
        seen.opacity += (uint64_t)alpha;
        seen.white += (uint64_t)(alpha * least);
    }
    seen.count += count;
    *levels = seen;
}

bool orw_picture_took(orw_picture *p, int y) {
    if (!p->strip || (y % STRIP != STRIP - 1 && y != p->height - 1)) return true;
    const int side = side_of(p), top = (p->height - side) / 2, start = y - y % STRIP;
    const int first = start > top ? start : top, rows = (y < top + side ? y + 1 : top + side) - first;
    if (rows < 1) return true;
    uint8_t *wide = orw_picture_row(p, first);
    if (p->channels == 4) lay_on_white((size_t)rows * (size_t)p->width, wide, &p->levels);
    const orw_resize_axis same = {rows, rows, 0, rows}, across = {side, p->size, 0, p->size};
    return orw_resize(ORW_FILTER_BILINEAR, same, across, 3, wide + (p->width - side) / 2 * 3, (size_t)p->width * 3,
                      p->pixels + (size_t)(first - top) * (size_t)p->size * 3) == ORW_OK;
}

orw_status orw_picture_end(orw_picture *p) {
    if (!p->strip && p->channels == 4) lay_on_white((size_t)p->height * (size_t)p->width, p->pixels, &p->levels);
    p->channels = 3;
    if (!p->strip) return ORW_OK;
    const orw_resize_axis down = {side_of(p), p->size, 0, p->size}, same = {p->size, p->size, 0, p->size};
    const size_t stride = (size_t)p->size * 3;
    uint8_t *narrow = p->pixels;
    p->pixels = malloc((size_t)p->size * stride);
    const orw_status status = p->pixels ? orw_resize(ORW_FILTER_BILINEAR, down, same, 3, narrow, stride, p->pixels)
                                        : orw_error(ORW_ERR_SYSTEM, "no memory for a picture");
    free(narrow);
    p->height = p->width = p->size;
    return status;
}
