/* npy_open.c - the data set npy:, of files .npy or of arrays in an archive .npz; the first bytes tell which. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "npy.h"
#include "zip.h"

enum { no_array = -1, most_listed = 64, LIST = 400 };

static long array_called(const orw_zip *zip, const char *name) {
    const size_t length = strlen(name);
    for (long member = 0; member < zip->count; member++) {
        const char *found = orw_zip_name(zip, member);
        if (strncmp(found, name, length) == 0 && strcmp(found + length, ".npy") == 0) return member;
    }
    return no_array;
}

static void list_arrays(const orw_zip *zip, char names[LIST]) {
    for (long i = 0; i < zip->count; i++) {
        const char *name = orw_zip_name(zip, i), *ending = strstr(name, ".npy");
        const size_t used = strlen(names);
        if (ending) snprintf(names + used, LIST - used, "%s%.*s", used ? ", " : "", (int)(ending - name), name);
    }
}

static orw_status refuse_choice(const orw_zip *zip) {
    char names[LIST] = "";
    list_arrays(zip, names);
    if (!*names)
        return orw_error(ORW_ERR_INPUT,
                         "%s: an archive without arrays of NumPy (of PyTorch, of pictures?), expected .npy or .npz",
                         zip->path);
    if (zip->count > most_listed)
        return orw_error(ORW_ERR_INPUT,
                         "%s: an archive of %ld files, expected all images in one array: npy:FILE:/IMAGES[,/LABELS]",
                         zip->path, zip->count);
    return orw_error(ORW_ERR_INPUT,
                     "%s: an archive of the arrays %s; expected which to take: npy:FILE:/IMAGES[,/LABELS]", zip->path,
                     names);
}

static orw_status read_member(const orw_zip *zip, long member, bool labels, orw_dataset *dataset) {
    char path[PATH_MAX];
    FILE *stream;
    long long size;
    if (member == no_array) return refuse_choice(zip);
    snprintf(path, sizeof path, "%s: %s", zip->path, orw_zip_name(zip, member));
    ORW_CALL(orw_zip_stream(zip, member, &stream, &size));
    orw_status status = orw_npy_read(stream, path, size, labels, dataset);
    if (ferror(stream))
        status = orw_error(ORW_ERR_INPUT, "%s: is damaged, expected data that fit their checksum", path);
    fclose(stream);
    return status;
}

typedef struct request {
    const char *path, *array; /* array NULL: the only one, or the one beside the labels */
    bool labels;              /* they are asked for, not images */
    bool both;                /* images, and labels if they lie beside them */
} request;

static orw_status read_archive(FILE *file, const request *asked, orw_dataset *dataset) {
    static const char *const usual[] = {"arr_1", "labels", "label", "y", "Y", "targets"};
    ORW_LOCAL(orw_zip_close) orw_zip zip = {.file = file, .path = asked->path};
    long labels = no_array;
    ORW_CALL(orw_zip_open(&zip));
    if (asked->array) return read_member(&zip, array_called(&zip, asked->array), asked->labels, dataset);
    if (zip.count == 1) return read_member(&zip, 0, asked->labels, dataset);
    for (size_t i = 0; i < sizeof usual / sizeof *usual && labels == no_array; i++)
        labels = array_called(&zip, usual[i]);
    if (zip.count > 2 || labels == no_array) return refuse_choice(&zip);
    if (asked->labels) return read_member(&zip, labels, true, dataset);
    const long images = 1 - labels;
    ORW_CALL(read_member(&zip, images, false, dataset));
    const orw_status status = asked->both ? read_member(&zip, labels, true, dataset) : ORW_OK;
    if (status == ORW_OK) return ORW_OK;
    return orw_error(status, "%s; npy:FILE:/%.*s takes the images alone", orw_error_text(),
                     (int)strcspn(orw_zip_name(&zip, images), "."), orw_zip_name(&zip, images));
}

