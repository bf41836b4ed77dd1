/* judge.c - vectors of images, and what they say of variety and classes. */
#include "judge.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "metric.h"

/* Rows [first, last) of the vectors of `count` images. */
static orw_status encode(const orw_encoder *encoder, const orw_dataset *images, int count, int first, int last,
                         float *vectors) {
    const size_t width = (size_t)orw_encoder_width(encoder);
    float *x = malloc((size_t)images->height * (size_t)images->width * (size_t)images->channels * sizeof *x);
    orw_tape *tape = NULL;
    orw_status status = x && vectors ? orw_tape_create(&tape)
                                     : orw_error(ORW_ERR_SYSTEM, "no memory for the vectors of %d images", count);
    for (int i = first; i < last && status == ORW_OK; i++) {
        orw_dataset_image(images, orw_dataset_spread(images, i, count), false, x);
        status = orw_encoder_images(encoder, tape, 1, images->height, images->width, images->channels, x,
                                    vectors + (size_t)i * width);
    }
    orw_tape_destroy(&tape);
    free(x);
    return status;
}

/* The images [first, last), a part for each rank, in rows that are zero so far. */
static orw_status encode_together(const orw_comm *comm, const orw_encoder *encoder, const orw_dataset *images,
                                  int count, int first, int last, float *vectors) {
    const int rank = orw_comm_rank(comm), ranks = orw_comm_size(comm), width = orw_encoder_width(encoder);
    ORW_CALL(orw_comm_agree(comm, encode(encoder, images, count, first + orw_plan_first(last - first, ranks, rank),
                                         first + orw_plan_first(last - first, ranks, rank + 1), vectors)));
    ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, vectors + (size_t)first * (size_t)width, (last - first) * width, MPI_UINT32_T,
                          MPI_BOR, orw_comm_mpi(comm)));
    return ORW_OK;
}

orw_status orw_judge_vectors(const orw_comm *comm, const orw_encoder *encoder, const orw_dataset *images, int count,
                             float **vectors) {
    enum { PER_RANK = 32, WORTH_TELLING = 256 };
    const int ranks = comm ? orw_comm_size(comm) : 1;
    const bool tells = count > WORTH_TELLING * ranks;
    orw_progress progress;
    orw_status status = ORW_OK;
    *vectors = calloc((size_t)count * (size_t)orw_encoder_width(encoder) + 1, sizeof **vectors);
    if (tells) orw_progress_begin(&progress, "judging", 0, count);
    for (int first = 0, last; first < count && status == ORW_OK; first = last) {
        last = count - first < PER_RANK * ranks ? count : first + PER_RANK * ranks;
        status = ranks > 1 ? encode_together(comm, encoder, images, count, first, last, *vectors)
                           : encode(encoder, images, count, first, last, *vectors);
        if (tells) orw_progress_update(&progress, last, images->name);
    }
    if (tells) orw_progress_end(&progress);
    return status;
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
