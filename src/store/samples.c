/* samples.c - one round's images, rows or arrays with their rewards, written by all ranks through MPI-IO. */
#include "h5.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "base/redact.h"
#include "base/textfile.h"
#include "data/data.h"
#include "table/tabular.h"

/* Every rank writes rows [first, first + count) of a data set with `shape[0]` rows. */
typedef struct rows {
    const orw_comm *comm;
    hid_t transfer;
    hsize_t first, count;
} rows;

/* Every call that changes the file is collective, and a rank that failed in one must not stay away from the next: the
 * ranks agree after each. */
static orw_status write_rows(hid_t file, const char *name, hid_t stored, hid_t memory, int rank, const hsize_t *shape,
                             const rows *mine, const void *data) {
    if (orw_h5_compares(file))
        return orw_comm_agree(mine->comm,
                              orw_h5_compare_rows(file, name, memory, rank, shape, mine->first, mine->count, data));
    hsize_t start[ORW_H5_RANK] = {mine->first}, part[ORW_H5_RANK];
    memcpy(part, shape, (size_t)rank * sizeof *shape);
    part[0] = mine->count;
    hid_t space = H5Screate_simple(rank, shape, NULL), local = H5Screate_simple(rank, part, NULL),
          creation = H5Pcreate(H5P_DATASET_CREATE), set = H5I_INVALID_HID;
    orw_status status = ORW_OK;
    /* Early allocation is what MPI-IO does anyway: asked for, a single rank writes the same file. */
    if (space < 0 || local < 0 || creation < 0 || H5Pset_obj_track_times(creation, false) < 0 ||
        H5Pset_alloc_time(creation, H5D_ALLOC_TIME_EARLY) < 0 ||
        H5Sselect_hyperslab(space, H5S_SELECT_SET, start, NULL, part, NULL) < 0)
        status = orw_h5_error("H5Sselect_hyperslab");
    status = orw_comm_agree(mine->comm, status);
    if (status == ORW_OK) {
        set = H5Dcreate2(file, name, stored, space, H5P_DEFAULT, creation, H5P_DEFAULT);
        status = orw_comm_agree(mine->comm, set < 0 ? orw_h5_error("H5Dcreate2") : ORW_OK);
    }
    if (status == ORW_OK) {
        herr_t written = H5Dwrite(set, memory, local, space, mine->transfer, data);
        status = orw_comm_agree(mine->comm, written < 0 ? orw_h5_error("H5Dwrite") : ORW_OK);
    }
    status = orw_comm_agree(mine->comm, set >= 0 ? orw_h5_closed(status, H5Dclose(set), "H5Dclose") : status);
    if (creation >= 0) H5Pclose(creation);
    if (local >= 0) H5Sclose(local);
    if (space >= 0) H5Sclose(space);
    return status;
}

/* What stands in a file, for who reads it without this program. */
static const orw_column described[] = {{"images", "0 to 255", "the samples, as they are stored and shown"},
                                       {"rows", "", "the samples, in the units of the table"},
                                       {"arrays", "", "the samples, in the shape and the units of the flow"},
                                       {"index", "", "place in the global batch"},
                                       {"reward", "", "what the reward gave the sample"},
                                       {"weight", "", "w of the sample in its round"},
                                       {ORW_SAMPLES_CLASS, "", "which it was drawn under"},
                                       {ORW_SAMPLES_PROMPT, "", "which it was drawn under, in turn"},
                                       {NULL, "", "a number of each sample"}};

static orw_status describe(const orw_comm *comm, hid_t file, const char *name, const orw_columns *table) {
    const orw_column *about = described;
    while (about->name && strcmp(about->name, name) != 0) about++;
    hid_t set = H5Dopen2(file, name, H5P_DEFAULT);
    orw_status status = orw_comm_agree(comm, set < 0 ? orw_h5_error("H5Dopen2") : ORW_OK);
    if (status == ORW_OK) status = orw_comm_agree(comm, orw_h5_write_text(set, "unit", about->unit));
    if (status == ORW_OK) status = orw_comm_agree(comm, orw_h5_write_text(set, "help", about->help));
    if (status == ORW_OK && table) status = orw_comm_agree(comm, orw_h5_write_text(set, "columns", table->text));
    return orw_comm_agree(comm, set >= 0 ? orw_h5_closed(status, H5Dclose(set), "H5Dclose") : status);
}

