/* outline.h - a model's network for questions about it, without the time and memory that its numbers take. */
#ifndef ORW_STORE_OUTLINE_H
#define ORW_STORE_OUTLINE_H

#include "store.h"

/* As orw_model_load, but the network cannot run, and a diffusion model's numbers are neither read nor checked. Ask for
 * the digest only of a model file. Not collective. */
orw_status orw_model_outline(const char *path, orw_network **network, char digest[17]);

#endif
