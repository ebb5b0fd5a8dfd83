/* The JSON objects that `--json` prints, one on stdout. Numbers that need 64 bits are written
 * whole, hashes as hexadecimal strings. */
#ifndef SCENARIOS_RESULT_JSON_H
#define SCENARIOS_RESULT_JSON_H

#include <cjson/cJSON.h>

#include "scenarios/src/scenario.h"
#include "sim/world/world.h"

/* The object of `run`; NULL if out of memory. Release with cJSON_Delete(). */
cJSON *result_json_run(const struct scenario *scenario, const struct sim_world *world,
                       uint64_t wall_ns, bool met);

/* A new object at the end of an array; NULL without memory, which cJSON's functions accept. */
cJSON *result_json_row(cJSON *array);

/* Add members. */
void result_json_u64(cJSON *object, const char *name, uint64_t value);
void result_json_known(cJSON *object, const char *name, bool known, uint64_t value); /* Or null. */
void result_json_text(cJSON *object, const char *name, const char *text); /* null if empty. */
/* "limit" and "limit_detail": the limit that a run reached, or null. */
void result_json_limit(cJSON *object, enum sim_limit limit, const char *detail);
/* The number, and NAME_text with its digits for readers that round numbers above 2^53. */
void result_json_seed(cJSON *object, const char *name, uint64_t seed);
/* "nodes": the names of a violation's nodes. */
void result_json_nodes(cJSON *object, const struct sim_plan *plan,
                       const struct sim_check_state *state);
void result_json_hash(cJSON *object, const char *name, uint64_t hash);

/* Print on stdout with a newline, as UTF-8; false without memory. An error of stdout is found when
 * the program ends. Releases `object`. */
bool result_json_print(cJSON *object);

/* A command failed before it could print its object: print its errors (errors_json()).
 * Does nothing after result_json_print(). */
void result_json_error(void);

/* Add "warnings" and "ignored_keys", if the scenario has any. */
void result_json_warnings(cJSON *object, const struct scenario *scenario);

#endif
