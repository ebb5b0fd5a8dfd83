/* Internals of a world, for the files of sim/ only:
 *
 *     world.c   build, scheduler loop, dispatch        net.c      messages on links
 *     node.c    the effects a node may ask for         fate.c     loss, delay, corruption
 *     host.c    cpu, pauses, crash, restart, clocks    client*.c  sessions and their history
 *     fault.c   schedules, selectors, shapes           request.c  requests as bytes
 *     swarm.c   faults drawn before the run            net_link.c parameters of links
 *     check/    invariants                             metrics.c  counters, latencies
 *     leadership.c  times in which groups had a leader
 */
#ifndef SIM_WORLD_INTERNAL_H
#define SIM_WORLD_INTERNAL_H

#include "sim/base/queue.h"
#include "sim/base/sort.h"
#include "sim/plan/checks.h"
#include "sim/token.h"
#include "sim/world/world.h"

/* Kinds of pending events; `target` is a node unless said otherwise. */
enum sim_pending_kind {
    SIM_PEND_BOOT,     /* data: incarnation */
    SIM_PEND_ARRIVE,   /* data: struct sim_message * */
    SIM_PEND_PACKET,   /* data: struct sim_packet *; of a stream, or its acknowledgement */
    SIM_PEND_STREAM,   /* target: sender; data: receiver; a stream's timer */
    SIM_PEND_CPU,      /* data: incarnation; the cpu is free for the next in its run queue */
    SIM_PEND_TIMER,    /* data: timer; data2: incarnation */
    SIM_PEND_SYNCED,   /* data: incarnation */
    SIM_PEND_RESUME,   /* Only in a node's run queue. */
    SIM_PEND_CLOCK,    /* data: incarnation; the wall clock synchronises */
    SIM_PEND_FAULT,    /* target: index of a fault; data: enum sim_fault_event; data2: its run */
    SIM_PEND_CLIENT,   /* data: enum sim_client_event; data2: generation */
    SIM_PEND_CALL,     /* data: session and generation; data2: incarnation; the timeout of a call */
    SIM_PEND_WORKLOAD, /* target: workload; an open loop's next operation is due */
    SIM_PEND_PHASE,    /* data: 0: the end of a phase of the run; else the one in which to look */
    SIM_PEND_CLOSED,   /* data: the peer that closed a connection; data2: incarnation */
    SIM_PEND_EXIT,  /* data: incarnation; the process ends; data2: 1: a killed one closes its files
                     */
    SIM_PEND_STACK, /* The alarm of the node's network stack. */
};

/* A keep-alive is the first message of its kind that a node sends to a peer when a timer fires, and
 * the first answer to it. Their number is proportional to time, that of all other messages to work:
 * an idle group sends only keep-alives (sim/check/storm.c). */
enum sim_keep_alive { SIM_NO_KEEP_ALIVE, SIM_KEEP_ALIVE, SIM_KEEP_ALIVE_ANSWER };

/* A message on its way; header and payload in one block of the arena. */
struct sim_message {
    uint32_t from;
    uint32_t to;
    uint32_t kind;       /* Of the protocol, or SIM_MESSAGE_REQUEST / _RESPONSE. */
    uint32_t size_bytes; /* On the network: data and padding. */
    uint64_t ordinal;    /* On its link, from 1. */
    uint64_t sent_ns;
    uint64_t digest;
    uint32_t fate;    /* Flags of enum sim_fate_flag. */
    uint32_t epoch;   /* Of the stream's connection: sim/net/stream.h. */
    uint32_t address; /* Of the receiver, as the sender resolved it. */
    uint32_t copies;  /* Pending deliveries and records of adversaries that share this block. */
    bool stream;
    uint8_t keep_alive; /* enum sim_keep_alive */
    uint8_t packet;     /* enum sim_packet_class */
    uint32_t data_bytes;
    uint64_t start;           /* Its first byte's place in the stream. */
    struct sim_message *next; /* In a stream's list. */
    uint8_t data[];           /* data_bytes */
};

/* Effective knobs of a link, shared by all links that have the same. */
struct sim_knob_set {
    struct sim_link_knobs knobs;
    bool rare;    /* Messages may be duplicated, reordered, changed, forged or dropped early. */
    bool plain;   /* Randomness only loses and delays messages. */
    bool certain; /* No randomness at all: most links, most of the time. */
};

#define SIM_TALLIES 64 /* Counters of messages by kind; larger ones share the last. */

