/* clip.h - private: what the reward clip has beyond its entry in the register. */
#ifndef ORW_REWARD_CLIP_H
#define ORW_REWARD_CLIP_H

#include "reward.h"

/* Reads the model into memory once per node, where the reward finds it when it is opened. Collective. */
orw_status orw_clip_share(orw_comm *comm, const orw_reward_host *host);

#endif
