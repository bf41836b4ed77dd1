/* encoder.c - an encoder from outside: opened once, asked by many. */
#include "encoder.h"
#include "parallel/pool.h"
#include "shareable.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/named.h"
#include "tower.h"

enum { IMAGES, TEXTS, TOWERS, LONGEST_SIDE = 1 << 16 };

/* A tower in memory. Its users are encoders, and the communicator whose memory it is. */
typedef struct resident {
    struct resident *next;
    char *folder; /* without links */
    int users;
    const orw_comm *comm;
    void *own; /* the memory, where it is no communicator's */
    orw_tower_size size;
    orw_tower tower;
} resident;

/* Those that are complete. */
static resident *residents;

struct orw_encoder {
    char folder[ORW_OUTPUT], digest[17];
    resident *resident[TOWERS];
};

/* ---------------------------------------------------------------- towers in memory ------------------------------ */

static void unlist(const resident *gone) {
    resident **link = &residents;
    while (*link && *link != gone) link = &(*link)->next;
    if (*link) *link = gone->next;
}

static void release(resident *r) {
    if (!r || --r->users > 0) return;
    unlist(r);
    free(r->own);
    free(r->folder);
    free(r);
}

static int on_comm_end(MPI_Comm comm, int key, void *r, void *state) {
    (void)comm, (void)key, (void)state;
    unlist(r);
    release(r);
    return MPI_SUCCESS;
}

static orw_status keep_until_comm_end(resident *r) {
    int key;
    ORW_MPI(MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, on_comm_end, &key, NULL));
    ORW_MPI(MPI_Comm_set_attr(orw_comm_mpi(r->comm), key, r));
    r->users++;
    ORW_MPI(MPI_Comm_free_keyval(&key));
    return ORW_OK;
}

size_t orw_shareable_bytes(const orw_comm *comm) {
    size_t bytes = comm ? orw_comm_shared_bytes(comm) : 0;
    for (const resident *r = residents; r; r = r->next) bytes += r->own ? r->size.kept : 0;
    return bytes;
}

static bool is_placed(const resident *r) {
    return r->tower.facts != NULL;
}

/* The tower that is in memory, else a new one that has its plan and size. A communicator finds only its own, so that
 * its ranks decide alike. *file is opened when it is first needed. */
static orw_status find(const orw_comm *comm, const char *folder, bool reads, orw_type precision, orw_safetensors **file,
                       resident **found) {
    char *real = realpath(folder, NULL);
    if (!real) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", folder, strerror(errno));
    resident *r = residents;
    while (r && (strcmp(r->folder, real) != 0 || r->tower.plan.reads != reads || r->tower.precision != precision ||
                 (comm && r->comm != comm)))
        r = r->next;
    if (!r && (r = calloc(1, sizeof *r)))
        r->folder = real;
    else
        free(real);
    if (!r) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to open it", folder);
    r->users++;
    *found = r;
    if (is_placed(r)) return ORW_OK;
    r->tower.precision = precision;
    ORW_CALL(orw_tower_plan_read(folder, reads, &r->tower.plan));
    if (!*file) ORW_CALL(orw_pretrained_open(folder, file));
    ORW_CALL(orw_tower_locate(*file, &r->tower.plan));
    return orw_tower_measure(&r->tower, *file, &r->size);
}

static orw_status place(orw_comm *comm, const orw_safetensors *file, resident *r) {
    if (comm) {
        void *memory;
        bool fill;
        r->comm = comm;
        ORW_CALL(orw_comm_share(comm, r->size.kept, r->size.passing, r->folder, &memory, &fill));
        ORW_CALL(orw_comm_filled(comm, orw_tower_place(&r->tower, file, memory, fill)));
        ORW_CALL(keep_until_comm_end(r));
    } else {
        r->own = aligned_alloc(64, r->size.kept);
        if (!r->own) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu bytes", r->folder, r->size.kept);
        ORW_CALL(orw_tower_place(&r->tower, file, r->own, true));
    }
    r->next = residents;
    residents = r;
    return ORW_OK;
}

/* ---------------------------------------------------------------- opening --------------------------------------- */

static const orw_tower *tower_of(const orw_encoder *encoder, int which) {
    return encoder->resident[which] ? &encoder->resident[which]->tower : NULL;
}

/* All that can be refused before memory is taken. */
static orw_status prepare(const orw_comm *comm, const char *folder, unsigned towers, orw_safetensors **file,
                          orw_encoder *self) {
    const bool wanted[TOWERS] = {[IMAGES] = towers & ORW_ENCODER_IMAGES, [TEXTS] = towers & ORW_ENCODER_TEXTS};
    size_t bytes = 0;
    if (!self) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to open it", folder);
    if (!wanted[IMAGES] && !wanted[TEXTS]) return orw_error(ORW_ERR_INTERNAL, "%s: no tower is asked for", folder);
    ORW_CALL(orw_model_folder(folder, self->folder));
    for (int i = 0; i < TOWERS; i++) {
        if (!wanted[i]) continue;
        const orw_type precision = i == IMAGES && towers & ORW_ENCODER_INT16 ? ORW_INT16 : ORW_F32;
        ORW_CALL(find(comm, self->folder, i == TEXTS, precision, file, &self->resident[i]));
        if (!is_placed(self->resident[i])) bytes += self->resident[i]->size.kept + self->resident[i]->size.passing;
    }
    const orw_tower *images = tower_of(self, IMAGES), *texts = tower_of(self, TEXTS);
    if (images && texts && images->plan.outputs != texts->plan.outputs)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found vectors of %d numbers for images and %d for texts, expected one width",
                         self->folder, images->plan.outputs, texts->plan.outputs);
    return orw_memory_check(bytes, self->folder);
}

