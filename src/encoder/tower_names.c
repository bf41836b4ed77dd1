/* tower_names.c - where in a file a tower stands. */
#include <string.h>

#include "base/local.h"
#include "tower.h"

/* The length of what stands before `end` in a name; -1: it ends otherwise. */
static int before(const char *name, const char *end) {
    const int length = (int)strlen(name) - (int)strlen(end);
    return length >= 0 && strcmp(name + length, end) == 0 && (!length || name[length - 1] == '.') ? length : -1;
}

/* What stands before the tensor `first`: `usual`, unless the file has it elsewhere alone. */
static orw_status find_root(const orw_safetensors *file, const char *usual, const char *first,
                            char root[ORW_TOWER_ROOT]) {
    const char *found = NULL;
    strcpy(root, usual);
    if (orw_safetensors_has(file, ORW_FORMAT("%s%s", usual, first))) return ORW_OK;
    for (int i = 0; i < orw_safetensors_count(file); i++) {
        const char *name = orw_safetensors_name(file, i);
        const int length = before(name, first);
        if (length < 0 || length >= ORW_TOWER_ROOT) continue;
        if (found)
            return orw_error(ORW_ERR_INPUT, "%s: found the tensors %s and %s, expected one tower of their kind",
                             orw_safetensors_file(file, 0), found, name);
        found = name;
        snprintf(root, ORW_TOWER_ROOT, "%.*s", length, name);
    }
    return ORW_OK;
}

static bool has(const orw_safetensors *file, const orw_tower_plan *plan, const char *name) {
    return orw_safetensors_has(file, ORW_FORMAT("%s%s", plan->model, name));
}

orw_status orw_tower_locate(const orw_safetensors *file, orw_tower_plan *plan) {
    if (plan->kind == ORW_ENCODER_DINOV2) return find_root(file, "", "embeddings.cls_token", plan->root);
    const char *usual = plan->reads ? "text_model." : "vision_model.";
    ORW_CALL(find_root(file, usual,
                       plan->reads ? "embeddings.token_embedding.weight" : "embeddings.patch_embedding.weight",
                       plan->root));
    const int length = before(plan->root, usual);
    snprintf(plan->model, sizeof plan->model, "%.*s", length < 0 ? ORW_TOWER_ROOT - 1 : length, plan->root);
    if (plan->reads) return ORW_OK;
    /* A classifier has the settings of both towers, and the weights of one. */
    plan->paired =
        plan->paired && (has(file, plan, "logit_scale") || has(file, plan, "text_model.final_layer_norm.weight"));
    if (plan->kind != ORW_ENCODER_CLIP) return ORW_OK;
    plan->projects = plan->projects || plan->paired || has(file, plan, "visual_projection.weight");
    if (!plan->projects) plan->outputs = plan->width;
    return ORW_OK;
}
