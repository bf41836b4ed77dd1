/* test_model_file.c - a network saved and loaded is the same network; what does not fit is named. */
#include <limits.h>
#include <string.h>

#include "../network.h"
#include "../scratch.h"
#include "../tap.h"
#include "files.h"
#include "store/store.h"

static void check_damage(const char *path) {
    size_t count;
    unsigned char *bytes = file_read(path, &count);
    orw_network *network;
    float *values;
    int wrong = 0;
    for (size_t at = 0; at < count; at += at < 600 ? 11 : count / 200 + 1) {
        bytes[at] ^= 4;
        file_write(path, bytes, count);
        if (orw_model_load(path, &network, &values, NULL) == ORW_OK || network || values) wrong++;
        bytes[at] ^= 4;
    }
    ok(wrong == 0, "a flipped bit is always noticed: %s", orw_error_text());
    file_write(path, bytes, count / 2);
    ok(orw_model_load(path, &network, &values, NULL) == ORW_ERR_INPUT && strstr(orw_error_text(), "damaged"),
       "half a file: %s", orw_error_text());
    free(bytes);
}

/* bfloat16's numbers in the first parameter, float16's in the second, neither's in the third. */
static void check_small(const orw_network *network, float *values, const char *whole, const char *small) {
    static const float numbers[3][4] = {{-0.0f, 0x1p-130f, 0x1.fep+127f, 1.5f},
                                        {0x1.004p0f, 65504, -0x1p-24f, 0x1.8p-23f},
                                        {0.1f, 1e30f, 0x1p-149f, 3}};
    static const char *const kept[] = {"bfloat16", "float16", "float32"};
    char digest[2][17] = {"", ""};
    orw_network *loaded;
    orw_dictionary *contents;
    float *back;
    for (int p = 0; p < 3; p++) {
        const orw_parameter *parameter = orw_network_parameter(network, p);
        for (size_t i = 0; i < parameter->count; i++) values[parameter->offset + i] = numbers[p][i % 4];
    }
    ok(orw_model_save(whole, network, values, NULL) == ORW_OK &&
           orw_model_save_small(small, network, values, NULL) == ORW_OK,
       "saved in fewer bytes, too: %s", orw_error_text());
    for (int i = 0; i < 2; i++) {
        if (!ok(orw_model_load(i ? small : whole, &loaded, &back, digest[i]) == ORW_OK, "%s", orw_error_text())) return;
        ok(memcmp(back, values, orw_network_size(network) * sizeof *values) == 0, "every bit comes back");
        orw_network_destroy(&loaded);
        free(back);
    }
    ok(strcmp(digest[0], digest[1]) == 0, "the same digest: %s", digest[1]);
    orw_dictionary_create(&contents);
    ok(orw_store_contents(small, contents) == ORW_OK, "%s", orw_error_text());
    for (int p = 0; p < 3; p++) {
        char key[256];
        snprintf(key, sizeof key, "parameters/%s", orw_network_parameter(network, p)->name);
        const char *found = orw_dictionary_get(contents, key);
        ok(found && strncmp(found, kept[p], strlen(kept[p])) == 0, "%s is kept as %s: %s", key, kept[p], found);
    }
    orw_dictionary_destroy(&contents);
}

int main(void) {
    char path[PATH_MAX], other[PATH_MAX], digest[17] = "", digest2[17] = "";
    snprintf(path, sizeof path, "%s", scratch("model.h5"));
    snprintf(other, sizeof other, "%s", scratch("other.h5"));
    orw_network *network = network_of("kind=classifier height=8 width=8 in_channels=1 channels=8,16"), *loaded = NULL;
    if (!ok(network != NULL, "a small network")) return done_testing();
    float *values = orw_network_values(network), *back = NULL;
    orw_network_initialise(network, 3, values);

    ok(orw_model_save(path, network, values, NULL) == ORW_OK, "saved: %s", orw_error_text());
    ok(orw_model_load(path, &loaded, &back, digest) == ORW_OK, "loaded: %s", orw_error_text());
    ok(loaded && back && orw_network_size(loaded) == orw_network_size(network) &&
           memcmp(back, values, orw_network_size(network) * sizeof *values) == 0,
       "the same values");
    ok(strlen(digest) == 16, "a digest: %s", digest);
    orw_network_destroy(&loaded);
    free(back);

    orw_dictionary *about;
    orw_dictionary_create(&about);
    orw_dictionary_set(about, "host", "elsewhere");
    orw_model_save(other, network, values, about);
    orw_model_load(other, &loaded, &back, digest2);
    ok(strcmp(digest, digest2) == 0, "the digest is the model's, not the file's");
    orw_network_destroy(&loaded);
    free(back);
    values[orw_network_parameter(network, 0)->offset] += 1;
    orw_model_save(other, network, values, about);
    orw_model_load(other, &loaded, &back, digest2);
    ok(strcmp(digest, digest2) != 0, "other values, another digest");
    orw_network_destroy(&loaded);
    free(back);
    orw_dictionary_destroy(&about);

    check_small(network, values, path, other);
    check_damage(other);
    check_damage(path);
    orw_run_file *run;
    orw_run_file_begin(path, NULL, NULL, 0, NULL, &run);
    orw_run_file_close(&run);
    ok(orw_model_load(path, &loaded, &back, NULL) == ORW_ERR_INPUT &&
           strstr(orw_error_text(), "a run file, expected a model file"),
       "a run file: %s", orw_error_text());
    ok(orw_model_load("/no/such/model.h5", &loaded, &back, NULL) == ORW_ERR_INPUT && !loaded && !back,
       "a missing file: %s", orw_error_text());
    free(values);
    orw_network_destroy(&network);
    return done_testing();
}
