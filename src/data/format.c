/* format.c - what a file is, by its first bytes: a refusal names it. */
#include <string.h>

#include "sets.h"

const char *orw_format_of(FILE *file) {
    static const struct {
        int at;
        const char *bytes, *name;
    } formats[] = {
        {8, "WEBP", "a WebP picture"},
        {4, "ftypavi", "an AVIF picture"},
        {4, "ftyp", "a HEIC picture or a video"},
        {0, "GIF8", "a GIF picture"},
        {0, "BM", "a BMP picture"},
        {0, "II*", "a TIFF picture"},
        {0, "MM", "a TIFF picture"},
        {0, "\xff\x0a", "a JPEG XL picture"},
        {4, "JXL ", "a JPEG XL picture"},
        {4, "jP  ", "a JPEG 2000 picture"},
        {0, "%PDF", "a PDF document"},
        {0, "<", "a web page or an SVG drawing"},
        {0, "version https", "a pointer of Git LFS (git lfs pull gets the file)"},
        {0, "MATLAB 5", "in an older format of MATLAB (save it with -v7.3, for hdf5:FILE:/SET)"},
        {0, "MATLAB 7.3", "a file of MATLAB (hdf5:FILE:/SET)"},
        {0, "\211HDF", "an HDF5 file (hdf5:FILE:/SET)"},
        {0, "\223NUMPY", "an array of NumPy (npy:FILE)"},
        {0, "PK\3\4", "a ZIP archive (of NumPy: npy:FILE)"},
        {0, "PAR1", "a Parquet table"},
        {0, "\x80", "a pickle of Python"},
        {0, "\x1f\x8b", "compressed by gzip"},
    };
    char start[16] = "";
    rewind(file);
    const size_t count = fread(start, 1, sizeof start, file);
    rewind(file);
    for (size_t k = 0; k < sizeof formats / sizeof *formats; k++)
        if (memcmp(start + formats[k].at, formats[k].bytes, strlen(formats[k].bytes)) == 0) return formats[k].name;
    return count ? NULL : "empty";
}
