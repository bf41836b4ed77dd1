/* hdf5.c - an array of images, or a table, in anyone's HDF5 file. Whoever wrote it is not trusted: nothing that lies in
 * another file is followed, nothing is allocated that the file's size does not justify, no filter is used that would
 * have to be loaded, and a fault of the library is an error of the file (orw_guarded). */
#include <hdf5.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sets.h"

enum { most_rank = 4, longest_name = 256 };

/* One data set of the file; what is read, and what HDF5 has open. */
typedef struct array {
    const char *path, *name; /* name: "/images" */
    bool labels, table;
    bool matlab;        /* its [H,W,N] or [H,W,C,N] stands in the file as [N,W,H] or [N,C,W,H] */
    const char *format; /* what the file looks like; NULL: nothing known */
    size_t file_size;
    int rank;
    hsize_t shape[most_rank], chunk[most_rank]; /* as stored; chunk[0] is 0 where there are none */
    hsize_t count, height, width, channels;
    void *data; /* uint8_t [shape], or double with labels and tables */
    hid_t access, file, set, space, type;
} array;

static orw_status refuse(const array *a, const char *found, const char *expected) {
    return orw_error(ORW_ERR_INPUT, "%s: %s %s, expected %s", a->path, a->name, found, expected);
}

/* ---------------------------------------------------------------- the way there --------------------------------- */

/* Every step from group to group must be the thing itself, not a link to a name or to another file. */
static orw_status check_links(const array *a) {
    char prefix[longest_name];
    for (const char *c = a->name + 1;; c++) {
        if (*c != '/' && *c) continue;
        H5L_info_t link;
        snprintf(prefix, sizeof prefix, "%.*s", (int)(c - a->name), a->name);
        if (c[-1] == '/' || H5Lexists(a->file, prefix, H5P_DEFAULT) <= 0)
            return refuse(a, "is not there", "the path of an array, as h5ls -r lists it");
        if (H5Lget_info(a->file, prefix, &link, H5P_DEFAULT) < 0) return refuse(a, "cannot be read", "an array");
        if (link.type != H5L_TYPE_HARD)
            return refuse(a, "is reached by a link to another name or file", "the array itself");
        if (!*c) return ORW_OK;
        /* What a further step goes through must be a group. */
        hid_t object = H5Oopen(a->file, prefix, H5P_DEFAULT);
        const bool group = object >= 0 && H5Iget_type(object) == H5I_GROUP;
        if (object >= 0) H5Oclose(object);
        if (!group) return refuse(a, "goes through what is no group", "the path of an array");
    }
}

/* Only what HDF5 itself brings; a filter of another number would be looked for among plug-ins. */
static const char *storage_refused(hid_t creation) {
    const H5D_layout_t layout = H5Pget_layout(creation);
    const int filters = H5Pget_nfilters(creation);
    if (layout == H5D_VIRTUAL) return "is a view of other files' data";
    if (layout != H5D_CONTIGUOUS && layout != H5D_CHUNKED && layout != H5D_COMPACT) return "is stored in no known way";
    if (H5Pget_external_count(creation) != 0) return "lies in external storage";
    for (int i = 0; i < filters; i++) {
        unsigned flags = 0;
        size_t values = 0;
        const H5Z_filter_t filter = H5Pget_filter2(creation, (unsigned)i, &flags, &values, NULL, 0, NULL, NULL);
        if (filter != H5Z_FILTER_DEFLATE && filter != H5Z_FILTER_SHUFFLE && filter != H5Z_FILTER_FLETCHER32)
            return "is filtered by something else than gzip, shuffle and fletcher32";
    }
    return filters < 0 ? "is filtered in no known way" : NULL;
}

/* Is shape[rank] in `size` bytes each no more than the file can be believed to hold? */
static bool is_believed(const array *a, int rank, const hsize_t *shape, size_t size) {
    const size_t most =
        orw_believed_bytes(a->file_size) < ORW_MOST_BYTES ? orw_believed_bytes(a->file_size) : ORW_MOST_BYTES;
    size_t bytes = size;
    for (int d = 0; d < rank; d++) {
        if (shape[d] == 0 || shape[d] > most / bytes) return false;
        bytes *= (size_t)shape[d];
    }
    return true;
}

