/* The node kind `clocks`: processes exchange messages at random and stamp each event with every
 * kind of clock. The checks compare the stamps with the true happened-before relation. */
#ifndef NODES_CLOCKS_CLOCKS_H
#define NODES_CLOCKS_CLOCKS_H

#include "nodes/clocks/hybrid.h"
#include "nodes/clocks/interval_tree.h"
#include "nodes/clocks/vector.h"
#include "nodes/store/store.h"

enum {
    CLOCKS_EVENTS,
    CLOCKS_INTERVAL,
    CLOCKS_RESOLUTION,
    CLOCKS_PARTITIONS,
    CLOCKS_AWAIT_OFFSET,
    CLOCKS_SETTING_COUNT
};

/* Events of a process are numbered from 1. */
enum {
    CLOCKS_TELL_EVENT,    /* number, Lamport time; of a receipt the sender's place and number */
    CLOCKS_TELL_APPENDED, /* place, number, offset */
    CLOCKS_TELL_COUNT
};

struct clocks_stamps {
    uint64_t wall_ns;
    uint64_t lamport;
    uint64_t vector[STORE_NODES_MAX];
    struct hybrid hybrid; /* In ticks of the setting `resolution`. */
    struct itc tree;
};

struct clocks {
    struct store store;
    bool running;
    bool restarted;
    uint64_t events;
    struct clocks_stamps stamps;        /* Of the last event. */
    uint64_t received[STORE_NODES_MAX]; /* The number of each peer's last received event. */
    uint64_t offsets;                   /* The length of the partition that this node leads. */
};

#define CLOCKS_CHECK_COUNT 8
extern const struct sim_check_kind clocks_checks[CLOCKS_CHECK_COUNT];

#endif
