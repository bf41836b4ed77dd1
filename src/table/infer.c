/* infer.c - the type that a column of numbers suggests. docs/tables.md states these rules for users. */
#include <ctype.h>
#include <math.h>
#include <string.h>

#include "base/local.h"
#include "data/folder.h"
#include "type.h"

enum { LOG_RATIO = 50, EXACT_INTEGERS = 1 << 24 };

typedef struct statistics {
    int distinct, singletons, zeros;
    bool whole;
    double span; /* the integers from the least value to the largest */
} statistics;

static statistics statistics_of(int count, const float *sorted) {
    statistics found = {.whole = true, .span = (double)sorted[count - 1] - (double)sorted[0] + 1};
    for (int i = 0; i < count; i++) {
        const bool first = i == 0 || sorted[i] != sorted[i - 1], last = i == count - 1 || sorted[i] != sorted[i + 1];
        found.distinct += first;
        found.singletons += first && last;
        found.zeros += sorted[i] == 0;
        found.whole = found.whole && sorted[i] == floorf(sorted[i]) && fabsf(sorted[i]) <= EXACT_INTEGERS;
    }
    return found;
}

static double skewness(int count, const float *x, bool of_logarithms) {
    double mean = 0, squares = 0, cubes = 0;
    for (int i = 0; i < count; i++) mean += (of_logarithms ? log((double)x[i]) : (double)x[i]) / count;
    for (int i = 0; i < count; i++) {
        const double d = (of_logarithms ? log((double)x[i]) : (double)x[i]) - mean;
        squares += d * d / count;
        cubes += d * d * d / count;
    }
    return cubes / (squares * sqrt(squares));
}

/* A wide ratio alone does not show it: uniform numbers near zero have one too. */
static bool has_log_scale(int count, const float *positive) {
    if (count < 2 || positive[count - 1] / LOG_RATIO < positive[0]) return false;
    return skewness(count, positive, false) > fmax(0.8, fabs(skewness(count, positive, true)));
}

/* Values that occur once suggest that more rows would bring more values. */
static bool has_few_levels(int count, statistics found) {
    const int rows_per_level = found.distinct <= 12 ? 3 : 15;
    return found.distinct > 1 && found.distinct <= 20 && count >= rows_per_level * found.distinct &&
           3 * found.singletons <= found.distinct;
}

void orw_column_infer(int count, const float *x, orw_column_type *type) {
    const statistics found = statistics_of(count, x);
    const bool few = has_few_levels(count, found);
    const bool consecutive = found.whole && found.span <= 1.15 * found.distinct; /* a rare count may be missing */
    type->kind = few && !consecutive ? ORW_COLUMN_LEVELS : found.whole ? ORW_COLUMN_INTEGER : ORW_COLUMN_REAL;
    if (type->kind == ORW_COLUMN_LEVELS) return;
    type->log = x[0] >= 0 && has_log_scale(count - found.zeros, x + found.zeros);
    type->zeros = found.zeros >= fmax(3, count * fmax(0.02, found.whole ? 3 / found.span : 0));
}

bool orw_column_set_domain(int count, const float *x, orw_column_type *type) {
    const statistics found = statistics_of(count, x);
    type->whole = type->kind == ORW_COLUMN_INTEGER || (type->kind != ORW_COLUMN_REAL && found.whole);
    type->min = type->whole ? roundf(x[0]) + 0.0f : x[0];
    type->max = type->whole ? roundf(x[count - 1]) + 0.0f : x[count - 1];
    if (type->kind < ORW_COLUMN_LEVELS) return true;
    if (found.distinct > ORW_MOST_LEVELS) return false;
    for (int i = 0; i < count; i++)
        if (i == 0 || x[i] != x[i - 1]) type->values[type->count++] = x[i];
    return true;
}

/* "Run", "design_id", "sampleID", "Part no.", but not "refractive index" or "Reynolds number". */
static bool names_identifier(const char *name) {
    char *text = ORW_FORMAT("%s", name), *end = strchr(text, '\0');
    if (end > text && end[-1] == '.') end[-1] = '\0';
    const char *last = text;
    for (char *at = text; *at; at++) {
        if (strchr("_-.", *at)) *at = ' ';
        if (*at == ' ' || (islower((unsigned char)*at) && isupper((unsigned char)at[1]))) last = at + 1;
    }
    if (orw_word_among(last, "id|uid|uuid|#")) return true;
    if (last > text && orw_word_among(last, "no|nr|num|number|index|code"))
        text[last - text - (last[-1] == ' ')] = '\0';
    return orw_word_among(text, "no|nr|index|idx|row|run|trial|test|case|sample|specimen|design|experiment|mix|part|"
                                "serial|batch|lot|order|entry|record|unnamed: 0");
}

const char *orw_column_identifier_sign(const char *name, bool first_column, int count, const float *x,
                                       const float *sorted, bool *likely) {
    enum { FEWEST_ROWS = 10, LEAST_SERIAL = 1000 };
    const statistics found = statistics_of(count, sorted);
    const bool rises = memcmp(x, sorted, (size_t)count * sizeof *x) == 0;
    *likely = false;
    for (int i = 0; i < count; i++)
        if (x[i] != floorf(x[i]) || x[i] < 0) return NULL;
    if (names_identifier(name) && found.distinct > 1) {
        /* A few rows may be repeated, and long serial numbers collide in float32. */
        *likely = found.distinct > (rises ? 0.5 : 0.9) * count || !found.whole;
        return "has the name of an identifier";
    }
    if (count < FEWEST_ROWS || found.distinct < count || found.span > 2 * count) return NULL;
    const bool sweep = sorted[0] > 1 && sorted[0] < LEAST_SERIAL; /* such as 17 to 46 teeth */
    /* Failed experiments leave gaps when they are deleted. */
    *likely = !sweep && (found.span == count ? first_column || rises : rises && found.span <= 1.25 * count);
    return rises || first_column || found.span == count ? "seems to number the rows" : NULL;
}
