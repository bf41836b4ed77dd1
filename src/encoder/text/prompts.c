/* prompts.c - Stable Diffusion 3's conditions (Esser et al. 2024), from one encoder at a time. A prompt's row:
 *
 *     77 tokens     CLIP-L | CLIP-G | zeros        pooled: CLIP-L | CLIP-G
 *     T5's tokens   T5, or zeros */
#include "encoder/prompts.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/tokenizer.h"
#include "store/store.h"

enum { CLIP_L, CLIP_G, T5, PUBLISHED_WIDTH = 4096, PATH = ORW_OUTPUT + 32 };

/* One of the three. */
typedef struct reader {
    orw_encoder *clip;
    orw_t5 *t5;
    orw_tokenizer *tokenizer;
} reader;

static orw_status open_reader(const orw_text_encoders *encoders, int which, reader *r) {
    static const char *const endings[] = {"", "_2", "_3"};
    char model[PATH], words[PATH];
    snprintf(model, sizeof model, "%s/text_encoder%s", encoders->folder, endings[which]);
    snprintf(words, sizeof words, "%s/tokenizer%s", encoders->folder, endings[which]);
    *r = (reader){.clip = NULL};
    if (!orw_file_exists(model)) return orw_error(ORW_ERR_INPUT, "%s: missing, expected a text encoder", model);
    if (which == T5) {
        ORW_CALL(orw_t5_open(model, &r->t5));
        return orw_tokenizer_open(words, ORW_TOKENIZER_T5, orw_t5_vocabulary(r->t5), &r->tokenizer);
    }
    ORW_CALL(orw_encoder_open(NULL, model, ORW_ENCODER_TEXTS, &r->clip));
    if (orw_encoder_kind_of(r->clip) != ORW_ENCODER_CLIP)
        return orw_error(ORW_ERR_INPUT, "%s: a SigLIP, expected a CLIP", model);
    return orw_tokenizer_open(words, ORW_TOKENIZER_CLIP, orw_encoder_vocabulary(r->clip), &r->tokenizer);
}

static void close_reader(reader *r) {
    orw_tokenizer_destroy(&r->tokenizer);
    orw_encoder_destroy(&r->clip);
    orw_t5_destroy(&r->t5);
}

/* ---------------------------------------------------------------- the empty table ------------------------------- */

typedef struct layout {
    int clip_tokens, clip_width, pooled, width;
    uint64_t digest;
} layout;

/* Without T5 only the transformer tells how wide a token is. */
static orw_status read_width(const char *folder, int *width) {
    char path[PATH];
    json_t *config = NULL;
    snprintf(path, sizeof path, "%s/transformer/config.json", folder);
    if (orw_file_exists(path)) ORW_CALL(orw_json_read(path, &config));
    const json_int_t said = json_integer_value(json_object_get(config, "joint_attention_dim"));
    *width = said > 0 && said <= 1 << 16 ? (int)said : PUBLISHED_WIDTH;
    json_decref(config);
    return ORW_OK;
}

static orw_status add_reader(const reader *r, bool digests, layout *l) {
    const uint64_t words = orw_tokenizer_digest(r->tokenizer);
    l->digest = orw_digest(&words, sizeof words, l->digest);
    if (r->t5) {
        l->width = orw_t5_width(r->t5);
        return digests ? orw_t5_digest(r->t5, &l->digest) : ORW_OK;
    }
    if (l->clip_tokens && l->clip_tokens != orw_encoder_text_tokens(r->clip))
        return orw_error(ORW_ERR_INPUT, "%s: reads %d tokens, expected the first text encoder's %d",
                         orw_encoder_folder(r->clip), orw_encoder_text_tokens(r->clip), l->clip_tokens);
    l->clip_tokens = orw_encoder_text_tokens(r->clip);
    l->clip_width += orw_encoder_text_width(r->clip);
    l->pooled += orw_encoder_width(r->clip);
    l->digest = orw_digest(orw_encoder_digest(r->clip), strlen(orw_encoder_digest(r->clip)), l->digest);
    return ORW_OK;
}

