#include "scenarios/src/values/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

#include "scenarios/src/text/decode.h"
#include "sim/base/text.h"

struct unit {
    const char *name;
    uint64_t factor;  /* A unit is factor / divisor of the smallest one. */
    uint64_t divisor; /* Only for bits: a byte has eight. */
};

#define KIB UINT64_C(1024)
#define G UINT64_C(1000000000)

static const struct unit duration_units[] = {
    {"d", 86400 * SIM_S, 1}, {"h", 3600 * SIM_S, 1}, {"min", 60 * SIM_S, 1}, {"s", SIM_S, 1},
    {"ms", SIM_MS, 1},       {"us", SIM_US, 1},      {"ns", 1, 1},           {NULL, 0, 0},
};
static const struct unit small_units[] = {
    {"s", 1000 * SIM_S, 1},
    {"ms", 1000 * SIM_MS, 1},
    {"us", 1000 * SIM_US, 1},
    {"ns", 1000, 1},
    {"ps", 1, 1},
    {NULL, 0, 0},
};
static const struct unit size_units[] = {
    {"TiB", KIB *KIB *KIB *KIB, 1},
    {"GiB", KIB *KIB *KIB, 1},
    {"MiB", KIB *KIB, 1},
    {"KiB", KIB, 1},
    {"TB", 1000 * G, 1},
    {"GB", G, 1},
    {"MB", 1000000, 1},
    {"kB", 1000, 1},
    {"B", 1, 1},
    {NULL, 0, 0},
};
static const struct unit rate_units[] = {
    {"TiB/s", KIB *KIB *KIB *KIB, 1},
    {"GiB/s", KIB *KIB *KIB, 1},
    {"MiB/s", KIB *KIB, 1},
    {"KiB/s", KIB, 1},
    {"TB/s", 1000 * G, 1},
    {"GB/s", G, 1},
    {"MB/s", 1000000, 1},
    {"kB/s", 1000, 1},
    {"B/s", 1, 1},
    {"Gbit/s", G, 8},
    {"Mbit/s", 1000000, 8},
    {"kbit/s", 1000, 8},
    {"bit/s", 1, 8},
    {NULL, 0, 0},
};
static const struct unit share_units[] = {
    {"%", 10000, 1}, {"ppm", 1, 1}, {"", 1000000, 1}, {NULL, 0, 0}};
static const struct unit drift_units[] = {
    {"%", 10000000, 1}, {"ppm", 1000, 1}, {"ppb", 1, 1}, {NULL, 0, 0}};
static const struct unit price_units[] = {{"/TB", 1000000, 1}, {"/GB", G, 1}, {NULL, 0, 0}};
static const struct unit dollar_units[] = {{"", G, 1}, {NULL, 0, 0}};
static const struct unit frequency_units[] = {
    {"/s", G, 1}, {"/min", G, 60}, {"/h", G, 3600}, {"/d", G, 86400}, {NULL, 0, 0}};
static const struct unit decimal_units[] = {{"", 1000, 1}, {NULL, 0, 0}};
static const struct unit count_units[] = {{"", 1, 1}, {NULL, 0, 0}};

static const struct class
{
    const char *name; /* With its article. */
    const char *example;
    const struct unit *units;
} classes[] = {
    [UNITS_DURATION] = {"a duration", "a duration such as \"250ms\"", duration_units},
    [UNITS_SMALL] = {"a cost", "a cost such as \"10ps\"", small_units},
    [UNITS_SIZE] = {"a size", "a size such as \"64KiB\"", size_units},
    [UNITS_RATE] = {"a rate", "a rate such as \"25MiB/s\"", rate_units},
    [UNITS_SHARE] = {"a share", "a share such as \"0.5%\" or \"20ppm\"", share_units},
    [UNITS_DRIFT] = {"a drift", "a drift such as \"20ppm\"", drift_units},
    [UNITS_PRICE] = {"a price", "a price such as \"$0.02/GB\"", price_units},
    [UNITS_DOLLARS] = {"a price", "a price such as \"$0.02\"", dollar_units},
    [UNITS_FREQUENCY] = {"a frequency", "a frequency such as \"50/s\"", frequency_units},
    [UNITS_DECIMAL] = {"a number", "a number such as \"2.5\"", decimal_units},
    [UNITS_COUNT] = {"a number", "a whole number", count_units},
};

