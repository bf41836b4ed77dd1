/* source.c - the files and folders that stand for a flow in PyTorch, and the network that one of them gives. */
#include <string.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"
#include "base/textfile.h"
#include "model/torch.h"
#include "server.h"

static bool has_text_encoder(const char *folder) {
    const char *path = ORW_FORMAT("%s/model_index.json", orw_home_expand(folder));
    ORW_LOCAL(orw_free) char *index = NULL;
    return access(path, R_OK) == 0 && orw_text_read(path, 1 << 20, &index) == ORW_OK &&
           strstr(index, "\"text_encoder\"");
}

bool orw_is_torch_source(const char *text) {
    const char *colon = strrchr(text, ':');
    const size_t length = colon && !strchr(colon, '/') ? (size_t)(colon - text) : strlen(text);
    return (length > 3 && strncmp(text + length - 3, ".py", 3) == 0) || has_text_encoder(text);
}

orw_status orw_torch_create(const char *source, orw_network **network, float **values) {
    ORW_CALL(orw_torch_open(source));
    ORW_CALL(orw_blame(source, orw_network_create(orw_server_description(), network)));
    *values = orw_network_values(*network);
    return *values ? orw_server_base_values(*values)
                   : orw_error(ORW_ERR_SYSTEM, "%s: no memory for its weights", source);
}

orw_status orw_torch_provenance(const char *source, orw_dictionary *into) {
    ORW_CALL(orw_torch_open(source));
    for (int i = 0; i < orw_dictionary_size(orw_server_description()); i++) {
        const char *key, *value;
        orw_dictionary_at(orw_server_description(), i, &key, &value);
        if (strncmp(key, "about.", strlen("about.")) == 0)
            ORW_CALL(orw_dictionary_set(into, key + strlen("about."), "%s", value));
    }
    return ORW_OK;
}
