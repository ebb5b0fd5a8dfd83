/* A world: one run of a plan with one seed, in one arena.
 *
 * Typical use:
 *     struct sim_arena *arena = sim_arena_new(plan.memory_bytes);
 *     struct sim_world *world;
 *     status = sim_world_new(&world, arena, &plan, seed, NULL);
 *     sim_world_run(world, SIM_NEVER);
 *     ... sim_world_result(world), sim_world_hash(world) ...
 *     sim_arena_reset(arena);  // the next seed
 *
 * Snapshots of the arena at any time between two calls of sim_world_run() restore the world
 * to that time. */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "sim/plan/measures.h"
#include "sim/plan/plan.h"
#include "sim/world/check.h"

struct sim_world;

/* Build the world: nodes boot at time 0, faults are scheduled, random ones drawn. The plan,
 * the sink and the arena must outlive it. SIM_ENOMEM: the arena is too small. */
SIM_NODISCARD enum sim_status sim_world_new(struct sim_world **world, struct sim_arena *arena,
                                            const struct sim_plan *plan, uint64_t seed,
                                            const struct sim_sink *sink);

enum sim_stop {
    SIM_STOP_TIME,    /* `until_ns` is reached: call again to go on. */
    SIM_STOP_END,     /* The run is over; verdicts are final. */
    SIM_STOP_MEMORY,  /* The arena is full; sim_world_cut_short() gives the verdicts so far. */
    SIM_STOP_FAILED,  /* sim_world_fail() was called. */
    SIM_STOP_STALLED, /* Virtual time does not advance; the same. */
    SIM_STOP_PIECE,   /* Of sim_world_run_piece(): call again to go on. */
};

/* Continue with other random numbers: every random stream restarts, derived from (seed, salt)
 * instead of the seed alone. A world restored to the same time continues identically with the same
 * salt, and differently with another. Earlier draws keep their effect: delays of messages in
 * flight, timers, the due times of the next operations, and the faults drawn before the run (but
 * not the random targets of future faults). Call it between two calls of sim_world_run().
 * sim_world_seed() stays the run's. */
void sim_world_reseed(struct sim_world *world, uint64_t salt);

/* Handle every event before `until_ns`. */
enum sim_stop sim_world_run(struct sim_world *world, uint64_t until_ns);
/* The same, but returns after some ten thousand events, so that the caller can stop a run or show
 * its progress. This adds no cost per event, unlike a time to stop at. */
enum sim_stop sim_world_run_piece(struct sim_world *world, uint64_t until_ns);

/* End the run now, between two calls of sim_world_run(): violated checks stay violated, and the
 * verdicts of all others are unknown. No effect after the end of a run. */
void sim_world_cut_short(struct sim_world *world);
bool sim_world_was_cut_short(const struct sim_world *world);
bool sim_world_has_ended(const struct sim_world *world);
/* Was it cut short, has a node failed, or has it not reached its end yet? */
bool sim_world_ended_early(const struct sim_world *world);

enum sim_limit {
    SIM_LIMIT_NONE,
    SIM_LIMIT_EVENTS,
    SIM_LIMIT_MEMORY,
    SIM_LIMIT_STALL,
    SIM_LIMIT_PROGRAM
};
/* The limit that the run has reached. */
enum sim_limit sim_world_limit(const struct sim_world *world);
/* For a sink's `log`: does this line of the node belong in a story? */
bool sim_world_is_narrating(const struct sim_world *world, uint32_t node);
/* "max_events" and "memory", the keys that raise them; "stalled"; "program"; "" for none. */
const char *sim_limit_name(enum sim_limit limit);
/* How far a run got that was cut short, why it stopped, and how to raise its limit. */
void sim_world_stop_text(const struct sim_world *world, char text[SIM_DETAIL_MAX]);

/* Release the resources that nodes have outside of the world, such as processes. A run that reaches
 * its end does this itself; any other needs this call before its arena is reset. May be called
 * repeatedly. */
void sim_world_close(struct sim_world *world);

/* Report that the code of the current node has failed: the caller has caught a signal and jumped
 * out of sim_world_run(). Records a violation of crash_free and ends the run. `why` is its message,
 * unless the node gave one (sim_fail()). */
void sim_world_fail(struct sim_world *world, const char *why);
/* The node whose code is running, SIM_NOBODY between events. */
uint32_t sim_world_current_node(const struct sim_world *world);

/* The sentences of sim_note(), each with its end of line; "" if there are none. */
const char *sim_world_notes(const struct sim_world *world);

/* A part of Linux that a program has used, and that is not fully simulated. */
struct sim_departure {
    struct sim_departure *next;
    const char *level;
    const char *note;
    bool harmless; /* Programs expect it to fail, and have a fallback. */
    char name[];
};
const struct sim_departure *sim_world_departures(const struct sim_world *world);
/* Does the current node run supervised programs, which have their own limits on real time? */
bool sim_world_is_in_program(const struct sim_world *world);