/* Rank 0's texts for all: HDF5 lays the attributes out on every rank, and ranks whose texts differ in length would
 * write different files or wait for each other for ever. */
static orw_status share_texts(const orw_comm *comm, const orw_dictionary *about, orw_dictionary **texts) {
    ORW_CALL(orw_comm_agree(comm, orw_redact_all(about, texts)));
    return orw_dictionary_broadcast(comm, *texts);
}

static orw_status write_texts(const orw_comm *comm, hid_t file, const orw_dictionary *texts) {
    hid_t group;
    orw_status status = orw_comm_agree(comm, orw_h5_make_group(file, "provenance", &group));
    for (int i = 0; status == ORW_OK && i < orw_dictionary_size(texts); i++) {
        const char *key, *value;
        orw_dictionary_at(texts, i, &key, &value);
        status = orw_comm_agree(comm, orw_h5_write_text(group, key, value));
    }
    return orw_comm_agree(comm, group >= 0 ? orw_h5_closed(status, H5Gclose(group), "H5Gclose") : status);
}

/* This rank's data in the file's types. */
typedef struct columns {
    uint8_t *pixels;
    int64_t *index;
} columns;

static orw_status convert(const rows *mine, size_t pixels, const float *x, columns *into) {
    into->pixels = malloc((size_t)mine->count * pixels + 1);
    into->index = malloc((size_t)mine->count * sizeof *into->index + 1);
    if (!into->pixels || !into->index)
        return orw_error(ORW_ERR_SYSTEM, "out of memory for %llu samples", (unsigned long long)mine->count);
    for (size_t i = 0; i < (size_t)mine->count * pixels; i++) into->pixels[i] = orw_pixel(x[i]);
    for (hsize_t i = 0; i < mine->count; i++) into->index[i] = (int64_t)(mine->first + i);
    return ORW_OK;
}

typedef struct content {
    rows mine;
    int rank;
    hsize_t shape[ORW_H5_RANK];
    columns local;
    const orw_samples_list *lists;
    orw_dictionary *texts;
    const orw_columns *table; /* NULL: x are images */
    const float *x;
} content;

static orw_status write_content(hid_t file, const void *context) {
    const content *c = context;
    const rows *mine = &c->mine;
    const bool are_arrays = c->table && orw_columns_shape(c->table);
    const char *name = are_arrays ? "arrays" : c->table ? "rows" : "images";
    ORW_CALL(write_texts(mine->comm, file, c->texts));
    ORW_CALL(c->table ? write_rows(file, name, H5T_IEEE_F32LE, H5T_NATIVE_FLOAT, c->rank, c->shape, mine, c->x)
                      : write_rows(file, name, H5T_STD_U8LE, H5T_NATIVE_UINT8, 4, c->shape, mine, c->local.pixels));
    ORW_CALL(describe(mine->comm, file, name, are_arrays ? NULL : c->table));
    ORW_CALL(write_rows(file, "index", H5T_STD_I64LE, H5T_NATIVE_INT64, 1, c->shape, mine, c->local.index));
    ORW_CALL(describe(mine->comm, file, "index", NULL));
    for (const orw_samples_list *list = c->lists; list->name; list++) {
        if (!list->numbers && !list->scores) continue;
        ORW_CALL(list->scores ? write_rows(file, list->name, H5T_IEEE_F64LE, H5T_NATIVE_DOUBLE, 1, c->shape, mine,
                                           list->scores + mine->first)
                              : write_rows(file, list->name, H5T_IEEE_F32LE, H5T_NATIVE_FLOAT, 1, c->shape, mine,
                                           list->numbers + mine->first));
        ORW_CALL(describe(mine->comm, file, list->name, NULL));
    }
    return ORW_OK;
}

