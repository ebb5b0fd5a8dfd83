/* The invariants of a shop. Two hold at all times. The others are audits: after healing they
 * compare the books of the shops, the warehouses and the provider, order by order. */
#include "nodes/commerce/shop.h"
#include "sim/base/text.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"

#include <inttypes.h>

/* ---- At all times ---- */

enum { BY_ORDER, BY_REQUEST, BY_ITEM, BY_FIGURE }; /* Parts of a check's map. */

static uint64_t add(struct sim_checker *c, uint32_t part, uint64_t key, uint64_t amount)
{
    const uint64_t sum = sim_checker_get(c, part, key) + amount;
    sim_checker_put(c, part, key, sum);
    return sum;
}

static void count(struct sim_checker *c, uint32_t figure, uint64_t amount)
{
    sim_checker_figure(c, figure, add(c, BY_FIGURE, figure, amount));
}

static void count_charges(void *state, struct sim_checker *c, const struct sim_told *told)
{
    if (told->kind != &payments_kind) {
        return;
    }
    const uint64_t order = told->words[0];
    while (sim_checker_get(c, BY_ORDER, order) < told->words[2]) {
        sim_checker_exercise(c);
        add(c, BY_ORDER, order, 1);
        count(c, 0, 1);
        if (add(c, BY_REQUEST, order / SHOP_COPIES, 1) > 1) {
            count(c, 1, 1);
            sim_checker_violate(
                c, told->node,
                "the customer of order %" PRIu64 " is charged twice for one purchase", order);
        }
    }
}

static void count_sales(void *state, struct sim_checker *c, const struct sim_told *told)
{
    if (told->kind != &shop_kind || told->tell != SHOP_TELL_CONFIRMED ||
        add(c, BY_ORDER, told->words[0], 1) > 1) {
        return;
    }
    const uint64_t stocked = (uint64_t)sim_checker_setting_named(c, "units", 0);
    const uint64_t sold = add(c, BY_ITEM, told->words[1], told->words[2]);
    sim_checker_exercise(c);
    count(c, 0, told->words[2]);
    if (sold > stocked) {
        count(c, 1, sim_min(told->words[2], sold - stocked));
        sim_checker_violate(c, told->node,
                            "%" PRIu64 " units of item %" PRIu64
                            " are sold, but the stock was %" PRIu64,
                            sold, told->words[1], stocked);
    }
}

/* ---- The books ---- */

enum party { SHOPS, WAREHOUSES, PROVIDERS, PARTIES };

struct books {
    const struct kv_table *tables[PARTIES * STORE_NODES_MAX];
    enum party parties[PARTIES * STORE_NODES_MAX];
    uint32_t count;
};

struct entry {      /* What all books say about one order. */
    uint64_t units; /* 0 unless it is confirmed. */
    uint64_t held;
    uint64_t sold;
    uint64_t charged;
    uint64_t refunded;
    bool promised; /* The customer has the confirmation. */
    bool open;     /* A shop still works on it. */
};

/* False if a node is down or has not read its journal yet. */
static bool open_books(const struct sim_checker *c, struct books *books)
{
    books->count = 0;
    for (enum party party = SHOPS; party < PARTIES; party++) {
        const uint32_t group =
            (uint32_t)sim_checker_setting(c, party == WAREHOUSES ? SHOP_WAREHOUSES : SHOP_PAYMENTS);
        const uint32_t size =
            party == SHOPS ? sim_checker_nodes(c) : sim_checker_nodes_of(c, group);
        const uint32_t first =
            party == SHOPS ? sim_checker_node(c, 0) : sim_checker_node_of(c, group, 0);
        for (uint32_t i = 0; i < size; i++) {
            const void *state = sim_checker_state(c, first + i);
            if (!state || !((const struct store *)state)->started) {
                return false;
            }
            books->parties[books->count] = party;
            books->tables[books->count++] = party == SHOPS ? &((const struct shop *)state)->orders
                                            : party == WAREHOUSES ? warehouse_reservations(state)
                                                                  : payments_accounts(state);
        }
    }
    return true;
}