static orw_status check_storage(array *a, size_t size) {
    hsize_t *chunk = a->chunk;
    hid_t creation = H5Dget_create_plist(a->set);
    if (creation < 0) return refuse(a, "cannot be read", "an array");
    const char *refused = storage_refused(creation);
    const bool chunked = !refused && H5Pget_layout(creation) == H5D_CHUNKED;
    const bool good =
        !chunked || (H5Pget_chunk(creation, most_rank, chunk) == a->rank && is_believed(a, a->rank, chunk, size));
    H5Pclose(creation);
    if (refused) return refuse(a, refused, "plain data");
    return good ? ORW_OK : refuse(a, "has larger chunks than its file can hold", "chunks within the array");
}

/* HDF5 hands out zeros for what has no place in the file yet. */
static orw_status check_written(const array *a) {
    if (H5Dget_storage_size(a->set) == 0) return refuse(a, "was made but never written", "its data");
#if H5_VERSION_GE(1, 10, 5)
    hsize_t written = 0, all = 1;
    if (!a->chunk[0]) return ORW_OK;
    for (int d = 0; d < a->rank; d++) all *= (a->shape[d] + a->chunk[d] - 1) / a->chunk[d];
    if (H5Dget_num_chunks(a->set, a->space, &written) >= 0 && written < all)
        return orw_error(
            ORW_ERR_INPUT,
            "%s: %s is written only in part, %llu of its %llu chunks, expected all: was its writer stopped?", a->path,
            a->name, (unsigned long long)written, (unsigned long long)all);
#endif
    return ORW_OK;
}

/* ---------------------------------------------------------------- what it is ------------------------------------ */

static orw_status check_shape(array *a) {
    const hsize_t *n = a->shape;
    a->rank = H5Sget_simple_extent_type(a->space) == H5S_SIMPLE ? H5Sget_simple_extent_ndims(a->space) : -1;
    bool good = a->rank >= 1 && a->rank <= most_rank && H5Sget_simple_extent_dims(a->space, a->shape, NULL) >= 0;
    if (a->labels) {
        good = good && (a->rank == 1 || (a->rank == 2 && (n[0] == 1 || n[1] == 1)));
        a->count = a->rank == 2 ? n[0] * n[1] : n[0];
        good = good && a->count >= 1 && a->count <= ORW_MOST_IMAGES;
        return good ? ORW_OK : refuse(a, "has another shape", "one label per image, [N]");
    }
    if (a->table) return good && a->rank == 2 ? ORW_OK : refuse(a, "has another shape", "a table, [N, D]");
    const bool four = a->rank == 4;
    a->count = n[0];
    a->height = a->matlab ? n[2 + four] : n[1];
    a->width = a->matlab ? n[1 + four] : n[2];
    a->channels = !four ? 1 : a->matlab ? n[1] : n[3];
    good = good && a->rank >= 3 && a->count >= 1 && a->count <= ORW_MOST_IMAGES && a->height >= 1 &&
           a->height <= ORW_LONGEST_SIDE && a->width >= 1 && a->width <= ORW_LONGEST_SIDE &&
           (a->channels == 1 || a->channels == 3);
    if (good) return ORW_OK;
    return refuse(a, "has another shape",
                  a->matlab ? "[H,W,N] or [H,W,C,N] in MATLAB, with 1 or 3 channels"
                            : "[N,H,W] or [N,H,W,C] with 1 or 3 channels last");
}

static orw_status check_type(const array *a) {
    const bool integer = H5Tget_class(a->type) == H5T_INTEGER;
    const size_t size = H5Tget_size(a->type);
    const bool real = H5Tequal(a->type, H5T_IEEE_F64LE) > 0 || H5Tequal(a->type, H5T_IEEE_F32LE) > 0;
    if (a->table)
        return real || (integer && size <= 8) ? ORW_OK : refuse(a, "is of another type", "floats or integers");
    if (a->labels) return real || (integer && size <= 8) ? ORW_OK : refuse(a, "is of another type", "integers");
    if (integer && size == 1 && H5Tget_sign(a->type) == H5T_SGN_NONE && H5Tget_precision(a->type) == 8) return ORW_OK;
    return refuse(a, "is of another type", "uint8, 0 to 255");
}

