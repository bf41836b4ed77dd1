/* digits.c - how many digits a score is printed with. Its offset may be far larger than its differences. */
#include "base.h"

#include <float.h>
#include <math.h>

int orw_digits_to_show(double value, double difference, int fewest) {
    const double needed = 2 + ceil(log10(fabs(value / difference)));
    return isfinite(needed) ? (int)fmin(fmax(needed, fewest), DBL_DECIMAL_DIG) : fewest;
}

char *orw_score_text(double score, char text[ORW_REAL_CHARACTERS]) {
    const bool whole = fabs(score) < 1e15 && score == floor(score);
    if (isnan(score) || whole || (float)score == score)
        snprintf(text, ORW_REAL_CHARACTERS, "%.*g", whole ? DBL_DIG : FLT_DECIMAL_DIG, isnan(score) ? NAN : score);
    else
        orw_real_text(score, text);
    return text;
}
