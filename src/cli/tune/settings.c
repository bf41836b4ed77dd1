/* settings.c - turns the command line of `orw tune` into keys. The defaults are configurations in examples/. */
#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../table.h"
#include "base/home.h"
#include "base/named.h"
#include "base/text.h"
#include "base/textfile.h"
#include "fit/prompted.h"
#include "model/blend.h"
#include "model/diffusion.h"
#include "model/latent.h"
#include "model/torch.h"
#include "space/space.h"
#include "store/model_text.h"
#include "store/pipeline.h"
#include "store/store.h"
#include "tune.h"

/* ---------------------------------------------------------------- the source ------------------------------------ */

/* Is the reward the text alone, with the score whose scale the defaults know? */
static bool is_plain_text(const tune_request *request, const orw_dictionary *given) {
    const char *score = orw_dictionary_get(given, "clip.score");
    if (orw_dictionary_get(given, "reward") || (score && strcmp(score, "contrast") != 0)) return false;
    return request->text && (!request->reward || strcmp(request->reward, "clip") == 0);
}

/* Another CPU may round a rate to its neighbour, which must not make the folder's run stale. */
static orw_status set_rate(const tune_folder *folder, double rate, orw_dictionary *keys) {
    const char *earlier = orw_dictionary_get(folder->keys, "finetune.rate");
    if (earlier && fabs(log(atof(earlier) / rate)) < 0.2)
        return orw_dictionary_set(keys, "finetune.rate", "%s", earlier);
    return orw_dictionary_set(keys, "finetune.rate", "%.2g", rate);
}

/* The defaults go by what one pass of one sample costs. */
static orw_status start_from_torch(const tune_request *request, const orw_dictionary *given, const tune_folder *folder,
                                   tune_settings *settings) {
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    double operations = 0, rate = 0;
    orw_torch_use_interpreter(orw_dictionary_get(given, "python.interpreter"));
    const char *prompts = orw_dictionary_get(given, "base.prompts");
    ORW_CALL(orw_prompted_tell_torch(prompts ? prompts : ""));
    ORW_CALL(orw_model_load(request->source, &network, &values, NULL));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_torch_provenance(request->source, about));
    ORW_CALL(orw_dictionary_real(about, "torch.operations", 0, &operations));
    settings->lora = orw_dictionary_get(about, "torch.lora");
    orw_log("engine: %s runs the model", orw_dictionary_get(about, "torch"));
    const bool small = operations < 1e7;
    settings->kind = small ? "tune-torch" : operations < 2e9 ? "tune-torch-medium" : "tune-torch-large";
    if (!orw_dictionary_get(given, "finetune.rate")) {
        /* A small network learns from many samples of the base model, where a high rate cannot cause drift. */
        ORW_CALL(orw_tune_choose_rate(network, values, small ? 0.3 : 0.1, &rate));
        ORW_CALL(set_rate(folder, rate, settings->keys));
    }
    orw_torch_close(); /* the ranks need its memory */
    return orw_dictionary_set(settings->keys, "base.init", "%s%s", orw_model_is_bare_name(request->source) ? "./" : "",
                              request->source);
}

static orw_status start_from_model(const tune_request *request, const orw_dictionary *given, const char *path,
                                   tune_settings *settings) {
    const char *source = request->source;
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    ORW_CALL(orw_model_load(path, &network, &values, NULL));
    if (orw_network_is_torch(network))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found the tuned weights of a PyTorch model, expected a flow that has loaded them",
                         source);
    if (orw_network_columns(network))
        return orw_error(ORW_ERR_INPUT, "%s: found a model of a table, expected the table itself", source);
    /* Arrays are as unbounded as latents, and take their defaults. */
    const bool latent = orw_network_autoencoder(network, values).network ||
                        orw_space_resolve((orw_space){.flow = network}).kind->arrays;
    settings->diffusion = !latent && orw_network_is_diffusion(network);
    settings->kind = latent                          ? "tune-latent"
                     : !settings->diffusion          ? "tune-pixels"
                     : is_plain_text(request, given) ? "tune-text"
                                                     : "tune-diffusion";
    const double blend = orw_network_blend_until(network); /* a tuned model can only keep its own */
    if (blend > 0) ORW_CALL(orw_dictionary_set(settings->keys, "finetune.blend_until", "%.7g", blend));
    /* base.init takes a bare word for a name, even if there is such a file. */
    const bool local = strcmp(source, path) == 0 && orw_model_is_bare_name(source);
    return orw_dictionary_set(settings->keys, "base.init", "%s%s", local ? "./" : "", source);
}

