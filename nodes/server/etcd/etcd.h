/* The guarantees of etcd's API (etcd.io/docs/latest/learning/api_guarantees), checked from what
 * clients see. The adapter (products/etcd/etcd_api.py) reports it as fields of its messages:
 *
 *     revision   of the reply's header; with `wrote` if the request made that revision
 *     changes    [key, revision, value] for each change that the request made; null deletes
 *     states     [key, at, revision, value]: at revision `at`, the key's last change was that one;
 *                with the value null, the key was absent
 *     watch      a watch's number, with `from`, `events` (as changes) or `progress`
 *     lease      a lease's id, with `renewing`, `renewed`, `attached` or `dropped`
 *     leases     the ids of all leases whose keys exist at `revision`
 *     term       of Raft, in the server's answer: with `renewed` and `leases`
 *
 * One check keeps the state and judges for all; the others only carry their verdicts. */
#ifndef NODES_SERVER_ETCD_ETCD_H
#define NODES_SERVER_ETCD_ETCD_H

#include "nodes/server/extension.h"
#include "sim/check/checker.h"

enum etcd_check {
    ETCD_REVISIONS_INCREASE,
    ETCD_REVISIONS_AGREE,
    ETCD_WATCH_ORDERED,
    ETCD_WATCH_UNIQUE,
    ETCD_WATCH_RELIABLE,
    ETCD_WATCH_ATOMIC,
    ETCD_WATCH_RESUMABLE,
    ETCD_WATCH_BOOKMARKABLE,
    ETCD_LEASES_LAST,
    ETCD_LEASES_EXPIRE,
    ETCD_LEASES_OUTLAST_TERMS,
    ETCD_CHECK_COUNT
};

enum etcd_operation {
    ETCD_PUT,
    ETCD_PUT_PAIR,
    ETCD_DELETE,
    ETCD_GET,
    ETCD_GET_PAST,
    ETCD_COMPACT,
    ETCD_WATCH,
    ETCD_WATCH_PROGRESS,
    ETCD_KEEP_LEASE,
    ETCD_DROP_LEASE,
    ETCD_GET_LEASES,
    ETCD_DEFRAGMENT,
    ETCD_OPERATION_COUNT
};

/* The first word of an entry of the check's map; the rest of it is a node or a revision. */
enum etcd_map { ETCD_FLOOR = 1, ETCD_DELETING, ETCD_WRITER, ETCD_WRITTEN, ETCD_DELIVERED };
static inline uint64_t etcd_map(enum etcd_map map, uint64_t rest)
{
    return (uint64_t)map << 56 | rest;
}

#define ETCD_ABSENT 0 /* As a value. */

struct etcd_change {
    struct etcd_change *older; /* Of the same key, by revision. */
    struct etcd_change *next;  /* Of all, the last seen first. */
    uint64_t key;
    uint64_t revision;
    uint64_t value;
    struct sim_moment seen;
};

struct etcd_checks {
    struct sim_checker *checkers[ETCD_CHECK_COUNT]; /* The first has the map and the memory. */
    uint64_t revision;                              /* The highest in a reply. */
    struct etcd_key *keys;
    struct etcd_change *changes;
    struct etcd_watch *watches;
    struct etcd_lease *leases;
    uint64_t healed_ns;
};

/* A member of an object, or an element of an array, as a number; 0 if it is missing or null. */
uint64_t etcd_number(const cJSON *object, const char *name);
uint64_t etcd_element(const cJSON *array, int index);

/* revisions.c */
void etcd_note_request(struct etcd_checks *c, uint32_t node, const cJSON *body);
void etcd_note_reply(struct etcd_checks *c, uint32_t node, const cJSON *body);
void etcd_note_change(struct etcd_checks *c, uint32_t node, uint64_t key, uint64_t revision,
                      uint64_t value);

/* watches.c */
void etcd_note_watch(struct etcd_checks *c, uint32_t node, const cJSON *body);
void etcd_finish_watches(struct etcd_checks *c);

/* leases.c */
void etcd_note_leases(struct etcd_checks *c, uint32_t node, const cJSON *body);
void etcd_note_boot(struct etcd_checks *c, uint32_t node);
bool etcd_awaits_expiry(struct etcd_checks *c); /* After healing: must leases be read again? */

#endif
