/* sample.c - `orw sample`: draws from a saved flow model. */
#include "base/local.h"
#include "fit/fit.h"
#include "flow/flow.h"
#include "model/latent.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "images.h"
#include "model/torch.h"
#include "sample.h"
#include "space/space.h"

static const char usage[] =
    "usage: orw sample MODEL.h5 OUT [--count N] [--seed S] [--solver NAME] [--steps N] [--tolerance X]\n"
    "                                  [--label L | --prompt TEXT] [--guidance G] [--shift S] [--clip X]\n"
    "                                  [--prompts PROMPTS.h5] [--decoder DECODER.h5] [--base BASE.h5] [--flow "
    "FILE.py]\n"
    "                                  [--precision P] [--text DIR] [--no-t5] [--t5-tokens N] "
    "[--decimal-comma] [--jobs N]\n"
    "Draws from a saved flow model. OUT is NAME.h5, a samples file, of which `orw grid` makes a sheet; NAME.npy, "
    "uint8\n"
    "[N,H,W,C] for NumPy; or NAME/, a folder of PNG files. For MODEL.h5 may stand a name: sprites, ddpm-cifar10.\n"
    "Of a model of a table OUT is NAME.csv or NAME.tsv, in its units and column names; NAME.npy, float32 [N,D]; or\n"
    "NAME.h5. A flow of arrays, such as points or sequences, takes the same, and NAME.npy has their shape.\n"
    "\n"
    "  --count N       samples (default 64)\n"
    "  --seed S        of the noise that the flow starts from (default 0)\n"
    "  --solver NAME   euler, midpoint, heun, ab2, ab3, abm or adaptive (default: the solver that a policy\n"
    "                  was evaluated with, and its steps, tolerance and shift; else abm for a diffusion model,\n"
    "                  and midpoint for others)\n"
    "  --steps N       of the solver (default 8, or 14 of abm for a diffusion model); adaptive: the first step tried "
    "is 1/N\n"
    "  --tolerance X   of one adaptive step (default 1e-4)\n"
    "  --label L       class, for models that take one (default: each in turn); -1: none, which only a model trained\n"
    "                  with pretrain.condition_dropout knows\n"
    "  --prompt TEXT   \"a cat on the left of a dog\", for models that take captions; a class by its name;\n"
    "                  any words for a Stable Diffusion 3\n"
    "  --guidance G    classifier-free guidance, v_none + G (v_cond - v_none) (default 1: none)\n"
    "  --shift S       of the solver's times, as Stable Diffusion 3's; 1: equal steps (default: the model's own)\n"
    "  --clip X        clip the predicted image to this magnitude; 0: not (default: as a policy was evaluated, or as\n"
    "                  a diffusion model's scheduler does)\n"
    "  --prompts FILE  of orw import-prompts, for a Stable Diffusion 3: --label L is its prompt number L, from 0,\n"
    "                  --prompt one of its texts\n" ORW_CLI_WORDS_USAGE
    "  --decoder FILE  latents become images: the decoder that orw import found beside the model\n"
    "  --precision P   of its products' operands: auto, f32, int16 or bf16 (default auto)\n"
    "  --base FILE     the model that a file of adapters belongs to, where it is no longer where that file says\n"
    "  --flow FILE.py  the PyTorch model, or pipeline's folder, that a policy has the tuned weights of; it may also\n"
    "                  stand for MODEL.h5\n"
    "  --decimal-comma NAME.csv gets decimal commas and semicolons, NAME.tsv decimal commas\n"
    "  --jobs N        use N cores (default: all); the samples are the same for any number\n"
    "Without --prompt, and without --label for --prompts, the condition is the empty one.\n";

static void close_part(part *p) {
    free(p->values);
    orw_network_destroy(&p->network);
}

static void close_models(models *m) {
    close_part(&m->flow);
    close_part(&m->prompts);
    close_part(&m->decoder);
    orw_dictionary_destroy(&m->about);
}