uint64_t sim_world_now_ns(const struct sim_world *world);
uint64_t sim_world_next_ns(const struct sim_world *world); /* Of the next event, or SIM_NEVER. */
uint64_t sim_world_hash(const struct sim_world *world);
uint64_t sim_world_events(const struct sim_world *world); /* Records in the trace. */
uint64_t sim_world_steps(const struct sim_world *world);  /* Pending events taken. */
const uint64_t *sim_world_checkpoints(const struct sim_world *world, size_t *count);
/* A check of a group by its number (sim/plan/checks.h). */
const struct sim_check_state *sim_world_check(const struct sim_world *world, uint32_t group,
                                              uint32_t check);
const struct sim_history_row *sim_world_history(const struct sim_world *world, size_t *count);
/* Before the run: the caller does not need the whole history. Unless a check does, a long run then
 * discards old rows. Events and verdicts stay the same. */
void sim_world_allow_discards(struct sim_world *world);
uint64_t sim_world_history_discarded(const struct sim_world *world); /* Number of rows. */
/* The faults of this run: the plan's, then those drawn. */
const struct sim_fault *sim_world_faults(const struct sim_world *world, size_t *count);

/* Why a fault has had no effect. The earlier a reason, the closer the fault came to one. */
enum sim_miss {
    SIM_STRUCK,
    SIM_MISS_SOME,    /* As the next, but only on some of its nodes. */
    SIM_MISS_RESTART, /* It changed a setting that a program reads only when it starts. */
    SIM_MISS_REFUSED,
    SIM_MISS_IDLE, /* It slowed nodes that need no cpu time. */
    SIM_MISS_SAME,
    SIM_MISS_DOWN,
    SIM_MISS_TARGET,
    SIM_MISS_CALL,
    SIM_MISS_CONDITION,
    SIM_MISS_TIME,
};
enum sim_miss sim_world_fault_miss(const struct sim_world *world, uint32_t fault);
/* Has a fault that the swarm drew had an effect? */
bool sim_world_swarm_struck(const struct sim_world *world);
/* Was the message sent that this fate of the plan names? */
bool sim_world_fate_applied(const struct sim_world *world, uint32_t fate);

/* A fault that begins or ends, with the nodes chosen this time. Sets have a bit for each node. */
struct sim_fault_at_hand {
    const struct sim_fault *fault;
    const uint64_t *targets;
    const uint64_t *peers;  /* NULL: none were named, which for links means all others. */
    const uint32_t *places; /* By node. Random partitions: the half, 0 or 1, or the position in the
                             * ring; SIM_NOBODY: not in the group. Isolation: nodes with equal
                             * places reach each other. Else NULL. */
    const char *file;       /* Of the call that the fault is tied to; "": none. */
};
#define SIM_PLACE_BRIDGE 2 /* The node that reaches both halves. */

/* For a sink that gets a record of kind FAULT: the fault that it belongs to. Valid until the sink
 * returns. False if there is none. */
bool sim_world_fault_at_hand(const struct sim_world *world, struct sim_fault_at_hand *at_hand);
/* Are messages from one node to another cut now, by a partition or a firewall? */
bool sim_world_cut(const struct sim_world *world, uint32_t from, uint32_t to);
/* The state of a server, for callers that know its kind; NULL while it is down. */
const void *sim_world_state(const struct sim_world *world, uint32_t node);
const struct sim_plan *sim_world_plan(const struct sim_world *world);
uint64_t sim_world_seed(const struct sim_world *world);

/* The metrics up to now: sim/measure/measures.def. */
void sim_world_metrics(const struct sim_world *world, struct sim_metrics *metrics);
/* One measure; `metrics` are those of the world now. */
uint64_t sim_world_measure(const struct sim_world *world, const struct sim_metrics *metrics,
                           const struct sim_measure *measure);
/* All of sim_measure_count(), by their numbers. */
void sim_world_measures(const struct sim_world *world, uint64_t *values);

/* A time in which clients waited for operations and none was answered. */
struct sim_outage {
    uint64_t from_ns;
    uint64_t until_ns;
    uint32_t group;           /* The group that did not answer. */
    struct sim_place clients; /* All clients of the group, or those of a zone or a workload. */
    bool reads;               /* Else writes. */
};
/* Outages in the order of their ends. They may overlap until the run has ended. */
const struct sim_outage *sim_world_outages(const struct sim_world *world, size_t *count);

/* What clients did not get, by the end of the run. */
struct sim_unserved {
    uint64_t unanswered;      /* Operations that were given up, or overdue at the end. */
    uint64_t outside_outages; /* Those of them that no outage and no start-up explains. */
    uint64_t unstarted;       /* Overdue operations of open loops that no session began. */
    uint64_t first_answer_ns; /* When the last group gave its first answer. */
};
struct sim_unserved sim_world_unserved(const struct sim_world *world);

/* Was any of the writes, or of the reads, that a group's measures count answered? */
enum sim_answers { SIM_ANSWERED, SIM_UNANSWERED, SIM_UNASKED };
enum sim_answers sim_world_answers(const struct sim_world *world, uint32_t group, bool reads);

#endif
