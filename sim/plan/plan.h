/* A scenario ready to run: everything that determines a run except the seed, as plain data
 * independent of the scenario's format. The loader (scenarios/) makes one from JSON;
 * sim_plan_write() and sim_plan_read() carry it to targets without a JSON library.
 *
 * A plan is constant while worlds run on it. All its arrays are owned by it. */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H

#include "sim/base/trace.h"
#include "sim/base/verdict.h"
#include "sim/client/history.h"
#include "sim/clock/clock.h"
#include "sim/disk/disk.h"
#include "sim/node.h"
#include "sim/plan/knob.h"

/* Limits, so that no plan can ask for more than a world can hold. */
#define SIM_NAME_MAX 40 /* With the closing NUL. */
#define SIM_ZONES_MAX 64
#define SIM_NODES_MAX 1024 /* Clients included. */
#define SIM_LINK_RULES_MAX 1024
#define SIM_ADMINISTRATORS_MAX 64
#define SIM_FAULTS_MAX 10000
#define SIM_SWARM_RULES_MAX 256
#define SIM_FATES_MAX 100000
#define SIM_KEYS_MAX 1000000
#define SIM_SCRIPT_MAX 100000
#define SIM_TEXTS_MAX 1024
#define SIM_TEXT_MAX (4 << 20)           /* With the closing NUL. */
#define SIM_TIME_MAX (UINT64_C(1) << 62) /* 146 years: sums of two times never wrap. */
#define SIM_MEMORY_MIN (UINT64_C(1) << 20)

/* Message kinds from here on belong to several kinds of nodes: sim/plan/messages.h. */
#define SIM_MESSAGE_SHARED 256
/* The simulator's own. */
#define SIM_MESSAGE_REQUEST 0xfffe  /* Client to node: an encoded operation. */
#define SIM_MESSAGE_RESPONSE 0xffff /* Node to client: an encoded answer. */

/* ---- Selections ---------------------------------------------------------------------- */

enum sim_selector_kind {
    SIM_SELECT_ALL,       /* Every node that is not a client. */
    SIM_SELECT_NODE,      /* index: one node (or client) */
    SIM_SELECT_GROUP,     /* index: every node of a group */
    SIM_SELECT_ZONE,      /* index: every node of a zone, clients included */
    SIM_SELECT_REGION,    /* index: every node of a region, clients included */
    SIM_SELECT_LEADER,    /* The node that publishes role=leader with the highest term, */
    SIM_SELECT_FOLLOWER,  /* a random node that does not lead, drawn when the fault begins, */
    SIM_SELECT_ANY,       /* a random node, drawn likewise. */
    SIM_SELECT_FOLLOWERS, /* All nodes that do not lead. */
    SIM_SELECT_CLIENTS,   /* Every client. */
    SIM_SELECT_MINORITY,  /* A random set of fewer than half of the nodes. */
    SIM_SELECT_KIND_COUNT
};

/* Selectors that depend on the run (sim_selector_moves()) choose within a group: `index` is
 * SIM_IN_GROUP() of that group, or SIM_IN_EACH_GROUP, so that "leader" is the leader of each group.
 * Groups of a kind without a role "leader" have neither leaders nor followers. */
#define SIM_IN_EACH_GROUP 0
#define SIM_IN_GROUP(group) ((group) + 1)

struct sim_selector {
    uint32_t kind;
    uint32_t index;
};

#define SIM_SELECTORS_MAX 12

/* A union of selectors; an empty one selects no node. Crashed nodes count, absent ones do not. */
struct sim_selection {
    uint32_t count;
    struct sim_selector selectors[SIM_SELECTORS_MAX];
};

/* ---- Links ---------------------------------------------------------------------------- */

enum sim_drop_policy { SIM_QUEUE_TAIL, SIM_QUEUE_RED }; /* RED: Floyd and Jacobson 1993. */
enum sim_transport { SIM_TRANSPORT_KIND, SIM_TRANSPORT_DATAGRAM, SIM_TRANSPORT_STREAM };

struct sim_link_knobs {
#define KNOB(field, type, member, ...) type member;
#include "sim/net/link_knobs.def"
};

/* The knobs that a rule or a fault sets; the others stay unchanged. */
enum sim_link_field {
#define KNOB(field, ...) field,
#define ALSO(...)
#include "sim/net/link_knobs.def"
    SIM_LINK_FIELD_COUNT
};
extern const struct sim_knob sim_link_table[];