static orw_status describe(const request *asked, const models *m, const orw_solver *solver, int64_t evaluations,
                           orw_dictionary *about) {
    const char *names = orw_dictionary_get(m->about, "data.classes");
    ORW_CALL(orw_describe_build(about));
    ORW_CALL(orw_dictionary_set(about, "model", "%s", asked->model));
    ORW_CALL(orw_dictionary_set(about, "model.digest", "%s", m->digest));
    if (names) ORW_CALL(orw_dictionary_set(about, "data.classes", "%s", names));
    ORW_CALL(orw_dictionary_set(about, "run.seed", "%d", asked->seed));
    ORW_CALL(orw_dictionary_set(about, "model.precision", "%s", asked->precision));
    ORW_CALL(orw_dictionary_set(about, "solver.kind", "%s", asked->solver));
    ORW_CALL(orw_dictionary_set(about, "solver.steps", "%d", asked->steps));
    if (solver->kind == ORW_ADAPTIVE)
        ORW_CALL(orw_dictionary_set(about, "solver.tolerance", "%.9g", solver->tolerance));
    ORW_CALL(orw_dictionary_set(about, "solver.evaluations", "%lld", (long long)evaluations));
    if (solver->guidance != 1) ORW_CALL(orw_dictionary_set(about, "solver.guidance", "%.9g", solver->guidance));
    if (asked->shift) ORW_CALL(orw_dictionary_set(about, "solver.shift", "%.9g", solver->shift));
    if (solver->clip > 0) ORW_CALL(orw_dictionary_set(about, "solver.clip", "%.9g", solver->clip));
    if (solver->threshold > 0) ORW_CALL(orw_dictionary_set(about, "solver.threshold", "%.9g", solver->threshold));
    if (asked->prompt) ORW_CALL(orw_dictionary_set(about, "prompt", "%s", asked->prompt));
    if (asked->prompts) ORW_CALL(orw_dictionary_set(about, "prompts", "%s", asked->prompts));
    if (asked->words.folder) ORW_CALL(orw_dictionary_set(about, "sd3.text", "%s", asked->words.folder));
    if (asked->words.without_t5) ORW_CALL(orw_dictionary_set(about, "sd3.t5", "false"));
    if (asked->words.t5_tokens) ORW_CALL(orw_dictionary_set(about, "sd3.t5_tokens", "%d", asked->words.t5_tokens));
    if (asked->decoder) ORW_CALL(orw_dictionary_set(about, "decoder", "%s", asked->decoder));
    return asked->label < 0 ? ORW_OK : orw_dictionary_set(about, "label", "%d", asked->label);
}

static orw_status write_samples(const orw_comm *comm, const orw_plan *plan, const orw_space *space,
                                const orw_space_output *output, const orw_dictionary *about) {
    const orw_samples_list lists[] = {{ORW_SAMPLES_CLASS, .numbers = output->classes}, {0}};
    return orw_cli_named(space->kind->write(space, comm, plan, output->path, output->samples, lists, about),
                         output->path);
}

static orw_decoder decoder_of(const models *m) {
    return m->decoder.network ? (orw_decoder){m->decoder.network, m->decoder.values}
                              : orw_network_autoencoder(m->flow.network, NULL);
}

static orw_status open_decoder(const request *asked, models *m) {
    ORW_CALL(orw_model_load(asked->decoder, &m->decoder.network, &m->decoder.values, NULL));
    return orw_blame(asked->decoder, orw_decoder_fits(decoder_of(m), m->flow.network));
}

/* A model in PyTorch gets --prompt as its only condition, or else those of the policy. */
static orw_status choose_torch_prompts(const request *asked, const orw_dictionary *about) {
    ORW_LOCAL(orw_free) const char **names = NULL;
    int count;
    if (asked->prompts) return orw_error(ORW_ERR_INPUT, "--prompts: found with a model in PyTorch, expected --prompt");
    if (asked->prompt && !*asked->prompt) return orw_error(ORW_ERR_INPUT, "--prompt: empty, expected a text");
    if (asked->prompt) return orw_torch_use_prompts(1, &asked->prompt);
    ORW_CALL(orw_classes_names(about, &names, &count));
    return orw_torch_use_prompts(count, names);
}

static orw_status open_models(const request *asked, models *m) {
    orw_type precision;
    ORW_CALL(orw_dictionary_create(&m->about));
    if (orw_is_torch_source(asked->model)) ORW_CALL(choose_torch_prompts(asked, m->about));
    ORW_CALL(orw_model_load_on(asked->model, asked->base, &m->flow.network, &m->flow.values, m->digest));
    if (asked->flow && (!orw_network_is_torch(m->flow.network) || !orw_is_torch_source(asked->flow)))
        return orw_error(ORW_ERR_INPUT, "--flow: found %s beside a %s, expected FILE.py beside a policy of PyTorch",
                         asked->flow, orw_network_kind(m->flow.network));
    ORW_CALL(orw_blame("--precision", orw_precision_find(asked->precision, &precision)));
    orw_network_round(m->flow.network, precision);
    if (!orw_network_flows(m->flow.network))
        return orw_error(ORW_ERR_INPUT, "%s: holds a %s, expected a flow model", asked->model,
                         orw_network_kind(m->flow.network));
    ORW_CALL(orw_run_file_provenance(asked->model, m->about));
    if (asked->flow) ORW_CALL(choose_torch_prompts(asked, m->about));
    if (asked->flow) ORW_CALL(orw_torch_provenance(asked->flow, m->about));
    return asked->decoder ? open_decoder(asked, m) : ORW_OK;
}

