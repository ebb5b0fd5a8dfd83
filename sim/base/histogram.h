/* A histogram whose buckets grow with the value: 64 buckets for each doubling, so that a quantile
 * is at most 1.6 % too high. A zeroed histogram is empty. */
#ifndef SIM_HISTOGRAM_H
#define SIM_HISTOGRAM_H

#include "sim/base/base.h"

struct sim_histogram {
    uint32_t counts[64 * 58 + 128];
    uint64_t total; /* Number of values. */
    uint64_t sum;
    uint64_t min; /* Undefined while `total` is 0. */
    uint64_t max;
};

void sim_histogram_add(struct sim_histogram *histogram, uint64_t value);
/* Add all values of `other`. */
void sim_histogram_merge(struct sim_histogram *histogram, const struct sim_histogram *other);
/* The smallest value that at least this share of the values does not exceed; 0 if there are none.
 */
uint64_t sim_histogram_quantile(const struct sim_histogram *histogram, uint32_t ppm);

#endif
