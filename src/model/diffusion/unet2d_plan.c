/* unet2d_plan.c - from the keys of a UNet2DModel's config.json to layers, and parameters under diffusers' names. */
#include "unet2d.h"

#include "base/redact.h"

#include <stdlib.h>
#include <string.h>

#include "model/diffusion.h"

const char *const orw_unet2d_keys[] = {"height",
                                       "width",
                                       "in_channels",
                                       "out_channels",
                                       "block_out_channels",
                                       "down_block_types",
                                       "up_block_types",
                                       "mid_block_type",
                                       "layers_per_block",
                                       "attention_head_dim",
                                       "add_attention",
                                       "attention_names",
                                       "norm_num_groups",
                                       "attn_norm_num_groups",
                                       "norm_eps",
                                       "act_fn",
                                       "dropout",
                                       "downsample_padding",
                                       "downsample_type",
                                       "upsample_type",
                                       "mid_block_scale_factor",
                                       "center_input_sample",
                                       "time_embedding_type",
                                       "time_embedding_dim",
                                       "flip_sin_to_cos",
                                       "freq_shift",
                                       "resnet_time_scale_shift",
                                       "class_embed_type",
                                       "num_classes",
                                       ORW_LABEL_KEYS,
                                       ORW_SCHEDULE_KEYS,
                                       ORW_BLEND_KEY,
                                       NULL};

enum { WIDEST = 8192, NAME = 80 };
enum { PLAIN, ATTENDING, RESAMPLING }; /* types of blocks, in the order of their names below */

/* The way down, or up. */
typedef struct side {
    int type[MOST_LEVELS];
    int resamples; /* blocks with attention change the size by a residual layer */
} side;

typedef struct builder {
    orw_network *network;
    unet2d *u;
    int levels, channels[MOST_LEVELS], residuals, outputs, embedding, classes;
    int head, middle_groups, no_middle, old_names;
    bool middle_attends;
    double middle_divisor;
    side down, up;
    int width;                    /* channels that the last layer gives */
    int skips, skip[MOST_LAYERS]; /* channels of the skip connections that are open */
} builder;

/* ---------------------------------------------------------------- the description ------------------------------- */

/* An integer that config.json may give as null, "none" here: then 0, as is a fallback that means none. */
static orw_status describe_optional(orw_network *network, const orw_dictionary *given, const char *key, int fallback,
                                    int *value) {
    const char *text = orw_dictionary_get(given, key);
    *value = 0;
    if (text ? strcmp(text, "none") == 0 : !fallback) return orw_dictionary_set(network->description, key, "none");
    return orw_describe_int(network, given, key, fallback, 1, 1 << 20, value);
}

static orw_status describe_types(const builder *b, const orw_dictionary *given, const char *key, const char *choices,
                                 int *type) {
    const char *text = orw_dictionary_get(given, key);
    int count = 0;
    for (const char *at = text; at; count++) {
        const size_t length = strcspn(at, ",");
        const int found = orw_choice_of(choices, at, length);
        if (found < 0) return orw_error(ORW_ERR_INPUT, "%s: %.*s found, expected %s", key, (int)length, at, choices);
        if (count < b->levels) type[count] = found;
        at = at[length] ? at + length + 1 : NULL;
    }
    if (count != b->levels)
        return orw_error(ORW_ERR_INPUT, "%s: %d found, expected %d, as block_out_channels has", key, count, b->levels);
    return orw_dictionary_set(b->network->description, key, "%s", text);
}

