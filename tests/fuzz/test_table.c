/* test_table.c - a table in CSV, TSV or NumPy's format, plain, with a column of classes "k", and with types. */
#include "table/columns.h"

#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    char name[PATH_MAX + 16];
    orw_config *config = NULL;
    if (size >= 4 && memmem(data, size, "\211HDF", 4)) return 0; /* test_arrays.c has these */
    snprintf(name, sizeof name, "table:%s", scratch_write("t.csv", data, size));
    fuzz_must(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}),
        "keys");
    for (int pass = 0; pass < 3; pass++) {
        const bool classes = pass == 1;
        orw_dataset *set = NULL;
        fuzz_must(orw_config_set(config, classes ? "data.class=k" : "data.class="), "a key");
        if (pass == 2) fuzz_must(orw_config_set(config, "data.types=auto"), "a key");
        if (fuzz_read(orw_tabular_open(name, config, &set))) {
            const orw_tabular *table = orw_tabular_of(set);
            FILE *out = fopen("/dev/null", "w");
            if (!out) fuzz_fail("/dev/null cannot be opened");
            orw_sheet_print(&(orw_sheet){.columns = table->columns, .count = set->count, .rows = table->rows}, ';', ',',
                            out);
            fclose(out);
            if (classes) fuzz_touch(set->labels, (size_t)set->count);
        }
        orw_dataset_destroy(&set);
    }
    orw_config_destroy(&config);
    return 0;
}
