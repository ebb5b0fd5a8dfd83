/* Comparing numbers, and sorting in place and the same everywhere: the C library's qsort() leaves
 * the order of equal elements to the machine. */
#ifndef SIM_SORT_H
#define SIM_SORT_H

#include "sim/base/base.h"

static inline uint64_t sim_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline uint64_t sim_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* -1, 0 or 1 if `a` is less than, equal to or greater than `b`. */
static inline int sim_compare(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

typedef int (*sim_compare_fn)(const void *left, const void *right);

/* For arrays of uint64_t. */
int sim_compare_words(const void *left, const void *right);

/* Heapsort: no memory of its own, O(n log n) compares at worst. Equal elements end in an order
 * that depends on the input alone. Elements are at most SIM_SORT_ELEMENT_BYTES large (asserts). */
#define SIM_SORT_ELEMENT_BYTES 64
void sim_sort(void *array, size_t count, size_t element_bytes, sim_compare_fn compare);

#endif
