/* picture.c - a picture file as 8-bit red, green and blue, whatever its format. */
#include "picture.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Four channels become three: what is transparent lies on white. */
static void lay_on_white(size_t count, uint8_t *pixels) {
    for (size_t i = 0; i < count; i++)
        for (int c = 0; c < 3; c++) {
            const unsigned alpha = pixels[4 * i + 3];
            pixels[3 * i + (size_t)c] =
                (uint8_t)((pixels[4 * i + (size_t)c] * alpha + 255 * (255 - alpha) + 127) / 255);
        }
}

static orw_status decode_any(FILE *file, const char *path, orw_picture *picture) {
    const char *other = orw_format_of(file);
    if (other) return orw_error(ORW_ERR_INPUT, "%s: is %s, expected a PNG or JPEG file", path, other);
    const int first = ungetc(getc(file), file);
    if (first == 0xff) {
        ORW_CALL(orw_jpeg_decode(file, path, ORW_LONGEST_SIDE, picture));
    } else if (first == 0x89) {
        ORW_CALL(orw_png_decode(file, path, ORW_LONGEST_SIDE, picture));
        lay_on_white((size_t)picture->height * (size_t)picture->width, picture->pixels);
    } else {
        return orw_error(ORW_ERR_INPUT, "%s: not a PNG file, nor a JPEG file", path);
    }
    return orw_picture_upright(picture);
}

static orw_status finish(orw_status status, FILE *file, orw_picture *picture) {
    fclose(file);
    if (status == ORW_OK) return ORW_OK;
    free(picture->pixels);
    picture->pixels = NULL;
    return status;
}

orw_status orw_picture_read(const char *path, orw_picture *picture) {
    *picture = (orw_picture){0};
    FILE *file = orw_open_plain(path);
    return file ? finish(decode_any(file, path, picture), file, picture) : ORW_ERR_INPUT;
}

static orw_status read_as_stored(orw_status (*decode)(FILE *, const char *, int, orw_picture *), const char *path,
                                 int longest_side, int *height, int *width, uint8_t **pixels) {
    orw_picture picture = {0};
    *pixels = NULL;
    FILE *file = fopen(path, "rb");
    if (!file) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", path, strerror(errno));
    ORW_CALL(finish(decode(file, path, longest_side, &picture), file, &picture));
    *height = picture.height;
    *width = picture.width;
    *pixels = picture.pixels;
    return ORW_OK;
}

orw_status orw_png_read(const char *path, int longest_side, int *height, int *width, uint8_t **pixels) {
    return read_as_stored(orw_png_decode, path, longest_side, height, width, pixels);
}

orw_status orw_jpeg_read(const char *path, int longest_side, int *height, int *width, uint8_t **pixels) {
    return read_as_stored(orw_jpeg_decode, path, longest_side, height, width, pixels);
}
