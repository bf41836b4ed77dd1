/* neighbours.h - the support of a cloud of vectors, as balls that reach each one's third nearest neighbour
 * (Kynkaanniemi et al. 2019, Improved Precision and Recall Metric for Assessing Generative Models). Not collective. */
#ifndef ORW_METRIC_NEIGHBOURS_H
#define ORW_METRIC_NEIGHBOURS_H

typedef struct orw_balls {
    int count, width;
    float *centre;   /* [count, width] */
    double *squared; /* [count], of the radii */
} orw_balls;

/* Fills in the radii. */
void orw_balls_measure(orw_balls *balls);
/* The share of x[count, width] that lies in a ball. NaN without any x, or with too few balls to have a radius. */
double orw_balls_share(const orw_balls *balls, const float *x, int count);

#endif
