/* settings.c - the keys data.types and data.fix, which are lists of COLUMN=VALUE. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "typed.h"

enum { LONGEST = ORW_MOST_COLUMNS * (ORW_COLUMN_NAME + 25) }; /* bytes: an item for every column */

const orw_option orw_column_type_options[] = {
    {"data.types", ORW_TEXT, "", "", 0, LONGEST, NULL,
     "of a table: auto infers the type of each column, so that samples are valid rows; COLUMN=TYPE, .. also corrects "
     "some (real, integer, log, zeros, levels, category, boolean, id; free: part of no total); empty: all are "
     "unbounded reals",
     ORW_STAGE_DATA},
    {"data.fix", ORW_TEXT, "", "", 0, LONGEST, NULL,
     "of a table: columns that are fixed or bounded, such as age=28, cement=200..400, water<=180; implies data.types = "
     "auto",
     ORW_STAGE_DATA},
    {.key = NULL}};

static const char *setting(const orw_config *config, const char *key) {
    return orw_config_has(config, key) ? orw_config_text(config, key) : "";
}

bool orw_types_are_asked(const orw_config *config) {
    return *setting(config, "data.types") || *setting(config, "data.fix");
}

json_t *orw_types_settings(const orw_config *config) {
    return json_pack("{ss ss}", "data.types", setting(config, "data.types"), "data.fix", setting(config, "data.fix"));
}

orw_status orw_types_check_settings(const orw_config *config, const orw_columns *known, const char *of) {
    for (const orw_option *option = orw_column_type_options; option->key; option++) {
        const char *asked = setting(config, option->key);
        const char *stored = json_string_value(json_object_get(json_object_get(known->json, "settings"), option->key));
        if (*asked && (!stored || (strcmp(asked, stored) != 0 && strcmp(asked, "auto") != 0)))
            return orw_error(
                ORW_ERR_INPUT,
                "%s: found '%s', but the model of %s was trained with '%s'; expected the same, or a new model",
                option->key, asked, of, stored ? stored : "");
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- lists ----------------------------------------- */

typedef orw_status item_handler(orw_typed_column *column, char relation, char *value);

static orw_status handle_item(orw_table_draft *draft, const char *key, char *item, item_handler *handle) {
    char *equals = item + (orw_text_find_unquoted(item, '=') - item);
    int column;
    if (!*equals || equals == item)
        return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected %s", key, item,
                         handle == orw_constraint_add ? "COLUMN=VALUE, COLUMN=LOW..HIGH, COLUMN<=HIGH or COLUMN>=LOW"
                                                      : "auto or COLUMN=TYPE");
    char *sign = strchr("<>", equals[-1]) ? equals - 1 : equals;
    const char relation = *sign;
    *sign = '\0';
    ORW_CALL(orw_draft_find(draft, key, orw_text_item(item), &column));
    const char *origin = ORW_FORMAT("%s: column '%s'", key, draft->names[column]);
    if (draft->place[column] < 0 && handle != orw_constraint_add) return ORW_OK; /* its type does not matter */
    if (draft->place[column] < 0)
        return orw_error(ORW_ERR_INPUT, "%s: is %s, expected a column that is sampled", origin,
                         draft->place[column] == ORW_CLASS ? "data.class"
                                                           : "left out by data.drop, data.columns or data.scores");
    return orw_blame(origin, handle(&draft->typed[draft->place[column]], relation, orw_text_trim(equals + 1)));
}

static orw_status for_each_item(orw_table_draft *draft, const char *key, item_handler *handle) {
    const char *list = setting(draft->config, key);
    while (*list) {
        const char *end = orw_text_find_unquoted(list, ',');
        char *item = orw_text_item(ORW_FORMAT("%.*s", (int)(end - list), list));
        const bool is_auto = handle != orw_constraint_add && strcmp(item, "auto") == 0;
        if (*item && !is_auto) ORW_CALL(handle_item(draft, key, item, handle));
        list = end + (*end == ',');
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- types ----------------------------------------- */

static orw_status declare(orw_typed_column *column, char relation, char *value) {
    orw_column_type *type = &column->type;
    int kinds = 0;
    bool valid = relation == '=' && *value;
    if (column->declared || column->unbound) return orw_error(ORW_ERR_INPUT, "found two types, expected one");
    for (char *rest = orw_text_item(ORW_FORMAT("%s", value)), *word; (word = strsep(&rest, " +"));) {
        const int kind = orw_choice_of(ORW_COLUMN_KINDS, word, strlen(word));
        if (kind >= 0) type->kind = (orw_column_kind)kind;
        kinds += kind >= 0;
        type->log = type->log || strcmp(word, "log") == 0;
        type->zeros = type->zeros || strcmp(word, "zeros") == 0;
        column->unbound = column->unbound || strcmp(word, "free") == 0;
        valid = valid && (!*word || kind >= 0 || orw_is_choice("log|zeros|free", word));
    }
    column->declared = kinds || type->log || type->zeros || !column->unbound;
    if (valid && kinds <= 1 && (type->kind < ORW_COLUMN_LEVELS || !(type->log || type->zeros))) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "found '%s', expected real or integer, which log and zeros may follow, or levels, category, "
                     "boolean, id or free; data.fix takes bounds and values",
                     value);
}

orw_status orw_types_check_word(char *type) {
    orw_typed_column column = {.name = NULL};
    return declare(&column, '=', type);
}

static void inherit(orw_typed_column *column, const orw_columns *known) {
    if (json_object_get(json_object_get(known->json, "omitted"), column->name)) {
        column->type.kind = ORW_COLUMN_ID;
        column->declared = true;
    }
    for (int c = 0; c < known->count; c++) {
        if (strcmp(known->names[c], column->name) != 0) continue;
        column->type = known->types[c];
        column->declared = column->inherited = true;
    }
}

orw_status orw_draft_declare_types(orw_table_draft *draft) {
    if (!draft->known && !orw_types_are_asked(draft->config)) return ORW_OK;
    draft->typed = calloc((size_t)draft->width, sizeof *draft->typed);
    if (!draft->typed) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d columns", draft->path, draft->width);
    if (!draft->known) ORW_CALL(for_each_item(draft, "data.types", declare));
    for (int c = 0; c < draft->width; c++) {
        if (draft->place[c] < 0) continue;
        orw_typed_column *column = &draft->typed[draft->place[c]];
        column->name = draft->names[c];
        column->constraint.low = column->constraint.high = NAN;
        if (draft->known) inherit(column, draft->known);
    }
    return ORW_OK;
}

orw_status orw_draft_constrain(orw_table_draft *draft) {
    if (draft->known) return ORW_OK;
    ORW_CALL(for_each_item(draft, "data.fix", orw_constraint_add));
    for (int c = 0; c < draft->table->set.channels; c++)
        if (draft->typed[c].type.constrained)
            ORW_CALL(orw_blame(ORW_FORMAT("data.fix: column '%s'", draft->typed[c].name),
                               orw_constraint_apply(draft, &draft->typed[c])));
    return ORW_OK;
}
