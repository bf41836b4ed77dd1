/* checkpoint.c - a run's whole state as named pieces, in two generations of which one is valid at every instant: the
 * list, and how it is written. */
#include "checkpoint.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/local.h"

const char *const orw_piece_type[] = {"floats", "integers", "table", "identity", "text"};

/* ---------------------------------------------------------------- the list -------------------------------------- */

orw_status orw_checkpoint_create(orw_checkpoint **checkpoint) {
    *checkpoint = calloc(1, sizeof **checkpoint);
    return *checkpoint ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "out of memory");
}

void orw_checkpoint_destroy(orw_checkpoint **checkpoint) {
    if (!checkpoint || !*checkpoint) return;
    for (int i = 0; i < (*checkpoint)->count; i++) {
        free((*checkpoint)->pieces[i].name);
        free((*checkpoint)->pieces[i].text);
        free((*checkpoint)->pieces[i].found);
    }
    free((*checkpoint)->pieces);
    free((*checkpoint)->changes);
    free(*checkpoint);
    *checkpoint = NULL;
}

static orw_status add(orw_checkpoint *checkpoint, piece what, const char *name) {
    for (int i = 0; i < checkpoint->count; i++)
        if (strcmp(checkpoint->pieces[i].name, name) == 0) {
            free(what.text);
            return orw_error(ORW_ERR_INTERNAL, "checkpoint piece '%s' was added twice", name);
        }
    piece *grown = realloc(checkpoint->pieces, (size_t)(checkpoint->count + 1) * sizeof *grown);
    if (grown) checkpoint->pieces = grown;
    what.name = strdup(name);
    if (!grown || !what.name) {
        free(what.name);
        free(what.text);
        return orw_error(ORW_ERR_SYSTEM, "out of memory for checkpoint piece '%s'", name);
    }
    grown[checkpoint->count++] = what;
    return ORW_OK;
}

orw_status orw_checkpoint_add_floats(orw_checkpoint *checkpoint, const char *name, float *data, size_t count) {
    return add(checkpoint, (piece){.type = FLOATS, .data = data, .count = count}, name);
}

orw_status orw_checkpoint_add_known(orw_checkpoint *checkpoint, const char *name, float *data, size_t count) {
    return add(checkpoint, (piece){.type = FLOATS, .data = data, .count = count, .known = true}, name);
}

orw_status orw_checkpoint_add_slices(orw_checkpoint *checkpoint, const char *name, const orw_partition *partition,
                                     float *data) {
    const size_t count = orw_partition_length(partition);
    return add(checkpoint, (piece){.type = FLOATS, .data = data, .count = count, .partition = partition}, name);
}

orw_status orw_checkpoint_add_replica(orw_checkpoint *checkpoint, const char *name, const orw_partition *partition,
                                      const orw_replica *replica) {
    ORW_CALL(orw_checkpoint_add_slices(checkpoint, name, partition, replica->data));
    checkpoint->pieces[checkpoint->count - 1].replica = replica;
    return ORW_OK;
}

void orw_checkpoint_trim(const orw_checkpoint *checkpoint) {
    for (int i = 0; i < checkpoint->count; i++) {
        const piece *p = &checkpoint->pieces[i];
        if (p->partition && !p->replica) orw_partition_trim(p->partition, p->data);
    }
}

void orw_checkpoint_may_lack(orw_checkpoint *checkpoint, const char *name) {
    for (int i = 0; i < checkpoint->count; i++)
        if (strcmp(checkpoint->pieces[i].name, name) == 0) checkpoint->pieces[i].may_lack = true;
}

orw_status orw_checkpoint_add_integers(orw_checkpoint *checkpoint, const char *name, int64_t *data, size_t count) {
    return add(checkpoint, (piece){.type = INTEGERS, .data = data, .count = count}, name);
}

orw_status orw_checkpoint_add_table(orw_checkpoint *checkpoint, orw_table *table) {
    return add(checkpoint, (piece){.type = TABLE, .data = table}, table->name);
}

orw_status orw_checkpoint_add_identity(orw_checkpoint *checkpoint, const char *name, const char *text) {
    char *copy = strdup(text);
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "out of memory for checkpoint piece '%s'", name);
    /* cppcheck-suppress memleak ; the checkpoint owns the copy */
    return add(checkpoint, (piece){.type = IDENTITY, .text = copy, .count = strlen(text)}, name);
}

