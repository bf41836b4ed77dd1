/* method.h - the family of online fine-tuning methods. A method is two functions: how the rewards of the global batch
 * become one number per sample, and which squared errors that number multiplies. One file per method in src/method. */
#ifndef ORW_METHOD_METHOD_H
#define ORW_METHOD_METHOD_H

#include "flow/flow.h"
#include "parallel/parallel.h"

/* The global batch of one round. A rank holds the samples of its own shards; rewards and weights it holds for all. */
enum { ORW_OWN_COLUMNS = 8 }; /* that a method may add to the table "metrics" */
struct orw_batch {
    orw_plan plan;
    size_t D; /* numbers per sample, H*W*C */
    int round;
    int local;             /* samples on this rank: (plan.last - plan.first) * plan.per_shard */
    int start;             /* global index of the first of them */
    float *x1;             /* [local, D] */
    int condition_width;   /* integers per sample in `conditions`; 0: no conditions */
    int *conditions;       /* [local, condition_width], the condition of each sample, or NULL */
    int groups;            /* samples i and j of equal i % groups have the same condition; 1: no conditions */
    int turn;              /* number, in turn, of the first sample's condition */
    orw_rollout *rollouts; /* of this rank's shards, one each, for methods that train on steps; else NULL */
    double *reward;        /* [plan.batch], the same on every rank */
    int parts;             /* scores per sample in `part` */
    double *part;  /* [plan.batch, parts], likewise: what rewards are summed from, and are evaluated beside them */
    float *weight; /* [plan.batch], likewise */
    float *common_weight; /* [plan.batch], likewise: b of orw_weighted_flow, of the weights of the sample's prompt */
    uint8_t *left_out;    /* [plan.batch], likewise: 1 where the reward is not finite (finetune.on_nan = skip) */
    int left_out_count;
    float *log_ratio; /* [plan.batch], likewise: log q_old(x1) / p_ref(x1), for methods with ratio_points; else NULL */
    double tau;       /* what orw_weigh_scores has chosen for a method's target_ess */
    double logged[ORW_OWN_COLUMNS]; /* what `weigh` writes into the method's columns; 0 before */
};
/* A batch without conditions (NULL), of one group; and those of `each` sample (of count 0: none) given to it, from
 * number `first` on. */
orw_status orw_batch_create(const orw_plan *plan, size_t D, orw_batch **batch);
orw_status orw_batch_set_parts(orw_batch *batch, int parts); /* room for so many scores per sample; once */
orw_status orw_batch_set_conditions(orw_batch *batch, const orw_conditions *each, int first);
/* From now on the batch's samples are kept with the `steps` that led to them. */
orw_status orw_batch_keep_rollouts(orw_batch *batch, int steps);
orw_status orw_batch_keep_log_ratio(orw_batch *batch); /* from now on it has room for it */
/* That of the shard which begins at this rank's sample `first`; NULL: none is kept. */
orw_rollout *orw_batch_rollout(const orw_batch *batch, int first);
/* The conditions of this rank's samples from `first` on; NULL: none. */
const int *orw_batch_conditions(const orw_batch *batch, int first);
/* How many samples are not left out; and their part of rows[plan.batch, width], moved to the front. */
int orw_batch_present(const orw_batch *batch);
int orw_batch_keep_present(const orw_batch *batch, size_t width, float *rows);
void orw_batch_destroy(orw_batch **batch);
/* The first of the `size` samples of one prompt that sample i is compared with; size 0: itself. Samples i and j have
 * the same prompt when i % groups = j % groups; the samples of a comparison follow each other among those, all in one
 * shard (orw_method_fits). i may count from the start of the batch, or of its shard. */
int orw_leader(int groups, int size, int i);

/* What a loss is made of, for the `count` samples of one shard at one such point each: all [count, D]. v carries the
 * gradient; v_old and v_ref are computed only when asked for. u is what v is held against: x1 - x0 on the path; the
 * velocity that makes a rollout's step without any chance, (x' - keep x) / gain. NULL on failure (sticky in the tape).
 */
const float *orw_terms_t(const orw_terms *terms); /* [count], when */
/* Of steps only, [count] each, NULL on the path: what v is multiplied by in the step (an ODE's: its length), what
 * chance adds (0: nothing), and the step's log-probability (orw_rollout). Under v it is -1/2 (gain / deviation)^2 mean
 * (v - u)^2
 * - log deviation - 1/2 log 2 pi. */
const float *orw_terms_gain(const orw_terms *terms);
const float *orw_terms_deviation(const orw_terms *terms);
const float *orw_terms_log_probability(const orw_terms *terms);
orw_tape *orw_terms_tape(const orw_terms *terms);
const float *orw_terms_weight(const orw_terms *terms); /* [count], this shard's part of the batch's weights */
const float *orw_terms_baseline(orw_terms *terms);     /* [count], b of the control variate; 0 if left out */
/* [count], 0 for samples that are left out, else 1, or what a sample of a minibatch counts: the weights of errors that
 * no reward multiplies. NULL: all ones. */
