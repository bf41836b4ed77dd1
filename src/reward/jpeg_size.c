/* jpeg_size.c - the size of a sample as a JPEG file, negative so that small files are good: the reward of the paper's
 * second experiment. */
#include "data/data.h"
#include "reward.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

const orw_option orw_jpeg_size_options[] = {
    {"reward.quality", ORW_INT, "", "95", 1, 100, NULL, "quality setting of the JPEG whose size is the reward",
     ORW_STAGE_EVALUATE},
    {"reward.sign", ORW_CHOICE, "", "1", 0, 0, "1|-1", "1: small files are good; -1: large ones", ORW_STAGE_EVALUATE},
    {.key = NULL}};

typedef struct jpeg_size {
    int height, width, channels, quality, sign;
    uint8_t pixels[]; /* of one image */
} jpeg_size;

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    jpeg_size *me = self->state;
    const size_t D = (size_t)me->height * (size_t)me->width * (size_t)me->channels;
    const float *x = samples->x;
    (void)tape;
    for (int i = 0; i < samples->count; i++, x += D) {
        size_t bytes = 0;
        bool finite = true;
        for (size_t j = 0; j < D; j++) {
            finite = finite && isfinite(x[j]);
            me->pixels[j] = orw_pixel(x[j]);
        }
        ORW_CALL(orw_jpeg_bytes(me->height, me->width, me->channels, me->quality, me->pixels, &bytes));
        /* Otherwise an image of nothing but NaN would be black, hence among the best. */
        reward[i] = finite ? (float)(-me->sign * (double)bytes / 1000) : NAN;
    }
    return ORW_OK;
}

static orw_status open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    const int height = host->height, width = host->width, channels = host->channels;
    const int quality = orw_config_int(host->config, "reward.quality");
    (void)argument;
    size_t bytes;
    jpeg_size *me = self->state = calloc(1, sizeof *me + (size_t)height * (size_t)width * (size_t)channels);
    if (!me) return orw_error(ORW_ERR_SYSTEM, "no memory for an image of %d x %d x %d", height, width, channels);
    *me = (jpeg_size){.height = height, .width = width, .channels = channels, .quality = quality};
    me->sign = strcmp(orw_config_text(host->config, "reward.sign"), "-1") == 0 ? -1 : 1;
    return orw_jpeg_bytes(height, width, channels, quality, me->pixels, &bytes); /* such images will do */
}

const orw_reward orw_reward_jpeg_size = {
    .name = "jpeg_size",
    .help = "minus the kilobytes of the sample as a JPEG file (the paper's second experiment); reward.sign=-1: plus",
    .channels = 1U << 1 | 1U << 3,
    .open = open,
    .score = score};
