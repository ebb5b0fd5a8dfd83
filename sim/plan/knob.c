#include "sim/plan/knob.h"

#include "sim/base/text.h"

const struct sim_knob *sim_knob_next(const struct sim_knob *knob)
{
    const bool holds_rows = knob->type == SIM_KNOB_OBJECT && !knob->part;
    knob++;
    while (holds_rows && knob->type != SIM_KNOB_END) {
        knob = sim_knob_next(knob);
    }
    return knob + holds_rows;
}

/* ---- One knob ------------------------------------------------------------------------------ */

static const void *place(const struct sim_knob *knob, const void *knobs)
{
    return (const char *)knobs + knob->offset;
}

static void *place_of(const struct sim_knob *knob, void *knobs)
{
    return (char *)knobs + knob->offset;
}

static bool is_signed(const struct sim_knob *knob)
{
    return knob->type == SIM_KNOB_OFFSET || knob->type == SIM_KNOB_DEVIATION ||
           knob->type == SIM_KNOB_DRIFT_RANGE;
}

uint64_t sim_knob_get(const struct sim_knob *knob, const void *knobs)
{
    uint8_t byte;
    uint32_t word;
    uint64_t value;
    switch (knob->size_bytes) {
    case sizeof byte:
        memcpy(&byte, place(knob, knobs), sizeof byte);
        return byte;
    case sizeof word:
        memcpy(&word, place(knob, knobs), sizeof word);
        return is_signed(knob) ? (uint64_t)(int64_t)(int32_t)word : word;
    default:
        assert(knob->size_bytes == sizeof value);
        memcpy(&value, place(knob, knobs), sizeof value);
        return value;
    }
}

void sim_knob_set(const struct sim_knob *knob, void *knobs, uint64_t value)
{
    const uint8_t byte = (uint8_t)value;
    const uint32_t word = (uint32_t)value;
    switch (knob->size_bytes) {
    case sizeof byte:
        memcpy(place_of(knob, knobs), &byte, sizeof byte);
        break;
    case sizeof word:
        memcpy(place_of(knob, knobs), &word, sizeof word);
        break;
    default:
        assert(knob->size_bytes == sizeof value);
        memcpy(place_of(knob, knobs), &value, sizeof value);
        break;
    }
}

bool sim_knob_is_dist(const struct sim_knob *knob)
{
    return knob->type == SIM_KNOB_DELAY || knob->type == SIM_KNOB_RATIO;
}

static struct sim_dist standard_dist(const struct sim_knob *knob)
{
    return (struct sim_dist){.kind = knob->shape, .a = knob->standard};
}

uint64_t sim_knob_maximum(const struct sim_knob *knob)
{
    switch ((enum sim_knob_type)knob->type) {
    case SIM_KNOB_FLAG:
        return 1;
    case SIM_KNOB_CHOICE:
        return sim_name_count(knob->choices) - 1;
    case SIM_KNOB_PROBABILITY:
        return SIM_PPM;
    default:
        return knob->maximum                         ? knob->maximum
               : knob->size_bytes < sizeof(uint64_t) ? UINT32_MAX
                                                     : SIM_KNOB_MAX;
    }
}

bool sim_knob_allows(const struct sim_knob *knob, uint64_t value)
{
    const bool none = knob->flags & (SIM_KNOB_0_IS_NONE | SIM_KNOB_0_IS_TACIT);
    if (is_signed(knob)) {
        const int64_t limit = (int64_t)sim_knob_maximum(knob);
        return (int64_t)value >= -limit && (int64_t)value <= limit;
    }
    return (none && value == 0) || (value == knob->standard && value > SIM_KNOB_MAX) ||
           (value >= knob->minimum && value <= sim_knob_maximum(knob));
}

