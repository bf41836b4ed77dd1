/* ties.c - the target under a reward with ties. A tie counts as half a win, so the best of N wins less often than
 * N / (N + 1), and hardly more than half of the time if a pass is rare. The target selects from more samples, to keep
 * that win rate. */
#include <gsl/gsl_sort.h>
#include <math.h>

#include "steps.h"

/* How much less often the best of n wins than if no rewards tied. */
static double lost_to_ties(const double *ascending, int count, double n) {
    double lost = 0;
    for (int first = 0, end = 0; first < count; first = end) {
        while (end < count && ascending[end] == ascending[first]) end++;
        if (end - first == 1) continue;
        const double low = (first + 0.5) / (count + 1), high = (end + 0.5) / (count + 1);
        const double below = pow(low, n), within = pow(high, n);
        lost += n / (n + 1) * (high * within - low * below) - (low + high) / 2 * (within - below);
    }
    return lost;
}

double orw_best_of_despite_ties(double *rewards, int count, double n) {
    gsl_sort(rewards, 1, (size_t)count);
    if (lost_to_ties(rewards, count, n) == 0) return n;
    double low = n, high = n * 64 * (count + 1); /* which nearly always beats every base sample */
    for (int step = 0; step < 20; step++) {
        const double middle = sqrt(low * high);
        *(middle / (middle + 1) - lost_to_ties(rewards, count, middle) < n / (n + 1) ? &low : &high) = middle;
    }
    return high;
}
