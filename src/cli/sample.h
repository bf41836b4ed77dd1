/* sample.h - the parts of `orw sample`. */
#ifndef ORW_CLI_SAMPLE_H
#define ORW_CLI_SAMPLE_H

#include "flow/flow.h"
#include "prompts.h"
#include "space/space.h"

enum { BATCH = 64, EACH_LABEL = -2 /* label after label */ };

typedef struct request {
    const char *model, *out, *solver, *tolerance, *prompt, *guidance, *shift, *prompts, *decoder, *base, *flow,
        *precision, *clip;
    int count, seed, steps, label, jobs;
    bool decimal_comma;
    orw_cli_words words;
} request;

/* A model beside the flow: its prompts, or its decoder. */
typedef struct part {
    orw_network *network;
    float *values;
} part;

/* The flow model and, where they were asked for, its prompts and the decoder of its samples. */
typedef struct models {
    part flow, prompts, decoder;
    orw_dictionary *about; /* what the flow's file says of it */
    char digest[17];
    int row; /* of --prompt among the prompts */
} models;

/* sample_solver.c: also fills in what `asked` leaves open. Errors name the options, not keys of a configuration. */
orw_status orw_sample_choose_solver(const orw_network *network, const orw_dictionary *about, request *asked,
                                    orw_solver *solver);

/* sample_conditions.c: conditions[whole batches, condition width]: the same for every sample, or class after class; the
 * caller frees. NULL where the model takes none. */
orw_status orw_sample_make_conditions(const request *asked, const models *m, int **conditions);
/* Was the model shown the class that is asked for, and samples without any, which guidance needs? */
orw_status orw_sample_check_learnt(const request *asked, const models *m, const int *conditions,
                                   const orw_solver *solver);

/* sample_draw.c: x[count, D], and samples[count, ..] of them. */
orw_status orw_sample_draw(const request *asked, const orw_field *field, const orw_solver *solver,
                           const int *conditions, size_t D, float *x, int64_t *evaluations);
orw_status orw_sample_decode(const request *asked, const orw_space *space, size_t D, const float *x, float *samples);

#endif
