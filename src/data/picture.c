/* picture.c - a picture file as 8-bit red, green and blue, whatever its format. */
#include "picture.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { LONGEST_STORED = 65500 }; /* JPEG's own limit */

static orw_status decode_any(FILE *file, const char *path, orw_picture *picture) {
    const char *other = orw_format_of(file);
    if (other) return orw_error(ORW_ERR_INPUT, "%s: is %s, expected a PNG or JPEG file", path, other);
    const int first = ungetc(getc(file), file);
    if (first != 0xff && first != 0x89) return orw_error(ORW_ERR_INPUT, "%s: not a PNG file, nor a JPEG file", path);
    ORW_CALL((first == 0xff ? orw_jpeg_decode : orw_png_decode)(file, path, LONGEST_STORED, picture));
    if (!picture->size && (picture->height > ORW_LONGEST_SIDE || picture->width > ORW_LONGEST_SIDE))
        return orw_error(ORW_ERR_INPUT,
                         "%s: %dx%d pixels (height, width), expected sides of 1 to %d; data.size=N brings it to NxN",
                         path, picture->height, picture->width, ORW_LONGEST_SIDE);
    ORW_CALL(orw_picture_end(picture));
    return orw_picture_upright(picture);
}

static orw_status finish(orw_status status, FILE *file, orw_picture *picture) {
    fclose(file);
    free(picture->strip);
    picture->strip = NULL;
    if (status == ORW_OK) return ORW_OK;
    free(picture->pixels);
    picture->pixels = NULL;
    return status;
}

orw_status orw_picture_read(const char *path, int size, orw_picture *picture) {
    *picture = (orw_picture){.size = size};
    FILE *file = orw_open_plain(path);
    return file ? finish(decode_any(file, path, picture), file, picture) : ORW_ERR_INPUT;
}

/* 14 bits span 64 of 255 levels. */
bool orw_picture_is_faint(const orw_picture *picture) {
    return picture->deep && picture->levels.brightest - picture->levels.darkest <= 64;
}

/* A twentieth or more is transparent, and the rest is lighter than 240 on average. */
bool orw_picture_is_white(const orw_picture *picture) {
    const orw_levels *seen = &picture->levels;
    return seen->opacity < 242 * seen->count && seen->white >= 240 * seen->opacity;
}

orw_status orw_png_read(const char *path, int longest_side, int *height, int *width, uint8_t **pixels) {
    orw_picture picture = {0};
    *pixels = NULL;
    FILE *file = fopen(path, "rb");
    if (!file) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", path, strerror(errno));
    ORW_CALL(finish(orw_png_decode(file, path, longest_side, &picture), file, &picture));
    *height = picture.height;
    *width = picture.width;
    *pixels = picture.pixels;
    return ORW_OK;
}
