/* shared_weights.c - moves a model's weights into the shared memory of its node. */
#include "shared_weights.h"

#include <stdlib.h>

#include "network.h"

orw_status orw_network_share(const orw_comm *comm, orw_network *network, float **values) {
    if (!*values) return ORW_OK;
    ORW_CALL(orw_replica_create_shared(comm, network->size, *values, &network->shared_values));
    if (network->shared_values.data) {
        free(*values);
        *values = network->shared_values.data;
    }
    if (network->frozen)
        ORW_CALL(
            orw_replica_create_shared(comm, network->held / sizeof(float), network->frozen, &network->shared_frozen));
    if (network->shared_frozen.data) {
        free(network->frozen);
        network->frozen = NULL;
        orw_network_hold(network, network->shared_frozen.data);
    }
    return ORW_OK;
}

void orw_network_free_values(const orw_network *network, float *values) {
    if (!network || values != network->shared_values.data) free(values);
}
