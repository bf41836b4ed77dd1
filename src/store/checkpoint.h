/* checkpoint.h - private: the pieces of a checkpoint, as checkpoint.c keeps and writes and checkpoint_read.c reads
 * them. */
#ifndef ORW_STORE_CHECKPOINT_H
#define ORW_STORE_CHECKPOINT_H

#include <limits.h>

#include "checkpoint_slices.h"
#include "h5.h"

typedef enum piece_type { FLOATS, INTEGERS, TABLE, IDENTITY, TEXT } piece_type;
extern const char *const orw_piece_type[]; /* their names */

typedef struct piece {
    piece_type type;
    char *name;
    void *data;           /* FLOATS, INTEGERS: memory; TABLE: the orw_table; TEXT: the address of a char * */
    size_t count;         /* numbers; IDENTITY: bytes of text */
    char *text;           /* IDENTITY */
    char *found;          /* IDENTITY, while a file is being read: its text, where that differs */
    bool may_lack, lacks; /* may a file be without it; is that which is being read? */
    bool known;           /* FLOATS that are in the digest, but are not written */
    const char *twin;     /* while a file is being read: the piece whose numbers stand for these; or NULL */
    /* FLOATS that are divided among the ranks, and the replica that holds them; else NULL. */
    const orw_partition *partition;
    const orw_replica *replica;
} piece;

struct orw_checkpoint {
    piece *pieces;
    int count;
    const orw_config *config; /* that its identity is of, for settings that a file lacks; may be NULL */
    bool may_change;          /* settings in identities */
    char *changes;            /* what did; NULL: nothing */
    char digest[17];          /* of the file that was read last */
};

/* Before a piece's name, the attribute of /pieces that names its twin. */
#define ORW_PIECE_TWIN "same."

/* A piece as an HDF5 array. Identity texts are arrays of bytes: they may be long. */
typedef struct form {
    hid_t stored, memory;
    H5T_class_t kind;
    int rank;
    hsize_t shape[2];
    const void *data;
    size_t bytes;
} form;
form orw_piece_form(const piece *p);
static inline const char *orw_piece_stored_as(const piece *p) {
    return p->twin ? p->twin : p->name;
}
/* The names of a table's columns, one per line: a table read back must have the same. Caller frees. */
orw_status orw_piece_columns(const orw_table *table, char **text);
/* XXH64 over name, type, count and bytes of every piece: equal states have equal digests, whatever file they lie in. */
uint64_t orw_checkpoint_digest(const orw_checkpoint *checkpoint);
/* Gives back the memory of other ranks' slices, which rank 0 needs to write or check a file. */
void orw_checkpoint_trim(const orw_checkpoint *checkpoint);
/* DIRECTORY/name; name: NEWEST, PREVIOUS. */
orw_status orw_checkpoint_path(const char *directory, const char *name, char path[PATH_MAX]);

#endif
