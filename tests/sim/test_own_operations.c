/* Operations of a kind's own: each is one row of a table, which scenarios, workloads, recordings
 * and exports use. The kind here is a shop. */
#include "reports/reading/show.h"
#include "scenarios/src/write/write.h"
#include "tests/support/exported.h"

enum { PLACE_ORDER = SIM_FUNCTION_OWN, ORDERS_OF, CLOSE };
static const struct sim_operation_type operations[] = {
    {"place_order", "Places an order.", .key = {"customer", 1, 9}, .value = {"item", 10, 19},
     .expected = {"pieces", 0, 3}, .result = "number"},
    {"orders_of", "Reads the orders of a customer.", .key = {"customer", 1, 9}, .result = "numbers",
     .reads = true, .list = true},
    {"close", "Closes the shop.", .value = {"reason"}},
};

struct shop {
    uint64_t orders[10][200];
    uint32_t counts[10];
    uint64_t last;
    uint64_t reason; /* Why it is closed. */
};

static void shop_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct shop *shop = state;
    const struct sim_operation *o = event->operation;
    if (event->kind != SIM_EVENT_OPERATION) {
        return;
    }
    switch (o->function) {
    case PLACE_ORDER:
        cr_assert(o->key >= 1 && o->key <= 9 && o->value >= 10 && o->value <= 19 &&
                  o->expected <= 3);
        shop->last++;
        if (shop->counts[o->key] < 200) {
            shop->orders[o->key][shop->counts[o->key]++] = shop->last;
        }
        sim_reply(env, o->client, o->sequence, SIM_ANSWER_OK, shop->last);
        break;
    case ORDERS_OF:
        sim_reply_words(env, o->client, o->sequence, SIM_ANSWER_OK, shop->orders[o->key],
                        shop->counts[o->key]);
        break;
    default:
        cr_assert_eq(o->function, CLOSE);
        shop->reason = o->value;
        sim_reply(env, o->client, o->sequence, SIM_ANSWER_OK, 0);
    }
}

static const char *const message_names[] = {NULL};
static const struct sim_node_kind shop_kind = {.name = "kiosk",
                                               .summary = "Sells.",
                                               .state_bytes = sizeof(struct shop),
                                               .event = shop_event,
                                               .message_names = message_names,
                                               .operations = operations,
                                               .operation_count = 3};

static void open_shop(void)
{
    cr_assert(node_registry_add(&shop_kind));
}

TestSuite(own_operations, .init = open_shop);

#define SHOP                                                                                       \
    "{\"title\": \"t\", \"why\": \"w\", \"duration\": \"2s\", \"nodes\": [{\"kind\": \"kiosk\", "  \
    "\"name\": \"s\"}, {\"kind\": \"raft\", \"name\": \"n\", \"count\": 3}], \"clients\": "        \
    "[{\"target\": \"s\", \"count\": 2, "
#define SCRIPT                                                                                     \
    "\"script\": [{\"at\": \"1s\", \"place_order\": {\"customer\": 3, \"pieces\": 0, \"item\": "   \
    "12}}, {\"at\": \"1.1s\", \"orders_of\": {\"customer\": 3}}, {\"at\": \"1.2s\", \"close\": "   \
    "{}}]"

/* Each operation has a weight; without weights all are equally frequent. */
Test(own_operations, have_weights)
{
    record(SHOP "\"operations\": {\"place_order\": 3, \"orders_of\": 1}}, {\"name\": \"other\", "
                "\"target\": \"n\"}]}",
           1, RECORDING_TRACE);
    size_t count;
    size_t seen[SIM_FUNCTIONS_MAX] = {0};
    const struct sim_history_row *rows = sim_world_history(world, &count);
    for (size_t i = 0; i < count; i++) {
        uint32_t words;
        cr_expect_eq(rows[i].outcome, SIM_OUTCOME_OK);
        cr_expect_eq(sim_history_read(&rows[i], 0, &words) != NULL,
                     rows[i].operation.function != SIM_WRITE);
        seen[rows[i].operation.function]++;
    }
    cr_expect_gt(seen[PLACE_ORDER], 2 * seen[ORDERS_OF]);
    cr_expect_gt(seen[ORDERS_OF], 50);
    cr_expect_eq(seen[CLOSE], 0);
    cr_expect_gt(seen[SIM_READ], 20);
    forget();

    must_parse(&scenario, SHOP "\"keys\": 5}]}");
    const uint32_t *weight = scenario.plan.workloads[0].weight;
    cr_expect(weight[PLACE_ORDER] == 1 && weight[ORDERS_OF] == 1 && weight[CLOSE] == 1);
    cr_expect_eq(weight[SIM_READ], 0);
    scenario_release(&scenario);
}

static int64_t number(const char *sql)
{
    return reading_number(reading, sql, -999);
}

/* A recording has the names of operations, arguments and answers; those of another group's clients
 * are not affected. */
