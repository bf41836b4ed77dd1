/* adapter_names.c - the names that programs give to the tensors of low-rank adapters, as diffusers' names:
 *
 *   diffusers, PEFT   [base_model.model.][transformer.]MODULE.lora_A[.ADAPTER].weight and .lora_B
 *   kohya             lora_unet_MODULE.lora_down.weight and .lora_up, with MODULE's dots as underlines
 *   older diffusers   transformer.MODULE.lora.down.weight and .up
 *
 * and MODULE.alpha in any of them. MODULE is diffusers' name of a layer, or Stability AI's. */
#include "adapters.h"
#include "base/text.h"

#include <string.h>

enum { LONGEST = ORW_LAYER_NAME };

typedef struct words {
    char module[LONGEST];
    char part;             /* 'A', 'B' or, for alpha, 'a' */
    char adapter[LONGEST]; /* PEFT's name of the adapter; "" where there is none */
} words;

/* What stands between ".lora_A" and the end: nothing, or a dot and PEFT's name of the adapter. */
static bool take_adapter(const char *rest, words *w) {
    static const char ending[] = ".weight";
    const size_t length = strlen(rest), tail = strlen(ending);
    if (length < tail || strcmp(rest + length - tail, ending) != 0) return false;
    if (length == tail) return true;
    const size_t name = length - tail - 1;
    if (rest[0] != '.' || name == 0 || name >= LONGEST || memchr(rest + 1, '.', name)) return false;
    memcpy(w->adapter, rest + 1, name);
    w->adapter[name] = '\0';
    return true;
}

static bool split(const char *name, words *w) {
    static const struct {
        const char *mark;
        char part;
        bool peft;
    } kinds[] = {{".lora_A", 'A', true},   {".lora_B", 'B', true},     {".lora_down", 'A', false},
                 {".lora_up", 'B', false}, {".lora.down", 'A', false}, {".lora.up", 'B', false},
                 {".alpha", 'a', false}};
    *w = (words){.part = 0};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        const char *at = strstr(name, kinds[i].mark), *rest = at ? at + strlen(kinds[i].mark) : NULL;
        if (!at || at - name >= LONGEST) continue;
        if (kinds[i].part == 'a' ? *rest != '\0'
            : kinds[i].peft      ? !take_adapter(rest, w)
                                 : strcmp(rest, ".weight") != 0)
            continue;
        memcpy(w->module, name, (size_t)(at - name));
        w->module[at - name] = '\0';
        w->part = kinds[i].part;
        return true;
    }
    return false;
}

/* What trainers and wrappers put before a layer's name, in any order. */
static const char *skip_wrappers(const char *name) {
    static const char *const wrappers[] = {
        "base_model.model.", "transformer.", "unet.", "diffusion_model.", "model.",
        "module.",           "_orig_mod.",   "net.",  "lora_unet_",       "lora_transformer_"};
    for (size_t i = 0; i < sizeof wrappers / sizeof *wrappers;)
        if (begins_with(name, wrappers[i])) {
            name += strlen(wrappers[i]);
            i = 0;
        } else
            i++;
    return name;
}

bool orw_adapter_of_text(const char *name) {
    name = skip_wrappers(name);
    return begins_with(name, "lora_te") || begins_with(name, "text_encoder");
}

/* The module of the base that `given` means, in its own name; false where the base has no such. */
static bool find_module(const orw_network *base, const char *given, char module[LONGEST]) {
    static const char ending[] = ".weight";
    for (int i = 0; i < orw_network_parameter_count(base); i++) {
        const char *name = orw_network_parameter(base, i)->name;
        const size_t length = strlen(name), tail = strlen(ending);
        if (length <= tail || length - tail >= LONGEST || strcmp(name + length - tail, ending) != 0) continue;
        if (orw_same_layer(given, name, length - tail)) {
            memcpy(module, name, length - tail);
            module[length - tail] = '\0';
            return true;
        }
    }
    return false;
}

