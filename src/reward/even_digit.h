/* even_digit.h - private: what rewards.c knows of this one reward. */
#ifndef ORW_REWARD_EVEN_DIGIT_H
#define ORW_REWARD_EVEN_DIGIT_H

#include "reward.h"

/* Is it an even_digit that gives another score than the probability? */
bool orw_even_digit_has_other_score(const orw_reward *reward);

#endif