static orw_status describe_blocks(builder *b, const orw_dictionary *given) {
    orw_network *n = b->network;
    int only;
    double eps, dropout;
    ORW_CALL(orw_describe_ints(n, given, "block_out_channels", "224,448,672,896", 4, WIDEST, MOST_LEVELS, b->channels,
                               &b->levels));
    if (b->levels == 0) return orw_error(ORW_ERR_INPUT, "block_out_channels: empty, expected a number for each level");
    ORW_CALL(describe_types(b, given, "down_block_types", "DownBlock2D|AttnDownBlock2D|ResnetDownsampleBlock2D",
                            b->down.type));
    ORW_CALL(describe_types(b, given, "up_block_types", "UpBlock2D|AttnUpBlock2D|ResnetUpsampleBlock2D", b->up.type));
    ORW_CALL(orw_describe_choice(n, given, "mid_block_type", "UNetMidBlock2D|none", &b->no_middle));
    ORW_CALL(orw_describe_int(n, given, "layers_per_block", 2, 1, MOST_RESIDUALS, &b->residuals));
    ORW_CALL(describe_optional(n, given, "attention_head_dim", 8, &b->head));
    ORW_CALL(orw_describe_bool(n, given, "add_attention", true, &b->middle_attends));
    ORW_CALL(orw_describe_choice(n, given, "attention_names", "to_q|query", &b->old_names));
    ORW_CALL(orw_describe_int(n, given, "norm_num_groups", 32, 1, WIDEST, &b->u->groups));
    ORW_CALL(describe_optional(n, given, "attn_norm_num_groups", 0, &b->middle_groups));
    ORW_CALL(orw_describe_real(n, given, "norm_eps", 1e-5, 1e-12, 1, &eps));
    b->u->eps = (float)eps;
    ORW_CALL(orw_describe_choice(n, given, "act_fn", "silu|swish", &only));
    ORW_CALL(orw_describe_real(n, given, "dropout", 0, 0, 1, &dropout)); /* never applied: v is a function */
    ORW_CALL(orw_describe_int(n, given, "downsample_padding", 1, 0, 1, &b->u->padding));
    ORW_CALL(orw_describe_choice(n, given, "downsample_type", "conv|resnet", &b->down.resamples));
    ORW_CALL(orw_describe_choice(n, given, "upsample_type", "conv|resnet", &b->up.resamples));
    return orw_describe_real(n, given, "mid_block_scale_factor", 1, 1e-3, 1e3, &b->middle_divisor);
}

static orw_status describe_inputs(builder *b, const orw_dictionary *given) {
    orw_network *n = b->network;
    int only, scale_shift;
    ORW_CALL(orw_describe_image(n, given));
    ORW_CALL(orw_describe_int(n, given, "out_channels", n->channels, 1, WIDEST, &b->outputs));
    ORW_CALL(orw_describe_bool(n, given, "center_input_sample", false, &b->u->centres));
    ORW_CALL(orw_describe_choice(n, given, "time_embedding_type", "positional", &only));
    ORW_CALL(describe_optional(n, given, "time_embedding_dim", 0, &b->embedding));
    ORW_CALL(orw_describe_bool(n, given, "flip_sin_to_cos", true, &b->u->cosines_first));
    ORW_CALL(orw_describe_int(n, given, "freq_shift", 0, 0, 1, &b->u->frequency_shift));
    ORW_CALL(orw_describe_choice(n, given, "resnet_time_scale_shift", "default|scale_shift", &scale_shift));
    b->u->scale_shift = scale_shift;
    ORW_CALL(orw_describe_choice(n, given, "class_embed_type", "none", &only));
    return describe_optional(n, given, "num_classes", 0, &b->classes);
}

static orw_status keep_note(orw_network *network, const orw_dictionary *given, const char *key) {
    const char *text = orw_dictionary_get(given, key);
    if (!text) return ORW_OK;
    ORW_LOCAL(orw_free) char *redacted = orw_redact(key, text);
    if (!redacted) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", key);
    return orw_dictionary_set(network->description, key, "%s", redacted);
}

