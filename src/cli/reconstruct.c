/* reconstruct.c - `orw reconstruct`: images after their way through an autoencoder. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "images.h"
#include "model/latent.h"
#include "store/place.h"

static const char usage[] =
    "usage: orw reconstruct MODEL IMAGES OUT [--count N]\n"
    "Encodes and decodes images, to show what an autoencoder alone loses: no flow in its latents can draw better "
    "ones.\n"
    "MODEL is an autoencoder or a flow in latents. IMAGES is a data set, as mnist:test or folder:DIR, or a samples "
    "file;\n"
    "they are brought to the model's size and colours. OUT is NAME.h5, NAME.npy or NAME/, as for orw sample.\n"
    "Prints the peak signal-to-noise ratio.\n"
    "\n"
    "  --count N  only the first N images\n";

typedef struct request {
    int count;
} request;

/* In place; *error: the mean squared one, of pixels from 0 to 255. */
static orw_status reconstruct(orw_decoder autoencoder, orw_dataset *images, double *error) {
    enum { PIECE = 64 };
    const size_t D = (size_t)images->height * (size_t)images->width * (size_t)images->channels;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(orw_tape_create(&tape));
    for (int first = 0, some; first < images->count; first += some) {
        some = images->count - first < PIECE ? images->count - first : PIECE;
        orw_tape_begin(tape, false);
        const orw_input in = {
            .x = orw_tape_tensor(tape, 4, (int[]){some, images->height, images->width, images->channels})};
        for (int i = 0; in.x && i < some; i++) orw_dataset_image(images, first + i, false, in.x->data + (size_t)i * D);
        const orw_tensor *again = orw_network_forward(autoencoder.network, tape, autoencoder.values, NULL, &in);
        ORW_CALL(orw_tape_status(tape));
        uint8_t *pixels = images->pixels + (size_t)first * D;
        for (size_t k = 0; k < (size_t)some * D; k++) {
            const uint8_t pixel = orw_pixel(again->data[k]);
            *error += (pixel - pixels[k]) * (pixel - pixels[k]) / ((double)images->count * (double)D);
            pixels[k] = pixel;
        }
    }
    return ORW_OK;
}

static orw_status read_images(const char *name, const char *path, const orw_network *autoencoder,
                              orw_dataset **images) {
    int height, width, channels;
    orw_network_shape(autoencoder, &height, &width, &channels);
    const orw_dataset_options options = {height == width ? height : 0,
                                         channels == 1 ? ORW_COLOUR_GREY : ORW_COLOUR_RGB};
    ORW_CALL(orw_cli_images_read(name, false, &options, images));
    const orw_dataset *found = *images;
    if (found->height == height && found->width == width && found->channels == channels) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s is for images of %dx%dx%d (height, width, channels), but those of %s are %dx%dx%d", path,
                     height, width, channels, name, found->height, found->width, found->channels);
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    const request *r = context;
    const char *path = operands->words[0], *name = operands->words[1];
    char place[ORW_OUTPUT];
    double error = 0;
    ORW_LOCAL(orw_model_clear) orw_model model = {.network = NULL};
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *images = NULL;
    ORW_CALL(orw_cli_model(&path));
    ORW_CALL(orw_cli_images_place(operands->words[2], path, place));
    ORW_CALL(orw_cli_images_place(operands->words[2], name, place));
    ORW_CALL(orw_model_load(path, &model.network, &model.values, NULL));
    const orw_decoder autoencoder = orw_network_autoencoder(model.network, model.values);
    if (!autoencoder.network)
        return orw_error(ORW_ERR_INPUT, "%s: holds a %s, expected an autoencoder or a flow in latents", path,
                         orw_network_kind(model.network));
    ORW_CALL(read_images(name, path, autoencoder.network, &images));
    orw_dataset first = *images;
    if (r->count && r->count < first.count) first.count = r->count;
    ORW_CALL(reconstruct(autoencoder, &first, &error));
    ORW_CALL(orw_cli_images_write(place, &first, NULL));
    printf("# images\tpsnr\n%d\t%.9g\n", first.count, 10 * log10(255 * 255 / error));
    return ORW_OK;
}

int orw_cli_reconstruct(int argc, char **argv) {
    request r = {0};
    const orw_cli_option options[] = {{"--count", ORW_CLI_INT, &r.count, 1, 1 << 30},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 3, 3, answer, &r);
}
