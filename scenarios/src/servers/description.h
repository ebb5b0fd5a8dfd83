/* Reads a product.json. It may have comments and trailing commas, as a scenario may. */
#ifndef SCENARIOS_SERVERS_DESCRIPTION_H
#define SCENARIOS_SERVERS_DESCRIPTION_H

#include "nodes/server/product.h"

#define DESCRIPTION_PROBLEM_MAX 240

/* False, with "LINE:COLUMN: what is wrong" in `problem`, if the text is not a valid description.
 * Release description->tree with cJSON_Delete() in either case. */
bool description_read(struct server_description *description, const char *bytes, size_t size_bytes,
                      char problem[DESCRIPTION_PROBLEM_MAX]);

/* Add a scenario's rules, which `text` has as a JSON array. The problem has no place. */
bool description_add_rules(struct log_rules *rules, const char *text,
                           char problem[DESCRIPTION_PROBLEM_MAX]);

#endif