static struct entry look_up(const struct sim_checker *c, const struct books *books, uint64_t number)
{
    struct entry e = {.promised = sim_checker_get(c, BY_ORDER, number) > 0};
    for (uint32_t i = 0; i < books->count; i++) {
        const void *row = store_find(books->tables[i], number);
        if (row && books->parties[i] == SHOPS) {
            const struct shop_order *order = row;
            e.units += order->stage == SHOP_CONFIRMED ? order->units : 0;
            e.open |= order->awaited != 0;
        } else if (row && books->parties[i] == WAREHOUSES) {
            const struct warehouse_reservation *r = row;
            e.held += r->state == WAREHOUSE_HELD ? r->count : 0;
            e.sold += r->state == WAREHOUSE_SOLD ? r->count : 0;
        } else if (row) {
            const struct payments_account *account = row;
            e.charged += account->charged;
            e.refunded += account->refunded;
        }
    }
    return e;
}

/* ---- Rules: each returns what is wrong with an order, or NULL ---- */

typedef const char *rule_fn(const struct entry *e);

static const char *money_rule(const struct entry *e)
{
    const uint64_t due = e->units * SHOP_UNIT_PRICE + e->refunded;
    return e->refunded > e->charged ? "has a larger refund than charge"
           : e->charged < due       ? "is confirmed but not paid"
           : e->charged > due       ? "has cost the customer more than the goods are worth"
                                    : NULL;
}

static const char *order_rule(const struct entry *e)
{
    return e->units > 0  ? NULL
           : e->promised ? "was confirmed to the customer, but the shop has no record of it"
           : e->charged > e->refunded ? "is charged, but neither confirmed nor refunded"
                                      : NULL;
}

static const char *reservation_rule(const struct entry *e)
{
    return e->held > 0 ? "still holds a reservation" : NULL;
}

static const char *atomicity_rule(const struct entry *e)
{
    return e->sold > e->units || e->sold + e->held < e->units
               ? "is committed by one participant and aborted by another"
               : NULL;
}

static const char *any_rule(const struct entry *e)
{
    return e->open || money_rule(e) || reservation_rule(e) ? "is not settled" : NULL;
}

/* ---- Audits ---- */

/* Have the nodes been healed? The audits share this flag, because the kernel asks only the first
 * check that waits. */
static bool *healed(const struct sim_checker *c)
{
    void *state = NULL;
    (void)sim_checker_find(c, "money_conserved", &state);
    return state;
}

/* The first order of any book that breaks the rule; 0: none. */
static uint64_t find_breach(const struct sim_checker *c, const struct books *books, rule_fn *rule)
{
    for (uint32_t i = 0; i < books->count; i++) {
        const uint64_t *number;
        for (uint32_t k = 0; (number = store_row_at(books->tables[i], k)); k++) {
            const struct entry e = look_up(c, books, *number);
            if (rule(&e)) {
                return *number;
            }
        }
    }
    return 0;
}

static uint32_t await_books(void *state, struct sim_checker *c, uint32_t node)
{
    struct books books;
    *healed(c) = true;
    return open_books(c, &books) && !find_breach(c, &books, any_rule) ? SIM_NOBODY : SIM_ASK_LATER;
}

/* Without healing, open orders prove nothing, and the verdict is vacuous. */
static void audit(struct sim_checker *c, rule_fn *rule)
{
    struct books books;
    if (!*healed(c) || !open_books(c, &books)) {
        return;
    }
    for (uint32_t i = 0; i < books.count; i++) {
        for (uint32_t k = 0; books.parties[i] == SHOPS && k < books.tables[i]->count; k++) {
            sim_checker_exercise(c);
        }
    }
    const uint64_t number = find_breach(c, &books, rule);
    if (number) {
        const struct entry e = look_up(c, &books, number);
        sim_checker_violate(c, SIM_NOBODY,
                            "after healing, order %" PRIu64 " %s: charged %" PRIu64
                            ", refunded %" PRIu64 "; units confirmed %" PRIu64 ", held %" PRIu64
                            ", sold %" PRIu64,
                            number, rule(&e), e.charged, e.refunded, e.units, e.held, e.sold);
    }
}