static orw_status start_from_data(const char *kind, const char *path, tune_settings *settings) {
    settings->table = strcmp(kind, "table") == 0;
    settings->kind = settings->table ? "designs" : "tune-folder";
    return orw_dictionary_set(settings->keys, "data.set", "%s:%s", kind, path);
}

/* Weights that need `orw import` first, and models of diffusers other than a U-Net. */
static orw_status check_imported(const char *source, const char *path) {
    char class[ORW_JSON_TEXT];
    if (has_extension(path, ".safetensors") || has_extension(path, ".safetensors.index.json"))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found weights alone, expected the folder of their pipeline, or the model file that `orw "
                         "import` makes of them",
                         source);
    if (orw_is_pipeline(path) || !*orw_pipeline_class(path, class)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found a %s, expected a pipeline with one UNet2DModel, or a whole one with its text encoder",
                     source, class);
}

static orw_status set_source(const tune_request *request, const orw_dictionary *given, const tune_folder *folder,
                             tune_settings *settings) {
    const char *source = request->source;
    char path[ORW_OUTPUT];
    if (strncmp(source, "table:", 6) == 0) return start_from_data("table", source + 6, settings);
    if (strncmp(source, "folder:", 7) == 0) return start_from_data("folder", source + 7, settings);
    if (orw_is_torch_source(source)) return start_from_torch(request, given, folder, settings);
    /* A user's folder called "photos" is not the model of that name. The Hub's cache has refs/main. */
    const bool model = orw_is_pipeline(source) || *orw_pipeline_class(source, (char[ORW_JSON_TEXT]){""}) ||
                       orw_file_exists(ORW_FORMAT("%s/model_index.json", source)) ||
                       orw_file_exists(ORW_FORMAT("%s/refs/main", source));
    if (orw_cli_is_folder(source) && !model) return start_from_data("folder", source, settings);
    ORW_CALL(orw_model_locate(source, path));
    if (!orw_file_exists(path))
        return orw_error(ORW_ERR_INPUT,
                         "%s: no such file or model; expected a table, a folder of pictures, a model file or a name "
                         "such as digits-latent",
                         source);
    if (orw_is_torch_source(path))
        return orw_error(ORW_ERR_INPUT, "%s: found the name of a text-to-image pipeline, expected its folder, %s",
                         source, path);
    ORW_CALL(check_imported(source, path));
    if (orw_model_text_input(path) == ORW_READS_ENCODED) return orw_tune_start_from_sd3(request, path, settings);
    if (has_extension(path, ".h5") || orw_cli_is_folder(path)) return start_from_model(request, given, path, settings);
    return start_from_data("table", source, settings);
}

/* ---------------------------------------------------------------- the reward ------------------------------------ */

/* Of FILE.py or FILE.py:FUNCTION, the length of the file's name; 0 for any other reward. */
static int python_file_length(const char *reward) {
    const int length = (int)strcspn(reward, ":");
    return has_extension(ORW_FORMAT("%.*s", length, reward), ".py") ? length : 0;
}

static orw_status set_reward(const tune_request *request, orw_dictionary *keys) {
    const char *reward = request->reward ? request->reward : "clip", *sign = request->minimise ? "-1*" : "";
    const int file = python_file_length(reward);
    if (!request->reward && !request->text)
        return orw_error(ORW_ERR_INPUT, "orw tune: found no reward, expected a Python file, a reward's name or --text");
    if (request->text) ORW_CALL(orw_dictionary_set(keys, "reward.text", "%s", request->text));
    if (file) {
        const char *quote = strpbrk(reward, " '") ? "\"" : "";
        return orw_dictionary_set(keys, "reward", "%spython:%s%.*s%s%s", sign, quote, file, reward, quote,
                                  reward + file);
    }
    const bool sum = strstr(reward, " + ") || memchr(reward, '+', strcspn(reward, ":"));
    if (request->minimise && (sum || !isalpha((unsigned char)*reward)))
        return orw_error(ORW_ERR_INPUT,
                         "--minimise: found the weighted sum '%s', expected a single reward, or "
                         "negative weights in place of this option",
                         reward);
    return orw_dictionary_set(keys, "reward", "%s%s", sign, reward);
}

