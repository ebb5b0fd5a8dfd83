#include "scenarios/src/run/gaps.h"

#include <stdarg.h>
#include <string.h>

const char *gaps_kind_name(enum gap_kind kind)
{
    static const char *const names[] = {
        [GAP_NOTHING_TESTED] = "nothing_tested",
        [GAP_WORKER_DIED] = "worker_died",
        [GAP_NO_EFFECT] = "no_effect",
        [GAP_NOT_UNDERSTOOD] = "not_understood",
    };
    return names[kind];
}

void gaps_note(struct gaps *gaps, bool accepted, enum gap_kind kind, const char *format, ...)
{
    struct gap gap = {.kind = kind, .accepted = accepted};
    gaps->inconclusive |= !accepted;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(gap.text, sizeof gap.text, format, arguments);
    va_end(arguments);
    for (uint32_t i = 0; i < gaps->count; i++) {
        if (strcmp(gaps->items[i].text, gap.text) == 0) {
            return;
        }
    }
    if (gaps->count < GAPS_MAX) {
        gaps->items[gaps->count++] = gap;
    } else {
        gaps->more++;
    }
}

void gaps_print(const struct gaps *gaps, FILE *stream)
{
    for (uint32_t i = 0; i < gaps->count; i++) {
        (void)fprintf(stream, "Not tested: %s.\n", gaps->items[i].text);
    }
    if (gaps->more > 0) {
        (void)fprintf(stream, "Not tested: %u more.\n", gaps->more);
    }
}

void gaps_json(const struct gaps *gaps, cJSON *object)
{
    cJSON *array = cJSON_AddArrayToObject(object, "gaps");
    for (uint32_t i = 0; array && i < gaps->count; i++) {
        cJSON *gap = cJSON_CreateObject();
        (void)cJSON_AddStringToObject(gap, "kind", gaps_kind_name(gaps->items[i].kind));
        (void)cJSON_AddStringToObject(gap, "text", gaps->items[i].text);
        (void)cJSON_AddBoolToObject(gap, "accepted", gaps->items[i].accepted);
        (void)cJSON_AddItemToArray(array, gap);
    }
    (void)cJSON_AddNumberToObject(object, "gaps_left_out", gaps->more);
}
