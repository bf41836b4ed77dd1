/* open.c - the data set table:FILE, and its training and test parts in an experiment. */
#include <limits.h>
#include <stdlib.h>

#include "base/config_defaults.h"
#include "base/home.h"
#include "base/local.h"
#include "typed.h"

/* The order of the columns is that in which a reward gets them. */
static void log_table(const orw_tabular *table) {
    enum { SHOWN = 24 };
    const orw_columns *columns = table->columns;
    char names[SHOWN * (ORW_COLUMN_NAME + 16)] = "";
    for (int c = 0; c < columns->count && c < SHOWN; c++)
        orw_append(names, sizeof names, "%s%s%s", c ? ", " : "", columns->names[c],
                   columns->scale[c] == 0 ? " (constant)" : "");
    orw_log("data: %s: %d rows of %d columns: %s%s; %ssha256 %.16s..", table->set.name, table->set.count,
            columns->count, names, columns->count > SHOWN ? ", .." : "",
            table->set.labels ? ORW_FORMAT("%d classes, ", table->set.classes) : "", table->set.digest);
    orw_columns_log_types(columns);
}

static const char *text_of(const orw_columns *columns) {
    return columns->text;
}

static int varying_of(const orw_columns *columns) {
    return columns->varying;
}

static const orw_column_methods methods = {text_of,           varying_of,          orw_columns_standardise,
                                           orw_columns_parse, orw_columns_destroy, log_table};

enum { HELD_OUT = 10, FEWEST_ROWS = 2 * HELD_OUT };

const orw_option orw_tabular_options[] = {
    {"data.columns", ORW_WORDS, "", "", 0, 0, NULL,
     "of a table: the columns that are taken, in this order; empty: all that have a name", ORW_STAGE_DATA},
    {"data.drop", ORW_WORDS, "", "", 0, 0, NULL, "of a table: columns that are left out", ORW_STAGE_DATA},
    {"data.class", ORW_TEXT, "", "", 0, 0, NULL,
     "of a table: the column of classes, which the model is conditioned on; empty: none", ORW_STAGE_DATA},
    {"data.header", ORW_TEXT, "", "auto", 0, 0, NULL,
     "of a table: the line that names the columns, from 1; none: they are called x0, x1, ..; auto: it is looked for",
     ORW_STAGE_DATA},
    {"data.decimal", ORW_CHOICE, "", "auto", 0, 0, "auto|point|comma",
     "of a table: its decimal mark; auto: as its numbers show", ORW_STAGE_DATA},
    {"data.encoding", ORW_TEXT, "", "", 0, 0, NULL,
     "of a table that is neither UTF-8 nor UTF-16 with its mark: its encoding, such as windows-1252 (iconv -l)",
     ORW_INCIDENTAL}, /* results depend on the digest of what is read */
    {"data.scores", ORW_TEXT, "", "", 0, 0, NULL,
     "of a table: a column of results that the reward would give, which a run with finetune.calls starts from; cells "
     "may be empty",
     ORW_STAGE_DATA},
    {.key = NULL}};

bool orw_tabular_is_named(const char *name) {
    const char *rest;
    return orw_dataset_is(name, "table", &rest);
}

static orw_status refuse_changed(const orw_config *config, const orw_option *options, const char *why) {
    for (; options->key; options++)
        if (orw_config_has(config, options->key) && !orw_config_is_default(config, options->key))
            return orw_error(ORW_ERR_INPUT, "%s: found %s, but %s", options->key, orw_config_raw(config, options->key),
                             why);
    return ORW_OK;
}

orw_status orw_tabular_check_keys(const orw_config *config, const char *name) {
    if (orw_tabular_is_named(name)) return ORW_OK;
    const char *why = ORW_FORMAT("%s is no table; expected table:FILE", name);
    if (orw_types_are_asked(config)) ORW_CALL(refuse_changed(config, orw_column_type_options, why));
    return refuse_changed(config, orw_tabular_options, why);
}