struct sim_link_change {
    uint32_t fields; /* Bit set of enum sim_link_field. */
    struct sim_link_knobs knobs;
};

/* A rule of the topology: later rules win, field by field. */
struct sim_link_rule {
    struct sim_selection from; /* Only selectors that do not depend on the run. */
    struct sim_selection to;
    bool both_ways;
    struct sim_link_change change;
};

/* ---- Hosts and nodes -------------------------------------------------------------------- */

struct sim_cpu_knobs {
#define KNOB(type, member, ...) type member;
#include "sim/host/cpu_knobs.def"
};

struct sim_host_knobs {
#define KNOB(type, member, ...) type member;
#include "sim/host/host_knobs.def"
};
extern const struct sim_knob sim_host_table[];

struct sim_plan_node {
    char name[SIM_NAME_MAX];
    const struct sim_node_kind *kind; /* NULL for a client. */
    uint32_t group;                   /* Clients: the number of their workload. */
    uint32_t zone;
    bool absent; /* Not there until it joins. */
    struct sim_host_knobs host;
    uint64_t bugs; /* Bit set of planted bugs. */
    struct sim_value settings[SIM_SETTINGS_MAX];
};

struct sim_plan_group {
    char name[SIM_NAME_MAX];
    uint32_t first_node; /* Members are consecutive. */
    uint32_t node_count;
};

struct sim_plan_zone {
    char name[SIM_NAME_MAX];
    uint32_t region;
};

/* ---- Clients ----------------------------------------------------------------------------- */

struct sim_workload {
    char name[SIM_NAME_MAX];
    uint32_t first_client; /* Node number of its first session; they are consecutive, */
    uint32_t client_count; /* each with one operation open at a time. */
    uint32_t target_group;
    bool open_loop; /* Due times do not depend on answers; else they follow the last answer. */
    struct sim_dist interval; /* Open: between two due times of the whole workload. Closed:
                               * a session's pause between an answer and its next operation. */
    uint32_t weight[SIM_FUNCTIONS_MAX];          /* Relative, by function. */
    uint32_t txn_parts;                          /* TXN: 1 to this many parts, as often each, */
    uint32_t txn_weight[SIM_TXN_FUNCTION_COUNT]; /* by the order of sim_txn_function(). */
#define KNOB(type, member, ...) type member;
#include "sim/client/client_knobs.def"
    bool scripted; /* It has only the operations of the plan's script. */
};
extern const struct sim_knob sim_client_table[];

/* One operation of a scripted workload: it begins when it is due, or when its session has ended
 * the one before. Steps are in the order of their times. */
struct sim_script_step {
    uint64_t at_ns;
    uint32_t client;   /* Node number of the session. */
    uint32_t server;   /* Asked first; SIM_NOBODY: the server that last answered the session. */
    uint32_t function; /* enum sim_function, or an operation of the kind's own */
    uint64_t key;      /* Of objects from 1. */
    uint64_t value;    /* 0: a value that no other operation has, unless the type has a range. */
    uint64_t expected; /* CAS: 0 is "absent". */
};

/* ---- Faults ------------------------------------------------------------------------------ */

enum sim_fault_kind {
#define FAULT(kind, ...) kind,
#include "sim/fault/faults.def"
    SIM_FAULT_KIND_COUNT
};

enum sim_fault_flag {
    SIM_FAULT_ENDS = 1,       /* It can be undone (`for_ns`, heal). */
    SIM_FAULT_OF_CLIENTS = 2, /* It can concern clients, too. They have no disk and no code. */
    SIM_FAULT_BY_HAND = 4,    /* The scenario format has a special syntax for it. */
    SIM_FAULT_OF_NOTHING = 8, /* It has no targets. */
};

struct sim_fault_info {
    const char *name;
    const char *key;     /* In a scenario; NULL: the name. */
    const char *summary; /* NULL if BY_HAND, or if the kind before has the same key. */
    uint32_t flags;      /* Bit set of enum sim_fault_flag. */
};
extern const struct sim_fault_info sim_fault_infos[SIM_FAULT_KIND_COUNT];
/* The members of struct sim_fault that a kind uses. */
const struct sim_knob *sim_fault_arguments(uint32_t kind);

