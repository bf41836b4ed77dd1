/* data.h - data sets in memory and images on disk. Nothing here is collective: every rank loads what it needs. */
#ifndef ORW_DATA_DATA_H
#define ORW_DATA_DATA_H

#include "base/base.h"

enum { ORW_NOUN_BYTES = 48 }; /* of a noun, with its end */

/* `count` images of 8-bit pixels, NHWC. */
typedef struct orw_dataset {
    char name[64];                /* stands on every figure: "mnist-train" */
    char digest[ORW_SHA256_TEXT]; /* of the pixels' file where that has a published sum (MNIST, CIFAR-10), of what
                                   * pictures are made from (sprites), else of all that was read: orw_dataset_seal */
    int count, height, width, channels, classes; /* classes 0: without labels */
    uint8_t *pixels;
    uint8_t *labels;               /* [count]; NULL: without */
    char (*nouns)[ORW_NOUN_BYTES]; /* [classes], what each shows: "dog", "red cube"; NULL: without names */
    char **captions;               /* [count], what is said of each, one line; NULL: without */
    int condition_width;           /* integers per image in `conditions` */
    int *conditions; /* [count, condition_width], what a model is conditioned on; NULL: `labels`, if anything */
} orw_dataset;
void orw_dataset_destroy(orw_dataset **dataset);
/* The digest becomes one of shape, pixels, labels, class names and captions: equal images have the same whatever file
 * they come from. */
orw_status orw_dataset_seal(orw_dataset *dataset);
/* What a model is conditioned on becomes the images' captions, a number for each different one in the order of their
 * bytes. (*texts)[*count] is which: they stay the data set's, the caller frees the list. */
orw_status orw_dataset_condition_on_captions(orw_dataset *dataset, const char ***texts, int *count);
/* One log line: count, size, classes, mean of the pixels, digest. */
void orw_dataset_tell(const orw_dataset *dataset);
/* Two parts, sealed anew: one image in `every`, class by class and caption by caption, is held out, never the first of
 * a class or caption while there are others to take. ORW_ERR_INPUT: fewer images than `every`. */
orw_status orw_dataset_hold_out(const orw_dataset *from, int every, orw_dataset **rest, orw_dataset **held_out);
/* Pixel value p -> p / 127.5 - 1, image i into x[H*W*C]; `flip` mirrors left and right
 * (captions that name them become wrong). */
void orw_dataset_image(const orw_dataset *dataset, int i, bool flip, float *x);

/* Raw or gzip-compressed IDX pair (images: magic 0x803, labels: 0x801; NULL: without). Wrong magic, truncation,
 * trailing bytes, sizes that disagree, absurd sizes: ORW_ERR_INPUT naming the file, what was found, what was expected.
 */
orw_status orw_idx_load(const char *images, const char *labels, orw_dataset **dataset);
/* MNIST's training (60,000) or test (10,000) part from `directory` (NULL: the first place of
 * orw_data_place that holds it); the SHA-256 of the raw content is checked. */
orw_status orw_mnist_load(const char *directory, bool train, orw_dataset **dataset);

/* CIFAR-10's binary version (Krizhevsky 2009): RGB images of 32 x 32 in ten classes. `directory` (NULL or "":
 * $ORW_DATA/cifar10, then data/cifar10 of the source tree, then data/cifar10 here) holds data_batch_1.bin to
 * data_batch_5.bin and test_batch.bin, itself or in cifar-10-batches-bin as the archive unpacks, or else a subset as
 * train.bin and test.bin; the whole data set goes first. Named cifar10-train or cifar10-subset-train. */
orw_status orw_cifar10_load(const char *directory, bool train, orw_dataset **dataset);
/* One file of records. Empty, not a multiple of 3,073 bytes, a label over 9: ORW_ERR_INPUT. */
orw_status orw_cifar10_read(const char *path, orw_dataset **dataset);
/* Whether orw_cifar10_load would find files there: where it does, CIFAR-10 is the default of an experiment. */
bool orw_cifar10_present(const char *directory);

/* ---------------------------------------------------------------- by name --------------------------------------- */

/* How images are taken. A size that is not an image's own: the largest square in its middle is resized with Pillow's
 * BILINEAR (a triangle as wide as a pixel of the result where that is coarser, so that nothing aliases), to the bit.
 * Grey of red, green, blue is Pillow's "L", ITU-R 601-2 luma. */
typedef enum orw_colour {
    ORW_COLOUR_AUTO, /* folders: grey where every pixel of every picture has red = green = blue, else RGB; else as is */
    ORW_COLOUR_GREY,
    ORW_COLOUR_RGB
} orw_colour;
typedef struct orw_dataset_options {
    int size; /* side of the images; 0: their own */
    orw_colour colour;
} orw_dataset_options;
#define ORW_DATASET_KEYS                                                                                               \
    {"data.size",                                                                                                      \
     ORW_INT,                                                                                                          \
     "pixels",                                                                                                         \
     "0",                                                                                                              \
     0,                                                                                                                \
     1024,                                                                                                             \
     NULL,                                                                                                             \
     "side that images are brought to: the largest square in the middle, resized by a triangle filter; 0: as they "    \
     "are",                                                                                                            \
     ORW_STAGE_DATA},                                                                                                  \
    {                                                                                                                  \
        "data.colour", ORW_CHOICE, "", "auto", 0, 0, "auto|grey|rgb",                                                  \
            "auto: as they are; pictures of a folder are grey where red, green and blue are equal throughout all of "  \
            "them",                                                                                                    \
            ORW_STAGE_DATA                                                                                             \
    }
