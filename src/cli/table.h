/* table.h - a table of a run file in memory, for the commands that print from it (table.c), and bands over several of
 * them (band.c). For a run file may stand a folder with what `orw export` has printed of one (exported.c). */
#ifndef ORW_CLI_TABLE_H
#define ORW_CLI_TABLE_H

#include <math.h>

#include "base/local.h"
#include "cli.h"

typedef struct cli_table {
    char path[ORW_FORMATTED];
    int columns;
    char **names;
    int64_t rows;
    double *values; /* [rows, columns] */
} cli_table;

/* A value as it is printed: the sign that a processor gives a NaN would come out as -nan, which no reader expects. */
static inline double orw_cli_printable(double value) {
    return isnan(value) ? NAN : value;
}

/* A name that has a control character in it is refused: it would move what stands after it into another column or
 * line. `what`: "column" .. */
orw_status orw_cli_table_name(const char *path, const char *what, const char *name);
orw_status orw_cli_table_read(const char *path, const char *name, cli_table *table);
void orw_cli_table_free(cli_table *table);
/* The same from FOLDER/NAME.tsv; what is there when it fails is orw_cli_table_free's. */
orw_status orw_cli_exported_table(const char *folder, const char *name, cli_table *table);
/* A run file's or such a folder's. */
orw_status orw_cli_provenance(const char *path, orw_dictionary *into);
bool orw_cli_is_folder(const char *path);
/* Number of a column; what is not there is refused with the nearest name. */
orw_status orw_cli_table_column(const cli_table *table, const char *name, int *column);

/* orw export --band: `column` against `against` in several files, as mean, deviation and interval over the files. */
orw_status orw_cli_band(const char *table, const char *column, const char *against, int smooth, int files,
                        char **paths);

#endif
