/* export.c - `orw export`: run files as text that gnuplot, awk and people read; images as files that all others read.
 */
#include "scenes/scenes.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "base/textfile.h"
#include "rows.h"
#include "table.h"

static const char usage[] =
    "usage: orw export FILE TABLE | --list FILE | --provenance FILE | --band COLUMN FILE... | --last FILE...\n"
    "       orw export --cells FILE | --batch\n"
    "       orw export --images OUT FILE|NAME [--set KEY=VALUE]...\n"
    "       orw export --rows OUT FILE|table:FILE [--set KEY=VALUE]... [--decimal-comma]\n"
    "Tables of run files as text: columns separated by tabs, their names in a first line that starts with #.\n"
    "For a run file may stand (but for --list) a folder of what this has printed of one: TABLE.tsv, provenance.tsv.\n"
    "\n"
    "  FILE TABLE          all rows of one table; of a samples file the table samples: reward, weight, class or "
    "prompt\n"
    "  --list FILE         the tables, with the numbers of rows and columns\n"
    "  --provenance FILE   where a file comes from, one key and value a line (line breaks in values: \\n)\n"
    "  --band COLUMN       mean, deviation and 95 % interval of the mean over several files, row by row\n"
    "    --against NAME    ... at equal values of this column (default update)\n"
    "    --smooth N        ... after a moving mean over the last N rows (default 1: none)\n"
    "  --last              the last row of each file, with run, method, alpha, tau and seed\n"
    "  --table NAME        of --band (default metrics) and --last (default evaluation)\n"
    "  --cells FILE        a table as a spreadsheet has saved it: UTF-8, tabs, no quotes, each row on its line\n"
    "  --batch             many exports in one process: each line of standard input has the arguments of one,\n"
    "                      separated by tabs. Each answer ends with a line of a form feed and its exit status\n"
    "  --images OUT        images of a samples file or of a data set (orw grid --help has their names) as OUT:\n"
    "                      NAME.npy for NumPy; NAME/, PNG files with labels.tsv and captions.tsv; NAME.h5, samples\n"
    "    --set KEY=VALUE   ... brought to data.size=N, data.colour=grey|rgb\n"
    "  --rows OUT          rows or arrays of a samples file with their rewards, or a table as it is read, as OUT:\n"
    "                      NAME.csv, NAME.tsv, NAME.npy, or - to print them\n"
    "    --set KEY=VALUE   ... read by data.drop, data.columns, data.class, data.header, data.decimal\n"
    "    --decimal-comma   ... with decimal commas, and in NAME.csv with semicolons\n";

/* ---------------------------------------------------------------- tables ---------------------------------------- */

/* The same table of samples that are rows; --rows has these. */
static orw_status print_lists(const orw_sheet *sheet) {
    printf("# sample");
    for (int e = 0; e < sheet->extras; e++) printf("\t%s", sheet->extra_names[e]);
    printf("%s\n", sheet->classes ? "\t" ORW_SAMPLES_CLASS : "");
    for (int i = 0; i < sheet->count; i++) {
        printf("%d", i);
        for (int e = 0; e < sheet->extras; e++) printf("\t%s", ORW_SCORE_TEXT(sheet->extra[e][i]));
        if (sheet->classes) printf("\t%.9g", orw_cli_printable(sheet->classes[i]));
        printf("\n");
    }
    return ORW_OK;
}