const char *units_example(enum units_class class)
{
    return classes[class].example;
}

static const char *say(char problem[UNITS_PROBLEM_MAX], const char *format, const char *a,
                       const char *b)
{
    snprintf(problem, UNITS_PROBLEM_MAX, format, a, b);
    return problem;
}

/* A decimal as digits / 10^decimals; false if it has more than 19 digits that matter. */
struct decimal {
    uint64_t digits;
    uint64_t power; /* 10^decimals */
};

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool add_digit(uint64_t *digits, char c)
{
    return !__builtin_mul_overflow(*digits, UINT64_C(10), digits) &&
           !__builtin_add_overflow(*digits, (uint64_t)(c - '0'), digits);
}

/* Where the number ends; NULL if it does not fit. Zeros after the point are not counted until
 * another digit follows them. */
static const char *read_decimal(const char *p, struct decimal *d)
{
    *d = (struct decimal){0, 1};
    for (; is_digit(*p); p++) {
        if (!add_digit(&d->digits, *p)) {
            return NULL;
        }
    }
    if (*p != '.' || !is_digit(p[1])) {
        return p;
    }
    uint64_t zeros = 1;
    for (p++; is_digit(*p); p++) {
        if (*p == '0') {
            if (zeros < UINT64_MAX / 10) {
                zeros *= 10;
            }
            continue;
        }
        if (__builtin_mul_overflow(d->digits, zeros, &d->digits) ||
            __builtin_mul_overflow(d->power, zeros, &d->power) || !add_digit(&d->digits, *p) ||
            __builtin_mul_overflow(d->power, UINT64_C(10), &d->power)) {
            return NULL;
        }
        zeros = 1;
    }
    return p;
}

static uint64_t common_divisor(uint64_t a, uint64_t b)
{
    while (b != 0) {
        const uint64_t rest = a % b;
        a = b;
        b = rest;
    }
    return a;
}

/* Other spellings: of Go, Kubernetes and plain English. */
static const char *const aliases[][2] = {
    {"m", "min"},   {"mins", "min"},     {"minute", "min"},   {"minutes", "min"},
    {"sec", "s"},   {"secs", "s"},       {"second", "s"},     {"seconds", "s"},
    {"msec", "ms"}, {"\xc2\xb5s", "us"}, {"\xce\xbcs", "us"}, {"hr", "h"},
    {"hour", "h"},  {"hours", "h"},      {"day", "d"},        {"days", "d"},
    {"Ki", "KiB"},  {"Mi", "MiB"},       {"Gi", "GiB"},       {"Ti", "TiB"},
    {"bytes", "B"}, {"kbps", "kbit/s"},  {"Mbps", "Mbit/s"},  {"Gbps", "Gbit/s"},
};

/* Letter case does not count, except that b may mean bits and B bytes, and M may mean months. */
static bool is_spelled(const char *name, const char *text, size_t length)
{
    if (strlen(name) != length || strncasecmp(name, text, length) != 0) {
        return false;
    }
    const char *b = strpbrk(name, "bB");
    return (!b || text[b - name] == *b) && !(length == 1 && *text == 'M');
}

static const struct unit *find_unit(const struct unit *units, const char *text, size_t length)
{
    for (size_t i = 0; i < sizeof aliases / sizeof *aliases; i++) {
        if (is_spelled(aliases[i][0], text, length)) {
            return find_unit(units, aliases[i][1], strlen(aliases[i][1]));
        }
    }
    while (units->name && !is_spelled(units->name, text, length)) {
        units++;
    }
    return units->name ? units : NULL;
}

static const char *skip_blanks(const char *text)
{
    while (decode_blank(text)) {
        text += decode_blank(text);
    }
    return text;
}

/* "ns, us, ms, s, min, h or d" */
static const char *list_units(enum units_class class, char list[UNITS_PROBLEM_MAX])
{
    list[0] = '\0';
    for (const struct unit *u = classes[class].units; u->name && u->name[0]; u++) {
        const char *before = !list[0] ? "" : u[1].name && u[1].name[0] ? ", " : " or ";
        sim_append(list, UNITS_PROBLEM_MAX, "%s%s", before, u->name);
    }
    return list;
}

