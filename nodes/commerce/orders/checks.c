/* What customers and the shop rely on. The checks hear the order service and the payment
 * provider. */
#include "nodes/commerce/orders/orders.h"
#include "nodes/commerce/payments/payments.h"
#include "sim/check/checker.h"

#include <inttypes.h>

static bool is_charge(const struct sim_told *told)
{
    return told->kind == &payments_kind; /* Taken now, or remembered after a restart. */
}

static bool is_own(const struct sim_told *told, uint32_t tell)
{
    return told->kind == &orders_kind && told->tell == tell;
}

static void charged_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (!is_charge(told)) {
        return;
    }
    const uint64_t order = told->words[0];
    sim_checker_exercise(checker);
    if (told->words[2] > 1) {
        sim_checker_violate(checker, told->node, "order %" PRIu64 " was charged twice", order);
    }
}

static void oversold_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (!is_own(told, ORDERS_RESERVED)) {
        return;
    }
    const uint64_t item = told->words[1];
    const uint64_t sold = sim_checker_get(checker, item, 0) + told->words[2];
    const uint64_t items = (uint64_t)sim_checker_setting(checker, ORDERS_ITEMS);
    sim_checker_exercise(checker);
    if (sold > items) {
        sim_checker_violate(checker, told->node,
                            "%" PRIu64 " units of item %" PRIu64
                            " are sold, but the stock was %" PRIu64,
                            sold, item, items);
    }
    sim_checker_put(checker, item, 0, sold);
}

static void paid_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (is_charge(told)) {
        sim_checker_put(checker, told->words[0], 0, 1);
    } else if (is_own(told, ORDERS_CONFIRMED)) {
        sim_checker_exercise(checker);
        if (!sim_checker_get(checker, told->words[0], 0)) {
            sim_checker_violate(checker, told->node,
                                "order %" PRIu64 " is confirmed but was never charged",
                                told->words[0]);
        }
    }
}

const struct sim_check_kind orders_checks[ORDERS_CHECK_COUNT] = {
    {.name = "charged_once", .summary = "No order is charged twice.", .told = charged_told},
    {.name = "never_oversold",
     .summary = "No more units of an item are reserved than were in stock.",
     .told = oversold_told},
    {.name = "confirmed_is_paid",
     .summary = "An order that is confirmed has been charged.",
     .told = paid_told},
};
