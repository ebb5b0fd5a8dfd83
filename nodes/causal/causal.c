/* The node kind `causal`: registers, sessions and timestamps. */
#include "nodes/causal/causal.h"

#include "sim/check/checker.h"

#include <inttypes.h>

enum { HYBRID, LAMPORT, WALL };
enum { TOKEN_TIME, TOKEN_COUNT, TOKEN_VECTOR }; /* The words of a session token. */
enum { REGISTER_KEY, REGISTER_ORIGIN, REGISTER_NUMBER, REGISTER_WORDS };
enum { UPDATES, UPDATES_LOST, FIGURE_COUNT };

static const struct sim_setting settings[CAUSAL_SETTING_COUNT] = {
    NODE_FLAG("dependencies", true,
              "A replica applies a write only after every write that its origin had applied. "
              "Otherwise only writes from the same origin stay in order."),
    NODE_FLAG(
        "session_guarantees", true,
        "A request waits until the replica has applied every write that its client has seen."),
    NODE_CHOICE("timestamps", HYBRID, NODE_NAMES("hybrid", "lamport", "wall"),
                "The client clock that timestamps a write; the largest timestamp wins."),
    STORE_DURATION("gossip_interval", 200, "How often a replica asks a peer for missing writes."),
};

/* ---- Registers ---- */

static const struct causal_write *winner_of(const struct causal *c, uint64_t key)
{
    const uint64_t *row = kv_table_find(&c->registers, key);
    return row ? causal_write_at(c, row[REGISTER_ORIGIN], row[REGISTER_NUMBER]) : NULL;
}

static bool loses(struct hybrid timestamp, const struct sim_operation *operation,
                  const struct causal_write *to)
{
    if (hybrid_less(timestamp, to->timestamp) || hybrid_less(to->timestamp, timestamp)) {
        return hybrid_less(timestamp, to->timestamp);
    }
    return operation->client != to->operation.client ? operation->client < to->operation.client
                                                     : operation->sequence < to->operation.sequence;
}

static void answer(struct causal *c, const struct sim_operation *operation, uint64_t value)
{
    uint64_t token[TOKEN_VECTOR + STORE_NODES_MAX] = {c->clock.time, c->clock.count};
    memcpy(token + TOKEN_VECTOR, c->applied, sizeof c->applied);
    sim_reply_token(c->store.env, token, TOKEN_VECTOR + c->store.size);
    sim_reply(c->store.env, operation->client, operation->sequence, SIM_ANSWER_OK, value);
}

void causal_deliver(struct causal *c, const struct causal_write *write)
{
    const struct sim_operation *operation = &write->operation;
    const struct causal_write *winner = winner_of(c, operation->key);
    uint64_t *row = kv_table_put(&c->registers, c->store.env, operation->key);
    if (row && (!winner || !loses(write->timestamp, operation, winner))) {
        row[REGISTER_ORIGIN] = write->origin;
        row[REGISTER_NUMBER] = write->vector[write->origin];
    }
    c->clock = hybrid_max(c->clock, write->timestamp);
    if (c->store.started && write->origin == c->store.self) {
        answer(c, operation, operation->value);
    }
}

static size_t register_count(const void *state)
{
    return ((const struct causal *)state)->registers.count;
}

static void register_item(const void *state, size_t i, struct sim_item *item)
{
    const struct causal *c = state;
    const uint64_t key = kv_table_row(&c->registers, (uint32_t)i)[REGISTER_KEY];
    *item = (struct sim_item){false, key, &winner_of(c, key)->operation.value, 1};
}

/* ---- Requests ---- */

/* The timestamp depends only on the request, so a retry at another replica is the same write. */
static struct hybrid timestamp_of(const struct causal *c, const struct store_request *request)
{
    const struct sim_token *token = &request->token;
    const int64_t clock = sim_setting(c->store.env, CAUSAL_TIMESTAMPS);
    if (clock == WALL) {
        return (struct hybrid){token->invoked_wall_ns, 0};
    }
    /* A request without a token has no session, and follows what the replica has seen. */
    const struct hybrid seen = {token->words[TOKEN_TIME], token->words[TOKEN_COUNT]};
    return hybrid_next(request->has_token ? seen : c->clock,
                       clock == HYBRID ? token->invoked_wall_ns : 0);
}

