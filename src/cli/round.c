/* round.c - `orw round`: a model file of half the size, its numbers rounded to bfloat16. */
#include "store/store.h"

#include <stdlib.h>
#include <string.h>

#include "cli.h"
#include "model/latent.h"

static const char usage[] =
    "usage: orw round MODEL.h5 OUT.h5\n"
    "The same model with its numbers rounded to bfloat16, in a file of half the size. Whatever reads a\n"
    "model reads it, and computes in float32 as before. Its provenance says what it was made of.\n";

typedef struct request {
    const char *path, *out;
    char place[ORW_OUTPUT];
} request;

static orw_status round_values(float *values, size_t count) {
    const orw_type_traits *type = orw_type_of(ORW_BF16);
    void *small = malloc(count * type->size);
    if (!small) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu numbers", count);
    type->narrow(values, small, count);
    type->widen(small, values, count);
    free(small);
    return ORW_OK;
}

static orw_status round_model(const request *r) {
    orw_network *network = NULL;
    orw_dictionary *about = NULL;
    float *values = NULL;
    char digest[17];
    orw_status status;
    ORW_CALL(orw_model_load(r->path, &network, &values, digest));
    if (*orw_network_origin(network)->digest)
        ORW_TRY(status,
                orw_error(
                    ORW_ERR_INPUT,
                    "%s: adapters of another model, expected a whole one (orw export-weights --merge, then orw import)",
                    r->path),
                done);
    ORW_TRY(status, orw_dictionary_create(&about), done);
    ORW_TRY(status, orw_run_file_provenance(r->path, about), done);
    ORW_TRY(status, orw_dictionary_set(about, "rounded", "to bfloat16, from digest %s", digest), done);
    ORW_TRY(status, round_values(values, orw_network_size(network)), done);
    const orw_decoder carried = orw_network_autoencoder(network, values);
    if (carried.network) ORW_TRY(status, round_values(carried.values, orw_network_size(carried.network)), done);
    ORW_TRY(status, orw_cli_named(orw_model_save_small(r->place, network, values, about), r->place), done);
    printf("%s: %s, %zu parameters rounded to bfloat16, from digest %s\n", r->out, orw_network_kind(network),
           orw_network_numel(network), digest);
done:
    orw_dictionary_destroy(&about);
    free(values);
    orw_network_destroy(&network);
    return status;
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    request *r = context;
    r->path = operands->words[0];
    r->out = operands->words[1];
    ORW_CALL(orw_cli_model(&r->path));
    const char *const inputs[] = {r->path, NULL};
    ORW_CALL(orw_cli_output(r->out, inputs, r->place));
    return round_model(r);
}

int orw_cli_round(int argc, char **argv) {
    request r = {0};
    const orw_cli_option options[] = {{NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 2, 2, answer, &r);
}
