/* result.c - what is written into a place once it is made: the model, and how good it is. */
#include <stdlib.h>
#include <string.h>

#include "model_file.h"
#include "place.h"

static void digest_text(const orw_place *place, char text[17]) {
    snprintf(text, 17, "%016llx", (unsigned long long)orw_digest(place->identity, strlen(place->identity), 0));
}

orw_status orw_place_finish(const orw_place *place, const char *name, const orw_network *network, const float *values) {
    orw_status status = ORW_OK;
    if (orw_comm_rank(place->comm) == 0) {
        char path[ORW_PATH], digest[17];
        orw_dictionary *about = NULL;
        ORW_TRY(status, orw_place_path(place, name, path, sizeof path), done);
        ORW_TRY(status, orw_dictionary_create(&about), done);
        digest_text(place, digest);
        ORW_TRY(status, orw_dictionary_add(about, place->about), done);
        ORW_TRY(status, orw_dictionary_set(about, "identity", "%s", place->identity), done);
        ORW_TRY(status, orw_dictionary_set(about, "identity.digest", "%s", digest), done);
        const bool given = place->config && orw_config_has(place->config, "base.init");
        status = orw_model_save_or_name(path, network, values, about,
                                        given ? orw_config_raw(place->config, "base.init") : NULL);
    done:
        orw_dictionary_destroy(&about);
    }
    return orw_comm_agree(place->comm, status);
}

static orw_status write_evaluation(const orw_place *place, const orw_column *columns, const double *row) {
    char path[ORW_PATH];
    orw_table *table = NULL;
    orw_status status;
    ORW_TRY(status, orw_place_path(place, "evaluation.h5", path, sizeof path), done);
    ORW_TRY(status, orw_table_create("evaluation", columns, &table), done);
    ORW_TRY(status, orw_table_append(table, row), done);
    status = orw_run_file_make(path, place->about, place->config, 1, (const orw_table *const[]){table});
done:
    orw_table_destroy(&table);
    return status;
}

orw_status orw_place_evaluation(const orw_place *place, const orw_column *columns, const double *row) {
    bool writes = orw_comm_rank(place->comm) == 0;
    return orw_comm_agree(place->comm, writes ? write_evaluation(place, columns, row) : ORW_OK);
}
