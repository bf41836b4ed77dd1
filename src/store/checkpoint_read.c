/* checkpoint_read.c - a checkpoint read back: its newest valid generation, by one rank or by all, into the pieces that
 * it must have. */
#include "checkpoint.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/config_defaults.h"
#include "base/local.h"
#include "migrate_identity.h"

/* Another identity is refused, naming what differs - or, where settings may change, remembered. */
static orw_status compare_identity(orw_checkpoint *checkpoint, const char *path, piece *p, const char *old) {
    const orw_config *config = checkpoint->config;
    bool settings;
    if (strcmp(old, p->text) == 0) return ORW_OK;
    ORW_LOCAL(orw_free)
    char *migrated = orw_migrate_identity(old, config ? orw_config_edition(config) : 0, p->text, config);
    p->found = strdup(old);
    if (!migrated || !p->found) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    if (strcmp(migrated, p->text) == 0) return ORW_OK;
    ORW_LOCAL(orw_free) char *differences = orw_identity_differences(migrated, p->text, &settings);
    if (!differences) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    if (!checkpoint->may_change || !settings)
        return orw_error(ORW_ERR_INPUT, "%s: belongs to another experiment: its %s differs: %s%s", path, p->name,
                         differences, settings ? "; expected the same, another --out, or --allow-change" : "");
    free(checkpoint->changes);
    checkpoint->changes = differences;
    differences = NULL;
    return ORW_OK;
}

static orw_status read_attribute(hid_t object, const char *name, char *text, size_t capacity) {
    orw_dictionary *all = NULL;
    ORW_CALL(orw_dictionary_create(&all));
    orw_status status = orw_h5_texts(object, all);
    const char *found = orw_dictionary_get(all, name);
    snprintf(text, capacity, "%s", found ? found : "");
    orw_dictionary_destroy(&all);
    return status;
}

static orw_status check_identity(orw_checkpoint *checkpoint, hid_t group, const char *path, piece *p,
                                 const orw_h5_array *array) {
    char *old = calloc((size_t)array->shape[0] + 1, 1);
    if (!old) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    orw_status status = array->shape[0] ? orw_h5_read(group, p->name, H5T_NATIVE_UINT8, old) : ORW_OK;
    if (status == ORW_OK) status = compare_identity(checkpoint, path, p, old);
    free(old);
    return status;
}

static orw_status check_columns(hid_t group, const char *path, const piece *p) {
    hid_t set;
    char *expected = NULL, found[8192];
    ORW_CALL(orw_piece_columns(p->data, &expected));
    set = H5Dopen2(group, p->name, H5P_DEFAULT);
    orw_status status = set < 0 ? orw_h5_error("H5Dopen2") : read_attribute(set, "columns", found, sizeof found);
    if (status == ORW_OK && strcmp(expected, found) != 0)
        status = orw_error(ORW_ERR_INPUT, "%s: table '%s' has other columns than this program's", path, p->name);
    if (set >= 0) H5Dclose(set);
    free(expected);
    return status;
}

/* Everything that can be said before memory is touched. */
static orw_status check_piece(orw_checkpoint *checkpoint, hid_t group, const char *path, piece *p) {
    orw_h5_array array;
    form f = orw_piece_form(p);
    ORW_CALL(orw_h5_inspect(group, path, orw_piece_stored_as(p), &array));
    if (array.kind != f.kind || array.rank != f.rank)
        return orw_error(ORW_ERR_INPUT, "%s: piece '%s' is not of type %s", path, p->name, orw_piece_type[p->type]);
    if (p->type == IDENTITY) return check_identity(checkpoint, group, path, p, &array);
    if (p->type == TEXT) return ORW_OK;
    if (p->type == TABLE) {
        ORW_CALL(check_columns(group, path, p));
        if (array.shape[1] == f.shape[1]) return ORW_OK;
        return orw_error(ORW_ERR_INPUT, "%s: table '%s' has %llu columns, expected %llu", path, p->name,
                         (unsigned long long)array.shape[1], (unsigned long long)f.shape[1]);
    }
    if (array.shape[0] == f.shape[0]) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: piece '%s' has %llu %s, expected %llu", path, p->name,
                     (unsigned long long)array.shape[0], orw_piece_type[p->type], (unsigned long long)f.shape[0]);
}

static orw_status read_piece(hid_t group, const char *path, piece *p) {
    orw_h5_array array;
    if (p->type == IDENTITY) return ORW_OK;
    if (p->type == TABLE) {
        orw_table *table = p->data;
        ORW_CALL(orw_h5_inspect(group, path, p->name, &array));
        int64_t rows = (int64_t)array.shape[0];
        double *values =
            rows ? realloc(table->values, (size_t)rows * (size_t)table->columns * sizeof *values) : table->values;
        if (rows && !values) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
        table->values = values;
        if (rows) table->capacity = rows;
        table->rows = rows;
    }
    if (p->type == TEXT) {
        char **text = p->data;
        ORW_CALL(orw_h5_inspect(group, path, p->name, &array));
        free(*text);
        *text = calloc((size_t)array.shape[0] + 1, 1);
        if (!*text) return orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
        return array.shape[0] ? orw_h5_read(group, p->name, H5T_NATIVE_UINT8, *text) : ORW_OK;
    }
    form f = orw_piece_form(p);
    return f.bytes ? orw_h5_read(group, orw_piece_stored_as(p), f.memory, (void *)(uintptr_t)f.data) : ORW_OK;
}

