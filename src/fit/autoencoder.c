/* autoencoder.c - training the autoencoder: per image, the cross-entropy of its pixels plus autoencoder.kl_weight times
 * the KL divergence of its latent from N(0, I), both in nats. Afterwards the latents are standardised. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/config_defaults.h"
#include "base/local.h"
#include "fit.h"
#include "latents.h"
#include "sections.h"

#define SECTION "autoencoder"
#define STAGE   ORW_STAGE_AUTOENCODER "|" ORW_STAGE_BASE

const orw_option orw_autoencoder_options[] = {
    {SECTION ".latent", ORW_INTS, "", "", 1, 1 << 20, NULL,
     "shape of the latent in which the flow lives. One number, as 16: a fully connected VAE. Height, width and "
     "channels, "
     "as 8,8,4: a convolutional one. Empty: the flow lives in pixels",
     STAGE},
    {SECTION ".widths", ORW_INTS, "", "", 1, 1 << 14, NULL,
     "hidden layers of the encoder, or its channels after each halving of the image; the decoder mirrors them. Empty: "
     "512,256, or 32,48,64,..",
     STAGE},
    {SECTION ".kl_weight", ORW_REAL, "", "0.25", 0, 1e6, NULL,
     "beta, the weight of the KL divergence beside the pixels' summed cross-entropy", STAGE},
    {SECTION ".updates", ORW_INT, "updates", "8000", 1, 1e9, NULL, "length of training", STAGE},
    {SECTION ".batch", ORW_INT, "images", "128", 1, 1e6, NULL, "global batch", STAGE},
    {SECTION ".seed", ORW_INT, "", "31", 0, 2147483647, NULL, "seed of initialisation, order and noise", STAGE},
    {SECTION ".flip", ORW_BOOL, "", "false", 0, 0, NULL, "mirror half of the images", STAGE},
    OPTIMISER_OPTIONS(SECTION, STAGE, "2e-3", "100", "100", "0", "0.99", "0.02"),
    INIT_OPTION(SECTION ".init", "the one that would be trained (an autoencoder, or a flow that carries one)"),
    {.key = NULL}};

enum { MOST_IMAGES = 16384, PIECE = 64 }; /* that the standardisation is taken from; that are tested at once */

typedef struct training {
    const orw_place *place;
    const orw_dataset *data, *test;
    orw_field field; /* what is trained */
    orw_order order;
    int64_t update;
} training;

/* ---------------------------------------------------------------- the loss -------------------------------------- */

static orw_tensor *sum_of(orw_tape *tape, orw_tensor *x) {
    return x ? orw_weighted_sum(tape, orw_reshape(tape, x, 1, (int[]){(int)orw_tensor_count(x)}), NULL) : NULL;
}

/* Images x and standard normal noise of the latents' shape. */
static bool draw(training *self, orw_tape *tape, int first, int count, orw_tensor **x, orw_tensor **noise) {
    const orw_dataset *data = self->data;
    const bool flip = orw_config_bool(self->place->config, SECTION ".flip");
    int shape[4] = {count};
    orw_autoencoder_latent(self->field.network, &shape[1], &shape[2], &shape[3]);
    *x = orw_tape_tensor(tape, 4, (int[]){count, data->height, data->width, data->channels});
    *noise = orw_tape_tensor(tape, 4, shape);
    if (!*x || !*noise) return false;
    const size_t pixels = orw_tensor_count(*x) / (size_t)count, D = orw_tensor_count(*noise) / (size_t)count;
    for (int i = 0; i < count; i++) {
        orw_stream stream =
            orw_stream_open(self->order.seed, ORW_PURPOSE_AUTOENCODER, (uint32_t)self->update, (uint32_t)(first + i));
        orw_stream_normals(&stream, (*noise)->data + (size_t)i * D, D);
        orw_dataset_image(data, orw_order_at(&self->order, self->update, first + i),
                          flip && orw_stream_below(&stream, 2), (*x)->data + (size_t)i * pixels);
    }
    return true;
}