/* What a samples file says of each of its images. */
static orw_status print_samples(const char *path, const char *name) {
    orw_samples samples;
    if (strcmp(name, "samples") != 0)
        return orw_error(ORW_ERR_INPUT, "%s: a samples file, which has no table '%s', it has samples", path, name);
    ORW_LOCAL(orw_samples_free_rows) orw_sheet *sheet = NULL;
    ORW_CALL(orw_samples_read_rows(path, &sheet));
    if (sheet) return print_lists(sheet);
    ORW_CALL(orw_samples_read(path, &samples));
    const struct {
        const char *name;
        const float *of;
    } columns[] = {
        {"weight", samples.weight}, {ORW_SAMPLES_CLASS, samples.class_of}, {ORW_SAMPLES_PROMPT, samples.prompt}};
    enum { COLUMNS = sizeof columns / sizeof *columns };
    printf("# sample%s", samples.reward ? "\treward" : "");
    for (int c = 0; c < COLUMNS; c++)
        if (columns[c].of) printf("\t%s", columns[c].name);
    printf("\n");
    for (int i = 0; i < samples.count; i++) {
        printf("%d", i);
        if (samples.reward) printf("\t%s", ORW_SCORE_TEXT(samples.reward[i]));
        for (int c = 0; c < COLUMNS; c++)
            if (columns[c].of) printf("\t%.9g", orw_cli_printable(columns[c].of[i]));
        printf("\n");
    }
    orw_samples_free(&samples);
    return ORW_OK;
}

/* Nine digits, and for rewards more where their offset would hide their spread. */
static void print_cell(const cli_table *table, int64_t row, int column) {
    const double *values = table->values + row * table->columns;
    const char *name = table->names[column];
    int digits = 9;
    for (int c = 0; c < table->columns; c++)
        if (strcmp(table->names[c], "reward_sd") == 0 &&
            orw_is_choice("reward|part", ORW_FORMAT("%.*s", (int)strcspn(name, "_"), name)))
            digits = orw_digits_to_show(values[column], values[c], digits);
    printf("%.*g", digits, values[column]);
}

static orw_status print_table(const char *path, const char *name) {
    cli_table table = {0};
    char kind[ORW_STORE_KIND];
    if (!orw_cli_is_folder(path)) {
        ORW_CALL(orw_store_kind(path, kind));
        if (strcmp(kind, "samples") == 0) return print_samples(path, name);
    }
    ORW_CALL(orw_cli_table_read(path, name, &table));
    for (int c = 0; c < table.columns; c++) printf("%s%s", c ? "\t" : "# ", table.names[c]);
    printf("\n");
    for (int64_t r = 0; r < table.rows; r++)
        for (int c = 0; c < table.columns; c++) {
            print_cell(&table, r, c);
            putchar(c + 1 < table.columns ? '\t' : '\n');
        }
    orw_cli_table_free(&table);
    return ORW_OK;
}

/* A run file's contents are data sets "TABLE/COLUMN", table by table. */
static orw_status print_list(const char *path) {
    orw_dictionary *contents = NULL;
    char last[256] = "", kind[ORW_STORE_KIND];
    ORW_CALL(orw_store_kind(path, kind));
    if (strcmp(kind, "run") != 0) return orw_error(ORW_ERR_INPUT, "%s: a %s file, expected a run file", path, kind);
    ORW_CALL(orw_dictionary_create(&contents));
    orw_status status = orw_store_contents(path, contents);
    if (status == ORW_OK) printf("# table\trows\tcolumns\n");
    for (int i = 0; i < orw_dictionary_size(contents) && status == ORW_OK; i++) {
        const char *key, *value;
        char name[256];
        cli_table table = {0};
        orw_dictionary_at(contents, i, &key, &value);
        snprintf(name, sizeof name, "%.*s", (int)strcspn(key, "/@"), key);
        if (strcmp(name, last) == 0) continue;
        strcpy(last, name);
        status = orw_cli_table_name(path, "table", name);
        if (status == ORW_OK) status = orw_cli_table_read(path, name, &table);
        if (status == ORW_OK) printf("%s\t%lld\t%d\n", name, (long long)table.rows, table.columns);
        orw_cli_table_free(&table);
    }
    orw_dictionary_destroy(&contents);
    return status;
}

/* On one line, whatever it holds: text with lines of its own could otherwise pass for other keys. */
static void print_value(const char *value) {
    for (const char *c = value; *c; c++)
        if (*c == '\n')
            printf("\\n");
        else if (*c == '\t')
            printf("\\t");
        else if (*c == '\\')
            printf("\\\\");
        else if ((unsigned char)*c < 0x20 || *c == 0x7f)
            printf("\\x%02x", (unsigned)(unsigned char)*c);
        else
            putchar(*c);
    putchar('\n');
}

