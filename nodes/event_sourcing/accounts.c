/* The write side. For a command it loads the account, decides, and appends one event at the next
 * version; after a conflict it begins again. Any node serves any account, and only the client
 * retries. The node's disk has nothing but snapshots. */
#include "nodes/event_sourcing/events.h"
#include "sim/token.h"

struct snapshot {
    uint64_t stream;
    uint64_t code; /* The code_version that wrote it. */
    uint64_t version;
    uint64_t balance; /* In the unit of that code. */
};

struct accounts {
    struct store store;
    struct kv_table snapshots;
};

static const struct sim_setting settings[ES_SETTINGS] = {
    [ES_STORE] = NODE_GROUP("store", 0, NULL, "the group of the event store"),
    [ES_PROJECTIONS] =
        NODE_GROUP("projections", 0, NULL, "the group of the projections (the read side)"),
    [ES_SNAPSHOT_EVERY] = NODE_COUNT("snapshot_every", 10, 0, INT32_MAX,
                                     "save a snapshot after loading this many events; 0: never"),
    [ES_CODE] = NODE_COUNT(
        "code_version", 1, 1, 2,
        "version of the code: snapshots of version 1 count dollars, and those of version 2 cents"),
    [ES_CHECK_CODE] =
        NODE_FLAG("check_code_version", 1, "ignore a snapshot that a different code version saved"),
    [ES_WAIT] = NODE_FLAG("wait_for_position", 1,
                          "a query is refused until the read model has the client's last event"),
};

#define ON_ACCOUNT                                                                                 \
    .key = {.name = "account"}, .result = "balance_and_version", .list = true,                     \
    .object = SIM_OBJECT_COUNT
#define COMMAND                                                                                    \
    .key = {.name = "account"}, .value = {"amount", 1, ES_AMOUNT_MAX}, .result = "version",        \
    .object = SIM_OBJECT_COUNT
static const struct sim_operation_type operations[] = {
    {.name = "deposit", .summary = "Pay into an account.", COMMAND},
    {.name = "withdraw",
     .summary = "Withdraw from an account. With insufficient funds, the event records a rejection.",
     COMMAND},
    {.name = "balance",
     .summary = "Read an account's balance from the read model.",
     .reads = true,
     ON_ACCOUNT},
    {.name = "balance_at",
     .summary = "Replay an account up to a time of the store's clock: `ms` after its start, plus "
                "`seconds`.",
     .value = {"ms", 0, 9999},
     .expected = {.name = "seconds"},
     .reads = true,
     ON_ACCOUNT},
};

/* ---- Snapshots ---- */

static int64_t snapshot_unit(const struct sim_env *env)
{
    return sim_setting(env, ES_CODE) == 1 ? 1 : 100;
}

/* The state from which an operation replays. A snapshot may be too new for a past time. */
static struct es_account base_of(const struct accounts *a, const struct sim_operation *operation)
{
    const struct sim_env *env = a->store.env;
    const struct snapshot *snapshot = store_find(&a->snapshots, operation->key);
    if (!snapshot || operation->function == ES_BALANCE_AT ||
        (sim_setting(env, ES_CHECK_CODE) && (int64_t)snapshot->code != sim_setting(env, ES_CODE))) {
        return (struct es_account){0};
    }
    return (struct es_account){.balance =
                                   (uint64_t)((int64_t)snapshot->balance / snapshot_unit(env)),
                               .version = snapshot->version};
}

static void save_snapshot(struct accounts *a, uint64_t stream, const struct es_account *account)
{
    struct store *s = &a->store;
    const uint64_t every = (uint64_t)sim_setting(s->env, ES_SNAPSHOT_EVERY);
    struct snapshot *snapshot =
        every > 0 && account->count >= every ? store_row(s, &a->snapshots, stream) : NULL;
    if (snapshot) {
        *snapshot =
            (struct snapshot){stream, (uint64_t)sim_setting(s->env, ES_CODE), account->version,
                              account->balance * (uint64_t)snapshot_unit(s->env)};
        store_save_row(s, 0, snapshot);
    }
}

/* ---- Commands and queries ---- */

static void load(struct accounts *a, const struct sim_operation *operation)
{
    es_begin(&a->store, ES_LOAD, operation);
    store_put(&a->store, base_of(a, operation).version);
    store_send(&a->store, store_member(&a->store, ES_STORE, 0));
}