/* A Stable Diffusion 3 gets a table of prompts; of all other models the conditions are their own. */
static orw_status open_prompts(const orw_comm *comm, const request *asked, models *m) {
    orw_network *flow = m->flow.network;
    const bool reads_none = !orw_network_condition_width(flow) && strcmp(orw_network_kind(flow), "mmdit") == 0;
    if (!asked->prompts && !(asked->prompt && reads_none)) return orw_cli_words_unused(&asked->words);
    const orw_cli_prompted prompted = {asked->base ? asked->base : asked->model, asked->prompts, asked->prompt,
                                       asked->words};
    m->row = asked->label;
    return orw_cli_prompts_give(comm, &prompted, flow, &m->prompts.network, &m->prompts.values, &m->row);
}

/* All memory that grows with the count, taken before the first sample is drawn. */
typedef struct buffers {
    float *x, *decoded; /* decoded: NULL where x needs no decoding */
    void *spare;        /* for the writer's bytes of the samples; freed just before */
} buffers;

static void free_buffers(buffers *self) {
    free(self->x);
    free(self->decoded);
    free(self->spare);
}

static orw_status allocate(const orw_space *space, int count, size_t D, buffers *self) {
    const size_t numbers = (size_t)count * orw_shape_size(space->kind->shape(space));
    self->x = malloc((size_t)count * D * sizeof *self->x);
    self->decoded = space->kind->decode ? malloc(numbers * sizeof *self->decoded) : NULL;
    self->spare = malloc(numbers);
    if (self->x && self->spare && (self->decoded || !space->kind->decode)) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "out of memory for %d %ss; expected a smaller --count", count, space->kind->noun);
}

/* classes[count] of samples that were drawn under one each, for their file; NULL: there are none. */
static orw_status list_classes(const orw_network *network, const int *conditions, int count, float **classes) {
    if (!conditions || orw_network_condition_width(network) != 1) return ORW_OK;
    *classes = malloc((size_t)count * sizeof **classes);
    if (!*classes) return orw_error(ORW_ERR_SYSTEM, "no memory for the classes of %d samples", count);
    for (int i = 0; i < count; i++) (*classes)[i] = (float)conditions[i];
    return ORW_OK;
}

static orw_status sample(const orw_comm *comm, request *asked) {
    models m = {.digest = ""};
    orw_dictionary *about = NULL;
    ORW_LOCAL(free_buffers) buffers memory = {0};
    float *classes = NULL;
    int height, width, channels, *conditions = NULL;
    int64_t evaluations = 0;
    orw_solver solver;
    orw_plan plan;
    orw_status status;
    ORW_TRY(status, orw_plan_make(comm, asked->count, 1, &plan), done);
    ORW_TRY(status, open_models(asked, &m), done);
    ORW_TRY(status, orw_sample_choose_solver(m.flow.network, m.about, asked, &solver), done);
    orw_network_shape(m.flow.network, &height, &width, &channels);
    const size_t D = (size_t)height * (size_t)width * (size_t)channels;
    const orw_space space = orw_space_resolve((orw_space){.flow = m.flow.network, .decoder = decoder_of(&m)});
    orw_space_output output = {
        .path = asked->out, .count = asked->count, .about = m.about, .decimal_comma = asked->decimal_comma};
    bool shown;
    ORW_TRY(status, space.kind->check_output(&space, &output, &shown), done);
    ORW_TRY(status, open_prompts(comm, asked, &m), done);
    ORW_TRY(status, orw_sample_make_conditions(asked, &m, &conditions), done);
    ORW_TRY(status, orw_sample_check_learnt(asked, &m, conditions, &solver), done);
    orw_field field = {.network = m.flow.network, .values = m.flow.values};
    ORW_TRY(status, allocate(&space, asked->count, D, &memory), done);
    ORW_TRY(status, orw_sample_draw(asked, &field, &solver, conditions, D, memory.x, &evaluations), done);
    if (space.kind->decode) ORW_TRY(status, orw_sample_decode(asked, &space, D, memory.x, memory.decoded), done);
    ORW_TRY(status, orw_dictionary_create(&about), done);
    ORW_TRY(status, list_classes(m.flow.network, conditions, asked->count, &classes), done);
    ORW_TRY(status, describe(asked, &m, &solver, evaluations, about), done);
    free(memory.spare);
    memory.spare = NULL;
    output.samples = memory.decoded ? memory.decoded : memory.x;
    output.classes = classes;
    status = shown ? space.kind->show(&space, &output) : write_samples(comm, &plan, &space, &output, about);
done:
    orw_dictionary_destroy(&about);
    free(classes);
    free(conditions);
    close_models(&m);
    return status;
}

