#include "nodes/commerce/warehouse.h"

#include "nodes/commerce/payments/payments.h"
#include "sim/drawing.h"

#define POOL_KEYS 1000 /* Lower keys of the store are left to other services. */

enum table { RESERVATIONS, SHELVES, TABLES };

struct shelf {
    uint64_t item;
    uint64_t received; /* Units from the pool or from releases, besides the share of the escrow. */
    uint64_t taken;
    uint64_t lock; /* The prepared order; 0: none. */
    uint64_t locked_ns;
};

struct warehouse {
    struct store store;
    struct kv_table tables[TABLES];
    struct kv_table draws; /* struct draw */
};

/* An attempt to get an order's units from the pool in the store. */
enum { IDLE, READS, UPDATES };
struct draw {
    uint64_t order;
    uint64_t step;
};

enum stock { ESCROW, COMPARE_AND_SET, READ_THEN_WRITE, COUNTER };
enum in_doubt { WAIT, ASK_PEERS, ABORT };
enum setting { UNITS, STOCK, POOL, IN_DOUBT, PATIENCE, SETTINGS };
static const struct sim_setting settings[SETTINGS] = {
    [UNITS] = NODE_COUNT("units", 1000000, 0, INT32_MAX,
                         "units of each item, in all warehouses together"),
    [STOCK] = NODE_CHOICE("stock", ESCROW,
                          NODE_NAMES("escrow", "compare_and_set", "read_then_write", "counter"),
                          "how warehouses share the stock: with escrow each owns an equal part; "
                          "the other values take units from a common pool"),
    [POOL] = NODE_GROUP("store", -1, NULL,
                        "the group of the store that counts the units taken from the pool"),
    [IN_DOUBT] = NODE_CHOICE("in_doubt", WAIT, NODE_NAMES("wait", "ask_peers", "abort"),
                             "what a prepared warehouse does when the decision is overdue"),
    [PATIENCE] = STORE_DURATION(
        "patience", 500, "time after which a prepared warehouse considers the decision overdue"),
};

static const uint32_t pool_updates[] = {
    [COMPARE_AND_SET] = SIM_CAS, [READ_THEN_WRITE] = SIM_WRITE, [COUNTER] = SIM_INCREMENT};

const struct sim_protocol warehouse_protocol = {
    "warehouse", NODE_NAMES("reserve", "prepare", "commit", "release", "vote", "done", "inquire")};

const struct kv_table *warehouse_reservations(const void *state)
{
    return &((const struct warehouse *)state)->tables[RESERVATIONS];
}

/* ---- Reserving ---- */

/* The first message about an order creates the shelf of its item. */
static struct shelf *shelf_of(struct warehouse *w, const struct warehouse_reservation *r)
{
    return store_find(&w->tables[SHELVES], r->item);
}

static void save(struct warehouse *w, const struct warehouse_reservation *r)
{
    store_begin(&w->store, 0);
    store_put_row(&w->store, RESERVATIONS, r);
    store_put_row(&w->store, SHELVES, shelf_of(w, r));
    store_append(&w->store);
}

static void answer(struct warehouse *w, const struct warehouse_reservation *r, uint32_t message)
{
    STORE_PACKET(&w->store, message, r->order, r->state);
    store_send_durable(&w->store, (uint32_t)r->shop);
}

static void vote(struct warehouse *w, struct warehouse_reservation *r, bool yes)
{
    struct shelf *shelf = shelf_of(w, r);
    r->state = yes ? WAREHOUSE_HELD : WAREHOUSE_RELEASED;
    shelf->taken += yes ? r->count : 0;
    if (yes && r->locks) {
        shelf->lock = r->order;
        shelf->locked_ns = sim_monotonic_ns(w->store.env);
        sim_tell(w->store.env, WAREHOUSE_LOCKED, (uint64_t[]){r->order, r->item}, 2);
    }
    save(w, r);
    answer(w, r, WAREHOUSE_VOTE);
}

static void call_pool(struct warehouse *w, struct draw *draw, const struct sim_operation *what)
{
    draw->step = sim_function_reads(what->function) ? READS : UPDATES;
    sim_call(w->store.env, draw->order, (uint32_t)sim_setting(w->store.env, POOL), what,
             &(struct sim_patience){200 * SIM_MS, 10 * SIM_MS, 5}, NULL);
}