static orw_tensor *loss(void *context, orw_tape *tape, float *gradient, int first, int count, float *report) {
    training *self = context;
    const orw_field *f = &self->field;
    const float beta = (float)orw_config_real(self->place->config, SECTION ".kl_weight");
    orw_tensor *x, *noise;
    if (!draw(self, tape, first, count, &x, &noise)) return NULL;
    const int C = noise->shape[3];
    orw_tensor *moments = orw_autoencoder_moments(f->network, tape, f->values, gradient, x);
    orw_tensor *mean = orw_slice_channels(tape, moments, 0, C);
    orw_tensor *log_variance = orw_clip(tape, orw_slice_channels(tape, moments, C, C), -30, 20);
    orw_tensor *deviation = orw_exp(tape, orw_scale(tape, log_variance, 0.5f));
    orw_tensor *z = orw_add(tape, mean, orw_multiply(tape, deviation, noise));
    orw_tensor *outputs = orw_autoencoder_outputs(f->network, tape, f->values, gradient, z);
    /* Twice the KL divergence, plus 1 for each number of the latents. */
    orw_tensor *kl = orw_add(tape, orw_add(tape, orw_multiply(tape, mean, mean), orw_exp(tape, log_variance)),
                             orw_scale(tape, log_variance, -1));
    orw_tensor *sum = orw_add(tape, sum_of(tape, orw_pixel_cross_entropy(tape, outputs, x)),
                              orw_scale(tape, sum_of(tape, kl), beta / 2));
    if (sum) report[ORW_REPORT_LOSS] = sum->data[0] - beta / 2 * (float)orw_tensor_count(noise);
    return sum;
}

/* ---------------------------------------------------------------- afterwards ------------------------------------ */

/* Mean and deviation of each channel, over the training images. Every rank finds the same. */
static orw_status standardise(const training *self) {
    ORW_LOCAL(orw_latents_clear) orw_latents latents = {.autoencoder = {self->field.network, self->field.values}};
    int height, width, C;
    float *mean, *scale;
    orw_autoencoder_latent(self->field.network, &height, &width, &C);
    orw_autoencoder_standard(self->field.network, self->field.values, &mean, &scale);
    for (int c = 0; c < C; c++) mean[c] = 0, scale[c] = 1; /* weight decay has reached them */
    ORW_CALL(orw_latents_encode(&latents, self->data, self->data->count < MOST_IMAGES ? self->data->count : MOST_IMAGES,
                                false));
    const size_t rows = (size_t)latents.count * (size_t)height * (size_t)width;
    for (size_t c = 0; c < (size_t)C; c++) {
        double sum = 0, squares = 0;
        for (size_t i = 0; i < rows; i++) sum += latents.z[i * (size_t)C + c];
        for (size_t i = 0; i < rows; i++) squares += pow(latents.z[i * (size_t)C + c] - sum / (double)rows, 2);
        mean[c] = (float)(sum / (double)rows);
        scale[c] = (float)fmax(sqrt(squares / (double)rows), 1e-4); /* of a channel that is not used */
    }
    return ORW_OK;
}

/* Mean over the test images' pixels, in [-1, 1], of the squared error of their reconstruction. */
static orw_status test_error(const training *self, int images, double *error) {
    const orw_decoder autoencoder = orw_network_autoencoder(self->field.network, self->field.values);
    const orw_dataset *test = self->test;
    const size_t pixels = (size_t)test->height * (size_t)test->width * (size_t)test->channels;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(orw_tape_create(&tape));
    for (int first = 0, some; first < images; first += some) {
        some = images - first < PIECE ? images - first : PIECE;
        orw_tape_begin(tape, false);
        const orw_input in = {.x = orw_tape_tensor(tape, 4, (int[]){some, test->height, test->width, test->channels})};
        for (int i = 0; in.x && i < some; i++)
            orw_dataset_image(test, orw_dataset_spread(test, first + i, images), false,
                              in.x->data + (size_t)i * pixels);
        orw_tensor *again = orw_network_forward(autoencoder.network, tape, autoencoder.values, NULL, &in);
        const orw_tensor *each = orw_squared_error(tape, again, in.x);
        ORW_CALL(orw_tape_status(tape));
        for (int i = 0; i < some; i++) *error += (double)each->data[i] / images;
    }
    return ORW_OK;
}

#define EVALUATION(_)                                                                                                  \
    _(psnr, "dB", "peak signal-to-noise ratio of the test images' reconstructions", 10 * log10(4 / error))             \
    _(images, "", "test images", images)
static const orw_column columns[] = {EVALUATION(ORW_COLUMN) ORW_COLUMNS_END};

static orw_status finish(void *context) {
    const training *self = context;
    const int images = self->test->count < MOST_IMAGES ? self->test->count : MOST_IMAGES;
    double error = 0;
    orw_status status = orw_model_is_given(self->place->config, SECTION ".init") ? ORW_OK : standardise(self);
    if (status == ORW_OK) status = test_error(self, images, &error);
    ORW_CALL(orw_comm_agree(self->place->comm, status));
    const double row[] = {EVALUATION(ORW_VALUE)};
    orw_log("autoencoder: PSNR %.1f dB on %d test images", row[0], images);
    return orw_place_evaluation(self->place, columns, row);
}

/* ---------------------------------------------------------------- the recipe ------------------------------------ */

