/* The session service: stateless servers that keep shopping carts in any store with registers.
 *
 * A cart is a register with a bit for each item. Carts only grow, so the number of items is a
 * version. The customer's cookie has the newest version seen of each cart, and a server refuses to
 * use an older one (Terry et al. 1994). */
#include "nodes/store/rows.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"
#include "sim/token.h"

#include <inttypes.h>

#define CARTS 8
#define ITEMS 48
#define REQUESTS_MAX 128 /* A server refuses more at once. */

struct request {
    enum { FREE, READS, WRITES } step;
    struct sim_operation asked;
    uint64_t cookie[CARTS];
    uint64_t cart;
};

enum setting { STORE, COOKIE, COMPARE, SETTINGS };
static const struct sim_setting settings[SETTINGS] = {
    [STORE] = {.name = "store",
               .type = SIM_SETTING_GROUP,
               .standard = {-1, -1},
               .objects = 1U << SIM_OBJECT_REGISTER,
               .summary = "the group of the store that keeps the carts"},
    [COOKIE] = NODE_FLAG("version_cookie", 1,
                         "reject a cart that is older than the version in the customer's cookie"),
    [COMPARE] =
        NODE_FLAG("compare_and_set", 1, "a cart is written back only if it has not changed"),
};

enum operation { ADD_TO_CART = SIM_FUNCTION_OWN, VIEW_CART };
static const struct sim_operation_type operations[] = {
    {.name = "add_to_cart",
     .summary = "Put an item into a cart.",
     .key = {"cart", 1, CARTS},
     .value = {"item", 1, ITEMS},
     .result = "items",
     .object = SIM_OBJECT_COUNT},
    {.name = "view_cart",
     .summary = "Read the items of a cart, as a bit mask.",
     .key = {"cart", 1, CARTS},
     .result = "items",
     .reads = true,
     .object = SIM_OBJECT_COUNT},
};

static void call(struct request *requests, struct sim_env *env, struct request *r,
                 struct sim_operation what)
{
    r->step = what.function == SIM_READ ? READS : WRITES;
    what.key = r->asked.key;
    sim_call(env, (uint64_t)(r - requests), (uint32_t)sim_setting(env, STORE), &what,
             &(struct sim_patience){200 * SIM_MS, 10 * SIM_MS, 5}, &r->asked);
}

static void reply(struct sim_env *env, struct request *r, enum sim_answer answer)
{
    r->step = FREE;
    if (answer == SIM_ANSWER_OK) {
        r->cookie[r->asked.key % CARTS] = (uint64_t)__builtin_popcountll(r->cart);
    }
    sim_reply_token(env, r->cookie, CARTS);
    sim_reply(env, r->asked.client, r->asked.sequence, answer, r->cart);
}

static void loaded(struct request *requests, struct sim_env *env, struct request *r, uint64_t cart)
{
    r->cart =
        cart | (r->asked.function == ADD_TO_CART ? UINT64_C(1) << (r->asked.value - 1) % ITEMS : 0);
    if (sim_setting(env, COOKIE) &&
        (uint64_t)__builtin_popcountll(cart) < r->cookie[r->asked.key % CARTS]) {
        reply(env, r, SIM_ANSWER_REFUSED);
    } else if (r->cart == cart) {
        reply(env, r, SIM_ANSWER_OK);
    } else if (sim_setting(env, COMPARE)) {
        call(requests, env, r,
             (struct sim_operation){.function = SIM_CAS, .value = r->cart, .expected = cart});
    } else {
        call(requests, env, r, (struct sim_operation){.function = SIM_WRITE, .value = r->cart});
    }
}

static void answered(struct request *requests, struct sim_env *env, const struct sim_event *event)
{
    struct request *r = &requests[event->token];
    if (event->status == SIM_ANSWER_IN_DOUBT) {
        r->step = FREE; /* The customer times out and retries. */
    } else if (event->status != SIM_ANSWER_OK) {
        reply(env, r, SIM_ANSWER_REFUSED);
    } else if (r->step == WRITES) {
        reply(env, r, SIM_ANSWER_OK);
    } else {
        loaded(requests, env, r, event->size_bytes >= 8 ? sim_get64(event->data) : 0);
    }
}

static void accept(struct request *requests, struct sim_env *env, const struct sim_event *event)
{
    struct request request = {.asked = *event->operation};
    struct sim_token token;
    (void)sim_event_token(event, &token);
    memcpy(request.cookie, token.words, sizeof request.cookie);
    for (struct request *r = requests; r < requests + REQUESTS_MAX; r++) {
        if (r->step == FREE) {
            *r = request;
            call(requests, env, r, (struct sim_operation){.function = SIM_READ});
            return;
        }
    }
    reply(env, &request, SIM_ANSWER_REFUSED);
}

static void session_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_OPERATION) {
        accept(state, env, event);
    } else if (event->kind == SIM_EVENT_ANSWER) {
        answered(state, env, event);
    }
}

/* ---- Checks: they see only what customers see ---- */

static void check_session(void *state, struct sim_checker *c, const struct sim_history_row *row)
{
    const struct sim_operation *asked = &row->operation;
    const uint64_t seen = sim_checker_get(c, asked->client, asked->key);
    if (row->outcome != SIM_OUTCOME_OK) {
        return;
    }
    if (seen) {
        sim_checker_exercise(c);
    }
    if (seen & ~row->result) {
        sim_checker_violate(c, row->server,
                            "%s has added or seen item %d in cart %" PRIu64
                            ", and now the cart lacks it",
                            sim_checker_name(c, sim_session_node(asked->client)),
                            __builtin_ctzll(seen & ~row->result) + 1, asked->key);
    }
    sim_checker_put(c, asked->client, asked->key, seen | row->result);
}

/* Of any two versions of a cart, one must contain the other. The map has them by size. */
static void check_updates(void *state, struct sim_checker *c, const struct sim_history_row *row)
{
    const uint64_t cart = row->result;
    if (row->outcome != SIM_OUTCOME_OK || !cart) {
        return;
    }
    sim_checker_exercise(c);
    for (uint32_t size = 1; size <= ITEMS; size++) {
        const uint64_t other = sim_checker_get(c, row->operation.key, size);
        if ((other & ~cart) && (cart & ~other)) {
            sim_checker_violate(c, row->server,
                                "one version of cart %" PRIu64
                                " has item %d and another has item %d instead",
                                row->operation.key, __builtin_ctzll(other & ~cart) + 1,
                                __builtin_ctzll(cart & ~other) + 1);
        }
    }
    sim_checker_put(c, row->operation.key, (uint64_t)__builtin_popcountll(cart), cart);
}

static const struct sim_check_kind checks[] = {
    {.name = "session_reads_own_writes",
     .summary = "A cart has every item that the same customer has added or seen before.",
     .ended = check_session},
    {.name = "no_lost_cart_update",
     .summary = "No update of a cart overwrites another.",
     .ended = check_updates},
};

const struct sim_node_kind session_service_kind = {
    .name = "session_service",
    .summary = "Stateless servers that keep the customers' carts in a store.",
    .state_bytes = REQUESTS_MAX * sizeof(struct request),
    .event = session_event,
    .settings = settings,
    .setting_count = SETTINGS,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .operations = operations,
    .operation_count = sizeof operations / sizeof *operations,
    .session_tokens = true,
};