/* ---------------------------------------------------------------- options --------------------------------------- */

static orw_status set_prompts(const char *file, orw_dictionary *given) {
    if (orw_dictionary_get(given, "base.prompts"))
        return orw_error(ORW_ERR_INPUT, "--prompts: found with base.prompts, expected one of them");
    return orw_dictionary_set(given, "base.prompts", "file:%s", file);
}

static orw_status set_list(orw_dictionary *keys, const char *key, const orw_cli_texts *items) {
    for (int i = 0; i < items->count; i++)
        ORW_CALL(orw_dictionary_set(keys, key, "%s%s%s", i ? orw_dictionary_get(keys, key) : "", i ? ", " : "",
                                    items->texts[i]));
    return ORW_OK;
}

static orw_status drop_column(orw_dictionary *keys, const char *name) {
    const char *others = orw_dictionary_get(keys, "data.drop");
    return orw_dictionary_set(keys, "data.drop", "%s%s\"%s\"", others ? others : "", others && *others ? ", " : "",
                              name);
}

static bool key_names(const orw_dictionary *keys, const char *key, const char *column) {
    const char *at = orw_dictionary_get(keys, key);
    for (const char *end; at && *at; at = end + (*end == ',')) {
        end = orw_text_find_unquoted(at, ',');
        if (strcasecmp(orw_text_item(ORW_FORMAT("%.*s", (int)(end - at), at)), column) == 0) return true;
    }
    return false;
}

/* The last columns of a search's best.csv are no design variables. Its rewards may be another function's. */
static orw_status drop_results(orw_dictionary *keys) {
    const char *data = orw_dictionary_get(keys, "data.set");
    enum { LONGEST = 1 << 20 }; /* more than the names of all columns */
    ORW_LOCAL(orw_free) char *header = NULL;
    FILE *file = strncmp(data, "table:", 6) == 0 ? orw_open_plain(orw_home_expand(data + 6)) : NULL;
    const bool read = file && (header = malloc(LONGEST)) && fgets(header, LONGEST, file);
    if (file) fclose(file);
    if (!read || orw_dictionary_get(keys, "data.columns")) return ORW_OK;
    orw_rows row;
    orw_rows_begin(&row, header);
    if (!orw_rows_next(&row) || row.count < 2) return ORW_OK;
    const bool marked = row.count > 2 && strcasecmp(row.cells[row.count - 1], "from_table") == 0;
    if (strcasecmp(row.cells[row.count - 1 - marked], "reward") != 0) return ORW_OK;
    if (marked && !key_names(keys, "data.drop", "from_table")) ORW_CALL(drop_column(keys, "from_table"));
    if (key_names(keys, "data.drop", "reward") || key_names(keys, "data.scores", "reward")) return ORW_OK;
    orw_warn("%s: its column reward is left out; if this reward gave those scores, --scores reward uses them",
             data + 6);
    return drop_column(keys, "reward");
}

static orw_status set_options(const tune_request *request, tune_settings *settings) {
    orw_dictionary *keys = settings->keys;
    const char *for_tables = request->fix.count     ? "--fix"
                             : request->types.count ? "--type"
                             : request->drop.count  ? "--drop"
                             : request->scores      ? "--scores"
                                                    : NULL;
    if (for_tables && !settings->table)
        return orw_error(ORW_ERR_INPUT, "%s: found %s, expected a table", for_tables, request->source);
    ORW_CALL(set_list(keys, "data.fix", &request->fix));
    ORW_CALL(set_list(keys, "data.types", &request->types));
    for (int i = 0; i < request->drop.count; i++) ORW_CALL(drop_column(keys, request->drop.texts[i]));
    if (request->scores) ORW_CALL(orw_dictionary_set(keys, "data.scores", "%s", request->scores));
    ORW_CALL(orw_dictionary_set(keys, "experiment.name", "tune"));
    return orw_dictionary_set(keys, "checkpoint.keep", "true");
}

