/* redact.h - what files that are made to be shared say of a run: names and digests, but no folder and no argument of a
 * command. To redact a second time changes nothing. Not collective. */
#ifndef ORW_BASE_REDACT_H
#define ORW_BASE_REDACT_H

#include "local.h"

/* The value of a key of a configuration or a provenance, as it may be shared:
 *     reward      0.5*command:/home/me/score --key K + python:lab/r.py:f     0.5*command:score + python:r.py:f
 *     base.init   /home/me/models/base/                                      base
 *     data.set    folder:scans/2024                                          folder:2024
 * In the keys identity and configuration, a line that loses something gets the digest of its value, so that lines which
 * differed still do. The caller frees; NULL: no memory. */
char *orw_redact(const char *key, const char *value);
/* The same as a text of the enclosing block, as far as that has room. */
#define ORW_REDACTED(key, value) orw_redact_into((char[ORW_FORMATTED]){""}, key, value)
char *orw_redact_into(char text[ORW_FORMATTED], const char *key, const char *value);
/* Creates a copy of the provenance `texts`, which may be NULL, with every value redacted. Where a run is named after
 * such a value, it gets another name than its folder has, and the key run.renamed. */
orw_status orw_redact_all(const orw_dictionary *texts, orw_dictionary **copy);

/* A value as the names of runs have it. A text or a list is made a word; one that loses much, its end and a digest. */
char *orw_label_word(char word[ORW_FORMATTED], const char *value);

#endif
