/* survey.c - what the cells of a column look like as text, and how they are read therefore. A number has lost its
 * leading zeros and its unit, so this comes first. */
#include <stdlib.h>

#include "base/local.h"
#include "typed.h"

/* 20240105 does, unlike 210000000000, which reads back from its first digits. */
static bool loses_digits(const char *digits) {
    enum { KEPT = 7 };
    size_t length = strlen(digits);
    while (length > KEPT && digits[length - 1] == '0') length--;
    return length > KEPT && strtod(digits, NULL) > 1 << 24;
}

static orw_status add_number(orw_survey *survey, const char *cell) {
    survey->numbers++;
    survey->zeros += !strpbrk(cell, "123456789");
    if (!cell[strspn(cell, "0123456789")]) {
        survey->digits++;
        if (!*survey->padded && cell[0] == '0' && cell[1]) orw_text_shortened(cell, survey->padded);
        if (!*survey->too_long && loses_digits(cell)) orw_text_shortened(cell, survey->too_long);
    }
    if (!survey->texts) survey->texts = json_object();
    if (json_object_size(survey->texts) > ORW_MOST_LEVELS || json_object_set_new(survey->texts, cell, json_true()) == 0)
        return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "no memory for the cells of a column");
}

/* Returns whether it has the first one's unit. */
static bool add_quantity(orw_survey *survey, const orw_quantity *quantity) {
    if (survey->quantities++ == 0) survey->first = *quantity;
    const bool same = strcmp(quantity->unit, survey->first.unit) == 0;
    survey->first.known = survey->first.known || quantity->known;
    survey->mixed_units = survey->mixed_units || !same;
    return same;
}

orw_status orw_survey_add(orw_survey *survey, const char *cell) {
    orw_quantity quantity;
    survey->cells++;
    if (orw_text_flaw(cell)) return ORW_OK;
    const bool number = orw_is_number_or_percentage(cell);
    const bool fits =
        number ? !strpbrk(cell, "123456789") : orw_quantity_read(cell, &quantity) && add_quantity(survey, &quantity);
    if (!fits && !survey->has_odd) orw_text_shortened(cell, survey->odd);
    survey->has_odd = survey->has_odd || !fits;
    return number ? add_number(survey, cell) : ORW_OK;
}

static bool holds_codes(const orw_survey *survey) {
    const int different = (int)json_object_size(survey->texts);
    const bool repeats = different > 1 && different <= ORW_MOST_LEVELS && 2 * different <= survey->cells;
    return survey->digits == survey->cells && (*survey->padded || (*survey->too_long && repeats));
}

orw_status orw_survey_finish(const orw_table_draft *draft, orw_typed_column *column, bool numeric) {
    const orw_survey *survey = &column->survey;
    /* A number without a unit may have another one, unless it is zero. */
    const bool one_unit = survey->quantities && !survey->mixed_units && survey->numbers == survey->zeros;
    const bool guessed =
        !column->declared && one_unit && survey->first.known && survey->quantities + survey->zeros == survey->cells;
    const bool text = column->inherited  ? column->type.labels != NULL
                      : column->declared ? column->type.kind >= ORW_COLUMN_CATEGORY
                                         : !guessed && (!numeric || holds_codes(survey));
    column->has_unit = one_unit && !text && (column->declared || guessed);
    if (guessed)
        orw_draft_warn_of_guess(draft, column,
                                ORW_FORMAT("is read as numbers, without the unit '%s'", survey->first.unit), "category",
                                "keeps its cells as text");
    if (!text || (column->codes = json_object())) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its categories", draft->path);
}

void orw_survey_warn_of_levels(const orw_table_draft *draft, const orw_typed_column *column) {
    json_t *texts = column->survey.texts;
    for (void *one = json_object_iter(texts); one; one = json_object_iter_next(texts, one))
        for (void *other = json_object_iter_next(texts, one); other; other = json_object_iter_next(texts, other)) {
            const char *a = json_object_iter_key(one), *b = json_object_iter_key(other);
            double x, y;
            if (!orw_cell_read(a, draft->mark, &x) || !orw_cell_read(b, draft->mark, &y)) continue;
            if (x != y || !strpbrk(a, ".,") || !strpbrk(b, ".,")) continue;
            orw_draft_warn_of_guess(draft, column, ORW_FORMAT("has %s and %s, which are the same number", a, b),
                                    "category", "keeps them apart");
            return;
        }
}
