/* category.c - columns of text. While the file is read, texts are numbered in the order in which they appear. */
#include <ctype.h>
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "base/local.h"
#include "data/folder.h"
#include "typed.h"

static bool is_boolean(const char *text) {
    return orw_word_among(text, "true|false");
}

/* True and TRUE are the same value, unlike Co and CO. */
static bool is_same_label(const char *a, const char *b) {
    return (is_boolean(a) ? strcasecmp : strcmp)(a, b) == 0;
}

static bool is_mostly_distinct(const orw_typed_column *column, int rows) {
    enum { FEWEST_ROWS = 10 };
    return column->free_text || (rows >= FEWEST_ROWS && 2 * (int)json_object_size(column->codes) > rows);
}

orw_status orw_draft_put_text(orw_table_draft *draft, int place, const char *cell, int line) {
    orw_typed_column *column = &draft->typed[place];
    const orw_dataset *set = &draft->table->set;
    float *value = &draft->table->rows[(size_t)(set->count - 1) * (size_t)set->channels + (size_t)place];
    orw_draft_put(draft, set->count - 1, place, 0); /* the search for totals takes the column for a constant */
    orw_summary_note(draft, cell, line, !is_mostly_distinct(column, set->count));
    if (column->free_text) return ORW_OK;
    ORW_LOCAL(orw_free) char *text = orw_text_composed(orw_without_guard(cell));
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a category", draft->path);
    const json_t *code = json_object_get(column->codes, text);
    const json_int_t next = (json_int_t)json_object_size(column->codes);
    *value = (float)(code ? json_integer_value(code) : next);
    if (code) return ORW_OK;
    column->free_text = next == ORW_MOST_LEVELS            ? "has more than 256 different texts"
                        : strlen(text) > ORW_LONGEST_LABEL ? "has a text of more than 4000 bytes"
                        : orw_text_flaw(text)              ? "has a text of several lines, or with control characters"
                                                           : NULL;
    if (column->free_text || json_object_set_new(column->codes, text, json_integer(next)) == 0) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a category", draft->path);
}

/* A column's different texts, by their numbers. */
typedef struct vocabulary {
    int count, numbers, booleans, quantities;
    const char *texts[ORW_MOST_LEVELS], *first_word, *first_quantity; /* a word is a text that is no number */
    float values[ORW_MOST_LEVELS];
    bool collide; /* two numbers are the same float32 */
} vocabulary;

static void list_texts(const orw_typed_column *column, orw_decimal mark, vocabulary *found) {
    json_t *codes = column->codes;
    for (void *at = json_object_iter(codes); at; at = json_object_iter_next(codes, at), found->count++) {
        const char *text = found->texts[found->count] = json_object_iter_key(at);
        double value = 0;
        orw_quantity quantity;
        /* Longer codes of a declared category stay text. */
        const bool number = orw_cell_read(text, mark, &value) && fabs(value) <= (column->declared ? 1 << 24 : FLT_MAX);
        found->values[found->count] = number ? (float)value + 0.0f : NAN;
        for (int k = 0; k < found->count; k++) found->collide |= found->values[k] == found->values[found->count];
        found->numbers += number;
        found->booleans += is_boolean(text);
        if (!number && !found->first_word) found->first_word = text;
        if (!number && orw_quantity_read(text, &quantity) && !found->quantities++) found->first_quantity = text;
    }
}

static int compare_texts(const void *a, const void *b) {
    const char *left = *(const char *const *)a, *right = *(const char *const *)b;
    const int order = strcasecmp(left, right);
    return order ? order : strcmp(left, right);
}

/* In alphabetical order, so that false and no are 0. NULL: no memory. */
static json_t *make_labels(const vocabulary *found) {
    const char *sorted[ORW_MOST_LEVELS];
    json_auto_t *labels = json_array();
    memcpy(sorted, found->texts, sizeof sorted);
    qsort(sorted, (size_t)found->count, sizeof *sorted, compare_texts);
    const bool only_true = found->booleans == found->count && strcasecmp(sorted[0], "true") == 0;
    if (only_true && json_array_append_new(labels, json_string("false")) != 0) return NULL;
    for (int k = 0; k < found->count; k++)
        if ((k == 0 || !is_same_label(sorted[k], sorted[k - 1])) &&
            json_array_append_new(labels, json_string(sorted[k])) != 0)
            return NULL;
    return json_incref(labels);
}

