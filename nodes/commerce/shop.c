/* The kind `shop`: its tables, and the dispatch of its events. */
#include "nodes/commerce/shop.h"

#include "nodes/kafka/config/review.h"

static const struct sim_setting settings[] = {
    KAFKA_CLIENT_SETTINGS_WITH(KAFKA_OPTIONAL_SERVERS),
    KAFKA_PRODUCER_SETTINGS(SHOP_PRODUCER),
    [SHOP_TOPIC] = NODE_TEXT(
        "topic", "the Kafka topic that gets confirmed orders, for a billing service to charge"),
    [SHOP_WAREHOUSES] = NODE_GROUP("warehouses", 0, NULL, "the group of the warehouses"),
    [SHOP_PAYMENTS] = NODE_GROUP("payments", 0, NULL, "the group of the payment provider"),
    [SHOP_PROTOCOL] =
        NODE_CHOICE("protocol", SHOP_SAGA, NODE_NAMES("saga", "two_phase_commit"),
                    "two-phase commit locks an item until the order is decided; a saga does not"),
    [SHOP_SPLIT] = NODE_COUNT("warehouses_per_order", 1, 1, STORE_NODES_MAX,
                              "number of warehouses from each of which an order takes its units"),
    [SHOP_TIMEOUT] = STORE_DURATION("timeout", 200,
                                    "timeout of a request to a warehouse or the payment provider"),
    [SHOP_ATTEMPTS] =
        NODE_COUNT("attempts", 3, 1, INT32_MAX,
                   "attempts of a reservation or a charge before the order is cancelled"),
    [SHOP_KEYS] = NODE_FLAG(
        "idempotency_keys", 1,
        "all attempts of a charge use the same idempotency key; otherwise each has a new one"),
    [SHOP_DEDUPLICATE] = NODE_FLAG(
        "deduplicate_orders", 1, "recognise a customer's retry; otherwise it becomes a new order"),
    [SHOP_LOG] = NODE_FLAG(
        "log", 1, "log each step before taking it, so that the order is finished after a restart"),
    [SHOP_COMPENSATION] = NODE_CHOICE(
        "compensation", PAYMENTS_UNDO_FENCED, NODE_NAMES("none", "blind", "checked", "fenced"),
        "how a saga compensates: blind undoes even a step that never happened; fenced also rejects "
        "a step that arrives late"),
    [SHOP_PUBLISH] =
        NODE_CHOICE("publish", SHOP_OUTBOX, NODE_NAMES("outbox", "after_commit", "before_commit"),
                    "how an order gets to Kafka: outbox saves the message with the order until "
                    "Kafka has it; the other values are dual writes"),
    [SHOP_SETTINGS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
};

static const struct sim_tell_info tells[] = {
    [SHOP_TELL_CONFIRMED] = {"confirmed", NODE_NAMES("order", "item", "units"), false},
    [SHOP_TELL_CANCELLED] = {"cancelled", NODE_NAMES("order", "item", "units"), false},
};

static const struct sim_operation_type buy = {
    .name = "buy",
    .summary =
        "Order 1 to 3 units of an item. The answer is 0 if it is sold out or the card is declined.",
    .key = {.name = "item"},
    .value = {.name = "count", .low = 1, .high = 3},
    .result = "order",
    .object = SIM_OBJECT_COUNT};

/* Shops share no database, so each customer belongs to one, if possible in the same zone. */
static uint32_t home_of(const struct store *s, uint32_t customer)
{
    for (uint32_t i = 0; i < s->size; i++) {
        const uint32_t node = sim_group_member(s->env, (customer + i) % s->size);
        if (sim_zone(s->env, node) == sim_zone(s->env, customer)) {
            return node;
        }
    }
    return sim_group_member(s->env, customer % s->size);
}

static void take_order(struct shop *shop, const struct sim_operation *asked)
{
    struct store *s = &shop->store;
    const uint32_t home = home_of(s, sim_session_node(asked->client));
    uint64_t number = (asked->client * UINT64_C(100000000) + asked->sequence) * SHOP_COPIES;
    if (home != sim_self(s->env)) {
        sim_reply(s->env, asked->client, asked->sequence, SIM_ANSWER_NOT_LEADER, home);
        return;
    }
    while (!sim_setting(s->env, SHOP_DEDUPLICATE) && store_find(&shop->orders, number) &&
           (number + 1) % SHOP_COPIES != 0) {
        number++;
    }
    struct shop_order *order = store_row(s, &shop->orders, number);
    if (order && order->sequence) {
        shop_reply(shop, order);
    } else if (order) {
        *order =
            (struct shop_order){.number = number,
                                .client = asked->client,
                                .sequence = asked->sequence,
                                .item = asked->key,
                                .count = asked->value,
                                .units = asked->value * (uint64_t)sim_setting(s->env, SHOP_SPLIT)};
        shop_begin(shop, order);
    }
}

static void receive(void *state, struct store_packet *message)
{
    struct shop *shop = state;
    struct shop_order *order = store_find(&shop->orders, store_take(message));
    const uint32_t place = message->from - store_member(&shop->store, SHOP_WAREHOUSES, 0);
    if (message->from == shop->store.self) {
        shop_logged(shop, order);
    } else if (place < STORE_NODES_MAX && message->kind == WAREHOUSE_VOTE) {
        shop_voted(shop, order, UINT64_C(1) << place, store_take(message) != WAREHOUSE_RELEASED);
    } else if (place < STORE_NODES_MAX) {
        shop_acknowledged(shop, order, UINT64_C(1) << place);
    }
}

static void provider_answered(struct shop *shop, const struct sim_event *event)
{
    struct shop_order *order = store_find(&shop->orders, sim_get64(event->data + 8));
    if (event->message_kind == PAYMENTS_REFUNDED) {
        shop_acknowledged(shop, order, SHOP_PROVIDER);
    } else {
        shop_voted(shop, order, SHOP_PROVIDER, event->message_kind == PAYMENTS_CHARGED);
    }
}

/* The relay removes an entry from the outbox only after Kafka has acknowledged it. */
static void relay(struct shop *shop, const struct sim_event *event)
{
    struct kafka_report report;
    (void)kafka_producer_event(&shop->producer, shop->store.env, event);
    while (kafka_producer_report(&shop->producer, shop->store.env, &report)) {
        for (size_t i = 0; i < report.count; i++) {
            struct shop_order *order =
                store_find(&shop->orders, sim_get64(report.values + 8 * i) >> SHOP_AMOUNT_BITS);
            if (order && report.error) {
                order->publishing = false;
            } else {
                shop_acknowledged(shop, order, SHOP_KAFKA);
            }
        }
    }
}

static void other(void *state, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_OPERATION) {
        take_order(state, event->operation);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == 0) {
        shop_retry(state);
    } else if (event->protocol == &payments_protocol &&
               event->size_bytes == PAYMENTS_ANSWER_BYTES) {
        provider_answered(state, event);
    } else if (shop_has_kafka(state)) {
        relay(state, event);
    }
}