/* Whether the model draws rows is not known yet. */
static orw_status find_place(const char *to, const char *input, char place[ORW_OUTPUT]) {
    if (orw_sheet_takes(to)) return orw_cli_images_beside(to, input, place);
    const orw_status status = orw_cli_images_place(to, input, place);
    if (status == ORW_OK || orw_cli_ending_fits(to, ".h5", NULL)) return status;
    return orw_error(status, "%s; for rows of a table or arrays NAME.csv", orw_error_text());
}

int orw_cli_sample(int argc, char **argv) {
    request asked = {.precision = "auto", .count = 64, .label = EACH_LABEL};
    const orw_cli_option options[] = {{"--count", ORW_CLI_INT, &asked.count, 1, 1 << 24},
                                      {"--seed", ORW_CLI_INT, &asked.seed, 0, INT_MAX},
                                      {"--solver", ORW_CLI_TEXT, &asked.solver, 0, 0},
                                      {"--steps", ORW_CLI_INT, &asked.steps, 1, 1 << 20},
                                      {"--label", ORW_CLI_INT, &asked.label, -1, INT_MAX},
                                      {"--prompt", ORW_CLI_TEXT, &asked.prompt, 0, 0},
                                      {"--guidance", ORW_CLI_TEXT, &asked.guidance, 0, 0},
                                      {"--shift", ORW_CLI_TEXT, &asked.shift, 0, 0},
                                      {"--clip", ORW_CLI_TEXT, &asked.clip, 0, 0},
                                      {"--prompts", ORW_CLI_TEXT, &asked.prompts, 0, 0},
                                      {"--decoder", ORW_CLI_TEXT, &asked.decoder, 0, 0},
                                      {"--tolerance", ORW_CLI_TEXT, &asked.tolerance, 0, 0},
                                      {"--base", ORW_CLI_MODEL, &asked.base, 0, 0},
                                      {"--flow", ORW_CLI_TEXT, &asked.flow, 0, 0},
                                      {"--precision", ORW_CLI_TEXT, &asked.precision, 0, 0},
                                      {"--decimal-comma", ORW_CLI_SWITCH, &asked.decimal_comma, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &asked.jobs, 1, 1 << 16},
                                      ORW_CLI_WORDS_OPTIONS(asked.words),
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    orw_cli_operands operands;
    char place[ORW_OUTPUT];
    orw_comm *comm = NULL;
    if (orw_cli_help(argc, argv, usage)) return 0;
    orw_status status = orw_cli_read(argc, argv, usage, options, 2, 2, &operands);
    if (status != ORW_OK) return orw_cli_status(status);
    asked.model = operands.words[0];
    status = orw_cli_model(&asked.model);
    if (status == ORW_OK) status = find_place(operands.words[1], asked.model, place);
    const char *const others[] = {asked.prompts, asked.decoder, asked.base};
    for (int i = 0; i < 3 && status == ORW_OK; i++) { /* nor one of its other inputs */
        char unused[ORW_OUTPUT];
        if (others[i]) status = find_place(operands.words[1], others[i], unused);
    }
    if (status != ORW_OK) return orw_cli_status(status);
    if (asked.label >= 0 && asked.prompt)
        return orw_cli_status(orw_error(ORW_ERR_INPUT, "--label: not together with --prompt"));
    asked.out = place;
    status = orw_comm_begin(NULL, NULL, &comm);
    if (status == ORW_OK && orw_comm_size(comm) > 1)
        status = orw_error(ORW_ERR_INPUT, "orw sample: started as %d processes, expected one", orw_comm_size(comm));
    if (status == ORW_OK) status = sample(comm, &asked);
    return orw_comm_end(&comm, status);
}
