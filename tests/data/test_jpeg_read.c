/* test_jpeg_read.c - JPEG files as libjpeg writes them; damaged and hostile ones refused. */
#include "../jpeg.h"
#include "../scratch.h"
#include "../tap.h"
#include "data/picture.h"

#include <string.h>

enum { high = 24, wide = 40 };

/* A smooth picture: channel c at (y, x). */
static uint8_t shade(int y, int x, int c) {
    return (uint8_t)(40 + 3 * y + 2 * x + 20 * c);
}

static size_t write_jpeg(const char *path, int channels, J_COLOR_SPACE space, bool progressive, uint8_t *kept) {
    uint8_t pixels[high * wide * 4];
    unsigned long size;
    for (int i = 0; i < high * wide; i++)
        for (int c = 0; c < channels; c++) pixels[i * channels + c] = shade(i / wide, i % wide, c);
    unsigned char *bytes = jpeg_of(high, wide, channels, space, 100, progressive, pixels, &size);
    FILE *file = fopen(path, "wb");
    if (!file || fwrite(bytes, 1, size, file) != size || fclose(file) != 0) abort();
    if (kept) memcpy(kept, bytes, size);
    free(bytes);
    return size;
}

/* Farthest that a pixel is off; -1: not read. */
static int farthest(const char *path, int channels) {
    orw_picture picture;
    int most = 0;
    if (orw_picture_read(path, 0, &picture) != ORW_OK) {
        diag("%s", orw_error_text());
        return -1;
    }
    for (int y = 0; y < high; y++)
        for (int x = 0; x < wide; x++)
            for (int c = 0; c < 3; c++) {
                int off = abs(picture.pixels[(y * wide + x) * 3 + c] - shade(y, x, channels == 3 ? c : 0));
                if (off > most) most = off;
            }
    free(picture.pixels);
    return picture.height == high && picture.width == wide ? most : -1;
}

static bool refused(const char *path, const char *why) {
    orw_picture picture;
    bool good = orw_picture_read(path, 0, &picture) == ORW_ERR_INPUT && !picture.pixels &&
                strstr(orw_error_text(), why) && strstr(orw_error_text(), path);
    if (!good) diag("%s", orw_error_text());
    return good;
}

int main(void) {
    static uint8_t bytes[1 << 16];
    const char *path = scratch("a.jpg");
    write_jpeg(path, 3, JCS_RGB, false, NULL);
    int off = farthest(path, 3);
    ok(off >= 0 && off <= 4, "colours are read (off by %d at most)", off);
    write_jpeg(path, 1, JCS_GRAYSCALE, false, NULL);
    off = farthest(path, 1);
    ok(off >= 0 && off <= 2, "grey ones as three equal channels (off by %d at most)", off);
    size_t size = write_jpeg(path, 3, JCS_RGB, true, bytes);
    off = farthest(path, 3);
    ok(off >= 0 && off <= 4, "progressive ones (off by %d at most)", off);
    orw_picture picture = {0};
    FILE *file = fopen(path, "rb");
    if (!file) abort();
    ok(orw_jpeg_decode(file, path, 39, &picture) == ORW_ERR_INPUT && strstr(orw_error_text(), "1 to 39 pixels"),
       "a side that is too long");
    fclose(file);
    int wrong = 0;
    for (size_t cut = 0; cut < size - 2; cut += 7) wrong += !refused(scratch_write("cut.jpg", bytes, cut), "JPEG");
    ok(wrong == 0, "none that is cut off is read as if it were whole (%d were)", wrong);
    static uint8_t baseline[1 << 16];
    const size_t data = write_jpeg(path, 3, JCS_RGB, false, baseline) - 2; /* without the end mark, which may lack */
    for (size_t cut = 0; cut < data; cut++) wrong += !refused(scratch_write("cut.jpg", baseline, cut), "JPEG");
    ok(wrong == 0, "nor is one of a single scan (%d were)", wrong);
    write_jpeg(path, 4, JCS_CMYK, false, NULL);
    ok(refused(path, "neither grey nor of three colours"), "inks");

    /* The last scan again and again: a megabyte of these would keep a reader busy for hours. */
    size_t last = size, end = size - 2;
    while (last-- > 0 && !(bytes[last] == 0xff && bytes[last + 1] == 0xda)) {
    }
    file = fopen(path, "wb");
    if (!file) abort();
    fwrite(bytes, 1, end, file);
    for (int i = 0; i < 100; i++) fwrite(bytes + last, 1, end - last, file);
    fwrite(bytes + end, 1, 2, file);
    fclose(file);
    ok(refused(path, "scans") || refused(path, "JPEG"), "a file of a hundred scans: %s", orw_error_text());
    ok(refused("nowhere.jpg", "cannot be opened"), "a file that is not there");
    return done_testing();
}
