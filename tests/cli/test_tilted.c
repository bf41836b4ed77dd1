/* test_tilted.c - real images that a reward has drawn: test_tilted FILE writes 512 of sprites:1:4000 there, image i as
 * often as exp(8 brightness) says, for distance.t beside it. As a test it makes sure that they can be written. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../scratch.h"
#include "../tap.h"
#include "data/data.h"
#include "store/store.h"

enum { COUNT = 512 };

static double weight_of(const float *x, size_t D) {
    double sum = 0;
    for (size_t k = 0; k < D; k++) sum += x[k];
    return exp(8 * sum / (double)D);
}

/* The images at equal steps of the weights' sum. */
static void draw(const orw_dataset *data, size_t D, float *x) {
    float *image = x + COUNT * D;
    double all = 0, passed = 0;
    int drawn = 0;
    for (int i = 0; i < data->count; i++) {
        orw_dataset_image(data, i, false, image);
        all += weight_of(image, D);
    }
    for (int i = 0; i < data->count; i++) {
        orw_dataset_image(data, i, false, image);
        passed += weight_of(image, D);
        for (; drawn < COUNT && passed * COUNT >= (drawn + 0.5) * all; drawn++)
            memcpy(x + (size_t)drawn * D, image, D * sizeof *x);
    }
}

static orw_status write(const orw_comm *comm, const char *path) {
    static const orw_plan plan = {.batch = COUNT, .shards = 1, .per_shard = COUNT, .first = 0, .last = 1};
    orw_dataset *data = NULL;
    orw_dictionary *about = NULL;
    ORW_CALL(orw_dataset_open("sprites:1:4000", NULL, &data));
    const size_t D = (size_t)data->height * (size_t)data->width * (size_t)data->channels;
    float *x = malloc((COUNT + 1) * D * sizeof *x);
    orw_status status = x ? orw_dictionary_create(&about) : orw_error(ORW_ERR_SYSTEM, "no memory");
    if (status == ORW_OK) {
        draw(data, D, x);
        status = orw_samples_write(comm, &plan, path, data->height, data->width, data->channels, x, NULL, NULL, about);
    }
    free(x);
    orw_dictionary_destroy(&about);
    orw_dataset_destroy(&data);
    return status;
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    orw_status status = orw_comm_begin(&argc, &argv, &comm);
    if (status == ORW_OK) status = write(comm, argc > 1 ? argv[1] : scratch("tilted.h5"));
    if (argc > 1) return orw_comm_end(&comm, status);
    ok(status == ORW_OK, "real images are drawn by their brightness: %s", orw_error_text());
    int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
