/* Internals of the clients, for these files only:
 *
 *     client.c            sessions and their random streams: creation and queries
 *     client_loop.c       when an operation is due, and which one it is
 *     client_operation.c  an open operation: attempts, answers, its end in the history
 *     client_waits.c      which waits of clients are outages
 *     client_service.c    outages as clients see them, by group and zone
 *     client_stale.c      reads that returned an old value
 *     registers.c         new keys for registers, so that no write hides a loss
 *     row.c               the beginning and the end of an operation in the history
 *     history_discard.c   old rows that nothing needs
 *     call.c              operations that nodes request from other groups
 *
 * A session has one operation open at a time, and uses the same network as the nodes. The history
 * records its operations and their results.
 *
 *     idle --begin--> waiting --answer--> idle            (closed loop: after a pause)
 *                        |  \--NOT_LEADER, REFUSED, time-out--> backing off --> waiting
 *                        \--attempts used up--> idle, outcome info or fail
 */
#ifndef SIM_CLIENT_INTERNAL_H
#define SIM_CLIENT_INTERNAL_H

#include "sim/world/world_internal.h"

/* What a pending event of a session stands for. */
enum sim_client_event { SIM_CLIENT_BEGIN, SIM_CLIENT_TIMEOUT, SIM_CLIENT_RETRY };

/* The choices of the knob "prefer". */
enum sim_prefer { SIM_PREFER_LAST, SIM_PREFER_NEAREST, SIM_PREFER_ONLY_NEAREST, SIM_PREFER_RANDOM };

struct sim_client {
    struct sim_rng rng;
    uint32_t workload;
    uint32_t server;     /* Place in the target group. */
    uint32_t turn;       /* The last place chosen without a hint. */
    bool open;           /* An operation is. */
    bool waiting;        /* An attempt is under way, at `server`; else backing off. */
    bool in_doubt;       /* Some attempt timed out, so it may have taken effect. */
    bool stopped;        /* A closed loop that has ended. */
    bool demanded;       /* Its next operation is a demanded write, which begins at once. */
    bool measured;       /* The open operation is the scenario's, and not a check's own. */
    uint32_t generation; /* Of its pending event: an older one is void. */
    size_t row;          /* Of the open operation in the history. */
    uint64_t sequence;
    uint32_t step;       /* Scripted: place in the plan's script of its next operation. */
    uint64_t *positions; /* By key - 1: the offset of its next poll; NULL until it has polled. */
    uint32_t next_idle;  /* Node number, in the workload's list of idle sessions. */
    struct sim_token *token; /* NULL unless its target has session tokens. */
};

struct sim_workload_state {
    struct sim_rng rng;
    uint32_t functions;  /* Upper bound of the functions that it draws. */
    uint64_t begun;      /* Operations; in an open loop also those that wait for a session. */
    uint64_t started[2]; /* Writes and reads that its sessions have begun. */
    bool mixed;          /* It draws both at random. */
    bool running;        /* Open loop: the event of the next due time is pending. */
    uint32_t idle;       /* First idle session of an open loop; SIM_NOBODY if none. */
    uint64_t *due_ns;    /* Operations that wait for an idle session: a ring. */
    size_t due_capacity;
    size_t due_first;
    size_t due_count;
    uint64_t *known;   /* By key - 1: the last value seen, which CAS expects. */
    uint64_t *wall_ns; /* By key - 1: the last write's time on its server's wall clock. */
    uint64_t *appends; /* By key - 1: appended so far; NULL without lists. */
};

/* What clients of a group have seen of its writes. */
struct sim_writes {
    bool progressed;                /* A write begun since progress is demanded was acknowledged. */
    size_t demanded;                /* The last demanded write: its row in the history, plus 1. */
    uint64_t queue_begin;           /* Its server's commit index when it began, */
    uint64_t queue_end;             /* and last log index: the write's entry comes after it. */
    struct sim_register *registers; /* By key - 1; NULL if their keys stay. */
};

static inline struct sim_client *sim_client_of(struct sim_world *world, uint32_t node)
{
    return &world->clients[node - world->server_count];
}

static inline const struct sim_workload *sim_client_workload(const struct sim_world *world,
                                                             const struct sim_client *client)
{
    return &world->plan->workloads[client->workload];
}

/* The kind of the nodes that a client asks. */
static inline const struct sim_node_kind *sim_client_kind(const struct sim_world *world,
                                                          const struct sim_client *client)
{
    return sim_plan_group_kind(world->plan, sim_client_workload(world, client)->target_group);
}

/* The type of a row's operation, and whether it is a read. */
static inline const struct sim_operation_type *sim_row_type(const struct sim_world *world,
                                                            const struct sim_history_row *row)
{
    return sim_operation_type(sim_plan_group_kind(world->plan, row->group),
                              row->operation.function);
}
static inline bool sim_row_reads(const struct sim_world *world, const struct sim_history_row *row)
{
    return sim_operation_reads(sim_plan_group_kind(world->plan, row->group), &row->operation);
}

/* The row of a client's open operation, for writing: rows are in cold memory (sim_alloc_cold()). */
static inline struct sim_history_row *sim_client_row(struct sim_world *world,
                                                     const struct sim_client *client)
{
    struct sim_history_row *row = &world->history[client->row];
    sim_arena_will_write(world->arena, row, sizeof *row);
    return row;
}

