/* ddpo.c - DDPO (Black et al. 2023): REINFORCE on the steps of the samples' own rollouts. -A log p as it is (their
 * score-function estimator, right for the first update after v itself has drawn), or with ddpo.clip weighted by p /
 * p_old and clipped (importance sampling, for several updates). Theirs has no KL; alpha > 0 adds one (DPOK, Fan et al.
 * 2023). */
#include "methods.h"

const orw_option orw_ddpo_options[] = {
    {"ddpo.clip", ORW_REAL, "", "0", 0, 1, NULL,
     "ddpo: a step's probability ratio, per element, is clipped to [1 - clip, 1 + clip]. 0: plain REINFORCE, valid "
     "only with behaviour.ema = 0, refresh = 1 and one update per round",
     ORW_STAGE_FINETUNE},
    {.key = NULL}};

const orw_method orw_method_ddpo = {
    .name = "ddpo", .help = "DDPO (Black et al. 2023): REINFORCE on stochastic (SDE) steps", ORW_POLICY_GRADIENT};