extern const orw_option orw_dataset_keys[]; /* these two */
void orw_dataset_configure(const orw_config *config, orw_dataset_options *options);

/* The data set that a command's argument or data.set names. Published ones, verified by their sums where they have any:
 * mnist[:train|:test], fashion[:train|:test], cifar10[:train|:test|:FILE] (train where neither stands). Made here:
 * sprites:SEED:COUNT, scenes:SEED:COUNT (scenes/scenes.h). Anyone's own:
 *   folder:DIR               PNG and JPEG files in DIR, or in folders in it, each of which is a class; in the order of
 *                            the bytes of their paths; DIR/labels.tsv and DIR/captions.tsv, "FILE TAB TEXT" lines
 *   npy:IMAGES[,LABELS]      NumPy: uint8 [N,H,W] or [N,H,W,1|3]; labels uint8, int32 or int64 [N]
 *   hdf5:FILE:/SET[,/LABELS] likewise, labels of any type of integers
 *   idx:IMAGES[,LABELS]
 * Anything else: ORW_ERR_INPUT with the list. `options` NULL: none. */
orw_status orw_dataset_open(const char *name, const orw_dataset_options *options, orw_dataset **dataset);

/* Every image as the options say; sealed anew where that changes anything. */
orw_status orw_dataset_reshape(const orw_dataset_options *options, orw_dataset *dataset);

/* Samples with a score each. It owns both arrays. */
typedef struct orw_score_list {
    int count;
    float *samples;
    double *scores;
    uint64_t digest; /* of both, where they came with the data */
} orw_score_list;
void orw_score_list_clear(orw_score_list *list);

/* The images of an experiment, training and test part. */
typedef struct orw_images {
    orw_dataset *train, *test;
    char parents[256];     /* the line that names them in the identity of all that is learnt from them */
    orw_score_list scored; /* a table's distinct rows that have a score (data.scores) */
} orw_images;
/* "data.*" of an experiment. The keys of sprites are orw_sprite_options of scenes/scenes.h. */
extern const orw_option orw_images_options[];
/* By data.set; what was loaded goes into the provenance `about` with its digest and the names of its classes; one's own
 * images are told of, too. */
orw_status orw_images_load(const orw_config *config, orw_dictionary *about, orw_images *images);
void orw_images_clear(orw_images *images);
/* What names[count] of classes are, or those of a data set with nouns, into the provenance `about`: data.classes. A
 * model knows its classes by number, and under other names they would be others. */
orw_status orw_classes_tell(int count, const char *const *names, orw_dictionary *about);
orw_status orw_classes_tell_of(const orw_dataset *dataset, orw_dictionary *about);
/* The names that `about` tells, names[count] in one piece, which the caller frees; of none, and where a digest stands
 * in their place, NULL and 0. */
orw_status orw_classes_names(const orw_dictionary *about, const char ***names, int *count);
/* Captions of the data set's images: what classes[count] are called in `about`. Where that is not said, or an image is
 * of none (below 0), there are none. */
orw_status orw_classes_caption(const orw_dictionary *about, const float *classes, orw_dataset *dataset);
bool orw_classes_same(const char *one, const char *other); /* two such texts */

enum { ORW_CLASS_TOKENS = 5 }; /* of the caption of a class: "an image of a dog" */

/* 8-bit PNG of height x width x channels (1 or 3) bytes; written aside and renamed. */
orw_status orw_png_write(const char *path, int height, int width, int channels, const uint8_t *pixels);
/* Any PNG as pixels [H,W,4], red, green, blue, alpha, 8 bits each (palettes, grey, 16 bits are converted); sides of 1
 * to `longest_side` pixels. Damaged, truncated, larger: ORW_ERR_INPUT. The caller frees *pixels. */
orw_status orw_png_read(const char *path, int longest_side, int *height, int *width, uint8_t **pixels);
/* Bytes of pixels [H,W,C] as a JPEG file: grey or RGB, 4:2:0, all settings but the quality (1 to 100) libjpeg's
 * defaults, so that the size is Pillow's to the byte. The file itself is never kept. */
orw_status orw_jpeg_bytes(int height, int width, int channels, int quality, const uint8_t *pixels, size_t *bytes);
/* The fewest bytes over the 256 images of one shade of grey. 641 for 32 x 32 x 3 at quality 95. */
orw_status orw_jpeg_floor(int height, int width, int channels, int quality, size_t *bytes);
/* Images [count,H,W,C] as NumPy's uint8 array; written aside and renamed. */
orw_status orw_npy_write(const char *path, int count, int height, int width, int channels, const uint8_t *pixels);
/* What folder:PATH reads back: 000000.png and so on, labels.tsv and captions.tsv where `dataset` has any; written aside
 * and renamed. Only its count, shape, pixels, labels, nouns and captions are looked at. There may be an empty folder.
 */
orw_status orw_folder_write(const char *path, const orw_dataset *dataset);
/* The i-th of `count` images, evenly spread over the data set, which may be sorted by class. */
int orw_dataset_spread(const orw_dataset *dataset, int i, int count);
uint8_t orw_pixel(float x); /* [-1, 1] -> 0 .. 255, clamped, rounded; NaN -> 0 */
/* And back. */
static inline float orw_from_pixel(uint8_t pixel) {
    return (float)pixel / 127.5f - 1;
}
void orw_round_pixels(size_t count, float *x); /* there and back: x[count] as it is read once it is stored */
/* Contact sheet: `count` images [H,W,C] bytes, `columns` per row, each pixel `scale` times, one-pixel gaps. */
orw_status orw_grid_write(const char *path, int count, int height, int width, int channels, const uint8_t *pixels,
                          int columns, int scale);

#endif