bool sim_knob_is_standard(const struct sim_knob *knob, const void *knobs)
{
    if (!sim_knob_is_dist(knob)) {
        return sim_knob_get(knob, knobs) == knob->standard &&
               (knob->type != SIM_KNOB_DRIFT_RANGE || sim_knob_is_standard(knob + 1, knobs));
    }
    const struct sim_dist standard = standard_dist(knob);
    return sim_dist_equal(place(knob, knobs), &standard);
}

/* ---- All knobs of a table ------------------------------------------------------------------ */

/* Does its type define the allowed values? For the other types they depend on the plan. */
static bool is_limited(const struct sim_knob *knob)
{
    return knob->type < SIM_KNOB_OTHER;
}

static void init(const struct sim_knob *knob, void *knobs)
{
    if (knob->type == SIM_KNOB_OBJECT) {
        sim_knobs_init(sim_knob_inside(knob), place_of(knob, knobs));
    } else if (sim_knob_is_dist(knob)) {
        const struct sim_dist standard = standard_dist(knob);
        memcpy(place_of(knob, knobs), &standard, sizeof standard);
    } else if (is_limited(knob)) {
        sim_knob_set(knob, knobs, knob->standard);
    }
}

void sim_knobs_init(const struct sim_knob *table, void *knobs)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        init(k, knobs);
    }
}

static bool all_standard(const struct sim_knob *table, const void *knobs)
{
    bool standard = true;
    for (const struct sim_knob *k = table; standard && k->type != SIM_KNOB_END;
         k = sim_knob_next(k)) {
        standard = k->type == SIM_KNOB_OBJECT ? all_standard(sim_knob_inside(k), place(k, knobs))
                                              : sim_knob_is_standard(k, knobs);
    }
    return standard;
}

/* Row `n` of a table, and the structure that it belongs to; NULL if the table is shorter. */
static const struct sim_knob *find(const struct sim_knob *table, uint32_t *n, void **knobs)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if ((*n)-- == 0) {
            return k;
        }
        void *inner = place_of(k, *knobs);
        const struct sim_knob *found =
            k->type == SIM_KNOB_OBJECT ? find(sim_knob_inside(k), n, &inner) : NULL;
        if (found) {
            *knobs = inner;
            return found;
        }
    }
    return NULL;
}

bool sim_knobs_reset(const struct sim_knob *table, void *knobs, uint32_t n)
{
    const struct sim_knob *k = find(table, &n, &knobs);
    const bool standard =
        !k || (k->flags & (SIM_KNOB_REQUIRED | SIM_KNOB_SHORTENS)) ||
        (k->type == SIM_KNOB_OBJECT ? all_standard(sim_knob_inside(k), place(k, knobs))
                                    : sim_knob_is_standard(k, knobs));
    if (!standard) {
        init(k, knobs);
    }
    return !standard;
}

bool sim_knobs_are_good(const struct sim_knob *table, const void *knobs)
{
    bool good = true;
    for (const struct sim_knob *k = table; good && k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (k->type == SIM_KNOB_OBJECT) {
            good = sim_knobs_are_good(sim_knob_inside(k), place(k, knobs));
        } else if (sim_knob_is_dist(k)) {
            good = !sim_dist_problem(place(k, knobs));
        } else if (k->type == SIM_KNOB_SPREAD) {
            good = sim_knob_allows(k - 1, sim_knob_get(k - 1, knobs) + sim_knob_get(k, knobs));
        } else if (is_limited(k)) {
            good = sim_knob_allows(k, sim_knob_get(k, knobs));
        }
    }
    return good;
}

void sim_knobs_apply(const struct sim_knob *table, void *knobs, const void *from, uint32_t fields)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (!(fields >> k->field & 1)) {
            continue;
        }
        if (k->type == SIM_KNOB_OBJECT) {
            sim_knobs_apply(sim_knob_inside(k), place_of(k, knobs), place(k, from), fields);
        } else {
            memcpy(place_of(k, knobs), place(k, from), k->size_bytes);
        }
    }
}
