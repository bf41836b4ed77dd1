/* network.h - what tests share that need a network: one from a line of text. */
#ifndef ORW_TESTS_NETWORK_H
#define ORW_TESTS_NETWORK_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "model/model.h"

/* "kind=mlp dimension=3 hidden=": pairs separated by blanks; a later pair replaces an earlier one. Caller destroys. */
static inline orw_dictionary *description_of(const char *pairs) {
    orw_dictionary *description = NULL;
    char *text = strdup(pairs);
    if (!text || orw_dictionary_create(&description) != ORW_OK) abort();
    for (char *save = NULL, *pair = strtok_r(text, " ", &save); pair; pair = strtok_r(NULL, " ", &save)) {
        char *equals = strchr(pair, '=');
        *equals = '\0';
        if (orw_dictionary_set(description, pair, "%s", equals + 1) != ORW_OK) abort();
    }
    free(text);
    return description;
}

/* NULL when refused: the reason is in orw_error_text(). */
static inline orw_network *network_of(const char *pairs) {
    orw_dictionary *description = description_of(pairs);
    orw_network *network = NULL;
    if (orw_network_create(description, &network) != ORW_OK) network = NULL;
    orw_dictionary_destroy(&description);
    return network;
}

#endif