static orw_status transfer_list(rows *mine) {
    mine->transfer = H5Pcreate(H5P_DATASET_XFER);
    if (mine->transfer < 0 ||
        (orw_comm_size(mine->comm) > 1 && H5Pset_dxpl_mpio(mine->transfer, H5FD_MPIO_COLLECTIVE) < 0))
        return orw_h5_error("H5Pset_dxpl_mpio");
    return ORW_OK;
}

orw_status orw_samples_write(const orw_comm *comm, const orw_plan *plan, const char *path, int height, int width,
                             int channels, const float *x, const float *reward, const float *weight,
                             const orw_dictionary *about) {
    const orw_samples_list lists[] = {{"reward", .numbers = reward}, {"weight", .numbers = weight}, {0}};
    return orw_samples_write_lists(comm, plan, path, height, width, channels, x, lists, about);
}

/* Of `c` shape, lists, table and x are given. */
static orw_status write_file(const orw_comm *comm, const orw_plan *plan, const char *path, content c,
                             const orw_dictionary *about) {
    c.mine = (rows){.comm = comm,
                    .transfer = H5I_INVALID_HID,
                    .first = (hsize_t)plan->first * (hsize_t)plan->per_shard,
                    .count = (hsize_t)(plan->last - plan->first) * (hsize_t)plan->per_shard};
    const size_t pixels = c.table ? 0 : (size_t)(c.shape[1] * c.shape[2] * c.shape[3]);
    orw_status status = orw_comm_agree(comm, convert(&c.mine, pixels, c.x, &c.local));
    if (status == ORW_OK) status = share_texts(comm, about, &c.texts);
    if (status == ORW_OK) status = orw_comm_agree(comm, transfer_list(&c.mine));
    if (status == ORW_OK) status = orw_h5_make(path, comm, "samples", true, write_content, &c);
    if (c.mine.transfer >= 0) H5Pclose(c.mine.transfer);
    orw_dictionary_destroy(&c.texts);
    free(c.local.pixels);
    free(c.local.index);
    if (status == ORW_OK && orw_comm_rank(comm) == 0) status = orw_h5_commit(path, true);
    return orw_comm_agree(comm, status);
}

orw_status orw_samples_write_lists(const orw_comm *comm, const orw_plan *plan, const char *path, int height, int width,
                                   int channels, const float *x, const orw_samples_list *lists,
                                   const orw_dictionary *about) {
    const content c = {
        .shape = {(hsize_t)plan->batch, (hsize_t)height, (hsize_t)width, (hsize_t)channels}, .lists = lists, .x = x};
    return write_file(comm, plan, path, c, about);
}

orw_status orw_samples_write_rows(const orw_comm *comm, const orw_plan *plan, const char *path,
                                  const orw_columns *table, const float *x, const orw_samples_list *lists,
                                  const orw_dictionary *about) {
    const orw_array_shape row = {1, {table->count}}, *shape = orw_columns_shape(table);
    if (!shape) shape = &row;
    content c = {.rank = 1 + shape->rank, .shape = {(hsize_t)plan->batch}, .lists = lists, .table = table, .x = x};
    for (int d = 0; d < shape->rank; d++) c.shape[1 + d] = (hsize_t)shape->size[d];
    return write_file(comm, plan, path, c, about);
}

static orw_status check_column(hid_t file, const char *path, const char *name, int count) {
    orw_h5_array array;
    ORW_CALL(orw_h5_inspect(file, path, name, &array));
    if (array.rank != 1 || array.kind != H5T_FLOAT || array.shape[0] != (hsize_t)count)
        return orw_error(ORW_ERR_INPUT, "%s: '%s' is not a list of %d reals", path, name, count);
    return ORW_OK;
}

static orw_status read_scores(hid_t file, const char *path, const char *name, int count, double **column) {
    if (!orw_h5_has(file, name)) return ORW_OK;
    ORW_CALL(check_column(file, path, name, count));
    *column = malloc((size_t)count * sizeof **column + 1);
    if (!*column) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    return orw_h5_read(file, name, H5T_NATIVE_DOUBLE, *column);
}

static orw_status read_column(hid_t file, const char *path, const char *name, int count, float **column) {
    if (!orw_h5_has(file, name)) return ORW_OK;
    ORW_CALL(check_column(file, path, name, count));
    *column = malloc((size_t)count * sizeof **column + 1);
    if (!*column) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    return orw_h5_read(file, name, H5T_NATIVE_FLOAT, *column);
}

