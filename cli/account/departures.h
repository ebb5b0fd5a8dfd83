/* What the programs of one or many runs have used that is not fully simulated. */
#ifndef CLI_ACCOUNT_DEPARTURES_H
#define CLI_ACCOUNT_DEPARTURES_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "sim/world/world.h"

#define DEPARTURES_KEPT 64

/* All zero is empty. It points only to constants, so forked workers can share it. */
struct departures {
    uint32_t count;
    struct departure {
        char name[80];
        const char *level;
        const char *note;
        bool harmless;
    } list[DEPARTURES_KEPT];
};

void departures_add_run(struct departures *sum, const struct sim_world *world);
void departures_add(struct departures *sum, const struct departures *more); /* Sorts `sum`. */
void departures_print(const struct departures *sum, FILE *stream);
void departures_json(const struct departures *sum, cJSON *object); /* Adds "not_simulated". */

#endif
