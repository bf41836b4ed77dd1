/* neighbours.c - balls around vectors, by comparing every pair. */
#include "neighbours.h"

#include <math.h>
#include <stddef.h>

enum { NEIGHBOURS = 3 };

static double squared_to_centre(const orw_balls *balls, int which, const float *x) {
    const float *centre = balls->centre + (size_t)which * (size_t)balls->width;
    double sum = 0;
    for (int d = 0; d < balls->width; d++) {
        const double apart = (double)x[d] - (double)centre[d];
        sum += apart * apart;
    }
    return sum;
}

static double squared_radius(const orw_balls *balls, int which) {
    const float *centre = balls->centre + (size_t)which * (size_t)balls->width;
    double nearest[NEIGHBOURS]; /* ascending */
    for (int k = 0; k < NEIGHBOURS; k++) nearest[k] = INFINITY;
    for (int other = 0; other < balls->count; other++) {
        const double squared = squared_to_centre(balls, other, centre);
        if (other == which || !(squared < nearest[NEIGHBOURS - 1])) continue;
        int k = NEIGHBOURS - 1;
        for (; k > 0 && nearest[k - 1] > squared; k--) nearest[k] = nearest[k - 1];
        nearest[k] = squared;
    }
    return nearest[NEIGHBOURS - 1];
}

void orw_balls_measure(orw_balls *balls) {
    for (int i = 0; i < balls->count; i++) balls->squared[i] = squared_radius(balls, i);
}

static bool is_inside(const orw_balls *balls, const float *x) {
    for (int i = 0; i < balls->count; i++)
        if (squared_to_centre(balls, i, x) <= balls->squared[i]) return true;
    return false;
}

double orw_balls_share(const orw_balls *balls, const float *x, int count) {
    int inside = 0;
    if (count < 1 || balls->count <= NEIGHBOURS) return NAN;
    for (int i = 0; i < count; i++) inside += is_inside(balls, x + (size_t)i * (size_t)balls->width);
    return (double)inside / count;
}
