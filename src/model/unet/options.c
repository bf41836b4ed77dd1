/* options.c - the configuration's keys for the flow's network, and the description that they mean for given images. */
#include "model/model.h"

#include <string.h>

/* What TorchCFM's description calls it, and the key with its type, unit, default, range and help. */
#define KEYS(_)                                                                                                        \
    _(num_channels, "model.channels", ORW_INT, "channels", "32", 1, 16384,                                             \
      "Channels at multiplier 1 and width of the time features.")                                                      \
    _(fold, "model.fold", ORW_INT, "pixels", "1", 1, 16,                                                               \
      "Side of the blocks of pixels that become channels of the first and the last convolution; 1: TorchCFM's "        \
      "network.")                                                                                                      \
    _(channel_mult, "model.multipliers", ORW_REALS, "", "", 0.01, 1024,                                                \
      "Channels of each level as a multiple of model.channels; empty: TorchCFM's list for the images' width.")         \
    _(num_res_blocks, "model.blocks", ORW_INT, "blocks", "1", 1, 64,                                                   \
      "Residual blocks per level on the way down (one more on the way up).")                                           \
    _(attention_resolutions, "model.attention_resolutions", ORW_INTS, "", "16", 1, 4096,                               \
      "Attention where the downsampling factor is width div one of these, as in TorchCFM, and always in the middle.")  \
    _(num_heads, "model.heads", ORW_INT, "heads", "1", 1, 4096, "Attention heads, where model.head_channels is -1.")   \
    _(num_head_channels, "model.head_channels", ORW_INT, "channels", "-1", -1, 4096,                                   \
      "Width of an attention head; -1: use model.heads.")                                                              \
    _(num_heads_upsample, "model.heads_upsample", ORW_INT, "heads", "-1", -1, 4096,                                    \
      "Attention heads on the way up; -1: as model.heads.")                                                            \
    _(groups, "model.groups", ORW_INT, "groups", "32", 1, 4096,                                                        \
      "Groups of the group norms (TorchCFM: 32; with as many groups as channels a level is blind to time).")           \
    _(use_scale_shift_norm, "model.scale_shift", ORW_BOOL, "", "false", 0, 0,                                          \
      "Time scales and shifts the second norm instead of being added.")                                                \
    _(resblock_updown, "model.updown", ORW_BOOL, "", "false", 0, 0,                                                    \
      "Residual blocks change the size instead of plain convolutions.")                                                \
    _(use_new_attention_order, "model.new_attention_order", ORW_BOOL, "", "false", 0, 0,                               \
      "Order of the qkv channels: all q, all k, all v instead of head by head.")                                       \
    _(num_classes, "model.classes", ORW_INT, "classes", "0", 0, 1 << 20,                                               \
      "Number of labels the network is conditioned on; 0: none.")
#define OPTION(described, key, type, unit, preset, minimum, maximum, help)                                             \
    {key, type, unit, preset, minimum, maximum, NULL, help, ORW_STAGE_BASE},
#define COPIED(described, key, ...) {#described, key},
const orw_option orw_model_options[] = {KEYS(OPTION){.key = NULL}};

/* The key for the description's name that `text` begins with; NULL: it begins with none. */
static const char *key_at(const char *text, size_t *length) {
    static const char *const named[][2] = {KEYS(COPIED)};
    *length = strspn(text, "abcdefghijklmnopqrstuvwxyz_");
    for (size_t i = 0; i < sizeof named / sizeof *named; i++)
        if (strlen(named[i][0]) == *length && strncmp(text, named[i][0], *length) == 0) return named[i][1];
    return NULL;
}

void orw_model_name_keys(const char *text, char *told, size_t capacity) {
    size_t used = 0, length;
    for (const char *at = text; *at && used + 1 < capacity; at += length) {
        const char *key = key_at(at, &length);
        /* "groups" may be a word like others, but not where the text begins. */
        if (key && at != text && !memchr(at, '_', length)) key = NULL;
        if (length == 0) length = 1;
        used += (size_t)snprintf(told + used, capacity - used, "%.*s", key ? (int)strlen(key) : (int)length,
                                 key ? key : at);
    }
    told[used < capacity ? used : capacity - 1] = '\0';
}

orw_status orw_model_describe(const orw_config *config, int height, int width, int channels,
                              orw_dictionary *description) {
    static const char *const copied[][2] = {KEYS(COPIED)};
    ORW_CALL(orw_dictionary_set(description, "kind", "unet"));
    ORW_CALL(orw_dictionary_set(description, "height", "%d", height));
    ORW_CALL(orw_dictionary_set(description, "width", "%d", width));
    ORW_CALL(orw_dictionary_set(description, "in_channels", "%d", channels));
    for (size_t i = 0; i < sizeof copied / sizeof *copied; i++)
        ORW_CALL(orw_dictionary_set(description, copied[i][0], "%s", orw_config_raw(config, copied[i][1])));
    return orw_dictionary_set(description, "class_cond", "%s",
                              orw_config_int(config, "model.classes") ? "true" : "false");
}
