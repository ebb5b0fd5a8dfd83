/* Reads a table of round-trip times. */
#include <ctype.h>
#include <strings.h>

#include "scenarios/src/text/csv.h"
#include "scenarios/src/values/regions.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"

struct table {
    struct regions *regions;
    struct regions_problem *problem;
    struct csv csv;
    const char *heading; /* Of the times. */
    const char *unit;    /* Of numbers without one; NULL if the heading is unclear. */
};

#define FAIL(t, ...)                                                                               \
    ((t)->problem->line = (t)->csv.line, SIM_APPEND((t)->problem->message, __VA_ARGS__), false)

static bool is_absent(const char *cell)
{
    return !*cell || strcmp(cell, "-") == 0 || strcasecmp(cell, "n/a") == 0 ||
           strcasecmp(cell, "na") == 0;
}

static bool is_time(const char *cell)
{
    return isdigit((unsigned char)*cell) &&
           (cell[strspn(cell, "0123456789., ")] == '\0' || !strchr(cell, '-'));
}

/* "18.000us": such times have thousands more often than they have decimals. */
static bool may_have_thousands(const char *text)
{
    const size_t whole = strspn(text, "0123456789");
    if (*text == '0' || whole > 3 || !strspn(text + whole, ".,") ||
        strspn(text + whole + 1, "0123456789") != 3) {
        return false;
    }
    char one[64] = "";
    char problem[UNITS_PROBLEM_MAX];
    uint64_t unit_ns = 0;
    SIM_APPEND(one, "1%s", text + whole + 4);
    return !units_parse(one, UNITS_DURATION, &unit_ns, problem) && unit_ns < SIM_MS;
}

static bool read_time(struct table *t, const char *cell, uint64_t *time_ns)
{
    char text[64] = "";
    char problem[UNITS_PROBLEM_MAX];
    const char *unit = cell[strspn(cell, "0123456789.,")] ? "" : t->unit;
    if (!unit) {
        return FAIL(t, "the heading \"%.40s\" has no clear unit; write (ns), (us), (ms) or (s)",
                    t->heading);
    }
    SIM_APPEND(text, "%.40s%s", cell, unit);
    if (t->csv.separator != ',' && may_have_thousands(text)) {
        return FAIL(t,
                    "the %s in \"%.40s\" is ambiguous; write the time without a thousands "
                    "separator or decimals",
                    strchr(text, ',') ? "comma" : "point", cell);
    }
    char *comma = strchr(text, ',');
    if (comma && (strchr(text, '.') || (t->csv.separator == ',' && text[0] != '0' &&
                                        strspn(comma + 1, "0123456789") == 3))) {
        return FAIL(
            t,
            "the comma in \"%.40s\" is ambiguous; use a decimal point, and no thousands separator",
            cell);
    }
    if (comma) {
        *comma = '.';
    }
    char *point = strchr(text, '.'); /* A spreadsheet may write decimals below a nanosecond. */
    const size_t decimals = point ? strspn(point + 1, "0123456789") : 0;
    for (size_t i = 7; i <= decimals && strcmp(point + 1 + decimals, "ms") == 0; i++) {
        point[i] = '0';
    }
    const char *wrong = units_parse(text, UNITS_DURATION, time_ns, problem);
    return !wrong || FAIL(t, "\"%.40s\" is not a round-trip time: %s", cell, wrong);
}

static bool put(struct table *t, const char *from_name, const char *to_name, const char *cell)
{
    const uint32_t from = regions_add(t->regions, from_name);
    const uint32_t to = regions_add(t->regions, to_name);
    uint64_t time_ns = 0;
    if (from == REGIONS_MAX || to == REGIONS_MAX) {
        return FAIL(
            t, "expected at most %d regions, each with a name of 1 to %d bytes; found \"%.50s\"",
            REGIONS_MAX, REGION_NAME_MAX - 1, from == REGIONS_MAX ? from_name : to_name);
    }
    if (from == to || is_absent(cell)) {
        return true;
    }
    if (!read_time(t, cell, &time_ns)) {
        return false;
    }
    uint64_t *one_way_ns = &t->regions->one_way_ns[from][to];
    if (*one_way_ns && *one_way_ns != time_ns / 2) {
        return FAIL(t, "there is already another time from %.40s to %.40s", from_name, to_name);
    }
    *one_way_ns = time_ns / 2;
    return true;
}

