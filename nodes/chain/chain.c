/* The node kind `chain`. Any node forwards a write to the head and a read to the tail. */
#include "nodes/chain/chain.h"

static const struct sim_setting settings[CHAIN_SETTING_COUNT] = {
    PAXOS_SETTINGS,
    STORE_DURATION("failure_timeout", 500,
                   "The master removes a node that has not answered for this long."),
    STORE_DURATION("lease", 1000,
                   "How long the tail may answer reads after it asks the master for a lease. A new "
                   "tail waits 10 % longer."),
};

static const struct sim_planted_bug bugs[CHAIN_BUG_COUNT] = {
    {"tail_reads_without_lease", "A tail answers reads until it learns that it was removed.",
     "van Renesse and Schneider 2004 assume fail-stop servers", "linearizable"},
};

static void serve(struct chain *c, const struct sim_operation *operation, bool may_forward)
{
    struct store *s = &c->paxos.store;
    const bool reads = sim_function_reads(operation->function);
    const uint32_t server = reads ? c->tail : c->head;
    const bool leased =
        sim_monotonic_ns(s->env) < c->lease_until_ns || sim_bug(s->env, CHAIN_BUG_NO_LEASE);
    if (server != s->self) {
        if (may_forward) {
            store_begin(s, CHAIN_RELAY);
            store_put_operation(s, operation);
            store_send(s, server);
        }
    } else if (!reads) {
        chain_append(c, operation);
    } else if (leased && chain_commit_at_tail(c)) {
        store_answer_read(s, operation);
    } else {
        sim_reply(s->env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
    }
}

static void tick(struct chain *c)
{
    struct store *s = &c->paxos.store;
    chain_updates_tick(c);
    chain_master_tick(c);
    sim_timer_set(s->env, CHAIN_TIMER_TICK, store_duration_ns(s, PAXOS_HEARTBEAT_INTERVAL));
}

static void message(void *state, struct store_packet *m)
{
    if (m->kind < PAXOS_MESSAGE_COUNT) {
        paxos_message(state, m);
    } else if (m->kind == CHAIN_RELAY) {
        const struct sim_operation operation = store_take_operation(m);
        serve(state, &operation, false);
    } else {
        chain_updates_message(state, m);
    }
}

static void replay(void *state, struct store_packet *record)
{
    if (record->kind == CHAIN_ADOPTED) {
        uint64_t words[3];
        store_take_words(record, words, 3);
        chain_adopt(state, (struct chain_config){words[0], words[1]}, words[2]);
    } else {
        message(state, record);
    }
}

static void start(void *state)
{
    struct chain *c = state;
    c->durable = c->length;
    c->replayed = c->length;
    chain_follow_master(c);
    paxos_start(c);
    tick(c);
}

static void other(void *state, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_OPERATION) {
        serve(state, event->operation, true);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == CHAIN_TIMER_TICK) {
        tick(state);
    } else {
        paxos_other(state, event);
    }
}

static uint32_t position_of(const struct chain *c)
{
    if (c->tail == c->paxos.store.self) {
        return CHAIN_TAIL;
    }
    if (c->head == c->paxos.store.self) {
        return CHAIN_HEAD;
    }
    return c->successor == SIM_NOBODY ? CHAIN_REMOVED : CHAIN_MIDDLE;
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    static const struct store_handlers handlers = {chain_master_init, replay, start, message,
                                                   other};
    struct chain *c = state;
    store_event(c, env, event, &handlers);
    if (c->paxos.store.started) {
        sim_publish(env, CHAIN_FACT_POSITION, position_of(c));
        sim_publish(env, CHAIN_FACT_EPOCH, (int64_t)c->config.epoch);
    }
}

static const struct sim_check_kind checks[] = {
    {STORE_AGREEMENT}, {STORE_LEADERSHIP}, {STORE_LOGS_MATCH}, {STORE_LOGS_KEEP_WRITES}};

const struct sim_node_kind chain_kind = {
    .name = "chain",
    .summary =
        "Chain replication, a linearizable store: writes enter at the head, and the tail answers.",
    .state_bytes = sizeof(struct chain),
    .event = on_event,
    .message_names = NODE_NAMES(PAXOS_MESSAGE_NAMES, "relay", "update", "missing", "ack"),
    .replies = (const char *const[]){PAXOS_REPLIES, "ack", NULL},
    .timer_names = (const char *const[]){PAXOS_TIMER_NAMES, "tick", NULL},
    .settings = settings,
    .setting_count = CHAIN_SETTING_COUNT,
    .facts =
        (const struct sim_fact[]){
            PAXOS_FACTS, {"position", NODE_NAMES("removed", "head", "middle", "tail")}, {"epoch"}},
    .fact_count = CHAIN_FACT_COUNT,
    .bugs = bugs,
    .bug_count = CHAIN_BUG_COUNT,
    PAXOS_KIND,
    .logs = &chain_logs,
    .drawing = &chain_drawing,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .configuration = &store_configuration,
    .hunting =
#include "nodes/chain/hunt.def"
};
