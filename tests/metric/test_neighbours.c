/* test_neighbours.c - the balls of the metric precision, on clouds whose neighbours can be counted. */
#include <math.h>

#include "../tap.h"
#include "metric/neighbours.h"

enum { POINTS = 6 };

static double share_of_one(const orw_balls *balls, float x, float y) {
    return orw_balls_share(balls, (const float[]){x, y}, 1);
}

int main(void) {
    /* On the line y = 1, out of order: x = 0, 1, 3, 7, 8, 20. */
    float centre[] = {7, 1, 0, 1, 20, 1, 3, 1, 8, 1, 1, 1};
    const double radius[POINTS] = {6, 7, 17, 4, 7, 6};
    double squared[POINTS];
    orw_balls balls = {POINTS, 2, centre, squared};
    orw_balls_measure(&balls);
    for (int i = 0; i < POINTS; i++)
        ok(squared[i] == radius[i] * radius[i], "the ball at %g reaches its third neighbour", (double)centre[2 * i]);
    ok(orw_balls_share(&balls, centre, POINTS) == 1, "the cloud lies in its own support");
    ok(share_of_one(&balls, -7, 1) == 1 && share_of_one(&balls, -7.01F, 1) == 0, "the edge is inside");
    ok(share_of_one(&balls, 8, 12) == 1, "any ball counts, not the nearest centre's alone");
    ok(share_of_one(&balls, 8, 14) == 0, "every coordinate counts");
    ok(share_of_one(&balls, NAN, 1) == 0, "what is no number is outside");
    ok(orw_balls_share(&balls, (const float[]){2, 1, 2, 1, 2, 1, 99, 1}, 4) == 0.75, "copies count one by one");
    ok(isnan(orw_balls_share(&balls, centre, 0)), "no samples have no share");
    balls.count = 3;
    orw_balls_measure(&balls);
    ok(isnan(share_of_one(&balls, 7, 1)), "three vectors have no third neighbours");
    return done_testing();
}