/* How many messages of a kind a link has carried. */
struct sim_kind_ordinal {
    uint32_t kind;
    uint32_t ordinal;
};

/* A directed link, made at its first use. */
struct sim_link {
    const struct sim_knob_set *set;
    const struct sim_knob_set *standard; /* Its knobs while no fault affects it. */
    struct sim_rng rng;                  /* Message n uses draws 4 (n - 1) .. 4 n - 1: fate.c. */
    uint64_t fate_key;                   /* Of the streams of its messages' rarer fates. */
    uint64_t ordinal;
    uint64_t base_ns;
    uint64_t price_nano_per_gb;   /* Of the zones. */
    uint64_t busy_until_ns;       /* Bandwidth. */
    struct sim_stream *stream;    /* NULL: no stream has used it. */
    uint32_t breaks;              /* Broken connections, except by crashes. */
    uint64_t last_arrival_ns;     /* Packets of a stream keep their order, */
    uint64_t changed_ns;          /* except those sent before the link last changed. */
    uint64_t last_ack_ns;         /* So do the acknowledgements of a stack, */
    uint64_t acks;                /* which have ordinals of their own. */
    uint64_t resolved_until_ns;   /* DNS. */
    struct sim_message *recorded; /* By an adversary, to replay; NULL. */
    uint32_t resolved_address;
    uint32_t keep_alive_kinds; /* Bits by kind: those sent by */
    uint64_t keep_alive_event; /* the node event of this number. */
    bool bad_state;            /* Gilbert-Elliott. */
    bool unreported;           /* A cut hides from its sender that a connection has ended. */
    bool overridden;           /* Some fate override concerns this link. */
    struct sim_kind_ordinal *kind_ordinals; /* Only if overridden. */
    size_t kind_count;
    size_t kind_capacity;
};

struct sim_waiting { /* In a host's run queue: an event that waits for the cpu. */
    uint32_t kind;   /* enum sim_pending_kind */
    uint32_t size_bytes;
    uint64_t data;
    uint64_t since_ns;
};

struct sim_command { /* On its way to a node; SIM_PEND_FAULT of a host. */
    uint32_t fault;
    uint32_t command;
    uint32_t peer;
    uint64_t peers;
};

struct sim_timer {
    uint64_t deadline_ns;  /* True time; SIM_NEVER if not set. */
    uint64_t queued_ns;    /* Time of the pending event that stands for it; SIM_NEVER if none. */
    uint64_t monotonic_ns; /* The deadline on the node's own clock. */
    bool fired;            /* It waits for the cpu; setting or cancelling it revokes that. */
};

struct sim_block { /* Header of a block from sim_alloc(). */
    struct sim_block *next;
    struct sim_block *previous;
    size_t size_bytes;
    size_t unused; /* Keeps the block 16-byte aligned. */
};

/* A node and the host it lives on. */
struct sim_load { /* The writes of a node that generates load, since it booted: client/load.c. */
    uint64_t open;
    uint64_t timeout_ns;
    uint64_t begun_ns;     /* The last one. */
    uint64_t period_ns[2]; /* The begin of the current period and of the one before, */
    uint64_t recent[2];    /* and the open writes that began in them. */
};

