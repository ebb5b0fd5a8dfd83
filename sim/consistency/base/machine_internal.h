/* Shared by the parts of the machine: machine.c implements operations, machine_states.c numbers the
 * states. All functions return SIM_STATE_NO_MEMORY without memory. */
#ifndef SIM_CONSISTENCY_MACHINE_INTERNAL_H
#define SIM_CONSISTENCY_MACHINE_INTERNAL_H

#include "sim/consistency/base/machine.h"

/* The node below `parent` with `symbol`: made if it is new, or SIM_STATE_UNSEEN if the tree is
 * frozen. */
uint32_t sim_machine_child(struct sim_machine *machine, uint32_t parent, uint32_t symbol);
/* The node for a string with the text of a value appended to it. */
uint32_t sim_machine_append_text(struct sim_machine *machine, uint32_t node, uint32_t value);
/* Create no more nodes, and number them so that the descendants of each are a range. */
void sim_machine_freeze(struct sim_machine *machine);

/* The number of an array; `words` must not point into the machine's own words. */
uint32_t sim_machine_tuple(struct sim_machine *machine, const uint32_t *words, size_t count);
uint32_t sim_machine_tuple_u64(struct sim_machine *machine, uint64_t number);

#endif
