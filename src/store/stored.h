/* stored.h - the inside of an open safetensors file, or of several that an index makes one. Private to src/store. */
#ifndef ORW_STORE_STORED_H
#define ORW_STORE_STORED_H

#include "store.h"

#define ORW_TENSOR_RANK 8

/* By the format's name, "BF16"; NULL: none that is read here. */
const orw_type_traits *orw_number_type(const char *name);
const orw_type_traits *orw_integer_type(const char *name);

/* One file: its numbers stay there until they are asked for. */
typedef struct orw_shard {
    char *path;
    int file;              /* descriptor */
    uint64_t start, bytes; /* of the data section */
} orw_shard;

typedef struct orw_stored {
    char *name;
    char dtype[16];              /* as the file says it */
    const orw_type_traits *type; /* NULL: its numbers cannot be read, which matters only to who asks for them */
    int rank;
    int64_t shape[ORW_TENSOR_RANK];
    int shard;
    uint64_t begin, end; /* bytes in the shard's data section */
    bool swapped;        /* the second half of the rows comes first */
    bool claimed;        /* by a network's parameter; used while loading one */
    bool aside;          /* is not for networks */
    bool listed;         /* by the index */
    float *numbers;      /* once they were asked for */
} orw_stored;

struct orw_safetensors {
    char *path; /* of the file, or of the index */
    orw_dictionary *metadata;
    orw_shard *shard;
    int shards;
    orw_stored *tensors;
    int count;
    struct json_t *places; /* name -> number; of equal names the first */
};

#define REFUSE(file, format, ...) orw_error(ORW_ERR_INPUT, "%s: " format, (file)->path, __VA_ARGS__)

/* Appends a shard and its tensors, whose header is `text`[length], to `file`; refuses what the header claims and the
 * shard has not, and tensors that an earlier shard has. */
orw_status orw_safetensors_header(orw_safetensors *file, int shard, const char *text, size_t length);
/* Opens one more file of tensors. */
orw_status orw_safetensors_add(orw_safetensors *file, const char *path);
/* All the files that an index (NAME.safetensors.index.json) lists. */
orw_status orw_safetensors_index(orw_safetensors *file, const char *path);
/* Makes tensor i found by its name. */
orw_status orw_safetensors_enter(orw_safetensors *file, int i);
orw_stored *orw_safetensors_find(const orw_safetensors *file, const char *name);
/* All numbers of a tensor, as floats. */
orw_status orw_safetensors_read(const orw_safetensors *file, const orw_stored *t, float *numbers);
size_t orw_stored_count(const orw_stored *t);
/* Refuses a tensor whose numbers cannot be read. */
orw_status orw_stored_readable(const orw_safetensors *file, const orw_stored *t);
/* Tensor i becomes three of these names: each a third of its rows, or (`shared`) all of it. */
orw_status orw_stored_triple(orw_safetensors *file, int i, const char *const names[3], bool shared);
/* Takes out of a name what PyTorch's wrappers of single blocks put in, such as "_orig_mod.". */
void orw_unwrap_name(char *name);
orw_status orw_unwrap_names(orw_safetensors *file); /* out of all */

/* As orw_safetensors_load_network, but a parameter of which `may_lack` says so keeps its values if the file lacks it.
 */
orw_status orw_safetensors_load_some(const orw_safetensors *file, const orw_network *network, float *values,
                                     bool (*may_lack)(const orw_safetensors *file, const char *name));
/* As orw_safetensors_save_network, with another description than the network's own. */
orw_status orw_safetensors_save_as(const char *path, const orw_network *network, const orw_dictionary *description,
                                   const float *values, const orw_dictionary *metadata);

/* diffusers' names of a layer of Stability AI's, "joint_blocks.0.x_block.attn.qkv", also with underlines for its dots.
 * Returns how many: 3 for queries, keys and values in one; 0: no layer of a block. */
enum { ORW_LAYER_NAME = 200 };
int orw_stability_layer(const char *theirs, char ours[3][ORW_LAYER_NAME]);
/* Is `given` the first `length` characters of `name`, with dots or with underlines in their place? */
bool orw_same_layer(const char *given, const char *name, size_t length);

#endif