static orw_status load(orw_comm *comm, const orw_safetensors *file, orw_encoder *self) {
    uint64_t digests[TOWERS] = {0};
    for (int i = 0; i < TOWERS; i++) {
        if (!self->resident[i]) continue;
        if (!is_placed(self->resident[i])) ORW_CALL(place(comm, file, self->resident[i]));
        digests[i] = tower_of(self, i)->facts->digest;
    }
    snprintf(self->digest, sizeof self->digest, "%016" PRIx64, orw_digest(digests, sizeof digests, 0));
    return ORW_OK;
}

orw_status orw_encoder_open(orw_comm *comm, const char *folder, unsigned towers, orw_encoder **encoder) {
    orw_safetensors *file = NULL;
    if (comm && orw_comm_mpi(comm) == MPI_COMM_NULL) comm = NULL; /* orw_comm_alone: nobody to share with */
    *encoder = calloc(1, sizeof **encoder);
    orw_status status = prepare(comm, folder, towers, &file, *encoder);
    if (comm) status = orw_comm_agree(comm, status);
    if (status == ORW_OK) status = load(comm, file, *encoder);
    orw_safetensors_close(&file);
    if (status != ORW_OK) orw_encoder_destroy(encoder);
    return status;
}

void orw_encoder_destroy(orw_encoder **encoder) {
    if (!encoder || !*encoder) return;
    for (int i = 0; i < TOWERS; i++) release((*encoder)->resident[i]);
    free(*encoder);
    *encoder = NULL;
}

/* ---------------------------------------------------------------- what it is ------------------------------------ */

static const orw_tower *either(const orw_encoder *encoder) {
    return tower_of(encoder, encoder->resident[IMAGES] ? IMAGES : TEXTS);
}

orw_encoder_kind orw_encoder_kind_of(const orw_encoder *encoder) {
    return either(encoder)->plan.kind;
}
const char *orw_encoder_folder(const orw_encoder *encoder) {
    return encoder->folder;
}
const char *orw_encoder_digest(const orw_encoder *encoder) {
    return encoder->digest;
}
int orw_encoder_width(const orw_encoder *encoder) {
    return either(encoder)->plan.outputs;
}
int orw_encoder_text_tokens(const orw_encoder *encoder) {
    return encoder->resident[TEXTS] ? tower_of(encoder, TEXTS)->plan.tokens : 0;
}
int orw_encoder_text_width(const orw_encoder *encoder) {
    return encoder->resident[TEXTS] ? tower_of(encoder, TEXTS)->plan.width : 0;
}
int orw_encoder_vocabulary(const orw_encoder *encoder) {
    return encoder->resident[TEXTS] ? tower_of(encoder, TEXTS)->plan.vocabulary : 0;
}
void orw_encoder_similarity(const orw_encoder *encoder, float *scale, float *bias) {
    *scale = either(encoder)->facts->scale;
    *bias = either(encoder)->facts->bias;
}

/* ---------------------------------------------------------------- vectors --------------------------------------- */

orw_status orw_encoder_images(const orw_encoder *encoder, orw_tape *tape, int count, int height, int width,
                              int channels, const float *x, float *vectors) {
    const orw_tower *tower = tower_of(encoder, IMAGES);
    if (!tower) return orw_error(ORW_ERR_INTERNAL, "%s: its image tower is not open", encoder->folder);
    if (height < 1 || width < 1 || height > LONGEST_SIDE || width > LONGEST_SIDE || (channels != 1 && channels != 3))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found samples of %d x %d x %d, expected images of 1 or 3 channels with sides up to %d",
                         encoder->folder, height, width, channels, LONGEST_SIDE);
    const size_t image = (size_t)height * (size_t)width * (size_t)channels;
    for (int i = 0; i < count; i++, x += image, vectors += tower->plan.outputs)
        ORW_CALL(orw_tower_see(tower, tape, height, width, channels, x, vectors));
    return ORW_OK;
}

orw_status orw_encoder_text_states(const orw_encoder *encoder, orw_tape *tape, int count, const int32_t *tokens,
                                   float *vectors, float *hidden) {
    const orw_tower *tower = tower_of(encoder, TEXTS);
    if (!tower) return orw_error(ORW_ERR_INTERNAL, "%s: its text tower is not open", encoder->folder);
    const size_t states = (size_t)tower->plan.tokens * (size_t)tower->plan.width;
    for (int i = 0; i < count; i++, tokens += tower->plan.tokens, vectors += tower->plan.outputs)
        ORW_CALL(orw_tower_read(tower, tape, tokens, vectors, hidden ? hidden + (size_t)i * states : NULL));
    return ORW_OK;
}

orw_status orw_encoder_texts(const orw_encoder *encoder, orw_tape *tape, int count, const int32_t *tokens,
                             float *vectors) {
    return orw_encoder_text_states(encoder, tape, count, tokens, vectors, NULL);
}

void orw_encoder_unit(int count, int width, float *vectors) {
    for (int i = 0; i < count; i++) {
        float *v = vectors + (size_t)i * (size_t)width;
        double square = 0;
        for (int d = 0; d < width; d++) square += (double)v[d] * (double)v[d];
        const float factor = square > 0 ? (float)(1 / sqrt(square)) : 0;
        for (int d = 0; d < width; d++) v[d] *= factor;
    }
}
