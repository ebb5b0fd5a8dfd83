/* Internals of faults, only for the files that implement them:
 *
 *     fault.c      the schedule: begin, end, again, heal, settle
 *     effect.c     what each kind does to a target, and how that is undone
 *     partition.c  shapes of partitions, and who can still talk to whom
 *     select.c     selections -> sets of nodes
 *     tied.c       faults that wait for a call
 *     hold.c       held messages, starved threads
 *     scale.c      groups that grow and shrink
 *     swarm.c      schedules drawn at random before the run
 *
 * One begin of a fault is an *activation*. It holds all that is needed to undo it, and stays in a
 * list, in order of begin, until it ends. State that several faults can change at once (knobs, a
 * zone, a setting, whether a node is down) is always recomputed as
 *
 *     what the plan says + every activation in the list, in order
 *
 * so that faults which overlap may end in any order. */
#ifndef SIM_FAULT_INTERNAL_H
#define SIM_FAULT_INTERNAL_H

#include "sim/host/calls.h"
#include "sim/world/world_internal.h"

/* ---- Sets of nodes ----------------------------------------------------------------------- */

#define SIM_SET_WORDS(count) (((size_t)(count) + 63) / 64)

/* Room for every node a plan can have; sets in the arena are only as large as node_count needs. */
struct sim_set {
    uint64_t words[SIM_SET_WORDS(SIM_NODES_MAX)];
};

static inline bool sim_set_has(const uint64_t *set, uint32_t node)
{
    return set[node / 64] >> (node % 64) & 1;
}

static inline void sim_set_add(uint64_t *set, uint32_t node)
{
    set[node / 64] |= UINT64_C(1) << (node % 64);
}

static inline void sim_set_remove(uint64_t *set, uint32_t node)
{
    set[node / 64] &= ~(UINT64_C(1) << (node % 64));
}

/* How many of the `count` nodes from `first` on are in the set. */
static inline uint32_t sim_set_count(const uint64_t *set, uint32_t first, uint32_t count)
{
    uint32_t found = 0;
    for (uint32_t node = first; node < first + count; node++) {
        found += sim_set_has(set, node);
    }
    return found;
}

/* ---- Activations ------------------------------------------------------------------------- */

struct sim_activation {
    struct sim_activation *previous; /* In order of begin. */
    struct sim_activation *next;
    uint32_t fault;  /* Index into world->faults. */
    uint32_t number; /* Of this begin among the fault's, from 1. */
    uint32_t peer_count;
    uint32_t place_count; /* PARTITION in a random shape: nodes that have a place. */
    bool everybody;       /* No peers were named. */
    uint64_t *targets;    /* Set of nodes; all in one block with this. */
    uint64_t *peers;
    /* By node: CRASH, WIPE, STARVE: its incarnation; PAUSE: generation of its pause; ADMIN_SET:
     * enum sim_miss; PARTITION in a random shape: its place; ISOLATE: equal if connected.
     * SIM_NOBODY: nothing was done to it. */
    uint32_t *notes;
};

/* What a pending event of a fault does. */
enum sim_fault_event {
    SIM_FAULT_EVENT_END,
    SIM_FAULT_EVENT_BEGIN,
    SIM_FAULT_EVENT_SCALE,
    SIM_FAULT_EVENT_OVER, /* Of all faults, while tests go on. */
};

/* Whether scaling added or removed the node; SIM_SCALED_NOT: the plan decides whether it is
 * present. */
enum sim_scaled { SIM_SCALED_NOT, SIM_SCALED_IN, SIM_SCALED_OUT };

enum sim_tie_state { SIM_TIE_IDLE, SIM_TIE_WAITS, SIM_TIE_DUE };

/* One for each fault. */
struct sim_fault_run {
    uint64_t order;          /* SCALE: which of all orders the last begin was, from 1. */
    uint32_t begun;          /* Times so far. */
    bool armed;              /* Its time has come, and it waits for its condition. */
    bool met;                /* The condition was met, and its begin is pending. */
    uint8_t tie;             /* enum sim_tie_state */
    uint8_t miss;            /* enum sim_miss, once it has begun: the least of all its targets. */
    uint32_t unread;         /* ADMIN_SET: targets that have not started since, but must. */
    uint32_t skipped;        /* Matching calls since it waits. */
    uint32_t caller;         /* The node that made the call, */
    char file[SIM_NAME_MAX]; /* and the name of its file; "": none. */
};

/* Of the world; in front of world->fault_runs. */
struct sim_schedule {
    struct sim_activation *first;
    struct sim_activation *last;
    uint64_t orders;                       /* To scale a group, so far. */
    uint32_t armed_count;                  /* 0: facts need no look. */
    const struct sim_activation *recorded; /* Its begin or end is being recorded. */
    bool is_armed;
    bool settled;              /* The second phase: nothing begins or ends any more. */
    struct sim_set healed;     /* In the second phase: the chosen nodes and all clients. */
    struct sim_message **held; /* In order of arrival. */
    size_t held_count;
    size_t held_capacity;
};

static inline struct sim_schedule *sim_schedule_of(const struct sim_world *world)
{
    return (struct sim_schedule *)(void *)world->fault_runs - 1;
}

static inline const struct sim_fault *sim_activation_fault(const struct sim_world *world,
                                                           const struct sim_activation *a)
{
    return &world->faults[a->fault];
}

/* Note that a fault has struck, if the knobs that it has set differ from those before. */
static inline void sim_fault_note_change(const struct sim_world *world,
                                         const struct sim_activation *a, const void *before,
                                         const void *after, size_t bytes)
{
    sim_fault_note(world, a->fault, memcmp(before, after, bytes) ? SIM_STRUCK : SIM_MISS_SAME);
}

