/* folder.c - what is where in a folder of diffusers. */
#include "folder.h"

#include <string.h>
#include <sys/stat.h>

#include "store/pretrained.h"

bool orw_is_folder(const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

static bool join(const char *folder, const char *part, const char *name, char path[ORW_OUTPUT]) {
    return snprintf(path, ORW_OUTPUT, "%s/%s%s%s", folder, part, *part ? "/" : "", name) < ORW_OUTPUT;
}

orw_status orw_folder_find(const char *folder, const char *part, orw_folder_part *where, bool *found) {
    char inside[ORW_OUTPUT];
    *found = join(folder, "", part, inside) && orw_is_folder(inside);
    if (!*found) return ORW_OK;
    ORW_CALL(orw_weights_find(inside, "diffusion_pytorch_model", where->weights));
    if (!*where->weights)
        return orw_error(ORW_ERR_INPUT, "%s/: no diffusion_pytorch_model.safetensors found, expected it or its index",
                         inside);
    if (join(folder, part, "config.json", where->config)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%.200s: its name is too long", folder);
}

bool orw_folder_scheduler(const char *folder, char path[ORW_OUTPUT]) {
    return join(folder, "scheduler", "scheduler_config.json", path) && orw_file_exists(path);
}

bool orw_folder_adapters(const char *folder, char path[ORW_OUTPUT]) {
    /* The last two are not read, but refused with the way to convert them. */
    static const char *const names[] = {"adapter_model.safetensors", "pytorch_lora_weights.safetensors",
                                        "adapter_model.bin", "pytorch_lora_weights.bin"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (join(folder, "", names[i], path) && orw_file_exists(path)) return true;
    return false;
}
