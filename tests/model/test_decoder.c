/* test_decoder.c - an image of 512 x 512 is decoded in memory for three and a half planes of the largest layer, in
 * bands of rows; the same image comes out in one band, which takes more. */
#include "../tap.h"
#include "model/vae/decoder.h"
#include "support.h"

#include <math.h>

enum { SIDE = 64, CHANNELS = 16, PIXELS = 8 * SIDE * 8 * SIDE };

/* Most resident memory since the last call, in MiB; 0: the system cannot start anew, or keeps what is freed. */
static double resident_peak(void) {
#ifdef __SANITIZE_ADDRESS__
    return 0;
#endif
    char line[256];
    long kib = 0;
    FILE *file = fopen("/proc/self/status", "r");
    while (file && fgets(line, sizeof line, file))
        if (sscanf(line, "VmHWM: %ld kB", &kib) == 1) break;
    if (file) fclose(file);
    file = fopen("/proc/self/clear_refs", "w");
    if (!file || fputs("5", file) < 0 || fclose(file) != 0) return 0;
    return (double)kib / 1024;
}

int main(void) {
    orw_network *network =
        build("kind=vae_decoder latent_channels=4 block_out_channels=16,16,32,32 norm_num_groups=8", "");
    static float latent[SIDE * SIDE * 4], image[2][PIXELS * 3];
    double grown[2], apart = 0;
    const double plane = PIXELS * CHANNELS * sizeof(float) / 1048576.0;
    if (!ok(network != NULL, "a decoder: %s", orw_error_text())) return done_testing();
    float *values = random_values(network, 3, 0.1f);
    orw_stream stream = orw_stream_open(3, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, latent, SIDE * SIDE * 4);
    memset(image, 0, sizeof image); /* its memory is not the decoder's */
    for (int i = 0; i < 2; i++) {
        ((orw_decoder_plan *)network->plan)->band = i == 0 ? 1 << 18 : 1 << 30;
        resident_peak();
        const double before = resident_peak();
        ok(orw_decoder_image(network, values, SIDE, SIDE, latent, image[i]) == ORW_OK, "512 x 512 pixels: %s",
           orw_error_text());
        grown[i] = resident_peak() - before;
        if (before == 0) grown[i] = 0;
    }
    if (grown[0] == 0)
        skip("this system does not tell the peak of resident memory");
    else
        ok(grown[0] < 3.5 * plane && grown[1] > 3.5 * plane, "%.0f MiB for planes of %.0f; in one band %.0f", grown[0],
           plane, grown[1]);
    for (int i = 0; i < PIXELS * 3; i++) apart = fmax(apart, fabs((double)image[0][i] - image[1][i]));
    ok(apart < 1e-4, "the same image (%.1e)", apart);
    free(values);
    orw_network_destroy(&network);
    return done_testing();
}
