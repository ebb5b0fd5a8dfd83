#include "nodes/commerce/orders/orders.h"

#include "nodes/base/grow.h"
#include "nodes/base/settings.h"
#include "nodes/commerce/payments/client.h"
#include "nodes/kv/table.h"

enum stage { FREE, LOOKING, RESERVING, CHARGING, RECORDING, LISTING };

struct order {
    uint32_t stage;
    struct sim_operation asked;
};

struct orders {
    struct payments_client payments;
    struct order *orders; /* By slot, which is the token of what is asked for it. */
    uint32_t capacity;
    struct kv_table done; /* By order: the answer, for a customer who asks again. */
    int64_t confirmed;
};
enum { DONE_ORDER, DONE_ANSWER, DONE_WORDS };

/* ---- Names -------------------------------------------------------------------------------- */

enum fact { FACT_CONFIRMED };
static const struct sim_fact facts[] = {[FACT_CONFIRMED] = {.name = "confirmed"}};

enum reserve { COMPARE_AND_SET, WRITE };

#define A_GROUP .type = SIM_SETTING_GROUP, .standard = {-1, -1}, .minimum = 0
static const struct sim_setting settings[ORDERS_SETTING_COUNT] = {
    [ORDERS_STOCK] = {.name = "stock",
                      A_GROUP,
                      .objects = UINT32_C(1) << SIM_OBJECT_REGISTER,
                      .summary = "the group of the store that counts units sold"},
    [ORDERS_PAYMENTS] =
        NODE_GROUP("payments", 0, &payments_protocol, "the group of the payment provider"),
    [ORDERS_JOURNAL] = {.name = "journal",
                        A_GROUP,
                        .objects = UINT32_C(1) << SIM_OBJECT_LIST,
                        .summary = "the group of the store that keeps the list of orders"},
    [ORDERS_ITEMS] = NODE_COUNT("items", 100, 1, UINT32_MAX, "units of each item in stock"),
    [ORDERS_RESERVE] =
        NODE_CHOICE("reserve", COMPARE_AND_SET, NODE_NAMES("compare_and_set", "write"),
                    "how the stock is updated: by compare-and-set, or by an unconditional write"),
    [ORDERS_IDEMPOTENCY] =
        NODE_FLAG("idempotency_keys", true, "retries of a payment use the same idempotency key"),
};

static const struct sim_tell_info tells[ORDERS_TELL_COUNT] = {
    [ORDERS_RESERVED] = {"reserved", NODE_NAMES("order", "item", "count"), false},
    [ORDERS_CONFIRMED] = {"confirmed", NODE_NAMES("order"), false},
};

static const struct sim_operation_type operations[] = {
    {.name = "place_order",
     .summary = "Buy 1 to 3 units of an item.",
     .key = {.name = "item"},
     .value = {.name = "count", .low = 1, .high = 3},
     .result = "order",
     .object = SIM_OBJECT_COUNT},
    {.name = "list_orders",
     .summary = "List all orders of an item.",
     .key = {.name = "item"},
     .result = "orders",
     .reads = true,
     .list = true,
     .object = SIM_OBJECT_COUNT},
};
enum operation { PLACE_ORDER = SIM_FUNCTION_OWN, LIST_ORDERS };

/* ---- One order ---------------------------------------------------------------------------- */

/* "12000000034" is the 34th operation of client 12. */
static uint64_t number_of(const struct order *order)
{
    return order->asked.client * UINT64_C(1000000000) + order->asked.sequence;
}

static void ask(struct orders *s, struct sim_env *env, struct order *order,
                enum orders_setting group, const struct sim_operation *what)
{
    /* The journal must know the order in the end: whether it does is no question to leave open. */
    static const struct sim_patience patience = {SIM_S, 50 * SIM_MS, 10};
    static const struct sim_patience endless = {SIM_S, 50 * SIM_MS, UINT32_MAX};
    sim_call(env, (uint64_t)(order - s->orders), (uint32_t)sim_setting(env, group), what,
             group == ORDERS_JOURNAL ? &endless : &patience, &order->asked);
}

static void look(struct orders *s, struct sim_env *env, struct order *order)
{
    order->stage = LOOKING;
    ask(s, env, order, ORDERS_STOCK,
        &(struct sim_operation){.function = SIM_READ, .key = order->asked.key});
}

static void reserve(struct orders *s, struct sim_env *env, struct order *order, uint64_t sold)
{
    const bool blind = sim_setting(env, ORDERS_RESERVE) == WRITE;
    order->stage = RESERVING;
    ask(s, env, order, ORDERS_STOCK,
        &(struct sim_operation){.function = blind ? SIM_WRITE : SIM_CAS,
                                .key = order->asked.key,
                                .value = sold + order->asked.value,
                                .expected = blind ? 0 : sold});
}

static void end(struct orders *s, struct sim_env *env, struct order *order, enum sim_answer answer)
{
    const uint64_t number = number_of(order);
    if (answer != SIM_ANSWER_REFUSED) { /* Which another attempt may change. */
        uint64_t *done = kv_table_put(&s->done, env, number);
        if (done) {
            done[DONE_ANSWER] = answer;
        }
    }
    sim_reply(env, order->asked.client, order->asked.sequence, answer, number);
    order->stage = FREE;
}

