/* The node kind: its tables, and the dispatch of events. */
#include "nodes/dynamo/dynamo.h"

#include "sim/drawing.h"

#include <inttypes.h>
#include <stdio.h>

const struct sim_protocol dynamo_protocol = {
    "dynamo", NODE_NAMES("put", "put_result", "get", "get_result", "forward", "repair", "handoff",
                         "handoff_result", "tree", "pull", "gossip", "gossip_result", "trial")};

static void (*const receivers[DYNAMO_TRIAL])(struct dynamo *, struct store_packet *) = {
    [DYNAMO_PUT] = dynamo_on_put,         [DYNAMO_PUT_RESULT] = dynamo_on_result,
    [DYNAMO_GET] = dynamo_on_get,         [DYNAMO_GET_RESULT] = dynamo_on_result,
    [DYNAMO_FORWARD] = dynamo_on_forward, [DYNAMO_REPAIR] = dynamo_on_push,
    [DYNAMO_HANDOFF] = dynamo_on_push,    [DYNAMO_HANDOFF_RESULT] = dynamo_on_handoff_result,
    [DYNAMO_TREE] = dynamo_on_tree,       [DYNAMO_PULL] = dynamo_on_pull,
    [DYNAMO_GOSSIP] = dynamo_on_gossip,   [DYNAMO_GOSSIP_RESULT] = dynamo_on_gossip,
};

static const struct {
    uint32_t interval; /* A setting. */
    void (*run)(struct dynamo *d);
} periodic[] = {
    [DYNAMO_TIMER_GOSSIP] = {DYNAMO_GOSSIP_INTERVAL, dynamo_gossip},
    [DYNAMO_TIMER_HANDOFF] = {DYNAMO_HANDOFF_INTERVAL, dynamo_hand_off},
    [DYNAMO_TIMER_EXCHANGE] = {DYNAMO_EXCHANGE_INTERVAL, dynamo_exchange},
};

void dynamo_init(struct dynamo *d, uint32_t node, uint32_t size)
{
    const uint32_t n = (uint32_t)dynamo_setting(d, DYNAMO_N);
    d->store.protocol = &dynamo_protocol;
    d->first = store_address(&d->store, node);
    d->size = size;
    d->n = n ? n : size;
    d->resolve = (enum dynamo_resolve)dynamo_setting(d, DYNAMO_RESOLVE);
    d->crdt = dynamo_setting(d, DYNAMO_CRDT);
    d->data.index.row_words = d->contexts.index.row_words = 1;
    d->timer_ns = SIM_NEVER;
    d->answer = dynamo_reply;
    /* Results from before a restart must not match new requests. */
    d->last_request = (uint64_t)sim_random_u32(d->store.env) << 31;
}

static void init(void *state)
{
    struct dynamo *d = state;
    dynamo_init(d, sim_group_member(d->store.env, 0), d->store.size);
}

/* At random phases, so that the nodes do not act in step. */
static void start_timers(struct dynamo *d)
{
    struct sim_env *env = d->store.env;
    const bool after_ack = dynamo_setting(d, DYNAMO_FSYNC) == DYNAMO_AFTER_ACK;
    d->store.sync_interval_ns = after_ack ? dynamo_setting(d, DYNAMO_FSYNC_INTERVAL) : 0;
    for (uint32_t timer = DYNAMO_TIMER_GOSSIP; timer <= DYNAMO_TIMER_EXCHANGE; timer++) {
        const uint64_t interval_ns = dynamo_setting(d, periodic[timer].interval);
        if (interval_ns > 0) {
            sim_timer_set(env, timer, sim_random_between(env, 1, interval_ns));
        } else {
            sim_timer_cancel(env, timer);
        }
    }
}

static void start(void *state)
{
    struct dynamo *d = state;
    for (uint32_t i = 0; i < d->size; i++) {
        dynamo_heard(d, i);
    }
    sim_publish(d->store.env, DYNAMO_FACT_HINTS, d->hint_count);
    start_timers(d);
}

static void on_message(void *state, struct store_packet *message)
{
    struct dynamo *d = state;
    if (message->from < d->size) {
        dynamo_heard(d, message->from);
    }
    if (message->kind < DYNAMO_TRIAL) {
        receivers[message->kind](d, message);
    }
}

static void on_other(void *state, const struct sim_event *event)
{
    struct dynamo *d = state;
    if (event->kind == SIM_EVENT_OPERATION) {
        dynamo_coordinate(d, event->operation);
    } else if (event->kind == SIM_EVENT_CONFIGURE) {
        start_timers(d);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == DYNAMO_TIMER_REQUESTS) {
        dynamo_expire_requests(d);
    } else if (event->kind == SIM_EVENT_TIMER) {
        periodic[event->timer].run(d);
        sim_timer_set(d->store.env, event->timer,
                      dynamo_setting(d, periodic[event->timer].interval));
    }
}

STORE_DEFINE_EVENT(on_event, init, dynamo_replay, start, on_message, on_other)

static const struct sim_setting settings[] = {
#define SETTING(name, ...) __VA_ARGS__,
#include "nodes/dynamo/settings.def"
};

static const struct sim_fact facts[] = {{"hints"}, {"suspected"}, {"modifications"}};

