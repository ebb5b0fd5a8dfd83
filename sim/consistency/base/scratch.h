/* Bounded memory for a checker. An allocation above the bound returns NULL and sets `exhausted`;
 * the checker's verdict is then "unknown". */
#ifndef SIM_CONSISTENCY_SCRATCH_H
#define SIM_CONSISTENCY_SCRATCH_H

#include "sim/base/base.h"

/* A scratch owns its blocks. One with a parent is a part of it, for memory with a shorter life:
 * the bound is the outermost scratch's, and all parents count its blocks and its refusals. */
struct sim_scratch {
    struct sim_scratch *parent;
    struct sim_scratch_block *newest;
    size_t limit_bytes;
    size_t used_bytes;
    bool exhausted; /* An allocation was refused, by the bound or by the machine. */
};

/* Zeroed memory for `count` elements; NULL if that is above the bound. At least one element is
 * allocated, so that NULL always means refused. */
SIM_NODISCARD void *sim_scratch_alloc(struct sim_scratch *scratch, size_t count,
                                      size_t element_bytes);
/* Release one of this scratch's own blocks. NULL is ignored. */
void sim_scratch_release(struct sim_scratch *scratch, void *block);
/* Release all of them, and forget its refusals. */
void sim_scratch_release_all(struct sim_scratch *scratch);
/* How many more bytes the bound allows. */
size_t sim_scratch_room(const struct sim_scratch *scratch);

/* Grow an array to at least `needed` elements, by half or more; the new part is not zeroed. On
 * failure nothing changes and false is returned. `array_pointer` is the address of the caller's
 * pointer. */
SIM_NODISCARD bool sim_scratch_grow(struct sim_scratch *scratch, void *array_pointer,
                                    size_t *capacity, size_t needed, size_t element_bytes);
#define SIM_GROW(scratch, array, capacity, needed)                                                 \
    sim_scratch_grow(scratch, &(array), &(capacity), needed, sizeof *(array))

/* Sort keys, smallest first, in linear time; `spare` has room for as many. */
void sim_sort_u64(uint64_t *keys, uint64_t *spare, size_t count);

/* How many of some ascending numbers are less than `bound`. */
size_t sim_count_below32(const uint32_t *numbers, size_t count, uint32_t bound);
size_t sim_count_below64(const uint64_t *numbers, size_t count, uint64_t bound);

/* For sorting by counting: turn the sizes of groups into their ends, and the 0 after them into the
 * total. Filling each group from its end then leaves its start. */
void sim_sizes_to_ends(uint32_t *sizes, size_t group_count);

/* The smallest power of two that is at least `count` and `least`, which is one. */
size_t sim_power_of_two(size_t count, size_t least);

/* Tables with open addressing, in which 0 is a free slot. Replace one by an empty one that is twice
 * as large, or has `least` slots; the caller fills it again. On failure nothing changes. */
SIM_NODISCARD bool sim_slots_double(struct sim_scratch *scratch, uint32_t **slots, size_t *count,
                                    size_t least);
void sim_slots_put(uint32_t *slots, size_t count, uint64_t hash, uint32_t number);

#endif