static void audit_money(void *state, struct sim_checker *c)
{
    audit(c, money_rule);
}

static void audit_orders(void *state, struct sim_checker *c)
{
    audit(c, order_rule);
    struct books books;
    if (!*healed(c) || !open_books(c, &books)) {
        return;
    }
    /* The audit cannot see an order that is in no book at all. */
    uint64_t missing = sim_checker_get(c, BY_FIGURE, 0);
    for (uint32_t i = 0; i < books.count && books.parties[i] == SHOPS; i++) {
        const uint64_t *number;
        for (uint32_t k = 0; (number = store_row_at(books.tables[i], k)); k++) {
            missing -= missing > 0 && sim_checker_get(c, BY_ORDER, *number) > 0;
        }
    }
    if (missing > 0 && !find_breach(c, &books, order_rule)) {
        sim_checker_violate(c, SIM_NOBODY,
                            "after healing, no book has %" PRIu64 " confirmed order%s", missing,
                            SIM_PLURAL(missing));
    }
}

static void audit_reservations(void *state, struct sim_checker *c)
{
    audit(c, reservation_rule);
}

static void audit_atomicity(void *state, struct sim_checker *c)
{
    audit(c, atomicity_rule);
}

static void note_promise(void *state, struct sim_checker *c, const struct sim_history_row *row)
{
    if (row->outcome == SIM_OUTCOME_OK && row->result && add(c, BY_ORDER, row->result, 1) == 1) {
        add(c, BY_FIGURE, 0, 1);
    }
}

static void time_locks(void *state, struct sim_checker *c, const struct sim_told *told)
{
    uint64_t *longest_ns = state;
    const uint64_t now_ns = sim_checker_now_ns(c);
    if (told->kind == &warehouse_kind && told->tell == WAREHOUSE_LOCKED) {
        sim_checker_put(c, told->words[0], told->node, now_ns);
    } else if (told->kind == &warehouse_kind) {
        *longest_ns = sim_max(*longest_ns, now_ns - sim_checker_get(c, told->words[0], told->node));
        sim_checker_figure(c, 0, *longest_ns);
    }
}

static const struct sim_figure charge_figures[] = {
    {"charges", "Charges that the provider has made."},
    {"double_charges", "Charges after the first one of a purchase."},
};
static const struct sim_figure sale_figures[] = {
    {"units_sold", "Units in confirmed orders."},
    {"units_oversold", "Units sold beyond the stock."},
};
static const struct sim_figure lock_figure = {
    "lock_time_max", "The longest time for which an item was locked.", .is_time = true};

#define AUDIT(function) .asks = await_books, .finish = function

const struct sim_check_kind shop_checks[SHOP_CHECKS] = {
    {.name = "no_double_charge",
     .summary = "One purchase causes at most one charge, however often it is retried.",
     .told = count_charges,
     .figures = charge_figures,
     .figure_count = 2},
    {.name = "not_oversold",
     .summary = "Confirmed orders never exceed the stock of all warehouses together.",
     .told = count_sales,
     .figures = sale_figures,
     .figure_count = 2},
    {.name = "money_conserved",
     .summary = "After healing, customers have paid the price of each confirmed order, and nothing "
                "for any other.",
     .state_bytes = sizeof(bool),
     AUDIT(audit_money)},
    {.name = "no_lost_order",
     .summary = "After healing, each charged order is confirmed or refunded, and each confirmation "
                "has its order.",
     .ended = note_promise,
     AUDIT(audit_orders)},
    {.name = "no_hanging_reservation",
     .summary = "After healing, no warehouse holds units for an order.",
     AUDIT(audit_reservations)},
    {.name = "atomic_commit",
     .summary = "The shop and the warehouses of an order reach the same outcome.",
     .state_bytes = sizeof(uint64_t),
     .told = time_locks,
     .figures = &lock_figure,
     .figure_count = 1,
     AUDIT(audit_atomicity)},
};