/* "All others" includes clients, as for a host whose cable is pulled. The last three shapes are
 * drawn when the fault begins, over the servers of the targets' groups, and leave clients
 * connected. `amount`, if not 0, selects the random partition: the swarm gives each fault a
 * different one, so that the partition stays the same if the fault moves to another place in a
 * plan. */
enum sim_partition_shape {
    SIM_CUT_BETWEEN, /* targets from peers (peers empty: from all others); a node on both sides
                      * counts on the smaller one */
    SIM_CUT_ONE_WAY, /* only what targets send to peers (empty: to all others) */
    SIM_CUT_ISOLATE, /* each target from all others, and from each other; a zone or region as a
                      * whole: its nodes still reach each other */
    SIM_CUT_HALVES,  /* the group in two random halves */
    SIM_CUT_BRIDGE,  /* two halves; only one random node reaches both */
    SIM_CUT_RING,    /* each node reaches only its two neighbours in a random ring */
    SIM_CUT_COUNT
};

enum sim_disk_field {
#define KNOB(field, ...) field,
#define ALSO(...)
#include "sim/disk/disk_knobs.def"
    SIM_DISK_FIELD_COUNT
};
extern const struct sim_knob sim_disk_table[];

struct sim_disk_change {
    uint32_t fields; /* Bit set of enum sim_disk_field. */
    struct sim_disk_knobs knobs;
};

/* The fault waits from at_ns until a selected node publishes a fact with this value. */
struct sim_condition {
    bool present;
    struct sim_selection nodes;
    const struct sim_node_kind *kind; /* The fact's kind; other nodes do not count. */
    uint32_t fact;
    bool at_least; /* value >= wanted; else equal */
    int64_t wanted;
};

enum sim_tied_call {
    SIM_CALL_SYNC,
    SIM_CALL_WRITE,
    SIM_CALL_RENAME,
    SIM_CALL_CREATE,
    SIM_CALL_REMOVE,
    SIM_CALL_TRUNCATE,
    SIM_CALL_CONNECT,
    SIM_CALL_ACCEPT,
    SIM_CALL_START,
    SIM_CALL_SEND, /* A packet with new data. Its path is the name of the receiver. */
    SIM_CALL_KIND_COUNT
};

/* After its time and its condition, the fault waits until one of its targets makes a call. It then
 * strikes only that node. */
struct sim_tie {
    bool present;
    bool after;              /* Else before the call. */
    uint32_t call;           /* enum sim_tied_call */
    uint32_t skip;           /* So many matching calls pass first. */
    uint32_t skip_spread;    /* Of sends: successive seeds add each number up to this. */
    char file[SIM_NAME_MAX]; /* A pattern for the call's path; "": any. */
};
extern const char *const sim_call_names[]; /* By enum sim_tied_call; NULL-terminated. */

struct sim_fault {
    uint32_t kind; /* enum sim_fault_kind */
    uint64_t at_ns;
    uint64_t spread_ns; /* Each seed adds a random time up to this to at_ns. */
    struct sim_condition when;
    uint64_t for_ns;   /* Undone after that; 0: stays. */
    uint64_t every_ns; /* Repeat at this interval (flapping); 0: once. */
    uint32_t times;    /* At most, with every_ns; 0: no limit. */
    struct sim_selection targets;
    struct sim_selection peers;
    /* Their meaning depends on the kind of fault. */
    int64_t amount;
    uint32_t index;
    struct sim_value value;
    uint32_t administrator; /* SIM_NOBODY: none. */
#define ARGUMENT(type, member, ...) type member;
#define CHANGE ARGUMENT
#include "sim/fault/faults.def"
    struct sim_tie tie;
};

/* Faults drawn at random before a run, family by family. Each family has a stream of its
 * own, so that switching one off does not change the others. */
enum sim_swarm_family {
#define FAMILY(family, ...) family,
#include "sim/fault/swarm_families.def"
    SIM_SWARM_FAMILY_COUNT
};

/* The parameters of a family and their defaults, strong enough to matter in a run of seconds. */
struct sim_swarm_info {
    const char *name;
    const char *summary;
    uint32_t strength_ppm; /* 0: the family has no strength. */
    uint32_t amount;       /* SIM_KNOB_DELAY, SIM_KNOB_DRIFT, or 0 if it has no amount. */
    uint64_t amount_mean;  /* ns or ppb */
    bool may_hit_majority;
};
extern const struct sim_swarm_info sim_swarm_infos[SIM_SWARM_FAMILY_COUNT];

