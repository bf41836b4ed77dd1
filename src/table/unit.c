/* unit.c - cells that are a number with a unit or a currency. */
#include <ctype.h>

#include "data/folder.h"
#include "table.h"

/* Bytes of the currency sign that the text begins with, or 0. */
static size_t currency_length(const char *text) {
    static const char *const signs[] = {"$", "€", "£", "¥", "₹"};
    for (size_t k = 0; k < sizeof signs / sizeof *signs; k++)
        if (strncmp(text, signs[k], strlen(signs[k])) == 0) return strlen(signs[k]);
    return 0;
}

/* By its first factor, so that kg/m3 and mm² count. A single letter needs a blank before it. */
static bool is_known(const char *unit, bool apart) {
    static const char more[] =
        "°F|°K|wt%|wt.%|vol%|mol%|at%|ppm|ppb|mL|µL|µl|uL|mM|µM|nM|µg|ug|µs|ns|min|hr|hrs|hour|hours|"
        "day|days|weeks|years|mmol|mbar|hPa|atm|Torr|MW|mW|MJ|Wh|mAh|Ah|Ω|kΩ|MΩ|pF|nF|µF|uF|mH|µH|"
        "kB|MB|GB|px|lbs|oz|mph|USD|EUR|GBP|CHF";
    char factor[ORW_QUANTITY_TEXT];
    size_t length = strcspn(unit, "/*^ 23");
    for (const char *power = unit; power < unit + length; power++)
        if (strncmp(power, "²", strlen("²")) == 0 || strncmp(power, "³", strlen("³")) == 0)
            length = (size_t)(power - unit);
    *(char *)mempcpy(factor, unit, length) = '\0';
    return currency_length(unit) == strlen(unit) || orw_header_is_unit(factor) || orw_is_choice(more, factor) ||
           ((apart || unit[length] == '/') && orw_is_choice("m|s|g|h|t|l|L|M|N|K|C|V|A|W|J|in", factor));
}

/* Bytes of the longest number that the text begins with, or 0. */
static size_t number_length(const char *text) {
    char start[ORW_QUANTITY_TEXT];
    size_t length = (size_t)snprintf(start, sizeof start, "%s", text);
    for (; length > 0; start[--length] = '\0')
        if (isdigit((unsigned char)start[length - 1]) && orw_is_number(start)) break;
    return length;
}

bool orw_quantity_read(const char *cell, orw_quantity *quantity) {
    if (strlen(cell) >= ORW_QUANTITY_TEXT) return false;
    const int sign = *cell == '-' || *cell == '+';
    const int currency = (int)currency_length(cell + sign);
    const char *number = currency ? cell + sign + currency + orw_text_blank(cell + sign + currency) : cell;
    const size_t length = number_length(number);
    const char *unit = number + length + orw_text_blank(number + length);
    const bool padded = number[0] == '0' && isdigit((unsigned char)number[1]);
    const bool begins_well = isalpha((unsigned char)*unit) || (unsigned char)*unit >= 0x80 || strchr("$\"", *unit);
    if (length == 0 || padded || (!currency && (!*unit || !begins_well)) || strpbrk(unit, "_,;|\t")) return false;
    snprintf(quantity->number, sizeof quantity->number, "%.*s%.*s", currency ? sign : 0, cell, (int)length, number);
    snprintf(quantity->unit, sizeof quantity->unit, "%.*s%s", currency, cell + sign, unit);
    quantity->known = currency ? !*unit || *unit == '/' : is_known(unit, unit > number + length);
    return true;
}
