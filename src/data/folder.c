/* folder.c - a folder of PNG and JPEG files as a data set: flat, or a folder in it per class. */
#include <stdlib.h>
#include <string.h>

#include "folder.h"
#include "picture.h"

/* ---------------------------------------------------------------- pictures -------------------------------------- */

/* Pictures of which the same is to be said, and as many of their names as a line has room for. */
typedef struct tally {
    int count;
    bool full;
    char names[600];
} tally;

typedef struct reading {
    const orw_folder *folder;
    orw_dataset *dataset;
    int size, turned;
    size_t capacity; /* of the data set's pixels */
    tally bad, stray, faint, white;
    char first_error[1024];
} reading;

static void note(tally *t, const char *name) {
    const size_t used = strlen(t->names);
    t->count++;
    if (t->full) return;
    t->full = used + strlen(name) + sizeof ", , .." > sizeof t->names;
    snprintf(t->names + used, sizeof t->names - used, "%s%s", used ? ", " : "", t->full ? ".." : name);
}

/* One bad file is the error; of several each has its line before it. */
static void note_bad(reading *r, const char *name) {
    note(&r->bad, name);
    if (r->bad.count == 1) snprintf(r->first_error, sizeof r->first_error, "%s", orw_error_text());
    if (r->bad.count == 2) orw_warn("%s", r->first_error);
    if (r->bad.count >= 2) orw_warn("%s", orw_error_text());
}

/* Picture i of the folder as the next of the data set. */
static orw_status append(reading *r, int i, orw_picture *p) {
    const orw_dataset_options asked = {.size = r->size};
    const orw_folder *f = r->folder;
    orw_dataset *d = r->dataset;
    int channels = 3;
    ORW_CALL(orw_pixels_reshape(&asked, 1, &p->height, &p->width, &channels, &p->pixels));
    if (i == 0) {
        d->height = p->height;
        d->width = p->width;
    }
    if (p->height != d->height || p->width != d->width)
        return orw_error(ORW_ERR_INPUT,
                         "%s/%s: %dx%d pixels (height, width), but %s has %dx%d%s; data.size=N brings all to NxN",
                         f->path, f->pictures.paths[i], p->height, p->width, f->pictures.paths[0], d->height, d->width,
                         r->turned ? " (turned as EXIF says)" : "");
    const size_t D = (size_t)d->height * (size_t)d->width * 3, used = (size_t)i * D;
    if (used + D > ORW_MOST_BYTES)
        return orw_error(ORW_ERR_INPUT,
                         "%s: more than %zu bytes of pixels, expected at most that many; data.size=N makes them fewer",
                         f->path, ORW_MOST_BYTES);
    if (used + D > r->capacity) {
        const size_t wanted = i < 32 ? 64 * D : 2 * r->capacity, most = (size_t)d->count * D;
        r->capacity = wanted < most ? wanted : most;
        uint8_t *more = realloc(d->pixels, r->capacity);
        if (!more) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu bytes", f->path, r->capacity);
        d->pixels = more;
    }
    memcpy(d->pixels + used, p->pixels, D);
    return ORW_OK;
}

/* Behind a bad file the others are only tried, so that all bad ones are told at once. */
static orw_status take_picture(reading *r, int i) {
    const char *folder = r->folder->path, *name = r->folder->pictures.paths[i];
    char *path = NULL;
    orw_picture picture;
    if (asprintf(&path, "%s/%s", folder, name) < 0) return orw_error(ORW_ERR_SYSTEM, "%s: no memory", folder);
    orw_status status = orw_picture_read(path, r->size, &picture);
    free(path);
    if (status == ORW_ERR_INPUT) {
        note_bad(r, name);
        return ORW_OK;
    }
    r->turned += picture.orientation > 1;
    if (picture.stray) note(&r->stray, name);
    if (orw_picture_is_white(&picture))
        note(&r->white, name);
    else if (orw_picture_is_faint(&picture))
        note(&r->faint, name);
    if (status == ORW_OK && !r->bad.count) status = append(r, i, &picture);
    free(picture.pixels);
    return status;
}

