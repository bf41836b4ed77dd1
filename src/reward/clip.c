/* clip.c - how well an image fits a text, by a public image-text model: SigLIP (Zhai et al. 2023), or CLIP (Radford et
 * al. 2021) and what is fine-tuned from it, such as HPSv2 and PickScore. */
#include "clip.h"

#include <inttypes.h>
#include <math.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/tokenizer.h"

#define SCORES  "cosine|probability|contrast|difference"
#define AGAINST "not {}"

const orw_option orw_clip_options[] = {
    {"reward.text", ORW_TEXT, "", "", 0, 0, NULL,
     "what the reward clip wants to see; {} in it stands for a sample's own caption, as does no text at all. "
     "In steering: \"an image of\" a class of the data",
     ORW_STAGE_EVALUATE},
    {"clip.model", ORW_TEXT, "", "siglip-base", 0, 0, NULL,
     "the image-text model: a name that data/fetch knows, or a folder of transformers with a SigLIP or a CLIP",
     ORW_STAGE_EVALUATE},
    {"clip.score", ORW_CHOICE, "", "cosine", 0, 0, SCORES,
     "the cosine of image and text; SigLIP's probability that they belong together; the text's share in a softmax "
     "over it and clip.against; or the paper's reward, that share minus the others'",
     ORW_STAGE_EVALUATE},
    {"clip.against", ORW_TEXT, "", AGAINST, 0, 0, NULL,
     "the other texts of contrast and difference, with a vertical bar between them; {} stands for the wanted text",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

enum { TOWERS = ORW_ENCODER_IMAGES | ORW_ENCODER_TEXTS, LONGEST_CAPTION = 1 << 15 };

/* A text that has been read. Texts with the same tokens are one. */
typedef struct known {
    int T;
    int32_t *tokens; /* [T], behind the vector */
    float vector[];  /* [D], of length 1 */
} known;

typedef struct clip {
    orw_reward_host host;
    const char *text, *against; /* of the host's configuration */
    enum { COSINE, PROBABILITY, CONTRAST, DIFFERENCE } score;
    orw_encoder *encoder;
    orw_tokenizer *tokenizer;
    void *read; /* a tree of `known` */
    bool warned;
} clip;

/* ---------------------------------------------------------------- texts ----------------------------------------- */

/* pattern[length] with `inner` for each {}. Caller frees; NULL: no memory. */
static char *fill_in(const char *pattern, size_t length, const char *inner) {
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out) return NULL;
    for (size_t i = 0; i < length; i++)
        if (pattern[i] == '{' && pattern[i + 1] == '}') {
            fputs(inner, out);
            i++;
        } else
            fputc(pattern[i], out);
    if (fclose(out) == 0) return text;
    free(text);
    return NULL;
}

static const char *next_rival(const char *rival) {
    const char *bar = strchr(rival, '|');
    return bar ? bar + 1 : NULL;
}

static int by_tokens(const void *a, const void *b) {
    const known *x = a, *y = b;
    return memcmp(x->tokens, y->tokens, (size_t)x->T * sizeof *x->tokens);
}

/* Each text goes through the tower once and alone: its bits do not depend on which texts a rank has met. `fresh` joins
 * the tree if it becomes *found. */
static orw_status look_up(clip *c, orw_tape *tape, const char *text, known *fresh, const known **found) {
    bool cut = false;
    ORW_CALL(orw_tokenizer_encode(c->tokenizer, text, fresh->T, fresh->tokens, &cut));
    if (cut && !c->warned) orw_warn("clip: a text is longer than the model's %d tokens: its end is cut", fresh->T);
    c->warned = c->warned || cut;
    known *const *node = tfind(fresh, &c->read, by_tokens);
    if (!node) {
        ORW_CALL(orw_encoder_texts(c->encoder, tape, 1, fresh->tokens, fresh->vector));
        orw_encoder_unit(1, orw_encoder_width(c->encoder), fresh->vector);
        node = tsearch(fresh, &c->read, by_tokens);
    }
    if (!node) return orw_error(ORW_ERR_SYSTEM, "clip: no memory for a text");
    *found = *node;
    return ORW_OK;
}

/* `text` is what fill_in gave. */
static orw_status read_text(clip *c, orw_tape *tape, const char *text, const known **found) {
    const int D = orw_encoder_width(c->encoder), T = orw_encoder_text_tokens(c->encoder);
    known *fresh = text ? malloc(sizeof *fresh + (size_t)D * sizeof(float) + (size_t)T * sizeof(int32_t)) : NULL;
    *found = NULL;
    if (!fresh) return orw_error(ORW_ERR_SYSTEM, "clip: no memory for a text");
    *fresh = (known){.T = T, .tokens = (void *)(fresh->vector + D)};
    const orw_status status = look_up(c, tape, text, fresh, found);
    if (*found != fresh) free(fresh);
    return status;
}

/* ---------------------------------------------------------------- scores ---------------------------------------- */

static double cosine(const clip *c, const float *image, const known *text) {
    double sum = 0;
    for (int d = 0, D = orw_encoder_width(c->encoder); d < D; d++) sum += (double)image[d] * (double)text->vector[d];
    return sum;
}

static double logit(const clip *c, const float *image, const known *text) {
    float scale, bias;
    orw_encoder_similarity(c->encoder, &scale, &bias);
    return exp((double)scale) * cosine(c, image, text) + (double)bias;
}

/* A rival that is the wanted text itself is passed over, so that one list of all classes serves every caption. */
static orw_status contrast(clip *c, orw_tape *tape, const float *image, const char *text, const known *wanted,
                           float *reward) {
    double sum = 1;
    int rivals = 0;
    for (const char *at = c->against; at; at = next_rival(at)) {
        const known *rival;
        char *words = fill_in(at, strcspn(at, "|"), text);
        const orw_status status = read_text(c, tape, words, &rival);
        free(words);
        ORW_CALL(status);
        if (rival == wanted) continue;
        sum += exp(logit(c, image, rival) - logit(c, image, wanted));
        rivals++;
    }
    *reward = (float)(c->score == DIFFERENCE ? 2 / sum - 1 : 1 / sum);
    return rivals ? ORW_OK : orw_error(ORW_ERR_INPUT, "clip.against: found only the wanted text, expected another one");
}

static orw_status score_image(clip *c, orw_tape *tape, const float *image, const char *text, float *reward) {
    const known *wanted;
    ORW_CALL(read_text(c, tape, text, &wanted));
    if (c->score >= CONTRAST) return contrast(c, tape, image, text, wanted, reward);
    *reward = (float)(c->score == COSINE ? cosine(c, image, wanted) : 1 / (1 + exp(-logit(c, image, wanted))));
    return ORW_OK;
}

static orw_status wanted_text(const clip *c, const orw_scored *samples, int i, char **text) {
    char caption[LONGEST_CAPTION], what[64];
    *caption = '\0';
    if (strstr(c->text, "{}")) {
        const size_t at = (size_t)i * (size_t)c->host.condition_width;
        if (samples->conditions)
            ORW_CALL(c->host.caption(c->host.context, samples->conditions + at, caption, sizeof caption));
        snprintf(what, sizeof what, "clip: the caption of image %" PRId64, samples->first + i);
        ORW_CALL(orw_tokenizer_check(what, caption));
    }
    *text = fill_in(c->text, strlen(c->text), caption);
    return ORW_OK;
}

/* Under finetune.relabel a call has one image, once for each text. */
static bool are_copies(const clip *c, const orw_scored *samples) {
    const size_t size = (size_t)c->host.height * (size_t)c->host.width * (size_t)c->host.channels;
    return samples->count > 1 &&
           memcmp(samples->x, samples->x + size, (size_t)(samples->count - 1) * size * sizeof *samples->x) == 0;
}

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    clip *c = self->state;
    const int D = orw_encoder_width(c->encoder);
    const int distinct = are_copies(c, samples) ? 1 : samples->count;
    float *images = malloc(((size_t)distinct * (size_t)D + 1) * sizeof *images);
    if (!images) return orw_error(ORW_ERR_SYSTEM, "clip: no memory for %d images", samples->count);
    orw_status status = orw_encoder_images(c->encoder, tape, distinct, c->host.height, c->host.width, c->host.channels,
                                           samples->x, images);
    if (status == ORW_OK) orw_encoder_unit(distinct, D, images);
    for (int i = 0; i < samples->count && status == ORW_OK; i++) {
        char *text = NULL;
        status = wanted_text(c, samples, i, &text);
        if (status == ORW_OK)
            status = score_image(c, tape, images + (size_t)(i % distinct) * (size_t)D, text, reward + i);
        free(text);
    }
    free(images);
    return status;
}