static orw_status replace_key(orw_dictionary *keys, const char *key, const char *value) {
    return orw_dictionary_get(keys, key) ? orw_dictionary_set(keys, key, "%s", value) : ORW_OK;
}

/* The defaults' few steps for training samples suit only their own solver and loss, and so do their limits. */
static orw_status set_keys(const orw_dictionary *given, tune_settings *settings) {
    const char *method = orw_dictionary_get(given, "run.main.method");
    const char *variate = orw_dictionary_get(given, "weight.control_variate");
    if (orw_dictionary_get(given, "solver.kind") || orw_dictionary_get(given, "solver.steps") ||
        (variate && atof(variate) < 1) || (method && strcmp(method, "orw") != 0))
        ORW_CALL(orw_dictionary_set(settings->keys, "finetune.solver_steps", "0"));
    if (variate && atof(variate) == 0) {
        ORW_CALL(replace_key(settings->keys, "weight.control_limit", "none"));
        ORW_CALL(replace_key(settings->keys, "finetune.projection", "0"));
    }
    if (orw_dictionary_get(given, "finetune.final_share"))
        ORW_CALL(replace_key(settings->keys, "finetune.decay_rounds", "0"));
    return orw_dictionary_add(settings->keys, given);
}

/* The defaults' minibatch and shards give way to the sizes that the user has chosen. */
static orw_status fit_sizes(const orw_dictionary *given, orw_dictionary *keys) {
    static const char *const divided[] = {"finetune.batch", "finetune.minibatch", "evaluate.count", "pretrain.batch"};
    int batch = 0, minibatch = 0, shards = 0;
    ORW_CALL(orw_dictionary_int(given, "finetune.batch", 0, &batch));
    ORW_CALL(orw_dictionary_int(keys, "finetune.minibatch", 0, &minibatch));
    const bool replays = orw_dictionary_get(keys, "finetune.replay"); /* an update may then exceed a batch */
    if (0 < batch && batch < minibatch && !replays && !orw_dictionary_get(given, "finetune.minibatch"))
        ORW_CALL(orw_dictionary_set(keys, "finetune.minibatch", "%d", batch));
    ORW_CALL(orw_dictionary_int(keys, "parallel.shards", 0, &shards));
    if (shards < 1 || orw_dictionary_get(given, "parallel.shards")) return ORW_OK;
    for (size_t i = 0; i < sizeof divided / sizeof *divided; i++) {
        int size = 0;
        ORW_CALL(orw_dictionary_int(keys, divided[i], 0, &size));
        while (size % shards) shards /= 2;
    }
    return orw_dictionary_set(keys, "parallel.shards", "%d", shards);
}

/* ---------------------------------------------------------------- the budget ------------------------------------ */

/* The loop keeps a table's budget itself. */
static orw_status set_table_budget(int asked, tune_settings *settings) {
    int calls = 0;
    settings->length_key = "finetune.calls";
    if (asked) ORW_CALL(orw_dictionary_set(settings->keys, settings->length_key, "%d", asked));
    ORW_CALL(orw_dictionary_int(settings->keys, settings->length_key, 0, &calls));
    settings->calls = calls;
    return ORW_OK;
}

static orw_status read_positive(const orw_dictionary *keys, const char *key, int *value) {
    ORW_CALL(orw_dictionary_int(keys, key, 0, value));
    return *value > 0 ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: found %d, expected 1 or more", key, *value);
}

