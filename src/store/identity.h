/* identity.h - is a stored identity the one that a place asks for? Private to src/store. */
#ifndef ORW_STORE_IDENTITY_H
#define ORW_STORE_IDENTITY_H

#include "place.h"

/* The value in the first of the lines "KEY = VALUE" with this key, of `length` characters; NULL: there is none. */
const char *orw_identity_value(const char *lines, const char *key, size_t length);
bool orw_place_is(const orw_place *place, const char *identity);
/* The same of a finished result, by its provenance. It may have been made with an earlier edition of the defaults. */
bool orw_place_is_result(const orw_place *place, const orw_dictionary *found);
/* How an identity differs from what is asked for, in words. Caller frees; NULL: no memory. */
char *orw_place_differences(const orw_place *place, const char *identity);
/* What the finished result in the place's directory, of this provenance, differs in although its identity does not
 * list it; NULL: nothing. */
const char *orw_place_unlisted_difference(const orw_place *place, const orw_dictionary *found);

#endif
