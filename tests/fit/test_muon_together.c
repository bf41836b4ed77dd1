/* ranks: 2 5 */
/* test_muon_together.c - ranks that share Muon's step all end with the weights and moments of one that makes it alone.
 */
#include "fit/fit.h"

#include <string.h>

#include "../model/support.h"
#include "../tap.h"
#include "base/local.h"

/* Two steps; comm NULL: alone. */
static void step_twice(const orw_comm *comm, const orw_network *network, orw_optimiser *optimiser, float *values) {
    ORW_LOCAL(orw_free) float *scratch = NULL;
    if (orw_muon_room(network, &scratch) != ORW_OK) abort();
    for (int step = 1; step <= 2; step++) {
        ORW_LOCAL(orw_free) float *gradient = random_values(network, 1 + step, 1);
        if ((comm ? orw_muon_step_together(comm, optimiser, network, values, gradient, scratch)
                  : orw_muon_step(optimiser, network, values, gradient, scratch)) != ORW_OK)
            abort();
    }
}

static bool same_on_all(const orw_comm *comm, size_t count, const float *a, const float *b) {
    const bool same = memcmp(a, b, count * sizeof *a) == 0;
    return orw_comm_agree(comm, same ? ORW_OK : orw_error(ORW_ERR_INTERNAL, "they differ")) == ORW_OK;
}

static void check(const orw_comm *comm, const char *description) {
    ORW_LOCAL(orw_network_destroy) orw_network *network = build(description, "");
    ORW_LOCAL(orw_optimiser_destroy) orw_optimiser *one = NULL, *all = NULL;
    if (!ok(network, "%s", description)) return;
    const size_t P = orw_network_size(network);
    ORW_LOCAL(orw_free) float *alone = random_values(network, 1, 0.05f), *together = random_values(network, 1, 0.05f);
    if (orw_optimiser_create(P, &one) != ORW_OK || orw_optimiser_create(P, &all) != ORW_OK) abort();
    step_twice(NULL, network, one, alone);
    step_twice(comm, network, all, together);
    ok(same_on_all(comm, P, alone, together), "every rank has the same weights");
    ok(same_on_all(comm, P, one->moment1, all->moment1), "and all of the momentum");
}

int main(int argc, char **argv) {
    orw_comm *comm;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    tap_speak(orw_comm_rank(comm) == 0);
    check(comm, "kind=unet in_channels=3 height=4 width=4 num_channels=16 channel_mult=1,2 groups=4 num_res_blocks=1 "
                "attention_resolutions=4");
    /* Few matrices with both sides of 16 or more: ranks are left without any. */
    check(comm, "kind=unet in_channels=3 height=4 width=4 num_channels=4 channel_mult=1 groups=4 num_res_blocks=1 "
                "attention_resolutions=4");
    const int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
