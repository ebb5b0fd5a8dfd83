/* Whether two verdicts that quote a program describe the same failure, whatever their values. Each
 * begins with a node's name, and is shorter than SIM_DETAIL_MAX. */
#ifndef SIM_BASE_GIST_H
#define SIM_BASE_GIST_H

#include <stdbool.h>

/* Numbers and ids may differ, except those of source lines. */
bool sim_same_gist(const char *a, const char *b);

/* For "NODE failed in CASE at FILE:LINE: MESSAGE". The case and the place must be equal. With a
 * place, so must the message's first word; without, its words outside of quotes and brackets. */
bool sim_same_assertion(const char *a, const char *b);

#endif
