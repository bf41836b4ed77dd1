/* condition.c - `orw condition`: a model that takes prompts, of one that takes none. */
#include "model/labels.h"

#include "base/local.h"
#include "cli.h"
#include "fit/prompted.h"
#include "store/place.h"
#include "store/store.h"

static const char usage[] =
    "usage: orw condition MODEL PROMPTS.txt OUT.h5 [--encoder NAME] [--pace N]\n"
    "Gives a U-Net without classes an input for texts, and a class for each line of PROMPTS.txt. That input is zero "
    "at\n"
    "first: OUT.h5 draws what MODEL draws until it is fine-tuned, with data.set = none and the reward clip.\n"
    "A MODEL that has such an input keeps what it has learnt, and takes these prompts in place of its own.\n"
    "\n"
    "  --encoder NAME  what reads the prompts: siglip-base (default), or a folder with a SigLIP or a CLIP\n"
    "  --pace N        how fast a new input learns beside the rest of the network: the length of a prompt's vector\n"
    "                  (default 4). Too fast, and samples turn grainy\n";

typedef struct request {
    const char *model, *prompts, *out, *encoder;
    int pace; /* 0: not given */
    char place[ORW_OUTPUT];
} request;

static orw_status condition(const request *r) {
    ORW_LOCAL(orw_prompt_list_clear) orw_prompt_list list = {.count = 0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_LOCAL(orw_model_clear) orw_model model = {.network = NULL}, made = {.network = NULL};
    const orw_prompting how = {&list, r->encoder, r->pace ? r->pace : ORW_PROMPTED_PACE, r->prompts, r->model};
    ORW_CALL(orw_prompt_list_read(r->prompts, &list));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_describe_build(about));
    ORW_CALL(orw_prompted_tell(&how, about));
    ORW_CALL(orw_model_load(r->model, &model.network, &model.values, model.digest));
    if (r->pace && orw_network_has_texts(model.network))
        return orw_error(ORW_ERR_INPUT, "--pace: %s has its input already, expected a model without", r->model);
    ORW_CALL(orw_prompted_make(&how, &model, &made));
    ORW_CALL(orw_dictionary_set(about, "conditioned", "on texts of %s, from digest %s", r->encoder, model.digest));
    ORW_CALL(orw_cli_named(orw_model_save(r->place, made.network, made.values, about), r->place));
    printf("%s: %d prompts, %s\n", r->out, list.count,
           orw_network_has_texts(model.network) ? "in place of the model's own" : "which it has yet to learn");
    return ORW_OK;
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    request *r = context;
    r->model = operands->words[0];
    r->prompts = operands->words[1];
    r->out = operands->words[2];
    ORW_CALL(orw_cli_model(&r->model));
    const char *const inputs[] = {r->model, r->prompts, NULL};
    ORW_CALL(orw_cli_output(r->out, inputs, r->place));
    return condition(r);
}

int orw_cli_condition(int argc, char **argv) {
    request r = {.encoder = "siglip-base"};
    const orw_cli_option options[] = {{"--encoder", ORW_CLI_TEXT, &r.encoder, 0, 0},
                                      {"--pace", ORW_CLI_INT, &r.pace, 1, 1000},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 3, 3, answer, &r);
}
