/* A hunt, and its report as text and JSON. */
#ifndef CLI_HUNT_REPORT_H
#define CLI_HUNT_REPORT_H

#include <limits.h>

#include "cli/hunt/lasting.h"
#include "cli/hunt/search.h"

/* The files of a cause; a name is "" if its file was not made. */
struct hunt_finding {
    struct lasting lasting;
    char name[160];
    char test[PATH_MAX];
    char shrunk[PATH_MAX];
    char explanation[PATH_MAX];
    char page[PATH_MAX];
};

struct hunt {
    const char *file;
    const char *out;
    struct hunt_options options;
    struct option_list sets;
    uint64_t budget;
    bool json;
    struct hunt_system system;
    struct hunt_search search;
    struct hunt_finding *findings; /* One for each cause of the search. */
    char cut_short[PATH_MAX];      /* The scenario of the first such seed, or "". */
};

void hunt_report_traffic(const struct hunt_system *system);
void hunt_report_text(const struct hunt *hunt);
SIM_NODISCARD bool hunt_report_json(const struct hunt *hunt);

#endif