static orw_status take_alpha(const char *path, const orw_safetensors *file, const char *name,
                             orw_alpha_tensors *alphas) {
    int extents;
    int64_t shape[8], numbers = 1;
    const float *data;
    ORW_CALL(orw_safetensors_get(file, name, &extents, shape, &data));
    for (int i = 0; i < extents; i++) numbers *= shape[i];
    if (numbers != 1) return orw_error(ORW_ERR_INPUT, "%s: tensor %s: expected one number", path, name);
    if (alphas->count++ == 0)
        alphas->alpha = data[0];
    else if (!(alphas->alpha == data[0]))
        return orw_error(ORW_ERR_INPUT, "%s: tensor %s is %g where others *.alpha are %g, expected one alpha", path,
                         name, data[0], alphas->alpha);
    return ORW_OK;
}

/* Adapters of layers that take none here: how many, and the names of the first few. */
typedef struct misfits {
    int count;
    char names[3 * (LONGEST + 2)];
} misfits;

static void add_misfit(misfits *m, const char *module) {
    const size_t used = strlen(m->names);
    if (m->count++ < 3) snprintf(m->names + used, sizeof m->names - used, "%s%s", used ? ", " : "", module);
}

/* An adapter of queries, keys and values in one is three that share A and have a third of B's rows each. */
static orw_status rename_factor(orw_safetensors *file, int i, char part, int count, char modules[3][LONGEST]) {
    char names[3][LONGEST + 64];
    for (int k = 0; k < count; k++)
        snprintf(names[k], sizeof *names, "transformer.%.199s.lora_%c.weight", modules[k], part);
    if (count == 1) return orw_safetensors_rename(file, i, names[0]);
    return orw_stored_triple(file, i, (const char *[]){names[0], names[1], names[2]}, part == 'A');
}

static orw_status take_tensor(orw_safetensors *file, int i, const words *w, const orw_network *base,
                              orw_alpha_tensors *alphas, misfits *unfit) {
    char modules[3][LONGEST];
    const char *given = skip_wrappers(w->module);
    const int count = find_module(base, given, modules[0]) ? 1 : orw_stability_layer(given, modules);
    if (!count) return ORW_OK;
    if (!begins_with(modules[0], "transformer_blocks.") || !strstr(modules[0], ".attn.")) {
        if (w->part == 'B') add_misfit(unfit, given);
        return ORW_OK;
    }
    if (w->part != 'a') return rename_factor(file, i, w->part, count, modules);
    ORW_CALL(take_alpha(file->path, file, orw_safetensors_name(file, i), alphas));
    return orw_safetensors_rename(file, i, NULL);
}

orw_status orw_adapter_names(const char *path, orw_safetensors *file, const orw_network *base,
                             orw_alpha_tensors *alphas) {
    char adapter[LONGEST] = "";
    const char *text = NULL;
    misfits unfit = {0};
    bool first = true;
    *alphas = (orw_alpha_tensors){0};
    for (int i = 0, count = orw_safetensors_count(file); i < count; i++) {
        const char *name = orw_safetensors_name(file, i);
        words w;
        if (!split(name, &w)) continue;
        if (orw_adapter_of_text(name)) {
            text = name;
            ORW_CALL(orw_safetensors_rename(file, i, NULL));
            continue;
        }
        if (w.part != 'a') {
            if (!first && strcmp(adapter, w.adapter) != 0)
                return orw_error(ORW_ERR_INPUT, "%s: tensors of two adapters, '%s' and '%s', expected one", path,
                                 adapter, w.adapter);
            strcpy(adapter, w.adapter);
            first = false;
            alphas->pairs += w.part == 'B';
        }
        orw_unwrap_name(w.module);
        ORW_CALL(take_tensor(file, i, &w, base, alphas, &unfit));
    }
    if (text && first)
        return REFUSE(file, "adapters of text encoders alone, expected the transformer's; extra: %s, ..", text);
    if (!unfit.count) return ORW_OK;
    return REFUSE(
        file,
        "adapters of %d layer%s that cannot be adapted here (%s%s), expected those of the joint attention alone; "
        "merge them into the model (diffusers: fuse_lora) and import that",
        unfit.count, unfit.count == 1 ? "" : "s", unfit.names, unfit.count > 3 ? ", .." : "");
}
