/* A sequentially consistent store: the "fast reads" algorithm of Attiya and Welch 1994, which is
 * also ZooKeeper's. Writes go through atomic broadcast, here a Paxos log, and are answered when the
 * replica that received them applies them. Reads are local. The session token is the last slot that
 * the client has seen. */
#include "nodes/paxos/paxos.h"
#include "nodes/store/sessions.h"

enum { SESSION_GUARANTEES = PAXOS_SETTING_COUNT, SETTING_COUNT };

static const struct sim_setting settings[SETTING_COUNT] = {
    PAXOS_SETTINGS,
    NODE_FLAG("session_guarantees", true,
              "A read waits until the replica has applied every write that its client has seen. "
              "Otherwise only clients that never switch replicas get sequential consistency."),
};

struct sequential {
    struct paxos paxos;
    struct store_waiting reads;
    struct kv_table writers; /* client, sequence of the write that waits here or 0 */
};

static void apply(void *state, const struct sim_operation *operation)
{
    struct sequential *n = state;
    uint64_t *writer = kv_table_find(&n->writers, operation->client);
    const bool waits = writer && writer[1] == operation->sequence;
    if (waits) {
        writer[1] = 0;
        sim_reply_token(n->paxos.store.env, &n->paxos.chosen, 1);
    }
    store_apply(&n->paxos.store, operation, waits);
}

static bool serve_read(void *state, const struct store_request *request)
{
    struct paxos *p = state;
    if (sim_setting(p->store.env, SESSION_GUARANTEES) && request->token.words[0] > p->chosen) {
        return false;
    }
    sim_reply_token(p->store.env, &p->chosen, 1);
    store_answer_read(&p->store, &request->operation);
    return true;
}

static void submit_write(struct sequential *n, const struct sim_operation *operation)
{
    struct sim_env *env = n->paxos.store.env;
    uint64_t *writer = kv_table_put(&n->writers, env, operation->client);
    if (!writer) {
        return;
    }
    if (paxos_submit(&n->paxos, operation)) {
        writer[1] = sim_max(writer[1], operation->sequence);
    } else if (writer[1] != operation->sequence) { /* Else an earlier copy may still be chosen. */
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
    }
}

static void init(void *state)
{
    struct sequential *n = state;
    paxos_init(&n->paxos, apply);
    n->paxos.announces = true;
    n->writers.row_words = 2;
}

static void other(void *state, const struct sim_event *event)
{
    struct sequential *n = state;
    if (event->kind != SIM_EVENT_OPERATION) {
        paxos_other(n, event);
    } else if (sim_function_reads(event->operation->function)) {
        store_wait(&n->paxos.store, &n->reads, event);
    } else {
        submit_write(n, event->operation);
    }
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    static const struct store_handlers handlers = {init, paxos_replay, paxos_start, paxos_message,
                                                   other};
    struct sequential *n = state;
    store_event(n, env, event, &handlers);
    store_serve(&n->paxos.store, &n->reads, serve_read);
}

const struct sim_node_kind sequential_kind = {
    .name = "sequential",
    .summary =
        "A sequentially consistent store: writes in one agreed order, reads from any replica.",
    .state_bytes = sizeof(struct sequential),
    .event = on_event,
    .settings = settings,
    .setting_count = SETTING_COUNT,
    PAXOS_KIND,
    PAXOS_TABLES,
    .configuration = &store_configuration,
    .session_tokens = true,
    .hunting =
#include "nodes/sequential/hunt.def"
};