static orw_status read_array(array *a) {
    const size_t size = a->labels || a->table ? sizeof(double) : 1;
    ORW_CALL(check_type(a));
    ORW_CALL(check_shape(a));
    ORW_CALL(check_storage(a, H5Tget_size(a->type)));
    if (!is_believed(a, a->rank, a->shape, size))
        return refuse(a, "is larger than what is read, or claims more than its file can hold",
                      "at most 2 GiB, and beyond 64 MiB at most a hundred times the file's size");
    ORW_CALL(check_written(a));
    size_t bytes = size;
    for (int d = 0; d < a->rank; d++) bytes *= (size_t)a->shape[d];
    a->data = malloc(bytes);
    if (!a->data) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu bytes", a->path, bytes);
    if (H5Dread(a->set, size > 1 ? H5T_NATIVE_DOUBLE : H5T_NATIVE_UINT8, H5S_ALL, H5S_ALL, H5P_DEFAULT, a->data) >= 0)
        return ORW_OK;
    return refuse(a, "cannot be read", "an undamaged array");
}

static orw_status look(void *context) {
    array *a = context;
    a->access = H5Pcreate(H5P_FILE_ACCESS);
    if (a->access < 0 || H5Pset_fclose_degree(a->access, H5F_CLOSE_STRONG) < 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: HDF5 refuses to work", a->path);
    a->file = H5Fopen(a->path, H5F_ACC_RDONLY, a->access);
    if (a->file < 0 && a->format && H5Fis_hdf5(a->path) <= 0)
        return orw_error(ORW_ERR_INPUT, "%s: cannot be read as HDF5: it is %s", a->path, a->format);
    if (a->file < 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: cannot be read as HDF5: is it cut off? If a program has it open for writing, close it; "
                         "if that was killed, h5clear -s mends it",
                         a->path);
    ORW_CALL(check_links(a));
    a->set = H5Oopen(a->file, a->name, H5P_DEFAULT);
    if (a->set < 0)
        return refuse(a, "cannot be opened: a newer HDF5 may have written it",
                      "a format of 1.10 (h5py: libver='v110')");
    if (H5Iget_type(a->set) != H5I_DATASET) return refuse(a, "is no array", "one");
    a->space = H5Dget_space(a->set);
    a->type = H5Dget_type(a->set);
    if (a->space < 0 || a->type < 0) return refuse(a, "cannot be read", "an array");
    a->matlab = H5Aexists(a->set, "MATLAB_class") > 0;
    return read_array(a);
}

static void close_all(array *a) {
    if (a->type >= 0) H5Tclose(a->type);
    if (a->space >= 0) H5Sclose(a->space);
    if (a->set >= 0) H5Oclose(a->set);
    if (a->file >= 0 && H5Fclose(a->file) < 0) orw_leave_at_once();
    if (a->access >= 0) H5Pclose(a->access);
}

static orw_status read_set(array *a) {
    struct stat about;
    FILE *file = orw_open_plain(a->path);
    if (!file) return ORW_ERR_INPUT;
    const bool known = fstat(fileno(file), &about) == 0;
    a->format = orw_format_of(file);
    fclose(file);
    if (!known) return orw_error(ORW_ERR_INPUT, "%s: cannot be examined", a->path);
    a->file_size = (size_t)about.st_size;
    a->access = a->file = a->set = a->space = a->type = H5I_INVALID_HID;
    const bool left = orw_leaving_at_once();
    H5Eset_auto2(H5E_DEFAULT, NULL, NULL);
    orw_status status = orw_guarded(look, a, a->path);
    if (left || !orw_leaving_at_once()) close_all(a); /* after a fault HDF5 is not to be asked for anything more */
    return status;
}

/* ---------------------------------------------------------------- the data set ---------------------------------- */

/* Each image from [C,W,H] to [H,W,C]. */
static orw_status reverse_axes(const array *a) {
    const size_t H = a->height, W = a->width, C = a->channels;
    uint8_t *stored = malloc(H * W * C), *to = a->data;
    if (!stored) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for an image", a->path);
    for (size_t i = 0; i < a->count; i++) {
        memcpy(stored, to, H * W * C);
        for (size_t y = 0; y < H; y++)
            for (size_t x = 0; x < W; x++)
                for (size_t c = 0; c < C; c++) *to++ = stored[(c * W + x) * H + y];
    }
    free(stored);
    if (a->rank == 3 && a->count == W && H != W)
        orw_warn("%s: %s is taken as MATLAB's [H,W,N], %zu images of %zux%zu; of [N,H,W] save permute(X, [2 3 1])",
                 a->path, a->name, W, H, W);
    return ORW_OK;
}

static orw_status take_images(const char *path, const char *name, orw_dataset *dataset) {
    array a = {.path = path, .name = name};
    const char *slash = strrchr(path, '/');
    snprintf(dataset->name, sizeof dataset->name, "hdf5:%s:%s", slash ? slash + 1 : path, name);
    orw_status status = read_set(&a);
    dataset->pixels = a.data;
    dataset->count = (int)a.count;
    dataset->height = (int)a.height;
    dataset->width = (int)a.width;
    dataset->channels = (int)a.channels;
    return status == ORW_OK && a.matlab ? reverse_axes(&a) : status;
}

/* Every number is a real in MATLAB and R unless it is told otherwise. */
static orw_status label_by_reals(const array *a, orw_dataset *dataset) {
    const double *reals = a->data;
    for (int i = 0; i < dataset->count; i++)
        if (reals[i] != floor(reals[i]) || fabs(reals[i]) > 1e15)
            return orw_error(ORW_ERR_INPUT, "%s: label %g of image %d, expected a whole number from 0 to %d", a->path,
                             reals[i], i, ORW_MOST_CLASSES - 1);
    int64_t *labels = malloc((size_t)a->count * sizeof *labels);
    if (!labels) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for labels", a->path);
    for (int i = 0; i < dataset->count; i++) labels[i] = (int64_t)reals[i];
    const orw_status status = orw_dataset_label(dataset, a->path, labels);
    free(labels);
    return status;
}

static orw_status take_labels(const char *path, const char *name, orw_dataset *dataset) {
    array a = {.path = path, .name = name, .labels = true};
    orw_status status = read_set(&a);
    if (status == ORW_OK && a.count != (hsize_t)dataset->count)
        status = orw_error(ORW_ERR_INPUT, "%s: %s has %llu labels, expected one per image, %d", path, name,
                           (unsigned long long)a.count, dataset->count);
    if (status == ORW_OK) status = label_by_reals(&a, dataset);
    free(a.data);
    return status;
}

/* FILE:/SET[,/LABELS], in place. */
static orw_status cut(const char *name, char *text, const char **set, const char **labels) {
    char *colon = NULL, *comma;
    for (char *c = text; (c = strstr(c, ":/")); c++) colon = c;
    if (!colon || colon == text)
        return orw_error(ORW_ERR_INPUT, "%s: expected hdf5:FILE:/SET or hdf5:FILE:/SET,/LABELS", name);
    *colon = '\0';
    *set = colon + 1;
    comma = strstr(colon + 1, ",/");
    *labels = comma ? comma + 1 : NULL;
    if (comma) *comma = '\0';
    if (strlen(*set) < longest_name && (!comma || strlen(*labels) < longest_name)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: the name of an array is too long, expected at most %d bytes", name,
                     longest_name - 1);
}

static orw_status open_file(const char *name, const char *rest, const orw_dataset_options *options,
                            orw_dataset **dataset) {
    const char *set = NULL, *labels = NULL;
    char *path = strdup(rest);
    (void)options;
    *dataset = orw_dataset_allocate();
    orw_status status = path && *dataset ? cut(name, path, &set, &labels)
                                         : orw_error(ORW_ERR_SYSTEM, "%s: no memory for a data set", name);
    if (status == ORW_OK) status = take_images(path, set, *dataset);
    if (status == ORW_OK && labels) status = take_labels(path, labels, *dataset);
    if (status == ORW_OK) status = orw_dataset_seal(*dataset);
    if (status == ORW_OK) orw_dataset_doubt_array(*dataset);
    free(path);
    if (status != ORW_OK) orw_dataset_destroy(dataset);
    return status;
}

const orw_dataset_kind orw_dataset_hdf5 = {.name = "hdf5", .usage = "hdf5:FILE:/SET[,/LABELS]", .open = open_file};

orw_status orw_hdf5_matrix(const char *path, const char *inside, orw_matrix *matrix) {
    array a = {.path = path, .name = inside, .table = true};
    if (strlen(inside) >= longest_name)
        return orw_error(ORW_ERR_INPUT, "%s: the name of an array is too long, expected at most %d bytes", path,
                         longest_name - 1);
    const orw_status status = read_set(&a);
    *matrix = (orw_matrix){ORW_FLOAT64, a.shape[a.matlab], a.shape[!a.matlab], a.matlab, a.data};
    return status;
}