static orw_status read_open(FILE *file, const request *asked, orw_dataset *dataset) {
    struct stat about;
    const char *format = orw_format_of(file);
    const int first = getc(file), second = getc(file);
    rewind(file);
    if (first == 'P' && second == 'K') return read_archive(file, asked, dataset);
    if (first != 0223 && format)
        return orw_error(ORW_ERR_INPUT, "%s: not a file of NumPy's (.npy, .npz): it is %s", asked->path, format);
    if (asked->array)
        return orw_error(ORW_ERR_INPUT, "%s: no archive (.npz), expected npy:FILE without :/NAME", asked->path);
    if (fstat(fileno(file), &about) != 0) return orw_error(ORW_ERR_INPUT, "%s: cannot be examined", asked->path);
    return orw_npy_read(file, asked->path, about.st_size, asked->labels, dataset);
}

static orw_status read_file(request asked, orw_dataset *dataset) {
    FILE *file = orw_open_plain(asked.path);
    if (!file) return ORW_ERR_INPUT;
    const orw_status status = read_open(file, &asked, dataset);
    fclose(file);
    return status;
}

/* IMAGES and LABELS are files, or FILE:/IMAGES and /LABELS. */
static orw_status load(const char *images, const char *labels, orw_dataset **dataset) {
    char path[PATH_MAX];
    const char *inside = orw_file_exists(images) ? NULL : strstr(images, ":/");
    snprintf(path, sizeof path, "%.*s", (int)(inside ? (size_t)(inside - images) : strlen(images)), images);
    *dataset = orw_dataset_allocate();
    if (!*dataset) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a data set", images);
    snprintf((*dataset)->name, sizeof(*dataset)->name, "npy:%s", images + (basename(path) - path));
    ORW_CALL(read_file((request){.path = path, .array = inside ? inside + 2 : NULL, .both = !labels}, *dataset));
    if (!labels) return ORW_OK;
    if (inside && *labels == '/')
        return read_file((request){.path = path, .array = labels + 1, .labels = true}, *dataset);
    return read_file((request){.path = labels, .labels = true}, *dataset);
}

static orw_status open_arrays(const char *name, const char *rest, const orw_dataset_options *options,
                              orw_dataset **dataset) {
    (void)options;
    return orw_dataset_open_pair(name, rest, load, dataset);
}

const orw_dataset_kind orw_dataset_npy = {.name = "npy", .usage = "npy:IMAGES[,LABELS]", .open = open_arrays};

/* ---------------------------------------------------------------- tables ---------------------------------------- */

static orw_status matrix_of_archive(FILE *file, const char *path, const char *inside, orw_matrix *matrix) {
    ORW_LOCAL(orw_zip_close) orw_zip zip = {.file = file, .path = path};
    char names[LIST] = "";
    FILE *stream;
    long long size;
    ORW_CALL(orw_zip_open(&zip));
    list_arrays(&zip, names);
    if (!*names)
        return orw_error(ORW_ERR_INPUT,
                         "%s: is a workbook or another ZIP archive, expected a table: save it as CSV (in Excel: File, "
                         "Save As, CSV UTF-8)",
                         path);
    const long member = inside ? array_called(&zip, inside + 1) : zip.count == 1 ? 0 : no_array;
    if (member == no_array)
        return orw_error(ORW_ERR_INPUT, "%s: an archive of the arrays %s; expected which to take: table:FILE:/NAME",
                         path, names);
    ORW_CALL(orw_zip_stream(&zip, member, &stream, &size));
    orw_status status = orw_npy_read_matrix(stream, path, size, matrix);
    if (ferror(stream))
        status = orw_error(ORW_ERR_INPUT, "%s: is damaged, expected data that fit their checksum", path);
    fclose(stream);
    return status;
}

orw_status orw_npy_matrix(const char *path, const char *inside, orw_matrix *matrix) {
    struct stat about;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    const bool archive = getc(file) == 'P' && getc(file) == 'K';
    rewind(file);
    const orw_status status =
        archive  ? matrix_of_archive(file, path, inside, matrix)
        : inside ? orw_error(ORW_ERR_INPUT, "%s: neither HDF5 nor .npz, expected table:FILE without :%s", path, inside)
        : fstat(fileno(file), &about) != 0 ? orw_error(ORW_ERR_INPUT, "%s: cannot be examined", path)
                                           : orw_npy_read_matrix(file, path, about.st_size, matrix);
    fclose(file);
    return status;
}