static orw_status describe(void *context, orw_dictionary *description) {
    const training *self = context;
    const char *widths = orw_config_raw(self->place->config, SECTION ".widths");
    ORW_CALL(orw_dictionary_set(description, "kind", "autoencoder"));
    ORW_CALL(orw_dictionary_set(description, "in_channels", "%d", self->data->channels));
    ORW_CALL(orw_dictionary_set(description, "height", "%d", self->data->height));
    ORW_CALL(orw_dictionary_set(description, "width", "%d", self->data->width));
    if (*widths) ORW_CALL(orw_dictionary_set(description, "widths", "%s", widths));
    return orw_dictionary_set(description, "latent", "%s", orw_config_raw(self->place->config, SECTION ".latent"));
}

static orw_status check_latent(const orw_config *config, const char *key, const orw_network *autoencoder) {
    const char *asked = orw_config_raw(config, SECTION ".latent");
    const char *found = orw_dictionary_get(orw_network_description(autoencoder), "latent");
    if (!*asked || strcmp(asked, found) == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, SECTION ".latent: found %s, but the model that %s names has %s", asked, key, found);
}

static orw_status accept(void *context, const char *path, const orw_network *network) {
    const training *self = context;
    const orw_dataset *data = self->data;
    const orw_network *autoencoder = orw_network_autoencoder(network, NULL).network;
    int h, w, c;
    if (!autoencoder)
        return orw_error(ORW_ERR_INPUT, SECTION ".init: %s holds a %s, expected an autoencoder or a flow in latents",
                         path, orw_network_kind(network));
    orw_network_shape(autoencoder, &h, &w, &c);
    if (h == data->height && w == data->width && c == data->channels)
        return check_latent(self->place->config, SECTION ".init", autoencoder);
    return orw_error(ORW_ERR_INPUT,
                     SECTION ".init: %s is for images of %dx%dx%d (height, width, channels), expected %dx%dx%d", path,
                     h, w, c, data->height, data->width, data->channels);
}

orw_status orw_train_autoencoder(const orw_place *place, const orw_dataset *data, const orw_dataset *test,
                                 orw_model *model) {
    training self = {.place = place, .data = data, .test = test};
    const orw_fit_recipe recipe = {&self, &self.field, describe, NULL, accept, finish};
    if (place->mode == ORW_MODE_VALIDATE &&
        orw_model_is_given(place->config, SECTION ".init")) { /* the flow's shape depends on it */
        char path[ORW_PATH];
        const orw_status status = orw_given_load(place->config, SECTION ".init", path, model);
        return orw_comm_agree(place->comm, status == ORW_OK ? accept(&self, path, model->network) : status);
    }
    ORW_CALL(orw_order_open(orw_section_seed(place->config, SECTION), data->count,
                            orw_section_batch(place->config, SECTION), &self.order));
    const orw_status status = orw_fit_section(place, SECTION, 0, loss, &self.update, &recipe, model);
    orw_order_close(&self.order);
    return status;
}

/* ---------------------------------------------------------------- is one asked for? ----------------------------- */

bool orw_autoencoder_is_asked(const orw_config *config) {
    return orw_config_has(config, SECTION ".latent") &&
           (*orw_config_raw(config, SECTION ".latent") || orw_model_is_given(config, SECTION ".init"));
}

/* A base model that is given brings its own autoencoder; the section may only say the same. */
static orw_status check_given_base(const orw_config *config) {
    ORW_LOCAL(orw_model_clear) orw_model base = {.network = NULL}, named = {.network = NULL};
    char path[ORW_PATH];
    ORW_CALL(orw_given_load(config, "base.init", path, &base));
    orw_latents latents = {.autoencoder = orw_network_autoencoder(base.network, base.values)};
    if (!latents.autoencoder.network)
        return orw_error(ORW_ERR_INPUT,
                         "base.init: %s is a flow in pixels, expected no [autoencoder] with it, or base.init = none",
                         path);
    ORW_CALL(check_latent(config, "base.init", latents.autoencoder.network));
    if (!orw_model_is_given(config, SECTION ".init")) return ORW_OK;
    ORW_CALL(orw_given_load(config, SECTION ".init", path, &named));
    if (orw_same_autoencoder(latents.autoencoder, orw_network_autoencoder(named.network, named.values))) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     SECTION ".init: %s is not the autoencoder that base.init was trained with, expected "
                             "none: that model carries its own",
                     path);
}

orw_status orw_autoencoder_check_keys(const orw_config *config) {
    if (orw_autoencoder_is_asked(config))
        return orw_model_is_given(config, "base.init") ? check_given_base(config) : ORW_OK;
    for (const orw_option *option = orw_autoencoder_options; option->key; option++)
        if (orw_config_has(config, option->key) && !orw_config_is_default(config, option->key))
            return orw_error(ORW_ERR_INPUT,
                             "found %s = %s, but no autoencoder is trained; expected " SECTION ".latent with it",
                             option->key, orw_config_raw(config, option->key));
    return ORW_OK;
}