struct sim_env {
    struct sim_world *world;
    const struct sim_plan_node *plan;
    const struct sim_node_kind *kind; /* NULL: a client. */
    struct sim_checks *checks;        /* Of its group; NULL for clients. */
    uint32_t id;
    uint32_t zone;
    uint32_t address;
    uint32_t incarnation; /* Boots so far. */
    bool up;
    bool refuses; /* The machine is up without its process: it refuses connections. */
    bool absent;
    uint8_t scaled; /* enum sim_scaled */
    bool paused;
    uint32_t pause_generation;
    void *state;
    struct sim_block *blocks;
    struct sim_rng rng;
    struct sim_rng clock_rng;
    struct sim_clock clock;
    int32_t drift_ppb;                /* Of the host itself, as drawn. */
    struct sim_disk *disk;            /* NULL for clients. */
    struct sim_disk_knobs disk_knobs; /* Effective. */
    struct sim_cpu_knobs cpu;         /* Effective. */
    uint64_t cpu_busy_until_ns;       /* While paused: the remaining time of its work. */
    bool cpu_scheduled;               /* The first in the run queue is being worked on. */
    struct sim_waiting *run_queue;    /* Ring. */
    size_t run_capacity;
    size_t run_first;
    size_t run_count;
    uint32_t syncs_pending; /* Of the disk. */
    uint64_t egress_busy_until_ns;
    uint64_t extra_cpu_ns; /* Requested by the node during the current event. */
    struct sim_timer *timers;
    uint32_t timer_count; /* Capacity. */
    uint32_t timers_used; /* By the kind's names, then by sim_timers(). */
    int64_t *facts;       /* Of the kind's fact_count. */
    int64_t leader_value; /* Of fact 0, "role"; -1 if the kind has no leader. */
    struct sim_value *settings;
    uint32_t *setting_owner; /* Administrator who set it last, or nobody. */
    struct sim_link **links; /* By receiver; NULL until the first send. */
    /* For check/storm.c: units of work, and messages to servers by kind, without keep-alives. */
    uint64_t work;
    uint32_t *messages;        /* SIM_TALLIES */
    uint32_t *protocols;       /* Numbers of the first messages of those that the kind speaks. */
    struct sim_caller *caller; /* NULL: it has called no other group yet. */
    bool has_stored;           /* Its disk held data when it was wiped. */
    struct sim_load load;
    uint64_t down_ns;        /* When its process last ended; 0: never. */
    uint64_t deferred_at;    /* The number of records at its last sim_defer(). */
    uint64_t close_delay_ns; /* sim_set_close_delay() */
    uint64_t data_lost_ns;   /* When its disk last lost or corrupted data; 0: never. */
    struct sim_outside_disk outside;
    struct sim_stack *stack; /* sim/net/stack.h */
    bool linux_tcp;          /* sim_use_linux_tcp() */
    void *lasting;           /* sim_lasting() */
};

struct sim_caller;         /* call.c */
struct sim_client;         /* client_internal.h */
struct sim_writes;         /* client_internal.h */
struct sim_workload_state; /* client_internal.h */
struct sim_fault_run;      /* fault.c */
struct sim_wait;           /* client_service.c */
struct sim_leadership;     /* leadership.c */
struct sim_bound;          /* check/bound.c */

struct sim_stall {  /* guard.c */
    uint64_t at_ns; /* The time of the last check, */
    uint64_t first; /* and the number of records when it was first seen. */
    struct sim_sink sink;
    char words[SIM_DETAIL_MAX];
    uint64_t steps[32]; /* Node, receiver and message of those that `words` describe. */
    uint32_t step_count;
    bool over; /* Time does not advance; `words` describe the loop. */
};

struct sim_stale_count { /* client_stale.c */
    uint64_t reads;
    uint64_t stale;
    uint64_t missed_max;
    uint64_t age_max_ns;
    bool beyond; /* A read missed discarded writes, so the two maxima are unknown. */
};

struct sim_words {
    const uint64_t *words;
    uint32_t count;
};

