/* Checks: properties of all nodes of a group, checked during a run.
 *
 * The world reports events to the checks of each group; each check keeps ghost state of its own in
 * the arena and latches its first violation. A check that never had a chance to be violated is
 * vacuous: the run did not test it, which is not a success. Invariants see nodes only through the
 * view their kind offers and through what is durable on their disks, so one set judges every
 * implementation. */
#ifndef SIM_CHECK_H
#define SIM_CHECK_H

#include "sim/base/verdict.h"
#include "sim/disk/disk.h"
#include "sim/node.h"
#include "sim/plan/checks.h"
#include "sim/plan/plan.h"

struct sim_history_row;
struct sim_world;

struct sim_node_set {
    uint64_t bits[SIM_NODES_MAX / 64];
};

static inline bool sim_node_set_has(const struct sim_node_set *set, uint32_t node)
{
    return set->bits[node / 64] >> node % 64 & 1;
}

static inline void sim_node_set_add(struct sim_node_set *set, uint32_t node)
{
    set->bits[node / 64] |= UINT64_C(1) << node % 64;
}

struct sim_check_state {
    uint32_t verdict; /* enum sim_verdict; meaningful once the run has ended. */
    bool violated;
    bool judged;                 /* The verdict was set by sim_check_judge(). */
    uint64_t exercised;          /* How often it could have broken. */
    const char *not_judged;      /* Why some chances to break did not count; NULL: all counted. */
    uint64_t at_ns;              /* Of the first violation, */
    uint64_t event;              /* and the sequence number of the record it followed. */
    char detail[SIM_DETAIL_MAX]; /* The smallest witness, in words. */
    uint32_t reason_at;          /* crash_free: where the node's own message begins in `detail`. */
    struct sim_node_set
        nodes; /* Of a violation: where it was seen, and those that `detail` names. */
};

struct sim_checks; /* Those of one group, in the arena. */

/* Create world->checks, and `checks` of every server, from the world's plan and nodes. False when
 * the arena is full. */
SIM_NODISCARD bool sim_checks_init(struct sim_world *world);
struct sim_checks *sim_checks_of(const struct sim_world *world, uint32_t group);

/* The world calls these to report events to the checks of a node's group. All may record
 * violations. If memory runs out they set out_of_memory, which ends the run. */
/* A node has handled an event: a message from `from` or, with SIM_NOBODY, any other event. Its
 * state may have changed. This is the hot path. */
void sim_checks_moved(struct sim_checks *checks, uint32_t node, uint32_t from);
void sim_checks_durable(struct sim_checks *checks, uint32_t node, enum sim_durable_kind kind,
                        uint32_t file, uint64_t position, const struct sim_label *label);
void sim_checks_applied(struct sim_checks *checks, uint32_t node, uint64_t index, uint64_t term,
                        uint64_t digest, const struct sim_operation *operation, bool took_effect);
/* A node answers a read without a log entry, see sim_read_served(); the client asked at `invoke_ns`
 * (0: unknown). */
void sim_checks_read_served(struct sim_checks *checks, uint32_t node, uint64_t index, bool leased,
                            uint64_t invoke_ns);
/* A leader tells another node to take over, see sim_handed_over(). */
void sim_checks_handed_over(struct sim_checks *checks, uint32_t node, uint32_t target,
                            bool answers);
/* A client has learned the outcome of its operation, or has given up. */
void sim_checks_ended(struct sim_checks *checks, const struct sim_history_row *row);
/* A node has called sim_tell(). */
void sim_checks_told(struct sim_checks *checks, const struct sim_told *told);
/* A record on the disk of a node has become corrupt, just before the node starts. */
void sim_checks_corrupted(struct sim_checks *checks, uint32_t node);
/* A node has crashed or left, and its disk has lost its unsynced changes. */
void sim_checks_crashed(struct sim_checks *checks, uint32_t node);
/* A node's code failed: signal or reason in words. Its state is no longer inspected. */
void sim_checks_node_failed(struct sim_checks *checks, uint32_t node, const char *why);
/* The settle phase has judged the group's progress: SIM_HOLDS, SIM_STUCK, SIM_UNAVAILABLE or
 * SIM_VACUOUS, and why, in words. The last call counts; without one liveness is vacuous. */
void sim_checks_liveness(struct sim_checks *checks, uint32_t verdict, const char *detail);

/* Of all groups: */
/* Are all healed replicas equal and complete already, so that the run can end? */
bool sim_checks_converged(struct sim_world *world);
/* Have clients ask the nodes that checks of their kinds still want to ask. False: there are
 * none. */
bool sim_checkers_ask(struct sim_world *world);
/* Called at intervals, independent of events. */
void sim_checks_guard(struct sim_world *world);
/* The run is over: do the last scans and make all verdicts final. */
void sim_checks_finish(struct sim_world *world);

const struct sim_check_state *sim_checks_state(const struct sim_checks *checks, uint32_t check);

#endif