static void init(void *state)
{
    struct shop *shop = state;
    shop->store.tables = &shop->orders;
    shop->store.protocol = &warehouse_protocol;
    shop->orders = STORE_TABLE(struct shop_order);
}

static void start(void *state)
{
    struct shop *shop = state;
    if (shop_has_kafka(shop)) {
        kafka_producer_boot(&shop->producer, shop->store.env, SHOP_PRODUCER, SHOP_TOPIC);
    }
    shop_recover(shop);
}

STORE_DEFINE_EVENT(shop_event, init, store_replay_rows, start, receive, other)

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_value *values = sim_group_node(plan, group)->settings;
    store_review(plan, group, review);
    store_review_kind(plan, group, review, SHOP_WAREHOUSES, &warehouse_kind);
    store_review_kind(plan, group, review, SHOP_PAYMENTS, &payments_kind);
    kafka_review_optional_client(plan, group, review);
    if (values[SHOP_SPLIT].low > plan->groups[values[SHOP_WAREHOUSES].low].node_count) {
        review->refuse(review, "warehouses_per_order", "expected at most the number of warehouses");
    }
}

const struct sim_node_kind shop_kind = {
    .name = "shop",
    .summary = "An order service with sagas, two-phase commit, idempotency keys and an outbox.",
    .state_bytes = sizeof(struct shop),
    .event = shop_event,
    .timer_names = NODE_NAMES("retry"),
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &(const struct sim_configuration){.version = "kafka.version",
                                                       .standard = kafka_standard,
                                                       .review = review},
    .streams = true,
    .hears_closing = true,
    .tells = tells,
    .tell_count = sizeof tells / sizeof *tells,
    .checks = shop_checks,
    .check_count = SHOP_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&warehouse_protocol, &payments_protocol,
                                                      &kafka_protocol, NULL},
    .replies = (const char *const[]){"vote", "done", "charged", "declined", "refunded", NULL},
    .operations = &buy,
    .operation_count = 1,
    .fails_when_unable = true,
    .stores_operations = true,
};
