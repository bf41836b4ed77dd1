/* content.c - what a data set in memory holds: its digest, its labels, a line about it, a part of it. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "base/textfile.h"
#include "sets.h"

static size_t pixels_of(const orw_dataset *d) {
    return (size_t)d->height * (size_t)d->width * (size_t)d->channels;
}

/* Of one image or row. */
static size_t bytes_of(const orw_dataset *d) {
    return pixels_of(d) * (orw_tabular_of(d) ? sizeof(float) : 1);
}

static uint8_t *content_of(const orw_dataset *d) {
    return orw_tabular_of(d) ? (uint8_t *)orw_tabular_of(d)->rows : d->pixels;
}

/* ---------------------------------------------------------------- digest ---------------------------------------- */

static orw_status write_digest(FILE *out, const char *what, const void *bytes, size_t count) {
    char digest[ORW_SHA256_TEXT];
    ORW_CALL(orw_sha256_bytes(bytes, count, digest));
    fprintf(out, "%s %s\n", what, digest);
    return ORW_OK;
}

static orw_status write_content(const orw_dataset *d, FILE *out) {
    const size_t count = (size_t)d->count;
    fprintf(out, "images %d height %d width %d channels %d classes %d\n", d->count, d->height, d->width, d->channels,
            d->classes);
    ORW_CALL(write_digest(out, "pixels", content_of(d), count * bytes_of(d)));
    const orw_tabular *table = orw_tabular_of(d);
    if (table) fprintf(out, "columns %s\n", table->methods->text(table->columns));
    if (d->labels) ORW_CALL(write_digest(out, "labels", d->labels, count));
    for (int c = 0; d->nouns && c < d->classes; c++) fprintf(out, "class %s\n", d->nouns[c]);
    for (int i = 0; d->captions && i < d->count; i++) fprintf(out, "caption %s\n", d->captions[i]);
    if (!d->conditions) return ORW_OK;
    return write_digest(out, "conditions", d->conditions, count * (size_t)d->condition_width * sizeof *d->conditions);
}

/* The name without the bytes that are no characters: where a path was cut, or is not in UTF-8. */
static void tidy_name(char *name) {
    char *to = name;
    for (int length; *name; name += length ? length : 1) {
        length = orw_text_character(name);
        memmove(to, name, (size_t)length);
        to += length;
    }
    *to = '\0';
}

orw_status orw_dataset_seal(orw_dataset *dataset) {
    char *text = NULL;
    size_t length = 0;
    tidy_name(dataset->name);
    FILE *out = open_memstream(&text, &length);
    orw_status status = out ? write_content(dataset, out) : ORW_OK;
    bool failed = !out || ferror(out);
    if (out && fclose(out) != 0) failed = true;
    if (failed) status = orw_error(ORW_ERR_SYSTEM, "%s: no memory for a digest", dataset->name);
    if (status == ORW_OK) status = orw_sha256_bytes(text, length, dataset->digest);
    free(text);
    return status;
}

void orw_dataset_tell(const orw_dataset *dataset) {
    if (orw_tabular_of(dataset)) return orw_tabular_of(dataset)->methods->log(orw_tabular_of(dataset));
    const size_t all = (size_t)dataset->count * pixels_of(dataset);
    uint64_t sum = 0;
    char classes[64] = "no labels";
    for (size_t i = 0; i < all; i++) sum += dataset->pixels[i];
    if (dataset->labels) snprintf(classes, sizeof classes, "%d classes", dataset->classes);
    orw_log("data: %s: %d images of %dx%dx%d (height, width, channels), mean %.1f of 255, %s%s, sha256 %.16s..",
            dataset->name, dataset->count, dataset->height, dataset->width, dataset->channels,
            all ? (double)sum / (double)all : 0, classes, dataset->captions ? ", captions" : "", dataset->digest);
}

void orw_dataset_doubt_levels(const orw_dataset *d) {
    enum { DARK = 16 };
    const size_t all = (size_t)d->count * pixels_of(d);
    int most = 0;
    for (size_t i = 0; i < all && most <= DARK; i++)
        if (d->pixels[i] > most) most = d->pixels[i];
    if (most > 0 && most <= DARK && d->height * d->width >= 16)
        orw_warn("%s: its brightest pixel is %d, so all images are nearly blank; expected levels from 0 to 255",
                 d->name, most);
}

/* A file that has its full size from the start does not say how far its writer came: the rest is zeros, or another
 * value throughout. */
void orw_dataset_doubt_array(const orw_dataset *d) {
    const size_t D = pixels_of(d);
    const uint8_t last = d->pixels[(size_t)d->count * D - 1];
    int blank = 0, first = 0;
    bool at_end = true;
    for (int i = d->count; i-- > 0 && D > 1;) {
        const uint8_t *image = d->pixels + (size_t)i * D;
        const bool even = memcmp(image, image + 1, D - 1) == 0;
        at_end = at_end && even && *image == last;
        if (!at_end && !(even && *image == 0)) continue;
        blank++;
        first = i;
    }
    if (blank)
        orw_warn("%s: %d of %d images are blank, first image %d: was all of the array written?", d->name, blank,
                 d->count, first);
    orw_dataset_doubt_levels(d);
    if (d->channels == 1 && d->width == 3 && d->height > 8)
        orw_warn("%s: taken for %d grey images, 3 pixels wide; one in colour is [1,H,W,3]", d->name, d->count);
}