static void reserve(struct warehouse *w, struct warehouse_reservation *r)
{
    struct store *s = &w->store;
    const struct shelf *shelf = shelf_of(w, r);
    const int64_t stock = sim_setting(s->env, STOCK);
    const uint64_t share =
        stock == ESCROW ? ((uint64_t)sim_setting(s->env, UNITS) + s->size - 1 - s->self) / s->size
                        : 0;
    const bool enough = shelf->taken + r->count <= share + shelf->received;
    r->waits = r->state == WAREHOUSE_UNKNOWN && shelf->lock;
    if (r->waits) {
        return;
    }
    if (r->state != WAREHOUSE_UNKNOWN) {
        answer(w, r, WAREHOUSE_VOTE);
    } else if (enough || stock == ESCROW) {
        vote(w, r, enough);
    } else {
        struct draw *draw = store_row(s, &w->draws, r->order);
        if (draw && draw->step == IDLE) {
            call_pool(
                w, draw,
                &(struct sim_operation){.function = stock == COUNTER ? SIM_READ_COUNTER : SIM_READ,
                                        .key = POOL_KEYS + r->item});
        }
    }
}

/* An update with an unknown outcome yields no units, so the shop may sell less than it has. */
static void pool_answered(struct warehouse *w, const struct sim_event *event)
{
    struct warehouse_reservation *r = store_find(&w->tables[RESERVATIONS], event->token);
    struct draw *draw = store_find(&w->draws, event->token);
    const int64_t stock = sim_setting(w->store.env, STOCK);
    const bool done = event->status == SIM_ANSWER_OK;
    const bool updated = done && draw->step == UPDATES;
    const uint64_t drawn = event->size_bytes >= 8 ? sim_get64(event->data) : 0;
    draw->step = IDLE;
    if (updated) {
        shelf_of(w, r)->received += r->count;
        save(w, r);
    }
    if (r->state != WAREHOUSE_UNKNOWN) {
        return;
    }
    if (updated || event->status == SIM_ANSWER_FAILED) {
        reserve(w, r);
    } else if (done && drawn + r->count > (uint64_t)sim_setting(w->store.env, UNITS)) {
        vote(w, r, false);
    } else if (done) {
        call_pool(w, draw,
                  &(struct sim_operation){.function = pool_updates[stock],
                                          .key = POOL_KEYS + r->item,
                                          .value = r->count + (stock == COUNTER ? 0 : drawn),
                                          .expected = stock == COMPARE_AND_SET ? drawn : 0});
    }
}

/* ---- Decisions ---- */

static void decide(struct warehouse *w, struct warehouse_reservation *r, bool commit, uint64_t undo)
{
    struct shelf *shelf = shelf_of(w, r);
    const bool held = r->state == WAREHOUSE_HELD;
    const bool unlocks = shelf->lock == r->order;
    if (!commit && (held || undo == PAYMENTS_UNDO_BLIND)) {
        shelf->received += r->count;
    }
    if (held || (!commit && r->state == WAREHOUSE_UNKNOWN && undo == PAYMENTS_UNDO_FENCED)) {
        r->state = commit ? WAREHOUSE_SOLD : WAREHOUSE_RELEASED;
    }
    if (unlocks) {
        shelf->lock = 0;
        sim_tell(w->store.env, WAREHOUSE_UNLOCKED, (uint64_t[]){r->order, r->item}, 2);
    }
    r->waits = false;
    save(w, r);
    for (uint32_t i = 0; unlocks && !shelf->lock && i < w->tables[RESERVATIONS].count; i++) {
        struct warehouse_reservation *next = store_row_at(&w->tables[RESERVATIONS], i);
        if (next->waits && next->item == r->item) {
            reserve(w, next);
        }
    }
}

/* The termination protocol of two-phase commit (Bernstein, Hadzilacos and Goodman 1987, 7.4). */
static void watch_locks(void *state)
{
    struct warehouse *w = state;
    struct store *s = &w->store;
    const uint64_t patience_ns = (uint64_t)sim_setting(s->env, PATIENCE);
    const struct shelf *shelf;
    if (sim_setting(s->env, IN_DOUBT) == WAIT) {
        return;
    }
    for (uint32_t i = 0; (shelf = store_row_at(&w->tables[SHELVES], i)); i++) {
        if (!shelf->lock || sim_monotonic_ns(s->env) - shelf->locked_ns < patience_ns) {
            continue;
        }
        if (sim_setting(s->env, IN_DOUBT) == ABORT) {
            decide(w, store_find(&w->tables[RESERVATIONS], shelf->lock), false,
                   PAYMENTS_UNDO_FENCED);
        } else {
            STORE_PACKET(s, WAREHOUSE_INQUIRE, shelf->lock);
            store_send(s, STORE_PEERS);
        }
    }
    sim_timer_set(s->env, 0, patience_ns / 4);
}