struct sim_swarm_rule {
    uint32_t family;        /* enum sim_swarm_family */
    uint32_t group;         /* Whose nodes. */
    uint32_t index;         /* COMMAND: which. */
    struct sim_dist amount; /* DELAY and DISK_SLOW: nanoseconds; clocks: ns or ppb. */
#define KNOB(type, member, ...) type member;
#include "sim/fault/swarm_knobs.def"
};
extern const struct sim_knob sim_swarm_table[];

/* An explicit fate for one message: "drop the 3rd append_entries from n1 to n2". */
enum sim_fate_action {
    SIM_ACT_DROP,
    SIM_ACT_DELAY,
    SIM_ACT_DUPLICATE,
    SIM_ACT_CORRUPT,
    SIM_ACT_DELIVER
};

struct sim_fate_override {
    uint32_t from;
    uint32_t to;
    uint32_t message_kind; /* SIM_NOBODY: any. */
    uint32_t action;       /* enum sim_fate_action */
    uint64_t ordinal;      /* From 1, among the messages of that kind on that link. */
    uint64_t delay_ns;     /* DELAY: replaces the random delay. */
};

/* ---- Checks ------------------------------------------------------------------------------ */

/* Two expectations besides those of enum sim_verdict. */
#define SIM_EXPECT_NOTHING UINT32_MAX
#define SIM_EXPECT_SOMETIMES (UINT32_MAX - 1) /* Of a sweep: some seed violates it. */

/* How a measure compares with its bound. */
enum sim_relation {
    SIM_AT_MOST,
    SIM_LESS,
    SIM_AT_LEAST,
    SIM_MORE,
    SIM_EQUAL,
    SIM_BETWEEN,
    SIM_RELATION_COUNT
};

struct sim_bound {
    uint32_t relation; /* enum sim_relation */
    uint64_t value;    /* In the unit of the measure. */
    uint64_t high;     /* SIM_BETWEEN: from `value` to `high`, both included. */
};

/* A check of a group that has a verdict at the end of the run. */
struct sim_plan_check {
    uint32_t group;
    uint32_t check;         /* Its number: sim/plan/checks.h. */
    uint32_t expected;      /* enum sim_verdict, or one of the two above. */
    bool by_default;        /* The scenario does not name it. A stored plan omits this. */
    struct sim_bound bound; /* If the check bounds a measure. */
};

/* ---- The whole ------------------------------------------------------------------------- */

/* Takes a fast core two minutes; enough for a simulated week of five idle servers. */
#define SIM_MAX_EVENTS 500000000

struct sim_plan {
    uint64_t duration_ns; /* The phase in which only safety is checked. */
    uint64_t settle_ns;   /* Then at most this long for progress, on a healed quorum; 0: none. */
    uint64_t seed;        /* The default one. */
    bool shuffle_ties;
    bool ends_all_faults;          /* Before progress is demanded; else only those of a quorum. */
    uint64_t max_events;           /* Then a run is cut short; 0: no limit. */
    size_t memory_bytes;           /* Capacity of the arena. */
    struct sim_plan_check *checks; /* In the order of groups, then of checks. */
    uint32_t check_count;

    struct sim_plan_zone *zones;
    uint32_t zone_count;
    char (*regions)[SIM_NAME_MAX];
    uint32_t region_count;
    uint64_t *base_ns;           /* zone_count x zone_count, row = sender: one-way delay. */
    uint64_t *price_nano_per_gb; /* The same shape. */

    struct sim_plan_group *groups;
    uint32_t group_count;
    struct sim_plan_node *nodes; /* Groups first, then the clients of every workload. */
    uint32_t node_count;
    struct sim_workload *workloads;
    uint32_t workload_count;
    struct sim_script_step *script; /* Of every scripted workload. */
    uint32_t script_count;
    struct sim_link_rule *links;
    uint32_t link_count;
    char (*administrators)[SIM_NAME_MAX];
    uint32_t administrator_count;
    char **texts; /* Values of settings that are texts. */
    uint32_t text_count;

    struct sim_fault *faults;
    uint32_t fault_count;
    struct sim_swarm_rule *swarm;
    uint32_t swarm_count;
    struct sim_fate_override *fates;
    uint32_t fate_count;
};

