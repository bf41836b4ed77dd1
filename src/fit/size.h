/* size.h - a network for the size of the user's images. Private to fit. */
#ifndef ORW_FIT_SIZE_H
#define ORW_FIT_SIZE_H

#include "fit.h"

/* orw_network_create, and a check that there is memory for its values or, with `training`, to train it. Where other
 * images would help, the error or a warning names data.size. *network is the caller's, also after a failure. */
orw_status orw_fit_create_network(const orw_fit *fit, const orw_dictionary *description, bool training,
                                  orw_network **network);

#endif
