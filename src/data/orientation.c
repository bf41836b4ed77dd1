/* orientation.c - cameras store what the sensor saw, and say in tag 274 of a TIFF directory how they were held. */
#include <stdlib.h>
#include <string.h>

#include "picture.h"

static size_t number_at(const uint8_t *bytes, int size, bool big) {
    size_t number = 0;
    for (int i = 0; i < size; i++) number = number << 8 | bytes[big ? i : size - 1 - i];
    return number;
}

int orw_exif_orientation(const uint8_t *bytes, size_t count) {
    enum { entry_bytes = 12, orientation_tag = 274, type_long = 4 };
    if (count >= 6 && memcmp(bytes, "Exif", 5) == 0) {
        bytes += 6;
        count -= 6;
    }
    if (count < 8 || (memcmp(bytes, "II*\0", 4) != 0 && memcmp(bytes, "MM\0*", 4) != 0)) return 0;
    const bool big = bytes[0] == 'M';
    const size_t directory = number_at(bytes + 4, 4, big);
    if (directory > count - 2) return 0;
    size_t entries = number_at(bytes + directory, 2, big);
    for (size_t at = directory + 2; entries-- > 0 && at + entry_bytes <= count; at += entry_bytes) {
        if (number_at(bytes + at, 2, big) != orientation_tag) continue;
        const size_t value = number_at(bytes + at + 8, number_at(bytes + at + 2, 2, big) == type_long ? 4 : 2, big);
        return value <= 8 ? (int)value : 0;
    }
    return 0;
}

orw_status orw_picture_upright(orw_picture *p) {
    const int o = p->orientation;
    if (o <= 1) return ORW_OK;
    const bool transposed = o >= 5;
    const bool from_right = o == 2 || o == 3 || o == 7 || o == 8, from_below = o == 3 || o == 4 || o == 6 || o == 7;
    const int height = transposed ? p->width : p->height, width = transposed ? p->height : p->width;
    uint8_t *upright = malloc((size_t)height * (size_t)width * 3), *to = upright;
    if (!upright) return orw_error(ORW_ERR_SYSTEM, "no memory to turn %dx%d pixels", height, width);
    for (int y = 0; y < height; y++)
        for (int x = 0; x < width; x++, to += 3) {
            int row = transposed ? x : y, column = transposed ? y : x;
            if (from_below) row = p->height - 1 - row;
            if (from_right) column = p->width - 1 - column;
            memcpy(to, p->pixels + ((size_t)row * (size_t)p->width + (size_t)column) * 3, 3);
        }
    free(p->pixels);
    p->pixels = upright;
    p->height = height;
    p->width = width;
    return ORW_OK;
}