/* Of numbers, if any is not written as the table has it. */
static orw_status keep_spellings(orw_typed_column *column, const vocabulary *found, orw_decimal mark) {
    column->labels = json_object();
    for (int k = 0; k < found->count; k++) {
        const char *plain = ORW_NUMBER_TEXT(found->values[k]);
        char *text = ORW_FORMAT("%s", found->texts[k]);
        if (mark == ORW_COMMA) orw_number_swap_marks(text);
        if (json_object_set_new(column->labels, plain, json_string(text)) != 0)
            return orw_error(ORW_ERR_SYSTEM, "no memory for %d categories", found->count);
        if (strcmp(text, plain) != 0) column->type.spellings = column->labels;
    }
    return ORW_OK;
}

static orw_status find_label(const orw_column_type *type, const char *text, float *value) {
    for (size_t k = 0; k < json_array_size(type->labels); k++) {
        *value = (float)k;
        if (is_same_label(text, orw_column_label(type, *value))) return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT, "found '%s', expected one of the categories that the model is trained on",
                     ORW_SHORTENED(text));
}

/* Whether most rows have a text that no other row has. */
static bool is_mostly_unique(const orw_typed_column *column, int rows, const float *x) {
    int uses[ORW_MOST_LEVELS] = {0}, unique = 0;
    if (column->free_text) return true;
    for (int i = 0; i < rows; i++) uses[(int)x[i]]++;
    for (int k = 0; k < ORW_MOST_LEVELS; k++) unique += uses[k] == 1;
    return is_mostly_distinct(column, rows) && 2 * unique > rows;
}

/* Why the column is left out, to follow its name in a sentence; NULL: it is a category. */
static const char *identifier_sign(const orw_typed_column *column, const vocabulary *found, int rows, const float *x) {
    int empty = 0;
    if (orw_header_is_note(column->name)) return "seems to hold notes";
    if (column->free_text) return column->free_text;
    for (int i = 0; i < rows; i++) empty += !*found->texts[(int)x[i]];
    if (2 * empty > rows && (empty == rows || 2 * (found->count - 1) > rows - empty)) return "is empty in most rows";
    return is_mostly_unique(column, rows, x) ? "has another text in most rows" : NULL;
}

/* Numbers that the survey took for codes. */
static void warn_of_codes(const orw_table_draft *draft, const orw_typed_column *column) {
    const orw_survey *survey = &column->survey;
    orw_draft_warn_of_guess(draft, column,
                            ORW_FORMAT("has codes such as %s, and is %s",
                                       *survey->padded ? survey->padded : survey->too_long,
                                       column->type.kind == ORW_COLUMN_ID ? "left out" : "taken for a category"),
                            *survey->padded ? "integer" : "real", "reads them as numbers");
}

static orw_status infer_kind(const orw_table_draft *draft, orw_typed_column *column, const vocabulary *found,
                             const float *x) {
    const int rows = draft->table->set.count;
    const char *sign = identifier_sign(column, found, rows, x);
    const bool notes = sign && !column->free_text && !is_mostly_unique(column, rows, x);
    const bool quantities = found->quantities > 1 && 2 * (found->quantities + found->numbers) > found->count;
    const bool one_unit = quantities && !column->survey.mixed_units;
    column->type.kind = sign ? ORW_COLUMN_ID : ORW_COLUMN_CATEGORY;
    const bool measured = !notes && !orw_header_is_note(column->name) && is_mostly_distinct(column, rows);
    if (one_unit && measured && column->survey.has_odd)
        return orw_error(ORW_ERR_INPUT,
                         "found '%s', expected a number with the unit '%s' in every row; data.drop leaves the column "
                         "out, data.types can make it a category",
                         column->survey.odd, column->survey.first.unit);
    if (one_unit && measured)
        return orw_error(ORW_ERR_INPUT,
                         "found '%s', expected a number without its unit; data.drop leaves the column out, data.types "
                         "can make it real or a category",
                         found->first_quantity);
    if (found->numbers > 1 && 2 * found->numbers > found->count && found->first_word)
        return orw_error(ORW_ERR_INPUT,
                         "found '%s' among numbers, expected a number in every row; data.drop leaves the column out, "
                         "data.types can make it a category",
                         ORW_SHORTENED(found->first_word));
    if (column->survey.digits == rows)
        warn_of_codes(draft, column);
    else if (sign && quantities && column->survey.mixed_units && column->survey.first.known)
        orw_draft_warn_of_guess(
            draft, column,
            ORW_FORMAT("has '%s' beside cells in '%s', and is left out", column->survey.odd, column->survey.first.unit),
            "id", "confirms that; to keep it as numbers, give all its cells one unit");
    else if (sign && column->free_text)
        orw_draft_warn_of_guess(draft, column, ORW_FORMAT("%s, and is left out", sign), "id",
                                "confirms that; a category needs fewer or shorter texts");
    else if (sign)
        orw_draft_warn_of_guess(draft, column, ORW_FORMAT("%s, and is left out", sign), "category", "keeps it");
    else if (quantities)
        orw_draft_warn_of_guess(
            draft, column, ORW_FORMAT("has cells such as '%s', and is taken for a category", found->first_quantity),
            "real", "reads them as numbers, if all have one unit");
    return ORW_OK;
}

