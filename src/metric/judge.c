/* judge.c - vectors of images, and what they say of variety and classes. */
#include "judge.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "metric.h"
#include "parallel/workers.h"

enum { WORTH_TELLING = 256 }; /* images */

typedef struct looking {
    const orw_encoder *encoder;
    const orw_dataset *images;
    int count;
    size_t width;
    float *vectors; /* [count, width] */
    float *x;       /* an image */
    orw_tape *tape;
    orw_progress progress; /* if it is worth telling */
} looking;

static void close_looking(looking *self) {
    if (self->count > WORTH_TELLING) orw_progress_end(&self->progress);
    orw_tape_destroy(&self->tape);
    free(self->x);
}

static orw_status open_looking(const orw_encoder *encoder, const orw_dataset *images, int count, float **vectors,
                               looking *self) {
    *self =
        (looking){.encoder = encoder, .images = images, .count = count, .width = (size_t)orw_encoder_width(encoder)};
    if (count > WORTH_TELLING) orw_progress_begin(&self->progress, "judging", 0, count);
    *vectors = self->vectors = calloc((size_t)count * self->width + 1, sizeof **vectors);
    self->x = malloc((size_t)images->height * (size_t)images->width * (size_t)images->channels * sizeof *self->x);
    if (self->x && self->vectors) return orw_tape_create(&self->tape);
    return orw_error(ORW_ERR_SYSTEM, "no memory for the vectors of %d images", count);
}

static orw_status encode(void *context, int i, void *vector) {
    const looking *self = context;
    const orw_dataset *images = self->images;
    orw_dataset_image(images, orw_dataset_spread(images, i, self->count), false, self->x);
    return orw_encoder_images(self->encoder, self->tape, 1, images->height, images->width, images->channels, self->x,
                              vector);
}

static void tell(looking *self, int done) {
    if (self->count > WORTH_TELLING) orw_progress_update(&self->progress, done, self->images->name);
}

static orw_status keep(void *context, int i, const void *vector) {
    looking *self = context;
    memcpy(self->vectors + (size_t)i * self->width, vector, self->width * sizeof *self->vectors);
    tell(self, i + 1);
    return ORW_OK;
}

orw_status orw_judge_vectors_alone(int jobs, const orw_encoder *encoder, const orw_dataset *images, int count,
                                   float **vectors) {
    const size_t working = 64 << 20;
    ORW_LOCAL(close_looking) looking self = {0};
    ORW_CALL(open_looking(encoder, images, count, vectors, &self));
    return orw_workers_run(jobs, &(orw_items){count, self.width * sizeof **vectors, working, encode, keep, &self});
}

orw_status orw_judge_vectors(const orw_comm *comm, const orw_encoder *encoder, const orw_dataset *images, int count,
                             float **vectors) {
    enum { PER_RANK = 32 };
    const int rank = orw_comm_rank(comm), ranks = orw_comm_size(comm);
    if (ranks == 1) return orw_judge_vectors_alone(1, encoder, images, count, vectors);
    ORW_LOCAL(close_looking) looking self = {0};
    ORW_CALL(orw_comm_agree(comm, open_looking(encoder, images, count, vectors, &self)));
    for (int first = 0, last; first < count; first = last) {
        orw_status status = ORW_OK;
        last = count - first < PER_RANK * ranks ? count : first + PER_RANK * ranks;
        for (int i = first + rank; i < last && status == ORW_OK; i += ranks)
            status = encode(&self, i, self.vectors + (size_t)i * self.width);
        ORW_CALL(orw_comm_agree(comm, status));
        ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, self.vectors + (size_t)first * self.width, (last - first) * (int)self.width,
                              MPI_UINT32_T, MPI_BOR, orw_comm_mpi(comm))); /* the other ranks' rows are zero */
        tell(&self, last);
    }
    return ORW_OK;
}

/* class_of[count] and members[count, width] are working memory. */
static void judge_classes(const orw_linear_probe *probe, int wanted, int count, const float *vectors, int *class_of,
                          float *members, orw_judgement *judgement) {
    const size_t width = (size_t)probe->width;
    double sure = 0, entropy = 0, apart = 0, pairs = 0;
    for (int i = 0; i < count; i++) {
        double probability;
        class_of[i] = orw_probe_classify(probe, vectors + (size_t)i * width, &probability);
        sure += probability >= ORW_JUDGE_SURE;
    }
    for (int c = 0; c < probe->classes; c++) {
        int n = 0;
        for (int i = 0; i < count; i++)
            if (class_of[i] == c)
                memcpy(members + (size_t)n++ * width, vectors + (size_t)i * width, width * sizeof *members);
        const double share = (double)n / count;
        if (n > 0) entropy -= share * log(share);
        if (c == wanted) judgement->share = share;
        if (n < 2 || (wanted >= 0 && c != wanted)) continue;
        pairs += n * (n - 1.0);
        apart += n * (n - 1.0) * orw_pairwise_cosine(members, n, width, width);
    }
    judgement->sure = sure / count;
    judgement->classes = exp(entropy);
    if (pairs > 0) judgement->class_variety = apart / pairs;
}

orw_status orw_judge(const orw_linear_probe *probe, int wanted, int count, int width, const float *vectors,
                     orw_judgement *judgement) {
    *judgement = (orw_judgement){NAN, NAN, NAN, NAN, NAN};
    if (count > 1) judgement->variety = orw_pairwise_cosine(vectors, count, (size_t)width, (size_t)width);
    if (!probe->classes || count < 1) return ORW_OK;
    int *class_of = malloc((size_t)count * sizeof *class_of);
    float *members = malloc((size_t)count * (size_t)width * sizeof *members);
    const bool ready = class_of && members;
    if (ready) judge_classes(probe, wanted, count, vectors, class_of, members, judgement);
    free(members);
    free(class_of);
    return ready ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d images", count);
}
