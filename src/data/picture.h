/* picture.h - a picture file in memory. Private to data. */
#ifndef ORW_DATA_PICTURE_H
#define ORW_DATA_PICTURE_H

#include "sets.h"

typedef struct orw_picture {
    int height, width;
    uint8_t *pixels; /* the caller frees them */
    int orientation; /* EXIF's, 1 to 8; 0: not said */
    bool stray;      /* a JPEG has bytes left over behind its pixels: padding, or a sign of damage */
} orw_picture;

/* Any picture file as viewers show it, [H,W,3] on white; what its first bytes are decides, not its name. */
orw_status orw_picture_read(const char *path, orw_picture *picture);
/* An open file as it is stored, into a picture of zeros: [H,W,3] and [H,W,4]. A failure may leave pixels to free. */
orw_status orw_jpeg_decode(FILE *file, const char *path, int longest_side, orw_picture *picture);
orw_status orw_png_decode(FILE *file, const char *path, int longest_side, orw_picture *picture);

/* The orientation that EXIF data tell, with or without "Exif" in front; 0: none, or they are damaged. */
int orw_exif_orientation(const uint8_t *bytes, size_t count);
/* Turns and mirrors pixels [H,W,3] as their orientation says. */
orw_status orw_picture_upright(orw_picture *picture);

#endif
