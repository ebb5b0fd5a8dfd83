/* Finds the mildest faults under which a test still fails in the same way: the fewest, then the
 * gentlest kinds, then the shortest. A run of real programs takes seconds, so it makes few. */
#ifndef CLI_HUNT_MILD_H
#define CLI_HUNT_MILD_H

#include "cli/hunt/lasting.h"

/* For lasting_make(): sets `mildest`, and `test` with its `seeds`. */
void mild_make(struct lasting *lasting, const cJSON *starts);

/* Append a fault of a scenario in words, or as JSON if a hunt would not draw it. */
void mild_describe(const cJSON *fault, char *text, size_t size_bytes);

#endif