orw_status orw_checkpoint_add_text(orw_checkpoint *checkpoint, const char *name, char **text) {
    return add(checkpoint, (piece){.type = TEXT, .data = text}, name);
}

void orw_checkpoint_allow_changes(orw_checkpoint *checkpoint) {
    checkpoint->may_change = true;
}

const char *orw_checkpoint_changes(const orw_checkpoint *checkpoint) {
    return checkpoint->changes ? checkpoint->changes : "";
}

form orw_piece_form(const piece *p) {
    form f = {.rank = 1, .shape = {p->count, 1}, .data = p->data};
    const orw_table *table = p->data;
    switch (p->type) {
    case FLOATS:
        f.stored = H5T_IEEE_F32LE, f.memory = H5T_NATIVE_FLOAT, f.kind = H5T_FLOAT, f.bytes = sizeof(float);
        break;
    case INTEGERS:
        f.stored = H5T_STD_I64LE, f.memory = H5T_NATIVE_INT64, f.kind = H5T_INTEGER, f.bytes = sizeof(int64_t);
        break;
    case TABLE:
        f.stored = H5T_IEEE_F64LE, f.memory = H5T_NATIVE_DOUBLE, f.kind = H5T_FLOAT, f.bytes = sizeof(double);
        f.rank = 2, f.shape[0] = (hsize_t)table->rows, f.shape[1] = (hsize_t)table->columns, f.data = table->values;
        break;
    case IDENTITY:
        f.stored = H5T_STD_U8LE, f.memory = H5T_NATIVE_UINT8, f.kind = H5T_INTEGER, f.bytes = 1;
        f.data = p->found ? p->found : p->text, f.shape[0] = strlen(f.data);
        break;
    case TEXT:
        f.stored = H5T_STD_U8LE, f.memory = H5T_NATIVE_UINT8, f.kind = H5T_INTEGER, f.bytes = 1;
        f.data = *(char **)p->data, f.shape[0] = f.data ? strlen(f.data) : 0;
        break;
    }
    f.bytes *= (size_t)(f.shape[0] * f.shape[1]);
    return f;
}

uint64_t orw_checkpoint_digest(const orw_checkpoint *checkpoint) {
    uint64_t digest = 0;
    for (int i = 0; i < checkpoint->count; i++) {
        const piece *p = &checkpoint->pieces[i];
        if (p->lacks && !p->known) continue;
        form f = orw_piece_form(p);
        uint64_t count = f.shape[0] * f.shape[1];
        digest = orw_digest(p->name, strlen(p->name) + 1, digest);
        digest = orw_digest(orw_piece_type[p->type], strlen(orw_piece_type[p->type]), digest);
        digest = orw_digest(&count, sizeof count, digest);
        digest = orw_digest(f.data ? f.data : "", f.bytes, digest);
    }
    return digest;
}

orw_status orw_piece_columns(const orw_table *table, char **text) {
    size_t length = 1;
    for (int c = 0; c < table->columns; c++) length += strlen(table->column[c].name) + 1;
    *text = calloc(length, 1);
    if (!*text) return orw_error(ORW_ERR_SYSTEM, "out of memory for table '%s'", table->name);
    char *at = *text;
    for (int c = 0; c < table->columns; c++) at += sprintf(at, "%s%s", c ? "\n" : "", table->column[c].name);
    return ORW_OK;
}

/* ---------------------------------------------------------------- writing --------------------------------------- */

/* The first earlier vector of the model's size that is equal, as the behaviour policy and the average are between
 * rounds. */
static const piece *twin_of(const orw_checkpoint *checkpoint, const piece *p) {
    for (const piece *other = checkpoint->pieces; p->partition && other < p; other++)
        if (other->partition == p->partition && memcmp(other->data, p->data, p->count * sizeof(float)) == 0)
            return other;
    return NULL;
}

