/* folder_layout.c - what is said of a folder that is not laid out as one data set, and of files that are not read. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "folder.h"

static const char training[] = "train|training", testing[] = "test|testing|val|valid|validation|dev|eval";
static const char formats[] =
    "webp|heic|heif|avif|gif|bmp|tif|tiff|jxl|jp2|ppm|pgm|pbm|pnm|tga|exr|psd|svg|dcm|dng|cr2|cr3|nef|arw";

typedef enum other_kind { OTHER_FORMAT, TOO_DEEP, TABLE, ANYTHING } other_kind;

static other_kind kind_of(const char *path) {
    const char *dot = strrchr(path, '.'), *name = basename(path);
    if (!*name) return TOO_DEEP;
    if (dot && orw_word_among(dot + 1, formats)) return OTHER_FORMAT;
    const bool table = strcasestr(name, "label") || strcasestr(name, "caption") ||
                       (dot && orw_word_among(dot + 1, "tsv|csv|jsonl|xlsx|xls|ods|numbers|parquet"));
    return table ? TABLE : ANYTHING;
}

typedef struct examples {
    int count;
    char text[400];
} examples;

/* What of a kind was not read: the first few by name; of pictures, every format. */
static examples left_out(const orw_folder *f, other_kind kind) {
    examples e = {0};
    uint64_t formats_seen = 0;
    for (int i = 0; i < f->others.count; i++) {
        const char *name = f->others.paths[i];
        if (f->read[i] || kind_of(name) != kind) continue;
        e.count++;
        if (kind == OTHER_FORMAT) {
            name = strrchr(name, '.') + 1;
            const uint64_t format = (uint64_t)1 << orw_word_among(name, formats);
            if (formats_seen & format) continue;
            formats_seen |= format;
        } else if (e.count > 4) {
            if (e.count > 5) continue;
            name = "..";
        }
        const size_t used = strlen(e.text);
        snprintf(e.text + used, sizeof e.text - used, "%s%s", used ? ", " : "", orw_text_flaw(name) ? "?" : name);
    }
    return e;
}

void orw_folder_tell_left_out(const orw_folder *f) {
    examples e = left_out(f, OTHER_FORMAT);
    if (e.count)
        orw_warn("%s: %d pictures of other formats are left out: %s; expected PNG or JPEG", f->path, e.count, e.text);
    e = left_out(f, TOO_DEEP);
    if (e.count) orw_warn("%s: %d folders lie too deep and are left out: %s", f->path, e.count, e.text);
    e = left_out(f, TABLE);
    if (e.count)
        orw_warn("%s: not read: %s; labels and captions come from one table each, labels.tsv and captions.tsv (or "
                 ".csv), with lines of file and text",
                 f->path, e.text);
    e = left_out(f, ANYTHING);
    if (e.count) orw_warn("%s: %d of the files in it are no pictures and are left out: %s", f->path, e.count, e.text);
}

/* As train2017, seg_train and trainA have "train", and trainers has not. */
static bool has_word(const char *name, const char *words) {
    while (*name) {
        char word[16];
        int length = 1;
        const bool capitals = isupper((unsigned char)name[0]) && isupper((unsigned char)name[1]);
        while (isalpha((unsigned char)*name) && (capitals ? isupper : islower)((unsigned char)name[length])) length++;
        snprintf(word, sizeof word, "%.*s", length, name);
        if (orw_word_among(word, words)) return true;
        name += length;
    }
    return false;
}

orw_status orw_folder_check_parts(const orw_folder *f, bool as_classes) {
    const char *train = NULL, *test = NULL;
    int certain = 0;
    for (int i = 0; i < f->folders.count; i++) {
        const char *name = f->folders.paths[i];
        if (orw_text_flaw(name)) continue;
        certain += orw_word_among(name, training) || orw_word_among(name, testing);
        if (has_word(name, training))
            train = name;
        else if (has_word(name, testing) && !test)
            test = name;
        else if (has_word(name, testing) && !train)
            train = name;
    }
    if (!train || !test) return ORW_OK; /* a train alone is a vehicle */
    const orw_status refusal = orw_error(ORW_ERR_INPUT,
                                         "%s: '%s' and '%s' look like parts of a data set, not like classes; expected "
                                         "data.set=folder:%s/%s and data.test=folder:%s/%s",
                                         f->path, train, test, f->path, train, f->path, test);
    if (!f->pictures.count || (as_classes && certain == f->folders.count)) return refusal;
    orw_warn("%s; as it is, they are taken together", orw_error_text());
    return ORW_OK;
}

orw_status orw_folder_check_pictures(const orw_folder *f) {
    if (f->flat && f->deep)
        return orw_error(ORW_ERR_INPUT, "%s: pictures both in it and in folders in it, expected either", f->path);
    if (f->pictures.count) return ORW_OK;
    examples e = left_out(f, OTHER_FORMAT);
    if (e.count)
        return orw_error(ORW_ERR_INPUT, "%s: %d pictures of formats that are not read: %s; expected PNG or JPEG",
                         f->path, e.count, e.text);
    ORW_CALL(orw_folder_check_parts(f, true));
    e = left_out(f, TOO_DEEP);
    return orw_error(ORW_ERR_INPUT, "%s: no pictures, expected files .png, .jpg or .jpeg in it or in folders in it%s%s",
                     f->path, e.count ? "; these lie one folder too deep: " : "", e.text);
}
