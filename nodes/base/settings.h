/* Rows of a kind's settings (struct sim_setting). The arguments are the name, the default, the
 * limits and the summary, as far as the type has them. */
#ifndef NODES_BASE_SETTINGS_H
#define NODES_BASE_SETTINGS_H

#include "sim/node.h"

/* A NULL-terminated list of names, such as the choices of a setting. */
#define NODE_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* `type_` is a type without its prefix, such as DURATION; the default is low .. high. */
#define NODE_RANGE(name_, type_, low, high, least, most, summary_)                                 \
    {                                                                                              \
        .name = (name_), .type = SIM_SETTING_##type_, .standard = {low, high}, .minimum = (least), \
        .maximum = (most), .summary = (summary_)                                                   \
    }
#define NODE_DURATION(name, ns, least_ns, most_ns, summary)                                        \
    NODE_RANGE(name, DURATION, ns, ns, least_ns, most_ns, summary)
#define NODE_SIZE(name, bytes, least, most, summary)                                               \
    NODE_RANGE(name, SIZE, bytes, bytes, least, most, summary)
#define NODE_COUNT(name, count, least, most, summary)                                              \
    NODE_RANGE(name, COUNT, count, count, least, most, summary)
#define NODE_FLAG(name, on, summary) NODE_RANGE(name, BOOL, on, on, 0, 1, summary)
#define NODE_TEXT(name, summary) NODE_RANGE(name, TEXT, -1, -1, -1, 0, summary) /* Optional. */
#define NODE_CHOICE(name_, index, names, summary_)                                                 \
    {                                                                                              \
        .name = (name_), .type = SIM_SETTING_CHOICE, .standard = {index, index},                   \
        .choices = (names), .summary = (summary_)                                                  \
    }
/* `least` is 0 if a scenario must name the group, else -1. `protocol_` may be NULL. */
#define NODE_GROUP(name_, least, protocol_, summary_)                                              \
    {                                                                                              \
        .name = (name_), .type = SIM_SETTING_GROUP, .standard = {-1, -1}, .minimum = (least),      \
        .protocol = (protocol_), .summary = (summary_)                                             \
    }

#endif