static orw_status set_image_budget(const tune_request *request, tune_settings *settings) {
    enum { FEWEST_ROUNDS = 2 };
    const int asked = request->calls;
    orw_call_schedule s = {0};
    int rounds = 0;
    settings->length_key = "finetune.rounds";
    ORW_CALL(read_positive(settings->keys, "finetune.batch", &s.batch));
    ORW_CALL(read_positive(settings->keys, "evaluate.count", &s.evaluate_count));
    ORW_CALL(read_positive(settings->keys, "evaluate.every", &s.evaluate_every));
    ORW_CALL(read_positive(settings->keys, "reward.piece", &s.piece));
    ORW_CALL(read_positive(settings->keys, settings->length_key, &rounds));
    if (asked && asked < orw_calls_planned(&s, FEWEST_ROUNDS))
        return orw_error(ORW_ERR_INPUT,
                         "--calls: found %d, expected at least %ld for two rounds and the evaluations (finetune.batch "
                         "= %d, evaluate.count = %d)",
                         asked, orw_calls_planned(&s, FEWEST_ROUNDS), s.batch, s.evaluate_count);
    if (asked) rounds = asked / s.batch;
    while (asked && orw_calls_planned(&s, rounds) > asked) rounds--;
    settings->calls = orw_calls_planned(&s, rounds);
    settings->schedule = s;
    if (asked) ORW_CALL(orw_dictionary_set(settings->keys, "finetune.call_limit", "%d", asked));
    if (asked && !orw_dictionary_get(settings->keys, "checkpoint.rounds")) /* so that a kill wastes few calls */
        ORW_CALL(orw_dictionary_set(settings->keys, "checkpoint.rounds", "1"));
    return orw_dictionary_set(settings->keys, settings->length_key, "%d", rounds);
}

/* ---------------------------------------------------------------- all together ---------------------------------- */

/* The keys that options name, among which --set has the last word. */
static orw_status read_given(const tune_request *request, orw_dictionary *given) {
    if (request->seed) ORW_CALL(orw_dictionary_set(given, "run.main.seed", "%s", request->seed));
    if (request->alpha) {
        ORW_CALL(orw_dictionary_set(given, "finetune.target_distance", "0"));
        ORW_CALL(orw_dictionary_set(given, "run.main.alpha", "%s", request->alpha));
    }
    if (request->best_of >= 0) ORW_CALL(orw_dictionary_set(given, "weight.best_of", "%d", request->best_of));
    ORW_CALL(orw_tune_assign_keys(&request->set, given));
    if (!request->prompts || orw_model_text_input(request->source) == ORW_READS_ENCODED) return ORW_OK;
    return set_prompts(request->prompts, given);
}

orw_status orw_tune_choose_settings(const tune_request *request, tune_settings *settings) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *given = NULL, *now = NULL;
    ORW_LOCAL(orw_tune_folder_clear) tune_folder folder = {0};
    ORW_CALL(orw_dictionary_create(&settings->keys));
    ORW_CALL(orw_dictionary_create(&given));
    ORW_CALL(orw_dictionary_create(&now));
    ORW_CALL(read_given(request, given));
    ORW_CALL(orw_tune_read_folder(request->out, &folder));
    ORW_CALL(set_source(request, given, &folder, settings));
    ORW_CALL(set_reward(request, settings->keys));
    ORW_CALL(orw_dictionary_add(now, settings->keys));
    ORW_CALL(orw_dictionary_add(now, given));
    if (strcmp(settings->kind, "tune-folder") == 0)
        orw_tune_choose_for_folder(request, now, &folder, is_plain_text(request, given), settings);
    settings->kind = orw_tune_kind_with_target(settings->kind, given);
    ORW_CALL(orw_tune_take_defaults(request, now, &folder, settings));
    const bool drops = settings->table && !orw_dictionary_get(settings->keys, "data.drop"); /* unless defaults choose */
    ORW_CALL(orw_tune_set_target(request, given, settings));
    ORW_CALL(set_options(request, settings));
    ORW_CALL(set_keys(given, settings));
    ORW_CALL(fit_sizes(given, settings->keys));
    ORW_CALL(orw_tune_check_start(request, settings));
    if (drops) ORW_CALL(drop_results(settings->keys));
    const char *alpha = orw_dictionary_get(folder.keys, "run.main.alpha");
    settings->earlier_alpha = alpha && !orw_dictionary_get(given, "run.main.alpha") ? atof(alpha) : NAN;
    return settings->table ? set_table_budget(request->calls, settings) : set_image_budget(request, settings);
}