static orw_status lay_out(const orw_text_encoders *encoders, bool digests, layout *l) {
    if (!encoders->t5) ORW_CALL(read_width(encoders->folder, &l->width));
    for (int which = CLIP_L; which <= (encoders->t5 ? T5 : CLIP_G); which++) {
        reader r;
        orw_status status = open_reader(encoders, which, &r);
        if (status == ORW_OK) status = add_reader(&r, digests, l);
        close_reader(&r);
        ORW_CALL(status);
    }
    if (l->clip_width <= l->width) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: the tokens of both CLIPs have %d numbers, expected at most %s %d",
                     encoders->folder, l->clip_width, encoders->t5 ? "T5's" : "the transformer's", l->width);
}

static orw_status describe(const layout *l, int tokens, int count, const char *texts, orw_dictionary *description) {
    if (!texts) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", count);
    ORW_CALL(orw_dictionary_set(description, "kind", "prompt_table"));
    ORW_CALL(orw_dictionary_set(description, "prompts", "%d", count));
    ORW_CALL(orw_dictionary_set(description, "tokens", "%d", tokens));
    ORW_CALL(orw_dictionary_set(description, "width", "%d", l->width));
    ORW_CALL(orw_dictionary_set(description, "pooled_width", "%d", l->pooled));
    return orw_dictionary_set(description, "texts", "%s", texts);
}

static orw_status create(const layout *l, int tokens, const orw_prompt_list *list, orw_network **table,
                         float **values) {
    orw_dictionary *description = NULL;
    const size_t row = (size_t)tokens * (size_t)l->width + (size_t)l->pooled;
    ORW_CALL(orw_memory_check(((size_t)list->count + 1) * row * sizeof **values, "the table of prompts"));
    ORW_CALL(orw_dictionary_create(&description));
    char *texts = orw_prompt_list_json(list);
    orw_status status = describe(l, tokens, list->count, texts, description);
    if (status == ORW_OK) status = orw_network_create(description, table);
    free(texts);
    orw_dictionary_destroy(&description);
    ORW_CALL(status);
    *values = orw_network_values(*table);
    return *values ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", list->count);
}

orw_status orw_prompts_prepare(const orw_comm *comm, const orw_text_encoders *encoders, const orw_prompt_list *list,
                               orw_network **table, float **values, char digest[17]) {
    layout l = {.digest = (uint64_t)encoders->t5_tokens};
    *table = NULL;
    *values = NULL;
    for (int i = 0; i < list->count; i++) {
        ORW_CALL(orw_tokenizer_check("a prompt", list->text[i]));
        l.digest = orw_digest(list->text[i], strlen(list->text[i]) + 1, l.digest);
    }
    ORW_CALL(orw_comm_agree(comm, orw_comm_rank(comm) == 0 ? lay_out(encoders, digest, &l) : ORW_OK));
    ORW_CALL(orw_comm_broadcast(comm, &l, sizeof l));
    if (digest) snprintf(digest, 17, "%016" PRIx64, l.digest);
    return orw_comm_agree(comm, create(&l, l.clip_tokens + encoders->t5_tokens, list, table, values));
}

/* ---------------------------------------------------------------- its numbers ----------------------------------- */

typedef struct work {
    const orw_comm *comm;
    const orw_text_encoders *encoders;
    const orw_prompt_list *list;
    size_t rows, clip_tokens, width, row, pooled_width; /* rows: with the empty prompt; row: numbers of one */
    float *embeds, *pooled;                             /* where the next CLIP's numbers of the first prompt go */
    float *t5;                                          /* and T5's */
    int cut[T5 + 1];                                    /* prompts that are too long for each */
} work;

static orw_status tokenize(const work *w, const reader *r, int T, int32_t *tokens, int *cut) {
    for (size_t i = 0; i < w->rows; i++) {
        bool too_long = false;
        ORW_CALL(orw_tokenizer_encode(r->tokenizer, i + 1 < w->rows ? w->list->text[i] : "", T, tokens + i * (size_t)T,
                                      &too_long));
        *cut += too_long;
    }
    return ORW_OK;
}