/* ---------------------------------------------------------------- labels ---------------------------------------- */

orw_status orw_dataset_label(orw_dataset *dataset, const char *from, const int64_t *labels) {
    const size_t count = (size_t)dataset->count;
    dataset->labels = malloc(count);
    if (!dataset->labels) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu labels", from, count);
    for (size_t i = 0; i < count; i++) {
        if (labels[i] < 0 || labels[i] >= ORW_MOST_CLASSES)
            return orw_error(ORW_ERR_INPUT, "%s: label %lld of image %zu, expected 0 to %d", from, (long long)labels[i],
                             i, ORW_MOST_CLASSES - 1);
        dataset->labels[i] = (uint8_t)labels[i];
        if (labels[i] >= dataset->classes) dataset->classes = (int)labels[i] + 1;
    }
    return ORW_OK;
}

static int compare_texts(const void *a, const void *b) {
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* The distinct ones of sorted texts, in front. */
static int distinct(int count, const char **texts) {
    int kept = 0;
    for (int i = 0; i < count; i++)
        if (kept == 0 || strcmp(texts[kept - 1], texts[i]) != 0) texts[kept++] = texts[i];
    return kept;
}

static orw_status name_classes(orw_dataset *dataset, const char *from, int classes, const char *const *names) {
    if (classes > ORW_MOST_CLASSES)
        return orw_error(ORW_ERR_INPUT, "%s: %d classes, expected at most %d%s", from, classes, ORW_MOST_CLASSES,
                         orw_tabular_of(dataset) ? "" : "; captions.tsv takes more");
    for (int c = 0; c < classes; c++)
        if (strlen(names[c]) >= ORW_NOUN_BYTES)
            return orw_error(ORW_ERR_INPUT, "%s: class '%s' has a name of %zu bytes, expected at most %d", from,
                             names[c], strlen(names[c]), ORW_NOUN_BYTES - 1);
    dataset->nouns = calloc((unsigned)classes, sizeof *dataset->nouns);
    if (!dataset->nouns) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d classes", from, classes);
    for (int c = 0; c < classes; c++) snprintf(dataset->nouns[c], ORW_NOUN_BYTES, "%s", names[c]);
    return ORW_OK;
}

/* Equal texts have equal numbers[count], in the order of their bytes; (*different)[*found] points into `texts`, the
 * caller frees the list alone. */
static orw_status number_texts(int count, char *const *texts, int *numbers, const char ***different, int *found) {
    const char **names = *different = malloc(((size_t)count + 1) * sizeof *names);
    if (!names) return orw_error(ORW_ERR_SYSTEM, "no memory for %d texts", count);
    memcpy(names, texts, (size_t)count * sizeof *names);
    qsort(names, (size_t)count, sizeof *names, compare_texts);
    *found = distinct(count, names);
    for (int i = 0; i < count; i++)
        numbers[i] =
            (int)((const char **)bsearch(&texts[i], names, (size_t)*found, sizeof *names, compare_texts) - names);
    return ORW_OK;
}

orw_status orw_dataset_label_names(orw_dataset *dataset, const char *from, char *const *texts) {
    const int count = dataset->count;
    const char **names = NULL;
    int classes = 0, *numbers = malloc(((size_t)count + 1) * sizeof *numbers);
    int64_t *labels = malloc(((size_t)count + 1) * sizeof *labels);
    orw_status status =
        numbers && labels ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d labels", from, count);
    if (status == ORW_OK) status = number_texts(count, texts, numbers, &names, &classes);
    if (status == ORW_OK) status = name_classes(dataset, from, classes, names);
    for (int i = 0; i < count && status == ORW_OK; i++) labels[i] = numbers[i];
    if (status == ORW_OK) status = orw_dataset_label(dataset, from, labels);
    free(labels);
    free(numbers);
    free(names);
    return status;
}

orw_status orw_dataset_condition_on_captions(orw_dataset *dataset, const char ***texts, int *count) {
    int *numbers = malloc(((size_t)dataset->count + 1) * sizeof *numbers);
    *texts = NULL;
    if (!numbers) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d captions", dataset->name, dataset->count);
    free(dataset->conditions);
    dataset->conditions = numbers;
    dataset->condition_width = 1;
    return number_texts(dataset->count, dataset->captions, numbers, texts, count);
}

/* ---------------------------------------------------------------- parts ----------------------------------------- */

/* Everything of image i of one data set as image `to` of another. */
static orw_status copy_image(const orw_dataset *from, int i, orw_dataset *dataset, int to) {
    const size_t D = bytes_of(from), width = (size_t)from->condition_width;
    memcpy(content_of(dataset) + (size_t)to * D, content_of(from) + (size_t)i * D, D);
    if (from->labels) dataset->labels[to] = from->labels[i];
    if (from->conditions)
        memcpy(dataset->conditions + (size_t)to * width, from->conditions + (size_t)i * width,
               width * sizeof *from->conditions);
    if (from->captions) dataset->captions[to] = strdup(from->captions[i]);
    return from->captions && !dataset->captions[to] ? orw_error(ORW_ERR_SYSTEM, "no memory for a caption") : ORW_OK;
}

static orw_status allocate(const orw_dataset *from, int count, orw_dataset *d) {
    const size_t n = (size_t)count, conditions = n * (size_t)from->condition_width * sizeof *d->conditions;
    orw_tabular *table = orw_tabular_of(from) ? (orw_tabular *)d : NULL;
    if (table) {
        table->methods = orw_tabular_of(from)->methods;
        ORW_CALL(table->methods->parse(table->methods->text(orw_tabular_of(from)->columns), &table->columns));
    }
    bool good =
        table ? (table->rows = malloc(n * bytes_of(from))) != NULL : (d->pixels = malloc(n * bytes_of(from))) != NULL;
    if (from->labels) good = (d->labels = malloc(n)) && good;
    if (from->captions) good = (d->captions = calloc(n, sizeof *d->captions)) && good;
    if (from->conditions) good = (d->conditions = malloc(conditions)) && good;
    if (from->nouns) good = (d->nouns = malloc((size_t)from->classes * sizeof *d->nouns)) && good;
    if (!good) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d images", from->name, count);
    if (from->nouns) memcpy(d->nouns, from->nouns, (size_t)from->classes * sizeof *d->nouns);
    d->count = count;
    return ORW_OK;
}

/* The images whose mark is `mark`, `count` of them. */
static orw_status pick(const orw_dataset *from, const uint8_t *marks, uint8_t mark, int count, orw_dataset **dataset) {
    orw_dataset *d = orw_dataset_allocate();
    if (!d) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a data set", from->name);
    *d = (orw_dataset){.height = from->height,
                       .width = from->width,
                       .channels = from->channels,
                       .classes = from->classes,
                       .condition_width = from->condition_width};
    snprintf(d->name, sizeof d->name, "%s", from->name);
    orw_status status = allocate(from, count, d);
    for (int i = 0, to = 0; i < from->count && status == ORW_OK; i++)
        if (marks[i] == mark) status = copy_image(from, i, d, to++);
    if (status == ORW_OK) status = orw_dataset_seal(d);
    if (status == ORW_OK)
        *dataset = d;
    else
        orw_dataset_destroy(&d);
    return status;
}

/* By class, then by caption: 0 where two images show the same. */
static int compare_shown(const orw_dataset *d, int i, int j) {
    if (d->labels && d->labels[i] != d->labels[j]) return d->labels[i] < d->labels[j] ? -1 : 1;
    return d->captions ? strcmp(d->captions[i], d->captions[j]) : 0;
}

static int compare_images(const void *a, const void *b, void *context) {
    const orw_dataset *d = *(const orw_dataset **)context;
    const int i = *(const int *)a, j = *(const int *)b, shown = compare_shown(d, i, j);
    return shown ? shown : (i > j) - (i < j);
}

/* Marks one in `every`, in this order, but never the first that shows something: another one is taken for it, later or,
 * the second time round, earlier. */
static int mark_some(const orw_dataset *d, const int *order, int every, bool keep_first, uint8_t *marks) {
    int marked = 0, due = 0;
    for (int i = 0; i < 2 * d->count; i++) {
        const int k = i % d->count;
        const bool first = k == 0 || compare_shown(d, order[k - 1], order[k]) != 0;
        due += i < d->count;
        if (due < every || marks[order[k]] || (first && keep_first)) continue;
        marks[order[k]] = 1;
        marked++;
        due -= every;
    }
    return marked;
}

orw_status orw_dataset_hold_out(const orw_dataset *from, int every, orw_dataset **rest, orw_dataset **held_out) {
    *rest = *held_out = NULL;
    if (from->count < every)
        return orw_error(ORW_ERR_INPUT, "%s: %d images, expected at least %d", from->name, from->count, every);
    int *order = malloc((size_t)from->count * sizeof *order);
    uint8_t *marks = calloc((size_t)from->count, 1);
    orw_status status =
        order && marks ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d images", from->name, from->count);
    if (status == ORW_OK) {
        for (int i = 0; i < from->count; i++) order[i] = i;
        qsort_r(order, (size_t)from->count, sizeof *order, compare_images, &from);
        int marked = mark_some(from, order, every, true, marks);
        if (!marked) marked = mark_some(from, order, every, false, marks); /* each shows something else */
        status = pick(from, marks, 0, from->count - marked, rest);
        if (status == ORW_OK) status = pick(from, marks, 1, marked, held_out);
    }
    free(marks);
    free(order);
    return status;
}
