/* sets.h - the register of data sets by name, and what their files share. Private to data. */
#ifndef ORW_DATA_SETS_H
#define ORW_DATA_SETS_H

#include <stdio.h>
#include <sys/stat.h>

#include "orw/private/dataset.h"

typedef struct orw_dataset_kind {
    const char *name;  /* what stands before the colon, or alone */
    const char *usage; /* what may be asked for, in words of an error message */
    /* rest: behind the colon, or "". What `options` say is done to all images afterwards; a folder does it to each as
     * it is read. */
    orw_status (*open)(const char *name, const char *rest, const orw_dataset_options *options, orw_dataset **dataset);
    /* The training or the test part of a set that has them; NULL: it has none. */
    orw_status (*load)(const char *directory, bool train, orw_dataset **dataset);
} orw_dataset_kind;

/* A line for each kind NAME, whose file has orw_dataset_NAME. */
#define ORW_DATASET_KINDS(KIND)                                                                                        \
    KIND(mnist)                                                                                                        \
    KIND(fashion)                                                                                                      \
    KIND(cifar10)                                                                                                      \
    KIND(drawn)                                                                                                        \
    KIND(sprites)                                                                                                      \
    KIND(scenes)                                                                                                       \
    KIND(folder)                                                                                                       \
    KIND(npy)                                                                                                          \
    KIND(hdf5)                                                                                                         \
    KIND(idx)
#define ORW_DATASET_DECLARED(name) extern const orw_dataset_kind orw_dataset_##name;
ORW_DATASET_KINDS(ORW_DATASET_DECLARED)

/* Whether `name` is `kind` or begins with `kind:`; *rest is what follows the colon, "" if there is none. */
bool orw_dataset_is(const char *name, const char *kind, const char **rest);
/* Is `rest` "", "train" or "test"? */
bool orw_dataset_part(const char *rest, bool *train);
/* The kind of a name; NULL and an error text with the list: there is none such. */
const orw_dataset_kind *orw_dataset_kind_of(const char *name, const char **rest);

/* What `load` makes of "IMAGES[,LABELS]", cut at the last comma unless there is a file of the whole name, sealed;
 * labels NULL: none. On failure *dataset may be half made. */
orw_status orw_dataset_open_pair(const char *name, const char *rest,
                                 orw_status (*load)(const char *images, const char *labels, orw_dataset **dataset),
                                 orw_dataset **dataset);

/* Of one label per image the data set's labels and classes; `from` names them in errors. */
orw_status orw_dataset_label(orw_dataset *dataset, const char *from, const int64_t *labels);
/* The same from names of classes, which are numbered in the order of their bytes. */
orw_status orw_dataset_label_names(orw_dataset *dataset, const char *from, char *const *texts);
/* Warns of images that are all nearly black, as masks of 0 and 1 are. */
void orw_dataset_doubt_levels(const orw_dataset *dataset);
/* The same, and of an array that looks half written, or like a single picture. */
void orw_dataset_doubt_array(const orw_dataset *dataset);

enum { ORW_LONGEST_SIDE = 8192, ORW_MOST_IMAGES = 1 << 24, ORW_MOST_CLASSES = 256 };
static const size_t ORW_MOST_BYTES = (size_t)1 << 31;
/* What a compressed file may be believed to hold: images shrink to a fifth, blank ones to a thousandth. Beyond this a
 * small file would ask for gigabytes of memory. */
static inline size_t orw_believed_bytes(size_t file) {
    return ((size_t)64 << 20) + 100 * file;
}

/* The same of an open picture. */
static inline bool orw_is_believed(FILE *file, size_t bytes) {
    struct stat about;
    return fstat(fileno(file), &about) != 0 || bytes <= orw_believed_bytes((size_t)about.st_size);
}

/* Images [count,H,W,C] of another size and colour, in place of `pixels`, which the caller allocated; *channels is what
 * they have then. */
orw_status orw_pixels_reshape(const orw_dataset_options *options, int count, int *height, int *width, int *channels,
                              uint8_t **pixels);
/* The identity and the provenance of an experiment's two parts. */
orw_status orw_images_tell(orw_images *images, orw_dictionary *about);

/* Numbers in rows and columns, as a file has them. The caller frees `data`, also after a failure. */
typedef struct orw_matrix {
    enum { ORW_FLOAT32, ORW_FLOAT64, ORW_INT32, ORW_INT64 } type;
    size_t rows, columns; /* each at most INT_MAX */
    bool by_column;       /* column after column, as Fortran and MATLAB store them */
    void *data;
} orw_matrix;
/* `inside`: "/NAME" of the array; of NumPy's it may be NULL. */
orw_status orw_npy_matrix(const char *path, const char *inside, orw_matrix *matrix);
orw_status orw_hdf5_matrix(const char *path, const char *inside, orw_matrix *matrix);
/* As orw_npy_write, of any array: type "<f4", shape "3, 2". */
orw_status orw_npy_write_array(const char *path, const char *type, const char *shape, const void *data, size_t bytes);

/* As orw_png_write, to a name that nobody waits for: neither renamed nor synced. */
orw_status orw_png_put(const char *path, int height, int width, int channels, const uint8_t *pixels);
/* What an open file is, for "FILE: is ..", and rewinds it. NULL: a PNG or JPEG file, or nothing known. */
const char *orw_format_of(FILE *file);

#endif