struct sim_world {
    struct sim_arena *arena;
    const struct sim_plan *plan;
    uint64_t seed;     /* Of every random stream; reseeding changes it. */
    uint64_t run_seed; /* The one that the run was started with. */
    uint64_t now_ns;
    uint64_t steps;
    uint64_t handled; /* Events that nodes have handled: one step may deliver several messages. */
    uint64_t guard_after; /* The number of records at which guard.c checks next. */
    struct sim_stall stall;
    struct sim_queue *queue;
    struct sim_trace trace;
    struct sim_rng tie_rng;
    struct sim_env *nodes; /* plan->node_count */
    uint32_t node_count;
    uint32_t server_count; /* The first ones; the rest are clients. */
    uint32_t current;      /* Node whose code runs, or SIM_NOBODY. */
    bool refused;          /* That node has refused the command that it was given. */
    uint8_t answering;     /* The class of its first message to each peer: enum sim_keep_alive. */
    uint8_t sending;       /* The class of the message being sent. */
    const struct sim_message *sent; /* Valid while a sink gets the record of its sending. */
    char last_words[400];           /* The message of sim_fail(). */
    char *notes;                    /* Lines of sim_note(); NULL: none. */
    struct sim_departure *departures;
    bool real_clock; /* sim_uses_real_clock() was called. */
    uint8_t packet;  /* The enum sim_packet_class of the message being sent. */
    bool ended;
    bool out_of_memory;
    bool faults_due; /* Faults tied to calls strike when this step ends. */
    bool failed;
    bool too_many_events;
    bool cut_short;            /* A limit, or a node's failure that no check reports. */
    bool given_up;             /* By sim_give_up(); stall.words say why. */
    bool narrating;            /* In sim_narrate(). */
    uint32_t asked_function;   /* The latest sim_checker_ask_key(); */
    uint64_t asked_key;        /* 0: none. */
    bool asks_keys;            /* A check has asked for one at the latest look. */
    uint64_t fault_turns;      /* How often a fault has begun or ended. */
    char cut_short_by[240];    /* ", because n2 failed: ..." */
    struct sim_node_set named; /* The nodes whose names checks took for a message, */
    uint64_t named_at;         /* while the trace had this many records. */
    uint32_t phase; /* 0: faults and safety; 1: settling, progress demanded; 2: clients have
                     * stopped, and replicas have time to become equal. */
    const struct sim_fate_override **fates; /* The plan's, sorted: fate.c. */
    bool *fates_applied;                    /* In the plan's order. */
    /* net_link.c */
    uint8_t *cuts; /* node_count x node_count: how many faults cut from -> to. */
    struct sim_link_knobs link_defaults; /* Before any rule of the plan. */
    struct sim_knob_set **knob_sets;     /* Interned. */
    size_t knob_set_count;
    size_t knob_set_recent; /* Found or made last. */
    size_t knob_set_capacity;
    /* fault.c */
    struct sim_fault *faults;         /* The plan's and the drawn ones. */
    struct sim_fault_run *fault_runs; /* One for each. */
    size_t fault_count;
    uint32_t awaited_calls; /* Faults that wait for a call. */
    uint32_t holds;         /* Active faults that hold messages. */
    /* client*.c */
    struct sim_client *clients; /* By node number - server_count. */
    struct sim_workload_state *workloads;
    uint64_t demanded_after;   /* The record after which progress is demanded. */
    bool progressed;           /* Each group that has clients acknowledged a write begun since. */
    bool checks_have_asked;    /* A client has begun an operation for a check. */
    struct sim_writes *writes; /* By group. */
    struct sim_history_row *history;
    size_t history_count;
    size_t history_capacity;
    bool history_discards;      /* Old rows may be discarded: history_discard.c. */
    uint64_t history_discarded; /* So many were; */
    size_t history_kept;        /* so many remained the last time, */
    size_t history_judged;      /* and the reads among the first so many are in `stale`. */
    struct sim_stale_count stale;
    struct sim_wait *waits; /* client_service.c */
    size_t wait_count;
    uint32_t wait_zones;     /* Number of zones; 0 if all clients are in one. */
    uint32_t wait_workloads; /* Number of workloads; 0 if each has a group of its own. */
    struct sim_outage *outages;
    size_t outage_count;
    size_t outage_capacity;
    struct sim_leadership *leadership; /* By group: leadership.c */
    /* check/ */
    struct sim_checks *checks;      /* By group. */
    struct sim_bound_check *bounds; /* In the order of the plan's checks: check/bound.c. */
    uint32_t bound_count;
    bool loss_unknown; /* A replicated log may have lost writes: check/logs/lost.c. */
    struct sim_metrics metrics;
    struct sim_words reply_token; /* From sim_reply_token() until the answer that follows. */
    uint64_t faults_origin_ns;
    uint64_t demand_ns; /* When phase 0 ends; SIM_NEVER while tests run. */
};

/* ---- world.c --------------------------------------------------------------------------- */
void sim_world_push(struct sim_world *world, uint64_t time_ns, uint32_t kind, uint32_t target,
                    uint64_t data, uint64_t data2); /* Notes out_of_memory itself. */
static inline __attribute__((always_inline)) void
sim_world_record(struct sim_world *world, uint32_t kind, uint32_t node, uint32_t peer,
                 uint32_t detail, uint32_t size_bytes, uint64_t a, uint64_t b)
{
    const struct sim_record record = {.time_ns = world->now_ns,
                                      .kind = (uint16_t)kind,
                                      .detail = (uint16_t)detail,
                                      .node = node,
                                      .peer = peer,
                                      .size_bytes = size_bytes,
                                      .a = a,
                                      .b = b};
    sim_trace_add(&world->trace, &record);
}
/* Allocate from the arena. Without memory: NULL, and the run ends. Only sim_world_alloc()
 * zeroes. */
void *sim_world_alloc(struct sim_world *world, size_t size_bytes);
void *sim_world_alloc_raw(struct sim_world *world, size_t size_bytes);
void *sim_world_alloc_cold(struct sim_world *world, size_t size_bytes);
/* Pass an event to a node's code now. Charges its cpu and informs the checks. */
void sim_world_dispatch(struct sim_world *world, struct sim_env *env,
                        const struct sim_event *event);

