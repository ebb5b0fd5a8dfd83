/* The payment service. For each poll of the shop's topic it
 *
 *     charges the orders -> writes a receipt for each -> commits the offsets
 *
 * With a transactional.id the last two steps are atomic. The charge is outside of Kafka, so a crash
 * or a rebalance repeats it in either case, and only the idempotency key makes it count once. */
#include "nodes/commerce/shop.h"
#include "nodes/kafka/apps/processor.h"

struct billing {
    struct kafka_processor processor;
    struct payments_client payments;
};

enum setting { PAYMENTS = KAFKA_PROCESSOR_SETTING_COUNT, KEYS, SETTINGS };
static const struct sim_setting settings[] = {
    KAFKA_PROCESSOR_SETTINGS,
    [PAYMENTS] = NODE_GROUP("payments", 0, &payments_protocol, "the group of the payment provider"),
    [KEYS] = NODE_FLAG(
        "idempotency_keys", 1,
        "use the order as the idempotency key of a charge; otherwise each attempt has a new key"),
    [SETTINGS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
    KAFKA_CONSUMER_MORE_SETTINGS,
};

static void billing_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct billing *b = state;
    struct kafka_processor *p = &b->processor;
    uint64_t token;
    if (event->kind == SIM_EVENT_BOOT) {
        payments_client_boot(&b->payments, env, (uint32_t)sim_setting(env, PAYMENTS),
                             sim_setting(env, KEYS) != 0);
    }
    (void)payments_client_event(&b->payments, env, event, &token);
    const bool polled = kafka_processor_event(p, env, event, b->payments.count > 0);
    for (uint32_t i = 0; polled && i < p->count; i++) {
        const uint64_t value = p->outputs[i].value;
        payments_charge(&b->payments, env, i, value >> SHOP_AMOUNT_BITS,
                        value % (1U << SHOP_AMOUNT_BITS));
    }
}

const struct sim_node_kind billing_kind = {
    .name = "billing",
    .summary = "A payment service that charges the orders in a Kafka topic and writes receipts.",
    .state_bytes = sizeof(struct billing),
    .event = billing_event,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &kafka_client_configuration,
    .streams = true,
    .hears_closing = true,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, &payments_protocol, NULL},
    .replies = KAFKA_REPLIES("charged", "declined", "refunded", NULL),
};
