/* Functions for a node kind's own checks (struct sim_check_kind in sim/node.h).
 *
 * Typical use, in the folder of the kind:
 *
 *     static void told(void *state, struct sim_checker *c, const struct sim_told *t)
 *     {
 *         if (t->tell == CHARGED) {
 *             sim_checker_exercise(c);
 *             if (sim_checker_get(c, t->words[0], 0)) {
 *                 sim_checker_violate(c, t->node, "an order is charged twice");
 *             }
 *             sim_checker_put(c, t->words[0], 0, 1);
 *         }
 *     } */
#ifndef SIM_CHECKER_H
#define SIM_CHECKER_H

#include "sim/node.h"

/* Count a chance of the check to be violated. A check without any is vacuous. */
void sim_checker_exercise(struct sim_checker *checker);
/* Report a violation, seen at `node` (SIM_NOBODY: at no particular node). Only the first one
 * counts. */
void sim_checker_violate(struct sim_checker *checker, uint32_t node, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* A point of the run, to which a check can return when it judges at the end. */
struct sim_moment {
    uint64_t at_ns;
    uint64_t event; /* The number of the latest record. */
};
struct sim_moment sim_checker_moment(const struct sim_checker *checker);
/* Report a violation that was complete at an earlier moment; all zero stands for the present.
 * `explain` seeks the causes from there, at `node` and at those of sim_checker_name(). */
void sim_checker_violate_at(struct sim_checker *checker, uint32_t node, struct sim_moment moment,
                            const char *format, ...) __attribute__((format(printf, 4, 5)));

/* The number of writes that the group had acknowledged when all its disks were last erased. */
uint64_t sim_checker_erased_writes(const struct sim_checker *checker);

/* For recordings and the page's diagram: `count` writes whose acknowledgement reached the client
 * `node` at `acked_ns` are lost. */
void sim_checker_mark_lost(const struct sim_checker *checker, uint32_t node, uint64_t acked_ns,
                           uint32_t count);
/* For the page's diagram: a node's own read or write of a register, which is in no history and has
 * the sequence number 0. `stale_ns`: for how long the value read had been overwritten, or 0. */
void sim_checker_mark_operation(const struct sim_checker *checker,
                                const struct sim_history_row *row, uint64_t stale_ns);

/* Set one of its figures (an index into the kind's table), which are 0 at first. */
void sim_checker_figure(struct sim_checker *checker, uint32_t figure, uint64_t value);
/* Add to one part of a count that is broken down, such as "lag_by_partition" of "orders-3".
 * `breakdown` must outlive the run; `part` is copied. */
void sim_checker_part(struct sim_checker *checker, const char *breakdown, const char *part,
                      uint64_t value);

/* A map of the check's own, from two numbers to a third below UINT64_MAX; all are 0 at first. */
uint64_t sim_checker_get(const struct sim_checker *checker, uint64_t a, uint64_t b);
void sim_checker_put(struct sim_checker *checker, uint64_t a, uint64_t b, uint64_t value);

/* More memory for the check, zeroed; it has it until the end of the run. NULL when the world is
 * full, which ends the run. */
SIM_NODISCARD void *sim_checker_alloc(struct sim_checker *checker, size_t size_bytes);

uint64_t sim_checker_now_ns(const struct sim_checker *checker);               /* True time. */
uint32_t sim_checker_nodes(const struct sim_checker *checker);                /* Of the group, */
uint32_t sim_checker_node(const struct sim_checker *checker, uint32_t place); /* by place in it. */
/* The same of another group, which a setting of type SIM_SETTING_GROUP names. */
uint32_t sim_checker_nodes_of(const struct sim_checker *checker, uint32_t group);
uint32_t sim_checker_node_of(const struct sim_checker *checker, uint32_t group, uint32_t place);
/* "n1", for the text of a violation. The node becomes one of the violation's nodes, whose past
 * `explain` searches; so call this only for that text, in the callback that reports it. */
const char *sim_checker_name(const struct sim_checker *checker, uint32_t node);
const struct sim_node_kind *sim_checker_kind(const struct sim_checker *checker);
/* Its value at the start of the run. */
int64_t sim_checker_setting(const struct sim_checker *checker, uint32_t setting);
/* What is on the disk of a node, up or down, as the node would read it. */
uint64_t sim_checker_disk_end(const struct sim_checker *checker, uint32_t node, uint32_t file);
const uint8_t *sim_checker_disk(const struct sim_checker *checker, uint32_t node, uint32_t file,
                                uint64_t position, uint32_t *size_bytes);
/* For `finish`: is the node up, and was it asked for `function`, as `asks` demanded, so long ago
 * that a client's timeout has passed? Only then is a missing answer the node's fault; before,
 * clients may have been busy with other nodes. */
bool sim_checker_had_time(const struct sim_checker *checker, uint32_t node, uint32_t function);
/* The state of a node of these groups, to be read by checks that know its kind; NULL while it is
 * down. */
const void *sim_checker_state(const struct sim_checker *checker, uint32_t node);
/* When the time `settle` is up. */
uint64_t sim_checker_end_ns(const struct sim_checker *checker);
/* When a power cut or a wipe last took written data from the node's disk; 0: never. */
uint64_t sim_checker_data_lost_ns(const struct sim_checker *checker, uint32_t node);
/* When the node's process last ended, for any reason; 0: never. */
uint64_t sim_checker_down_ns(const struct sim_checker *checker, uint32_t node);
/* The node of the group that claims to lead; SIM_NOBODY if none does, or several. */
uint32_t sim_checker_sole_leader(const struct sim_checker *checker);

/* These two search the check's own group and the groups that its settings name. The first finds
 * another check and its state, or returns NULL; the second the initial value of a setting. */
struct sim_checker *sim_checker_find(const struct sim_checker *checker, const char *name,
                                     void **state);
int64_t sim_checker_setting_named(const struct sim_checker *checker, const char *name,
                                  int64_t fallback);

#endif