/* The first bytes tell the format, whatever the file is called. */
static orw_status read_file(orw_table_draft *draft, const char *inside) {
    char start[40] = "";
    FILE *file = orw_open_plain(draft->path);
    if (!file) return ORW_ERR_INPUT;
    const size_t count = fread(start, 1, sizeof start - 1, file);
    const char *format = orw_format_of(file);
    char block[5] = "";
    const bool behind_block = fseek(file, 512, SEEK_SET) == 0 && fread(block, 1, 4, file) == 4; /* MATLAB's, and ours */
    fclose(file);
    if (count == 0) return orw_error(ORW_ERR_INPUT, "%s: is empty, expected a table", draft->path);
    if (strncmp(start, "\211HDF", 4) == 0 || (behind_block && strcmp(block, "\211HDF") == 0))
        return orw_draft_read_array(draft, true, inside);
    if (inside || strncmp(start, "\223NUMPY", 6) == 0 || strncmp(start, "PK\3\4", 4) == 0)
        return orw_draft_read_array(draft, false, inside);
    const bool is_pickle = start[0] == '\x80' && (uint8_t)start[1] < '\t'; /* not a euro sign in Windows-1252 */
    if (format && (strncmp(start, "PAR1\x15", 5) == 0 || strncmp(start, "MATLAB 5", 8) == 0 || is_pickle ||
                   strncmp(start, "version https", 13) == 0))
        return orw_error(ORW_ERR_INPUT, "%s: is %s, expected CSV, TSV, NumPy or HDF5", draft->path, format);
    return orw_draft_read_text(draft);
}

static const char *score_column(const orw_config *config) {
    const char *name = orw_config_has(config, "data.scores") ? orw_config_text(config, "data.scores") : "";
    return *name ? name : NULL;
}

/* `guesses` and `scored` may be NULL. */
static orw_status open_as(const char *name, const orw_config *config, const orw_columns *known, json_t *guesses,
                          orw_dataset **dataset, orw_score_list *scored) {
    char path[PATH_MAX];
    const char *rest = "", *inside = NULL;
    ORW_LOCAL(orw_draft_clear)
    orw_table_draft draft = {.path = path, .config = config, .guesses = guesses, .score_column = score_column(config)};
    if (known && orw_columns_are_typed(known)) draft.known = known;
    *dataset = NULL;
    if (!orw_dataset_is(name, "table", &rest) || !*rest)
        return orw_error(ORW_ERR_INPUT, "%s: expected table:FILE or table:FILE:/SET", name);
    ORW_CALL(refuse_changed(config, orw_dataset_keys, "the data are a table; expected it for images alone"));
    rest = orw_home_expand(rest);
    for (const char *at = rest; !orw_file_exists(rest) && (at = strstr(at, ":/")); at++) inside = at + 1;
    snprintf(path, sizeof path, "%.*s", (int)(inside ? (size_t)(inside - 1 - rest) : strlen(rest)), rest);
    draft.table = calloc(1, sizeof *draft.table);
    if (draft.table) draft.table->methods = &methods;
    if (!draft.table) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a table", name);
    draft.table->set = (orw_dataset){.height = 1, .width = 1};
    snprintf(draft.table->set.name, sizeof draft.table->set.name, "table:%s", rest + (basename(path) - path));
    ORW_CALL(read_file(&draft, inside));
    ORW_CALL(orw_draft_finish(&draft));
    if (draft.typed)
        ORW_CALL(orw_draft_apply_types(&draft));
    else
        orw_draft_warn(&draft);
    if (scored && draft.score_column) ORW_CALL(orw_draft_list_scores(&draft, scored));
    *dataset = &draft.table->set;
    draft.table = NULL;
    return ORW_OK;
}

orw_status orw_tabular_open(const char *name, const orw_config *config, orw_dataset **dataset) {
    return orw_tabular_open_trained(name, config, NULL, dataset, NULL);
}

/* ---------------------------------------------------------------- in an experiment ------------------------------ */

/* The table is standardised as `other`, which is of what `of` names. `exactly`: it is learnt or compared so. */
static orw_status take_columns(orw_dataset *set, const orw_columns *other, const char *of, bool exactly) {
    orw_tabular *table = (orw_tabular *)set;
    const orw_columns *own = table->columns;
    if (own->count != other->count)
        return orw_error(ORW_ERR_INPUT, "%s: found %d columns, expected the %d of %s", set->name, own->count,
                         other->count, of);
    for (int c = 0; c < own->count; c++) {
        if (strcmp(own->names[c], other->names[c]) != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found column '%s', expected '%s' there, as %s has it (data.columns)",
                             set->name, own->names[c], other->names[c], of);
        if (exactly && other->scale[c] == 0 && (own->scale[c] > 0 || (float)own->mean[c] != (float)other->mean[c]))
            return orw_error(ORW_ERR_INPUT, "%s: found other values in column '%s', expected the constant %g of %s",
                             set->name, own->names[c], other->mean[c], of);
    }
    for (int k = 0; exactly && k < own->classes && k < other->classes; k++)
        if (strcmp(own->class_names[k], other->class_names[k]) != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found the class '%s', expected '%s' there, as %s has it", set->name,
                             own->class_names[k], other->class_names[k], of);
    orw_columns_destroy(&table->columns);
    ORW_CALL(orw_columns_parse(other->text, &table->columns));
    return orw_dataset_seal(set);
}