Test(own_operations, are_recorded_by_name)
{
    record(SHOP SCRIPT "}, {\"name\": \"other\", \"target\": \"n\"}]}", 1, RECORDING_TRACE);
    cr_expect_eq(number("select count(*) from operations where function = 'place_order' and "
                        "arguments = 'customer 3, item 12, pieces 0' and result = 1"),
                 1);
    cr_expect_eq(number("select count(*) from parts where function = 'orders_of' and list = '[1]'"),
                 1);
    cr_expect_eq(number("select count(*) from operations where function = 'close' and "
                        "arguments glob 'reason [1-9]*' and result is null"),
                 1);
    cr_expect_eq(number("select count(*) from events where kind in ('invoke', 'attempt') and "
                        "detail = 'orders_of'"),
                 2);
    cr_expect_eq(number("select count(*) from events where kind = 'invoke' and detail is null"), 0);
    char *shown = NULL;
    size_t size;
    FILE *out = open_memstream(&shown, &size);
    cr_assert_eq(show(reading, "ops", out, false), SIM_OK, "%s", reading_error(reading));
    cr_assert_eq(fclose(out), 0);
    cr_expect(strstr(shown, "customer 3, item 12, pieces 0 = 1 "), "%s", shown);
    cr_expect(strstr(shown, "customer 3 = [1] "), "%s", shown);
    free(shown);
    forget();
}

/* No checker of histories supports them: exports omit them, or fail if there are no others. */
Test(own_operations, are_exported_as_themselves_or_not_at_all)
{
    const enum export_format formats[] = {EXPORT_EDN, EXPORT_ELLE};
    record(SHOP SCRIPT "}, {\"name\": \"other\", \"target\": \"n\"}]}", 1, RECORDING_TRACE);
    for (size_t i = 0; i < 2; i++) {
        uint64_t left_out = 0;
        char *history =
            written(&(struct export_request){.format = formats[i], .left_out = &left_out});
        cr_assert(history, "%s", error);
        cr_expect_eq(left_out, 3);
        free(history);
    }
    const enum export_format by_name[] = {EXPORT_CSV, EXPORT_PERFETTO, EXPORT_SHIVIZ};
    for (size_t i = 0; i < 3; i++) {
        char *text = written(&(struct export_request){.format = by_name[i], .view = "operations"});
        cr_assert(text, "%s", error);
        cr_expect_not_null(strstr(text, "place_order"));
        free(text);
    }
    forget();

    record(SHOP SCRIPT "}]}", 1, RECORDING_TRACE);
    cr_expect_null(written(&(struct export_request){.format = EXPORT_EDN}));
    cr_expect(strstr(error, "only operations that are specific to its node kinds"), "%s", error);
    forget();
}

/* Writing and loading such a plan gives the same plan. */
Test(own_operations, are_written_as_they_are_read)
{
    static const char *const texts[] = {SHOP SCRIPT "}]}",
                                        SHOP "\"operations\": {\"place_order\": 3}}]}"};
    for (size_t i = 0; i < 2; i++) {
        struct scenario again;
        size_t sizes[2];
        const char *problem = NULL;
        must_parse(&scenario, texts[i]);
        char *text = scenario_write(&scenario.plan,
                                    &(struct scenario_words){.title = "t", .why = "w"}, &problem);
        cr_assert(text, "%s", problem);
        must_parse(&again, text);
        uint8_t *bytes[] = {plan_bytes(&scenario.plan, &sizes[0]),
                            plan_bytes(&again.plan, &sizes[1])};
        cr_expect(sizes[0] == sizes[1] && memcmp(bytes[0], bytes[1], sizes[0]) == 0, "%s", text);
        free(bytes[0]);
        free(bytes[1]);
        free(text);
        scenario_release(&scenario);
        scenario_release(&again);
    }
}

static void expect_error(const char *text, const char *words)
{
    cr_expect_neq(parse(&scenario, text), SIM_OK, "%s", text);
    cr_expect(strstr(scenario.errors[0].message, words), "%s: %s", text,
              scenario.errors[0].message);
    scenario_release(&scenario);
}

/* A kind has its own operations, and those of the objects that it keeps: this one keeps none. */
Test(own_operations, are_those_of_the_kind_that_is_asked)
{
    expect_error(SHOP "\"operations\": {\"read\": 1}}]}",
                 "operations on kiosk are place_order, orders_of, close");
    expect_error(SHOP "\"operations\": {\"place_ordr\": 1}}]}", "did you mean \"place_order\"");
    expect_error(SHOP "\"script\": [{\"at\": \"1s\", \"write\": {\"key\": 1}}]}]}", "place_order");
    expect_error(SHOP "\"script\": [{\"at\": \"1s\", \"orders_of\": {}}]}]}",
                 "\"customer\" is missing");
    expect_error(SHOP "\"script\": [{\"at\": \"1s\", \"orders_of\": {\"customer\": 10}}]}]}",
                 "from 1 to 9");
    expect_error("{\"title\": \"t\", \"why\": \"w\", \"duration\": \"2s\", " RAFT
                 ", \"clients\": [{\"operations\": {\"place_order\": 1}}]}",
                 "operations on raft are read, write, cas");
}

/* Progress is tested with one of them that writes, or with a read if there is none. */
Test(own_operations, show_progress)
{
    const char *const weights[] = {"place_order", "orders_of"};
    for (size_t i = 0; i < 2; i++) {
        char text[1000];
        (void)snprintf(text, sizeof text,
                       SHOP "\"stop\": \"1s\", \"operations\": {\"%s\": 1}}], \"checks\": "
                            "[\"liveness\"]}",
                       weights[i]);
        record(text, 1, RECORDING_HISTORY);
        cr_expect_eq(sim_world_check(world, 0, SIM_CHECK_LIVENESS)->verdict, SIM_HOLDS, "%s",
                     weights[i]);
        forget();
    }
}