static void answer_list(struct sim_env *env, struct order *order, const struct sim_event *event)
{
    const uint32_t count = event->size_bytes / 8;
    uint64_t *words = sim_alloc(env, count * sizeof *words);
    for (uint32_t i = 0; words && i < count; i++) {
        words[i] = sim_get64(event->data + 8 * (size_t)i);
    }
    if (words) {
        sim_reply_words(env, order->asked.client, order->asked.sequence, SIM_ANSWER_OK, words,
                        count);
    }
    sim_release(env, words);
    order->stage = FREE;
}

/* A group has answered what was asked for an order: take the next step, or end it. */
static void go_on(struct orders *s, struct sim_env *env, struct order *order,
                  const struct sim_event *event)
{
    const bool done = event->status == SIM_ANSWER_OK;
    const uint64_t sold = done && event->size_bytes >= 8 ? sim_get64(event->data) : 0;
    if (order->stage == LOOKING && done) {
        if (sold + order->asked.value > (uint64_t)sim_setting(env, ORDERS_ITEMS)) {
            end(s, env, order, SIM_ANSWER_FAILED); /* Sold out. */
        } else {
            reserve(s, env, order, sold);
        }
    } else if (order->stage == RESERVING && event->status == SIM_ANSWER_FAILED) {
        look(s, env, order); /* Another order came in between. */
    } else if (order->stage == RESERVING && done) {
        const uint64_t number = number_of(order);
        order->stage = CHARGING;
        sim_tell(env, ORDERS_RESERVED, (uint64_t[]){number, order->asked.key, order->asked.value},
                 3);
        payments_charge(&s->payments, env, (uint64_t)(order - s->orders), number,
                        order->asked.value * 10);
    } else if (order->stage == LISTING && done) {
        answer_list(env, order, event);
    } else if (order->stage == RECORDING && done) {
        sim_tell(env, ORDERS_CONFIRMED, (uint64_t[]){number_of(order)}, 1);
        sim_publish(env, FACT_CONFIRMED, ++s->confirmed);
        end(s, env, order, SIM_ANSWER_OK);
    } else {
        end(s, env, order, SIM_ANSWER_REFUSED);
    }
}

static void charged(struct orders *s, struct sim_env *env, struct order *order)
{
    order->stage = RECORDING;
    ask(s, env, order, ORDERS_JOURNAL,
        &(struct sim_operation){
            .function = SIM_APPEND, .key = order->asked.key, .value = number_of(order)});
}

/* ---- Customers ---------------------------------------------------------------------------- */

/* A free slot; NULL without memory. */
static struct order *new_order(struct orders *s, struct sim_env *env)
{
    uint32_t i = 0;
    while (i < s->capacity && s->orders[i].stage != FREE) {
        i++;
    }
    return node_grow(env, &s->orders, &s->capacity, i, sizeof *s->orders) ? &s->orders[i] : NULL;
}

static void asked_for(struct orders *s, struct sim_env *env, const struct sim_operation *asked)
{
    const struct order wanted = {.asked = *asked};
    const uint64_t *done = kv_table_find(&s->done, number_of(&wanted));
    if (done) {
        sim_reply(env, asked->client, asked->sequence, (enum sim_answer)done[DONE_ANSWER],
                  done[DONE_ORDER]);
        return;
    }
    for (uint32_t i = 0; i < s->capacity; i++) {
        if (s->orders[i].stage != FREE && number_of(&s->orders[i]) == number_of(&wanted)) {
            return; /* It is being worked on. */
        }
    }
    struct order *order = new_order(s, env);
    if (order) {
        *order = wanted;
    }
    if (order && asked->function == PLACE_ORDER) {
        look(s, env, order);
    } else if (order) {
        order->stage = LISTING;
        ask(s, env, order, ORDERS_JOURNAL,
            &(struct sim_operation){.function = SIM_READ_LIST, .key = asked->key});
    }
}

static void orders_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct orders *s = state;
    uint64_t paid;
    if (event->kind == SIM_EVENT_BOOT) {
        s->done.row_words = DONE_WORDS;
        payments_client_boot(&s->payments, env, (uint32_t)sim_setting(env, ORDERS_PAYMENTS),
                             sim_setting(env, ORDERS_IDEMPOTENCY) != 0);
    } else if (payments_client_event(&s->payments, env, event, &paid)) {
        if (paid != PAYMENTS_NOTHING && event->message_kind == PAYMENTS_DECLINED) {
            end(s, env, &s->orders[paid], SIM_ANSWER_FAILED);
        } else if (paid != PAYMENTS_NOTHING) {
            charged(s, env, &s->orders[paid]);
        }
    } else if (event->kind == SIM_EVENT_OPERATION) {
        asked_for(s, env, event->operation);
    } else if (event->kind == SIM_EVENT_ANSWER) {
        go_on(s, env, &s->orders[event->token], event);
    }
}

const struct sim_node_kind orders_kind = {
    .name = "orders",
    .summary =
        "An order service that calls a stock store, a payment provider and an order journal.",
    .state_bytes = sizeof(struct orders),
    .event = orders_event,
    .settings = settings,
    .setting_count = ORDERS_SETTING_COUNT,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .streams = true,
    .tells = tells,
    .tell_count = ORDERS_TELL_COUNT,
    .checks = orders_checks,
    .check_count = ORDERS_CHECK_COUNT,
    .protocols = (const struct sim_protocol *const[]){&payments_protocol, NULL},
    .replies = (const char *const[]){"charged", "declined", "refunded", NULL},
    .operations = operations,
    .operation_count = sizeof operations / sizeof *operations,
};
