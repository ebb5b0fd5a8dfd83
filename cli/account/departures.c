#include "cli/account/departures.h"

#include <stdlib.h>

#include "reports/story/result_json.h"
#include "sim/base/text.h"

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct departure *)a)->name, ((const struct departure *)b)->name);
}

static void add(struct departures *sum, const struct departure *one)
{
    uint32_t i = 0;
    while (i < sum->count && by_name(&sum->list[i], one) != 0) {
        i++;
    }
    if (i == sum->count && i < DEPARTURES_KEPT) {
        sum->list[i] = *one;
        sum->count++;
    }
}

void departures_add_run(struct departures *sum, const struct sim_world *world)
{
    for (const struct sim_departure *each = sim_world_departures(world); each; each = each->next) {
        struct departure one = {"", each->level, each->note, each->harmless};
        SIM_APPEND(one.name, "%s", each->name);
        add(sum, &one);
    }
}

void departures_add(struct departures *sum, const struct departures *more)
{
    for (uint32_t i = 0; i < more->count; i++) {
        add(sum, &more->list[i]);
    }
    qsort(sum->list, sum->count, sizeof *sum->list, by_name);
}

void departures_print(const struct departures *sum, FILE *stream)
{
    char harmless[sizeof sum->list] = "";
    for (const struct departure *d = sum->list; d < sum->list + sum->count; d++) {
        if (d->harmless) {
            SIM_APPEND(harmless, "%s%s", harmless[0] ? ", " : "", d->name);
        } else {
            (void)fprintf(stream, "A program used what is not simulated: %s (%s: %s)\n", d->name,
                          d->level, d->note);
        }
    }
    if (harmless[0]) {
        (void)fprintf(stream, "Programs had to do without: %s\n", harmless);
    }
}

void departures_json(const struct departures *sum, cJSON *object)
{
    cJSON *rows = sum->count ? cJSON_AddArrayToObject(object, "not_simulated") : NULL;
    for (const struct departure *d = sum->list; d < sum->list + sum->count; d++) {
        cJSON *row = result_json_row(rows);
        result_json_text(row, "name", d->name);
        result_json_text(row, "level", d->level);
        result_json_text(row, "note", d->note);
    }
}
