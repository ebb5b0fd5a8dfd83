#include "nodes/commerce/payments/payments.h"

#include "nodes/store/rows.h"

enum table { ACCOUNTS, KEYS, TABLES };

struct key {
    uint64_t key;
    uint64_t answer; /* enum payments_message */
    uint64_t expires_ns;
};

struct payments {
    struct store store;
    struct kv_table tables[TABLES];
    int64_t charge_count;
};

const struct sim_protocol payments_protocol = {
    "payments", NODE_NAMES("charge", "charged", "declined", "refund", "refunded")};

static const char *const took_fields[] = {"order", "amount", "charges", NULL};
static const struct sim_tell_info tells[PAYMENTS_TELL_COUNT] = {
    [PAYMENTS_TOOK] = {"took", took_fields, false},
    [PAYMENTS_REMEMBERS] = {"remembers", took_fields, false},
};

enum fact { FACT_CHARGES };
static const struct sim_fact facts[] = {[FACT_CHARGES] = {.name = "charges"}};

enum setting { CARD_LIMIT, KEY_LIFETIME, SETTINGS };
static const struct sim_setting settings[SETTINGS] = {
    [CARD_LIMIT] = NODE_COUNT("card_limit", 1000, 0, INT32_MAX,
                              "the provider declines charges above this amount"),
    [KEY_LIFETIME] = STORE_PERIOD("key_lifetime", 86400 * SIM_S, SIM_MS,
                                  "the provider forgets an idempotency key after this time"),
};

const struct kv_table *payments_accounts(const void *state)
{
    return &((const struct payments *)state)->tables[ACCOUNTS];
}

static enum payments_message charge(const struct sim_env *env, struct payments_account *account,
                                    const struct payments_request *request)
{
    if (account->fenced || request->amount > (uint64_t)sim_setting(env, CARD_LIMIT)) {
        return PAYMENTS_DECLINED;
    }
    account->charge_count++;
    account->charged += request->amount;
    return PAYMENTS_CHARGED;
}

static enum payments_message refund(struct payments_account *account,
                                    const struct payments_request *request)
{
    account->refunded += request->amount;
    if (request->undo != PAYMENTS_UNDO_BLIND) {
        account->refunded = sim_min(account->refunded, account->charged);
    }
    account->fenced |= request->undo == PAYMENTS_UNDO_FENCED;
    return PAYMENTS_REFUNDED;
}

static void serve(void *state, const struct sim_event *event)
{
    struct payments *p = state;
    struct store *s = &p->store;
    if (event->kind != SIM_EVENT_MESSAGE || event->size_bytes != PAYMENTS_REQUEST_BYTES) {
        return;
    }
    const struct payments_request request = {sim_get64(event->data), sim_get64(event->data + 8),
                                             sim_get64(event->data + 16),
                                             sim_get64(event->data + 24)};
    struct payments_account *account = store_row(s, &p->tables[ACCOUNTS], request.order);
    struct key *key = store_row(s, &p->tables[KEYS], request.key);
    if (!account || !key) {
        return;
    }
    const uint64_t before = account->charged;
    if (sim_wall_ns(s->env) >= key->expires_ns) {
        key->expires_ns = sim_wall_ns(s->env) + (uint64_t)sim_setting(s->env, KEY_LIFETIME);
        key->answer = event->message_kind == PAYMENTS_REFUND ? refund(account, &request)
                                                             : charge(s->env, account, &request);
        store_begin(s, 0);
        store_put_row(s, ACCOUNTS, account);
        store_put_row(s, KEYS, key);
        store_append(s);
    }
    STORE_PACKET(s, (uint32_t)key->answer, event->from, request.key, request.order,
                 account->charged - before, account->charge_count);
    store_send_durable(s, s->self);
}

/* The result that serve() has sent to the node itself is durable now. */
static void answer(void *state, struct store_packet *result)
{
    struct payments *p = state;
    const uint32_t to = (uint32_t)store_take(result);
    uint8_t bytes[PAYMENTS_ANSWER_BYTES];
    uint64_t took[3];
    sim_put64(bytes, store_take(result));
    store_take_words(result, took, 3);
    sim_put64(bytes + 8, took[0]);
    if (took[1] > 0) {
        sim_tell(p->store.env, PAYMENTS_TOOK, took, 3);
        sim_publish(p->store.env, FACT_CHARGES, ++p->charge_count);
    }
    sim_send_as(p->store.env, to, &payments_protocol, result->kind, bytes, sizeof bytes);
}

static void init(void *state)
{
    struct payments *p = state;
    p->store.tables = p->tables;
    p->tables[ACCOUNTS] = STORE_TABLE(struct payments_account);
    p->tables[KEYS] = STORE_TABLE(struct key);
}

static void start(void *state)
{
    struct payments *p = state;
    const struct payments_account *a;
    for (uint32_t i = 0; (a = store_row_at(&p->tables[ACCOUNTS], i)); i++) {
        if (a->charge_count > 0) {
            sim_tell(p->store.env, PAYMENTS_REMEMBERS,
                     (uint64_t[]){a->order, a->charged, a->charge_count}, 3);
        }
        p->charge_count += (int64_t)a->charge_count;
    }
    sim_publish(p->store.env, FACT_CHARGES, p->charge_count);
}

STORE_DEFINE_EVENT(payments_event, init, store_replay_rows, start, answer, serve)

const struct sim_node_kind payments_kind = {
    .name = "payments",
    .summary = "A payment provider that charges or refunds once for each idempotency key.",
    .state_bytes = sizeof(struct payments),
    .event = payments_event,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = SETTINGS,
    .configuration = &store_configuration,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .streams = true,
    .tells = tells,
    .tell_count = sizeof tells / sizeof *tells,
    .protocols = (const struct sim_protocol *const[]){&payments_protocol, NULL},
};