static orw_status print_provenance(const char *path) {
    orw_dictionary *texts = NULL;
    ORW_CALL(orw_dictionary_create(&texts));
    orw_status status = orw_cli_provenance(path, texts);
    for (int i = 0; i < orw_dictionary_size(texts) && status == ORW_OK; i++) {
        const char *key, *value;
        orw_dictionary_at(texts, i, &key, &value);
        status = orw_cli_table_name(path, "key", key);
        if (status != ORW_OK) break;
        printf("%s\t", key);
        print_value(value);
    }
    orw_dictionary_destroy(&texts);
    return status;
}

/* Rows keep the numbers of their lines, for the messages of whoever reads them. */
static orw_status print_cells(const char *path) {
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_CALL(orw_text_read(path, 256 << 20, &text));
    orw_rows row;
    int line = 1;
    for (orw_rows_begin(&row, text); orw_rows_next(&row); line++) {
        for (; line < row.line; line++) putchar('\n');
        for (int c = 0; c < row.count; c++) {
            for (const char *at = row.cells[c]; *at; at++) putchar((unsigned char)*at < ' ' ? ' ' : *at);
            putchar(c + 1 < row.count ? '\t' : '\n');
        }
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- last rows ------------------------------------- */

/* The name of a folder, or of the one that a file lies in. */
static void directory_name(const char *path, char *name, size_t capacity) {
    char *whole = realpath(path, NULL), *slash = whole ? strrchr(whole, '/') : NULL;
    if (slash && !orw_cli_is_folder(path)) *slash = '\0';
    const char *start = slash ? strrchr(whole, '/') : NULL;
    snprintf(name, capacity, "%s", start && start[1] ? start + 1 : "-");
    free(whole);
}

static orw_status print_origin(const char *path) {
    static const char *const keys[] = {"run.method", "run.alpha", "run.tau", "run.seed"};
    orw_dictionary *texts = NULL;
    char run[NAME_MAX + 1];
    ORW_CALL(orw_dictionary_create(&texts));
    orw_status status = orw_cli_provenance(path, texts);
    directory_name(path, run, sizeof run);
    if (status == ORW_OK) status = orw_cli_table_name(path, "folder", run);
    for (int k = 0; k < 4 && status == ORW_OK; k++) {
        const char *value = orw_dictionary_get(texts, keys[k]);
        if (value) status = orw_cli_table_name(path, keys[k], value);
    }
    if (status == ORW_OK) printf("%s", run);
    for (int k = 0; k < 4 && status == ORW_OK; k++) {
        const char *value = orw_dictionary_get(texts, keys[k]);
        printf("\t%s", value && *value ? value : "-");
    }
    orw_dictionary_destroy(&texts);
    return status;
}

/* All files must have the first one's columns, or a header would lie. */
static orw_status same_columns(const cli_table *table, const cli_table *first) {
    bool same = table->columns == first->columns;
    for (int c = 0; c < table->columns && same; c++) same = strcmp(table->names[c], first->names[c]) == 0;
    return same ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: has other columns than %s", table->path, first->path);
}

static orw_status print_last(const char *name, int files, char **paths) {
    cli_table first = {0}, table = {0};
    orw_status status = ORW_OK;
    ORW_TRY(status, orw_cli_table_read(paths[0], name, &first), done);
    printf("# run\tmethod\talpha\ttau\tseed");
    for (int c = 0; c < first.columns; c++) printf("\t%s", first.names[c]);
    printf("\n");
    for (int f = 0; f < files; f++) {
        ORW_TRY(status, orw_cli_table_read(paths[f], name, &table), done);
        ORW_TRY(status, same_columns(&table, &first), done);
        if (table.rows == 0) {
            status = orw_error(ORW_ERR_INPUT, "%s: table '%s' has no rows yet", paths[f], name);
            goto done;
        }
        ORW_TRY(status, print_origin(paths[f]), done);
        for (int c = 0; c < table.columns; c++) {
            putchar('\t');
            print_cell(&table, table.rows - 1, c);
        }
        printf("\n");
        orw_cli_table_free(&table);
    }
done:
    orw_cli_table_free(&table);
    orw_cli_table_free(&first);
    return status;
}

/* ---------------------------------------------------------------- images ---------------------------------------- */

static orw_status read_options(const orw_cli_texts *settings, orw_dataset_options *options) {
    const orw_option *const tables[] = {orw_dataset_keys, NULL};
    orw_config *config = NULL;
    ORW_CALL(orw_config_create(&config, tables));
    orw_status status = ORW_OK;
    for (int i = 0; i < settings->count && status == ORW_OK; i++) status = orw_config_set(config, settings->texts[i]);
    if (status == ORW_OK) orw_dataset_configure(config, options);
    orw_config_destroy(&config);
    return status;
}

/* Scenes with what is said of them, which a data set has as tokens. */
static orw_status read_scenes(const char *name, const orw_dataset_options *options, orw_dataset **images) {
    orw_sprites *sprites = NULL;
    orw_scene *scenes = NULL;
    orw_status status = orw_scenes_open(name, NULL, &sprites, images, &scenes);
    if (status == ORW_OK) status = orw_dataset_reshape(options, *images);
    const int count = status == ORW_OK && (*images)->conditions ? (*images)->count : 0;
    if (count) (*images)->captions = calloc((size_t)count, sizeof *(*images)->captions);
    for (int i = 0; i < count && status == ORW_OK; i++) {
        char caption[128];
        orw_caption_text(sprites, &scenes[i].caption, caption, sizeof caption);
        if (!(*images)->captions || !((*images)->captions[i] = strdup(caption)))
            status = orw_error(ORW_ERR_SYSTEM, "%s: no memory for captions", name);
    }
    free(scenes);
    orw_sprites_destroy(&sprites);
    return status;
}

static orw_status export_images(const char *from, const char *to, const orw_cli_texts *settings) {
    orw_dataset *images = NULL;
    orw_dictionary *about = NULL;
    orw_dataset_options options;
    char place[ORW_OUTPUT];
    ORW_CALL(read_options(settings, &options));
    ORW_CALL(orw_cli_images_place(to, from, place));
    orw_status status = orw_cli_is_dataset(from) && orw_cli_is_made_here(from)
                            ? read_scenes(from, &options, &images)
                            : orw_cli_images_read(from, false, &options, &images);
    if (status == ORW_OK) status = orw_dictionary_create(&about);
    if (status == ORW_OK) status = orw_dictionary_set(about, "images", "%s sha256 %s", images->name, images->digest);
    if (status == ORW_OK) status = orw_cli_named(orw_cli_images_write(place, images, about), to);
    if (status == ORW_OK) orw_dataset_tell(images);
    orw_dictionary_destroy(&about);
    orw_dataset_destroy(&images);
    return status;
}

/* ---------------------------------------------------------------- the command ----------------------------------- */

typedef struct request {
    bool list, cells, last, provenance, decimal_comma;
    const char *band, *against, *table, *images, *rows;
    orw_cli_texts settings;
    int smooth;
} request;

/* Of a run that was made again with other settings the older ones lie beside it, as orw-alpha0-seed1.replaced-1: as
 * further seeds they would make an interval of nothing. Files of such runs alone stay. */
static void leave_out_replaced(orw_cli_operands *files) {
    int kept = 0;
    for (int i = 0; i < files->count; i++) kept += strstr(files->words[i], ".replaced-") == NULL;
    if (kept == 0 || kept == files->count) return;
    orw_warn("%d of the %d files are of runs that were replaced (NAME.replaced-N), and are left out",
             files->count - kept, files->count);
    for (int i = kept = 0; i < files->count; i++)
        if (!strstr(files->words[i], ".replaced-")) files->words[kept++] = files->words[i];
    files->count = kept;
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    const request *asked = context;
    int ways = asked->list + asked->cells + asked->last + asked->provenance + (asked->band != NULL) +
               (asked->images != NULL) + (asked->rows != NULL);
    if (ways > 1)
        return orw_error(
            ORW_ERR_INPUT,
            "orw export: expected only one of --list, --cells, --provenance, --band, --last, --images, --rows");
    if (asked->settings.count && !asked->images && !asked->rows)
        return orw_error(ORW_ERR_INPUT, "orw export: --set is for --images and --rows");
    if (asked->decimal_comma && !asked->rows)
        return orw_error(ORW_ERR_INPUT, "orw export: --decimal-comma is for --rows");
    if ((asked->against || asked->smooth) && !asked->band)
        return orw_error(ORW_ERR_INPUT, "orw export: --against and --smooth are for --band");
    if (asked->table && !asked->band && !asked->last)
        return orw_error(ORW_ERR_INPUT,
                         "orw export: --table is for --band and --last; for one file: orw export FILE TABLE");
    orw_cli_operands all = *operands, *files = &all;
    if (asked->band || asked->last) leave_out_replaced(files);
    if (asked->band)
        return orw_cli_band(asked->table ? asked->table : "metrics", asked->band,
                            asked->against ? asked->against : "update", asked->smooth ? asked->smooth : 1, files->count,
                            files->words);
    if (asked->last) return print_last(asked->table ? asked->table : "evaluation", files->count, files->words);
    int expected = ways ? 1 : 2;
    if (files->count != expected)
        return orw_error(ORW_ERR_INPUT, "orw export: %d arguments, expected %s", files->count,
                         expected == 1 ? "one FILE" : "FILE TABLE (--list FILE shows the tables)");
    if (asked->images) return export_images(files->words[0], asked->images, &asked->settings);
    if (asked->rows) return orw_cli_rows_export(files->words[0], asked->rows, &asked->settings, asked->decimal_comma);
    if (asked->cells) return print_cells(files->words[0]);
    if (asked->list) return print_list(files->words[0]);
    if (asked->provenance) return print_provenance(files->words[0]);
    return print_table(files->words[0], files->words[1]);
}

static int export_once(int argc, char **argv) {
    request asked = {0};
    const orw_cli_option options[] = {{"--list", ORW_CLI_SWITCH, &asked.list, 0, 0},
                                      {"--cells", ORW_CLI_SWITCH, &asked.cells, 0, 0},
                                      {"--last", ORW_CLI_SWITCH, &asked.last, 0, 0},
                                      {"--provenance", ORW_CLI_SWITCH, &asked.provenance, 0, 0},
                                      {"--band", ORW_CLI_TEXT, &asked.band, 0, 0},
                                      {"--against", ORW_CLI_TEXT, &asked.against, 0, 0},
                                      {"--table", ORW_CLI_TEXT, &asked.table, 0, 0},
                                      {"--images", ORW_CLI_TEXT, &asked.images, 0, 0},
                                      {"--rows", ORW_CLI_TEXT, &asked.rows, 0, 0},
                                      {"--decimal-comma", ORW_CLI_SWITCH, &asked.decimal_comma, 0, 0},
                                      {"--set", ORW_CLI_TEXTS, &asked.settings, 0, 0},
                                      {"--smooth", ORW_CLI_INT, &asked.smooth, 1, 1 << 20},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 1, INT_MAX, answer, &asked);
}

/* No table holds a form feed, so a reader can tell where an answer ends. */
static int export_batch(char *command) {
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    while (getline(&line, &capacity, stdin) > 0) {
        ORW_LOCAL(orw_free) char **words = calloc(strlen(line) + 3, sizeof *words);
        if (!words) return orw_cli_status(orw_error(ORW_ERR_SYSTEM, "out of memory"));
        int count = 0;
        words[count++] = command;
        line[strcspn(line, "\r\n")] = '\0';
        for (char *rest = line; rest;) words[count++] = strsep(&rest, "\t");
        printf("\f%d\n", export_once(count, words));
        if (fflush(stdout) != 0) break;
    }
    return 0;
}

int orw_cli_export(int argc, char **argv) {
    return argc == 2 && strcmp(argv[1], "--batch") == 0 ? export_batch(argv[0]) : export_once(argc, argv);
}
