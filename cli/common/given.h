/* The system that a command line gives: compose files or a scenario, and then `-- COMMAND...`.
 *
 * Commands know only the first file. The rest is kept here, and applies wherever that file is
 * loaded or printed in a command line. */
#ifndef CLI_GIVEN_H
#define CLI_GIVEN_H

#include "scenarios/src/scenario.h"

#define GIVEN_LIST_MAX 32

struct given { /* All texts are borrowed, and the lists end with NULL. */
    const char *files[GIVEN_LIST_MAX + 1];
    const char *profiles[GIVEN_LIST_MAX + 1];
    const char *const *command; /* NULL: none. */
};

/* Keep a copy. A command implies --trust. */
void given_keep(const struct given *given);
/* What was given with this first file; else just the file. */
struct given given_with(const char *file);

bool given_is_compose(const char *file); /* By its name. */

/* scenario_load() for a file of the command line. */
SIM_NODISCARD enum sim_status given_load(struct scenario *scenario, const char *file,
                                         const char *const *sets, size_t set_count);
/* The same for compose_scenario_draft(). */
SIM_NODISCARD enum sim_status given_draft(struct scenario *scenario, const char *file);

#endif
