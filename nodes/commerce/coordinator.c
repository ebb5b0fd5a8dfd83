/* The stages of an order; shop.h has the diagram. */
#include "nodes/commerce/shop.h"

#define RECORD_BYTES 200

static uint32_t setting(const struct shop *shop, enum shop_setting which)
{
    return (uint32_t)sim_setting(shop->store.env, which);
}

static bool is_decided(const struct shop_order *order)
{
    return order->stage >= SHOP_CONFIRMED;
}

/* ---- Requests ---- */

static void ask_warehouse(struct shop *shop, const struct shop_order *order, uint32_t place)
{
    const uint32_t message = order->stage == SHOP_CONFIRMED              ? WAREHOUSE_COMMIT
                             : order->stage == SHOP_CANCELLED            ? WAREHOUSE_RELEASE
                             : setting(shop, SHOP_PROTOCOL) == SHOP_SAGA ? WAREHOUSE_RESERVE
                                                                         : WAREHOUSE_PREPARE;
    STORE_PACKET(&shop->store, message, order->number, order->item, order->count,
                 setting(shop, SHOP_COMPENSATION));
    store_send(&shop->store, store_member(&shop->store, SHOP_WAREHOUSES, place));
}

static void ask_provider(struct shop *shop, const struct shop_order *order)
{
    struct sim_env *env = shop->store.env;
    const enum payments_message message = is_decided(order) ? PAYMENTS_REFUND : PAYMENTS_CHARGE;
    const struct payments_request request = {
        .key = payments_key(env, message, order->number, setting(shop, SHOP_KEYS)),
        .order = order->number,
        .amount = order->units * SHOP_UNIT_PRICE,
        .undo = setting(shop, SHOP_COMPENSATION)};
    payments_send(env, setting(shop, SHOP_PAYMENTS), message, &request);
}

static bool publish(struct shop *shop, const struct shop_order *order)
{
    return kafka_producer_send(&shop->producer, shop->store.env, 0, order->client,
                               order->number << SHOP_AMOUNT_BITS | order->units * SHOP_UNIT_PRICE,
                               RECORD_BYTES);
}

static void attempt(struct shop *shop, struct shop_order *order)
{
    const uint64_t timeout_ns = (uint64_t)sim_setting(shop->store.env, SHOP_TIMEOUT);
    for (uint32_t place = 0; place < STORE_NODES_MAX; place++) {
        if (order->awaited >> place & 1) {
            ask_warehouse(shop, order, place);
            if (!is_decided(order)) {
                break; /* All shops take their locks in the same order, to avoid deadlocks. */
            }
        }
    }
    if (order->awaited & SHOP_PROVIDER) {
        ask_provider(shop, order);
    }
    if ((order->awaited & SHOP_KAFKA) && !order->publishing) {
        order->publishing = publish(shop, order);
    }
    order->attempts++;
    order->due_ns = sim_monotonic_ns(shop->store.env) + timeout_ns;
    if (!shop->timer_runs) {
        shop->timer_runs = true;
        sim_timer_set(shop->store.env, 0, timeout_ns);
    }
}

/* ---- Stages ---- */

/* A confirmed order is in the database even without the log. */
static void save(struct shop *shop, const struct shop_order *order)
{
    struct shop_order row = *order;
    row.logging = row.publishing = row.attempts = row.due_ns = 0;
    if (setting(shop, SHOP_PUBLISH) != SHOP_OUTBOX) {
        row.awaited &= ~SHOP_KAFKA;
    }
    if (setting(shop, SHOP_LOG) || order->stage == SHOP_CONFIRMED) {
        store_save_row(&shop->store, 0, &row);
    }
}

static void enter(struct shop *shop, struct shop_order *order, enum shop_stage stage,
                  uint64_t awaited)
{
    order->stage = stage;
    order->awaited = awaited;
    order->involved |= awaited;
    order->logging = true;
    save(shop, order);
    STORE_PACKET(&shop->store, 0, order->number);
    store_send_durable(&shop->store, shop->store.self);
}

void shop_reply(struct shop *shop, const struct shop_order *order)
{
    if (is_decided(order) && !order->logging) {
        sim_reply(shop->store.env, (uint32_t)order->client, order->sequence,
                  order->gave_up ? SIM_ANSWER_FAILED : SIM_ANSWER_OK,
                  order->stage == SHOP_CONFIRMED ? order->number : 0);
    }
}

void shop_logged(struct shop *shop, struct shop_order *order)
{
    order->logging = false;
    order->attempts = 0;
    if (is_decided(order)) {
        sim_tell(shop->store.env,
                 order->stage == SHOP_CONFIRMED ? SHOP_TELL_CONFIRMED : SHOP_TELL_CANCELLED,
                 (uint64_t[]){order->number, order->item, order->units}, 3);
    }
    shop_reply(shop, order);
    attempt(shop, order);
}