static inline bool sim_leads(const struct sim_env *env)
{
    return env->up && env->leader_value >= 0 && env->facts[0] == env->leader_value;
}

/* ---- guard.c --------------------------------------------------------------------------- */
void sim_world_guard(struct sim_world *world);

/* ---- outside.c ------------------------------------------------------------------------- */
/* Tell a disk outside of the world, if the node has one. Returns the changes that it lost. */
uint32_t sim_host_tell_outside(struct sim_env *env, enum sim_disk_event event);

/* ---- host.c ---------------------------------------------------------------------------- */
/* Reset the timers to those that the kind has names for, none of them set. False: no memory. */
bool sim_host_timers_reset(struct sim_world *world, struct sim_env *env);
/* Make room for `count` timers in total. False: no memory; this ends the run. */
bool sim_host_timers_grow(struct sim_world *world, struct sim_env *env, uint32_t count);
void sim_host_boot(struct sim_world *world, uint32_t node);  /* Join or restart; no-op if up. */
void sim_host_crash(struct sim_world *world, uint32_t node); /* No-op if down. */
void sim_host_exited(struct sim_world *world, const struct sim_pending *event);
void sim_host_kill(struct sim_world *world, uint32_t node);  /* No-op if down. */
void sim_host_leave(struct sim_world *world, uint32_t node); /* A clean stop: syncs first. */
/* Is the node absent, or permanently stopped by its disk? A full disk is no excuse for a node that
 * discards old records: it kept more than it needs, so it does not count as gone. */
bool sim_host_is_gone(const struct sim_env *env);
void sim_host_pause(struct sim_world *world, uint32_t node);
void sim_host_resume(struct sim_world *world, uint32_t node);
/* An event has come for a node: handle it now, or queue it until its cpu is free. */
void sim_host_receive(struct sim_world *world, struct sim_env *env, uint32_t kind, uint64_t data,
                      uint32_t size_bytes);
void sim_host_cpu_free(struct sim_world *world, const struct sim_pending *event);
void sim_host_timer(struct sim_world *world, const struct sim_pending *event);
void sim_host_synced(struct sim_world *world, const struct sim_pending *event);
void sim_host_clock_sync(struct sim_world *world, const struct sim_pending *event);
/* The current work continues at the new speed. */
void sim_host_set_speed(struct sim_world *world, struct sim_env *env, uint32_t speed_ppm);
/* The disk's knobs have changed: syncs that a fault had blocked restart now. */
void sim_host_disk_changed(struct sim_world *world, struct sim_env *env);
/* The difference between the wall clock and true time. It is largest just before a change of the
 * clock, so the world reads it then, and for metrics. */
uint64_t sim_host_clock_error_ns(const struct sim_env *env);
void sim_host_clock_look(struct sim_world *world, const struct sim_env *env);
/* The clock has changed: pending timers move with it. */
void sim_host_clock_changed(struct sim_world *world, struct sim_env *env);

/* ---- fate.c ---------------------------------------------------------------------------- */
struct sim_fate {
    uint32_t flags; /* enum sim_fate_flag */
    uint64_t delay_ns;
    uint64_t copy_delay_ns; /* DUPLICATED: of the second copy. */
    bool held;              /* An override sets the delay; a stream waits for the message. */
    bool forge;             /* An adversary also sends a changed copy, */
    bool replay;            /* or the one it recorded. */
    uint32_t red_ppm;       /* The draw that RED compares. */
    uint64_t noise;         /* Chooses the bits to flip. */
};
enum sim_status sim_fate_init(struct sim_world *world); /* Sorts the plan's overrides. */
/* Does an override name a message on this link? */
bool sim_fate_is_overridden(const struct sim_world *world, uint32_t from, uint32_t to);
#define SIM_FATE_OUTPUTS 4 /* Of its link's stream, for each message. */
/* The fate of the next message on a link; advances the link's ordinal and stream. A pure function
 * of (seed, link, ordinal, knobs), except for the state of bursts, which depends on earlier
 * messages. */
void sim_fate_next(struct sim_world *world, struct sim_link *link, uint32_t from, uint32_t to,
                   uint32_t kind, bool stream, struct sim_fate *fate);
void sim_fate_flip(uint8_t *data, uint32_t size_bytes, uint64_t noise); /* One bit. */

/* ---- net.c ----------------------------------------------------------------------------- */
/* Send a copy of `data` from a node or client to another. */
void sim_net_send(struct sim_world *world, uint32_t from, uint32_t to, uint32_t kind,
                  const void *data, uint32_t data_bytes, uint32_t padding_bytes);