static orw_status read_own_slice(hid_t group, const piece *p) {
    const orw_slice own = orw_partition_own(p->partition);
    const hsize_t first = own.first, count = own.count;
    if (count == 0) return ORW_OK;
    const hid_t set = H5Dopen2(group, orw_piece_stored_as(p), H5P_DEFAULT),
                space = set < 0 ? H5I_INVALID_HID : H5Dget_space(set);
    const bool read = space >= 0 && H5Sselect_hyperslab(space, H5S_SELECT_SET, &first, NULL, &count, NULL) >= 0 &&
                      H5Dread(set, H5T_NATIVE_FLOAT, space, space, H5P_DEFAULT, p->data) >= 0;
    const orw_status status = read ? ORW_OK : orw_h5_error("H5Dread");
    if (space >= 0) H5Sclose(space);
    if (set >= 0) H5Dclose(set);
    return status;
}

/* How many data sets the file should have. */
static int find_pieces(hid_t group, const orw_dictionary *attributes, orw_checkpoint *checkpoint) {
    int expected = 0;
    for (piece *p = checkpoint->pieces; p < checkpoint->pieces + checkpoint->count; p++) {
        p->twin = p->partition ? orw_dictionary_get(attributes, ORW_FORMAT(ORW_PIECE_TWIN "%s", p->name)) : NULL;
        p->lacks = (p->may_lack || p->known) && H5Lexists(group, p->name, H5P_DEFAULT) == 0;
        expected += !p->lacks && !p->twin;
    }
    return expected;
}

/* Unless `whole`, a rank reads only its slices, and relies on the file's seal and on rank 0's check of the digest. */
static orw_status read_pieces(hid_t group, const char *path, orw_checkpoint *checkpoint, bool whole) {
    char *said = checkpoint->digest, found[sizeof checkpoint->digest];
    int members = orw_h5_members(group);
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *attributes = NULL;
    ORW_CALL(orw_dictionary_create(&attributes));
    ORW_CALL(orw_h5_texts(group, attributes));
    for (int i = 0; i < checkpoint->count; i++) /* identities first: they say best what is wrong */
        if (checkpoint->pieces[i].type == IDENTITY)
            ORW_CALL(check_piece(checkpoint, group, path, &checkpoint->pieces[i]));
    const int expected = find_pieces(group, attributes, checkpoint);
    if (members != expected)
        return orw_error(ORW_ERR_INPUT, "%s: holds %d pieces, expected %d", path, members, expected);
    for (int i = 0; i < checkpoint->count; i++)
        if (checkpoint->pieces[i].type != IDENTITY && !checkpoint->pieces[i].lacks)
            ORW_CALL(check_piece(checkpoint, group, path, &checkpoint->pieces[i]));
    for (int i = 0; i < checkpoint->count; i++) {
        piece *p = &checkpoint->pieces[i];
        if (!p->lacks) ORW_CALL(p->partition && !whole ? read_own_slice(group, p) : read_piece(group, path, p));
    }
    ORW_CALL(read_attribute(group, "xxh64", said, sizeof found));
    if (!whole) return ORW_OK;
    snprintf(found, sizeof found, "%016" PRIx64, orw_checkpoint_digest(checkpoint));
    if (strcmp(said, found) != 0)
        return orw_error(ORW_ERR_INPUT, "%s: the digest of its pieces is %s, expected %s", path, found, said);
    return ORW_OK;
}

static orw_status load(orw_checkpoint *checkpoint, const char *path, bool whole) {
    hid_t file, group = H5I_INVALID_HID;
    ORW_CALL(orw_h5_open(path, "checkpoint", &file));
    orw_status status = orw_h5_open_group(file, path, "pieces", &group);
    if (status == ORW_OK) status = read_pieces(group, path, checkpoint, whole);
    for (int i = 0; i < checkpoint->count; i++) { /* what is saved from now on is ours */
        free(checkpoint->pieces[i].found);
        checkpoint->pieces[i].found = NULL;
        checkpoint->pieces[i].lacks = false;
        checkpoint->pieces[i].twin = NULL;
    }
    if (group >= 0) H5Gclose(group);
    return orw_h5_close(file, status);
}

orw_status orw_checkpoint_integer(const char *path, const char *name, int64_t *value) {
    piece p = {.type = INTEGERS, .name = (char *)(uintptr_t)name, .data = value, .count = 1};
    hid_t file, group = H5I_INVALID_HID;
    ORW_CALL(orw_h5_open(path, "checkpoint", &file));
    orw_status status = orw_h5_open_group(file, path, "pieces", &group);
    if (status == ORW_OK && H5Lexists(group, name, H5P_DEFAULT) > 0) {
        status = check_piece(NULL, group, path, &p);
        if (status == ORW_OK) status = read_piece(group, path, &p);
    }
    if (group >= 0) H5Gclose(group);
    return orw_h5_close(file, status);
}

