/* summary.c - rows of totals, means and other statistics, which are no data. Their labels or their numbers show them.
 *
 * A design may be called "max", and the centre of a plan of experiments is its mean. So a table is refused only where
 * there is little doubt, and otherwise read whole, with a warning. */
#include <ctype.h>
#include <math.h>

#include "data/folder.h"
#include "table.h"

enum { BLOCK = 12 }; /* rows that a block of statistics may have */

/* ---------------------------------------------------------------- by their labels ------------------------------- */

#define TOTALS "total|totals|grand total|subtotal|sum|summe|gesamt|ergebnis|average|mittelwert"

enum { SUM, COUNT, DEVIATION, VARIANCE, MEAN, MEDIAN, MINIMUM, MAXIMUM, KINDS };
static_assert((int)KINDS == (int)ORW_STATISTICS, "a label is kept for each kind");

/* The kind of statistic that a cell like "Std. dev. (all)" or "Steel Total" names, or KINDS. */
static int kind_of(const char *cell) {
    static const char *const words[KINDS] = {
        [SUM] = "total|totals|grandtotal|subtotal|sum|summe|gesamt|gesamtergebnis|ergebnis|somme|suma",
        [COUNT] = "count|anzahl",
        [DEVIATION] = "std|sd|stdev|stdevs|stdevp|stddev|stddeviation|standarddeviation|stabw|standardabweichung",
        [VARIANCE] = "var|variance|varianz|stderr|standarderror|sem",
        [MEAN] = "mean|means|meanvalue|average|avg|mittel|mittelwert|durchschnitt|moyenne|promedio",
        [MEDIAN] = "median",
        [MINIMUM] = "min|minimum",
        [MAXIMUM] = "max|maximum"};
    const char *last = strrchr(cell, ' ');
    char letters[24] = "";
    size_t length = 0;
    if (last && orw_word_among(last + 1, TOTALS)) cell = last;
    for (; *cell && *cell != '('; cell++) {
        if (strchr(" .:_-", *cell)) continue;
        if (!isalpha((unsigned char)*cell) || length == sizeof letters - 1) return KINDS;
        letters[length++] = *cell;
    }
    int kind = length ? 0 : KINDS;
    while (kind < KINDS && !orw_word_among(letters, words[kind])) kind++;
    return kind;
}

void orw_summary_note(orw_table_draft *draft, const char *cell, int line, bool is_class) {
    const int kind = kind_of(cell);
    if (kind == KINDS) return;
    orw_summary_label *label = &draft->statistics[kind];
    const int count = ++label->count;
    if (count > 1 && (orw_word_among(label->text, TOTALS) || !orw_word_among(cell, TOTALS))) return;
    *label =
        (orw_summary_label){.count = count, .line = line, .row = draft->table->set.count - 1, .is_class = is_class};
    snprintf(label->text, sizeof label->text, "%s", orw_text_flaw(cell) ? "a statistic" : cell);
}

/* A label that many rows have is a category, such as the load case "max". */
static bool is_category(const orw_summary_label *label, int rows) {
    return label->count > 1 && (label->is_class || (5 * label->count > rows && !orw_word_among(label->text, TOTALS)));
}

/* The first label that may be a statistic's, or NULL. It is *certain for totals at the end, and for four or more
 * statistics at an end of which one is a sum, a count or a spread. Three may be designs called Min, Std and Max. */
static const orw_summary_label *find_label(const orw_table_draft *draft, bool *certain) {
    const int rows = draft->table->set.count;
    const orw_summary_label *first = NULL, *block = NULL;
    int in_block = 0;
    bool no_design = false, total = false;
    for (int kind = 0; kind < KINDS; kind++) {
        const orw_summary_label *label = &draft->statistics[kind];
        if (!label->count || is_category(label, rows)) continue;
        if (!first || label->row < first->row) first = label;
        const bool is_total = !label->is_class && label->row + 3 >= rows && orw_word_among(label->text, TOTALS);
        if (!is_total && (label->count > 1 || (label->row >= BLOCK && label->row + BLOCK < rows))) continue;
        if (!block || label->row < block->row) block = label;
        in_block++;
        total = total || is_total;
        no_design = no_design || kind < MEAN;
    }
    *certain = total || (in_block > 3 && no_design);
    return *certain ? block : first;
}