static const struct sim_tell_info tells[] = {
    [DYNAMO_PUT_ARRIVED] = {"put_arrived", NODE_NAMES("key"), true},
    [DYNAMO_GET_ARRIVED] = {"get_arrived", NODE_NAMES("key"), true},
    [DYNAMO_DISCARDED] = {"discarded", NODE_NAMES("key", "value")},
};

static void describe_tell(uint32_t tell, const uint64_t *words, char *text, size_t size_bytes)
{
    if (tell == DYNAMO_DISCARDED) {
        (void)snprintf(text, size_bytes,
                       "keeps the later of two versions of key %" PRIu64
                       ", and so discards the element %" PRIu64,
                       words[0], words[1]);
    }
}

static const struct sim_operation_type operations[] = {
    {.name = "read_siblings",
     .summary = "Read all concurrent values of a register.",
     .key = {"key"},
     .result = "values",
     .reads = true,
     .list = true,
     .object = SIM_OBJECT_COUNT},
    {.name = "delete",
     .summary = "Replace a register with a tombstone.",
     .key = {"key"},
     .object = SIM_OBJECT_COUNT},
    {.name = "remove",
     .summary = "Remove an element from a set; a concurrent add wins.",
     .key = {"key"},
     .value = {"value"},
     .object = SIM_OBJECT_COUNT},
};

static const struct sim_planted_bug bugs[] = {
    [DYNAMO_ACTOR_REUSED] =
        {"actor_reused",
         "A node that has lost an object restarts its version counter at 1 under its old actor id.",
         "basho/riak_kv issue 679", "no_lost_writes"},
    [DYNAMO_HINT_DROPPED_WHEN_SENT] =
        {"hint_dropped_when_sent",
         "A fallback node drops a hint before the home replica acknowledges it.",
         "the rule of DeCandia et al. 2007, section 4.6", "no_lost_writes"},
};

static void drawn_node(const void *state, const struct sim_env *env, uint64_t key,
                       struct sim_drawn_node *out)
{
    const struct dynamo *d = state;
    const struct sim_operation read = {.function = SIM_READ, .key = key};
    out->value = dynamo_newest(dynamo_find(&d->data, dynamo_key(&read)));
}

static struct sim_drawn_message drawn_message(uint32_t kind, const uint8_t *data,
                                              uint32_t size_bytes)
{
    static const struct {
        uint8_t says;
        uint8_t object_at; /* In words, after the kind and those of enum dynamo_message; 0: none. */
    } forms[DYNAMO_TRIAL + 1] = {
        [DYNAMO_PUT] = {SIM_SAYS_COPY, 4},    [DYNAMO_PUT_RESULT] = {SIM_SAYS_OK},
        [DYNAMO_GET] = {SIM_SAYS_READ},       [DYNAMO_GET_RESULT] = {SIM_SAYS_VALUE, 2},
        [DYNAMO_REPAIR] = {SIM_SAYS_COPY, 2}, [DYNAMO_HANDOFF] = {SIM_SAYS_COPY, 2},
    };
    uint64_t words[64];
    const uint32_t first = forms[kind].object_at;
    uint32_t count = 0;
    for (; first && count < 64 && first + count + 1 < size_bytes / 8; count++) {
        words[count] = sim_get64(data + 8 * (size_t)(first + count));
    }
    const struct dynamo_object *object = count ? dynamo_object_at(words, count) : NULL;
    return (struct sim_drawn_message){first && !object ? SIM_SAYS_OTHER : forms[kind].says,
                                      object ? dynamo_newest(object) : 0};
}

const struct sim_node_kind dynamo_kind = {
    .name = "dynamo",
    .summary = "A leaderless store with tunable quorums, like Dynamo, Riak and Cassandra. It does "
               "not support cas and txn.",
    .state_bytes = sizeof(struct dynamo),
    .event = on_event,
    .timer_names = NODE_NAMES("requests", "gossip", "handoff", "exchange"),
    .settings = settings,
    .setting_count = DYNAMO_SETTING_COUNT,
    .statistics = 1U << DYNAMO_FACT_MODIFICATIONS,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .bugs = bugs,
    .bug_count = sizeof bugs / sizeof *bugs,
    .streams = true,
    .describe_tell = describe_tell,
    .tells = tells,
    .tell_count = sizeof tells / sizeof *tells,
    .checks = dynamo_checks,
    .check_count = DYNAMO_CHECK_COUNT,
    .protocols = (const struct sim_protocol *const[]){&dynamo_protocol, NULL},
    .replies = NODE_NAMES("put_result", "get_result", "handoff_result", "gossip_result"),
    .operations = operations,
    .operation_count = sizeof operations / sizeof *operations,
    .objects = 1U << SIM_OBJECT_REGISTER | 1U << SIM_OBJECT_LIST | 1U << SIM_OBJECT_SET |
               1U << SIM_OBJECT_COUNTER,
    .drawing = &(const struct sim_drawing){.keep_alive = NODE_NAMES("gossip"),
                                           .periodic = NODE_NAMES("tree"),
                                           .node = drawn_node,
                                           .message = drawn_message},
    .configuration = &dynamo_configuration,
    .hunting =
#include "nodes/dynamo/hunt.def"
};