/* In lower case, without blanks, and without hyphens or underscores between letters. */
static void simplify(const char *text, char simple[ORW_LONGEST_LABEL + 1]) {
    for (const char *at = text; *at; at++) {
        const bool joins = at > text && strchr("-_", *at) && isalpha((unsigned char)at[1]);
        if (*at != ' ' && !joins) *simple++ = (char)tolower((unsigned char)*at);
    }
    *simple = '\0';
}

/* One letter is added, dropped or replaced, or two are swapped. Names such as "grade A" and "S235" differ on purpose.
 */
static bool is_typo(const char *a, const char *b) {
    if (strlen(a) < 4 || strlen(b) < 4) return false;
    while (*a && *a == *b) a++, b++;
    if (isdigit((unsigned char)*a) || isdigit((unsigned char)*b)) return false;
    if ((*a && strcmp(a + 1, b) == 0) || (*b && strcmp(a, b + 1) == 0)) return true;
    if (strlen(a) < 2 || strlen(b) < 2) return false;
    return (a[1] == b[1] || (a[0] == b[1] && a[1] == b[0])) && strcmp(a + 2, b + 2) == 0;
}

static void warn_of_spellings(const char *path, const char *name, const vocabulary *found, int rows, const float *x) {
    enum { RARER = 10, MOST_SHOWN = 5 };
    char one[ORW_LONGEST_LABEL + 1], other[ORW_LONGEST_LABEL + 1], pairs[ORW_FORMATTED] = "";
    int uses[ORW_MOST_LEVELS] = {0}, shown = 0;
    for (int i = 0; i < rows; i++) uses[(int)x[i]]++;
    for (int k = 0; k < found->count && shown < MOST_SHOWN; k++) {
        simplify(found->texts[k], one);
        for (int j = 0; j < found->count; j++) {
            if (uses[j] < uses[k] + (j >= k) || found->values[j] == found->values[k]) continue;
            simplify(found->texts[j], other);
            const bool rare = uses[k] <= uses[j] / RARER;
            if (strcmp(one, other) == 0 ? !rare && strlen(one) <= 2 : !rare || !is_typo(one, other)) continue;
            orw_append(pairs, sizeof pairs, "%s'%s' beside '%s'", shown++ ? ", " : "", ORW_SHORTENED(found->texts[k]),
                       ORW_SHORTENED(found->texts[j]));
            break;
        }
    }
    if (shown)
        orw_warn("%s: column '%s' has %s, which count as different categories; correct the spelling, or confirm the "
                 "column in data.types",
                 path, name, pairs);
}

orw_status orw_category_finish(const orw_table_draft *draft, orw_typed_column *column, float *x) {
    const int rows = draft->table->set.count;
    orw_column_type *type = &column->type;
    vocabulary found = {0};
    list_texts(column, draft->mark, &found);
    if (!column->declared) ORW_CALL(infer_kind(draft, column, &found, x));
    if (type->kind == ORW_COLUMN_ID) return ORW_OK;
    if (column->free_text || found.count == 0)
        return orw_error(ORW_ERR_INPUT, "expected at most %d categories, each one line of at most %d bytes",
                         ORW_MOST_LEVELS, ORW_LONGEST_LABEL);
    if (!column->inherited && found.numbers == found.count && !found.collide) {
        ORW_CALL(keep_spellings(column, &found, draft->mark));
    } else if (!column->inherited) {
        if (found.booleans == found.count) type->kind = ORW_COLUMN_BOOLEAN;
        type->labels = column->labels = make_labels(&found);
        if (!type->labels) return orw_error(ORW_ERR_SYSTEM, "no memory for %d categories", found.count);
    }
    for (int k = 0; k < found.count && type->labels; k++) ORW_CALL(find_label(type, found.texts[k], &found.values[k]));
    if (type->labels && !column->declared) warn_of_spellings(draft->path, column->name, &found, rows, x);
    for (int i = 0; i < rows; i++) x[i] = found.values[(int)x[i]];
    return ORW_OK;
}