/* The kind of a group's nodes, and of the nodes that a client sends requests to. */
static inline const struct sim_node_kind *sim_plan_group_kind(const struct sim_plan *plan,
                                                              uint32_t group)
{
    return plan->nodes[plan->groups[group].first_node].kind;
}
static inline const struct sim_node_kind *sim_plan_asked_kind(const struct sim_plan *plan,
                                                              uint32_t client)
{
    return sim_plan_group_kind(plan, plan->workloads[plan->nodes[client].group].target_group);
}

/* Set the default weights of a workload on nodes of `kind`: reads and writes of registers, or else
 * all operations that the kind has; in transactions reads of lists and appends. */
void sim_workload_init_weights(struct sim_workload *workload, const struct sim_node_kind *kind);

/* A plan with the standard settings and nothing in it: no zone, no node, no duration. */
void sim_plan_init(struct sim_plan *plan);
/* Frees the arrays, which malloc() gave; the plan is all zero then. */
void sim_plan_release(struct sim_plan *plan);

/* A copy with arrays of its own, to be released; SIM_ENOMEM leaves an empty plan. */
SIM_NODISCARD enum sim_status sim_plan_copy(struct sim_plan *copy, const struct sim_plan *plan);

/* Why no world can run on `plan` ("a fault names a node that does not exist"), or NULL if one
 * can. The text is a constant. A loader finds such errors itself, with their place. */
const char *sim_plan_problem(const struct sim_plan *plan);

/* Can a setting have this value? */
bool sim_setting_allows(const struct sim_plan *plan, const struct sim_setting *setting,
                        struct sim_value value);

/* Can worlds on this plan be restored from snapshots? Not if nodes have resources outside of the
 * world, such as processes. */
bool sim_plan_takes_snapshots(const struct sim_plan *plan);

/* Does a selector name a place, a zone or a region, instead of nodes? */
bool sim_selector_is_place(uint32_t kind);
/* Does a selector depend on the state of the run ("leader"), so that no link rule can use it? */
bool sim_selector_moves(uint32_t kind);

/* Could a selector, or any of a selection, choose this node at some time of a run? */
bool sim_selector_may_hold(const struct sim_plan *plan, const struct sim_selector *selector,
                           uint32_t node);
bool sim_selection_may_hold(const struct sim_plan *plan, const struct sim_selection *selection,
                            uint32_t node);

/* The value of fact 0 that means "leader" for a kind; -1 if it has no leaders. */
int64_t sim_leader_value(const struct sim_node_kind *kind);

/* Can a fault of this kind be undone (`for_ns`, heal)? */
bool sim_fault_can_end(uint32_t kind);
/* Can it be tied to a call? It must act on single nodes that are running. */
bool sim_fault_can_be_tied(uint32_t kind);

/* The defaults of a host and of a link. A host costs no cpu time, has a perfect clock, and syncs
 * its disk in 1 ms; a link adds nothing to the delay between zones. */
void sim_host_knobs_init(struct sim_host_knobs *knobs);
void sim_link_knobs_init(struct sim_link_knobs *knobs);
/* Overlay the fields that `change` sets. */
void sim_link_knobs_apply(struct sim_link_knobs *knobs, const struct sim_link_change *change);
void sim_disk_knobs_apply(struct sim_disk_knobs *knobs, const struct sim_disk_change *change);

/* Names in reports and in the scenario format. */
const char *sim_fault_kind_name(uint32_t kind);
const char *sim_swarm_family_name(uint32_t family);

/* The binary format, equal on all machines: little-endian, versioned, node kinds by name. The
 * writer returns the size needed and writes at most `capacity_bytes`. The reader resolves kinds
 * with `find` and returns SIM_EINVAL for malformed input and for plans with a problem, or
 * SIM_ENOMEM; the plan is empty then. Untrusted input is safe. */
size_t sim_plan_write(const struct sim_plan *plan, uint8_t *bytes, size_t capacity_bytes);
typedef const struct sim_node_kind *(*sim_find_kind_fn)(const char *name);
SIM_NODISCARD enum sim_status sim_plan_read(struct sim_plan *plan, const uint8_t *bytes,
                                            size_t size_bytes, sim_find_kind_fn find);

#endif