/* The unit that a word such as "us", "usecs" or "microseconds" names, or NULL. */
static const char *unit_named(const char *word)
{
    static const struct {
        const char *prefix, *unit;
    } scales[] = {{"", "s"},       {"m", "ms"},        {"milli", "ms"},
                  {"u", "us"},     {"\xc2\xb5", "us"}, {"\xce\xbc", "us"},
                  {"micro", "us"}, {"n", "ns"},        {"nano", "ns"}};
    static const char *const endings[] = {"s", "sec", "secs", "second", "seconds"};
    for (size_t i = 0; i < sizeof scales / sizeof *scales; i++) {
        const size_t length = strlen(scales[i].prefix);
        if (strncasecmp(word, scales[i].prefix, length) != 0) {
            continue;
        }
        if (length > 2 && !word[length]) {
            return scales[i].unit;
        }
        for (size_t k = 0; k < sizeof endings / sizeof *endings; k++) {
            if (strcasecmp(word + length, endings[k]) == 0) {
                return scales[i].unit;
            }
        }
    }
    return NULL;
}

/* A word ends before a sign, a digit or the capital in "rttUs". "RTTus" has two words, too. */
static size_t word_length(const char *text)
{
    const unsigned char *c = (const unsigned char *)text;
    if (strncasecmp(text, "rtt", 3) == 0 && c[3] && isalpha(c[4])) {
        return 3;
    }
    size_t length = 0;
    while ((isalpha(c[length]) || c[length] == '\'' || c[length] >= 0x80) &&
           !(length > 1 && islower(c[length - 1]) && isupper(c[length]))) {
        length++;
    }
    return length;
}

static bool is_other_unit(const char *word)
{
    static const char *const unknown[] = {"second", "secs", "minute", "hour", "tick", "cycle"};
    bool found = false;
    for (size_t i = 0; i < sizeof unknown / sizeof *unknown; i++) {
        found |= strcasestr(word, unknown[i]) != NULL;
    }
    return found;
}

/* The unit of a heading such as "RTT (us)" or "rtt_s". NULL if it has an unknown unit, or two. The
 * title's unit counts as one of its own; "" stands for none. */
static const char *unit_of(const char *heading, const char *of_title)
{
    const char *unit = *of_title ? of_title : NULL;
    bool expects_unit = strpbrk(heading, "([") != NULL;
    for (const char *at = heading; *at;) {
        const size_t length = word_length(at);
        char word[32] = "";
        SIM_APPEND(word, "%.*s", (int)length, at);
        const char *named = unit_named(word);
        if (strcasecmp(word, "us") == 0 && at == heading && at[length] != '_' && at[length]) {
            named = NULL; /* "US regions" */
        } else if (strcmp(word, "US") == 0 && strncasecmp(heading, "rtt", 3) != 0 &&
                   (at == heading || at[-1] != '_')) {
            named = NULL; /* It may be the country. */
            expects_unit = true;
        }
        if (named && unit && strcmp(named, unit) != 0) {
            return NULL;
        }
        unit = named ? named : unit;
        if (!named && is_other_unit(word)) {
            if (*of_title) {
                return NULL;
            }
            expects_unit = true;
        }
        at += length ? length : 1;
    }
    return unit || expects_unit ? unit : "ms";
}

/* Add the unit that a title names to `*unit`, which is "" at first. False if it is unclear. A title
 * is free text, so "us-east", "US" and "every 5 s" name no unit, and "us" or "s" does only after
 * "in", "rtt" or a sign such as a bracket. */
