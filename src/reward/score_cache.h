/* score_cache.h - the scores that an experiment's rewards have given, so that no sample is scored twice. Each process
 * appends to a file of its own after every call. Nothing here is collective. */
#ifndef ORW_REWARD_SCORE_CACHE_H
#define ORW_REWARD_SCORE_CACHE_H

#include "reward.h"

typedef struct orw_score_cache orw_score_cache;

/* For the rewards that `config` names, on samples of `size` numbers. It is empty, and the folder is not made yet. */
orw_status orw_rewards_create_cache(const char *folder, const orw_config *config, size_t size, orw_score_cache **cache);
/* The same, given the argument of each reward, and "" beyond the last. */
orw_status orw_score_cache_create(const char *folder, const orw_config *config, size_t size,
                                  const char *const arguments[ORW_MOST_REWARDS], orw_score_cache **cache);
void orw_score_cache_destroy(orw_score_cache **cache);
orw_score_cache *orw_score_cache_of(const orw_config *config); /* that of its context; NULL: there is none */
orw_status orw_score_cache_load(orw_score_cache *cache);       /* adds the files; damaged lines are left out */
void orw_score_cache_discard(orw_score_cache *cache);          /* removes this process's file */

/* What a reward's scores are filed under: by its argument, or by its place among the configuration's rewards. */
uint64_t orw_score_cache_key(const orw_score_cache *cache, const orw_reward *reward, const char *argument);
uint64_t orw_score_cache_part_key(const orw_score_cache *cache, const orw_rewards *rewards, int part);
/* A score that was obtained elsewhere. It is kept in memory only. */
orw_status orw_score_cache_put(orw_score_cache *cache, uint64_t key, const float *sample, double score);
/* Of a sample without a reward: the longest reward.timeout that a call on it has exceeded, as far as the loaded files
 * say. 0: none has, or one has failed for another reason. */
double orw_score_cache_exceeded(const orw_score_cache *cache, const orw_rewards *rewards, const float *sample);
/* As orw_reward_score, without conditions. The reward gets the unknown samples, one at a time, and those that ran out
 * of time under a shorter limit. */
orw_status orw_score_cache_score(orw_score_cache *cache, uint64_t key, const orw_reward *reward, orw_tape *tape,
                                 const orw_scored *samples, double *scores);

#endif