static orw_status read_samples(hid_t file, const char *path, orw_samples *samples) {
    orw_h5_array array;
    hsize_t total = 1;
    if (orw_h5_has(file, "rows") || orw_h5_has(file, "arrays"))
        return orw_error(ORW_ERR_INPUT, "%s: holds %s, expected images; orw export --rows reads it", path,
                         orw_h5_has(file, "rows") ? "rows of a table" : "arrays");
    ORW_CALL(orw_h5_inspect(file, path, "images", &array));
    bool good = array.rank == 4 && array.kind == H5T_INTEGER;
    for (int i = 0; i < 4 && good; i++) {
        good = array.shape[i] > 0 && array.shape[i] <= 1 << 20 && total <= ((hsize_t)1 << 40) / array.shape[i];
        if (good) total *= array.shape[i];
    }
    if (!good)
        return orw_error(ORW_ERR_INPUT, "%s: /images is not an array of images [count, height, width, channels]", path);
    samples->count = (int)array.shape[0];
    samples->height = (int)array.shape[1];
    samples->width = (int)array.shape[2];
    samples->channels = (int)array.shape[3];
    samples->pixels = malloc((size_t)total);
    if (!samples->pixels) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    ORW_CALL(orw_h5_read(file, "images", H5T_NATIVE_UINT8, samples->pixels));
    ORW_CALL(read_scores(file, path, "reward", samples->count, &samples->reward));
    ORW_CALL(read_scores(file, path, "unscored", samples->count, &samples->unscored));
    ORW_CALL(read_column(file, path, "weight", samples->count, &samples->weight));
    ORW_CALL(read_column(file, path, ORW_SAMPLES_CLASS, samples->count, &samples->class_of));
    return read_column(file, path, ORW_SAMPLES_PROMPT, samples->count, &samples->prompt);
}

orw_status orw_samples_read(const char *path, orw_samples *samples) {
    hid_t file;
    *samples = (orw_samples){0};
    ORW_CALL(orw_h5_open(path, "samples", &file));
    orw_status status = orw_h5_close(file, read_samples(file, path, samples));
    if (status != ORW_OK) orw_samples_free(samples);
    return status;
}

void orw_samples_free(orw_samples *samples) {
    if (!samples) return;
    free(samples->pixels);
    free(samples->reward);
    free(samples->unscored);
    free(samples->weight);
    free(samples->class_of);
    free(samples->prompt);
    *samples = (orw_samples){0};
}

/* ---------------------------------------------------------------- rows and arrays ------------------------------- */

enum { MOST_LISTS = 32 };
typedef struct stored_rows {
    orw_sheet sheet; /* first: it stands for the whole */
    orw_columns *columns;
    float *x, *classes;
    double *list[MOST_LISTS];
    char name[MOST_LISTS][ORW_H5_NAME];
    const char *names[MOST_LISTS];
} stored_rows;

static orw_status read_lists(hid_t file, const char *path, stored_rows *s) {
    for (int i = 0, members = orw_h5_members(file); i < members; i++) {
        char name[ORW_H5_NAME];
        ORW_CALL(orw_h5_member(file, i, name));
        if (orw_is_choice("provenance|rows|arrays|images|index|" ORW_SAMPLES_CLASS, name)) continue;
        if (s->sheet.extras == MOST_LISTS || orw_text_flaw(name))
            return orw_error(ORW_ERR_INPUT, "%s: expected at most %d lists, with plain names", path, MOST_LISTS);
        const int e = s->sheet.extras++;
        s->names[e] = strcpy(s->name[e], name);
        ORW_CALL(read_scores(file, path, name, s->sheet.count, &s->list[e]));
    }
    return read_column(file, path, ORW_SAMPLES_CLASS, s->sheet.count, &s->classes);
}