static void cancel(struct shop *shop, struct shop_order *order, bool gave_up)
{
    order->gave_up = gave_up;
    enter(shop, order, SHOP_CANCELLED,
          setting(shop, SHOP_COMPENSATION) == PAYMENTS_UNDO_NONE ? 0 : order->involved);
}

static void confirm(struct shop *shop, struct shop_order *order)
{
    const bool publishes = shop_has_kafka(shop) && !order->publishing;
    enter(shop, order, SHOP_CONFIRMED,
          (order->involved & ~SHOP_PROVIDER) | (publishes ? SHOP_KAFKA : 0));
}

/* A warehouse that is not in `excluded`, if possible in the shop's zone, as a bit; 0: none. */
static uint64_t choose_warehouse(const struct shop *shop, uint64_t order, uint64_t excluded)
{
    const struct sim_env *env = shop->store.env;
    const uint32_t group = setting(shop, SHOP_WAREHOUSES);
    const uint32_t size = sim_group_size_of(env, group);
    uint64_t chosen = 0;
    for (uint32_t i = 0; i < size; i++) {
        const uint32_t place = (uint32_t)((order / SHOP_COPIES + i) % size);
        const bool near =
            sim_zone(env, sim_group_member_of(env, group, place)) == sim_zone(env, sim_self(env));
        if (!(excluded >> place & 1) && (near || !chosen)) {
            chosen = UINT64_C(1) << place;
        }
    }
    return chosen;
}

static void reserve(struct shop *shop, struct shop_order *order)
{
    uint64_t added = 0;
    while (store_count((uint32_t)(order->involved | added)) * order->count < order->units) {
        const uint64_t next =
            choose_warehouse(shop, order->number, order->involved | order->refused | added);
        if (!next) {
            cancel(shop, order, false); /* Sold out. */
            return;
        }
        added |= next;
    }
    enter(shop, order, SHOP_RESERVING, order->awaited | added);
}

void shop_begin(struct shop *shop, struct shop_order *order)
{
    if (shop_has_kafka(shop) && setting(shop, SHOP_PUBLISH) == SHOP_BEFORE_COMMIT) {
        order->publishing = publish(shop, order);
    }
    reserve(shop, order);
}

/* ---- Answers, timeouts and restarts ---- */

static bool awaits(const struct shop_order *order, uint64_t party)
{
    return order && !order->logging && (order->awaited & party);
}

void shop_voted(struct shop *shop, struct shop_order *order, uint64_t party, bool yes)
{
    if (!awaits(order, party) || is_decided(order)) {
        return;
    }
    order->awaited &= ~party;
    order->refused |= yes ? 0 : party;
    order->involved &= ~order->refused;
    if (!yes && party == SHOP_PROVIDER) {
        cancel(shop, order, false);
    } else if (!yes) {
        reserve(shop, order);
    } else if (order->awaited) {
        order->attempts = 0;
        attempt(shop, order);
    } else if (order->stage == SHOP_RESERVING && !shop_has_kafka(shop)) {
        enter(shop, order, SHOP_CHARGING, SHOP_PROVIDER);
    } else {
        confirm(shop, order);
    }
}

void shop_acknowledged(struct shop *shop, struct shop_order *order, uint64_t party)
{
    if (awaits(order, party) && is_decided(order)) {
        order->awaited &= ~party;
        if (!order->awaited) {
            save(shop, order);
        }
    }
}

void shop_retry(struct shop *shop)
{
    const uint64_t now_ns = sim_monotonic_ns(shop->store.env);
    uint64_t next_ns = SIM_NEVER;
    struct shop_order *order;
    for (uint32_t i = shop->first_open; (order = store_row_at(&shop->orders, i)); i++) {
        shop->first_open += i == shop->first_open && !order->awaited;
        if (!order->awaited || order->logging) {
            continue;
        }
        if (order->due_ns <= now_ns) {
            if (!is_decided(order) && order->attempts >= setting(shop, SHOP_ATTEMPTS)) {
                cancel(shop, order, true);
                continue;
            }
            attempt(shop, order);
        }
        next_ns = sim_min(next_ns, order->due_ns);
    }
    shop->timer_runs = next_ns != SIM_NEVER;
    if (shop->timer_runs) {
        sim_timer_set(shop->store.env, 0, next_ns - now_ns);
    }
}

/* A saga repeats its last step. A two-phase commit without a logged decision aborts. */
void shop_recover(struct shop *shop)
{
    struct shop_order *order;
    for (uint32_t i = 0; (order = store_row_at(&shop->orders, i)); i++) {
        if (!is_decided(order) && setting(shop, SHOP_PROTOCOL) == SHOP_TWO_PHASE_COMMIT) {
            cancel(shop, order, true);
        } else if (order->awaited) {
            shop_logged(shop, order);
        }
    }
}
