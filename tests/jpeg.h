/* jpeg.h - JPEG files as libjpeg itself makes them. */
#ifndef ORW_TESTS_JPEG_H
#define ORW_TESTS_JPEG_H

#include <stdint.h>
#include <stdio.h> /* for jpeglib.h */
#include <stdlib.h>

#include <jpeglib.h>

/* In memory; caller frees. */
static inline unsigned char *jpeg_of(int height, int width, int channels, J_COLOR_SPACE space, int quality,
                                     bool progressive, const uint8_t *pixels, unsigned long *size) {
    struct jpeg_compress_struct jpeg;
    struct jpeg_error_mgr errors;
    unsigned char *file = NULL;
    *size = 0;
    jpeg.err = jpeg_std_error(&errors);
    jpeg_create_compress(&jpeg);
    jpeg_mem_dest(&jpeg, &file, size);
    jpeg.image_width = (JDIMENSION)width;
    jpeg.image_height = (JDIMENSION)height;
    jpeg.input_components = channels;
    jpeg.in_color_space = space;
    jpeg_set_defaults(&jpeg);
    jpeg_set_quality(&jpeg, quality, TRUE);
    if (progressive) jpeg_simple_progression(&jpeg);
    jpeg_start_compress(&jpeg, TRUE);
    for (int y = 0; y < height; y++) {
        JSAMPROW row = (JSAMPROW)(uintptr_t)(pixels + (size_t)y * (size_t)width * (size_t)channels);
        jpeg_write_scanlines(&jpeg, &row, 1);
    }
    jpeg_finish_compress(&jpeg);
    jpeg_destroy_compress(&jpeg);
    return file;
}

#endif