static bool serve(void *state, const struct store_request *request)
{
    struct causal *c = state;
    struct sim_env *env = c->store.env;
    const struct sim_operation *operation = &request->operation;
    const uint64_t *seen = request->token.words + TOKEN_VECTOR;
    if (sim_setting(env, CAUSAL_SESSION_GUARANTEES) &&
        !vector_leq(seen, c->applied, c->store.size)) {
        return false;
    }
    const struct causal_write *winner = winner_of(c, operation->key);
    if (operation->function == SIM_READ) {
        answer(c, operation, winner ? winner->operation.value : 0);
    } else if (operation->function == SIM_WRITE) {
        const struct hybrid timestamp = timestamp_of(c, request);
        if (winner && winner->vector[winner->origin] <= seen[winner->origin]) {
            sim_tell(env, 0,
                     (const uint64_t[]){operation->key, loses(timestamp, operation, winner),
                                        store_digest(operation)},
                     3);
        }
        causal_broadcast(c, operation, timestamp);
    } else {
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
    }
    return true;
}

static void init(void *state)
{
    ((struct causal *)state)->registers.row_words = REGISTER_WORDS;
}

static void message(void *state, struct store_packet *m)
{
    struct causal *c = state;
    causal_message(c, m);
    store_serve(&c->store, &c->waiting, serve);
}

static void other(void *state, const struct sim_event *event)
{
    struct causal *c = state;
    if (event->kind == SIM_EVENT_OPERATION) {
        store_wait(&c->store, &c->waiting, event);
        store_serve(&c->store, &c->waiting, serve);
    } else if (event->kind == SIM_EVENT_TIMER) {
        causal_gossip(c);
    }
}

STORE_DEFINE_EVENT(on_event, init, causal_message, causal_gossip, message, other)

/* ---- The kind ---- */

static void count_update(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *counts = state;
    sim_checker_exercise(checker);
    sim_checker_figure(checker, UPDATES, ++counts[UPDATES]);
    if (told->words[1]) {
        sim_checker_figure(checker, UPDATES_LOST, ++counts[UPDATES_LOST]);
        sim_checker_violate(
            checker, told->node,
            "%s accepts a write of register %" PRIu64
            " but discards it, because a write that happened before it has a larger timestamp",
            sim_checker_name(checker, told->node), told->words[0]);
    }
}

static void note_discarded(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->words[1]) {
        store_note_discarded(checker, told->words[2]);
    }
}

static const struct sim_figure figures[FIGURE_COUNT] = {
    {"updates", "Writes that causally follow the register's current value."},
    {"updates_lost", "Writes discarded because their timestamp was smaller than that of a value "
                     "they causally follow."},
};

static const struct sim_check_kind checks[] = {
    {.name = "updates_kept",
     .summary = "A write never loses to a write that happened before it.",
     .state_bytes = FIGURE_COUNT * sizeof(uint64_t),
     .told = count_update,
     .figures = figures,
     .figure_count = FIGURE_COUNT},
    {STORE_LOGS_KEEP_WRITES, .told = note_discarded},
};

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *r)
{
    store_review(plan, group, r);
    if (store_is_asked(plan, group, SIM_CAS) || store_is_asked(plan, group, SIM_TXN)) {
        r->refuse(r, "clients",
                  "cas and txn need consensus, which a causal store lacks; give its clients "
                  "\"operations\": {\"read\": 1, \"write\": 1}");
    }
}

const struct sim_node_kind causal_kind = {
    .name = "causal",
    .summary = "A causally consistent store of registers: every replica reads and writes locally.",
    .state_bytes = sizeof(struct causal),
    .event = on_event,
    .message_names = (const char *const[]){"writes", "gossip", NULL},
    .timer_names = (const char *const[]){"gossip", NULL},
    .settings = settings,
    .setting_count = CAUSAL_SETTING_COUNT,
    .replica = &(const struct sim_replica){register_count, register_item},
    .streams = true,
    .tells = &(const struct sim_tell_info){"updated", NODE_NAMES("key", "lost", "digest"), true},
    .tell_count = 1,
    .logs = &causal_logs,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .objects = 1U << SIM_OBJECT_REGISTER,
    .configuration = &(const struct sim_configuration){.review = review},
    .session_tokens = true,
    .hunting =
#include "nodes/causal/hunt.def"
};
