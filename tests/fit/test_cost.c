/* test_cost.c - what the ranks divide of an update and what each repeats, from given times of the optimisers' steps. */
#include "fit/cost.h"

#include "../model/support.h"
#include "../tap.h"
#include "base/local.h"
#include "loop/loop.h"

/* Ten updates with a gradient of 2 s and a step of 1 s by AdamW, of `muon` s by Muon. */
static orw_cost cost_of(const char *hidden, const char *optimiser, double muon) {
    const orw_option *const tables[] = {orw_train_options, orw_finetune_options, NULL};
    ORW_LOCAL(orw_network_destroy) orw_network *network = build("kind=mlp dimension=2", hidden);
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    orw_cost cost = {0};
    if (!network) abort();
    const size_t P = orw_network_size(network);
    orw_estimator estimator = {.cost = &cost};
    if (orw_config_create(&config, tables) != ORW_OK) abort();
    const orw_place place = {.config = config, .mode = ORW_MODE_ESTIMATE, .estimator = &estimator};
    if (orw_config_set(config, ORW_FORMAT("finetune.optimiser=%s", optimiser)) != ORW_OK ||
        orw_cost_remember(&estimator, ORW_FORMAT("optimiser %zu 0", P), (orw_unit_cost){1, 0}) != ORW_OK ||
        orw_cost_remember(&estimator, ORW_FORMAT("optimiser %zu 1", P), (orw_unit_cost){muon, 0}) != ORW_OK ||
        orw_cost_add_updates(&place, "finetune", network, 10, (orw_unit_cost){2, 0}, 1, 0) != ORW_OK)
        diag("%s", orw_error_text());
    orw_dictionary_destroy(&estimator.timings);
    return cost;
}

static void check(orw_cost cost, double divided, double repeated, const char *name) {
    ok(cost.divided == divided && cost.repeated == repeated, "%s: %g s divided, %g s repeated", name, cost.divided,
       cost.repeated);
}

int main(void) {
    const char *four_matrices = "hidden=32,32,32,32,32";
    check(cost_of(four_matrices, "adamw", 9), 27.5, 2.5, "ranks divide AdamW's step but for the norm");
    check(cost_of(four_matrices, "muon", 9), 87.5, 22.5, "ranks divide three of Muon's four equal matrices");
    check(cost_of("hidden=32,32", "muon", 9), 27.5, 82.5, "a single matrix is not divided");
    check(cost_of("hidden=8", "muon", 9), 27.5, 82.5, "nor is anything without a matrix");
    check(cost_of(four_matrices, "muon", 0.5), 23.75, 1.25, "a step that was timed below AdamW's counts as one of it");
    ORW_LOCAL(orw_network_destroy) orw_network *network = build("kind=mlp dimension=2", four_matrices);
    ok(cost_of(four_matrices, "adamw", 9).node_bytes == (double)(4 * orw_network_size(network) * sizeof(float)),
       "the weights, their average and two moments count once per node");
    return done_testing();
}
