/* The node kind `epaxos`: clients, the choice of the fast quorum, and the kind's tables. */
#include "nodes/epaxos/epaxos.h"

#include "sim/check/checker.h"

#define BEACONS_MISSED_MAX 3

static const struct sim_setting settings[EPAXOS_SETTING_COUNT] = {
    STORE_DURATION("beacon_interval", 100,
                   "How often a replica measures round trips and looks for instances to recover."),
    STORE_RANGE(
        "recovery_timeout", 500, 1000,
        "A replica recovers an instance that makes no progress for a random time in this range."),
};

static const struct sim_planted_bug bugs[EPAXOS_BUG_COUNT] = {
    {"R53_one_ballot_variable",
     "A replica keeps one ballot for an instance, so it reports its last promise as the ballot in "
     "which it accepted.",
     "Sutra, On the correctness of Egalitarian Paxos, arXiv 1906.10917", "agreement"},
};

/* ---- Clients ---- */

/* Replicas agree only on the order of commands with the same key, so a client has a session for
 * each key. The table `sessions` gives them numbers. */
static void apply(struct epaxos *e, struct epaxos_instance *instance)
{
    struct store *s = &e->store;
    const struct sim_operation *operation = &instance->vote.value.operation;
    if (sim_function_reads(operation->function)) {
        if (instance->client_waits && operation->sequence != 0) {
            store_answer_read(s, operation);
        }
        return;
    }
    uint64_t *session =
        kv_table_put(&e->sessions, s->env, sim_mix64(operation->key) ^ operation->client);
    if (!session) {
        return;
    }
    session[1] = session[1] ? session[1] : e->sessions.count;
    struct sim_operation renamed = *operation;
    renamed.client = (uint32_t)session[1];
    uint64_t result;
    bool took_effect;
    const enum sim_answer answer = kv_apply(&s->kv, s->env, &renamed, &result, &took_effect);
    if (instance->client_waits) {
        kv_reply(&s->kv, s->env, operation, answer, result);
    }
}

/* A command without a result is answered when it is committed, all others when executed. */
static void on_commit(struct epaxos *e, struct epaxos_instance *instance)
{
    const struct sim_operation *operation = &instance->vote.value.operation;
    if (instance->client_waits &&
        (operation->function == SIM_WRITE || operation->function == SIM_APPEND)) {
        instance->client_waits = false;
        sim_reply(e->store.env, operation->client, operation->sequence, SIM_ANSWER_OK,
                  operation->value);
    }
    epaxos_execute(e, apply);
}

/* ---- Peers ---- */

/* SIM_NEVER for a peer that does not answer beacons. */
static uint64_t distance_ns(const struct epaxos *e, uint32_t peer)
{
    const uint64_t interval_ns = (uint64_t)sim_setting(e->store.env, EPAXOS_BEACON_INTERVAL);
    const uint64_t silent_ns = sim_monotonic_ns(e->store.env) - e->heard_ns[peer];
    return e->heard_ns[peer] > 0 && silent_ns <= BEACONS_MISSED_MAX * interval_ns
               ? e->round_trip_ns[peer]
               : SIM_NEVER;
}

/* This replica and its nearest peers: F + (F + 1) / 2 of 2F + 1, and at least a majority. */
static uint32_t fast_quorum(const struct epaxos *e)
{
    const struct store *s = &e->store;
    const uint32_t f = (s->size - 1) / 2;
    uint32_t quorum = 1U << s->self;
    while (store_count(quorum) < sim_max(f + (f + 1) / 2, store_majority(s))) {
        uint32_t nearest = SIM_NOBODY;
        for (uint32_t i = 0; i < s->size; i++) {
            if (!(quorum >> i & 1) &&
                (nearest == SIM_NOBODY || distance_ns(e, i) < distance_ns(e, nearest))) {
                nearest = i;
            }
        }
        quorum |= 1U << nearest;
    }
    return quorum;
}

static void tick(struct epaxos *e)
{
    struct store *s = &e->store;
    STORE_PACKET(s, EPAXOS_BEACON, sim_monotonic_ns(s->env));
    store_put_words(s, e->committed, s->size);
    store_send(s, STORE_PEERS);
    epaxos_recover_overdue(e);
    sim_timer_set(s->env, 0, store_duration_ns(s, EPAXOS_BEACON_INTERVAL));
}

/* A replica learns from beacons which commits it has missed; recovery then fetches them. */
static void on_beacon(struct epaxos *e, struct store_packet *m)
{
    struct store *s = &e->store;
    store_begin(s, EPAXOS_BEACON_OK);
    store_put(s, store_take(m));
    store_send(s, m->from);
    for (uint32_t i = 0; i < s->size; i++) {
        (void)epaxos_extend(e, i, store_take(m));
    }
}

/* ---- Events ---- */

static void init(void *state)
{
    struct epaxos *e = state;
    epaxos_conflicts_init(e);
    e->sessions.row_words = 2;
}

