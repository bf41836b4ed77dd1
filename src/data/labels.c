/* labels.c - texts as classes: numbers or names, and what looks like a slip among them. */
#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "folder.h"

/* 0 to 255 without zeros in front, also as a column of reals has them (7.0, 7,00, 7.0e+00); -1: anything else. */
static int number_of(const char *text) {
    char real[32], *end;
    const size_t digits = strspn(text, "0123456789"), length = strlen(text);
    if (digits == 0 || length >= sizeof real || (text[0] == '0' && digits > 1)) return -1;
    strcpy(real, text);
    if (text[digits] && strncasecmp(text + digits, "e+", 2) != 0) {
        if (!strchr(".,", text[digits]) || !isdigit((unsigned char)text[digits + 1])) return -1;
        real[digits] = '.';
    }
    const double number = strtod(real, &end);
    return !*end && number < ORW_MOST_CLASSES && number == floor(number) ? (int)number : -1;
}

/* 00 to 12 are names whose order is that of their numbers. */
static bool are_padded(int count, char *const *texts) {
    const size_t width = strlen(texts[0]);
    for (int i = 0; i < count; i++)
        if (strspn(texts[i], "0123456789") != width || texts[i][width]) return false;
    return true;
}

/* What programs write where a value is missing. */
static bool is_gap(const char *text) {
    return orw_word_among(text, "n/a|#n/a|#nv|na|<na>|nan|null|#ref!|#value!|#name?|#div/0!");
}

/* Not all texts are numbers. Digits and letters may be the classes of an alphabet; a gap among numbers is none. */
static orw_status check_names(const orw_texts *t, int count) {
    int numbers = 0, gaps = 0, odd = 0, gap = 0;
    char line[32] = "";
    for (int i = count; i-- > 0;) {
        const bool number = number_of(t->texts[i]) >= 0, missing = t->lines[i] && is_gap(t->texts[i]);
        numbers += number;
        gaps += missing;
        if (!number) odd = i;
        if (missing) gap = i;
    }
    if (numbers && numbers + gaps == count)
        return orw_error(ORW_ERR_INPUT, "%s: line %d: found '%s', expected the number of a class, as in other lines",
                         t->path, t->lines[gap], t->texts[gap]);
    if (gaps) orw_warn("%s: line %d: '%s' is taken for the name of a class", t->path, t->lines[gap], t->texts[gap]);
    if (t->lines[odd]) snprintf(line, sizeof line, " line %d:", t->lines[odd]);
    if (numbers && !are_padded(count, t->texts))
        orw_warn("%s:%s '%s' is no plain number from 0 to 255, as %d of %d labels are: so all are taken for names, and "
                 "numbered anew",
                 t->path, line, t->texts[odd], numbers, count);
    return ORW_OK;
}

static void tell_twins(const char *from, const orw_dataset *d) {
    for (int c = 0; c < d->classes; c++)
        for (int other = 0; other < c; other++)
            if (strcasecmp(d->nouns[other], d->nouns[c]) == 0) {
                orw_warn("%s: '%s' and '%s' are taken for two classes", from, d->nouns[other], d->nouns[c]);
                return;
            }
}

orw_status orw_texts_as_labels(const orw_texts *t, orw_dataset *dataset) {
    int64_t *labels = malloc((size_t)dataset->count * sizeof *labels);
    if (!labels) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d labels", t->path, dataset->count);
    int i = 0;
    while (i < dataset->count && (labels[i] = number_of(t->texts[i])) >= 0) i++;
    const bool numbers = i == dataset->count;
    const orw_status status = numbers ? orw_dataset_label(dataset, t->path, labels) : check_names(t, dataset->count);
    free(labels);
    if (numbers || status != ORW_OK) return status;
    ORW_CALL(orw_dataset_label_names(dataset, t->path, t->texts));
    tell_twins(t->path, dataset);
    return ORW_OK;
}