void sim_net_arrive(struct sim_world *world, const struct sim_pending *event);
/* close.c. In this order: tell `node` that `peer` has closed their connection; tell all peers
 * connected to `node`; handle the arrival of such a message. */
void sim_net_close(struct sim_world *world, uint32_t node, uint32_t peer);
void sim_net_close_all(struct sim_world *world, uint32_t node);
void sim_net_closed(struct sim_world *world, const struct sim_pending *event);
/* Some cut has healed: report the connections that ended behind it. */
void sim_net_healed(struct sim_world *world);
void sim_net_release(struct sim_world *world, struct sim_message *message);
static inline bool sim_net_is_cut(const struct sim_world *world, uint32_t from, uint32_t to)
{
    return world->cuts[(size_t)from * world->node_count + to] != 0;
}

/* ---- stream.c, stream_timer.c ------------------------------------------------------------ */
void sim_stream_packet(struct sim_world *world, const struct sim_pending *event);
void sim_stream_timer(struct sim_world *world, const struct sim_pending *event);

/* ---- stack.c: these do nothing for a node without a stack -------------------------------- */
void sim_stack_receive(struct sim_world *world, const struct sim_message *m, bool is_held);
void sim_stack_ring(struct sim_env *env);
void sim_stack_close_files(struct sim_env *env);
bool sim_stack_disconnect(struct sim_env *env, uint32_t peer);
void sim_stack_release(struct sim_env *env);

/* ---- net_link.c ------------------------------------------------------------------------ */
enum sim_status sim_net_init(struct sim_world *world);
/* Make a link that has not been used yet. NULL without memory, which ends the run. */
struct sim_link *sim_net_link_new(struct sim_world *world, uint32_t from, uint32_t to);
/* The seed has changed: derive the streams of all links from the new one. */
void sim_net_reseed(struct sim_world *world);
/* Recompute the knobs of all links, because zones or other things have changed. */
void sim_net_refresh(struct sim_world *world);
/* The same for one link, because its faults have changed. */
void sim_net_refresh_link(struct sim_world *world, uint32_t from, uint32_t to);
bool sim_net_is_stream(const struct sim_world *world, const struct sim_link_knobs *knobs,
                       uint32_t from, uint32_t to);

/* ---- fault.c, swarm.c ------------------------------------------------------------------ */
enum sim_status sim_faults_init(struct sim_world *world); /* Draws the swarm, schedules all. */
void sim_faults_event(struct sim_world *world, const struct sim_pending *event);
void sim_faults_fact(struct sim_world *world, uint32_t node, uint32_t fact, int64_t value);
/* A model makes a call; `file` is SIM_NOBODY if it has none. */
void sim_faults_model_call(struct sim_env *env, enum sim_tied_call kind, bool after, uint32_t file);
static inline void sim_faults_call(struct sim_env *env, enum sim_tied_call kind, bool after,
                                   uint32_t file)
{
    if (SIM_UNLIKELY(env->world->awaited_calls)) {
        sim_faults_model_call(env, kind, after, file);
    }
}
void sim_faults_strike(struct sim_world *world); /* Begin the faults that are due. */
/* Note what a fault did to one target. */
void sim_fault_note(const struct sim_world *world, uint32_t fault, enum sim_miss miss);
/* A node has started, and so has read the settings that administrators changed. */
void sim_faults_booted(struct sim_world *world, uint32_t node);
/* A request to the node's disk has failed. */
void sim_faults_disk_error(struct sim_env *env);
/* Keep an arriving message, if its link is held. */
bool sim_faults_hold(struct sim_world *world, struct sim_message *m);
/* Overlay every link change in force on the knobs of a link (called by net_link.c). False, with
 * nothing written to `knobs`, if there is none. */
bool sim_faults_overlay(const struct sim_world *world, uint32_t from, uint32_t to,
                        const struct sim_link_knobs *standard, struct sim_link_knobs *knobs);
/* Begin phase 1: heal a random quorum of each group, and freeze all other faults. Called again when
 * the membership may have changed, so that the healed nodes remain a quorum. */
void sim_faults_settle(struct sim_world *world);
/* Heal all other nodes as well, except those that have left. */
void sim_faults_heal_all(struct sim_world *world);
/* The node of a group most likely to accept a write: among the running nodes that clients can
 * reach, the leader, or the first if the kind has no leaders. SIM_NOBODY: none. */