/* ---------------------------------------------------------------- opening --------------------------------------- */

static orw_status read_keys(const orw_reward_host *host, clip *c) {
    if (!host->config || !orw_config_has(host->config, "clip.model"))
        return orw_error(ORW_ERR_INPUT, "clip: this program lacks its keys, expected one built with ORW_REWARD_TABLES");
    const char *how = orw_config_raw(host->config, "clip.score"), *text = orw_config_raw(host->config, "reward.text");
    *c = (clip){.host = *host, .text = *text ? text : "{}", .against = orw_config_raw(host->config, "clip.against")};
    c->score = orw_choice_of(SCORES, how, strlen(how));
    /* An unset variable of the shell must not turn a text into the captions. */
    ORW_CALL(orw_tokenizer_check("reward.text", orw_config_is_set(host->config, "reward.text") ? text : c->text));
    if (strstr(c->text, "{}") && !host->caption)
        return orw_error(ORW_ERR_INPUT, "clip: the images here have no captions, expected a reward.text%s",
                         *text ? " without {}" : "");
    if (c->score < CONTRAST && orw_config_is_set(host->config, "clip.against") && strcmp(c->against, AGAINST) != 0)
        return orw_error(ORW_ERR_INPUT,
                         "clip.against: given with clip.score = %s, expected clip.score = contrast or difference", how);
    ORW_CALL(orw_tokenizer_check("clip.against", c->against));
    for (const char *at = c->against; at; at = next_rival(at))
        if (strspn(at, " \t") == strcspn(at, "|"))
            return orw_error(ORW_ERR_INPUT, "clip.against: found '%s', expected a text on either side of each |",
                             c->against);
    if (*orw_config_raw(host->config, "clip.model")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "clip.model: empty, expected a model's name or folder");
}