/* ---- Events ---- */

static void receive(void *state, struct store_packet *message)
{
    struct warehouse *w = state;
    struct store *s = &w->store;
    struct warehouse_reservation *r = store_row(s, &w->tables[RESERVATIONS], store_take(message));
    if (r && message->kind == WAREHOUSE_INQUIRE && r->decision) {
        STORE_PACKET(s, (uint32_t)r->decision, r->order, r->item, r->count, PAYMENTS_UNDO_FENCED);
        store_send(s, message->from);
    }
    if (!r || message->kind > WAREHOUSE_RELEASE) {
        return;
    }
    r->item = store_take(message);
    r->count = store_take(message);
    r->shop = message->from >= STORE_OUTSIDE ? message->from : r->shop;
    if (!store_row(s, &w->tables[SHELVES], r->item)) {
        return;
    }
    if (message->kind < WAREHOUSE_COMMIT) {
        r->locks = message->kind == WAREHOUSE_PREPARE;
        reserve(w, r);
    } else {
        r->decision = message->kind;
        decide(w, r, message->kind == WAREHOUSE_COMMIT, store_take(message));
        answer(w, r, WAREHOUSE_DONE);
    }
}

static void other(void *state, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_ANSWER) {
        pool_answered(state, event);
    } else if (event->kind == SIM_EVENT_TIMER || event->kind == SIM_EVENT_CONFIGURE) {
        watch_locks(state);
    }
}

static void init(void *state)
{
    struct warehouse *w = state;
    w->store.tables = w->tables;
    w->store.protocol = &warehouse_protocol;
    w->tables[RESERVATIONS] = STORE_TABLE(struct warehouse_reservation);
    w->tables[SHELVES] = STORE_TABLE(struct shelf);
    w->draws = STORE_TABLE(struct draw);
}

STORE_DEFINE_EVENT(warehouse_event, init, store_replay_rows, watch_locks, receive, other)

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_value *values = sim_group_node(plan, group)->settings;
    const uint32_t object = sim_function_object(pool_updates[values[STOCK].low]);
    store_review(plan, group, review);
    if (values[STOCK].low != ESCROW &&
        (values[POOL].low < 0 ||
         !sim_kind_keeps(sim_group_node(plan, (uint32_t)values[POOL].low)->kind, 1U << object))) {
        review->refuse(review, "stock",
                       "a common pool needs \"store\": a group that keeps registers, or counters "
                       "for \"counter\"");
    }
}

static const struct sim_tell_info tells[] = {
    [WAREHOUSE_LOCKED] = {"locked", NODE_NAMES("order", "item"), false},
    [WAREHOUSE_UNLOCKED] = {"unlocked", NODE_NAMES("order", "item"), false},
};

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct kv_table *table = warehouse_reservations(state);
    out[0] = (struct sim_drawn_field){.name = "units sold", .count = 1};
    for (uint32_t i = 0; i < table->count; i++) {
        const struct warehouse_reservation *r = (const void *)kv_table_row(table, i);
        out[0].numbers[0] += r->state == WAREHOUSE_SOLD ? r->count : 0;
    }
}

const struct sim_node_kind warehouse_kind = {
    .name = "warehouse",
    .summary = "The inventory of a shop: a participant of its sagas or two-phase commits.",
    .state_bytes = sizeof(struct warehouse),
    .event = warehouse_event,
    .objects = SIM_NO_OBJECTS,
    .timer_names = NODE_NAMES("watch_locks"),
    .settings = settings,
    .setting_count = SETTINGS,
    .configuration = &(const struct sim_configuration){.review = review},
    .tells = tells,
    .tell_count = sizeof tells / sizeof *tells,
    .protocols = (const struct sim_protocol *const[]){&warehouse_protocol, NULL},
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
};
