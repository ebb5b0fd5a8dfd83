#include "sim/base/histogram.h"

#define SUB_BITS 6 /* 64 buckets a doubling. */
#define SUB_COUNT (1u << SUB_BITS)

/* Values below 128 have a bucket each; above, the top seven bits choose it. */
static size_t bucket_of(uint64_t value)
{
    if (value < 2 * SUB_COUNT) {
        return (size_t)value;
    }
    const unsigned shift = 63u - (unsigned)__builtin_clzll(value) - SUB_BITS;
    return (size_t)shift * SUB_COUNT + (size_t)(value >> shift);
}

/* The largest value of a bucket. */
static uint64_t bucket_top(size_t bucket)
{
    if (bucket < 2 * SUB_COUNT) {
        return bucket;
    }
    const unsigned shift = (unsigned)(bucket / SUB_COUNT) - 1;
    const uint64_t top_bits = bucket % SUB_COUNT + SUB_COUNT;
    return ((top_bits + 1) << shift) - 1;
}

static void widen(struct sim_histogram *histogram, uint64_t min, uint64_t max)
{
    histogram->min = histogram->total == 0 || min < histogram->min ? min : histogram->min;
    histogram->max = max > histogram->max ? max : histogram->max;
}

void sim_histogram_add(struct sim_histogram *histogram, uint64_t value)
{
    widen(histogram, value, value);
    histogram->counts[bucket_of(value)]++;
    histogram->total++;
    histogram->sum = sim_add_sat(histogram->sum, value);
}

void sim_histogram_merge(struct sim_histogram *histogram, const struct sim_histogram *other)
{
    if (other->total == 0) {
        return;
    }
    widen(histogram, other->min, other->max);
    for (size_t i = bucket_of(other->min), last = bucket_of(other->max); i <= last; i++) {
        histogram->counts[i] += other->counts[i];
    }
    histogram->total += other->total;
    histogram->sum = sim_add_sat(histogram->sum, other->sum);
}

uint64_t sim_histogram_quantile(const struct sim_histogram *histogram, uint32_t ppm)
{
    const uint64_t wanted =
        histogram->total - sim_muldiv64(histogram->total, SIM_PPM - ppm, SIM_PPM);
    uint64_t seen = 0;
    for (size_t i = bucket_of(histogram->min), last = bucket_of(histogram->max); i < last; i++) {
        seen += histogram->counts[i];
        if (seen >= wanted) {
            return bucket_top(i);
        }
    }
    return histogram->max;
}
