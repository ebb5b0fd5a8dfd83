#include "scenarios/src/values/suggest.h"

#include <ctype.h>

#include "sim/base/text.h"
#include "sim/plan/checks.h"

#define LENGTH_MAX 63

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

size_t suggest_distance(const char *a, const char *b)
{
    const size_t a_length = strlen(a);
    const size_t b_length = strlen(b);
    if (a_length > LENGTH_MAX || b_length > LENGTH_MAX) {
        return SIZE_MAX;
    }
    /* rows[i % 3][k]: edits from the first i bytes of a to the first k of b. */
    size_t rows[3][LENGTH_MAX + 1];
    for (size_t k = 0; k <= b_length; k++) {
        rows[0][k] = k;
    }
    for (size_t i = 1; i <= a_length; i++) {
        size_t *row = rows[i % 3];
        const size_t *above = rows[(i - 1) % 3];
        row[0] = i;
        for (size_t k = 1; k <= b_length; k++) {
            const size_t change =
                above[k - 1] + (tolower((uint8_t)a[i - 1]) != tolower((uint8_t)b[k - 1]));
            row[k] = smaller(change, smaller(above[k], row[k - 1]) + 1);
            if (i > 1 && k > 1 && a[i - 1] == b[k - 2] && a[i - 2] == b[k - 1]) {
                row[k] = smaller(row[k], rows[(i - 2) % 3][k - 2] + 1);
            }
        }
    }
    return rows[a_length % 3][b_length];
}

bool suggest_consider(struct suggestion *suggestion, const char *candidate)
{
    const size_t length = strlen(suggestion->word);
    const size_t limit = length < 3 ? 1 : (length + 1) / 3;
    const size_t distance = suggest_distance(suggestion->word, candidate);
    const bool is_part =
        (length >= 4 && strstr(candidate, suggestion->word)) ||
        (length == 3 && strncmp(candidate, suggestion->word, 3) == 0 && candidate[3] == '_');
    if ((distance <= limit || is_part) && distance < strlen(candidate) &&
        (!suggestion->nearest || distance < suggestion->distance)) {
        suggestion->nearest = candidate;
        suggestion->distance = distance;
    }
    return strcmp(suggestion->word, candidate) == 0;
}

int suggest_among(struct suggestion *suggestion, const char *const *names)
{
    for (int i = 0; names[i]; i++) {
        if (suggest_consider(suggestion, names[i])) {
            return i;
        }
    }
    return -1;
}

void suggest_checks(struct suggestion *suggestion, const struct sim_plan *plan)
{
    for (uint32_t c = 0; c < SIM_CHECK_COUNT; c++) {
        suggest_consider(suggestion, sim_check_infos[c].name);
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        for (uint32_t c = SIM_CHECKS_OF_KIND; sim_check_info(plan, g, c).name; c++) {
            suggest_consider(suggestion, sim_check_info(plan, g, c).name);
        }
    }
}

void suggest_measures(struct suggestion *suggestion, const struct sim_plan *plan,
                      struct sim_measure_name *name)
{
    for (size_t i = 0, count = sim_measure_count(plan); i < count; i++) {
        const struct sim_measure measure = sim_measure_at(plan, i);
        const struct sim_measure_name candidate = sim_measure_name(plan, &measure, false);
        suggest_consider(suggestion, candidate.text);
        if (suggestion->nearest == candidate.text) {
            *name = candidate;
            suggestion->nearest = name->text;
        }
    }
}

struct suggestion_text suggest_text(const struct suggestion *suggestion, const char *prefix)
{
    struct suggestion_text hint = {""};
    if (suggestion->nearest) {
        SIM_APPEND(hint.text, "; did you mean '%s%s'?", prefix, suggestion->nearest);
    }
    return hint;
}

bool suggest_is_listed(const char *const *names, const char *name)
{
    return sim_name_index(names, name) >= 0;
}
