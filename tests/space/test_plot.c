/* test_plot.c - plots of arrays: where values land, which axes they share, and what is left out. */
#include <math.h>
#include <string.h>

#include "../tap.h"
#include "base/local.h"
#include "space/space.h"
#include "table/tabular.h"

enum { BLUE = 0x0072b2, ORANGE = 0xd55e00, PAPER = 0xf0f0f0 };

/* Two sheets of `count` arrays each, at scale 1. */
static orw_samples plot(const char *shape, int count, const float *one, const float *other, const double *reward) {
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    orw_samples pictures = {0};
    if (orw_columns_of_array(shape, &columns) != ORW_OK) return pictures;
    const orw_sheet first = {columns, count, one, NULL, reward != NULL, (const char *const[]){"reward"}, &reward};
    const orw_sheet second = {.columns = columns, .count = count, .rows = other};
    orw_plot_arrays((const orw_sheet *const[]){&first, &second}, 2, 2, (orw_plot_layout){.scale = 1}, &pictures);
    return pictures;
}

static int colour(const orw_samples *pictures, int which, int x, int y) {
    const uint8_t *at = pictures->pixels + 3 * ((which * pictures->height + y) * pictures->width + x);
    return at[0] << 16 | at[1] << 8 | at[2];
}

static bool same(const orw_samples *a, const orw_samples *b) {
    return a->height == b->height && a->width == b->width &&
           memcmp(a->pixels, b->pixels, (size_t)(a->count * a->height * a->width * 3)) == 0;
}

static void test_points(void) {
    const float before[] = {100, -5, 0, 0, NAN, INFINITY}, after[] = {300, -4, 200, -4.5f, 200, -4.5f};
    ORW_LOCAL(orw_samples_free) orw_samples p = plot("2", 3, before, after, (const double[]){1, NAN, 1});
    const int left = p.width - 150;
    ok(colour(&p, 0, left + 1, 148) == BLUE && colour(&p, 1, left + 148, 1) == BLUE &&
           colour(&p, 1, left + 1, 148) == PAPER,
       "points are on axes that span both sheets, without those that are not finite or have no score");
}

static void test_curves(void) {
    const float rows[] = {0, 1, 2, 3, 900, 800, 700, 600};
    float wide[4][5], tall[5][4];
    for (int k = 0; k < 20; k++) wide[k / 5][k % 5] = tall[k % 5][k / 5] = (float)(k * k % 7);
    ORW_LOCAL(orw_samples_free) orw_samples p = plot("2,4", 1, rows, rows, NULL);
    ORW_LOCAL(orw_samples_free) orw_samples along = plot("4,5", 1, *wide, *wide, NULL);
    ORW_LOCAL(orw_samples_free) orw_samples transposed = plot("5,4", 1, *tall, *tall, NULL);
    ok(colour(&p, 0, 0, 27) == BLUE && colour(&p, 0, 39, 0) == BLUE && colour(&p, 0, 0, 0) == ORANGE &&
           colour(&p, 0, 39, 27) == ORANGE,
       "each curve of a sequence has its own range");
    ok(same(&along, &transposed), "and runs along the longer axis");
}

static void test_clouds(void) {
    const float points[] = {0, 10, 5, 1, 20, 7, 1, 10, NAN, 0, 10, 5};
    ORW_LOCAL(orw_samples_free) orw_samples p = plot("4,3", 1, points, points, NULL);
    ok(colour(&p, 0, 0, 39) == 0xb0b0b0 && colour(&p, 0, 39, 0) == 0 && colour(&p, 0, 39, 39) == PAPER,
       "a set of points is drawn in the plane of two coordinates, darker by the third");
}

static void test_fields(void) {
    enum { HEIGHT = 8, WIDTH = 16, AREA = HEIGHT * WIDTH };
    float first[3 * AREA] = {0}, last[3 * AREA] = {0}, brighter[3 * AREA] = {[0] = 10};
    first[AREA + WIDTH - 1] = last[3 * (WIDTH - 1) + 1] = 4; /* green, at the top right */
    ORW_LOCAL(orw_samples_free) orw_samples p = plot("3,8,16", 1, first, brighter, NULL);
    ORW_LOCAL(orw_samples_free) orw_samples channels_last = plot("8,16,3", 1, last, brighter, NULL);
    ORW_LOCAL(orw_samples_free) orw_samples grey = plot("1,8,16", 1, first + AREA, brighter, NULL);
    ok(colour(&p, 0, 31, 0) == 102 << 8 && colour(&p, 0, 31, 15) == 0 && colour(&p, 1, 0, 0) == 0xff0000,
       "a field of three channels is an RGB image, scaled to the range of both sheets");
    ok(same(&p, &channels_last), "wherever its channels are");
    ok(colour(&grey, 0, 31, 0) == 0x666666, "one of a single channel is grey");
    brighter[AREA] = 1000;
    ORW_LOCAL(orw_samples_free) orw_samples two = plot("2,8,16", 1, first + AREA, brighter, NULL);
    ok(same(&two, &grey), "a channel that is not shown has no part in the range");
}

int main(void) {
    test_points();
    test_curves();
    test_clouds();
    test_fields();
    const char *const wrong[] = {"", "0", "2,-1", "1.5", "1,1,1,1,1,1,1", "65536,65536", "2],\"names\":[3"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
        ok(orw_columns_of_array(wrong[i], &columns) == ORW_ERR_INPUT, "'%s' is no shape", wrong[i]);
    }
    return done_testing();
}