static void replay(void *state, struct store_packet *record)
{
    struct epaxos_message m;
    if (epaxos_decode(state, record, &m)) {
        epaxos_record(state, m.instance, &m.vote);
    }
}

static void start(void *state)
{
    epaxos_execute(state, apply);
    tick(state);
}

static void message(void *state, struct store_packet *packet)
{
    struct epaxos *e = state;
    struct epaxos_message m;
    if (packet->kind == EPAXOS_BEACON) {
        on_beacon(e, packet);
    } else if (packet->kind == EPAXOS_BEACON_OK) {
        e->heard_ns[packet->from] = sim_monotonic_ns(e->store.env);
        e->round_trip_ns[packet->from] = e->heard_ns[packet->from] - store_take(packet);
    } else if (epaxos_decode(e, packet, &m)) {
        const bool open = m.instance->vote.status != EPAXOS_COMMITTED;
        epaxos_receive(e, packet->kind, &m);
        if (open && packet->kind == EPAXOS_COMMIT) {
            on_commit(e, m.instance);
        }
    }
}

static void other(void *state, const struct sim_event *event)
{
    struct epaxos *e = state;
    const struct sim_operation *operation = event->operation;
    if (event->kind == SIM_EVENT_TIMER) {
        tick(e);
    } else if (event->kind == SIM_EVENT_OPERATION && operation->function == SIM_TXN) {
        sim_reply(e->store.env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        epaxos_propose(e, operation, fast_quorum(e));
    }
}

STORE_DEFINE_EVENT(on_event, init, replay, start, message, other)

/* ---- The kind ---- */

/* Instances commit in any order, so the shared promise, which judges a committed prefix, would miss
 * those behind a gap. */
static void check_agreement(struct sim_checker *checker, const struct sim_told *told)
{
    const uint64_t owner = told->words[0], number = told->words[1];
    const uint64_t digest = told->words[2] >> 1 | 1;
    const uint64_t known = sim_checker_get(checker, owner, number);
    sim_checker_exercise(checker);
    if (known && known != digest) {
        sim_checker_violate(checker, told->node,
                            "%s commits instance %llu of %s with a different command or different "
                            "attributes than before",
                            sim_checker_name(checker, told->node), (unsigned long long)number,
                            sim_checker_name(checker, sim_checker_node(checker, (uint32_t)owner)));
    }
    sim_checker_put(checker, owner, number, digest);
}

static void hear(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *commits = state;
    if (told->tell == EPAXOS_TELL_PATH) {
        sim_checker_figure(checker, (uint32_t)told->words[0], ++commits[told->words[0]]);
    } else {
        check_agreement(checker, told);
    }
}

static const struct sim_figure figures[EPAXOS_PATH_COUNT] = {
    [EPAXOS_FAST] = {"fast_commits", "Commands committed after one round trip."},
    [EPAXOS_SLOW] = {"slow_commits", "Commands that needed a second round trip."},
    [EPAXOS_RECOVERED] = {"recovered_commits", "Instances committed by recovery."},
};

static const struct sim_check_kind checks[] = {
    {.name = "agreement",
     .summary = "All replicas commit the same command and attributes for an instance.",
     .state_bytes = EPAXOS_PATH_COUNT * sizeof(uint64_t),
     .told = hear,
     .figures = figures,
     .figure_count = EPAXOS_PATH_COUNT},
    {STORE_LOGS_KEEP_WRITES},
};

static const struct sim_tell_info tells[EPAXOS_TELL_COUNT] = {
    {"committed", (const char *const[]){"path", NULL}, true},
    {"decided", (const char *const[]){"owner", "instance", "digest", NULL}, true},
};

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *r)
{
    store_review(plan, group, r);
    if (store_is_asked(plan, group, SIM_TXN)) {
        r->refuse(r, "clients", "an epaxos command has one key, so clients cannot use txn");
    }
}

const struct sim_node_kind epaxos_kind = {
    .name = "epaxos",
    .summary = "Egalitarian Paxos: a linearizable key-value store without a leader.",
    .state_bytes = sizeof(struct epaxos),
    .event = on_event,
    .message_names = NODE_NAMES("pre_accept", "pre_accept_ok", "accept", "accept_ok", "commit",
                                "prepare", "prepare_ok", "beacon", "beacon_ok"),
    .replies = (const char *const[]){"pre_accept_ok", "accept_ok", "prepare_ok", "beacon_ok", NULL},
    .timer_names = (const char *const[]){"beacon", NULL},
    .settings = settings,
    .setting_count = EPAXOS_SETTING_COUNT,
    .bugs = bugs,
    .bug_count = EPAXOS_BUG_COUNT,
    .replica = &store_replica,
    .streams = true,
    .tells = tells,
    .tell_count = EPAXOS_TELL_COUNT,
    .logs = &epaxos_logs,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .objects = KV_OBJECTS,
    .configuration = &(const struct sim_configuration){.review = review},
    .hunting =
#include "nodes/epaxos/hunt.def"
};