static const char *unit_problem(enum units_class class, const char *unit,
                                char problem[UNITS_PROBLEM_MAX])
{
    char list[UNITS_PROBLEM_MAX];
    if (class == UNITS_COUNT) {
        return say(problem, "%s has no unit%s", "a count", "");
    }
    if (unit[0] == '\0') {
        return say(problem, "%s needs a unit: %s", classes[class].name, list_units(class, list));
    }
    snprintf(problem, UNITS_PROBLEM_MAX, "\"%.12s\" is not a unit of %s: %s", unit,
             classes[class].name, list_units(class, list));
    return problem;
}

/* The unit of the class's values; "" if it has no name. */
static const char *smallest_unit(enum units_class class)
{
    const struct unit *u = classes[class].units;
    while (u->name && (u->factor != 1 || u->divisor != 1)) {
        u++;
    }
    return u->name ? u->name : "";
}

/* One number and its unit; advances *rest beyond them, and beyond the blanks that follow. */
static const char *parse_part(const char **rest, enum units_class class, uint64_t *value,
                              const struct unit **found, char problem[UNITS_PROBLEM_MAX])
{
    const char *text = *rest;
    const char *name = classes[class].name;
    if (class == UNITS_PRICE || class == UNITS_DOLLARS) {
        if (*text != '$') {
            return say(problem, "%s begins with \"$\"%s", name, "");
        }
        text++;
    }
    if (*text == '-') {
        return say(problem, "%s cannot be negative%s", name, "");
    }
    if (!is_digit(*text)) {
        return say(problem, "%s begins with a digit%s", name, "");
    }
    struct decimal d;
    const char *end = read_decimal(text, &d);
    if (!end) {
        return say(problem, "%s with too many digits%s", name, "");
    }
    if (*end == ',' && is_digit(end[1])) {
        return say(problem, "%s has a decimal point, and no comma%s", name, "");
    }
    end = skip_blanks(end);
    size_t length = 0;
    while (end[length] && !is_digit(end[length]) && !decode_blank(end + length)) {
        length++;
    }
    const struct unit *unit = *found = find_unit(classes[class].units, end, length);
    *rest = skip_blanks(end + length);
    if (!unit || (**rest && (class != UNITS_DURATION || !is_digit(**rest)))) {
        return unit_problem(class, end, problem);
    }

    /* value = digits * factor / (power * divisor), reduced first so that it fits if it can. */
    uint64_t factor = unit->factor;
    const uint64_t by_power = common_divisor(factor, d.power);
    factor /= by_power;
    uint64_t below = d.power / by_power;
    const uint64_t by_digits = common_divisor(d.digits, below);
    d.digits /= by_digits;
    below /= by_digits;
    if (below != 1) {
        const char *smallest = smallest_unit(class);
        return *smallest ? say(problem, "%s must be a whole number of %s", name, smallest)
                         : say(problem, "%s has too many decimals%s", name, "");
    }
    if (__builtin_mul_overflow(d.digits, factor, value) || *value / unit->divisor > UNITS_MAX) {
        return say(problem, "%s is too large%s", name, "");
    }
    if (class == UNITS_RATE && *value % unit->divisor != 0) {
        return say(problem, "%s must be a whole number of %s", name, "B/s");
    }
    *value /= unit->divisor;
    return NULL;
}

/* A duration may have several parts, with ever smaller units: "1m30s". */
const char *units_parse(const char *text, enum units_class class, uint64_t *value,
                        char problem[UNITS_PROBLEM_MAX])
{
    uint64_t sum = 0;
    const struct unit *before = NULL;
    text = skip_blanks(text);
    do {
        uint64_t part = 0;
        const struct unit *unit = NULL;
        const char *wrong = parse_part(&text, class, &part, &unit, problem);
        if (wrong) {
            return wrong;
        }
        if (before && unit <= before) {
            return say(problem, "the parts of %s go from large to small units, as in %s",
                       classes[class].name, "1m30s");
        }
        if (part > UNITS_MAX - sum) {
            return say(problem, "%s is too large%s", classes[class].name, "");
        }
        sum += part;
        before = unit;
    } while (*text);
    *value = sum;
    return NULL;
}