/* No fault acts on a healed node any more. */
static inline bool sim_is_healed(const struct sim_world *world, uint32_t node)
{
    const struct sim_schedule *schedule = sim_schedule_of(world);
    return schedule->settled && sim_set_has(schedule->healed.words, node);
}

/* ---- fault.c ----------------------------------------------------------------------------- */

void sim_faults_arm(struct sim_world *world); /* Their times count from now. */
void sim_fault_begin(struct sim_world *world, uint32_t fault);
/* Does this activation change the link between two nodes? */
bool sim_activation_touches(const struct sim_world *world, const struct sim_activation *a,
                            uint32_t from, uint32_t to);

/* ---- tied.c, hold.c ---------------------------------------------------------------------- */

void sim_tied_wait(struct sim_world *world, uint32_t fault);
/* Deliver the messages that are no longer held. */
void sim_hold_release(struct sim_world *world);
/* As sim_is_starved(), but also if the node is healed. */
bool sim_starves(const struct sim_env *env);

/* ---- select.c ---------------------------------------------------------------------------- */

enum sim_presence {
    SIM_PRESENT,
    SIM_ABSENT, /* Only absent nodes. */
    SIM_NAMED,  /* Present nodes, and absent ones that a selector names individually. */
};

/* Add the nodes of a selection to `set` and return how many it then holds. A random selector
 * draws from `rng`, for each group, a number of outputs that depends only on how many nodes it can
 * choose among. */
uint32_t sim_selection_resolve(const struct sim_world *world, const struct sim_selection *selection,
                               enum sim_presence presence, struct sim_rng *rng, uint64_t *set);

/* Could the selection choose this node now? */
bool sim_selection_covers(const struct sim_world *world, const struct sim_selection *selection,
                          uint32_t node);

/* Does some selected node meet the condition now? A random selector means all nodes that it could
 * choose; without selectors every node counts that is not a client. */
bool sim_condition_met(const struct sim_world *world, const struct sim_condition *condition);
/* Does `node`, publishing `fact` = `value`, meet it? */
bool sim_condition_met_by(const struct sim_world *world, const struct sim_condition *condition,
                          uint32_t node, uint32_t fact, int64_t value);

/* Put `count` values in a random order, with 2 (count - 1) outputs. */
void sim_shuffle(struct sim_rng *rng, uint32_t *values, uint32_t count);

/* ---- effect.c ---------------------------------------------------------------------------- */

bool sim_fault_keeps_down(uint32_t kind);
/* Apply an activation, and undo it. It must have left the list before it is undone. */
void sim_effect_begin(struct sim_world *world, struct sim_activation *a, struct sim_rng *rng);
void sim_effect_end(struct sim_world *world, struct sim_activation *a);
/* Recompute the cpu and disk knobs of a node from the plan and the active faults. */
void sim_effect_restore_knobs(struct sim_world *world, uint32_t node);

/* Give a node a command by its name, with one node as its argument. Ignored if the node is down or
 * has no such command. */
void sim_effect_command(struct sim_world *world, uint32_t fault, uint32_t node, const char *name,
                        uint32_t peer);

/* ---- scale.c ----------------------------------------------------------------------------- */

void sim_scale_begin(struct sim_world *world, uint32_t fault);
/* Do the next step, if `order` is still the latest for its group. */
void sim_scale_step(struct sim_world *world, uint32_t fault, uint64_t order);

/* ---- partition.c ------------------------------------------------------------------------- */

/* Is the shape drawn at random over the targets' groups? */
bool sim_shape_is_random(uint32_t shape);
/* Find the targets of an isolation, and note which nodes stay connected with each other: those with
 * equal notes. Returns how many targets there are. */
uint32_t sim_partition_isolate(const struct sim_world *world, const struct sim_selection *selection,
                               struct sim_activation *a, struct sim_rng *rng);
/* A node named on both sides of a partition counts only on the smaller side, or on the targets'
 * side if both are equal. So "zone b from all" cuts zone b from the rest. If both sides are the
 * same nodes, they stay as they are. */
void sim_partition_separate(const struct sim_world *world, struct sim_activation *a,
                            uint32_t *target_count);
/* Draw the place of every node in the targets' groups; other nodes have none. */
void sim_partition_draw(struct sim_world *world, struct sim_activation *a, struct sim_rng *rng);
void sim_partition_begin(struct sim_world *world, const struct sim_activation *a);
void sim_partition_end(struct sim_world *world, const struct sim_activation *a);
/* The leader of a group: of several, the one with the highest term. SIM_NOBODY: none. select.c */
uint32_t sim_leader_of(const struct sim_world *world, uint32_t group);
/* Is a server running, and can a client of its group reach it? */
bool sim_is_in_service(const struct sim_world *world, uint32_t group, uint32_t node);
#define SIM_VOTER_SETS_MAX 8

struct sim_voter_sets {
    uint32_t count; /* At least one. */
    /* The first set is that of the node that has committed most; it is empty if every node of the
     * group has left. */
    const uint32_t *nodes[SIM_VOTER_SETS_MAX]; /* In the nodes' memory, or in `all`. */
    uint32_t counts[SIM_VOTER_SETS_MAX];
    uint32_t all[SIM_NODES_MAX];
};

/* The sets of voters. A group needs a majority of each; there is more than one only while its
 * membership changes. `sets` must not be moved. */
void sim_group_voters(const struct sim_world *world, uint32_t group, struct sim_voter_sets *sets);

#endif
