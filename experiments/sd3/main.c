/* sd3 - Stable Diffusion 3 from a folder of diffusers, fine-tuned online with low-rank adapters under a reward of its
 * decoded images. Read it from the bottom: main, run_all. README.md beside this file says how it is used. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/prompts.h"
#include "model/latent.h"
#include "program/program.h"

static const orw_option sd3_options[] = {
    {"sd3.model", ORW_TEXT, "", "", 0, 0, NULL, "model file that orw import made of the transformer", ORW_STAGE_DATA},
    {"sd3.decoder", ORW_TEXT, "", "", 0, 0, NULL, "model file that orw import made of the decoder", ORW_STAGE_DATA},
    {"sd3.prompts", ORW_TEXT, "", "", 0, 0, NULL,
     "a text file with a prompt a line, or a table of orw import-prompts: samples are drawn under them in turn",
     ORW_STAGE_DATA},
    {"sd3.text", ORW_TEXT, "", "", 0, 0, NULL,
     "folder of the text encoders that read a text file; empty: the one that orw import put beside sd3.model",
     ORW_STAGE_DATA},
    {"sd3.t5", ORW_BOOL, "", "true", 0, 0, NULL,
     "T5 reads it too, where that folder has T5; otherwise zeros stand for its tokens", ORW_STAGE_DATA},
    {"sd3.t5_tokens", ORW_INT, "", "256", 2, ORW_T5_MOST_TOKENS, NULL,
     "tokens of T5 behind CLIP's 77, diffusers' max_sequence_length: fewer make the transformer faster",
     ORW_STAGE_DATA},
    {"sd3.storage", ORW_CHOICE, "", "f32", 0, 0, "f32|bf16",
     "storage type of the model's matrices: bf16 halves the memory, and rounds a model that was not published in "
     "bfloat16",
     NULL},
    {"sd3.recompute", ORW_BOOL, "", "false", 0, 0, NULL,
     "a block's activations are computed again in the backward pass instead of kept: the same bits in less memory and "
     "more time",
     ORW_INCIDENTAL},
    {"lora.rank", ORW_INT, "", "32", 1, 16384, NULL, "rank of the low-rank adapters, which alone are trained",
     ORW_STAGE_FINETUNE},
    {"lora.alpha", ORW_REAL, "", "32", 1e-6, 1e6, NULL, "adapters add alpha/rank B A x", ORW_STAGE_FINETUNE},
    {.key = NULL}};

static const orw_option reward_option[] = {ORW_REWARD_KEY("jpeg_size"), {.key = NULL}};
static const orw_option *const options[] = {orw_train_options,    sd3_options,   orw_solver_options, ORW_GROUP_TABLES,
                                            orw_finetune_options, reward_option, ORW_REWARD_TABLES,  NULL};

static const char *const stages[] = {ORW_STAGE_DATA, ORW_STAGE_EVALUATE, ORW_STAGES_OF_RUN, NULL};

typedef struct experiment {
    orw_program *program;
    orw_model adapted, decoder, table; /* adapted: with adapters that change nothing yet */
    orw_prompt_list words;             /* empty where sd3.prompts is a table already */
    orw_text_encoders encoders;
    orw_prompts prompts;
    int *rows;            /* 0, 1, .. of the table */
    orw_reward_host host; /* what rewards can be given */
    orw_rewards rewards;
    orw_run_frame runs;
} experiment;

static orw_status load(const experiment *self, const char *key, orw_model *model) {
    const char *path = orw_config_text(self->program->config, key);
    if (!*path) return orw_error(ORW_ERR_INPUT, "%s: empty, expected the name of a model file", key);
    return orw_model_load(path, &model->network, &model->values, model->digest);
}

/* `status`; a failure is said to be that of sd3.prompts. */
static orw_status of_prompts(const experiment *self, orw_status status) {
    return orw_blame(ORW_FORMAT("sd3.prompts: %s", orw_config_text(self->program->config, "sd3.prompts")), status);
}

static orw_status read_prompts(experiment *self) {
    const orw_config *config = self->program->config;
    const char *model = orw_config_text(config, "sd3.model"), *path = orw_config_text(config, "sd3.prompts"),
               *folder = orw_config_text(config, "sd3.text");
    const bool t5 = orw_config_bool(config, "sd3.t5");
    const int t5_tokens = orw_config_int(config, "sd3.t5_tokens");
    if (!*model) return orw_error(ORW_ERR_INPUT, "sd3.model: empty, expected the name of a model file");
    if (!*path) return orw_error(ORW_ERR_INPUT, "sd3.prompts: empty, expected the name of a text file or of a table");
    if (orw_is_prompt_table(path)) {
        if (!*folder && t5 && t5_tokens == ORW_T5_TOKENS) return load(self, "sd3.prompts", &self->table);
        return orw_error(ORW_ERR_INPUT,
                         "sd3.prompts: %s is encoded already, expected no sd3.text, sd3.t5 or sd3.t5_tokens", path);
    }
    ORW_CALL(orw_prompt_list_read(path, &self->words));
    ORW_CALL(orw_text_encoders_find(*folder ? folder : NULL, model, "sd3.text", &self->encoders));
    self->encoders.t5 = self->encoders.t5 && t5;
    self->encoders.t5_tokens = t5_tokens;
    return ORW_OK;
}

