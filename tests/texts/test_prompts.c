/* test_prompts.c - prompts in words against diffusers' encode_prompt on a tiny Stable Diffusion 3, and T5's encoder
 * against transformers on flan-t5-small where that is among the data (make.py). */
/* ranks: 1 3 */
#include "../tap.h"
#include "base/named.h"
#include "encoder/prompts.h"
#include "encoder/tokenizer.h"
#include "store/store.h"

#include <math.h>
#include <string.h>

static orw_comm *comm;
static orw_safetensors *theirs;
static orw_prompt_list list;

static const char *fixture(const char *name) {
    static char path[ORW_OUTPUT];
    snprintf(path, sizeof path, "%s/tests/texts/fixtures/%s", getenv("ORW_ROOT"), name);
    return path;
}

/* Their tensor has every step-th of our `count` numbers. */
static void compare(const char *name, const float *ours, size_t count, size_t step) {
    int64_t shape[8], size = 1;
    int rank = 0;
    const float *right = NULL;
    float worst = 0;
    bool good = orw_safetensors_get(theirs, name, &rank, shape, &right) == ORW_OK;
    for (int i = 0; i < rank; i++) size *= shape[i];
    good = good && (size_t)size == (count + step - 1) / step;
    for (size_t i = 0; good && i < (size_t)size; i++) {
        good = isfinite(ours[i * step]);
        worst = fmaxf(worst, fabsf(ours[i * step] - right[i]));
    }
    ok(good && worst < 2e-5f, "%s differs by %.1e", name, (double)worst);
}

static bool went_well(orw_status status) {
    if (status != ORW_OK && strstr(orw_error_text(), "has no SentencePiece"))
        skip(orw_error_text());
    else if (status != ORW_OK)
        ok(false, "%s", orw_error_text());
    return status == ORW_OK;
}

static void pipeline(bool t5) {
    orw_text_encoders encoders;
    orw_network *table = NULL;
    orw_prompts p;
    float *values = NULL;
    orw_status status = orw_text_encoders_find(fixture("sd3"), NULL, "", &encoders);
    if (!t5) encoders.t5 = false, encoders.t5_tokens = 7;
    if (status == ORW_OK) status = orw_prompts_prepare(comm, &encoders, &list, &table, &values, NULL);
    if (status == ORW_OK) status = orw_prompts_encode(comm, &encoders, &list, table, values);
    if (went_well(status) && went_well(orw_prompts_of(table, values, &p))) {
        compare(t5 ? "with.embeds" : "without.embeds", p.embeds, (size_t)((p.count + 1) * p.tokens * p.width), 1);
        compare(t5 ? "with.pooled" : "without.pooled", p.pooled, (size_t)((p.count + 1) * p.pooled_width), 1);
    }
    free(values);
    orw_network_destroy(&table);
}

static void real_t5(void) {
    enum { COUNT = 3, T = 256, D = 512 };
    static float x[COUNT * T * D];
    int32_t tokens[COUNT * T];
    char folder[ORW_OUTPUT];
    orw_tokenizer *tokenizer = NULL;
    orw_t5 *t5 = NULL;
    bool cut = false;
    if (orw_model_by_name("flan-t5-small", folder) != ORW_OK) {
        skip(orw_error_text());
        return;
    }
    orw_status status = orw_t5_open(folder, &t5);
    if (status == ORW_OK) status = orw_tokenizer_open(folder, ORW_TOKENIZER_T5, orw_t5_vocabulary(t5), &tokenizer);
    for (int i = 0; i < COUNT && status == ORW_OK; i++)
        status = orw_tokenizer_encode(tokenizer, list.text[i], T, tokens + i * T, &cut);
    if (status == ORW_OK) status = orw_t5_encode(t5, COUNT, T, tokens, x, T * D);
    if (went_well(status)) compare("flan-t5-small", x, COUNT * T * D, 101);
    orw_tokenizer_destroy(&tokenizer);
    orw_t5_destroy(&t5);
}

int main(int argc, char **argv) {
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return 1;
    tap_speak(orw_comm_rank(comm) == 0);
    orw_log_enable(false);
    if (went_well(orw_safetensors_open(fixture("prompts.safetensors"), &theirs)) &&
        went_well(orw_prompt_list_read(fixture("prompts.txt"), &list))) {
        pipeline(true);
        pipeline(false);
        if (orw_comm_size(comm) == 1) real_t5();
    }
    orw_prompt_list_clear(&list);
    orw_safetensors_close(&theirs);
    orw_comm_end(&comm, ORW_OK);
    return done_testing();
}