static bool has_columns(const orw_dataset *set, const orw_columns *columns) {
    return set && strcmp(orw_tabular_of(set)->columns->text, columns->text) == 0;
}

/* Read as a model's columns, only the table that it has learnt gives them again. Replaces the data set if this does. */
static bool reopen_as_trained(const char *name, const orw_config *config, const orw_columns *trained, const char *error,
                              orw_dataset **dataset, orw_score_list *scored) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *earlier = NULL;
    ORW_LOCAL(orw_score_list_clear) orw_score_list list = {0};
    if (open_as(name, config, trained, NULL, &earlier, scored ? &list : NULL) != ORW_OK ||
        !has_columns(earlier, trained))
        return false;
    char *changes = ORW_FORMAT("%s", *dataset ? "have " : "refuse the table: ");
    if (*dataset) orw_columns_describe_changes(orw_tabular_of(*dataset)->columns, trained, changes, ORW_FORMATTED);
    orw_warn("%s: these results keep the schema that their base model was trained with; another --out would %s%s", name,
             changes, error);
    orw_dataset_destroy(dataset);
    *dataset = earlier;
    earlier = NULL;
    if (scored) orw_score_list_clear(scored);
    if (scored) *scored = list;
    list = (orw_score_list){0};
    return true;
}

/* Another version may have guessed other types for the same table and keys. The model and the scores that were paid
 * for depend on those, so they stay. */
orw_status orw_tabular_open_trained(const char *name, const orw_config *config, const orw_columns *trained,
                                    orw_dataset **dataset, orw_score_list *scored) {
    json_auto_t *settings = orw_types_settings(config), *guesses = json_array();
    const orw_status status = open_as(name, config, NULL, guesses, dataset, scored);
    const char *error = ORW_FORMAT("%s", status == ORW_OK ? "" : orw_error_text());
    const bool same_keys = trained && json_equal(settings, json_object_get(trained->json, "settings"));
    if (same_keys && !has_columns(*dataset, trained) &&
        reopen_as_trained(name, config, trained, error, dataset, scored))
        return ORW_OK;
    if (status != ORW_OK) return orw_error(status, "%s", error);
    for (size_t k = 0; k < json_array_size(guesses); k++) orw_warn("%s", json_string_value(json_array_get(guesses, k)));
    return ORW_OK;
}

static orw_status check_learnable(const orw_dataset *set) {
    if (set->count < FEWEST_ROWS)
        return orw_error(ORW_ERR_INPUT, "%s: found %d rows, expected at least %d to learn from", set->name, set->count,
                         FEWEST_ROWS);
    if (orw_tabular_of(set)->columns->varying) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found all rows equal, expected a column that varies%s", set->name,
                     orw_columns_are_typed(orw_tabular_of(set)->columns) ? " under data.fix" : "");
}

static orw_status split(const orw_config *config, orw_images *parts) {
    const char *test = orw_config_text(config, "data.test");
    if (*test) {
        ORW_CALL(orw_blame("data.test",
                           open_as(test, config, orw_tabular_of(parts->train)->columns, NULL, &parts->test, NULL)));
        return take_columns(parts->test, orw_tabular_of(parts->train)->columns, "data.set", false);
    }
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *all = parts->train;
    return orw_dataset_hold_out(all, HELD_OUT, &parts->train, &parts->test);
}

orw_status orw_tabular_load(const orw_config *config, const orw_columns *known, const char *of,
                            const orw_columns *trained, orw_dictionary *about, orw_images *parts) {
    const char *name = orw_config_text(config, "data.set");
    orw_score_list *scored = &parts->scored;
    *parts = (orw_images){0};
    if (known) ORW_CALL(orw_types_check_settings(config, known, of));
    ORW_CALL(known ? open_as(name, config, known, NULL, &parts->train, scored)
                   : orw_tabular_open_trained(name, config, trained, &parts->train, scored));
    ORW_CALL(check_learnable(parts->train));
    if (known) ORW_CALL(take_columns(parts->train, known, of, true));
    orw_dataset_tell(parts->train);
    ORW_CALL(split(config, parts));
    return orw_images_tell(parts, about);
}