/* ---------------------------------------------------------------- by their numbers ------------------------------ */

/* Which statistics of column c in the first n rows the value is, up to rounding: a bit for each kind. */
static unsigned statistics_like(const orw_table_draft *draft, int c, int n, double value) {
    const orw_tabular *table = draft->table;
    const int rows = table->set.count;
    const double centre = table->columns->mean[c];
    double offset = 0, squares = pow(table->columns->scale[c], 2) * rows;
    for (int i = n; i < rows; i++) { /* the whole column's moments, less the rows from n on */
        const double x = table->rows[(size_t)i * (size_t)table->set.channels + (size_t)c] - centre;
        offset -= x / n;
        squares -= x * x;
    }
    const double mean = centre + offset, deviation = sqrt(fmax(squares / n - offset * offset, 0));
    const bool sum = fabs(value - n * mean) <= 1e-3 * fabs(value);
    const bool is_mean = fabs(value - mean) <= 4e-3 * deviation;
    const bool spread = value >= 0.995 * deviation && value <= 1.005 * deviation * sqrt(n / (n - 1.0));
    return (unsigned)sum << SUM | (unsigned)is_mean << MEAN | (unsigned)spread << DEVIATION;
}

/* What row i is of the first n rows, in all columns; NULL: nothing. One column may be near a mean by chance. */
static const char *statistic_in(const orw_table_draft *draft, int i, int n) {
    const orw_columns *columns = draft->table->columns;
    const float *row = draft->table->rows + (size_t)i * (size_t)columns->count;
    unsigned kinds = columns->varying > 1 ? ~0u : columns->varying ? 1u << SUM : 0;
    bool central = true;
    for (int c = 0; c < columns->count && kinds; c++) {
        if (columns->scale[c] == 0) continue;
        kinds &= statistics_like(draft, c, n, row[c]);
        central = central && fabs(draft->least[c] + draft->most[c] - 2.0 * row[c]) <= 1e-4 * columns->scale[c];
    }
    if (!kinds || central) return NULL;
    return kinds & 1u << SUM ? "sum" : kinds & 1u << MEAN ? "mean" : "standard deviation";
}

/* A row near the end that is a statistic of the rows above the block in which it stands; NULL: there is none. */
static const char *find_statistic(const orw_table_draft *draft, int *row) {
    enum { FEWEST = 9 };
    const int rows = draft->table->set.count;
    for (int n = rows - 1; n >= FEWEST && n >= rows - BLOCK; n--)
        for (*row = n; *row < rows; ++*row) {
            const char *statistic = statistic_in(draft, *row, n);
            if (statistic) return statistic;
        }
    return NULL;
}

orw_status orw_summary_check(const orw_table_draft *draft) {
    bool certain;
    int row = 0;
    const orw_summary_label *label = find_label(draft, &certain);
    const char *statistic = find_statistic(draft, &row);
    if (label && (certain || (statistic && label->row <= row && row - label->row < BLOCK)))
        return orw_error(ORW_ERR_INPUT,
                         "%s: line %d: found '%s', expected no row of totals or statistics among the data: delete it",
                         draft->path, label->line, label->text);
    if (label)
        orw_warn("%s: line %d has '%s', and is read as data: remove rows of totals or statistics", draft->path,
                 label->line, label->text);
    if (statistic)
        orw_warn("%s: row %d of %d is the %s of rows above it, and is read as data: remove rows of statistics",
                 draft->path, row + 1, draft->table->set.count, statistic);
    return ORW_OK;
}