static void decide(struct accounts *a, const struct sim_operation *command,
                   const struct es_account *account)
{
    struct store *s = &a->store;
    const int64_t asked = (int64_t)command->value;
    const int64_t amount = command->function == ES_DEPOSIT      ? asked
                           : asked <= (int64_t)account->balance ? -asked
                                                                : 0;
    sim_tell(s->env, ES_TELL_RESTORED,
             (uint64_t[]){command->key, account->version, account->balance, account->count}, 4);
    save_snapshot(a, command->key, account);
    if (account->version + 1 == ES_VERSIONS) {
        sim_reply(s->env, command->client, command->sequence, SIM_ANSWER_REFUSED, 0);
        return;
    }
    es_begin(s, ES_APPEND, command);
    store_put(s, es_event(command, amount, account->version + 1));
    store_send(s, store_member(s, ES_STORE, 0));
}

static void loaded(struct accounts *a, const struct sim_operation *operation,
                   struct store_packet *events)
{
    const bool is_query = operation->function == ES_BALANCE_AT;
    struct es_account account = base_of(a, operation);
    if (store_take(events) > account.version) {
        load(a, operation); /* A restart or a new code version has removed the snapshot. */
        return;
    }
    while (events->left > 0) {
        const uint64_t event = store_take(events);
        const uint64_t time_ns = store_take(events);
        if (is_query ? time_ns <= es_query_ns(operation) : es_version(event) > account.version) {
            es_fold(&account, event);
        }
    }
    if (is_query) {
        sim_reply_words(a->store.env, operation->client, operation->sequence, SIM_ANSWER_OK,
                        (uint64_t[]){account.balance, account.version}, 2);
    } else {
        decide(a, operation, &account);
    }
}

static void receive(void *state, struct store_packet *message)
{
    struct accounts *a = state;
    const struct sim_operation operation = store_take_operation(message);
    uint64_t words[3];
    if (message->kind == ES_LOADED) {
        loaded(a, &operation, message);
    } else if (message->kind == ES_CONFLICT) {
        load(a, &operation);
    } else if (message->kind == ES_APPENDED) {
        store_take_words(message, words, 2);
        sim_reply_token(a->store.env, &words[1], 1);
        sim_reply(a->store.env, operation.client, operation.sequence, SIM_ANSWER_OK,
                  es_version(words[0]));
    } else if (message->kind == ES_RESULT) {
        store_take_words(message, words, 3);
        sim_reply_words(a->store.env, operation.client, operation.sequence,
                        (enum sim_answer)words[0], &words[1], 2);
    }
}

static void serve(void *state, const struct sim_event *event)
{
    struct store *s = state;
    const struct sim_operation *operation = event->operation;
    struct sim_token token;
    if (event->kind != SIM_EVENT_OPERATION) {
        return;
    }
    if (operation->key >= ES_STREAMS || operation->sequence >= ES_SEQUENCES ||
        (operation->function < ES_BALANCE && operation->value > ES_AMOUNT_MAX)) {
        sim_reply(s->env, operation->client, operation->sequence, SIM_ANSWER_FAILED, 0);
    } else if (operation->function == ES_BALANCE) {
        const uint32_t shards =
            sim_group_size_of(s->env, (uint32_t)sim_setting(s->env, ES_PROJECTIONS));
        (void)sim_event_token(event, &token);
        es_begin(s, ES_QUERY, operation);
        store_put(s, sim_setting(s->env, ES_WAIT) ? token.words[0] : 0);
        store_send(s, store_member(s, ES_PROJECTIONS, (uint32_t)(operation->key % shards)));
    } else {
        load(state, operation);
    }
}

/* ---- The kind ---- */

static void init(void *state)
{
    struct accounts *a = state;
    a->store.tables = &a->snapshots;
    a->store.protocol = &es_protocol;
    a->snapshots = STORE_TABLE(struct snapshot);
}

static void start(void *state)
{
    /* No request outlives a restart. */
}

STORE_DEFINE_EVENT(accounts_event, init, store_replay_rows, start, receive, serve)

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    store_review(plan, group, review);
    store_review_kind(plan, group, review, ES_STORE, &event_store_kind);
    store_review_kind(plan, group, review, ES_PROJECTIONS, &projection_kind);
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        if (plan->workloads[i].target_group == group &&
            plan->workloads[i].key_count >= ES_STREAMS) {
            review->refuse(review, "store",
                           "an event store has at most 1023 accounts; give the clients fewer keys");
        }
    }
}

const struct sim_node_kind accounts_kind = {
    .name = "accounts",
    .summary = "The write side of event-sourced bank accounts: it turns commands into events.",
    .state_bytes = sizeof(struct accounts),
    .event = accounts_event,
    .settings = settings,
    .setting_count = ES_SETTINGS,
    .configuration = &(const struct sim_configuration){.review = review},
    .tells = es_tells,
    .tell_count = ES_TELLS,
    .checks = es_checks,
    .check_count = ES_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&es_protocol, NULL},
    .replies = (const char *const[]){"loaded", "appended", "conflict", "result", NULL},
    .operations = operations,
    .operation_count = sizeof operations / sizeof *operations,
    .session_tokens = true,
};
