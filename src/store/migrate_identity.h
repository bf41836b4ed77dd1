/* migrate_identity.h - identities that were stored with fewer keys or other defaults than today's. The results are the
 * caller's to free; NULL: no memory. */
#ifndef ORW_STORE_MIGRATE_IDENTITY_H
#define ORW_STORE_MIGRATE_IDENTITY_H

#include "place.h"

/* `stored` as it would be written today, to be compared with `ours`, an identity of `config` (which may be NULL).
 * A setting that it lacks gets its oldest default. One that `config` leaves to its default gets our value if it has the
 * default of `edition`, which it was made with. */
char *orw_migrate_identity(const char *stored, int edition, const char *ours, const orw_config *config);
/* The identity of a run of the driver finetune as version 0.4.0 wrote it, whose files hold digests of that text. */
char *orw_migrate_identity_to_0_4(const orw_place *run);

#endif