/* Schedule the session's next event, which replaces the pending one. */
static inline void sim_client_later(struct sim_world *world, uint32_t node, uint64_t delay_ns,
                                    enum sim_client_event what)
{
    const uint32_t generation = ++sim_client_of(world, node)->generation;
    sim_world_push(world, sim_add_sat(world->now_ns, delay_ns), SIM_PEND_CLIENT, node, what,
                   generation);
}

/* ---- client_loop.c ----------------------------------------------------------------------- */

/* Whether a workload begins random operations now. */
bool sim_client_may_begin(const struct sim_world *world, uint32_t workload);
/* Schedule the first operations of a workload's sessions. */
void sim_client_loop_start(struct sim_world *world, uint32_t workload);
/* Have a session begin an operation at `server`; this ends what it was doing or waiting for. */
void sim_client_do(struct sim_world *world, uint32_t node, uint32_t server, uint32_t function);
/* A session's next operation is due. */
void sim_client_due(struct sim_world *world, uint32_t node);
/* A session's operation has ended: schedule or begin its next one. */
void sim_client_become_idle(struct sim_world *world, uint32_t node);

/* ---- registers.c ------------------------------------------------------------------------- */

void sim_registers_init(struct sim_world *world, const struct sim_workload *workload);
/* Give the registers of a drawn operation their present keys. */
void sim_registers_choose(struct sim_world *world, const struct sim_client *client,
                          struct sim_operation *operation);
/* A read or write of a register has succeeded. False if a new key has replaced its own. */
bool sim_registers_note(struct sim_world *world, const struct sim_workload *workload,
                        const struct sim_part *part);

/* ---- row.c ------------------------------------------------------------------------------- */

/* Measures count the operations of the scenario: those that are due within its duration, and the
 * steps of its scripts. Checks begin all others. */
bool sim_row_is_measured(const struct sim_world *world, const struct sim_history_row *row);
/* Add an operation to the history. Returns its index; SIZE_MAX if the world is full. */
size_t sim_row_begin(struct sim_world *world, const struct sim_history_row *row);
/* End an operation. `response` is NULL if it ended without one. False if the world is full. */
bool sim_row_end(struct sim_world *world, size_t place, enum sim_outcome outcome, uint32_t server,
                 const struct sim_response *response);

/* ---- client_operation.c ------------------------------------------------------------------ */

/* The place of the server that is next nearest to a session after the one at place `after`. The
 * nearest follows the farthest, and SIM_NOBODY. */
uint32_t sim_client_nearest(struct sim_world *world, uint32_t node, uint32_t after);
/* Send the request of the open operation to the session's server, with a time-out. */
void sim_client_attempt(struct sim_world *world, uint32_t node);
/* The attempt has timed out. */
void sim_client_timed_out(struct sim_world *world, uint32_t node);
/* The session stops waiting for an answer. */
void sim_client_give_up(struct sim_world *world, uint32_t node);

/* ---- client_service.c -------------------------------------------------------------------- */

bool sim_client_service_init(struct sim_world *world);

struct sim_asker {
    uint32_t node;  /* The client, or a node that generates load. */
    uint32_t group; /* The group whose measures count the operation. */
    bool reads;
};

static inline struct sim_asker sim_row_asker(const struct sim_world *world,
                                             const struct sim_history_row *row)
{
    return (struct sim_asker){row->operation.client, row->group, sim_row_reads(world, row)};
}

enum sim_ending {
    SIM_ENDED_OK,
    SIM_ENDED_SENT,       /* Done without an acknowledgement, because none was asked for. */
    SIM_ENDED_REJECTED,   /* A server answered that it did not take place. */
    SIM_ENDED_UNANSWERED, /* The client gave up, or the server did. */
    SIM_ENDED_FORGOTTEN,  /* The client crashed, or the run ended, before it was overdue. */
};

struct sim_demand { /* Operations that begin. */
    uint64_t count;
    uint64_t timeout_ns;
    bool first; /* The first of a workload, or of a node since it booted. */
    bool mixed; /* The client chooses between reads and writes at random. */
};

void sim_client_service_asked(struct sim_world *world, struct sim_asker asker,
                              struct sim_demand demand);
/* An operation has ended, `latency_ns` after it was due and `response_ns` after it began. */
void sim_client_service_ended(struct sim_world *world, struct sim_asker asker,
                              enum sim_ending ending, uint64_t latency_ns, uint64_t response_ns);
/* At the end of the run, `count` overdue operations of an open loop still wait for a session. */
void sim_client_service_unstarted(struct sim_world *world, struct sim_asker asker, uint64_t count);
/* The age from which an operation that is cut short counts as unanswered. */
uint64_t sim_client_service_overdue_ns(const struct sim_world *world, struct sim_asker asker,
                                       uint64_t timeout_ns);
/* The run is over, and all operations have ended. */
void sim_client_service_finish(struct sim_world *world);

/* ---- token.c ---- */

/* An operation begins: note the client's wall clock in its token. */
void sim_client_stamp(struct sim_world *world, uint32_t node);
/* Replace the words of a token by `count` encoded ones. */
void sim_token_decode(struct sim_token *token, const uint8_t *bytes, uint32_t count);

#endif