static orw_status check_sizes(const builder *b) {
    const orw_network *n = b->network;
    const int halved = 1 << (b->levels - 1), deepest = b->channels[b->levels - 1];
    if (n->height % halved || n->width % halved)
        return orw_error(ORW_ERR_INPUT, "sample_size: %d x %d found, expected multiples of %d for %d levels", n->height,
                         n->width, halved, b->levels);
    if (b->outputs != n->channels && !(b->u->schedule.learns_variance && b->outputs == 2 * n->channels))
        return orw_error(
            ORW_ERR_INPUT,
            "out_channels: %d found, expected %d as in_channels, or twice that with a learned variance_type",
            b->outputs, n->channels);
    for (int i = 0; i < b->levels; i++)
        if (b->channels[i] % b->u->groups)
            return orw_error(ORW_ERR_INPUT, "norm_num_groups: %d found, expected a divisor of %d channels",
                             b->u->groups, b->channels[i]);
    if (b->middle_groups && deepest % b->middle_groups)
        return orw_error(ORW_ERR_INPUT, "attn_norm_num_groups: %d found, expected a divisor of %d channels",
                         b->middle_groups, deepest);
    return ORW_OK;
}

/* ---------------------------------------------------------------- the layers ------------------------------------ */

/* "down_blocks.1" "resnets" 0 */
typedef struct address {
    const char *block, *list;
    int index;
} address;

static const char *named(char name[NAME], address at, const char *part) {
    snprintf(name, NAME, "%s.%s.%d.%s", at.block, at.list, at.index, part);
    return name;
}

static layer *add_layer(builder *b, layer_kind kind, size_change change) {
    layer *made = &b->u->layer[b->u->layers++];
    *made = (layer){.kind = kind, .change = change, .groups = b->u->groups, .scale = 1, .shortcut = ABSENT};
    return made;
}

static void open_skip(builder *b) {
    b->u->layer[b->u->layers - 1].skips = true;
    b->skip[b->skips++] = b->width;
}

static layer *add_residual(builder *b, address at, int out, size_change change) {
    char name[NAME];
    orw_network *n = b->network;
    layer *l = add_layer(b, RESIDUAL, change);
    l->norm = orw_network_add_norm(n, named(name, at, "norm1"), b->width);
    l->conv = orw_network_add_conv3x3(n, named(name, at, "conv1"), b->width, out, ORW_INIT_UNIFORM);
    l->time = orw_network_add_linear(n, named(name, at, "time_emb_proj"), b->embedding,
                                     b->u->scale_shift ? 2 * out : out, ORW_INIT_UNIFORM);
    l->norm2 = orw_network_add_norm(n, named(name, at, "norm2"), out);
    l->conv2 = orw_network_add_conv3x3(n, named(name, at, "conv2"), out, out, ORW_INIT_UNIFORM);
    if (b->width != out)
        l->shortcut = orw_network_add_conv1x1(n, named(name, at, "conv_shortcut"), b->width, out, 4, ORW_INIT_UNIFORM);
    b->width = out;
    return l;
}

/* groups 0: without a norm. */
static layer *add_attention(builder *b, address at, int groups) {
    static const char *const parts[2][4] = {{"to_q", "to_k", "to_v", "to_out.0"},
                                            {"query", "key", "value", "proj_attn"}};
    const char *const *part = parts[b->old_names];
    char name[NAME];
    orw_network *n = b->network;
    layer *l = add_layer(b, ATTENTION, KEEP_SIZE);
    const int head = b->head ? b->head : b->width;
    if (head > b->width)
        n->status =
            orw_error(ORW_ERR_INPUT, "attention_head_dim: %d found, expected at most %d channels", head, b->width);
    l->heads = b->width / head;
    l->groups = groups;
    l->norm = groups ? orw_network_add_norm(n, named(name, at, "group_norm"), b->width) : ABSENT;
    for (int i = 0; i < 3; i++)
        l->qkv[i] = orw_network_add_linear(n, named(name, at, part[i]), b->width, l->heads * head, ORW_INIT_UNIFORM);
    l->out = orw_network_add_linear(n, named(name, at, part[3]), l->heads * head, b->width, ORW_INIT_UNIFORM);
    return l;
}

