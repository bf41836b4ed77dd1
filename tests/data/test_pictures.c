/* test_pictures.c - folders of very large pictures, and of pictures that come out blank. */
#include <png.h>
#include <string.h>
#include <unistd.h>

#include <jpeglib.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "data/data.h"
#include "data/resize.h"

enum { SIZE = 16, WIDEST = 9001 };

typedef struct picture {
    int height, width, bits, type, interlace;
    int (*byte)(int y, int i); /* of row y, as it is stored */
} picture;

static char said[1024];

static FILE *create(const char *name) {
    orw_make_directories(scratch(name));
    return fopen(scratch(ORW_FORMAT("%s/a.png", name)), "wb");
}

static void write_png(const char *name, picture p) {
    static uint8_t row[3 * WIDEST];
    FILE *file = create(name);
    png_structp png = png_create_write_struct(PNG_LIBPNG_VER_STRING, NULL, NULL, NULL);
    png_infop info = png_create_info_struct(png);
    png_init_io(png, file);
    png_set_IHDR(png, info, (png_uint_32)p.width, (png_uint_32)p.height, p.bits, p.type, p.interlace, 0, 0);
    png_write_info(png, info);
    const int bytes = (int)png_get_rowbytes(png, info);
    for (int y = 0, rows = png_set_interlace_handling(png) * p.height; y < rows; y++) {
        for (int i = 0; i < bytes; i++) row[i] = (uint8_t)p.byte(y % p.height, i);
        png_write_row(png, row);
    }
    png_write_end(png, info);
    png_destroy_write_struct(&png, &info);
    fclose(file);
}

static int squares(int y, int i) {
    return (y / 403 + i / 37) % 2 ? 0xff : 0;
}

/* The squares of a PNG of one bit. */
static int pixel(int y, int x) {
    return squares(y, x / 8);
}

static void write_jpeg(const char *name, int height, int width) {
    static uint8_t row[WIDEST];
    struct jpeg_compress_struct jpeg;
    struct jpeg_error_mgr errors;
    FILE *file = create(name);
    jpeg.err = jpeg_std_error(&errors);
    jpeg_create_compress(&jpeg);
    jpeg_stdio_dest(&jpeg, file);
    jpeg.image_height = (JDIMENSION)height, jpeg.image_width = (JDIMENSION)width;
    jpeg.input_components = 1, jpeg.in_color_space = JCS_GRAYSCALE;
    jpeg_set_defaults(&jpeg);
    jpeg_start_compress(&jpeg, TRUE);
    for (int y = 0; y < height; y++) {
        for (int x = 0; x < width; x++) row[x] = (uint8_t)pixel(y, x);
        jpeg_write_scanlines(&jpeg, (JSAMPROW[]){row}, 1);
    }
    jpeg_finish_compress(&jpeg);
    jpeg_destroy_compress(&jpeg);
    fclose(file);
}

/* Its warnings, or its error, go to `said`. */
static orw_dataset *read_folder(const char *name, int size) {
    orw_dataset *dataset = NULL;
    FILE *log = tmpfile();
    const int errors = dup(STDERR_FILENO);
    dup2(fileno(log), STDERR_FILENO);
    if (orw_dataset_open(ORW_FORMAT("folder:%s", scratch(name)), &(orw_dataset_options){.size = size}, &dataset))
        fputs(orw_error_text(), stderr);
    dup2(errors, STDERR_FILENO);
    close(errors);
    rewind(log);
    said[fread(said, 1, sizeof said - 1, log)] = '\0';
    fclose(log);
    return dataset;
}

static void check_large(const char *name, int height, int width, int tolerance) {
    const int side = height < width ? height : width;
    const orw_resize_axis axis = {side, SIZE, 0, SIZE};
    ORW_LOCAL(orw_free) uint8_t *square = malloc((size_t)side * (size_t)side);
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *found = read_folder(name, SIZE);
    uint8_t expected[SIZE * SIZE];
    bool same = found;
    for (int y = 0; y < side; y++)
        for (int x = 0; x < side; x++)
            square[y * side + x] = (uint8_t)pixel(y + (height - side) / 2, x + (width - side) / 2);
    orw_resize(ORW_FILTER_BILINEAR, axis, axis, 1, square, (size_t)side, expected);
    for (int i = 0; same && i < SIZE * SIZE; i++) same = abs(found->pixels[i] - expected[i]) <= tolerance;
    ok(same, "%s: %d x %d pixels are resized as a whole picture is %s", name, height, width, said);
}

static int twelve_bits(int y, int i) {
    return i % 2 ? 37 * y : i % 16;
}

static int sixteen_bits(int y, int i) {
    return 16 * twelve_bits(y, i);
}

static int white_icon(int y, int i) {
    return i % 2 ? 255 * (y % 2) : 255;
}

static int black_icon(int y, int i) {
    return i % 2 ? 255 * (y % 2) : 0;
}

static int mask(int y, int i) {
    return (y + i) % 2;
}

static void check_warning(const char *name, int bits, int type, int (*byte)(int, int), const char *words) {
    write_png(name, (picture){8, 8, bits, type, PNG_INTERLACE_NONE, byte});
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *found = read_folder(name, 0);
    ok(found && (words ? strstr(said, words) != NULL : !*said), "%s: %s", name, words ? words : "no warning");
}

int main(void) {
    write_png("scan", (picture){7016, 2601, 1, PNG_COLOR_TYPE_GRAY, PNG_INTERLACE_NONE, squares});
    check_large("scan", 7016, 2601, 0);
    ok(!read_folder("scan", 0) && strstr(said, "data.size"), "not without data.size");
    write_png("interlaced", (picture){2100, WIDEST, 1, PNG_COLOR_TYPE_GRAY, PNG_INTERLACE_ADAM7, squares});
    check_large("interlaced", 2100, WIDEST, 0);
    write_jpeg("panorama", 100, WIDEST);
    check_large("panorama", 100, WIDEST, 1);
    ok(!read_folder("panorama", 0) && strstr(said, "data.size"), "not without data.size");
    write_png("bomb", (picture){WIDEST, WIDEST, 1, PNG_COLOR_TYPE_GRAY, PNG_INTERLACE_ADAM7, squares});
    ok(!read_folder("bomb", SIZE) && strstr(said, "so small a file"),
       "a small file does not get a third of a gigabyte");
    check_warning("twelve", 16, PNG_COLOR_TYPE_GRAY, twelve_bits, "12-bit");
    check_warning("sixteen", 16, PNG_COLOR_TYPE_GRAY, sixteen_bits, NULL);
    check_warning("white", 8, PNG_COLOR_TYPE_GRAY_ALPHA, white_icon, "white on transparency");
    check_warning("black", 8, PNG_COLOR_TYPE_GRAY_ALPHA, black_icon, NULL);
    check_warning("mask", 8, PNG_COLOR_TYPE_GRAY, mask, "brightest pixel is 1");
    return done_testing();
}