uint32_t sim_faults_server_to_ask(const struct sim_world *world, uint32_t group);
/* Could this group's majority make progress as things stand: up, unpaused, mutually connected,
 * reachable by some client, and without a leader that no client can reach? */
bool sim_faults_quorum_possible(const struct sim_world *world, uint32_t group);
/* Draw the swarm into an array (in the arena): appended to faults. */
enum sim_status sim_swarm_draw(struct sim_world *world);
bool sim_selection_holds(const struct sim_world *world, const struct sim_selection *selection,
                         uint32_t node); /* Only selectors that do not depend on the run. */

/* ---- client.c, client_loop.c, client_operation.c ---------------------------------------- */
enum sim_status sim_clients_init(struct sim_world *world);
void sim_clients_reseed(struct sim_world *world); /* The seed has changed. */
void sim_clients_event(struct sim_world *world, const struct sim_pending *event);
void sim_clients_workload(struct sim_world *world, const struct sim_pending *event);
void sim_clients_response(struct sim_world *world, uint32_t client, const struct sim_message *m);
/* When an operation that is open was invoked; 0 if it is not open. */
uint64_t sim_clients_invoked_ns(const struct sim_world *world,
                                const struct sim_operation *operation);
/* Progress is demanded: stopped workloads continue. */
void sim_clients_settle(struct sim_world *world);
/* Make a client of each group without progress send a write now, even if it is busy, if some node
 * can accept one. */
void sim_clients_demand(struct sim_world *world);
/* Have an idle client ask `server` for an operation. Returns the time until which it waits for an
 * answer; 0: no client is idle. */
uint64_t sim_clients_do(struct sim_world *world, uint32_t server, uint32_t function);
/* Has the group acknowledged a write that was begun since progress is demanded? Or does that write
 * still wait in the log, behind others that are being committed? */
bool sim_clients_progressed(const struct sim_world *world, uint32_t group);
/* Between events: discard old rows of the history, if that is allowed and due. */
void sim_clients_discard(struct sim_world *world);
/* A check that judges the whole history; NULL if the plan has none. */
const struct sim_plan_check *sim_history_needed_by(const struct sim_plan *plan);
bool sim_clients_idle(const struct sim_world *world); /* No operation is open. */
void sim_clients_finish(struct sim_world *world);     /* Open operations end as info. */

/* ---- call.c ---------------------------------------------------------------------------- */
/* A call has timed out. */
void sim_calls_due(struct sim_world *world, const struct sim_pending *event);
/* Handle an answer or a timeout once the node's cpu is free. Returns false if the node gets no
 * event, because the call is already finished or continues. */
bool sim_calls_answered(struct sim_world *world, struct sim_env *env, const struct sim_message *m,
                        struct sim_event *event);
bool sim_calls_timed_out(struct sim_world *world, struct sim_env *env, uint64_t data,
                         struct sim_event *event);
/* The caller has crashed, or the run is over: its open calls end as info. */
void sim_calls_forget(struct sim_world *world, struct sim_env *env);
/* The same for the open writes of a node that generates load. */
void sim_load_forget(struct sim_env *env);
/* Where a node's session number `i` keeps the place of its last row; NULL after the last session.
 */
size_t *sim_calls_row(struct sim_env *env, size_t i);
/* The row of a client's or a node's operation, plus 1, if it is its session's last one; else 0. */
uint32_t sim_calls_cause(const struct sim_world *world, const struct sim_operation *operation);

/* ---- request.c ------------------------------------------------------------------------- */
/* Requests and responses as bytes, with a checksum: corrupt messages are dropped, as in every
 * protocol that clients speak. False if malformed or corrupt. */
#define SIM_REQUEST_BYTES (SIM_OPERATION_BYTES + 8)
#define SIM_REQUEST_BYTES_MAX (SIM_REQUEST_BYTES + 8 + 8 * SIM_TOKEN_WORDS_MAX)
/* Returns the size, which is SIM_REQUEST_BYTES if `token` is NULL. */
uint32_t sim_request_encode(const struct sim_operation *operation, const struct sim_token *token,
                            uint8_t *bytes);
bool sim_request_decode(struct sim_operation *operation, const uint8_t *bytes, uint32_t size_bytes);
struct sim_response {
    uint64_t sequence;
    uint64_t answer; /* enum sim_answer; not validated. */
    uint32_t count;
    const uint8_t *words; /* count of 8 bytes each; within the message. */
    uint32_t token_count; /* Words of the session token, which follow them. */
};
#define SIM_RESPONSE_BYTES(count) (24 + 8 * (size_t)(count))
void sim_response_encode(uint64_t sequence, enum sim_answer answer, const uint64_t *words,
                         uint32_t count, struct sim_words token, uint8_t *bytes);