static orw_status check(const orw_reward_host *host, const char *argument) {
    clip unused;
    (void)argument;
    return read_keys(host, &unused);
}

static orw_status load(orw_comm *comm, const orw_reward_host *host, clip *c) {
    ORW_CALL(read_keys(host, c));
    const unsigned towers = orw_towers_in(TOWERS, orw_precision_of(host->config));
    orw_status status = orw_encoder_open(comm, orw_config_raw(host->config, "clip.model"), towers, &c->encoder);
    if (status == ORW_OK) status = orw_tokenizer_of(c->encoder, &c->tokenizer);
    if (status != ORW_OK) return orw_error(status, "clip.model: %s", orw_error_text());
    if (c->score != PROBABILITY || orw_encoder_kind_of(c->encoder) == ORW_ENCODER_SIGLIP) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "clip.score: found probability, which only a SigLIP gives for one text; %s is a CLIP: expected "
                     "cosine or contrast",
                     orw_encoder_folder(c->encoder));
}

static void clear(clip *c) {
    tdestroy(c->read, free);
    orw_tokenizer_destroy(&c->tokenizer);
    orw_encoder_destroy(&c->encoder);
}

orw_status orw_clip_share(orw_comm *comm, const orw_reward_host *host) {
    clip c = {.encoder = NULL};
    const orw_status status = load(comm, host, &c);
    clear(&c);
    return orw_comm_agree(comm, status);
}

static orw_status open_clip(orw_reward *self, const orw_reward_host *host, const char *argument) {
    clip *c = self->state = calloc(1, sizeof *c);
    (void)argument;
    if (!c) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward");
    ORW_CALL(load(NULL, host, c));
    snprintf(self->identity, sizeof self->identity, "%.16s%016" PRIx64, orw_encoder_digest(c->encoder),
             orw_tokenizer_digest(c->tokenizer));
    return ORW_OK;
}

static void close_clip(orw_reward *self) {
    if (self->state) clear(self->state);
    free(self->state);
}

const orw_reward orw_reward_clip = {.name = "clip",
                                    .help = "how well an image fits reward.text, or its caption, by SigLIP or CLIP",
                                    .channels = 1U << 1 | 1U << 3,
                                    .check = check,
                                    .open = open_clip,
                                    .score = score,
                                    .close = close_clip};