/* ---------------------------------------------------------------- which generation ------------------------------ */

/* No generation can be read. */
static orw_status none_left(orw_status status, const char *reason, const char *directory) {
    if (status != ORW_ERR_INPUT) return orw_error(status, "%s", reason); /* the disk's fault: the file may be whole */
    return orw_error(status, "%s; put back a copy of the file, or move %s out of the results to have it made again",
                     reason, directory);
}

/* The file to read: ORW_CHECKPOINT, ORW_CHECKPOINT_PREVIOUS, or NULL where there is none. */
static orw_status choose(const char *directory, const char **chosen) {
    char newest[PATH_MAX], previous[PATH_MAX], kind[ORW_H5_KIND], reason[2 * PATH_MAX + 512];
    orw_status status = ORW_ERR_INPUT;
    *chosen = NULL;
    ORW_CALL(orw_checkpoint_path(directory, ORW_CHECKPOINT, newest));
    ORW_CALL(orw_checkpoint_path(directory, ORW_CHECKPOINT_PREVIOUS, previous));
    bool have_newest = orw_file_exists(newest), have_previous = orw_file_exists(previous);
    if (!have_newest && !have_previous) return ORW_OK;
    if (have_newest && (status = orw_h5_check(newest, kind)) == ORW_OK) {
        *chosen = ORW_CHECKPOINT; /* whole, so what does not fit is not damage */
        return ORW_OK;
    }
    int length = have_newest ? snprintf(reason, sizeof reason, "%s", orw_error_text())
                             : snprintf(reason, sizeof reason, "%s: is missing", newest);
    if (!have_previous) {
        snprintf(reason + length, sizeof reason - (size_t)length, "; there is no %s", previous);
        return none_left(status, reason, directory);
    }
    status = orw_h5_check(previous, kind);
    if (status != ORW_OK) {
        snprintf(reason + length, sizeof reason - (size_t)length, "; %s", orw_error_text());
        return none_left(status, reason, directory);
    }
    orw_warn("%s; going on from the checkpoint before, %s", reason, previous);
    *chosen = ORW_CHECKPOINT_PREVIOUS;
    return ORW_OK;
}

/* The newest valid generation; *chosen: its name, NULL where there is none. */
static orw_status load_newest(orw_checkpoint *checkpoint, const char *directory, const char **chosen) {
    char path[PATH_MAX];
    ORW_CALL(choose(directory, chosen));
    if (!*chosen) return ORW_OK;
    ORW_CALL(orw_checkpoint_path(directory, *chosen, path));
    return load(checkpoint, path, true);
}

orw_status orw_checkpoint_load(orw_checkpoint *checkpoint, const char *directory, bool *found) {
    const char *chosen;
    *found = false;
    ORW_CALL(load_newest(checkpoint, directory, &chosen));
    *found = chosen != NULL;
    return ORW_OK;
}

/* What rank 0 read; an empty name: there was nothing. */
typedef struct choice {
    char name[64], digest[17];
} choice;

/* Not rank 0: the file of the same name must be the same generation. */
static orw_status follow(orw_checkpoint *checkpoint, const char *directory, const choice *taken, int rank) {
    char path[PATH_MAX], reason[512];
    ORW_CALL(orw_checkpoint_path(directory, taken->name, path));
    if (load(checkpoint, path, false) != ORW_OK) {
        snprintf(reason, sizeof reason, "%s", orw_error_text());
        return orw_error(ORW_ERR_SYSTEM, "rank %d cannot go on from the checkpoint that rank 0 has read: %s", rank,
                         reason);
    }
    if (strcmp(checkpoint->digest, taken->digest) == 0) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM,
                     "%s: rank %d reads pieces of digest %s, rank 0 reads %s: expected one directory for all ranks",
                     path, rank, checkpoint->digest, taken->digest);
}

orw_status orw_checkpoint_load_all(const orw_comm *comm, orw_checkpoint *checkpoint, const char *directory,
                                   bool *found) {
    choice taken = {.name = ""};
    orw_status status = ORW_OK;
    int rank = orw_comm_rank(comm);
    *found = false;
    if (rank == 0) {
        const char *chosen;
        status = load_newest(checkpoint, directory, &chosen);
        if (status == ORW_OK && chosen) {
            snprintf(taken.name, sizeof taken.name, "%s", chosen);
            memcpy(taken.digest, checkpoint->digest, sizeof taken.digest);
            orw_checkpoint_trim(checkpoint);
        }
    }
    ORW_CALL(orw_comm_agree(comm, status));
    ORW_CALL(orw_comm_broadcast(comm, &taken, sizeof taken));
    if (!taken.name[0]) return ORW_OK;
    ORW_CALL(orw_comm_agree(comm, rank == 0 ? ORW_OK : follow(checkpoint, directory, &taken, rank)));
    for (int i = 0; i < checkpoint->count; i++) {
        const piece *p = &checkpoint->pieces[i];
        if (p->replica) ORW_CALL(orw_replica_all_gather(p->replica, p->partition));
    }
    *found = true;
    return ORW_OK;
}