static bool read_title(const char *title, const char **unit)
{
    bool announced = true;
    bool counted = false;
    for (const char *at = title; *at;) {
        const size_t length = word_length(at);
        char word[32] = "";
        SIM_APPEND(word, "%.*s", (int)length, at);
        const char *named = unit_named(word);
        if (length > 0 && !counted && at[length] != '-' && strcmp(word, "US") != 0) {
            const bool doubtful = strcasecmp(word, "us") == 0 || length == 1;
            if (named ? (doubtful && !announced) || (**unit && strcmp(named, *unit) != 0)
                      : announced && at > title && is_other_unit(word)) {
                return false;
            }
            *unit = named ? named : *unit;
        }
        if (*at != ' ') {
            counted = isdigit((unsigned char)*at) && !(at > title && at[-1] == 'p') &&
                      !(at > title + 1 && at[-2] == 'p');
            announced = length == 0 || strcasecmp(word, "in") == 0 || strcasecmp(word, "rtt") == 0;
        }
        at += length ? length : 1;
    }
    return true;
}

static bool read_titles(struct table *t, const struct csv *row, const char **unit)
{
    for (uint32_t i = 0; i < row->count && i < CSV_CELLS_MAX; i++) {
        if (!read_title(row->cells[i], unit)) {
            t->csv.line = row->line;
            return FAIL(t, "the title \"%.40s\" has no clear unit; write (ns), (us), (ms) or (s)",
                        row->cells[i]);
        }
    }
    return true;
}

static bool is_pair(const struct csv *row)
{
    return row->count == 3 && !is_time(row->cells[1]) && !is_absent(row->cells[1]) &&
           is_time(row->cells[2]);
}

static bool has_time(const struct csv *row)
{
    bool found = false;
    for (uint32_t i = 1; i < row->count && i < CSV_CELLS_MAX; i++) {
        found |= is_time(row->cells[i]);
    }
    return found;
}

bool regions_read_csv(struct regions *regions, char *text, struct regions_problem *problem)
{
    struct table t = {regions, problem, csv_begin(text), "", "ms"};
    struct csv header = {0};
    const char *of_title = "";
    *problem = (struct regions_problem){0};
    /* The header is the last row with several names before the first time. Titles may precede it.
     */
    while (csv_next(&t.csv) && !(has_time(&t.csv) && (header.count > 0 || is_pair(&t.csv)))) {
        const bool names = t.csv.count > 1 && !is_absent(t.csv.cells[1]);
        if (!read_titles(&t, names ? &header : &t.csv, &of_title)) {
            return false;
        }
        if (names) {
            header = t.csv;
        }
    }
    if (t.csv.count == 0) {
        return FAIL(&t, "expected a table with the regions in its first row and column, or with "
                        "the rows FROM,TO,MILLISECONDS");
    }
    const bool pairs = is_pair(&t.csv);
    t.heading = header.count > 0 ? header.cells[pairs ? 2 : 0] : "";
    t.unit = unit_of(t.heading, of_title);
    for (uint32_t i = 1; !pairs && i < header.count && i < CSV_CELLS_MAX; i++) {
        if (regions_find(regions, header.cells[i]) < regions->count) {
            return FAIL(&t, "the header has the region \"%.40s\" twice", header.cells[i]);
        }
        if (!put(&t, header.cells[i], header.cells[i], "")) {
            return false;
        }
    }
    do {
        const char *const *cells = t.csv.cells;
        if (t.csv.count > (pairs ? 3 : header.count)) {
            return FAIL(&t, "this row has %u cells, but the table has %u columns",
                        (unsigned)t.csv.count, pairs ? 3 : (unsigned)header.count);
        }
        if (pairs && t.csv.count > 1 && !put(&t, cells[0], cells[1], cells[2])) {
            return false;
        }
        if (!pairs && t.csv.count > 1 && regions_find(regions, cells[0]) == regions->count) {
            return FAIL(&t, "the region \"%.40s\" of this row is not in the header", cells[0]);
        }
        for (uint32_t i = 1; !pairs && i < t.csv.count; i++) {
            if (!put(&t, cells[0], header.cells[i], cells[i])) {
                return false;
            }
        }
    } while (csv_next(&t.csv));
    return true;
}
