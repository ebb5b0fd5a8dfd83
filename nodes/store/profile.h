/* Settings of stores that imitate products. A profile is a named set of defaults. */
#ifndef NODES_STORE_PROFILE_H
#define NODES_STORE_PROFILE_H

#include "nodes/store/store.h"

struct store_default {
    uint32_t profiles; /* A bit for each choice of the setting "profile"; 0 ends a table. */
    uint32_t setting;
    int64_t value;
    int64_t high; /* Of a range; else 0. */
};

/* The default of a setting under a profile; `otherwise` if the table has none. */
static inline struct sim_value store_default(const struct store_default *row, int64_t profile,
                                             uint32_t setting, struct sim_value otherwise)
{
    for (; row->profiles; row++) {
        if ((row->profiles >> profile & 1) && row->setting == setting) {
            return (struct sim_value){row->value, row->high ? row->high : row->value};
        }
    }
    return otherwise;
}

#endif
