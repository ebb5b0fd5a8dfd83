#include "sim/consistency/base/scratch.h"

#include <stdlib.h>

/* The head of a block, which the bound does not count. */
struct sim_scratch_block {
    _Alignas(max_align_t) struct sim_scratch_block *older;
    struct sim_scratch_block *newer;
    size_t size_bytes;
};

size_t sim_scratch_room(const struct sim_scratch *scratch)
{
    return scratch->parent ? sim_scratch_room(scratch->parent)
                           : scratch->limit_bytes - scratch->used_bytes;
}

static bool fits(const struct sim_scratch *scratch, size_t count, size_t element_bytes)
{
    const size_t room = sim_scratch_room(scratch);
    return count <= (room < SIZE_MAX / 2 ? room : SIZE_MAX / 2) / element_bytes;
}

/* Own a block, and return the memory after its head. NULL stands for a refusal. */
static void *adopt(struct sim_scratch *scratch, struct sim_scratch_block *block, size_t size_bytes)
{
    for (struct sim_scratch *s = scratch; s; s = s->parent) {
        s->exhausted |= !block;
        s->used_bytes += block ? size_bytes : 0;
    }
    if (!block) {
        return NULL;
    }
    *block = (struct sim_scratch_block){.older = scratch->newest, .size_bytes = size_bytes};
    if (block->older) {
        block->older->newer = block;
    }
    scratch->newest = block;
    return block + 1;
}

static struct sim_scratch_block *disown(struct sim_scratch *scratch, void *memory)
{
    struct sim_scratch_block *block = (struct sim_scratch_block *)memory - 1;
    assert(block->newer || scratch->newest == block);
    *(block->newer ? &block->newer->older : &scratch->newest) = block->older;
    if (block->older) {
        block->older->newer = block->newer;
    }
    for (struct sim_scratch *s = scratch; s; s = s->parent) {
        s->used_bytes -= block->size_bytes;
    }
    return block;
}

void *sim_scratch_alloc(struct sim_scratch *scratch, size_t count, size_t element_bytes)
{
    count += count == 0;
    const size_t size_bytes = count * element_bytes;
    struct sim_scratch_block *block =
        fits(scratch, count, element_bytes) ? calloc(1, sizeof *block + size_bytes) : NULL;
    return adopt(scratch, block, size_bytes);
}

void sim_scratch_release(struct sim_scratch *scratch, void *block)
{
    if (block) {
        free(disown(scratch, block));
    }
}

void sim_scratch_release_all(struct sim_scratch *scratch)
{
    for (struct sim_scratch_block *block = scratch->newest, *older; block; block = older) {
        older = block->older;
        sim_scratch_release(scratch, block + 1);
    }
    scratch->exhausted = false;
}

bool sim_scratch_grow(struct sim_scratch *scratch, void *array_pointer, size_t *capacity,
                      size_t needed, size_t element_bytes)
{
    if (needed <= *capacity) {
        return true;
    }
    /* Doubling if there is room, else exactly what is needed. */
    size_t wanted = *capacity < SIZE_MAX / 2 && 2 * *capacity > needed ? 2 * *capacity : needed;
    wanted = wanted < 16 ? 16 : wanted;
    if (!fits(scratch, wanted - *capacity, element_bytes)) {
        wanted = needed;
    }
    const bool allowed = fits(scratch, wanted - *capacity, element_bytes);
    void *array;
    memcpy(&array, array_pointer, sizeof array);
    struct sim_scratch_block *old = array ? disown(scratch, array) : NULL;
    const size_t size_bytes = wanted * element_bytes;
    array = adopt(scratch, allowed ? realloc(old, sizeof *old + size_bytes) : NULL, size_bytes);
    if (array) {
        *capacity = wanted;
        memcpy(array_pointer, &array, sizeof array);
    } else if (old) {
        (void)adopt(scratch, old, old->size_bytes);
    }
    return array != NULL;
}

void sim_sort_u64(uint64_t *keys, uint64_t *spare, size_t count)
{
    uint64_t *from = keys;
    uint64_t *to = spare;
    for (uint32_t shift = 0; shift < 64; shift += 8) {
        size_t starts[257] = {0};
        for (size_t i = 0; i < count; i++) {
            starts[1 + (from[i] >> shift & 0xff)]++;
        }
        if (count == 0 || starts[1 + (from[0] >> shift & 0xff)] == count) {
            continue; /* All have the same digit here. */
        }
        for (uint32_t digit = 0; digit < 256; digit++) {
            starts[digit + 1] += starts[digit];
        }
        for (size_t i = 0; i < count; i++) {
            to[starts[from[i] >> shift & 0xff]++] = from[i];
        }
        uint64_t *swapped = from;
        from = to;
        to = swapped;
    }
    if (from != keys && count > 0) {
        memcpy(keys, from, count * sizeof *keys);
    }
}

size_t sim_count_below32(const uint32_t *numbers, size_t count, uint32_t bound)
{
    size_t low = 0;
    while (low < count) {
        const size_t middle = low + (count - low) / 2;
        if (numbers[middle] < bound) {
            low = middle + 1;
        } else {
            count = middle;
        }
    }
    return low;
}

size_t sim_count_below64(const uint64_t *numbers, size_t count, uint64_t bound)
{
    size_t low = 0;
    while (low < count) {
        const size_t middle = low + (count - low) / 2;
        if (numbers[middle] < bound) {
            low = middle + 1;
        } else {
            count = middle;
        }
    }
    return low;
}

void sim_sizes_to_ends(uint32_t *sizes, size_t group_count)
{
    for (size_t i = 0; i < group_count; i++) {
        sizes[i + 1] += sizes[i];
    }
}

size_t sim_power_of_two(size_t count, size_t least)
{
    while (least < count) {
        least *= 2;
    }
    return least;
}

bool sim_slots_double(struct sim_scratch *scratch, uint32_t **slots, size_t *count, size_t least)
{
    const size_t wanted = *count ? 2 * *count : least;
    uint32_t *new = sim_scratch_alloc(scratch, wanted, sizeof *new);
    if (new) {
        sim_scratch_release(scratch, *slots);
        *slots = new;
        *count = wanted;
    }
    return new != NULL;
}

void sim_slots_put(uint32_t *slots, size_t count, uint64_t hash, uint32_t number)
{
    size_t slot = (size_t)hash & (count - 1);
    while (slots[slot]) {
        slot = (slot + 1) & (count - 1);
    }
    slots[slot] = number;
}
