/* Event sourcing of bank accounts: the events, and the protocol between the three kinds.
 *
 * Each account is a stream of events with versions 1, 2, 3, ... Each event also has a position in
 * the whole log, from 1 on and possibly with gaps. */
#ifndef NODES_EVENT_SOURCING_EVENTS_H
#define NODES_EVENT_SOURCING_EVENTS_H

#include "nodes/store/rows.h"

extern const struct sim_node_kind accounts_kind;
extern const struct sim_node_kind event_store_kind;
extern const struct sim_node_kind projection_kind;
extern const struct sim_protocol es_protocol;

/* Messages on behalf of a client begin with its operation, so that `accounts` keeps no requests. */
enum es_message {
    ES_LOAD,     /* operation, version: the events of its stream after that version */
    ES_LOADED,   /* operation, that version, (event, time)... */
    ES_APPEND,   /* operation, event: it has the version that the sender expects it to get */
    ES_APPENDED, /* operation, the stored event, position */
    ES_CONFLICT, /* operation */
    ES_QUERY,    /* operation, the position that the read model must have reached */
    ES_RESULT,   /* operation, enum sim_answer, balance, version */
    ES_POLL,     /* number, position, gap...: the events in these gaps and after that position */
    ES_PAGE,     /* number, the lowest position of an open transaction, (position, event)... */
};
#define ES_PAGE_EVENTS 64

/* An event is one word, because a simulated Kafka record has no more:
 *
 *     | client 10 | sequence 20 | stream 10 | amount + 32: 6 | version 18 |
 *
 * Client and sequence identify the command. A rejected withdrawal has the amount 0. */
#define ES_SEQUENCES (UINT64_C(1) << 20)
#define ES_STREAMS (UINT64_C(1) << 10)
#define ES_VERSIONS (UINT64_C(1) << 18)
#define ES_AMOUNT_MAX 31

static inline uint64_t es_command_id(const struct sim_operation *command)
{
    return command->client * ES_SEQUENCES + command->sequence;
}

static inline uint64_t es_event(const struct sim_operation *command, int64_t amount,
                                uint64_t version)
{
    return es_command_id(command) << 34 | command->key << 24 | (uint64_t)(amount + 32) << 18 |
           version;
}

static inline uint64_t es_id(uint64_t event)
{
    return event >> 34;
}

static inline uint64_t es_stream(uint64_t event)
{
    return (event >> 24) % ES_STREAMS;
}

static inline int64_t es_amount(uint64_t event)
{
    return (int64_t)(event >> 18 & 63) - 32;
}

static inline uint64_t es_version(uint64_t event)
{
    return event % ES_VERSIONS;
}

/* The state of an account: a fold of its events. */
struct es_account {
    uint64_t balance; /* In two's complement. */
    uint64_t version; /* The highest one applied. */
    uint64_t count;   /* Of applied events. */
    uint64_t digest;  /* Of these, in their order. */
};

static inline void es_fold(struct es_account *account, uint64_t event)
{
    account->balance += (uint64_t)es_amount(event);
    account->version = sim_max(account->version, es_version(event));
    account->count++;
    account->digest = sim_mix64(account->digest ^ event);
}

/* ---- What the checks need of each kind ---- */

enum es_operation { ES_DEPOSIT = SIM_FUNCTION_OWN, ES_WITHDRAW, ES_BALANCE, ES_BALANCE_AT };
enum es_setting {
    ES_STORE,
    ES_PROJECTIONS,
    ES_SNAPSHOT_EVERY,
    ES_CODE,
    ES_CHECK_CODE,
    ES_WAIT,
    ES_SETTINGS
};

/* All three kinds have the same table, which names the fields. */
enum es_tell {
    ES_TELL_COMMITTED, /* Repeated after a restart. */
    ES_TELL_RESTORED,
    ES_TELL_APPLIED,
    ES_TELL_REWOUND,
    ES_TELL_REBUILT,
    ES_TELL_MAILED,
    ES_TELLS
};
extern const struct sim_tell_info es_tells[ES_TELLS];

#define ES_CHECKS 10
extern const struct sim_check_kind es_checks[ES_CHECKS];

/* The number of events in the state of a store; UINT64_MAX while it recovers. */
uint64_t es_stored_events(const void *state);
/* An account in the state of a projection. False while it recovers or rebuilds. */
bool es_projected(const void *state, uint64_t stream, struct es_account *account);

/* The time that a balance_at asks for. */
static inline uint64_t es_query_ns(const struct sim_operation *query)
{
    return query->expected * SIM_S + query->value * SIM_MS;
}

static inline void es_begin(struct store *s, enum es_message message,
                            const struct sim_operation *operation)
{
    store_begin(s, message);
    store_put_operation(s, operation);
}

#endif
