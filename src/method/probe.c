/* probe.c - finds out what a method follows by trying it on made-up numbers, before a reward is called. */
#include <math.h>

#include "base/local.h"
#include "methods.h"
#include "terms.h"

orw_status orw_method_follows_ess(const orw_method *method, const orw_plan *plan, int groups, bool *follows) {
    ORW_LOCAL(orw_batch_destroy) orw_batch *batch = NULL;
    orw_method tried = *method;
    tried.target_ess = 0.5;
    ORW_CALL(orw_batch_create(plan, 1, &batch));
    ORW_CALL(orw_batch_set_parts(batch, ORW_MOST_REWARDS));
    if (method->ratio_points) ORW_CALL(orw_batch_keep_log_ratio(batch));
    batch->groups = groups;
    batch->tau = NAN;
    for (int i = 0; i < plan->batch; i++) batch->reward[i] = (i + 1.0) / plan->batch;
    *follows = tried.weigh(&tried, batch) == ORW_OK && !isnan(batch->tau);
    return ORW_OK;
}

/* Of samples of one number each, whose velocities are given, so that no network is asked. NaN: it has failed. */
static double made_up_loss(const orw_method *method, orw_tape *tape) {
    enum { V, U, V_OLD, V_REF, OTHERS, ROWS };
    const int count = method->group ? method->group : 2, shape[] = {count, 1};
    float report[ORW_REPORT_BASELINE] = {0};
    orw_tensor *row[ROWS];
    orw_tape_begin(tape, false);
    float *numbers = orw_tape_scratch(tape, (size_t)count * sizeof *numbers);
    if (!numbers) return NAN;
    for (int r = 0; r < ROWS; r++) {
        for (int i = 0; i < count; i++) numbers[i] = 1 / (float)(2 + r + i % 2);
        row[r] = orw_tape_copy(tape, numbers, 2, shape);
    }
    orw_terms terms = {.tape = tape, .count = count, .D = 1, .groups = 1, .group = method->group, .report = report};
    terms.t = terms.xt = terms.u = terms.gain = terms.deviation = terms.log_probability = terms.taken_out = numbers;
    terms.weight = numbers;
    terms.v_tensor = row[V];
    terms.u_tensor = row[U];
    terms.v_old_tensor = row[V_OLD];
    terms.v_ref_tensor = row[V_REF];
    terms.own = &terms;
    const orw_tensor *loss = orw_tape_status(tape) == ORW_OK ? method->loss(method, &terms) : NULL;
    return loss ? loss->data[0] : NAN;
}

orw_status orw_method_follows_alpha(const orw_method *method, bool *follows) {
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    orw_method weak = *method, strong = *method;
    weak.alpha = 1;
    strong.alpha = 2;
    ORW_CALL(orw_tape_create(&tape));
    const double one = made_up_loss(&weak, tape);
    *follows = one != made_up_loss(&strong, tape);
    return ORW_OK;
}