const char *units_parse_signed(const char *text, enum units_class class, int64_t *value,
                               char problem[UNITS_PROBLEM_MAX])
{
    const bool negative = *text == '-';
    uint64_t magnitude = 0;
    const bool sign = negative || *text == '+';
    if (sign && text[1] == '-') {
        return say(problem, "%s has one sign at most%s", classes[class].name, "");
    }
    const char *wrong = units_parse(text + (sign ? 1 : 0), class, &magnitude, problem);
    if (!wrong) {
        *value = negative ? -(int64_t)magnitude : (int64_t)magnitude;
    }
    return wrong;
}

const char *units_parse_range(const char *text, enum units_class class, uint64_t *low,
                              uint64_t *high, char problem[UNITS_PROBLEM_MAX])
{
    const char *dots = strstr(text, "..");
    if (!dots) {
        const char *wrong = units_parse(text, class, low, problem);
        *high = *low;
        return wrong;
    }
    char first[64];
    if ((size_t)(dots - text) >= sizeof first) {
        return say(problem, "%s with too many digits%s", classes[class].name, "");
    }
    memcpy(first, text, (size_t)(dots - text));
    first[dots - text] = '\0';
    const char *wrong = units_parse(first, class, low, problem);
    wrong = wrong ? wrong : units_parse(dots + 2, class, high, problem);
    if (!wrong && *low > *high) {
        return say(problem, "the range is reversed: %s is more than %s",
                   units_format(*low, class).text, units_format(*high, class).text);
    }
    return wrong;
}

/* A number with so many decimals, without the zeros at their end. */
static struct units_text format_decimal(const char *before, uint64_t whole, int decimals,
                                        uint64_t fraction, const char *unit)
{
    struct units_text out;
    int used = snprintf(out.text, sizeof out.text, "%s%" PRIu64 ".%0*" PRIu64, before, whole,
                        decimals, fraction);
    while (out.text[used - 1] == '0') {
        used--;
    }
    used -= out.text[used - 1] == '.' ? 1 : 0;
    snprintf(out.text + used, sizeof out.text - (size_t)used, "%s", unit);
    return out;
}

struct units_text units_format(uint64_t value, enum units_class class)
{
    if (class == UNITS_PRICE || class == UNITS_DOLLARS) {
        return format_decimal("$", value / G, 9, value % G, class == UNITS_PRICE ? "/GB" : "");
    }
    if (class == UNITS_DURATION && value == 0) {
        return (struct units_text){"0s"};
    }
    for (const struct unit *u = classes[class].units; u->name; u++) {
        /* At most three decimals, and not less than one of the unit. */
        const uint64_t step =
            u->factor >= 1000 && u->factor % 1000 == 0 ? u->factor / 1000 : u->factor;
        const bool bare = class == UNITS_COUNT || class == UNITS_DECIMAL;
        if (!bare &&
            (u->divisor != 1 || u->name[0] == '\0' || value < u->factor || value % step != 0)) {
            continue;
        }
        return format_decimal("", value / u->factor, 3, value % u->factor / step, u->name);
    }
    return format_decimal("", value, 1, 0, smallest_unit(class));
}

enum units_class units_of_knob(uint32_t type)
{
    switch ((enum sim_knob_type)type) {
    case SIM_KNOB_DURATION:
    case SIM_KNOB_DELAY:
    case SIM_KNOB_OFFSET:
        return UNITS_DURATION;
    case SIM_KNOB_SIZE:
        return UNITS_SIZE;
    case SIM_KNOB_RATE:
        return UNITS_RATE;
    case SIM_KNOB_PRICE:
        return UNITS_PRICE;
    case SIM_KNOB_BYTE_COST:
        return UNITS_SMALL;
    case SIM_KNOB_DRIFT:
    case SIM_KNOB_DEVIATION:
    case SIM_KNOB_DRIFT_RANGE:
        return UNITS_DRIFT;
    case SIM_KNOB_PROBABILITY:
    case SIM_KNOB_SHARE:
    case SIM_KNOB_RATIO:
        return UNITS_SHARE;
    default:
        return UNITS_COUNT;
    }
}
