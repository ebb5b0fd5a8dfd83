/* A warehouse: it holds units for an order, and then sells or releases them.
 *
 *     UNKNOWN --reserve, prepare--> HELD --commit--> SOLD
 *        |                            +---release--> RELEASED
 *        +--sold out, or a fenced release----------> RELEASED
 *
 * `prepare` also locks the item until the decision. Every request is answered with the durable
 * state of the reservation, so requests may be repeated. */
#ifndef NODES_COMMERCE_WAREHOUSE_H
#define NODES_COMMERCE_WAREHOUSE_H

#include "nodes/store/rows.h"

extern const struct sim_node_kind warehouse_kind;
extern const struct sim_protocol warehouse_protocol;

enum warehouse_message {
    WAREHOUSE_RESERVE, /* These four: order, item, count, enum payments_undo */
    WAREHOUSE_PREPARE,
    WAREHOUSE_COMMIT,
    WAREHOUSE_RELEASE,
    WAREHOUSE_VOTE,    /* To the first two: order, state */
    WAREHOUSE_DONE,    /* To the other two: the same */
    WAREHOUSE_INQUIRE, /* To peers, which forward the decision if they know it: order */
};

enum warehouse_state { WAREHOUSE_UNKNOWN, WAREHOUSE_HELD, WAREHOUSE_SOLD, WAREHOUSE_RELEASED };

struct warehouse_reservation {
    uint64_t order;
    uint64_t item;
    uint64_t count;
    uint64_t state;
    uint64_t decision; /* The coordinator's message; 0: none yet. */
    uint64_t shop;     /* Its address. */
    uint64_t locks;    /* It was asked for with `prepare`. */
    uint64_t waits;    /* For the lock. */
};

enum warehouse_tell { WAREHOUSE_LOCKED, WAREHOUSE_UNLOCKED }; /* order, item */

/* For checks: the table of struct warehouse_reservation in the state of a node. */
const struct kv_table *warehouse_reservations(const void *state);

#endif
