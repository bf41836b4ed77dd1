/* test_jpeg.c - a JPEG file. */
#include "data/picture.h"

#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    orw_picture picture = {0};
    const char *path = scratch_write("a.jpg", data, size);
    FILE *file = fopen(path, "rb");
    if (!file) abort();
    if (fuzz_read(orw_jpeg_decode(file, path, 1024, &picture)))
        fuzz_touch(picture.pixels, (size_t)picture.height * (size_t)picture.width * 3);
    fclose(file);
    free(picture.pixels);
    return 0;
}