static void add_convolution(builder *b, const char *name, int out, size_change change) {
    add_layer(b, CONVOLUTION, change)->conv =
        orw_network_add_conv3x3(b->network, name, b->width, out, ORW_INIT_UNIFORM);
    b->width = out;
}

static void add_block(builder *b, bool up, int i) {
    const side *s = up ? &b->up : &b->down;
    char block[32], name[NAME];
    snprintf(block, sizeof block, "%s_blocks.%d", up ? "up" : "down", i);
    for (int j = 0; j < b->residuals + up; j++) {
        if (up) b->width += b->skip[--b->skips];
        add_residual(b, (address){block, "resnets", j}, b->channels[up ? b->levels - 1 - i : i], KEEP_SIZE)->joins = up;
        if (s->type[i] == ATTENDING) add_attention(b, (address){block, "attentions", j}, b->u->groups);
        if (!up) open_skip(b);
    }
    if (i == b->levels - 1) return;
    const address at = {block, up ? "upsamplers" : "downsamplers", 0};
    if (s->type[i] == RESAMPLING || (s->type[i] == ATTENDING && s->resamples))
        add_residual(b, at, b->width, up ? DOUBLE : HALVE);
    else
        add_convolution(b, named(name, at, "conv"), b->width, up ? DOUBLE : HALVE);
    if (!up) open_skip(b);
}

static void add_middle(builder *b) {
    const float scale = (float)(1 / b->middle_divisor);
    const int groups = b->middle_groups || b->u->scale_shift ? b->middle_groups : b->u->groups;
    add_residual(b, (address){"mid_block", "resnets", 0}, b->width, KEEP_SIZE)->scale = scale;
    if (b->middle_attends) add_attention(b, (address){"mid_block", "attentions", 0}, groups)->scale = scale;
    add_residual(b, (address){"mid_block", "resnets", 1}, b->width, KEEP_SIZE)->scale = scale;
}

orw_status orw_unet2d_build(orw_network *network, const orw_dictionary *given) {
    unet2d *u = network->plan = calloc(1, sizeof *u);
    if (!u) return orw_error(ORW_ERR_SYSTEM, "no memory for a network");
    builder b = {.network = network, .u = u};
    ORW_CALL(describe_inputs(&b, given));
    ORW_CALL(describe_blocks(&b, given));
    ORW_CALL(orw_schedule_describe(network, given, &u->schedule));
    network->schedule = &u->schedule;
    ORW_CALL(keep_note(network, given, ORW_NOTE_SCHEDULER));
    ORW_CALL(keep_note(network, given, ORW_NOTE_PIPELINE));
    ORW_CALL(check_sizes(&b));
    network->outputs = b.width = network->channels;
    network->condition_width = b.classes > 0;
    network->condition_values = b.classes;
    u->features = b.channels[0];
    if (!b.embedding) b.embedding = 4 * u->features;

    add_convolution(&b, "conv_in", b.channels[0], KEEP_SIZE);
    open_skip(&b);
    u->time_in = orw_network_add_linear(network, "time_embedding.linear_1", u->features, b.embedding, ORW_INIT_UNIFORM);
    u->time_out =
        orw_network_add_linear(network, "time_embedding.linear_2", b.embedding, b.embedding, ORW_INIT_UNIFORM);
    ORW_CALL(orw_labels_add(network, given, "class_embedding", b.embedding, &u->labels));
    for (int i = 0; i < b.levels; i++) add_block(&b, false, i);
    if (!b.no_middle) add_middle(&b);
    for (int i = 0; i < b.levels; i++) add_block(&b, true, i);
    u->norm_out = orw_network_add_norm(network, "conv_norm_out", b.width);
    u->conv_out = orw_network_add_conv3x3(network, "conv_out", b.width, b.outputs, ORW_INIT_UNIFORM);
    return orw_blend_add_reference(network, given);
}

void orw_unet2d_destroy(void *plan) {
    free(((unet2d *)plan)->schedule.log_ratio);
    free(plan);
}
