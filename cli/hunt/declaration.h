/* What a kind declares for hunts (`hunting` of struct sim_node_kind; docs/hunt.md has the format).
 */
#ifndef CLI_HUNT_DECLARATION_H
#define CLI_HUNT_DECLARATION_H

#include <cjson/cJSON.h>

#include "sim/node.h"

#define DECLARATION_TIMEOUT_NS (500 * SIM_MS) /* If it has no "timeout". */

/* The kind's declaration or a cautious one, for cJSON_Delete(). `families` has the fault families
 * as keys. NULL, after a message, if the declaration is malformed. */
cJSON *declaration_load(const struct sim_node_kind *kind, const cJSON *families);

/* Does the part, or a variant in it, list the name under the key? Without a name: has it the key?
 */
bool declaration_lists(const cJSON *part, const char *key, const char *name);

#endif
