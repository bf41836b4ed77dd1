/* initial_model.h - a model from elsewhere in place of a fit. */
#ifndef ORW_FIT_INITIAL_MODEL_H
#define ORW_FIT_INITIAL_MODEL_H

#include "fit.h"

/* What fit->init names becomes the place's model.h5, under an identity of its own that carries the model's digest. One
 * that comes with the source must have been trained on these data (data.train of the provenance), where CIFAR-10 and
 * the part of it count as one. Collective. */
orw_status orw_given_take(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model);
/* The network that would be fitted from nothing, for a given one to be held against; the caller's. */
orw_status orw_given_fitted(const orw_fit_recipe *recipe, orw_network **fitted);
/* orw_given_load, for questions about the network alone (store/outline.h). */
orw_status orw_given_outline(const orw_config *config, const char *key, char *path, orw_model *model);

#endif