static orw_status run_clip(work *w, const orw_encoder *clip, const int32_t *tokens) {
    const size_t T = w->clip_tokens, D = (size_t)orw_encoder_text_width(clip);
    orw_tape *tape = NULL;
    orw_progress progress;
    float *hidden = malloc(T * D * sizeof *hidden);
    if (!hidden) return orw_error(ORW_ERR_SYSTEM, "no memory for a prompt");
    orw_status status = orw_tape_create(&tape);
    orw_progress_begin(&progress, "CLIP", 0, (int)w->rows);
    for (size_t i = 0; i < w->rows && status == ORW_OK; i++) {
        status = orw_encoder_text_states(clip, tape, 1, tokens + i * T, w->pooled + i * w->pooled_width, hidden);
        for (size_t t = 0; t < T && status == ORW_OK; t++)
            memcpy(w->embeds + i * w->row + t * w->width, hidden + t * D, D * sizeof *hidden);
        orw_progress_update(&progress, (int)i + 1, "");
    }
    orw_progress_end(&progress);
    w->embeds += D;
    w->pooled += orw_encoder_width(clip);
    orw_tape_destroy(&tape);
    free(hidden);
    return status;
}

/* The first row whose T5 tokens a rank computes. Rank 0, which tells the progress, always has some. */
static size_t first_row(const work *w, int rank) {
    const size_t ranks = (size_t)orw_comm_size(w->comm);
    return (w->rows * (size_t)rank + ranks - 1) / ranks;
}

static orw_status run(work *w, int which) {
    const int T = which == T5 ? w->encoders->t5_tokens : (int)w->clip_tokens, rank = orw_comm_rank(w->comm);
    const size_t first = first_row(w, rank), count = first_row(w, rank + 1) - first;
    reader r;
    if (which == T5 ? count == 0 : rank > 0) return ORW_OK;
    int32_t *tokens = malloc(w->rows * (size_t)T * sizeof *tokens);
    if (!tokens) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu prompts", w->rows);
    orw_status status = open_reader(w->encoders, which, &r);
    if (status == ORW_OK) status = tokenize(w, &r, T, tokens, &w->cut[which]);
    if (status == ORW_OK && r.clip) status = run_clip(w, r.clip, tokens);
    if (status == ORW_OK && r.t5)
        status = orw_t5_encode(r.t5, (int)count, T, tokens + first * (size_t)T, w->t5 + first * w->row, w->row);
    close_reader(&r);
    free(tokens);
    return status;
}

static orw_status exchange(const work *w) {
    const int ranks = orw_comm_size(w->comm), count = w->encoders->t5_tokens * (int)w->width;
    for (int rank = 0; rank < ranks && ranks > 1; rank++)
        for (size_t i = first_row(w, rank); i < first_row(w, rank + 1); i++)
            ORW_MPI(MPI_Bcast(w->t5 + i * w->row, count, MPI_FLOAT, rank, orw_comm_mpi(w->comm)));
    return ORW_OK;
}

static void warn_of_cuts(const work *w) {
    const int clip = w->cut[CLIP_L] > w->cut[CLIP_G] ? w->cut[CLIP_L] : w->cut[CLIP_G];
    char more[64] = "";
    if (w->encoders->t5) snprintf(more, sizeof more, ", %d to T5's %d", w->cut[T5], w->encoders->t5_tokens);
    if (clip || w->cut[T5])
        orw_warn("long prompts are cut: %d of %d to CLIP's %zu tokens%s", clip, w->list->count, w->clip_tokens, more);
}

orw_status orw_prompts_encode(const orw_comm *comm, const orw_text_encoders *encoders, const orw_prompt_list *list,
                              const orw_network *table, float *values) {
    orw_prompts shape;
    ORW_CALL(orw_prompts_of(table, values, &shape));
    work w = {.comm = comm,
              .encoders = encoders,
              .list = list,
              .rows = (size_t)shape.count + 1,
              .clip_tokens = (size_t)(shape.tokens - encoders->t5_tokens),
              .width = (size_t)shape.width,
              .row = (size_t)shape.tokens * (size_t)shape.width,
              .pooled_width = (size_t)shape.pooled_width,
              .embeds = values + (shape.embeds - values),
              .pooled = values + (shape.pooled - values)};
    w.t5 = w.embeds + w.clip_tokens * w.width;
    ORW_CALL(orw_comm_agree(comm, run(&w, CLIP_L)));
    ORW_CALL(orw_comm_agree(comm, run(&w, CLIP_G)));
    ORW_CALL(orw_comm_broadcast(comm, values, orw_network_size(table) * sizeof *values));
    if (encoders->t5) {
        ORW_CALL(orw_comm_agree(comm, run(&w, T5)));
        ORW_CALL(exchange(&w));
    }
    warn_of_cuts(&w);
    return ORW_OK;
}