static orw_status write_piece(hid_t group, const orw_checkpoint *checkpoint, const piece *p) {
    const piece *twin = twin_of(checkpoint, p);
    form f = orw_piece_form(p);
    char *columns = NULL;
    if (p->known) return ORW_OK;
    if (twin) return orw_h5_write_text(group, ORW_FORMAT(ORW_PIECE_TWIN "%s", p->name), twin->name);
    ORW_CALL(orw_h5_write(group, p->name, f.stored, f.memory, f.rank, f.shape, f.data));
    hid_t set;
    ORW_H5(set = H5Dopen2(group, p->name, H5P_DEFAULT));
    orw_status status = orw_h5_write_text(set, "type", orw_piece_type[p->type]);
    if (status == ORW_OK && p->type == TABLE) {
        status = orw_piece_columns(p->data, &columns);
        if (status == ORW_OK) status = orw_h5_write_text(set, "columns", columns);
        free(columns);
    }
    return orw_h5_closed(status, H5Dclose(set), "H5Dclose");
}

static orw_status write_pieces(hid_t file, const void *context) {
    const orw_checkpoint *checkpoint = context;
    char digest[17];
    hid_t group;
    ORW_CALL(orw_h5_make_group(file, "pieces", &group));
    orw_status status = ORW_OK;
    for (int i = 0; i < checkpoint->count && status == ORW_OK; i++)
        status = write_piece(group, checkpoint, &checkpoint->pieces[i]);
    snprintf(digest, sizeof digest, "%016" PRIx64, orw_checkpoint_digest(checkpoint));
    if (status == ORW_OK) status = orw_h5_write_text(group, "xxh64", digest);
    return orw_h5_closed(status, H5Gclose(group), "H5Gclose");
}

orw_status orw_checkpoint_path(const char *directory, const char *name, char path[PATH_MAX]) {
    if (snprintf(path, PATH_MAX, "%s/%s", directory, name) >= PATH_MAX)
        return orw_error(ORW_ERR_INPUT, "%s: the name is too long", directory);
    return ORW_OK;
}

/* Makes the newest generation the previous one without ever taking the newest away: a second link is renamed over the
 * previous one. A damaged newest generation is not worth the previous one's place. */
static orw_status rotate(const char *newest, const char *previous) {
    char kind[ORW_H5_KIND], link_name[PATH_MAX];
    if (!orw_file_exists(newest) || orw_h5_check(newest, kind) != ORW_OK) return ORW_OK;
    if (snprintf(link_name, sizeof link_name, "%s.link", newest) >= PATH_MAX)
        return orw_error(ORW_ERR_INPUT, "%s: the name is too long", newest);
    unlink(link_name);
    if (link(newest, link_name) == 0) {
        if (rename(link_name, previous) == 0) {
            unlink(link_name); /* rename does nothing when both are the same file */
            return ORW_OK;
        }
        unlink(link_name);
    } else if (rename(newest, previous) == 0) /* a file system without links: the previous one is valid meanwhile */
        return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot become %s: %s", newest, previous, strerror(errno));
}

orw_status orw_checkpoint_save(const orw_checkpoint *checkpoint, const char *directory) {
    char newest[PATH_MAX], previous[PATH_MAX], partial[PATH_MAX];
    ORW_CALL(orw_checkpoint_path(directory, ORW_CHECKPOINT, newest));
    ORW_CALL(orw_checkpoint_path(directory, ORW_CHECKPOINT ".partial", partial));
    ORW_CALL(orw_checkpoint_path(directory, ORW_CHECKPOINT_PREVIOUS, previous));
    ORW_CALL(orw_h5_make(newest, NULL, "checkpoint", true, write_pieces, checkpoint)); /* on the disk, and whole */
    orw_status status = rotate(newest, previous);
    if (status == ORW_OK) status = orw_commit_file(partial, newest);
    if (status != ORW_OK) orw_h5_discard(newest);
    return status;
}

orw_status orw_checkpoint_save_all(const orw_comm *comm, const orw_checkpoint *checkpoint, const char *directory) {
    ORW_CALL(orw_comm_agree(comm, ORW_OK)); /* no rank reads a replica any more */
    for (int i = 0; i < checkpoint->count; i++) {
        const piece *p = &checkpoint->pieces[i];
        if (p->replica)
            ORW_CALL(orw_replica_all_gather(p->replica, p->partition));
        else if (p->partition)
            ORW_CALL(orw_partition_gather(p->partition, p->data));
    }
    const orw_status status = orw_comm_rank(comm) == 0 ? orw_checkpoint_save(checkpoint, directory) : ORW_OK;
    orw_checkpoint_trim(checkpoint);
    return orw_comm_agree(comm, status);
}