static orw_status read_columns(hid_t file, const char *path, const orw_h5_array *array, orw_columns **of_rows) {
    ORW_LOCAL(orw_free) char *text = NULL;
    const hid_t set = H5Dopen2(file, "rows", H5P_DEFAULT);
    if (set < 0) return orw_h5_error("H5Dopen2");
    const bool named = H5Aexists(set, "columns") > 0 && orw_h5_text(set, "columns", &text) == ORW_OK;
    H5Dclose(set);
    ORW_CALL(orw_blame(path, orw_columns_parse(named ? text : "", of_rows)));
    if (array->rank == 2 && !orw_columns_shape(*of_rows) && array->shape[1] == (hsize_t)(*of_rows)->count)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: /rows is not an array of reals [count, %d]", path, (*of_rows)->count);
}

static orw_status read_shape(const char *path, const orw_h5_array *array, orw_columns **of_arrays) {
    char sizes[ORW_H5_RANK * 24] = "";
    for (int d = 1; d < array->rank; d++)
        orw_append(sizes, sizeof sizes, "%s%llu", d > 1 ? "," : "", (unsigned long long)array->shape[d]);
    return orw_blame(path, orw_columns_of_array(sizes, of_arrays));
}

/* NULL: the file has pictures. Up to version 0.5.0 points were stored as pictures of one pixel. */
static const char *name_of_rows(hid_t file) {
    orw_h5_array images;
    if (orw_h5_has(file, "rows")) return "rows";
    if (orw_h5_has(file, "arrays")) return "arrays";
    const bool found = orw_h5_inspect(file, "", "images", &images) == ORW_OK && images.rank == 4;
    return found && images.kind == H5T_INTEGER && images.shape[1] == 1 && images.shape[2] == 1 ? "images" : NULL;
}

static orw_status read_rows(hid_t file, const char *path, const char *name, stored_rows *s) {
    const bool of_table = strcmp(name, "rows") == 0, bytes = strcmp(name, "images") == 0;
    orw_h5_array array;
    ORW_CALL(orw_h5_inspect(file, path, name, &array));
    if (bytes) array = (orw_h5_array){.rank = 2, .shape = {array.shape[0], array.shape[3]}, .kind = H5T_FLOAT};
    ORW_CALL(of_table ? read_columns(file, path, &array, &s->columns) : read_shape(path, &array, &s->columns));
    if (array.kind != H5T_FLOAT || array.shape[0] < 1 || array.shape[0] > 1 << 24)
        return orw_error(ORW_ERR_INPUT, "%s: /%s is not an array of reals for 1 to %d samples", path, name, 1 << 24);
    s->sheet.count = (int)array.shape[0];
    const size_t values = (size_t)array.shape[0] * orw_columns_width(s->columns);
    s->x = malloc(values * sizeof *s->x);
    if (!s->x) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    ORW_CALL(orw_h5_read(file, name, H5T_NATIVE_FLOAT, s->x));
    for (size_t k = 0; bytes && k < values; k++) s->x[k] = orw_from_pixel((uint8_t)fminf(fmaxf(s->x[k], 0), 255));
    ORW_CALL(read_lists(file, path, s));
    s->sheet = (orw_sheet){
        s->columns, s->sheet.count, s->x, s->classes, s->sheet.extras, s->names, (const double *const *)s->list};
    return ORW_OK;
}

orw_status orw_samples_read_rows(const char *path, orw_sheet **sheet) {
    hid_t file;
    *sheet = NULL;
    ORW_CALL(orw_h5_open(path, "samples", &file));
    const char *name = name_of_rows(file);
    if (!name) return orw_h5_close(file, ORW_OK);
    stored_rows *s = calloc(1, sizeof *s);
    *sheet = (orw_sheet *)s;
    const orw_status status = orw_h5_close(file, s ? read_rows(file, path, name, s)
                                                   : orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path));
    if (status != ORW_OK) orw_samples_free_rows(sheet);
    return status;
}

void orw_samples_free_rows(orw_sheet **sheet) {
    stored_rows *s = sheet ? (stored_rows *)*sheet : NULL;
    if (!s) return;
    for (int e = 0; e < MOST_LISTS; e++) free(s->list[e]);
    orw_columns_destroy(&s->columns);
    free(s->x);
    free(s->classes);
    free(s);
    *sheet = NULL;
}