static orw_status take_pictures(const orw_folder *f, int size, orw_dataset *dataset) {
    reading r = {.folder = f, .dataset = dataset, .size = size};
    for (int i = 0; i < dataset->count; i++) ORW_CALL(take_picture(&r, i));
    if (r.bad.count == 1) return orw_error(ORW_ERR_INPUT, "%s", r.first_error);
    if (r.bad.count)
        return orw_error(ORW_ERR_INPUT, "%s: %d of %d pictures cannot be read: %s", f->path, r.bad.count,
                         dataset->count, r.bad.names);
    if (r.stray.count)
        orw_warn("%s: %d JPEG files are read that have bytes left over, which is padding or a sign of damage: %s",
                 f->path, r.stray.count, r.stray.names);
    if (r.white.count)
        orw_warn("%s: %d pictures are white on transparency, which lies on white: they are blank until you put them on "
                 "a dark ground: %s",
                 f->path, r.white.count, r.white.names);
    if (r.faint.count)
        orw_warn("%s: %d files of 16 bits use a quarter of their range or less, as 12-bit pictures do: they have "
                 "little contrast until you stretch them to 0..65535: %s",
                 f->path, r.faint.count, r.faint.names);
    else
        orw_dataset_doubt_levels(dataset);
    return ORW_OK;
}

/* One channel, where no picture has a colour. */
static void drop_grey(orw_dataset *dataset) {
    const size_t all = (size_t)dataset->count * (size_t)dataset->height * (size_t)dataset->width;
    for (size_t i = 0; i < all; i++) {
        const uint8_t *rgb = dataset->pixels + 3 * i;
        if (rgb[0] != rgb[1] || rgb[0] != rgb[2]) return;
    }
    for (size_t i = 0; i < all; i++) dataset->pixels[i] = dataset->pixels[3 * i];
    uint8_t *less = realloc(dataset->pixels, all);
    if (less) dataset->pixels = less;
    dataset->channels = 1;
}

/* ---------------------------------------------------------------- the whole ------------------------------------- */

static orw_status read_all(orw_folder *f, const orw_dataset_options *options, orw_dataset *dataset) {
    ORW_CALL(orw_folder_list(f));
    ORW_CALL(orw_folder_check_pictures(f));
    const size_t length = strlen(f->path);
    snprintf(dataset->name, sizeof dataset->name, "folder:%s", f->path + (length > 50 ? length - 50 : 0)); /* its end */
    dataset->channels = 3;
    dataset->count = f->pictures.count;
    ORW_CALL(orw_folder_texts(f, dataset)); /* before the work of reading them */
    orw_folder_tell_left_out(f);
    ORW_CALL(take_pictures(f, options->size, dataset));
    if (options->colour == ORW_COLOUR_AUTO) drop_grey(dataset);
    return orw_dataset_seal(dataset);
}

static orw_status open_folder(const char *name, const char *rest, const orw_dataset_options *options,
                              orw_dataset **dataset) {
    char *path = strdup(rest);
    if (!*rest) {
        free(path);
        return orw_error(ORW_ERR_INPUT, "%s: expected folder:DIR", name);
    }
    *dataset = orw_dataset_allocate();
    orw_status status = path && *dataset ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for a data set", name);
    for (size_t n = path ? strlen(path) : 0; n > 1 && path[n - 1] == '/';) path[--n] = '\0';
    orw_folder f = {.path = path};
    if (status == ORW_OK) status = read_all(&f, options, *dataset);
    orw_folder_clear(&f);
    free(path);
    if (status != ORW_OK) orw_dataset_destroy(dataset);
    return status;
}

const orw_dataset_kind orw_dataset_folder = {.name = "folder", .usage = "folder:DIR", .open = open_folder};