const float *orw_terms_present(const orw_terms *terms);
orw_tensor *orw_terms_v(orw_terms *terms);
orw_tensor *orw_terms_u(orw_terms *terms);
orw_tensor *orw_terms_v_old(orw_terms *terms);
orw_tensor *orw_terms_v_ref(orw_terms *terms);
/* The same samples at a time, drawn evenly, on their own rollouts, between whose steps they go straight. Of methods
 * with ORW_POINT_BOTH. */
orw_terms *orw_terms_own(orw_terms *terms);
/* The first, within the shard, of the samples that sample i is compared with (orw_leader); methods with a `group`. */
int orw_terms_leader(const orw_terms *terms, int i);
/* Numbers that a loss shows: summed over shards in the fixed tree, logged as means over the batch; slots of the vector
 * that travels with the gradient (fit/fit.h). */
enum {
    ORW_REPORT_FLOW,
    ORW_REPORT_W2,
    ORW_REPORT_OWN, /* plus k: the method's column k */
    ORW_REPORT_EVALUATIONS = 13,
    ORW_REPORT_LEFT_OUT,
    ORW_REPORT_BASELINE = 16 /* the loop's own */
};
void orw_terms_report(orw_terms *terms, int slot, const orw_tensor *scalar);

/* The register: a line for each method NAME, which is a file src/method/NAME.c with orw_method_NAME and the table of
 * its own keys, orw_NAME_options. Everything else follows from it: keys of the drivers, orw info. */
#define ORW_METHODS(METHOD)                                                                                            \
    METHOD(orw)                                                                                                        \
    METHOD(offline)                                                                                                    \
    METHOD(raft)                                                                                                       \
    METHOD(reft)                                                                                                       \
    METHOD(control)                                                                                                    \
    METHOD(sft)                                                                                                        \
    METHOD(adrpo)                                                                                                      \
    METHOD(awm)                                                                                                        \
    METHOD(nft)                                                                                                        \
    METHOD(dgpo)                                                                                                       \
    METHOD(dpo)                                                                                                        \
    METHOD(ram)                                                                                                        \
    METHOD(trajectory)                                                                                                 \
    METHOD(tilt)                                                                                                       \
    METHOD(flow_grpo)                                                                                                  \
    METHOD(ddpo)                                                                                                       \
    METHOD(best_of_n)
#define ORW_METHOD_DECLARED(name)                                                                                      \
    extern const orw_method orw_method_##name;                                                                         \
    extern const orw_option orw_##name##_options[];
ORW_METHODS(ORW_METHOD_DECLARED)
/* In a list of option tables: ORW_METHODS(ORW_METHOD_TABLE) stands for those of all methods. */
#define ORW_METHOD_TABLE(name) orw_##name##_options,

extern const orw_option orw_method_options[]; /* "weight.*", "advantage.*" */
/* `name` is one of orw_method_name(0..); fills what a run of it is from the configuration, and its own state.
 * ORW_ERR_INPUT: settings that the method cannot go by. */
orw_status orw_method_make(const char *name, double alpha, const orw_config *config, orw_method *method);
/* Whose own key "NAME.WORD" or "NAME.WORD=value" is; NULL where it is no method's. */
const char *orw_method_of_key(const char *key);
/* Puts the keys that belong to other methods than `name` back to their presets: no run of it depends on them. */
orw_status orw_method_settle(const char *name, orw_config *config);
/* Has a batch cut like this, in so many groups of equal prompt, what the method needs? ORW_ERR_INPUT says what to set.
 */
orw_status orw_method_fits(const orw_method *method, const orw_plan *plan, int groups);
/* The method's `weigh`, which gives samples that are left out no weight; then what a control variate takes out of each
 * weight, batch->common_weight. Not collective. */
orw_status orw_weigh_samples(const orw_method *method, orw_batch *batch);
void orw_take_common(const orw_method *method, orw_batch *batch);
/* Is its loss the sum of w |v - u|^2 and alpha |v - v_ref|^2, with or without the control variate? */
bool orw_method_is_weighted_flow(const orw_method *method);
int orw_method_column_count(const orw_method *method);
/* Tries the method on made-up numbers. Does its `weigh` follow target_ess? Does its `loss` depend on alpha? */
orw_status orw_method_follows_ess(const orw_method *method, const orw_plan *plan, int groups, bool *follows);
orw_status orw_method_follows_alpha(const orw_method *method, bool *follows);
/* The method's loss. The distance from v_ref is reported even if the method does not report it, unless alpha is 0. */
orw_tensor *orw_method_loss(const orw_method *method, orw_terms *terms);
const char *orw_method_name(int i); /* NULL after the last */
const char *orw_method_help(int i); /* one line about it; likewise */

#endif
