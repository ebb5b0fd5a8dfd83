/* Compose files as a scenario. Its groups only refer to the files, with the key "compose", and get
 * their settings whenever the scenario is loaded. So it holds no value of a variable. */
#ifndef SCENARIOS_COMPOSE_SCENARIO_H
#define SCENARIOS_COMPOSE_SCENARIO_H

#include "scenarios/src/load/load.h"

struct compose_request {
    const char *file; /* The scenario has the name of this first file. */
    cJSON *files;     /* All of them, relative to its folder. */
    cJSON *profiles;  /* If there are none, those of COMPOSE_PROFILES. */
    cJSON *command;   /* Of the test; may be NULL. */
};

/* Like scenario_load(). Errors have their lines in the compose files. */
SIM_NODISCARD enum sim_status compose_scenario_load(struct scenario *scenario,
                                                    const struct compose_request *request,
                                                    const char *const *sets, size_t set_count);
/* Make only the scenario's tree and warnings, which needs neither trust nor images. */
SIM_NODISCARD enum sim_status compose_scenario_draft(struct scenario *scenario,
                                                     const struct compose_request *request);

/* The whole config of a group that has "compose", for cJSON_Delete(); NULL after an error. */
cJSON *compose_load_group(struct load *l, const struct json_at *group);

#endif
