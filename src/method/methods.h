/* methods.h - private: the weights and the losses that methods share. */
#ifndef ORW_METHOD_METHODS_H
#define ORW_METHOD_METHODS_H

#include "method.h"
#include "store/store.h"

/* ---- weight.c: batch->weight ---- */

/* w = exp(tau r), divided by a mean as method->normalise says, 0 for samples that are left out; the same of any
 * score[plan.batch]. Under weight.target_ess they choose tau, and the weights have mean 1. */
orw_status orw_weigh_exponential(const orw_method *self, orw_batch *batch);
orw_status orw_weigh_scores(const orw_method *self, orw_batch *batch, const double *score);
/* A = (r - mean) / standard deviation, as method->advantage says; over the samples of a comparison in methods with a
 * `group`. 0 where all rewards are equal, and for samples that are left out. */
orw_status orw_weigh_advantage(const orw_method *self, orw_batch *batch);
/* For methods that clip advantages on both sides of 0: ORW_ERR_INPUT where they are exp(tau r), above it. */
orw_status orw_need_centred(const orw_method *self);
/* Divides weights that are not negative by their mean over the samples that are not left out: those of a choice (1 or
 * 0), so that the loss is a mean over the chosen ones, and any others, so that alpha means the same as for them. */
void orw_share_weight(orw_batch *batch);

/* ---- temperature.c ---- */

/* batch->weight = exp(batch->tau min(score, cap)), with mean 1 among the samples of equal i % groups that are not left
 * out. Their effective sample size is `share` of those without a penalty, or as near to it as ties allow. batch->tau
 * is 0 where no scores differ. */
orw_status orw_weigh_to_ess(orw_batch *batch, const double *score, int groups, double share);

/* ---- loss.c: [count], one number per sample, e = mean over elements (v - u)^2 ---- */

orw_tensor *orw_flow_error(orw_terms *terms);
orw_tensor *orw_old_error(orw_terms *terms); /* of v_old; no gradient */
orw_tensor *orw_subtract(orw_tape *tape, orw_tensor *x, orw_tensor *y);
/* Scalars. loss + alpha sum_i mean (v - v_ref)^2; v_ref is not computed when alpha is 0. Both are reported. _at: the
 * latter where other terms of the same samples stand. */
orw_tensor *orw_plus_distance(const orw_method *self, orw_terms *terms, orw_tensor *loss);
orw_tensor *orw_plus_distance_at(const orw_method *self, orw_terms *terms, orw_terms *where, orw_tensor *loss);
/* sum_i w_i e_i, the paper's (Eq. 10); with control_variate
 *
 *     sum_i [ (w_i - b) e_i + b mean (v - v_old)^2 ],   b = control_variate times the batch's mean weight,
 *
 * or less, or the mean weight near x_t, or with e_i clipped where w_i < b (weight.control_limit).
 *
 * The gradient of w e contains b grad e, which knows no reward. Its expectation is that of b grad |v - E[u | x_t]|^2,
 * and v_old = E[u | x_t] where v_old is the flow of its own samples. So both have one minimiser, E[w u | x_t] / E[w |
 * x_t], and with b the whole mean this one is at rest in v_old where rewards are equal, whatever errors its samples
 * have. What is left of the mean keeps v the flow of its own samples. */
orw_tensor *orw_weighted_flow(const orw_method *self, orw_terms *terms);
/* orw_weighted_flow, plus distance. */
orw_tensor *orw_loss_weighted_flow(const orw_method *self, orw_terms *terms);
/* Sum over comparisons of -1/beta log sigmoid(-beta s), s = sum over its samples of A_i (e_i - e_ref,i), whose gradient
 * is sigmoid(beta s) sum A_i grad e_i; plus distance. Of methods with a `group`. */
orw_tensor *orw_loss_preference(const orw_method *self, orw_terms *terms, double beta);

/* ---- policy_gradient.c ---- */

/* ORW_ERR_INPUT unless sampler.kind is one that leaves steps to chance. */
orw_status orw_open_policy_gradient(orw_method *self, const orw_config *config);
/* sum_i [ -A_i p / p_old + alpha KL_i ] over the shard, p the probability of sample i's step per element, with a
 * gradient that is cut off where A_i pulls p / p_old out of [1 - clip, 1 + clip]; `clip` 0: sum_i [ -A_i log p + alpha
 * KL_i ]. `clip` is the first of the method's own keys. */
orw_tensor *orw_loss_policy_gradient(const orw_method *self, orw_terms *terms);
/* What the entries of such methods have in common. */
#define ORW_POLICY_GRADIENT                                                                                            \
    .online = true, .compares = true, .point = ORW_POINT_STEP, .open = orw_open_policy_gradient,                       \
    .weigh = orw_weigh_advantage, .loss = orw_loss_policy_gradient

#endif