bool sim_response_decode(struct sim_response *response, const uint8_t *bytes, uint32_t size_bytes);
/* Whether a successful response has the words that the row's operation requires. */
bool sim_response_fits(const struct sim_world *world, const struct sim_response *response,
                       const struct sim_history_row *row);
/* Upper bound of the functions of a workload; draw one of them at random. */
uint32_t sim_workload_functions(const struct sim_workload *workload);
uint32_t sim_workload_function(const struct sim_workload *workload, uint32_t functions,
                               uint32_t draw);
/* Complete an operation that has its function, a key from 1 to key_count and a unique value. Sets
 * the current key of a list, or draws a transaction's parts or the other arguments of its type.
 * `appends` counts by key - 1 what was appended so far; NULL if the workload has no lists. */
void sim_request_compose(const struct sim_workload *workload, const struct sim_operation_type *type,
                         struct sim_rng *rng, uint64_t *appends, struct sim_operation *operation);
/* Does the workload use such objects, alone or in transactions? */
bool sim_workload_uses(const struct sim_workload *workload, enum sim_object object);
/* The function of a simple write that suits the workload: to a register or a list if it uses them,
 * else another of its functions. */
uint32_t sim_workload_plain_write(const struct sim_workload *workload,
                                  const struct sim_node_kind *kind);

/* ---- metrics.c ------------------------------------------------------------------------- */
/* Raise the highest term and commit index to those of a node, whose facts a crash clears. */
void sim_metrics_look(struct sim_metrics *metrics, const struct sim_env *env);

/* ---- leadership.c ------------------------------------------------------------------------ */
bool sim_leadership_init(struct sim_world *world);
/* A node has become leader; it no longer leads, because it has stepped down or is down. */
void sim_leadership_gained(struct sim_world *world, const struct sim_env *env);
void sim_leadership_lost(struct sim_world *world, const struct sim_env *env);
/* A fault has hit a node. If it delays the first leader, the start-up counts as time without a
 * leader. */
void sim_leadership_hit(struct sim_world *world, uint32_t node, uint32_t fault_kind);
void sim_leadership_metrics(const struct sim_world *world, struct sim_metrics *metrics);

/* ---- client_service.c -------------------------------------------------------------------- */
/* A disk of a group was wiped. If that leaves the group with nothing, its writes so far are lost.
 */
void sim_client_service_wiped(struct sim_world *world, uint32_t group);
/* The acknowledged writes that were lost in this way, in all groups. */
uint64_t sim_client_service_erased(const struct sim_world *world, uint32_t group);
/* The longest wait for a write of a group's clients; SIM_UNMEASURED if they did not wait. */
uint64_t sim_client_service_gap_ns(const struct sim_world *world, uint32_t group);
/* The service that the clients of a place got. */
void sim_client_service_measure(const struct sim_world *world, struct sim_place place,
                                struct sim_service *service);

/* ---- client_stale.c, check/logs/lost.c --------------------------------------------------- */
void sim_client_measure_staleness(struct sim_world *world);
/* Count the reads in the rows before `end`, which have all ended, and mark those of these rows that
 * later reads need. False, with nothing changed, without memory. */
bool sim_client_stale_count(struct sim_world *world, size_t end, bool *needed);
uint64_t sim_checks_lost(struct sim_world *world);

/* NULL: none. */
static inline const struct sim_load_sink *sim_load_sink_of(const struct sim_world *world)
{
    return world->trace.sink ? world->trace.sink->load : NULL;
}

/* ---- check/checker.c --------------------------------------------------------------------- */
/* The value of a group's figure, numbered as by sim_kind_figure(). */
uint64_t sim_checkers_figure(const struct sim_world *world, uint32_t group, uint32_t figure);

/* ---- check/bound.c ----------------------------------------------------------------------- */
bool sim_bounds_init(struct sim_world *world);
void sim_bounds_finish(struct sim_world *world); /* The run is over, and all else is judged. */
const struct sim_check_state *sim_bounds_state(const struct sim_world *world, uint32_t group,
                                               uint32_t check);

/* ---- For check/ ----------------------------------------------------------- */
static inline const struct sim_consensus *sim_consensus_of(const struct sim_env *env)
{
    return env->kind ? env->kind->consensus : NULL;
}

#endif
