#include "scenarios/src/values/regions.h"

#include "scenarios/src/text/csv.h"
#include "scenarios/src/values/data.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/values/units.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

const char *const regions_matrices[] = {"aws-2025",   "aws-2020", "gcp-2020",
                                        "azure-2026", "ibm-2026", NULL};
const char *const regions_jitters[] = {"planetlab", "cloud", "devices", NULL};

const char *data_text(const char *prefix, const char *name)
{
    char full[64];
    snprintf(full, sizeof full, "%s%s", prefix, name);
    for (size_t i = 0; i < data_file_count; i++) {
        if (strcmp(data_files[i].name, full) == 0) {
            return data_files[i].text;
        }
    }
    return NULL;
}

struct regions *regions_load(const char *matrix)
{
    const char *text = suggest_is_listed(regions_matrices, matrix) ? data_text("", matrix) : NULL;
    struct regions *regions = text ? calloc(1, sizeof *regions) : NULL;
    char *copy = regions ? strdup(text) : NULL;
    struct regions_problem problem;
    if (!copy || !regions_read_csv(regions, copy, &problem)) {
        free(regions);
        regions = NULL;
    }
    free(copy);
    return regions;
}

uint32_t regions_find(const struct regions *regions, const char *name)
{
    uint32_t i = 0;
    while (i < regions->count && strcasecmp(regions->names[i], name) != 0) {
        i++;
    }
    return i;
}

uint32_t regions_add(struct regions *regions, const char *name)
{
    const uint32_t i = regions_find(regions, name);
    if (i == REGIONS_MAX || !*name || strlen(name) >= REGION_NAME_MAX) {
        return REGIONS_MAX;
    }
    if (i == regions->count) {
        snprintf(regions->names[regions->count++], REGION_NAME_MAX, "%s", name);
    }
    return i;
}

bool regions_jitter(const char *name, struct sim_dist *dist)
{
    const char *p = suggest_is_listed(regions_jitters, name) ? data_text("jitter-", name) : NULL;
    if (!p) {
        return false;
    }
    *dist = (struct sim_dist){.kind = SIM_DIST_QUANTILES};
    char copy[512];
    char problem[UNITS_PROBLEM_MAX];
    assert(strlen(p) < sizeof copy); /* Our own data. */
    struct csv csv = csv_begin(strcpy(copy, p));
    (void)csv_next(&csv); /* "p,ratio" */
    while (csv_next(&csv)) {
        assert(dist->count < SIM_DIST_POINTS_MAX);
        struct sim_dist_point *point = &dist->points[dist->count++];
        uint64_t ppm = 0;
        const char *wrong = units_parse(csv.cells[0], UNITS_SHARE, &ppm, problem);
        point->ppb = (uint32_t)(ppm * 1000);
        wrong = wrong ? wrong : units_parse(csv.cells[1], UNITS_SHARE, &point->value, problem);
        assert(!wrong); /* Our own data. */
    }
    return true;
}
