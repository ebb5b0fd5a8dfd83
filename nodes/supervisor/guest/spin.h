/* Recognises a thread that spins, and stops it in a state that is the same in every run.
 *
 * Real time decides only when a running thread is looked at, which changes nothing. It spins if
 * each lap of its loop takes the same path, and if one of these holds:
 *
 * 1. Its registers and the memory that it uses return to an earlier state. It is then stepped to
 *    the least state of that cycle.
 * 2. Only counters change, and no branch depends on them. They are then moved on to a round number,
 *    as if the loop had run until then. */
#ifndef NODES_SUPERVISOR_GUEST_SPIN_H
#define NODES_SUPERVISOR_GUEST_SPIN_H

#include "nodes/supervisor/guest/guest.h"

#define SPIN_LINE_BYTES 64
#define SPIN_LINES_MAX 512

struct spin {
    uint32_t lap_steps; /* Instructions. */
    bool counts;
    uint32_t line_count; /* Of the memory that the loop uses. */
    uint64_t lines[SPIN_LINES_MAX];
    uint64_t memory_hash;
    uint64_t last_page; /* The last that an operand named, even if no spin was found. */
};

/* Look at an interrupted guest for `steps` instructions, and longer if they repeat. */
bool spin_find(struct guest *guest, uint32_t steps, struct spin *spin);
/* Let it go on for a part of a lap, and remember its memory. */
void spin_park(struct guest *guest, struct spin *spin, uint32_t steps);
bool spin_memory_changed(const struct guest *guest, const struct spin *spin);

#endif
