/* constraint.c - what data.fix asks of one column: bounds, or a list of values. */
#include <float.h>
#include <math.h>
#include <strings.h>

#include "base/local.h"
#include "typed.h"

static orw_status refuse(const orw_column_type *type, const char *found, const char *expected) {
    char text[256] = "";
    orw_column_describe(type, text, sizeof text);
    return orw_error(ORW_ERR_INPUT, "found '%s', expected %s; the column is %s (data.types)", found, expected, text);
}

static orw_status read_number(const orw_column_type *type, const char *text, float *number) {
    double value;
    if (!orw_cell_read(text, ORW_POINT, &value) || fabs(value) > FLT_MAX) return refuse(type, text, "a number");
    *number = (float)value + 0.0f; /* not -0 */
    return ORW_OK;
}

/* Capitals count only where they tell labels apart. */
static orw_status read_label(const orw_column_type *type, const char *text, float *value) {
    ORW_LOCAL(orw_free) char *composed = orw_text_composed(text);
    if (!composed) return orw_error(ORW_ERR_SYSTEM, "no memory for a category");
    for (int exact = 1; exact >= 0; exact--)
        for (int k = 0; k < type->count; k++) {
            *value = type->values[k];
            if ((exact ? strcmp : strcasecmp)(orw_column_label(type, *value), composed) == 0) return ORW_OK;
        }
    return refuse(type, text, "one of its values");
}

static orw_status read_value(const orw_typed_column *column, const char *text, float *value) {
    const orw_column_type *type = &column->type;
    if (type->labels) return read_label(type, text, value);
    ORW_CALL(read_number(type, text, value));
    const bool unseen = type->count && !orw_column_allows(type, *value);
    if (unseen && column->declared) return refuse(type, text, "one of its values");
    if (type->whole && *value != floorf(*value)) return refuse(type, text, "a whole number");
    if (!column->declared && type->min >= 0 && *value < 0) return refuse(type, text, "no negative number");
    if (!column->declared && type->whole && type->min == 0 && type->max == 1 && *value > 1)
        return refuse(type, text, "0 or 1");
    if (unseen) orw_warn("data.fix: %s is not among the levels of column '%s' in the table", text, column->name);
    if (unseen && type->spellings) json_object_set_new(type->spellings, ORW_NUMBER_TEXT(*value), json_string(text));
    return ORW_OK;
}

static orw_status add_values(orw_typed_column *column, const char *list) {
    orw_constraint *asked = &column->constraint;
    if (asked->count) return orw_error(ORW_ERR_INPUT, "is fixed twice, expected one value, or a choice such as A|B");
    for (const char *end = "|"; *end; list = end + 1) {
        float value = 0;
        int at = 0;
        end = orw_text_find_unquoted(list, '|');
        ORW_CALL(read_value(column, orw_text_item(ORW_FORMAT("%.*s", (int)(end - list), list)), &value));
        while (at < asked->count && asked->values[at] < value) at++;
        if (at < asked->count && asked->values[at] == value) continue;
        if (asked->count == ORW_MOST_LEVELS)
            return orw_error(ORW_ERR_INPUT, "expected at most %d values", ORW_MOST_LEVELS);
        memmove(asked->values + at + 1, asked->values + at, (size_t)(asked->count++ - at) * sizeof value);
        asked->values[at] = value;
    }
    return ORW_OK;
}

static orw_status add_bound(orw_typed_column *column, bool upper, const char *text) {
    orw_constraint *asked = &column->constraint;
    float bound = upper ? FLT_MAX : -FLT_MAX;
    if (column->type.labels) return refuse(&column->type, text, "a value and no bound");
    if (strcasecmp(text, upper ? "inf" : "-inf") != 0) ORW_CALL(read_number(&column->type, text, &bound));
    if (upper)
        asked->high = fminf(asked->high, bound);
    else
        asked->low = fmaxf(asked->low, bound);
    return ORW_OK;
}

orw_status orw_constraint_add(orw_typed_column *column, char relation, char *value) {
    char *dots = column->type.labels ? NULL : strstr(value, "..");
    if (column->type.kind == ORW_COLUMN_ID)
        return orw_error(ORW_ERR_INPUT, "is left out as an identifier, expected another type in data.types");
    column->type.constrained = true;
    if (relation != '=') return add_bound(column, relation == '<', value);
    if (!dots || dots[2] == '.') return add_values(column, value);
    *dots = '\0';
    if (*value) ORW_CALL(add_bound(column, false, orw_text_trim(value)));
    return dots[2] || !*value ? add_bound(column, true, orw_text_trim(dots + 2)) : ORW_OK;
}

/* A side without a bound keeps the table's. False: no value is left. */
static bool narrow(orw_column_type *type, const orw_constraint *asked) {
    if (asked->count) {
        memcpy(type->values, asked->values, sizeof type->values);
        type->count = asked->count;
        type->log = type->zeros = false;
        if (type->kind < ORW_COLUMN_LEVELS) type->kind = ORW_COLUMN_LEVELS;
    }
    if (!type->count) {
        if (!isnan(asked->low)) type->min = type->whole ? ceilf(asked->low) : asked->low;
        if (!isnan(asked->high)) type->max = type->whole ? floorf(asked->high) : asked->high;
        return type->min <= type->max;
    }
    int kept = 0;
    for (int k = 0; k < type->count; k++)
        if (!(type->values[k] < asked->low || type->values[k] > asked->high)) type->values[kept++] = type->values[k];
    type->count = kept;
    return kept > 0;
}

/* Further from the range than it is wide. Zero and infinity are the usual ways to lift a bound. */
static bool is_far(const orw_column_type *type, float bound) {
    const float width = type->max - type->min;
    return width > 0 && bound != 0 && fabsf(bound) < FLT_MAX &&
           (bound < type->min - width || bound > type->max + width);
}

orw_status orw_constraint_apply(const orw_table_draft *draft, orw_typed_column *column) {
    const orw_constraint *asked = &column->constraint;
    orw_column_type type = column->type;
    if (!narrow(&type, asked)) {
        const char *bounds = ORW_FORMAT("%s..%s", isnan(asked->low) ? "" : ORW_FORMAT("%.7g", (double)asked->low),
                                        isnan(asked->high) ? "" : ORW_FORMAT("%.7g", (double)asked->high));
        return refuse(&column->type, bounds,
                      asked->count ? "bounds that include its fixed value"
                                   : "LOW..HIGH with a valid value between them");
    }
    if (type.kind == ORW_COLUMN_LEVELS && !column->declared && !asked->count) {
        char *matter = ORW_FORMAT("is taken for levels, so the bounds of data.fix only choose ");
        orw_column_describe_values(&type, matter, ORW_FORMATTED);
        orw_draft_warn_of_guess(draft, column, matter, "real", "allows any number between the bounds");
    }
    const float least = type.count ? type.values[0] : type.min,
                most = type.count ? type.values[type.count - 1] : type.max;
    if (least > column->type.max || most < column->type.min)
        orw_warn("data.fix: column '%s' is held outside the table's range, %.7g..%.7g", column->name,
                 (double)column->type.min, (double)column->type.max);
    else if (is_far(&column->type, least) || is_far(&column->type, most))
        orw_warn("data.fix: column '%s' reaches far beyond the table's range, %.7g..%.7g, where few samples will lie",
                 column->name, (double)column->type.min, (double)column->type.max);
    column->type = type;
    return ORW_OK;
}