/* Of prompts in words the table stays empty until all else has been found in order: filling it takes minutes. */
static orw_status open_prompts(experiment *self) {
    const orw_comm *comm = self->program->comm;
    orw_model *table = &self->table;
    ORW_CALL(orw_comm_agree(comm, read_prompts(self)));
    if (self->words.count)
        ORW_CALL(
            orw_prompts_prepare(comm, &self->encoders, &self->words, &table->network, &table->values, table->digest));
    ORW_CALL(of_prompts(self, orw_prompts_of(self->table.network, self->table.values, &self->prompts)));
    self->rows = malloc((size_t)self->prompts.count * sizeof *self->rows);
    if (!self->rows) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", self->prompts.count);
    for (int i = 0; i < self->prompts.count; i++) self->rows[i] = i;
    self->runs.setup.conditions.count = self->prompts.count; /* what a look ahead has to know of the runs */
    return ORW_OK;
}

static orw_decoder decoder_of(const experiment *self) {
    return (orw_decoder){self->decoder.network, self->decoder.values};
}

static orw_status open_decoder(experiment *self) {
    ORW_CALL(load(self, "sd3.decoder", &self->decoder));
    return orw_blame(ORW_FORMAT("sd3.decoder: %s", orw_config_text(self->program->config, "sd3.decoder")),
                     orw_decoder_fits(decoder_of(self), self->adapted.network));
}

/* The text of a prompt, which the table's file may have. */
static orw_status caption(void *context, const int *condition, char *text, size_t capacity) {
    const experiment *self = context;
    json_t *list = json_loads(self->prompts.texts, 0, NULL);
    const char *found = json_string_value(json_array_get(list, (size_t)*condition));
    const bool fits = found && (size_t)snprintf(text, capacity, "%s", found) < capacity;
    json_decref(list);
    if (fits) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "sd3.prompts: the text of prompt %d has more than %zu characters", *condition,
                     capacity - 1);
}

/* Images of this shape, under prompts in words where there are any. */
static orw_status open_rewards(experiment *self) {
    static const int first_prompt = 0;
    int height, width, channels;
    orw_decoded_shape(decoder_of(self), self->adapted.network, &height, &width, &channels);
    self->host = (orw_reward_host){.config = self->program->config,
                                   .height = height,
                                   .width = width,
                                   .channels = channels,
                                   .condition_width = 1,
                                   .caption = self->prompts.texts ? caption : NULL,
                                   .example = &first_prompt,
                                   .context = self};
    ORW_CALL(orw_program_check_rewards(self->program, &self->host, NULL));
    return orw_rewards_open(&self->host, &self->rewards);
}

/* The prompts have been read: their length decides what memory the model will take. */
static orw_status open_models(experiment *self) {
    const orw_config *config = self->program->config;
    const char *path = orw_config_text(config, "sd3.model");
    orw_model *made = &self->adapted;
    orw_adapting how = {.rank = orw_config_int(config, "lora.rank"),
                        .alpha = orw_config_real(config, "lora.alpha"),
                        .recompute = orw_config_bool(config, "sd3.recompute"),
                        .samples = orw_config_int(config, "finetune.batch") / orw_config_int(config, "parallel.shards"),
                        .text = self->prompts.tokens};
    orw_type_find(orw_config_text(config, "sd3.storage"), &how.type);
    ORW_CALL(orw_model_load_adapted(self->program->comm, path, &how, &made->network, &made->values, made->digest));
    orw_network_round(made->network, orw_precision_of(config));
    ORW_CALL(of_prompts(self, orw_network_give_prompts(made->network, &self->prompts)));
    return open_decoder(self);
}

/* What all runs share, and what their identity says of it. */
static void frame_runs(experiment *self) {
    char rewards[ORW_REWARDS_IDENTITY];
    orw_rewards_identity(&self->rewards, rewards);
    self->runs.setup = (orw_finetune_setup){.network = self->adapted.network,
                                            .reference = self->adapted.values,
                                            .rewards = &self->rewards,
                                            .decoder = &self->decoder,
                                            .conditions = {self->prompts.count, 1, self->rows}};
    snprintf(self->runs.parents, sizeof self->runs.parents, "model = %s\ndecoder = %s\nprompts = %s\n%s",
             self->adapted.digest, self->decoder.digest, self->table.digest, rewards);
}

static void close_experiment(experiment *self) {
    free(self->runs.base_row);
    free(self->rows);
    orw_prompt_list_clear(&self->words);
    orw_rewards_clear(&self->rewards);
    orw_model_clear(&self->adapted);
    orw_model_clear(&self->decoder);
    orw_model_clear(&self->table);
}

static orw_status run_all(orw_program *program) {
    experiment self = {.program = program, .runs = {.program = program}};
    orw_status status = orw_comm_agree(program->comm, open_prompts(&self));
    if (status == ORW_OK) status = orw_program_validate(program, orw_run_sweep, &self.runs);
    if (status == ORW_OK) status = orw_comm_agree(program->comm, open_models(&self));
    if (status == ORW_OK) status = open_rewards(&self);
    if (status == ORW_OK) frame_runs(&self);
    if (status == ORW_OK && self.words.count && orw_program_stage(program, "rewards") && !orw_is_dry_run(program->mode))
        status = orw_prompts_encode(program->comm, &self.encoders, &self.words, self.table.network, self.table.values);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = orw_run_base(&self.runs);
    if (status == ORW_OK && orw_program_stage(program, "finetune")) status = orw_run_sweep(&self.runs);
    close_experiment(&self);
    return status;
}

int main(int argc, char **argv) {
    return orw_program_main(argc, argv, "sd3",
                            "Stable Diffusion 3, fine-tuned with adapters: claims C8, C10 of the paper", options,
                            stages, run_all);
}
